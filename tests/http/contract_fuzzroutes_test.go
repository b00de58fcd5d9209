package http_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// freshToken returns a valid token of a user. Earlier requests may have ended the other sessions.
func freshToken(w *world.World, t *testing.T, user uint64) string {
	t.Helper()
	var epoch, global uint64
	err := w.Node.Machine.State().View(func(tx *store.ReadTx) error {
		global = tx.Meta().SignInEpoch
		u, err := tx.User(user)
		epoch = u.SignInEpoch
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return world.SignToken(bytes.Repeat([]byte{7}, 32), user, epoch, global,
		time.Date(9000, 1, 1, 0, 0, 0, 0, time.UTC))
}

// decidedStatuses are the statuses of refusals that the state machine may have decided.
var decidedStatuses = []int{http.StatusConflict, http.StatusUnprocessableEntity}

// FuzzRoutes sends arbitrary requests to all routes as all kinds of callers. Rejected requests are not
// proposed, 503 is the only 5xx status, and all responses match the contract.
func FuzzRoutes(f *testing.F) {
	people := []uint64{0, world.AniID, world.TeacherID, world.AdminID}
	medias := []string{"application/json", world.FormMedia, "text/csv", "application/octet-stream", ""}
	w := world.New(f)
	w.Node.SetUp(f, attendance.PutToken{Name: "gate", Hash: bytes.Repeat([]byte{1}, 32)})
	routes := w.Routes()
	for i, route := range routes {
		p := probes[route.Method+" "+route.Path]
		filled := strings.NewReplacer("{user}", "3", "{group}", "1", "{record}", "11", "{key}", world.Key1)
		_, query, _ := strings.Cut(filled.Replace(p.path), "?")
		for who := range people {
			f.Add(uint16(i), uint8(who), "1", query, []byte(filled.Replace(p.body)), uint8(max(0, slices.Index(medias, p.media))))
		}
		f.Add(uint16(i), uint8(3), world.Key1, "limit=1", []byte(`{`), uint8(0))
		f.Add(uint16(i), uint8(3), "%00/../é", "a=b&a=c&%zz", []byte("\xff"), uint8(4))
	}
	l := loadContract(f)
	f.Fuzz(func(t *testing.T, which uint16, who uint8, variable, query string, body []byte, media uint8) {
		w.Clock.Advance(requestGap)
		route := routes[int(which)%len(routes)]
		r := httptest.NewRequest(route.Method, "/", bytes.NewReader(body))
		path := strings.ReplaceAll(route.Path, "{act:kill|freeze|thaw|start|stop}", "kill")
		r.URL = &url.URL{Path: variablePattern.ReplaceAllLiteralString(path, variable), RawQuery: query}
		if kind := medias[int(media)%len(medias)]; kind != "" {
			r.Header.Set("Content-Type", kind)
		}
		if user := people[int(who)%len(people)]; user != 0 {
			r.Header.Set("Authorization", "Bearer "+freshToken(w, t, user))
		}
		before, to := w.Node.Proposals(), httptest.NewRecorder()
		w.API.ServeHTTP(to, r)
		proposed := w.Node.Proposals() - before
		switch {
		case to.Code >= 500 && to.Code != http.StatusServiceUnavailable:
			t.Errorf("%s %s: %d %s", r.Method, r.URL, to.Code, to.Body)
		case to.Code >= 400 && to.Code < 500 && proposed > 0 && !slices.Contains(decidedStatuses, to.Code):
			t.Errorf("%s %s: %d with %d proposals", r.Method, r.URL, to.Code, proposed)
		}
		for _, err := range w.Violations.Take() {
			t.Errorf("%s %s %q: %v", r.Method, r.URL, body, err)
		}
		if err := l.Check(r, to.Code, to.Header(), to.Body.Bytes()); err != nil {
			t.Errorf("%s %s %q: %v", r.Method, r.URL, body, err)
		}
	})
}

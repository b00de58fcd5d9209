package http_test

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// newDevice creates a device token. It returns its id and the Authorization header.
func (w *world) newDevice(groups string) (id json.Number, bearer string) {
	w.t.Helper()
	r := w.do(adminID, "POST", "/api/v1/tokens", `{"name":"Gate","groups":`+groups+`}`)
	w.want(r, http.StatusCreated, "")
	secret, _ := r.doc["token"].(string)
	id, _ = r.doc["id"].(json.Number)
	return id, "Bearer " + secret
}

func TestTokens(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	r := w.doWithKey(adminID, "POST", "/api/v1/tokens", key1, `{"name":"Gerbang timur","groups":[2,1]}`)
	w.want(r, http.StatusCreated, "")
	secret, _ := r.doc["token"].(string)
	if !strings.HasPrefix(secret, "hd1.") || len(secret) != 47 || fmt.Sprint(r.doc["groups"]) != "[1 2]" || r.doc["revoked"] != false {
		t.Errorf("token: %s", r.body)
	}
	// Only the first response has the secret: neither the list nor a replay does.
	again := w.doWithKey(adminID, "POST", "/api/v1/tokens", key1, `{"name":"Gerbang timur","groups":[2,1]}`)
	w.want(again, http.StatusCreated, "")
	if again.doc["id"] != r.doc["id"] || again.doc["token"] != nil || again.Header.Get("Idempotency-Replayed") != "true" {
		t.Errorf("replay: %s", again.body)
	}
	w.want(w.do(adminID, "POST", "/api/v1/tokens", `{"name":"Gerbang barat"}`), http.StatusCreated, "")
	list := w.get(adminID, "/api/v1/tokens")
	w.want(list, http.StatusOK, "")
	if strings.Contains(string(list.body), "hd1.") || strings.Contains(string(list.body), "hash") {
		t.Errorf("the list has a secret: %s", list.body)
	}
	if got := w.readPages(adminID, "/api/v1/tokens", 1); len(got) != 2 {
		t.Errorf("tokens %v", got)
	}
	checkIn := func() int {
		return w.do(0, "POST", "/api/v1/checkins", `{"type":"in","user_id":3}`, "Authorization", "Bearer "+secret).StatusCode
	}
	if got := checkIn(); got != http.StatusCreated {
		t.Errorf("check-in by the device: %d", got)
	}
	w.want(w.do(adminID, "DELETE", "/api/v1/tokens/1", ""), http.StatusNoContent, "")
	if got := checkIn(); got != http.StatusUnauthorized {
		t.Errorf("check-in by the revoked device: %d", got)
	}
	if items, _ := w.get(adminID, "/api/v1/tokens").doc["items"].([]any); len(items) != 2 || items[0].(map[string]any)["revoked"] != true {
		t.Errorf("tokens after the revocation: %v", items)
	}
	w.want(w.do(adminID, "DELETE", "/api/v1/tokens/1", ""), http.StatusNoContent, "")
}

// A device may check in members of its groups. The principal is the device.
func TestDeviceCheckIns(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	_, gate := w.newDevice(`[]`)
	_, classroom := w.newDevice(`[1]`)
	_, lost := w.newDevice(`[2]`)
	w.node.setUp(t, attendance.DeleteGroup{GroupID: 2})
	checkIn := func(bearer, key, body string) reply {
		return w.do(0, "POST", "/api/v1/checkins", body, "Authorization", bearer, "Idempotency-Key", key)
	}
	for i, c := range []struct {
		bearer string
		user   int
		status int
		code   string
	}{
		{gate, citraID, 201, ""}, {gate, teacherID, 201, ""}, {gate, 99, 400, "invalid_body"}, {gate, goneID, 422, "inactive_user"},
		{classroom, aniID, 201, ""}, {classroom, citraID, 403, "forbidden"}, {classroom, adminID, 403, "forbidden"}, {classroom, 99, 403, "forbidden"},
		{classroom, teacherID, 409, ""}, // a teacher of the class, after the check-in at the gate
		{lost, citraID, 403, "forbidden"}, {lost, aniID, 403, "forbidden"},
	} {
		before := w.node.proposals()
		r := checkIn(c.bearer, fmt.Sprintf("01930000-0000-7000-8000-0000000002%02d", i), fmt.Sprintf(`{"type":"in","user_id":%d}`, c.user))
		w.want(r, c.status, c.code)
		if refused := c.status == 400 || c.status == 403; refused != (w.node.proposals() == before) {
			t.Errorf("row %d: %d proposals", i, w.node.proposals()-before)
		}
	}
	for _, bearer := range []string{gate, classroom, lost} {
		r := checkIn(bearer, key1, `{"type":"in"}`)
		w.want(r, http.StatusBadRequest, "invalid_body")
		if !strings.Contains(string(r.body), `"field":"user_id"`) {
			t.Errorf("without a user: %s", r.body)
		}
	}
	// Keys and the state of check-ins belong to the device.
	w.want(checkIn(classroom, key1, `{"type":"out","user_id":3}`), http.StatusCreated, "")
	if again := checkIn(classroom, key1, `{"type":"out","user_id":3}`); again.StatusCode != 201 || again.Header.Get("Idempotency-Replayed") != "true" {
		t.Errorf("replay: %d %v", again.StatusCode, again.Header)
	}
	w.want(checkIn(gate, key1, `{"type":"out","user_id":4}`), http.StatusCreated, "") // keys of different devices are independent
	state := func(bearer, query string) reply {
		return w.do(0, "GET", "/api/v1/checkins/"+key1+query, "", "Authorization", bearer)
	}
	if r := state(classroom, ""); r.StatusCode != 200 || r.at("attendance.user_id") != json.Number("3") {
		t.Errorf("state: %d %s", r.StatusCode, r.body)
	}
	w.want(state(lost, ""), http.StatusNotFound, "not_found")
	w.want(state(gate, "?user_id=3"), http.StatusNotFound, "not_found") // not a key of Ani herself
	w.want(state(classroom, "?user_id=5"), http.StatusForbidden, "forbidden")
	w.want(w.get(aniID, "/api/v1/checkins/"+key1), http.StatusNotFound, "not_found")
	// The device cannot see former members of its group.
	w.node.setUp(t, attendance.PutGroup{GroupID: 1, Name: "X-1", Kind: attendance.Class, RemoveMembers: []uint64{aniID}})
	w.want(state(classroom, ""), http.StatusForbidden, "forbidden")
}

func TestDeviceRoutes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	_, gate := w.newDevice(`[]`)
	open := 0
	for _, route := range w.routes() {
		path := variablePattern.ReplaceAllString(strings.ReplaceAll(route.Path, "{act:kill|freeze|thaw|start|stop}", "kill"), "1")
		before := w.node.proposals()
		r := w.do(0, route.Method, path, "", "Authorization", gate)
		// A guardian's pages do not exist for any other caller.
		refused := r.StatusCode == http.StatusForbidden ||
			r.StatusCode == http.StatusNotFound && strings.HasPrefix(path, "/family/1")
		if refused != (route.Reach["device"] == "none") {
			t.Errorf("%s %s: %d, but the reach is %s", route.Method, path, r.StatusCode, route.Reach["device"])
		}
		if w.node.proposals() != before {
			t.Errorf("%s %s: a forbidden request had an effect", route.Method, path)
		}
		if !refused && !route.Public() {
			open++
		}
	}
	if open != 2 {
		t.Errorf("%d routes are open for a device", open)
	}
	// A device token is not valid as a sign-in cookie.
	secret := strings.TrimPrefix(gate, "Bearer ")
	for _, header := range [][2]string{
		{"Cookie", "hadir_session=" + secret}, {"Authorization", "Bearer " + secret[:len(secret)-1]}, {"Authorization", "Bearer " + secret + "A"},
		{"Authorization", "Bearer hd1."}, {"Authorization", "Basic " + secret}, {"Authorization", "Bearer hs1." + secret[4:]},
	} {
		w.want(w.do(0, "POST", "/api/v1/checkins", `{"type":"in","user_id":3}`, header[0], header[1]), http.StatusUnauthorized, "unauthenticated")
	}
}

// duringBody is a request body that calls change before it is read.
type duringBody struct {
	io.Reader
	change func()
}

func (b *duringBody) Read(p []byte) (int, error) {
	b.change()
	b.change = func() {}
	return b.Reader.Read(p)
}

// checkInFrom sends a check-in of a device and returns the status. It may be called concurrently.
func (w *world) checkInFrom(bearer string, body io.Reader) int {
	r := httptest.NewRequest(http.MethodPost, "/api/v1/checkins", body)
	r.Header.Set("Authorization", bearer)
	r.Header.Set("Content-Type", "application/json")
	response := httptest.NewRecorder()
	w.api.ServeHTTP(response, r)
	return response.Code
}

// TestDeviceLosesPermissionsAtOnce: a change applies to the next request of a device, and to one whose body
// is still being received.
func TestDeviceLosesPermissionsAtOnce(t *testing.T) {
	t.Parallel()
	_, otherHash, err := access.NewDeviceSecret(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name   string
		change func(*fakeNode)
		status int // of the next check-in
		during int // of the one that is being received
	}{
		{"revoked", func(n *fakeNode) { n.setUp(t, attendance.RevokeToken{TokenID: 1}) }, http.StatusUnauthorized, http.StatusUnauthorized},
		{"limited to a group", func(n *fakeNode) {
			n.setUp(t, attendance.PutToken{TokenID: 1, Name: "Gate", Groups: []uint64{2}})
		}, http.StatusForbidden, http.StatusForbidden},
		{"new secret", func(n *fakeNode) {
			n.setUp(t, attendance.PutToken{TokenID: 1, Name: "Gate", Hash: otherHash[:]})
		}, http.StatusUnauthorized, http.StatusCreated},
		{"state replaced", func(n *fakeNode) { n.replaceState(t) }, http.StatusUnauthorized, http.StatusUnauthorized},
	} {
		for _, during := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/during=%v", c.name, during), func(t *testing.T) {
				w := newWorld(t)
				_, bearer := w.newDevice(`[]`)
				checkIn := func(kind string, change func()) int {
					return w.checkInFrom(bearer, &duringBody{strings.NewReader(fmt.Sprintf(`{"type":%q,"user_id":%d}`, kind, aniID)), change})
				}
				if got := checkIn("in", func() {}); got != http.StatusCreated {
					t.Fatalf("before the change: %d", got)
				}
				change, want := func() { c.change(w.node) }, c.during
				if !during {
					change()
					change, want = func() {}, c.status
				}
				if got := checkIn("out", change); got != want {
					t.Errorf("status %d, want %d", got, want)
				}
			})
		}
	}
}

// TestNoCheckInAfterRevocation: while users change and many requests are in progress, each request that
// begins after a revocation is refused.
func TestNoCheckInAfterRevocation(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	_, bearer := w.newDevice(`[]`)
	var revoked atomic.Bool
	var senders sync.WaitGroup
	for range 4 {
		senders.Go(func() {
			for status := 0; status != http.StatusUnauthorized; {
				late := revoked.Load()
				status = w.checkInFrom(bearer, strings.NewReader(`{"type":"in","user_id":3}`))
				if late && status != http.StatusUnauthorized {
					t.Errorf("status %d after the revocation", status)
					return
				}
			}
		})
	}
	for i := range 50 {
		w.node.setUp(t, attendance.PutUser{UserID: aniID, Name: fmt.Sprint("Ani ", i)})
	}
	w.node.setUp(t, attendance.RevokeToken{TokenID: 1})
	revoked.Store(true)
	senders.Wait()
}

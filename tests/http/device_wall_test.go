package http_test

import (
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
)

// newDisplay creates a wall display and returns its pairing code.
func (w *world) newDisplay(groups string) string {
	w.t.Helper()
	r := w.do(adminID, "POST", "/api/v1/tokens", `{"name":"Hall","scope":"display","groups":`+groups+`}`)
	w.want(r, http.StatusCreated, "")
	code, _ := r.doc["pairing_code"].(string)
	if len(code) != 6 || r.doc["token"] != nil || r.doc["pair_by"] == nil {
		w.t.Fatalf("new display: %s", r.body)
	}
	return code
}

func TestWallShowsCountsWithoutPeople(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.want(w.checkIn(budiID, key1, checkInBody), http.StatusCreated, "")
	w.node.setUp(t, attendance.PutGroup{Name: "Staf", Kind: attendance.Department, AddMembers: []uint64{teacherID}})
	b, code := w.signedIn(aniID), w.newDisplay("[1,2,3]")
	w.node.setUp(t, attendance.DeleteGroup{GroupID: 2})
	_, page := postPage(w, b, "/wall", url.Values{"code": {code[:3] + " " + code[3:]}})
	// Budi is the second of the class, and fills the first cell.
	wantParts(t, page, "<strong>1</strong> <span>dari 3", `<i class="present"></i><i class="not_yet"></i>`)
	wantAbsent(t, page, "Ani", "Budi", "Citra", "<a ")
	_, page = getPage(w, b, "/")
	wantParts(t, page, "Ani") // is still signed in

	w.node.setUp(t, attendance.DeleteGroup{GroupID: 3})
	_, page = getPage(w, b, "/wall/counts")
	wantParts(t, page, "<span>dari 2", `data-cells="[present not_yet]"`)

	w.node.setUp(t, attendance.RevokeToken{TokenID: 1})
	r, _ := getPage(w, b, "/wall/counts")
	w.wantPage(r, http.StatusUnauthorized)
	_, page = getPage(w, b, "/wall")
	wantParts(t, page, `name="code"`)
}

func TestPairingCodePairsOneDisplay(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	code := w.newDisplay("[]")
	for _, token := range []string{code, "code." + code, "hd1." + code} {
		w.wantPage(w.do(0, "GET", "/wall/counts", "", "Authorization", "Bearer "+token), http.StatusUnauthorized)
	}
	replies := make([]reply, 8)
	var requests sync.WaitGroup
	for i := range replies {
		requests.Go(func() { replies[i] = w.postForm(0, "/wall", "code="+code) })
	}
	requests.Wait()
	var cookies []*http.Cookie
	for _, r := range replies {
		cookies = append(cookies, r.Cookies()...)
	}
	if len(cookies) != 1 || !cookies[0].HttpOnly {
		t.Errorf("cookies: %v", cookies)
	}
}

func TestExpiredAndRevokedCodesAreRefused(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.want(w.do(adminID, "POST", "/api/v1/tokens", `{"name":"Hall","scope":"all"}`), http.StatusBadRequest, "invalid_body")
	revoked, expired := w.newDisplay("[]"), w.newDisplay("[]")
	w.node.setUp(t, attendance.RevokeToken{TokenID: 1})
	w.wantPage(w.postForm(0, "/wall", "code="+revoked), http.StatusUnauthorized, "Minta kode baru")
	w.wantPage(w.get(adminID, "/admin/tokens"), http.StatusOK, "belum tersambung")
	w.clock.Advance(10 * time.Minute)
	w.wantPage(w.postForm(0, "/wall", "code="+expired), http.StatusUnauthorized, "Minta kode baru")
	w.wantPage(w.get(adminID, "/admin/tokens"), http.StatusOK, "kode kedaluwarsa")

	before := w.node.proposals()
	for _, code := range []string{revoked, expired} {
		w.wantPage(w.postForm(0, "/wall", "code="+code), http.StatusUnauthorized)
	}
	if n := w.node.proposals() - before; n > 0 {
		t.Errorf("%d proposals for codes that are known to be invalid", n)
	}
}

func TestPairingAttemptsAreLimited(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ addresses, checked int }{{1, 10}, {40, 30}} {
		w := newWorld(t, func(c *httpapi.Config) {
			c.Clock = clocktest.New()
			c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
		})
		for i := range 40 {
			want := http.StatusUnauthorized
			if i >= tc.checked {
				want = http.StatusTooManyRequests
			}
			from := fmt.Sprint("192.0.2.", i%tc.addresses)
			w.wantPage(w.do(0, "POST", "/wall", "code=000000", "Content-Type", formMedia, "X-Forwarded-For", from), want)
		}
	}
}

// A display shows the pairing form after a 401, so only a node with all decisions may send one.
func TestUnknownDisplayIsRefusedOnlyWithAQuorum(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.wantPage(w.do(0, "GET", "/wall/counts", "", "Cookie", "hadir_display=hd1.new"), http.StatusUnauthorized)
	w.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	w.wantPage(w.do(0, "GET", "/wall/counts", "", "Cookie", "hadir_display=hd1.new"), http.StatusServiceUnavailable)
	if r := w.do(0, "GET", "/wall", "", "Cookie", "hadir_display=hd1.new"); r.Header.Get("Refresh") == "" {
		t.Error("the display stays on the error page")
	}
}

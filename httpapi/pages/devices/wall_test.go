package devices_test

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
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestWallShowsCountsWithoutPeople(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.CheckIn(world.BudiID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Node.SetUp(t, attendance.PutGroup{
		Name: "Staf", Kind: attendance.Department, AddMembers: []uint64{world.TeacherID},
	})
	b, code := w.SignedIn(world.AniID), w.NewDisplay("[1,2,3]")
	w.Node.SetUp(t, attendance.DeleteGroup{GroupID: 2})
	_, page := world.PostPage(w, b, "/wall", url.Values{"code": {code[:3] + " " + code[3:]}})
	// Budi is the second of the class, and fills the first cell.
	world.WantParts(t, page, "<strong>1</strong> <span>dari 3", `<i class="present"></i><i class="not_yet"></i>`)
	world.WantAbsent(t, page, "Ani", "Budi", "Citra", "<a ")
	_, page = world.GetPage(w, b, "/")
	world.WantParts(t, page, "Ani") // is still signed in

	w.Node.SetUp(t, attendance.DeleteGroup{GroupID: 3})
	_, page = world.GetPage(w, b, "/wall/counts")
	world.WantParts(t, page, "<span>dari 2", `data-cells="[present not_yet]"`)

	w.Node.SetUp(t, attendance.RevokeToken{TokenID: 1})
	r, _ := world.GetPage(w, b, "/wall/counts")
	w.WantPage(r, http.StatusUnauthorized)
	_, page = world.GetPage(w, b, "/wall")
	world.WantParts(t, page, `name="code"`)
}

func TestPairingCodePairsOneDisplay(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	code := w.NewDisplay("[]")
	for _, token := range []string{code, "code." + code, "hd1." + code} {
		w.WantPage(w.Do(0, "GET", "/wall/counts", "", "Authorization", "Bearer "+token), http.StatusUnauthorized)
	}
	replies := make([]world.Reply, 8)
	var requests sync.WaitGroup
	for i := range replies {
		requests.Go(func() { replies[i] = w.PostForm(0, "/wall", "code="+code) })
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
	w := world.New(t)
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/tokens", `{"name":"Hall","scope":"all"}`), http.StatusBadRequest, "invalid_body")
	revoked, expired := w.NewDisplay("[]"), w.NewDisplay("[]")
	w.Node.SetUp(t, attendance.RevokeToken{TokenID: 1})
	w.WantPage(w.PostForm(0, "/wall", "code="+revoked), http.StatusUnauthorized, "Minta kode baru")
	w.WantPage(w.Get(world.AdminID, "/admin/tokens"), http.StatusOK, "belum tersambung")
	w.Clock.Advance(10 * time.Minute)
	w.WantPage(w.PostForm(0, "/wall", "code="+expired), http.StatusUnauthorized, "Minta kode baru")
	w.WantPage(w.Get(world.AdminID, "/admin/tokens"), http.StatusOK, "kode kedaluwarsa")

	before := w.Node.Proposals()
	for _, code := range []string{revoked, expired} {
		w.WantPage(w.PostForm(0, "/wall", "code="+code), http.StatusUnauthorized)
	}
	if n := w.Node.Proposals() - before; n > 0 {
		t.Errorf("%d proposals for codes that are known to be invalid", n)
	}
}

func TestPairingAttemptsAreLimited(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ addresses, checked int }{{1, 10}, {40, 30}} {
		w := world.New(t, func(c *httpapi.Config) {
			c.Clock = clocktest.New()
			c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
		})
		for i := range 40 {
			want := http.StatusUnauthorized
			if i >= tc.checked {
				want = http.StatusTooManyRequests
			}
			from := fmt.Sprint("192.0.2.", i%tc.addresses)
			w.WantPage(w.Do(0, "POST", "/wall", "code=000000", "Content-Type", world.FormMedia, "X-Forwarded-For", from), want)
		}
	}
}

// A display shows the pairing form after a 401, so only a node with all decisions may send one.
func TestUnknownDisplayIsRefusedOnlyWithAQuorum(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.WantPage(w.Do(0, "GET", "/wall/counts", "", "Cookie", "hadir_display=hd1.new"), http.StatusUnauthorized)
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	w.WantPage(w.Do(0, "GET", "/wall/counts", "", "Cookie", "hadir_display=hd1.new"), http.StatusServiceUnavailable)
	if r := w.Do(0, "GET", "/wall", "", "Cookie", "hadir_display=hd1.new"); r.Header.Get("Refresh") == "" {
		t.Error("the display stays on the error page")
	}
}

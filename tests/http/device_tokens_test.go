package http_test

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestTokens(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	r := doWithKey(w, world.AdminID, "POST", "/api/v1/tokens", world.Key1, `{"name":"Gerbang timur","groups":[2,1]}`)
	w.Want(r, http.StatusCreated, "")
	secret, _ := r.Doc["token"].(string)
	if !strings.HasPrefix(secret, "hd1.") || len(secret) != 47 || fmt.Sprint(r.Doc["groups"]) != "[1 2]" || r.Doc["revoked"] != false {
		t.Errorf("token: %s", r.Bytes)
	}
	// Only the first response has the secret: neither the list nor a replay does.
	again := doWithKey(w, world.AdminID, "POST", "/api/v1/tokens", world.Key1,
		`{"name":"Gerbang timur","groups":[2,1]}`)
	w.Want(again, http.StatusCreated, "")
	if again.Doc["id"] != r.Doc["id"] || again.Doc["token"] != nil || again.Header.Get("Idempotency-Replayed") != "true" {
		t.Errorf("replay: %s", again.Bytes)
	}
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/tokens", `{"name":"Gerbang barat"}`), http.StatusCreated, "")
	list := w.Get(world.AdminID, "/api/v1/tokens")
	w.Want(list, http.StatusOK, "")
	if strings.Contains(string(list.Bytes), "hd1.") || strings.Contains(string(list.Bytes), "hash") {
		t.Errorf("the list has a secret: %s", list.Bytes)
	}
	if got := readPages(w, world.AdminID, "/api/v1/tokens", 1); len(got) != 2 {
		t.Errorf("tokens %v", got)
	}
	checkIn := func() int {
		return w.Do(0, "POST", "/api/v1/checkins", `{"type":"in","user_id":3}`, "Authorization", "Bearer "+secret).StatusCode
	}
	if got := checkIn(); got != http.StatusCreated {
		t.Errorf("check-in by the device: %d", got)
	}
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/tokens/1", ""), http.StatusNoContent, "")
	if got := checkIn(); got != http.StatusUnauthorized {
		t.Errorf("check-in by the revoked device: %d", got)
	}
	if items, _ := w.Get(world.AdminID, "/api/v1/tokens").Doc["items"].([]any); len(items) != 2 || items[0].(map[string]any)["revoked"] != true {
		t.Errorf("tokens after the revocation: %v", items)
	}
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/tokens/1", ""), http.StatusNoContent, "")
}

// A device may check in members of its groups. The principal is the device.
func TestDeviceCheckIns(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	_, gate := w.NewDevice(`[]`)
	_, classroom := w.NewDevice(`[1]`)
	_, lost := w.NewDevice(`[2]`)
	w.Node.SetUp(t, attendance.DeleteGroup{GroupID: 2})
	checkIn := func(bearer, key, body string) world.Reply {
		return w.Do(0, "POST", "/api/v1/checkins", body, "Authorization", bearer, "Idempotency-Key", key)
	}
	for i, c := range []struct {
		bearer string
		user   int
		status int
		code   string
	}{
		{gate, world.CitraID, 201, ""}, {gate, world.TeacherID, 201, ""}, {gate, 99, 400, "invalid_body"}, {gate, world.GoneID, 422, "inactive_user"},
		{classroom, world.AniID, 201, ""}, {classroom, world.CitraID, 403, "forbidden"}, {classroom, world.AdminID, 403, "forbidden"}, {classroom, 99, 403, "forbidden"},
		{classroom, world.TeacherID, 409, ""}, // a teacher of the class, after the check-in at the gate
		{lost, world.CitraID, 403, "forbidden"}, {lost, world.AniID, 403, "forbidden"},
	} {
		before := w.Node.Proposals()
		r := checkIn(c.bearer, fmt.Sprintf("01930000-0000-7000-8000-0000000002%02d", i), fmt.Sprintf(`{"type":"in","user_id":%d}`, c.user))
		w.Want(r, c.status, c.code)
		if refused := c.status == 400 || c.status == 403; refused != (w.Node.Proposals() == before) {
			t.Errorf("row %d: %d proposals", i, w.Node.Proposals()-before)
		}
	}
	for _, bearer := range []string{gate, classroom, lost} {
		r := checkIn(bearer, world.Key1, `{"type":"in"}`)
		w.Want(r, http.StatusBadRequest, "invalid_body")
		if !strings.Contains(string(r.Bytes), `"field":"user_id"`) {
			t.Errorf("without a user: %s", r.Bytes)
		}
	}
	// Keys and the state of check-ins belong to the device.
	w.Want(checkIn(classroom, world.Key1, `{"type":"out","user_id":3}`), http.StatusCreated, "")
	if again := checkIn(classroom, world.Key1, `{"type":"out","user_id":3}`); again.StatusCode != 201 || again.Header.Get("Idempotency-Replayed") != "true" {
		t.Errorf("replay: %d %v", again.StatusCode, again.Header)
	}
	w.Want(checkIn(gate, world.Key1, `{"type":"out","user_id":4}`), http.StatusCreated, "") // keys of different devices are independent
	state := func(bearer, query string) world.Reply {
		return w.Do(0, "GET", "/api/v1/checkins/"+world.Key1+query, "", "Authorization", bearer)
	}
	if r := state(classroom, ""); r.StatusCode != 200 || r.At("attendance.user_id") != json.Number("3") {
		t.Errorf("state: %d %s", r.StatusCode, r.Bytes)
	}
	w.Want(state(lost, ""), http.StatusNotFound, "not_found")
	w.Want(state(gate, "?user_id=3"), http.StatusNotFound, "not_found") // not a key of Ani herself
	w.Want(state(classroom, "?user_id=5"), http.StatusForbidden, "forbidden")
	w.Want(w.Get(world.AniID, "/api/v1/checkins/"+world.Key1), http.StatusNotFound, "not_found")
	// The device cannot see former members of its group.
	w.Node.SetUp(t, attendance.PutGroup{GroupID: 1, Name: "X-1", Kind: attendance.Class, RemoveMembers: []uint64{world.AniID}})
	w.Want(state(classroom, ""), http.StatusForbidden, "forbidden")
}

func TestDeviceRoutes(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	_, gate := w.NewDevice(`[]`)
	open := 0
	for _, route := range w.Routes() {
		path := variablePattern.ReplaceAllString(strings.ReplaceAll(route.Path, "{act:kill|freeze|thaw|start|stop}", "kill"), "1")
		before := w.Node.Proposals()
		r := w.Do(0, route.Method, path, "", "Authorization", gate)
		// A guardian's pages do not exist for any other caller.
		refused := r.StatusCode == http.StatusForbidden ||
			r.StatusCode == http.StatusNotFound && strings.HasPrefix(path, "/family/1")
		if refused != (route.Reach["device"] == "none") {
			t.Errorf("%s %s: %d, but the reach is %s", route.Method, path, r.StatusCode, route.Reach["device"])
		}
		if w.Node.Proposals() != before {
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
		w.Want(w.Do(0, "POST", "/api/v1/checkins", `{"type":"in","user_id":3}`, header[0], header[1]), http.StatusUnauthorized, "unauthenticated")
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
		change func(*world.FakeNode)
		status int // of the next check-in
		during int // of the one that is being received
	}{
		{"revoked", func(n *world.FakeNode) { n.SetUp(t, attendance.RevokeToken{TokenID: 1}) }, http.StatusUnauthorized, http.StatusUnauthorized},
		{"limited to a group", func(n *world.FakeNode) {
			n.SetUp(t, attendance.PutToken{TokenID: 1, Name: "Gate", Groups: []uint64{2}})
		}, http.StatusForbidden, http.StatusForbidden},
		{"new secret", func(n *world.FakeNode) {
			n.SetUp(t, attendance.PutToken{TokenID: 1, Name: "Gate", Hash: otherHash[:]})
		}, http.StatusUnauthorized, http.StatusCreated},
		{
			"state replaced", func(n *world.FakeNode) { n.ReplaceState(t) }, http.StatusUnauthorized,
			http.StatusUnauthorized,
		},
	} {
		for _, during := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/during=%v", c.name, during), func(t *testing.T) {
				w := world.New(t)
				_, bearer := w.NewDevice(`[]`)
				checkIn := func(kind string, change func()) int {
					return w.CheckInFrom(bearer, &duringBody{strings.NewReader(fmt.Sprintf(`{"type":%q,"user_id":%d}`, kind, world.AniID)), change})
				}
				if got := checkIn("in", func() {}); got != http.StatusCreated {
					t.Fatalf("before the change: %d", got)
				}
				change, want := func() { c.change(w.Node) }, c.during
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
	w := world.New(t)
	_, bearer := w.NewDevice(`[]`)
	var revoked atomic.Bool
	var senders sync.WaitGroup
	for range 4 {
		senders.Go(func() {
			for status := 0; status != http.StatusUnauthorized; {
				late := revoked.Load()
				status = w.CheckInFrom(bearer, strings.NewReader(`{"type":"in","user_id":3}`))
				if late && status != http.StatusUnauthorized {
					t.Errorf("status %d after the revocation", status)
					return
				}
			}
		})
	}
	for i := range 50 {
		w.Node.SetUp(t, attendance.PutUser{UserID: world.AniID, Name: fmt.Sprint("Ani ", i)})
	}
	w.Node.SetUp(t, attendance.RevokeToken{TokenID: 1})
	revoked.Store(true)
	senders.Wait()
}

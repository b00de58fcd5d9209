package http_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/access"
)

// lag is how far a fakeNode is behind.
type lag struct {
	missing  uint64 // entries that the node has acknowledged and never applies
	onAwait  func() // applies what the node has acknowledged
	onAsk    func() // applies what other nodes have acknowledged
	onLeader func() // applies what only a proposal or a strong read meets

	awaits, catchUps, proposals, strongReads int
}

func (n *fakeNode) Acknowledged() uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.applied + n.lag.missing
}

func (n *fakeNode) AwaitAcknowledged(context.Context) uint64 {
	n.arrive(&n.lag.awaits, &n.lag.onAwait)
	return n.Acknowledged()
}

func (n *fakeNode) CatchUp(ctx context.Context) error {
	n.arrive(&n.lag.catchUps, &n.lag.onAsk)
	n.mu.Lock()
	defer n.mu.Unlock()
	if errors.Is(n.proposeErr, cluster.ErrNoLeader) {
		return n.proposeErr
	}
	return ctx.Err()
}

// arrive counts a wait, and runs its function once.
func (n *fakeNode) arrive(count *int, apply *func()) {
	n.mu.Lock()
	f := *apply
	*apply = nil
	*count++
	n.mu.Unlock()
	if f != nil {
		f()
	}
}

// waitsOf returns how often f waits for the node's own writes, and for those of all nodes.
func (w *world) waitsOf(f func()) (awaits, catchUps int) {
	w.node.set(func(n *fakeNode) { n.lag.awaits, n.lag.catchUps = 0, 0 })
	f()
	w.node.set(func(n *fakeNode) { awaits, catchUps = n.lag.awaits, n.lag.catchUps })
	return awaits, catchUps
}

// answeredHere makes the node apply a change only when a reader waits for its own writes.
func (w *world) answeredHere(body attendance.Body) {
	w.node.set(func(n *fakeNode) { n.lag.onAwait = func() { n.setUp(w.t, body) } })
}

// answeredElsewhere makes the node run f only when it catches up.
func (w *world) answeredElsewhere(f func()) { w.node.set(func(n *fakeNode) { n.lag.onAsk = f }) }

func TestReadsShowTheWritesThatTheNodeHasAnswered(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")
	for i, c := range []struct {
		user         int
		path, accept string
	}{
		{aniID, "/api/v1/session", ""},
		{aniID, "/account", ""},
		{adminID, "/api/v1/users", ""},
		{adminID, "/api/v1/attendances", "text/csv"},
		{adminID, "/admin/people", ""},
	} {
		w.tokenOf(c.user)
		name := fmt.Sprint("Ani Baru ", i)
		w.answeredHere(attendance.PutUser{UserID: aniID, Name: name})
		var r reply
		awaits, _ := w.waitsOf(func() { r = w.do(c.user, "GET", c.path, "", "Accept", c.accept) })
		if !strings.Contains(string(r.body), name) || awaits != 1 {
			t.Errorf("%s: status %d after %d waits, want one wait and %q", c.path, r.StatusCode, awaits, name)
		}
	}

	w.answeredHere(attendance.DeactivateUser{UserID: aniID})
	w.want(w.get(aniID, "/api/v1/session"), http.StatusUnauthorized, "unauthenticated")
}

func TestReadsWithoutAnAnsweredWriteAreStale(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for missing, want := range []bool{false, true} {
		w.node.set(func(n *fakeNode) { n.lag.missing = uint64(missing) })
		for _, path := range []string{"/api/v1/attendances", "/api/v1/attendances?q=ani", "/api/v1/stats/today"} {
			r := w.get(adminID, path)
			if w.want(r, http.StatusOK, ""); r.at("stale") != want {
				t.Errorf("%s without %d writes: stale is %v", path, missing, r.at("stale"))
			}
		}
	}
}

func TestReportsIncludeTheWritesThatTheNodeHasAnswered(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.set(func(n *fakeNode) { n.lag.missing = 1 })
	jobs := w.config.Jobs.(*fakeJobs)
	jobs.api = func() *httpapi.API { return w.api }
	for path, body := range map[string]string{"/api/v1/reports": `{"date":"2026-11-23"}`, "/api/v1/reports/recap": ""} {
		w.want(w.do(adminID, "POST", path, body), http.StatusAccepted, "")
		if err := jobs.work(t.Context()); !errors.Is(err, cluster.ErrBehind) {
			t.Errorf("%s without an answered write: %v, want ErrBehind", path, err)
		}
	}
}

func TestImportPreviewIncludesTheWritesThatTheNodeHasAnswered(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.set(func(n *fakeNode) { n.lag.missing = 1 })
	jobs := w.config.Jobs.(*fakeJobs)
	jobs.api = func() *httpapi.API { return w.api }

	r := w.do(adminID, "POST", "/api/v1/imports?dry_run=true", "name,class\nSiti,7A\n", "Content-Type", "text/csv")
	w.want(r, http.StatusAccepted, "")
	if err := jobs.work(t.Context()); !errors.Is(err, cluster.ErrBehind) {
		t.Errorf("a preview without an answered write: %v, want ErrBehind", err)
	}
}

func TestCheckInsAndValidCredentialsNeverWait(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	_, device := w.newDevice("[1]")
	w.pairKiosk()
	w.tokenOf(teacherID)
	w.node.set(func(n *fakeNode) { n.lag.missing = 1 })
	forBudi := fmt.Sprintf(`{"user_id":%d,"type":"in"}`, budiID)
	for name, request := range map[string]func(){
		"sign-in": func() { w.want(w.signIn(emails[aniID], testPassword), http.StatusOK, "") },
		"phone":   func() { w.want(w.checkIn(citraID, key1, checkInBody), http.StatusCreated, "") },
		"device": func() {
			if status := w.checkInFrom(device, strings.NewReader(forBudi)); status != http.StatusCreated {
				t.Errorf("device: status %d", status)
			}
		},
		"page": func() { w.want(w.postForm(teacherID, "/check-in", "type=in&key="+key1), http.StatusOK, "") },
		"by hand": func() {
			form := "type=out&key=" + key2 + "&date=" + w.day(0)
			r := w.postForm(teacherID, fmt.Sprintf("/people/%d/check-in", aniID), form)
			w.want(r, http.StatusNoContent, "")
		},
		"kiosk": func() {
			w.want(w.do(kioskID, "POST", "/kiosk/cards", `{"card":"1234567","type":"in"}`), http.StatusCreated, "")
		},
		"machine": func() {
			w.touch(w.day(0), "06:50", "11")
			w.upload()
		},
	} {
		if awaits, catchUps := w.waitsOf(request); awaits+catchUps != 0 {
			t.Errorf("%s: %d waits for own writes, %d for the leader", name, awaits, catchUps)
		}
	}
}

func TestNewPasswordsWorkOnANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	for i := range 12 { // more than an account may fail
		text := fmt.Sprint("kata sandi baru ", i)
		hash, err := testCost.Hash(rand.Reader, text)
		if err != nil {
			t.Fatal(err)
		}
		var change attendance.Body = attendance.SetPassword{UserID: goneID + 1, PasswordHash: hash}
		if i == 0 {
			change = attendance.PutUser{
				Name: "Baru", Email: "baru@sekolah.test", Role: attendance.Student, Active: new(true),
				PasswordHash: hash,
			}
		}
		w.answeredElsewhere(func() { w.node.setUp(t, change) })
		w.want(w.signIn("baru@sekolah.test", text), http.StatusOK, "")
	}

	for _, login := range []string{emails[aniID], "nobody@sekolah.test"} {
		_, catchUps := w.waitsOf(func() { w.want(w.signIn(login, "wrong"), http.StatusUnauthorized, "") })
		if catchUps != 1 {
			t.Errorf("%s: caught up %d times, want once", login, catchUps)
		}
	}
}

func TestNewTokensAndKeysAreKnownOnANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	w := newWall(t)
	apply := func(body attendance.Body) { w.answeredElsewhere(func() { w.node.setUp(t, body) }) }

	secret, hash, err := access.NewDeviceSecret(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	apply(attendance.PutToken{Name: "Gate", Hash: hash[:]})
	body := fmt.Sprintf(`{"user_id":%d,"type":"in"}`, budiID)
	w.want(w.do(0, "POST", "/api/v1/checkins", body, "Authorization", "Bearer "+secret), http.StatusCreated, "")

	w.tokenOf(aniID)
	w.answeredElsewhere(func() { w.decideQueued(aniID, attendance.In, key1, w.clock.Now()) })
	w.want(w.get(aniID, "/api/v1/checkins/"+key1), http.StatusOK, "")

	w.answeredElsewhere(func() { w.add() })
	w.touch(w.day(0), "06:50", "11")
	w.upload()

	rotation, err := access.NewSecret(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	apply(rotation)
	w.token[aniID] = signToken(rotation.Value, aniID, 1<<20, 1<<20, w.clock.Now().Add(time.Hour))
	w.want(w.get(aniID, "/api/v1/session"), http.StatusOK, "")
}

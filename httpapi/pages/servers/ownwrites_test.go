package servers_test

import (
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
	"github.com/hadir-school/hadir/tests/http/world"
)

// waitsOf returns how often f waits for the node's own writes, and for those of all nodes.
func waitsOf(w *world.World, f func()) (awaits, catchUps int) {
	w.Node.Set(func(n *world.FakeNode) { n.Lag.Awaits, n.Lag.CatchUps = 0, 0 })
	f()
	w.Node.Set(func(n *world.FakeNode) { awaits, catchUps = n.Lag.Awaits, n.Lag.CatchUps })
	return awaits, catchUps
}

// answeredHere makes the node apply a change only when a reader waits for its own writes.
func answeredHere(w *world.World, body attendance.Body) {
	w.Node.Set(func(n *world.FakeNode) { n.Lag.OnAwait = func() { n.SetUp(w.T, body) } })
}

// answeredElsewhere makes the node run f only when it catches up.
func answeredElsewhere(w *world.World, f func()) {
	w.Node.Set(func(n *world.FakeNode) { n.Lag.OnAsk = f })
}

func TestReadsShowTheWritesThatTheNodeHasAnswered(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	for i, c := range []struct {
		user         int
		path, accept string
	}{
		{world.AniID, "/api/v1/session", ""},
		{world.AniID, "/account", ""},
		{world.AdminID, "/api/v1/users", ""},
		{world.AdminID, "/api/v1/attendances", "text/csv"},
		{world.AdminID, "/admin/people", ""},
	} {
		w.TokenOf(c.user)
		name := fmt.Sprint("Ani Baru ", i)
		answeredHere(w, attendance.PutUser{UserID: world.AniID, Name: name})
		var r world.Reply
		awaits, _ := waitsOf(w, func() { r = w.Do(c.user, "GET", c.path, "", "Accept", c.accept) })
		if !strings.Contains(string(r.Bytes), name) || awaits != 1 {
			t.Errorf("%s: status %d after %d waits, want one wait and %q", c.path, r.StatusCode, awaits, name)
		}
	}

	answeredHere(w, attendance.DeactivateUser{UserID: world.AniID})
	w.Want(w.Get(world.AniID, "/api/v1/session"), http.StatusUnauthorized, "unauthenticated")
}

func TestReadsWithoutAnAnsweredWriteAreStale(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for missing, want := range []bool{false, true} {
		w.Node.Set(func(n *world.FakeNode) { n.Lag.Missing = uint64(missing) })
		for _, path := range []string{"/api/v1/attendances", "/api/v1/attendances?q=ani", "/api/v1/stats/today"} {
			r := w.Get(world.AdminID, path)
			if w.Want(r, http.StatusOK, ""); r.At("stale") != want {
				t.Errorf("%s without %d writes: stale is %v", path, missing, r.At("stale"))
			}
		}
	}
}

func TestReportsIncludeTheWritesThatTheNodeHasAnswered(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.Set(func(n *world.FakeNode) { n.Lag.Missing = 1 })
	jobs := w.Config.Jobs.(*world.FakeJobs)
	jobs.API = func() *httpapi.API { return w.API }
	for path, body := range map[string]string{"/api/v1/reports": `{"date":"2026-11-23"}`, "/api/v1/reports/recap": ""} {
		w.Want(w.Do(world.AdminID, "POST", path, body), http.StatusAccepted, "")
		if err := jobs.Work(t.Context()); !errors.Is(err, cluster.ErrBehind) {
			t.Errorf("%s without an answered write: %v, want ErrBehind", path, err)
		}
	}
}

func TestImportPreviewIncludesTheWritesThatTheNodeHasAnswered(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.Set(func(n *world.FakeNode) { n.Lag.Missing = 1 })
	jobs := w.Config.Jobs.(*world.FakeJobs)
	jobs.API = func() *httpapi.API { return w.API }

	r := w.Do(world.AdminID, "POST", "/api/v1/imports?dry_run=true", "name,class\nSiti,7A\n", "Content-Type",
		"text/csv")
	w.Want(r, http.StatusAccepted, "")
	if err := jobs.Work(t.Context()); !errors.Is(err, cluster.ErrBehind) {
		t.Errorf("a preview without an answered write: %v, want ErrBehind", err)
	}
}

func TestCheckInsAndValidCredentialsNeverWait(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	_, device := w.NewDevice("[1]")
	w.PairKiosk()
	w.TokenOf(world.TeacherID)
	w.Node.Set(func(n *world.FakeNode) { n.Lag.Missing = 1 })
	forBudi := fmt.Sprintf(`{"user_id":%d,"type":"in"}`, world.BudiID)
	for name, request := range map[string]func(){
		"sign-in": func() { w.Want(w.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusOK, "") },
		"phone":   func() { w.Want(w.CheckIn(world.CitraID, world.Key1, world.CheckInBody), http.StatusCreated, "") },
		"device": func() {
			if status := w.CheckInFrom(device, strings.NewReader(forBudi)); status != http.StatusCreated {
				t.Errorf("device: status %d", status)
			}
		},
		"page": func() {
			w.Want(w.PostForm(world.TeacherID, "/check-in", "type=in&key="+world.Key1), http.StatusOK, "")
		},
		"by hand": func() {
			form := "type=out&key=" + world.Key2 + "&date=" + w.Day(0)
			r := w.PostForm(world.TeacherID, fmt.Sprintf("/people/%d/check-in", world.AniID), form)
			w.Want(r, http.StatusNoContent, "")
		},
		"kiosk": func() {
			w.Want(w.Do(world.KioskID, "POST", "/kiosk/cards", `{"card":"1234567","type":"in"}`),
				http.StatusCreated, "")
		},
		"machine": func() {
			w.TouchAt(w.Day(0), "06:50", "11")
			w.UploadLines()
		},
	} {
		if awaits, catchUps := waitsOf(w.School.World, request); awaits+catchUps != 0 {
			t.Errorf("%s: %d waits for own writes, %d for the leader", name, awaits, catchUps)
		}
	}
}

func TestNewPasswordsWorkOnANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	for i := range 12 { // more than an account may fail
		text := fmt.Sprint("kata sandi baru ", i)
		hash, err := world.TestCost.Hash(rand.Reader, text)
		if err != nil {
			t.Fatal(err)
		}
		var change attendance.Body = attendance.SetPassword{UserID: world.GoneID + 1, PasswordHash: hash}
		if i == 0 {
			change = attendance.PutUser{
				Name: "Baru", Email: "baru@sekolah.test", Role: attendance.Student, Active: new(true),
				PasswordHash: hash,
			}
		}
		answeredElsewhere(w, func() { w.Node.SetUp(t, change) })
		w.Want(w.SignIn("baru@sekolah.test", text), http.StatusOK, "")
	}

	for _, login := range []string{world.Emails[world.AniID], "nobody@sekolah.test"} {
		_, catchUps := waitsOf(w, func() { w.Want(w.SignIn(login, "wrong"), http.StatusUnauthorized, "") })
		if catchUps != 1 {
			t.Errorf("%s: caught up %d times, want once", login, catchUps)
		}
	}
}

func TestNewTokensAndKeysAreKnownOnANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t)
	apply := func(body attendance.Body) { answeredElsewhere(w.School.World, func() { w.Node.SetUp(t, body) }) }

	secret, hash, err := access.NewDeviceSecret(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	apply(attendance.PutToken{Name: "Gate", Hash: hash[:]})
	body := fmt.Sprintf(`{"user_id":%d,"type":"in"}`, world.BudiID)
	w.Want(w.Do(0, "POST", "/api/v1/checkins", body, "Authorization", "Bearer "+secret), http.StatusCreated, "")

	w.TokenOf(world.AniID)
	answeredElsewhere(w.School.World, func() { w.DecideQueued(world.AniID, attendance.In, world.Key1, w.Clock.Now()) })
	w.Want(w.Get(world.AniID, "/api/v1/checkins/"+world.Key1), http.StatusOK, "")

	answeredElsewhere(w.School.World, func() { w.Add() })
	w.TouchAt(w.Day(0), "06:50", "11")
	w.UploadLines()

	rotation, err := access.NewSecret(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	apply(rotation)
	w.Token[world.AniID] = world.SignToken(rotation.Value, world.AniID, 1<<20, 1<<20, w.Clock.Now().Add(time.Hour))
	w.Want(w.Get(world.AniID, "/api/v1/session"), http.StatusOK, "")
}

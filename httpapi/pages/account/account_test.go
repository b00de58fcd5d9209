package account_test

import (
	"bytes"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestListedSignInIsEndedAlone(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.Set(func(n *world.FakeNode) { n.ListSignIns = true })
	own := w.TokenOf(world.AniID)
	w.Clock.Advance(time.Minute)
	phone := w.SignIn(world.Emails[world.AniID], world.TestPassword, "User-Agent", world.PhoneAgent).Doc["token"]
	id := fmt.Sprint(w.AwaitSignIns(t, 2)[0].(map[string]any)["id"])
	w.WantPage(w.Get(world.AniID, "/account?lang=en"), http.StatusOK, "This device", "Chrome, Android",
		`value="`+id+`"`)
	w.Want(w.Do(world.BudiID, "DELETE", "/api/v1/users/4/sessions/"+id, ""), http.StatusNotFound, "not_found")
	w.Want(w.Do(world.AniID, "DELETE", "/api/v1/users/3/sessions/phone", ""), http.StatusNotFound, "not_found")
	if !w.IsValid(phone) {
		t.Fatal("a refused request has ended the session")
	}
	w.WantDone(w.PostForm(world.AniID, "/account/sessions", "session="+id), "/account", "session_ended")
	if w.IsValid(phone) || !w.IsValid(own) {
		t.Errorf("valid: the ended session %v, the other one %v", w.IsValid(phone), w.IsValid(own))
	}
	w.AwaitSignIns(t, 1)
	w.WantPage(w.Get(world.AdminID, "/api/v1/logs"), http.StatusOK, "user.signed_out", id)
	w.PostForm(world.AniID, "/sign-out/everywhere", "")
	w.AwaitSignIns(t, 0)
}

func TestSignInAndOutWithoutAQuorumAreReplicatedLater(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.Set(func(n *world.FakeNode) { n.ListSignIns, n.ProposeErr = true, cluster.ErrNoLeader })
	w.WantPage(w.Get(world.AniID, "/api/v1/users/3/sessions"), http.StatusOK, `"current":true`)
	w.Want(w.Do(world.AniID, "DELETE", "/api/v1/session", ""), http.StatusServiceUnavailable, "no_leader")
	if r := w.PostForm(world.BudiID, "/sign-out", ""); r.StatusCode != http.StatusSeeOther ||
		r.Cookies()[0].MaxAge >= 0 {
		t.Errorf("sign-out of a browser: %d %v", r.StatusCode, r.Cookies())
	}
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	world.Await(t, "the end of the session", func() bool { return !w.IsValid(w.TokenOf(world.BudiID)) })
	w.AwaitSignIns(t, 1)
}

func TestThiefOfASignInCannotBlockItsEnd(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	stolen := w.TokenOf(world.AniID)
	for range 125 {
		w.Do(world.AniID, "DELETE", "/api/v1/session?junk=1", "")
	}
	delete(w.Token, world.AniID)
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusTooManyRequests, "rate_limited")
	w.PostForm(world.AniID, "/sign-out/everywhere", "")
	if w.IsValid(stolen) {
		t.Error("the stolen session is still valid")
	}
}

func TestSignInsOfOneUserCannotFillTheLog(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	w.Node.Set(func(n *world.FakeNode) { n.ListSignIns = true })
	w.TokenOf(world.AdminID)
	for range 100 {
		w.Want(w.SignIn(world.Emails[world.BudiID], world.TestPassword), http.StatusOK, "")
	}
	w.TokenOf(world.AniID)
	w.AwaitSignIns(t, 1) // the sign-in queue keeps its order
	if n := w.Node.Proposals(); n != 1+20+1 {
		t.Errorf("%d proposals", n)
	}
}

func TestSignInsOfAdministratorsLastTwelveHours(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	tokens := []string{w.TokenOf(world.AdminID), w.TokenOf(world.TeacherID), w.TokenOf(world.AniID)}
	w.Node.SetUp(t, attendance.PutUser{UserID: world.TeacherID, Role: attendance.Admin})
	for _, step := range []struct {
		after time.Duration
		want  string
	}{{12*time.Hour - time.Second, "true true true"}, {time.Second, "false false true"}} {
		w.Clock.Advance(step.after)
		if got := fmt.Sprint(w.IsValid(tokens[0]), w.IsValid(tokens[1]), w.IsValid(tokens[2])); got != step.want {
			t.Errorf("administrator, new administrator, student: %s, want %s", got, step.want)
		}
	}
}

func TestEndingAllSignInsMakesAStolenSecretUseless(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	forged := world.SignToken(bytes.Repeat([]byte{7}, 32), world.AdminID, 99, 99, w.Clock.Now().Add(time.Hour))
	before := w.IsValid(forged)
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/sessions?everybody=true", ""), http.StatusNoContent, "")
	if got := fmt.Sprint(before, w.IsValid(forged), w.IsValid(w.TokenOf(world.AniID))); got != "true false true" {
		t.Errorf("forged token before and after, new token: %s", got)
	}
}

func TestTemporaryPasswordIsChangedAtFirstSignIn(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	const slip, own = "k7mq2xw9ab", "kopi susu dingin"
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/users/2/password", `{"password":"`+slip+`"}`), http.StatusNoContent, "")
	r := w.SignIn(world.Emails[world.TeacherID], slip)
	w.WantPage(r, http.StatusOK, `"must_change_password":true`)
	w.Token[world.TeacherID] = fmt.Sprint(r.Doc["token"])
	for path, want := range map[string]string{"/": "/account", "/dashboard": "/account", "/account": "", "/offline": "", "/pulse": ""} {
		if r := w.Get(world.TeacherID, path); r.Header.Get("Location") != want ||
			r.StatusCode >= http.StatusBadRequest {
			t.Errorf("%s: %d to %q, want %q", path, r.StatusCode, r.Header.Get("Location"), want)
		}
	}
	w.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(s *cluster.Status) { s.Leader = "" } })
	w.WantPage(w.Get(world.TeacherID, "/"), http.StatusOK, "/check-in")
	w.Node.Set(func(n *world.FakeNode) { n.EditStatus = nil })

	later := world.SignToken(bytes.Repeat([]byte{7}, 32), world.TeacherID, 2, 0, w.Clock.Now().Add(time.Hour)) // from a node that is ahead
	w.WantPage(w.Do(0, "GET", "/", "", "Authorization", "Bearer "+later), http.StatusOK, "/check-in")

	change := func(current, next, repeated string) world.Reply {
		return w.PostForm(world.TeacherID, "/account/password?lang=en", world.PasswordForm(current, next, repeated))
	}
	w.WantPage(change(slip, slip, slip), http.StatusBadRequest, `id="wrong-password"`)
	w.WantPage(change(slip, own, own+"x"), http.StatusBadRequest, `id="wrong-repeated_password"`)
	world.WantAbsent(t, w.WantPage(change("wrong", own, own), http.StatusForbidden, "The current password is wrong"),
		own)
	r = change(slip, own, own)
	w.WantDone(r, "/account", "password_changed")
	w.Token[world.TeacherID] = r.Cookies()[0].Value
	w.WantPage(w.Get(world.TeacherID, "/"), http.StatusOK, "/check-in")
	world.WantAbsent(t, w.WantPage(w.SignIn(world.Emails[world.TeacherID], own), http.StatusOK), "must_change_password")
}

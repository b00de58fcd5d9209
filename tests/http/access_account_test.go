package http_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

const phoneAgent = "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0.0.0 Mobile Safari/537.36"

func passwordForm(current, next, repeated string) string {
	return url.Values{"current_password": {current}, "password": {next}, "repeated_password": {repeated}}.Encode()
}

// isValid reports whether a token is that of a sign-in.
func (w *world) isValid(token any) bool {
	w.t.Helper()
	return w.do(0, "GET", "/api/v1/session", "", "Authorization", fmt.Sprint("Bearer ", token)).StatusCode == http.StatusOK
}

// awaitSignIns waits until an administrator sees n sign-ins of Ani, and returns them.
func (w *world) awaitSignIns(t *testing.T, n int) (items []any) {
	t.Helper()
	await(t, fmt.Sprint(n, " sessions"), func() bool {
		items, _ = w.get(adminID, "/api/v1/users/3/sessions").doc["items"].([]any)
		return len(items) == n
	})
	return items
}

func TestListedSignInIsEndedAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.set(func(n *fakeNode) { n.listSignIns = true })
	own := w.tokenOf(aniID)
	w.clock.Advance(time.Minute)
	phone := w.signIn(emails[aniID], testPassword, "User-Agent", phoneAgent).doc["token"]
	id := fmt.Sprint(w.awaitSignIns(t, 2)[0].(map[string]any)["id"])
	w.wantPage(w.get(aniID, "/account?lang=en"), http.StatusOK, "This device", "Chrome, Android", `value="`+id+`"`)
	w.want(w.do(budiID, "DELETE", "/api/v1/users/4/sessions/"+id, ""), http.StatusNotFound, "not_found")
	w.want(w.do(aniID, "DELETE", "/api/v1/users/3/sessions/phone", ""), http.StatusNotFound, "not_found")
	if !w.isValid(phone) {
		t.Fatal("a refused request has ended the session")
	}
	w.wantDone(w.postForm(aniID, "/account/sessions", "session="+id), "/account", "session_ended")
	if w.isValid(phone) || !w.isValid(own) {
		t.Errorf("valid: the ended session %v, the other one %v", w.isValid(phone), w.isValid(own))
	}
	w.awaitSignIns(t, 1)
	w.wantPage(w.get(adminID, "/api/v1/logs"), http.StatusOK, "user.signed_out", id)
	w.postForm(aniID, "/sign-out/everywhere", "")
	w.awaitSignIns(t, 0)
}

func TestSignInAndOutWithoutAQuorumAreReplicatedLater(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.set(func(n *fakeNode) { n.listSignIns, n.proposeErr = true, cluster.ErrNoLeader })
	w.wantPage(w.get(aniID, "/api/v1/users/3/sessions"), http.StatusOK, `"current":true`)
	w.want(w.do(aniID, "DELETE", "/api/v1/session", ""), http.StatusServiceUnavailable, "no_leader")
	if r := w.postForm(budiID, "/sign-out", ""); r.StatusCode != http.StatusSeeOther || r.Cookies()[0].MaxAge >= 0 {
		t.Errorf("sign-out of a browser: %d %v", r.StatusCode, r.Cookies())
	}
	w.node.set(func(n *fakeNode) { n.proposeErr = nil })
	await(t, "the end of the session", func() bool { return !w.isValid(w.tokenOf(budiID)) })
	w.awaitSignIns(t, 1)
}

func TestThiefOfASignInCannotBlockItsEnd(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	stolen := w.tokenOf(aniID)
	for range 125 {
		w.do(aniID, "DELETE", "/api/v1/session?junk=1", "")
	}
	delete(w.token, aniID)
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusTooManyRequests, "rate_limited")
	w.postForm(aniID, "/sign-out/everywhere", "")
	if w.isValid(stolen) {
		t.Error("the stolen session is still valid")
	}
}

func TestSignInsOfOneUserCannotFillTheLog(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	w.node.set(func(n *fakeNode) { n.listSignIns = true })
	w.tokenOf(adminID)
	for range 100 {
		w.want(w.signIn(emails[budiID], testPassword), http.StatusOK, "")
	}
	w.tokenOf(aniID)
	w.awaitSignIns(t, 1) // the sign-in queue keeps its order
	if n := w.node.proposals(); n != 1+20+1 {
		t.Errorf("%d proposals", n)
	}
}

func TestSignInsOfAdministratorsLastTwelveHours(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	tokens := []string{w.tokenOf(adminID), w.tokenOf(teacherID), w.tokenOf(aniID)}
	w.node.setUp(t, attendance.PutUser{UserID: teacherID, Role: attendance.Admin})
	for _, step := range []struct {
		after time.Duration
		want  string
	}{{12*time.Hour - time.Second, "true true true"}, {time.Second, "false false true"}} {
		w.clock.Advance(step.after)
		if got := fmt.Sprint(w.isValid(tokens[0]), w.isValid(tokens[1]), w.isValid(tokens[2])); got != step.want {
			t.Errorf("administrator, new administrator, student: %s, want %s", got, step.want)
		}
	}
}

func TestEndingAllSignInsMakesAStolenSecretUseless(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	forged := signToken(bytes.Repeat([]byte{7}, 32), adminID, 99, 99, w.clock.Now().Add(time.Hour))
	before := w.isValid(forged)
	w.want(w.do(adminID, "DELETE", "/api/v1/sessions?everybody=true", ""), http.StatusNoContent, "")
	if got := fmt.Sprint(before, w.isValid(forged), w.isValid(w.tokenOf(aniID))); got != "true false true" {
		t.Errorf("forged token before and after, new token: %s", got)
	}
}

func TestTemporaryPasswordIsChangedAtFirstSignIn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const slip, own = "k7mq2xw9ab", "kopi susu dingin"
	w.want(w.do(adminID, "POST", "/api/v1/users/2/password", `{"password":"`+slip+`"}`), http.StatusNoContent, "")
	r := w.signIn(emails[teacherID], slip)
	w.wantPage(r, http.StatusOK, `"must_change_password":true`)
	w.token[teacherID] = fmt.Sprint(r.doc["token"])
	for path, want := range map[string]string{"/": "/account", "/dashboard": "/account", "/account": "", "/offline": "", "/pulse": ""} {
		if r := w.get(teacherID, path); r.Header.Get("Location") != want || r.StatusCode >= http.StatusBadRequest {
			t.Errorf("%s: %d to %q, want %q", path, r.StatusCode, r.Header.Get("Location"), want)
		}
	}
	w.node.set(func(n *fakeNode) { n.status = func(s *cluster.Status) { s.Leader = "" } })
	w.wantPage(w.get(teacherID, "/"), http.StatusOK, "/check-in")
	w.node.set(func(n *fakeNode) { n.status = nil })

	later := signToken(bytes.Repeat([]byte{7}, 32), teacherID, 2, 0, w.clock.Now().Add(time.Hour)) // from a node that is ahead
	w.wantPage(w.do(0, "GET", "/", "", "Authorization", "Bearer "+later), http.StatusOK, "/check-in")

	change := func(current, next, repeated string) reply {
		return w.postForm(teacherID, "/account/password?lang=en", passwordForm(current, next, repeated))
	}
	w.wantPage(change(slip, slip, slip), http.StatusBadRequest, `id="wrong-password"`)
	w.wantPage(change(slip, own, own+"x"), http.StatusBadRequest, `id="wrong-repeated_password"`)
	wantAbsent(t, w.wantPage(change("wrong", own, own), http.StatusForbidden, "The current password is wrong"), own)
	r = change(slip, own, own)
	w.wantDone(r, "/account", "password_changed")
	w.token[teacherID] = r.Cookies()[0].Value
	w.wantPage(w.get(teacherID, "/"), http.StatusOK, "/check-in")
	wantAbsent(t, w.wantPage(w.signIn(emails[teacherID], own), http.StatusOK), "must_change_password")
}

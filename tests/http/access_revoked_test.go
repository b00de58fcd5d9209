package http_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// addAdmin adds a second administrator, so that the first can be revoked.
func (w *world) addAdmin() {
	w.node.setUp(w.t, attendance.PutUser{UserID: citraID, Role: attendance.Admin})
}

// decidedElsewhere makes the node learn of a change only from a proposal or a strong read.
func (w *world) decidedElsewhere(body attendance.Body) {
	w.node.set(func(n *fakeNode) { n.lag.onLeader = func() { n.setUp(w.t, body) } })
}

// revocation is a way in which the administrator loses the permissions, with the status of later requests.
type revocation struct {
	body   func(*world) attendance.Body
	status int
}

func always(b attendance.Body) func(*world) attendance.Body {
	return func(*world) attendance.Body { return b }
}

var revocations = map[string]revocation{
	"deactivated":  {always(attendance.DeactivateUser{UserID: adminID}), http.StatusUnauthorized},
	"another role": {always(attendance.PutUser{UserID: adminID, Role: attendance.Teacher}), http.StatusForbidden},
	"new password": {always(attendance.SetPassword{UserID: adminID, PasswordHash: "x"}), http.StatusUnauthorized},
	"own sessions": {always(attendance.BumpSignInEpoch{UserID: adminID}), http.StatusUnauthorized},
	"all sessions": {always(attendance.BumpSignInEpoch{}), http.StatusUnauthorized},
	"new secret": {
		always(attendance.RotateSecret{Name: access.SecretName, Value: make([]byte, 32), DropPrevious: true}),
		http.StatusUnauthorized,
	},
	"one session": {endOfSignIn, http.StatusUnauthorized},
}

// endOfSignIn returns the command that ends the administrator's sign-in.
func endOfSignIn(w *world) attendance.Body {
	var list struct{ Items []struct{ ID string } }
	end := attendance.EndSignIn{UserID: adminID, Expires: attendance.MaxMillis}
	if err := json.Unmarshal(w.get(adminID, "/api/v1/users/1/sessions").body, &list); err != nil {
		w.t.Fatal(err)
	}
	if _, err := fmt.Sscanf(list.Items[0].ID, "%x", &end.ID); err != nil {
		w.t.Fatal(err)
	}
	return end
}

// wantUsers checks how many users there are beyond those of the sample school.
func (w *world) wantUsers(added uint64) {
	w.t.Helper()
	if err := w.node.machine.State().View(func(tx *store.ReadTx) error {
		if got := tx.Meta().Users - goneID; got != added {
			return fmt.Errorf("%d users were added, want %d", got, added)
		}
		return nil
	}); err != nil {
		w.t.Error(err)
	}
}

func TestRevokedCallerChangesNothingThroughANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	for name, lost := range revocations {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.addAdmin()
			w.decidedElsewhere(lost.body(w))
			w.want(w.do(adminID, "POST", "/api/v1/users", `{"name":"Dewi","role":"admin"}`), lost.status, "")
			w.wantUsers(0)
		})
	}

	w := newWorld(t)
	w.addAdmin()
	w.decidedElsewhere(attendance.DeactivateUser{UserID: adminID})
	w.postForm(adminID, "/admin/people/1/active", "active=true")
	w.want(w.signIn(emails[adminID], testPassword), http.StatusUnauthorized, "unauthenticated")
}

func TestRevokedCallerPerformsNoActionThroughANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	const target = `{"target":"` + copyName + `"}`
	for _, c := range []struct{ request, body, key string }{
		{request: "GET /backup"},
		{request: "GET /users?consistency=strong"},
		{request: "POST /restore", body: "backup"},
		{request: "POST /cluster/transfer"},
		{request: "POST /cluster/remove", body: `{"id":"n3"}`},
		{request: "POST /cluster/verify"},
		{request: "POST /queue/retry", body: `{"all":true}`},
		{request: "POST /queue/retry", body: `{"all":true}`, key: key1},
		{request: "POST /queue/dismiss", body: `{"all":true,"note":"x"}`, key: key1},
		{request: "POST /queue/import", body: `{"entries":["AA=="]}`},
		{request: "POST /export/reset", body: target},
		{request: "POST /export/retry", body: target},
		{request: "POST /export/verify", body: target},
	} {
		t.Run(c.request, func(t *testing.T) {
			w := newWorld(t, func(c *httpapi.Config) { c.Exports = &fakeExports{} })
			w.addAdmin()
			used := w.do(adminID, "POST", "/api/v1/queue/retry", `{"all":true}`, "Idempotency-Key", key1)
			w.want(used, http.StatusOK, "")

			w.decidedElsewhere(attendance.BumpSignInEpoch{UserID: adminID})
			method, path, _ := strings.Cut(c.request, " ")
			header := []string{"Idempotency-Key", c.key}
			if path == "/restore" {
				header = []string{"Content-Type", "application/octet-stream"}
			}
			r := w.do(adminID, method, "/api/v1"+path, c.body, header...)
			w.want(r, http.StatusUnauthorized, "unauthenticated")
		})
	}
}

func TestLostGroupOrDutyCountsOnANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	excuse := func(user int) reply {
		body := fmt.Sprintf(`{"user_id":%d,"code":"sick","first":%q}`, user, monday)
		return s.do(teacherID, "POST", "/api/v1/notes", body)
	}
	s.want(excuse(budiID), http.StatusCreated, "")
	s.decidedElsewhere(attendance.PutGroup{GroupID: 1, RemoveTeachers: []uint64{teacherID}})
	s.want(excuse(aniID), http.StatusForbidden, "forbidden")

	s.assignDuty("front_desk")
	s.want(excuse(citraID), http.StatusCreated, "")
	var duty attendance.Fact
	if err := s.node.machine.State().View(func(tx *store.ReadTx) error {
		day, _ := tx.Params().Zone.Day(attendance.MillisOf(s.clock.Now()))
		all, err := tx.FactsAbout(teacherID, day.Only())
		duty = all[0]
		return err
	}); err != nil {
		t.Fatal(err)
	}
	s.decidedElsewhere(attendance.DeleteFact{Kind: attendance.DutyFact, ID: duty.ID, Seq: duty.Seq})
	s.want(excuse(aniID), http.StatusForbidden, "forbidden")
}

func TestImportEndsWithThePermissionsThatStartedIt(t *testing.T) {
	t.Parallel()
	const file = "name,email,role,class\nDewi,dewi@sekolah.test,student,X-9\n"
	for name, lost := range revocations {
		if name == "one session" {
			continue // see TestImportOutlivesItsSignIn
		}
		for _, running := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " running ", running), func(t *testing.T) {
				w := newImportWorld(t)
				w.addAdmin()
				w.want(w.send(file, ""), http.StatusAccepted, "")
				revoke, added := lost.body(w.world), uint64(0)
				if running {
					added = 1
					w.node.set(func(n *fakeNode) {
						n.onPropose = func(cluster.Request) error {
							n.onPropose, n.lag.onLeader = nil, func() { n.setUp(t, revoke) }
							return nil
						}
					})
				} else {
					w.decidedElsewhere(revoke)
				}
				if err := w.jobs.work(t.Context()); !errors.Is(err, jobs.ErrPermanent) {
					t.Errorf("the job ended with %v", err)
				}
				w.wantUsers(added)
			})
		}
	}
}

func TestImportOutlivesItsSignIn(t *testing.T) {
	t.Parallel()
	const file = "name,email,role\nDewi,dewi@sekolah.test,student\n"
	w := newImportWorld(t)
	w.addAdmin()
	w.want(w.send(file, ""), http.StatusAccepted, "")
	w.decidedElsewhere(endOfSignIn(w.world))
	w.want(w.send(file, ""), http.StatusUnauthorized, "unauthenticated") // the ended session starts no other

	if err := w.jobs.work(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.wantUsers(1)
}

func TestRequestsThatEndTheirOwnPermissionsAreCompleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.addAdmin()
	w.want(w.do(adminID, "PATCH", "/api/v1/users/1", `{"role":"teacher"}`), http.StatusOK, "")
	w.want(w.get(adminID, "/api/v1/tokens"), http.StatusForbidden, "forbidden")

	w.decidedElsewhere(attendance.PutUser{UserID: aniID, Role: attendance.Teacher})
	w.want(w.do(aniID, "DELETE", "/api/v1/session", ""), http.StatusNoContent, "")
	change := `{"current_password":"` + testPassword + `","password":"kuda lumping 77"}`
	w.want(w.do(budiID, "POST", "/api/v1/users/4/password", change), http.StatusOK, "")
	w.want(w.do(citraID, "DELETE", "/api/v1/sessions?everybody=true", ""), http.StatusNoContent, "")
}

func TestCheckInsNeedNoStrongRead(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.addAdmin()
	w.decidedElsewhere(attendance.BumpSignInEpoch{UserID: aniID})
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")
	w.node.set(func(n *fakeNode) {
		if n.lag.strongReads != 0 {
			t.Errorf("%d strong reads", n.lag.strongReads)
		}
	})
}

func TestBundleEndsWithThePermissionsThatAcceptedIt(t *testing.T) {
	t.Parallel()
	w := newWall(t).add().connect()
	w.setClock(monday, "07:00")
	w.touch("2026-11-02", "06:55", "13")
	w.wantChange(w.upload, counts{waiting: 1})
	w.must(adminID, "POST /machines/2/bundle", `{"decision":"accept"}`)

	w.decidedElsewhere(attendance.BumpSignInEpoch{UserID: adminID})
	if err := w.jobs.work(t.Context()); !errors.Is(err, jobs.ErrPermanent) {
		t.Errorf("the job ended with %v", err)
	}
	delete(w.token, adminID)
	w.wantAni("2026-11-02", unknown)
}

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
	"github.com/hadir-school/hadir/tests/http/world"
)

// addAdmin adds a second administrator, so that the first can be revoked.
func addAdmin(w *world.World) {
	w.Node.SetUp(w.T, attendance.PutUser{UserID: world.CitraID, Role: attendance.Admin})
}

// decidedElsewhere makes the node learn of a change only from a proposal or a strong read.
func decidedElsewhere(w *world.World, body attendance.Body) {
	w.Node.Set(func(n *world.FakeNode) { n.Lag.OnLeader = func() { n.SetUp(w.T, body) } })
}

// revocation is a way in which the administrator loses the permissions, with the status of later requests.
type revocation struct {
	body   func(*world.World) attendance.Body
	status int
}

func always(b attendance.Body) func(*world.World) attendance.Body {
	return func(*world.World) attendance.Body { return b }
}

var revocations = map[string]revocation{
	"deactivated":  {always(attendance.DeactivateUser{UserID: world.AdminID}), http.StatusUnauthorized},
	"another role": {always(attendance.PutUser{UserID: world.AdminID, Role: attendance.Teacher}), http.StatusForbidden},
	"new password": {always(attendance.SetPassword{UserID: world.AdminID, PasswordHash: "x"}), http.StatusUnauthorized},
	"own sessions": {always(attendance.BumpSignInEpoch{UserID: world.AdminID}), http.StatusUnauthorized},
	"all sessions": {always(attendance.BumpSignInEpoch{}), http.StatusUnauthorized},
	"new secret": {
		always(attendance.RotateSecret{Name: access.SecretName, Value: make([]byte, 32), DropPrevious: true}),
		http.StatusUnauthorized,
	},
	"one session": {endOfSignIn, http.StatusUnauthorized},
}

// endOfSignIn returns the command that ends the administrator's sign-in.
func endOfSignIn(w *world.World) attendance.Body {
	var list struct{ Items []struct{ ID string } }
	end := attendance.EndSignIn{UserID: world.AdminID, Expires: attendance.MaxMillis}
	if err := json.Unmarshal(w.Get(world.AdminID, "/api/v1/users/1/sessions").Bytes, &list); err != nil {
		w.T.Fatal(err)
	}
	if _, err := fmt.Sscanf(list.Items[0].ID, "%x", &end.ID); err != nil {
		w.T.Fatal(err)
	}
	return end
}

// wantUsers checks how many users there are beyond those of the sample school.
func wantUsers(w *world.World, added uint64) {
	w.T.Helper()
	if err := w.Node.Machine.State().View(func(tx *store.ReadTx) error {
		if got := tx.Meta().Users - world.GoneID; got != added {
			return fmt.Errorf("%d users were added, want %d", got, added)
		}
		return nil
	}); err != nil {
		w.T.Error(err)
	}
}

func TestRevokedCallerChangesNothingThroughANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	for name, lost := range revocations {
		t.Run(name, func(t *testing.T) {
			w := world.New(t)
			addAdmin(w)
			decidedElsewhere(w, lost.body(w))
			w.Want(w.Do(world.AdminID, "POST", "/api/v1/users", `{"name":"Dewi","role":"admin"}`), lost.status, "")
			wantUsers(w, 0)
		})
	}

	w := world.New(t)
	addAdmin(w)
	decidedElsewhere(w, attendance.DeactivateUser{UserID: world.AdminID})
	w.PostForm(world.AdminID, "/admin/people/1/active", "active=true")
	w.Want(w.SignIn(world.Emails[world.AdminID], world.TestPassword), http.StatusUnauthorized, "unauthenticated")
}

func TestRevokedCallerPerformsNoActionThroughANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	const target = `{"target":"` + world.CopyName + `"}`
	for _, c := range []struct{ request, body, key string }{
		{request: "GET /backup"},
		{request: "GET /users?consistency=strong"},
		{request: "POST /restore", body: "backup"},
		{request: "POST /cluster/transfer"},
		{request: "POST /cluster/remove", body: `{"id":"n3"}`},
		{request: "POST /cluster/verify"},
		{request: "POST /queue/retry", body: `{"all":true}`},
		{request: "POST /queue/retry", body: `{"all":true}`, key: world.Key1},
		{request: "POST /queue/dismiss", body: `{"all":true,"note":"x"}`, key: world.Key1},
		{request: "POST /queue/import", body: `{"entries":["AA=="]}`},
		{request: "POST /export/reset", body: target},
		{request: "POST /export/retry", body: target},
		{request: "POST /export/verify", body: target},
	} {
		t.Run(c.request, func(t *testing.T) {
			w := world.New(t, func(c *httpapi.Config) { c.Exports = &world.FakeExports{} })
			addAdmin(w)
			used := w.Do(world.AdminID, "POST", "/api/v1/queue/retry", `{"all":true}`, "Idempotency-Key", world.Key1)
			w.Want(used, http.StatusOK, "")

			decidedElsewhere(w, attendance.BumpSignInEpoch{UserID: world.AdminID})
			method, path, _ := strings.Cut(c.request, " ")
			header := []string{"Idempotency-Key", c.key}
			if path == "/restore" {
				header = []string{"Content-Type", "application/octet-stream"}
			}
			r := w.Do(world.AdminID, method, "/api/v1"+path, c.body, header...)
			w.Want(r, http.StatusUnauthorized, "unauthenticated")
		})
	}
}

func TestLostGroupOrDutyCountsOnANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	excuse := func(user int) world.Reply {
		body := fmt.Sprintf(`{"user_id":%d,"code":"sick","first":%q}`, user, world.Monday)
		return s.Do(world.TeacherID, "POST", "/api/v1/notes", body)
	}
	s.Want(excuse(world.BudiID), http.StatusCreated, "")
	decidedElsewhere(s.World, attendance.PutGroup{GroupID: 1, RemoveTeachers: []uint64{world.TeacherID}})
	s.Want(excuse(world.AniID), http.StatusForbidden, "forbidden")

	s.AssignDuty("front_desk")
	s.Want(excuse(world.CitraID), http.StatusCreated, "")
	var duty attendance.Fact
	if err := s.Node.Machine.State().View(func(tx *store.ReadTx) error {
		day, _ := tx.Params().Zone.Day(attendance.MillisOf(s.Clock.Now()))
		all, err := tx.FactsAbout(world.TeacherID, day.Only())
		duty = all[0]
		return err
	}); err != nil {
		t.Fatal(err)
	}
	decidedElsewhere(s.World, attendance.DeleteFact{Kind: attendance.DutyFact, ID: duty.ID, Seq: duty.Seq})
	s.Want(excuse(world.AniID), http.StatusForbidden, "forbidden")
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
				w := world.NewImportWorld(t)
				addAdmin(w.World)
				w.Want(w.Send(file, ""), http.StatusAccepted, "")
				revoke, added := lost.body(w.World), uint64(0)
				if running {
					added = 1
					w.Node.Set(func(n *world.FakeNode) {
						n.OnPropose = func(cluster.Request) error {
							n.OnPropose, n.Lag.OnLeader = nil, func() { n.SetUp(t, revoke) }
							return nil
						}
					})
				} else {
					decidedElsewhere(w.World, revoke)
				}
				if err := w.Jobs.Work(t.Context()); !errors.Is(err, jobs.ErrPermanent) {
					t.Errorf("the job ended with %v", err)
				}
				wantUsers(w.World, added)
			})
		}
	}
}

func TestImportOutlivesItsSignIn(t *testing.T) {
	t.Parallel()
	const file = "name,email,role\nDewi,dewi@sekolah.test,student\n"
	w := world.NewImportWorld(t)
	addAdmin(w.World)
	w.Want(w.Send(file, ""), http.StatusAccepted, "")
	decidedElsewhere(w.World, endOfSignIn(w.World))
	w.Want(w.Send(file, ""), http.StatusUnauthorized, "unauthenticated") // the ended session starts no other

	if err := w.Jobs.Work(t.Context()); err != nil {
		t.Fatal(err)
	}
	wantUsers(w.World, 1)
}

func TestRequestsThatEndTheirOwnPermissionsAreCompleted(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	addAdmin(w)
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/1", `{"role":"teacher"}`), http.StatusOK, "")
	w.Want(w.Get(world.AdminID, "/api/v1/tokens"), http.StatusForbidden, "forbidden")

	decidedElsewhere(w, attendance.PutUser{UserID: world.AniID, Role: attendance.Teacher})
	w.Want(w.Do(world.AniID, "DELETE", "/api/v1/session", ""), http.StatusNoContent, "")
	change := `{"current_password":"` + world.TestPassword + `","password":"kuda lumping 77"}`
	w.Want(w.Do(world.BudiID, "POST", "/api/v1/users/4/password", change), http.StatusOK, "")
	w.Want(w.Do(world.CitraID, "DELETE", "/api/v1/sessions?everybody=true", ""), http.StatusNoContent, "")
}

func TestCheckInsNeedNoStrongRead(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	addAdmin(w)
	decidedElsewhere(w, attendance.BumpSignInEpoch{UserID: world.AniID})
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Node.Set(func(n *world.FakeNode) {
		if n.Lag.StrongReads != 0 {
			t.Errorf("%d strong reads", n.Lag.StrongReads)
		}
	})
}

func TestBundleEndsWithThePermissionsThatAcceptedIt(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add().Connect()
	w.SetClock(world.Monday, "07:00")
	w.TouchAt("2026-11-02", "06:55", "13")
	w.WantChange(w.UploadLines, world.Counts{Waiting: 1})
	w.Must(world.AdminID, "POST /machines/2/bundle", `{"decision":"accept"}`)

	decidedElsewhere(w.School.World, attendance.BumpSignInEpoch{UserID: world.AdminID})
	if err := w.Jobs.Work(t.Context()); !errors.Is(err, jobs.ErrPermanent) {
		t.Errorf("the job ended with %v", err)
	}
	delete(w.Token, world.AdminID)
	w.WantAni("2026-11-02", world.Unknown)
}

package http_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestAPITokenActsForItsOwnerUntilItIsRevoked(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	path := w.NewAPIToken()
	w.Clock.Advance(400 * 24 * time.Hour)
	delete(w.Token, world.AdminID) // that session has expired
	if r := w.Get(world.ScriptID, "/api/v1/session"); fmt.Sprint(r.At("user.id")) != fmt.Sprint(world.AdminID) {
		t.Errorf("%s", r.Bytes)
	}
	w.Want(w.Do(world.ScriptID, "POST", "/api/v1/groups", `{"name":"X-9","kind":"class"}`), http.StatusCreated, "")
	for path, want := range map[string]string{
		"/api/v1/logs":   `"principal":"user:1","token_id":1,"token_name":"nightly"`,
		"/api/v1/tokens": `"owner_id":1`, "/admin/audit": "lewat token API nightly", "/admin/tokens": "atas nama Admin",
	} {
		body := string(w.Get(world.AdminID, path).Bytes)
		if !strings.Contains(body, want) || strings.Contains(body, w.Token[world.ScriptID]) {
			t.Errorf("%s lacks %s, or has the secret: %s", path, want, body)
		}
	}

	live := w.Subscribe(world.ScriptID, "")
	live.Next("hello")
	ticket := w.Do(world.ScriptID, "POST", "/api/v1/stream-ticket", "").At("ticket")
	w.Subscribe(0, fmt.Sprint("ticket=", ticket)).Next("hello")
	w.Want(w.Do(world.AdminID, "DELETE", path, ""), http.StatusNoContent, "")
	w.Want(w.Get(world.ScriptID, "/api/v1/users"), http.StatusUnauthorized, "unauthenticated")
	if code := live.CloseCode(); code != 4003 {
		t.Errorf("the stream was closed with %d", code)
	}
}

func TestAPITokenOpensNoPageAndIsNoCookie(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.NewAPIToken()
	w.WantPage(w.Get(world.ScriptID, "/admin"), http.StatusForbidden)
	for _, name := range []string{"hadir_session", "hadir_display"} {
		cookie := []string{"Cookie", name + "=" + w.Token[world.ScriptID]}
		w.Want(w.Do(0, "GET", "/api/v1/users", "", cookie...), http.StatusUnauthorized, "unauthenticated")
		w.WantPage(w.Do(0, "GET", "/admin", "", cookie...), http.StatusSeeOther)
	}
}

func TestAPITokenGetsNoOtherCredentialOfAnAdministrator(t *testing.T) {
	t.Parallel()
	w, _ := withArchive(t)
	w.NewAPIToken()
	for _, request := range [][3]string{
		{"POST", "/tokens", `{"name":"more","scope":"api"}`},
		{"POST", "/users", `{"name":"Dewi","email":"dewi@sekolah.test","role":"admin"}`},
		{"PATCH", fmt.Sprint("/users/", world.TeacherID), `{"role":"admin"}`},
		{"GET", "/backup?unencrypted=true"},
		{"PUT", "/gateway", `{"preset":"waha","token":"x"}`},
		{"DELETE", "/gateway"},
		{"DELETE", "/session?everywhere=true"},
		{"DELETE", "/sessions?everybody=true"},
	} {
		w.Want(w.Do(world.ScriptID, request[0], "/api/v1"+request[1], request[2]), http.StatusForbidden, "forbidden")
	}
	w.Want(w.Get(world.ScriptID, "/api/v1/backup"), http.StatusOK, "")
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/sessions?everybody=true", ""), http.StatusNoContent, "")
	w.Want(w.Get(world.ScriptID, "/api/v1/backup"), http.StatusUnauthorized, "unauthenticated")
}

func TestPageCreatesAPITokensWithoutGroups(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	withGroup := w.PostForm(world.AdminID, "/admin/tokens", "name=a&scope=api&pick.1=on")
	w.WantPage(withGroup, http.StatusBadRequest, "Hapus pilihan kelas")
	w.WantPage(w.PostForm(world.AdminID, "/admin/tokens", "name=a&scope=api"), http.StatusCreated, "hd1.",
		"--token-file")
}

func TestJobOfAnAPITokenHasOnlyItsPermissions(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	path := w.NewAPIToken()
	start := func(rows string) world.Reply {
		return w.Do(world.ScriptID, "POST", world.ImportPath, "name,email,role,password\n"+rows, "Content-Type",
			"text/csv")
	}
	report := w.Finish(start("Dewi,dewi@sekolah.test,admin,rahasia banget\n" +
		"Eka,eka@sekolah.test,student,rahasia banget\n"))
	w.WantOutcomes(report, "refused, created")

	w.Want(start("Fitri,fitri@sekolah.test,student,\n"), http.StatusAccepted, "")
	w.Want(w.Do(world.AdminID, "DELETE", path, ""), http.StatusNoContent, "")
	if err := w.Jobs.Work(t.Context()); !errors.Is(err, jobs.ErrPermanent) {
		t.Errorf("the job of a revoked token: %v", err)
	}
}

func TestImportShowsAnAPITokenNoPasswordOfAnAdministrator(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.NewAPIToken()
	started := w.Send("name,email,role\nDewi,d@x.test,admin\nEka,e@x.test,student\n", "generate_passwords=true")
	rows := w.Finish(started).Items
	seen := string(w.Get(world.ScriptID, started.Header.Get("Location")+"/result").Bytes)
	if strings.Contains(seen, rows[0].Password) || !strings.Contains(seen, rows[1].Password) {
		t.Errorf("%s", seen)
	}
}

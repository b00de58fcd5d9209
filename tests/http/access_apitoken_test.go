package http_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/jobs"
)

// newAPIToken creates the token of scriptID, and returns its path.
func (w *world) newAPIToken() string {
	w.t.Helper()
	r := w.do(adminID, "POST", "/api/v1/tokens", `{"name":"nightly","scope":"api"}`)
	w.want(r, http.StatusCreated, "")
	w.token[scriptID] = fmt.Sprint(r.at("token"))
	return fmt.Sprint("/api/v1/tokens/", r.at("id"))
}

func TestAPITokenActsForItsOwnerUntilItIsRevoked(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	path := w.newAPIToken()
	w.clock.Advance(400 * 24 * time.Hour)
	delete(w.token, adminID) // that session has expired
	if r := w.get(scriptID, "/api/v1/session"); fmt.Sprint(r.at("user.id")) != fmt.Sprint(adminID) {
		t.Errorf("%s", r.body)
	}
	w.want(w.do(scriptID, "POST", "/api/v1/groups", `{"name":"X-9","kind":"class"}`), http.StatusCreated, "")
	for path, want := range map[string]string{
		"/api/v1/logs":   `"principal":"user:1","token_id":1,"token_name":"nightly"`,
		"/api/v1/tokens": `"owner_id":1`, "/admin/audit": "lewat token API nightly", "/admin/tokens": "atas nama Admin",
	} {
		body := string(w.get(adminID, path).body)
		if !strings.Contains(body, want) || strings.Contains(body, w.token[scriptID]) {
			t.Errorf("%s lacks %s, or has the secret: %s", path, want, body)
		}
	}

	live := w.subscribe(scriptID, "")
	live.next("hello")
	ticket := w.do(scriptID, "POST", "/api/v1/stream-ticket", "").at("ticket")
	w.subscribe(0, fmt.Sprint("ticket=", ticket)).next("hello")
	w.want(w.do(adminID, "DELETE", path, ""), http.StatusNoContent, "")
	w.want(w.get(scriptID, "/api/v1/users"), http.StatusUnauthorized, "unauthenticated")
	if code := live.closeCode(); code != 4003 {
		t.Errorf("the stream was closed with %d", code)
	}
}

func TestAPITokenOpensNoPageAndIsNoCookie(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.newAPIToken()
	w.wantPage(w.get(scriptID, "/admin"), http.StatusForbidden)
	for _, name := range []string{"hadir_session", "hadir_display"} {
		cookie := []string{"Cookie", name + "=" + w.token[scriptID]}
		w.want(w.do(0, "GET", "/api/v1/users", "", cookie...), http.StatusUnauthorized, "unauthenticated")
		w.wantPage(w.do(0, "GET", "/admin", "", cookie...), http.StatusSeeOther)
	}
}

func TestAPITokenGetsNoOtherCredentialOfAnAdministrator(t *testing.T) {
	t.Parallel()
	w, _ := withArchive(t)
	w.newAPIToken()
	for _, request := range [][3]string{
		{"POST", "/tokens", `{"name":"more","scope":"api"}`},
		{"POST", "/users", `{"name":"Dewi","email":"dewi@sekolah.test","role":"admin"}`},
		{"PATCH", fmt.Sprint("/users/", teacherID), `{"role":"admin"}`},
		{"GET", "/backup?unencrypted=true"},
		{"PUT", "/gateway", `{"preset":"waha","token":"x"}`},
		{"DELETE", "/gateway"},
		{"DELETE", "/session?everywhere=true"},
		{"DELETE", "/sessions?everybody=true"},
	} {
		w.want(w.do(scriptID, request[0], "/api/v1"+request[1], request[2]), http.StatusForbidden, "forbidden")
	}
	w.want(w.get(scriptID, "/api/v1/backup"), http.StatusOK, "")
	w.want(w.do(adminID, "DELETE", "/api/v1/sessions?everybody=true", ""), http.StatusNoContent, "")
	w.want(w.get(scriptID, "/api/v1/backup"), http.StatusUnauthorized, "unauthenticated")
}

func TestPageCreatesAPITokensWithoutGroups(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	withGroup := w.postForm(adminID, "/admin/tokens", "name=a&scope=api&pick.1=on")
	w.wantPage(withGroup, http.StatusBadRequest, "Hapus pilihan kelas")
	w.wantPage(w.postForm(adminID, "/admin/tokens", "name=a&scope=api"), http.StatusCreated, "hd1.", "--token-file")
}

func TestJobOfAnAPITokenHasOnlyItsPermissions(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	path := w.newAPIToken()
	start := func(rows string) reply {
		return w.do(scriptID, "POST", importPath, "name,email,role,password\n"+rows, "Content-Type", "text/csv")
	}
	report := w.finish(start("Dewi,dewi@sekolah.test,admin,rahasia banget\n" +
		"Eka,eka@sekolah.test,student,rahasia banget\n"))
	w.wantOutcomes(report, "refused, created")

	w.want(start("Fitri,fitri@sekolah.test,student,\n"), http.StatusAccepted, "")
	w.want(w.do(adminID, "DELETE", path, ""), http.StatusNoContent, "")
	if err := w.jobs.work(t.Context()); !errors.Is(err, jobs.ErrPermanent) {
		t.Errorf("the job of a revoked token: %v", err)
	}
}

func TestImportShowsAnAPITokenNoPasswordOfAnAdministrator(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.newAPIToken()
	started := w.send("name,email,role\nDewi,d@x.test,admin\nEka,e@x.test,student\n", "generate_passwords=true")
	rows := w.finish(started).Items
	seen := string(w.get(scriptID, started.Header.Get("Location")+"/result").body)
	if strings.Contains(seen, rows[0].Password) || !strings.Contains(seen, rows[1].Password) {
		t.Errorf("%s", seen)
	}
}

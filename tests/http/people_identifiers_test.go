package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

func (w *world) putIdentifier(user int, kind, value string) reply {
	w.t.Helper()
	return w.do(adminID, "PUT", fmt.Sprintf("/api/v1/users/%d/identifiers/%s", user, kind), fmt.Sprintf(`{"value":%q}`, value))
}

func TestUsersSignInWithAnyNameOrNumberButNoCard(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for i, kind := range attendance.IdentifierKinds()[1:] {
		value := fmt.Sprint("100000000", i)
		w.want(w.putIdentifier(aniID, kind.String(), value), http.StatusOK, "")
		if kind >= attendance.Card {
			w.want(w.signIn(value, testPassword), http.StatusUnauthorized, "unauthenticated")
			continue
		}
		w.wantPage(w.signIn(value[:4]+" "+value[4:], testPassword), http.StatusOK, `"name":"Ani"`)
		w.want(w.postForm(0, "/sign-in", "password=rahasia&login="+value), http.StatusSeeOther, "")
		w.want(w.do(adminID, "DELETE", "/api/v1/users/3/identifiers/"+kind.String(), ""), http.StatusNoContent, "")
		w.want(w.signIn(value, testPassword), http.StatusUnauthorized, "unauthenticated")
	}
	w.want(w.do(0, "POST", "/api/v1/session", `{"email":"ANI@sekolah.test","password":"rahasia"}`), http.StatusOK, "")
	w.want(w.do(0, "POST", "/api/v1/session", `{"email":"a","login":"b","password":"c"}`), http.StatusBadRequest, "invalid_body")
}

func TestUserNeedsNoEmailAddress(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const dewi = `{"name":"Dewi","role":"student","sex":"female","password":"kata-sandi",` +
		`"identifiers":[{"kind":"card","value":"563537489"},{"kind":"nis","value":"007"}]}`
	const shown = `"sex":"female","identifiers":[{"kind":"nis","value":"007"},{"kind":"card","value":"0563537489"}]`
	w.wantPage(w.do(adminID, "POST", "/api/v1/users", dewi), http.StatusCreated, `"email":""`, shown)
	masked := strings.Replace(shown, "0563537489", "******7489", 1)
	w.wantPage(w.get(adminID, "/api/v1/logs?user_id=7"), http.StatusOK, masked)
	w.wantPage(w.do(adminID, "POST", "/api/v1/users", dewi), http.StatusConflict, "identifier_taken", `"field":"nis"`)
	w.token[7], _ = w.signIn("007", "kata-sandi").doc["token"].(string)
	w.want(w.do(7, "POST", "/api/v1/users/7/password", `{"current_password":"kata-sandi","password":"sandi-baru"}`), http.StatusOK, "")
	w.wantPage(w.do(adminID, "PATCH", "/api/v1/users/7", `{"sex":"male","identifiers":[{"kind":"card","value":""}]}`),
		http.StatusOK, `"sex":"male","identifiers":[{"kind":"nis","value":"007"}]`)
	w.wantPage(w.do(adminID, "PATCH", "/api/v1/users/3", `{"email":""}`), http.StatusOK, `"email":""`, `"identifiers":[]`)
	w.want(w.signIn("", testPassword), http.StatusUnauthorized, "unauthenticated")
}

func TestInvalidIdentifiersChangeNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.want(w.putIdentifier(aniID, "shoe", "1"), http.StatusNotFound, "not_found")
	w.want(w.putIdentifier(99, "nis", "1"), http.StatusNotFound, "not_found")
	for kind, value := range map[string]string{"nis": "", "nip": " ", "card": "xyz", "email": "ani"} {
		w.want(w.putIdentifier(aniID, kind, value), http.StatusBadRequest, "invalid_body")
	}
	for _, list := range []string{
		`7`, `[{"kind":"nis"}]`, `[{"kind":"shoe","value":"1"}]`, `[{"kind":"nis","value":"1","x":1}]`,
		`[{"kind":"nis","value":"1"},{"kind":"nis","value":"2"}]`,
	} {
		w.want(w.do(adminID, "PATCH", "/api/v1/users/3", `{"identifiers":`+list+`}`), http.StatusBadRequest, "invalid_body")
	}
	if n := w.node.proposals(); n != 0 {
		t.Errorf("%d proposals", n)
	}
	w.want(w.putIdentifier(aniID, "login", emails[budiID]), http.StatusConflict, "identifier_taken")
	w.want(w.do(adminID, "DELETE", "/api/v1/users/1/identifiers/email", ""), http.StatusConflict, "last_admin")
	w.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrUpgrading })
	w.want(w.putIdentifier(aniID, "nis", "1"), http.StatusServiceUnavailable, "upgrading")
}

func TestUsersAreFoundByIdentifierWithinTheScope(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.want(w.putIdentifier(aniID, "nis", "100"), http.StatusOK, "")
	w.want(w.putIdentifier(citraID, "nis", "1001"), http.StatusOK, "")
	for _, c := range []struct {
		caller int
		query  string
		want   int
	}{
		{adminID, "identifier=nis:1001", 1}, {adminID, "identifier=nisn:1001", 0}, {adminID, "identifier=nis:10", 0},
		{adminID, "identifier=nis:100&group=1", 1}, {adminID, "identifier=nis:100&group=2", 0}, {adminID, "identifier=nis:100&cursor=3", 0},
		{teacherID, "identifier=nis:100", 1}, {teacherID, "identifier=nis:1001", 0}, {teacherID, "identifier=nis:9", 0}, {adminID, "q=100", 1},
	} {
		r := w.get(c.caller, "/api/v1/users?"+c.query)
		if items, ok := r.doc["items"].([]any); !ok || len(items) != c.want {
			t.Errorf("user %d, %s: %s", c.caller, c.query, r.body)
		}
	}
	for _, text := range []string{"", "100", "nis:", "shoe:1"} {
		w.want(w.get(adminID, "/api/v1/users?identifier="+text), http.StatusBadRequest, "invalid_query")
	}
}

func TestFormsSetAndRemoveIdentifiers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	sent := w.postForm(adminID, "/admin/people", "name=Dewi&role=student&email=&nis=3&card=17")
	page := w.wantDone(sent, "/admin/people/7", "person_added")
	wantParts(t, page, `value="0000000017"`)
	w.wantPage(w.postForm(adminID, "/admin/people/3", "nisn=3&was.nisn="), http.StatusConflict, `id="wrong-nisn"`, `value="3"`)
	sent = w.postForm(adminID, "/admin/people/7", "nis=3&was.nis=3&card=&was.card=0000000017&sex=female")
	w.wantDone(sent, "/admin/people/7", "person_changed")
	if u := w.storedUser(7); u.NIS != "3" || u.Card != "" || u.Sex != attendance.Female {
		t.Errorf("%+v", u)
	}
	// A number is an identifier, and never the id of a user.
	page = w.wantDone(w.postForm(adminID, "/admin/groups/2/join", "who=3&as=member"), "/admin/groups/2", "group_joined")
	wantParts(t, page, "Dewi")
	w.wantPage(w.postForm(adminID, "/admin/groups/2/join", "who=4&as=member"), http.StatusUnprocessableEntity, "Tidak ada orang yang cocok")
}

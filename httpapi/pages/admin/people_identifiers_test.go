package admin_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestUsersSignInWithAnyNameOrNumberButNoCard(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for i, kind := range attendance.IdentifierKinds()[1:] {
		value := fmt.Sprint("100000000", i)
		w.Want(w.PutIdentifier(world.AniID, kind.String(), value), http.StatusOK, "")
		if kind >= attendance.Card {
			w.Want(w.SignIn(value, world.TestPassword), http.StatusUnauthorized, "unauthenticated")
			continue
		}
		w.WantPage(w.SignIn(value[:4]+" "+value[4:], world.TestPassword), http.StatusOK, `"name":"Ani"`)
		w.Want(w.PostForm(0, "/sign-in", "password=rahasia&login="+value), http.StatusSeeOther, "")
		w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/users/3/identifiers/"+kind.String(), ""),
			http.StatusNoContent, "")
		w.Want(w.SignIn(value, world.TestPassword), http.StatusUnauthorized, "unauthenticated")
	}
	w.Want(w.Do(0, "POST", "/api/v1/session", `{"email":"ANI@sekolah.test","password":"rahasia"}`), http.StatusOK, "")
	w.Want(w.Do(0, "POST", "/api/v1/session", `{"email":"a","login":"b","password":"c"}`), http.StatusBadRequest, "invalid_body")
}

func TestInvalidIdentifiersChangeNothing(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.PutIdentifier(world.AniID, "shoe", "1"), http.StatusNotFound, "not_found")
	w.Want(w.PutIdentifier(99, "nis", "1"), http.StatusNotFound, "not_found")
	for kind, value := range map[string]string{"nis": "", "nip": " ", "card": "xyz", "email": "ani"} {
		w.Want(w.PutIdentifier(world.AniID, kind, value), http.StatusBadRequest, "invalid_body")
	}
	for _, list := range []string{
		`7`, `[{"kind":"nis"}]`, `[{"kind":"shoe","value":"1"}]`, `[{"kind":"nis","value":"1","x":1}]`,
		`[{"kind":"nis","value":"1"},{"kind":"nis","value":"2"}]`,
	} {
		w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/3", `{"identifiers":`+list+`}`), http.StatusBadRequest, "invalid_body")
	}
	if n := w.Node.Proposals(); n != 0 {
		t.Errorf("%d proposals", n)
	}
	w.Want(w.PutIdentifier(world.AniID, "login", world.Emails[world.BudiID]), http.StatusConflict, "identifier_taken")
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/users/1/identifiers/email", ""), http.StatusConflict, "last_admin")
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrUpgrading })
	w.Want(w.PutIdentifier(world.AniID, "nis", "1"), http.StatusServiceUnavailable, "upgrading")
}

func TestUsersAreFoundByIdentifierWithinTheScope(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.PutIdentifier(world.AniID, "nis", "100"), http.StatusOK, "")
	w.Want(w.PutIdentifier(world.CitraID, "nis", "1001"), http.StatusOK, "")
	for _, c := range []struct {
		caller int
		query  string
		want   int
	}{
		{world.AdminID, "identifier=nis:1001", 1}, {world.AdminID, "identifier=nisn:1001", 0},
		{world.AdminID, "identifier=nis:10", 0},
		{world.AdminID, "identifier=nis:100&group=1", 1}, {world.AdminID, "identifier=nis:100&group=2", 0}, {world.AdminID, "identifier=nis:100&cursor=3", 0},
		{world.TeacherID, "identifier=nis:100", 1}, {world.TeacherID, "identifier=nis:1001", 0}, {world.TeacherID, "identifier=nis:9", 0}, {world.AdminID, "q=100", 1},
	} {
		r := w.Get(c.caller, "/api/v1/users?"+c.query)
		if items, ok := r.Doc["items"].([]any); !ok || len(items) != c.want {
			t.Errorf("user %d, %s: %s", c.caller, c.query, r.Bytes)
		}
	}
	for _, text := range []string{"", "100", "nis:", "shoe:1"} {
		w.Want(w.Get(world.AdminID, "/api/v1/users?identifier="+text), http.StatusBadRequest, "invalid_query")
	}
}

func TestFormsSetAndRemoveIdentifiers(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	sent := w.PostForm(world.AdminID, "/admin/people", "name=Dewi&role=student&email=&nis=3&card=17")
	page := w.WantDone(sent, "/admin/people/7", "person_added")
	world.WantParts(t, page, `value="0000000017"`)
	w.WantPage(w.PostForm(world.AdminID, "/admin/people/3", "nisn=3&was.nisn="), http.StatusConflict, `id="wrong-nisn"`, `value="3"`)
	sent = w.PostForm(world.AdminID, "/admin/people/7", "nis=3&was.nis=3&card=&was.card=0000000017&sex=female")
	w.WantDone(sent, "/admin/people/7", "person_changed")
	if u := w.StoredUser(7); u.NIS != "3" || u.Card != "" || u.Sex != attendance.Female {
		t.Errorf("%+v", u)
	}
	// A number is an identifier, and never the id of a user.
	page = w.WantDone(w.PostForm(world.AdminID, "/admin/groups/2/join", "who=3&as=member"), "/admin/groups/2",
		"group_joined")
	world.WantParts(t, page, "Dewi")
	w.WantPage(w.PostForm(world.AdminID, "/admin/groups/2/join", "who=4&as=member"), http.StatusUnprocessableEntity, "Tidak ada orang yang cocok")
}

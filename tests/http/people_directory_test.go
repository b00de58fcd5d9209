package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestNicknameGreetsAndOutlivesOtherChanges(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	wantCalled := func(want string) {
		t.Helper()
		if got := s.StoredUser(world.TeacherID).Nickname; got != want {
			t.Errorf("the nickname is %q, want %q", got, want)
		}
	}
	world.WantAbsent(t, string(s.Get(world.AdminID, "/api/v1/users/2").Bytes), "nickname")
	world.WantParts(t, string(s.Must(world.AdminID, "PATCH /users/2", `{"nickname":"Bu Dewi"}`).Bytes),
		`"nickname":"Bu Dewi"`)
	world.WantParts(t, s.Page(world.TeacherID, "/"), ", Bu Dewi</h1>")

	s.Must(world.AdminID, "PATCH /users/2", `{"name":"Dewi Lestari, S.Pd."}`)
	s.Form(world.AdminID, "/admin/people/2", "sex=female", http.StatusSeeOther)
	s.Want(s.Send(world.AdminID, "PATCH /users/2", `{"nickname":"Bu\nDewi"}`), http.StatusBadRequest, "invalid_body")
	wantCalled("Bu Dewi")

	s.Form(world.TeacherID, "/account/nickname", "nickname=+Ibu+Dewi", http.StatusSeeOther)
	s.Form(world.TeacherID, "/account/nickname", "nickname=X&role=admin", http.StatusBadRequest)
	s.Form(world.AniID, "/account/nickname", "nickname=X", http.StatusForbidden)
	wantCalled("Ibu Dewi")
	world.WantParts(t, s.Page(world.TeacherID, "/account"), `value="Ibu Dewi"`)

	s.Form(world.AdminID, "/admin/people/2", "nickname=&was.nickname=Ibu+Dewi", http.StatusSeeOther)
	wantCalled("")
	world.WantParts(t, s.Page(world.TeacherID, "/"), ", Dewi Lestari</h1>")

	added := s.Must(world.AdminID, "POST /users", `{"name":"Joko Wijaya","role":"teacher","nickname":"Pak Joko"}`)
	world.WantParts(t, string(added.Bytes), `"nickname":"Pak Joko"`)
}

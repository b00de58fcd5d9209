package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestEasyPasswordsAreRefusedWhereverTheyAreSet(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.TokenOf(world.AdminID)
	w.TokenOf(world.AniID)

	before := w.Node.Proposals()
	for _, text := range []string{"Admin123!", "sekolah2027"} {
		field := `"password":"` + text + `"`
		for _, r := range []world.Reply{
			w.Do(world.AdminID, "POST", "/api/v1/users", `{"name":"Kusumawati","role":"admin",`+field+`}`),
			w.Do(world.AdminID, "POST", "/api/v1/users/3/password", `{`+field+`}`),
			w.Do(world.AniID, "POST", "/api/v1/users/3/password",
				`{"current_password":"`+world.TestPassword+`",`+field+`}`),
		} {
			w.Want(r, http.StatusBadRequest, "invalid_body")
			world.WantParts(t, string(r.Bytes), `"password"`)
		}
		for _, r := range []world.Reply{
			w.PostForm(world.AdminID, "/admin/people", "name=Kusumawati&login=kus&role=student&password="+text),
			w.PostForm(world.AniID, "/account/password", world.PasswordForm(world.TestPassword, text, text)),
		} {
			w.WantPage(r, http.StatusBadRequest, `aria-invalid="true"`)
		}
		file := "name,email,role,password\nKusumawati,k@sekolah.test,student," + text
		if r := w.Finish(w.Send(file, "")); r.Errors != 1 || r.Items[0].Field != "password" {
			t.Errorf("import of %s: %+v", text, r)
		}
	}
	if w.Node.Proposals() != before {
		t.Error("an easy password was proposed")
	}
}

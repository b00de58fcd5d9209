package http_test

import (
	"net/http"
	"testing"
)

func TestEasyPasswordsAreRefusedWhereverTheyAreSet(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.tokenOf(adminID)
	w.tokenOf(aniID)

	before := w.node.proposals()
	for _, text := range []string{"Admin123!", "sekolah2027"} {
		field := `"password":"` + text + `"`
		for _, r := range []reply{
			w.do(adminID, "POST", "/api/v1/users", `{"name":"Kusumawati","role":"admin",`+field+`}`),
			w.do(adminID, "POST", "/api/v1/users/3/password", `{`+field+`}`),
			w.do(aniID, "POST", "/api/v1/users/3/password", `{"current_password":"`+testPassword+`",`+field+`}`),
		} {
			w.want(r, http.StatusBadRequest, "invalid_body")
			wantParts(t, string(r.body), `"password"`)
		}
		for _, r := range []reply{
			w.postForm(adminID, "/admin/people", "name=Kusumawati&login=kus&role=student&password="+text),
			w.postForm(aniID, "/account/password", passwordForm(testPassword, text, text)),
		} {
			w.wantPage(r, http.StatusBadRequest, `aria-invalid="true"`)
		}
		file := "name,email,role,password\nKusumawati,k@sekolah.test,student," + text
		if r := w.finish(w.send(file, "")); r.Errors != 1 || r.Items[0].Field != "password" {
			t.Errorf("import of %s: %+v", text, r)
		}
	}
	if w.node.proposals() != before {
		t.Error("an easy password was proposed")
	}
}

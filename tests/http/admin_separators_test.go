package http_test

import (
	"net/http"
	"net/url"
	"testing"
)

func TestLineSeparatorInANameBecomesASpace(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const secret = "kopi\u2028tubruk pagi"
	user := `{"name":"Dewi\u2028Lestari","role":"teacher","email":"dewi@sekolah.test","password":"` + secret + `"}`
	w.wantPage(w.do(adminID, "POST", "/api/v1/users", user), http.StatusCreated, `"name":"Dewi Lestari"`)
	form := url.Values{"name": {"Eko\u2029Prasetyo\u2028"}, "role": {"student"}, "nis": {"884213"}}
	w.want(w.postForm(adminID, "/admin/people", form.Encode()), http.StatusSeeOther, "")
	w.wantPage(w.get(adminID, "/api/v1/users"), http.StatusOK, `"name":"Eko Prasetyo"`)

	w.want(w.signIn("dewi@sekolah.test", "kopi tubruk pagi"), http.StatusUnauthorized, "unauthenticated")
	w.want(w.signIn("dewi@sekolah.test", secret), http.StatusOK, "")
}

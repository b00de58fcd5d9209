package admin_test

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestLineSeparatorInANameBecomesASpace(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	const secret = "kopi\u2028tubruk pagi"
	user := `{"name":"Dewi\u2028Lestari","role":"teacher","email":"dewi@sekolah.test","password":"` + secret + `"}`
	w.WantPage(w.Do(world.AdminID, "POST", "/api/v1/users", user), http.StatusCreated, `"name":"Dewi Lestari"`)
	form := url.Values{"name": {"Eko\u2029Prasetyo\u2028"}, "role": {"student"}, "nis": {"884213"}}
	w.Want(w.PostForm(world.AdminID, "/admin/people", form.Encode()), http.StatusSeeOther, "")
	w.WantPage(w.Get(world.AdminID, "/api/v1/users"), http.StatusOK, `"name":"Eko Prasetyo"`)

	w.Want(w.SignIn("dewi@sekolah.test", "kopi tubruk pagi"), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.SignIn("dewi@sekolah.test", secret), http.StatusOK, "")
}

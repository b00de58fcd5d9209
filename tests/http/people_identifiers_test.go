package http_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestUserNeedsNoEmailAddress(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	const dewi = `{"name":"Dewi","role":"student","sex":"female","password":"kata-sandi",` +
		`"identifiers":[{"kind":"card","value":"563537489"},{"kind":"nis","value":"007"}]}`
	const shown = `"sex":"female","identifiers":[{"kind":"nis","value":"007"},{"kind":"card","value":"0563537489"}]`
	w.WantPage(w.Do(world.AdminID, "POST", "/api/v1/users", dewi), http.StatusCreated, `"email":""`, shown)
	masked := strings.Replace(shown, "0563537489", "******7489", 1)
	w.WantPage(w.Get(world.AdminID, "/api/v1/logs?user_id=7"), http.StatusOK, masked)
	w.WantPage(w.Do(world.AdminID, "POST", "/api/v1/users", dewi), http.StatusConflict, "identifier_taken",
		`"field":"nis"`)
	w.Token[7], _ = w.SignIn("007", "kata-sandi").Doc["token"].(string)
	w.Want(w.Do(7, "POST", "/api/v1/users/7/password", `{"current_password":"kata-sandi","password":"sandi-baru"}`), http.StatusOK, "")
	w.WantPage(w.Do(world.AdminID, "PATCH", "/api/v1/users/7",
		`{"sex":"male","identifiers":[{"kind":"card","value":""}]}`),
		http.StatusOK, `"sex":"male","identifiers":[{"kind":"nis","value":"007"}]`)
	w.WantPage(w.Do(world.AdminID, "PATCH", "/api/v1/users/3", `{"email":""}`), http.StatusOK, `"email":""`, `"identifiers":[]`)
	w.Want(w.SignIn("", world.TestPassword), http.StatusUnauthorized, "unauthenticated")
}

package account_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/http/world"
)

func signInForm(user int, field, value string) string {
	return url.Values{"login": {world.Emails[user]}, "password": {world.TestPassword}, field: {value}}.Encode()
}

func TestSignInPageKeepsTheRequestedPage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	const field = `name="next" value="/admin/people?q=Ani"`

	signIn := w.Get(0, "/admin/people?q=Ani").Header.Get("Location")
	page := w.WantPage(w.Get(0, signIn), http.StatusOK, field, "?lang=en&next=%2fadmin%2fpeople")
	world.WantNone(t, page, `id="unsaved"`)

	wrong := signInForm(world.AdminID, "password", "wrong") + "&next=" + url.QueryEscape("/admin/people?q=Ani")
	w.WantPage(w.PostForm(0, "/sign-in", wrong), http.StatusUnauthorized, field)
}

func TestSignInFormAcceptsTheFieldEmail(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	if r := w.PostForm(0, "/sign-in", "email=ani@sekolah.test&password=rahasia"); r.StatusCode != http.StatusSeeOther {
		t.Errorf("status %d, want %d", r.StatusCode, http.StatusSeeOther)
	}
}

func TestSignInReturnsOnlyToAPageOfThisSite(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for next, want := range map[string]string{
		"/admin/people?q=Ani":                "/admin/people?q=Ani",
		"/groups/1?did=changed&min_index=9":  "/groups/1",
		"https://other.example/admin":        "/",
		"//other.example/admin":              "/",
		"///other.example":                   "/",
		`/\other.example`:                    "/",
		"/%2fother.example":                  "/",
		"/\t/other.example":                  "/",
		"javascript:alert(1)":                "/",
		"/api/v1/users":                      "/",
		"/pulse":                             "/",
		"/account/password":                  "/",
		"/me?q=" + strings.Repeat("a", 2000): "/",
	} {
		if got := w.PostForm(0, "/sign-in", signInForm(world.AniID, "next", next)).Header.Get("Location"); got != want {
			t.Errorf("next=%.40q leads to %.40q, want %q", next, got, want)
		}
	}
}

func TestFormWithoutASignInSaysThatNothingWasSaved(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	r := w.Do(0, "POST", "/admin/people", "name=Kirana", "Content-Type", world.FormMedia,
		"Referer", "https://school.example/admin/people/new?did=created")
	w.WantPage(w.Get(0, r.Header.Get("Location")+"&lang=en"), http.StatusOK,
		"Nothing was saved", `name="next" value="/admin/people/new"`)
}

func TestSignInDialogAdmitsOnlyTheUserOfThePage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	teacher := fmt.Sprint(world.TeacherID)
	check := "/sign-in/again?user_id=" + teacher
	w.Want(w.Get(world.TeacherID, check), http.StatusNoContent, "")
	for _, other := range []int{0, world.AdminID} {
		world.WantNone(t, w.WantPage(w.Get(other, check), http.StatusOK, "<dialog"), world.Emails[world.TeacherID])
	}

	refused := w.PostForm(0, "/sign-in?lang=en", signInForm(world.AdminID, "user_id", teacher))
	w.WantPage(refused, http.StatusUnauthorized, "Only the person who filled in the form")
	world.WantNone(t, fmt.Sprint(refused.Cookies()), "hadir_session")

	admitted := w.PostForm(0, "/sign-in", signInForm(world.TeacherID, "user_id", teacher))
	w.Want(admitted, http.StatusNoContent, "")
	world.WantParts(t, fmt.Sprint(admitted.Cookies()), "hadir_session")
}

func TestSignInPageFillsInTheLoginOfASlip(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.WantPage(w.Get(0, "/?login=endang"), http.StatusOK, `value="endang"`, "?lang=en&login=endang")
}

func TestTemporaryPasswordIsAskedAgainOnlyAfterTenMinutes(t *testing.T) {
	t.Parallel()
	const temporary, own = "lampu-merah-3141", "perahu-hijau-2718"
	const field = `name="current_password"`
	w := world.New(t)
	change := func(to string) world.Reply {
		return w.PostForm(world.AniID, "/account/password", world.PasswordForm("", to, to))
	}
	signIn := func() { w.Token[world.AniID] = fmt.Sprint(w.SignIn(world.Emails[world.AniID], temporary).Doc["token"]) }
	w.WantPage(change(own), http.StatusBadRequest, field) // A user's own password is always required.

	world.School{World: w}.Must(world.AdminID, "POST /users/3/password", `{"password":"`+temporary+`"}`)
	signIn()
	w.Clock.Advance(10 * time.Minute)
	w.WantPage(change(own), http.StatusBadRequest, field)

	signIn()
	world.WantNone(t, w.WantPage(w.Get(world.AniID, "/account"), http.StatusOK), field)
	w.WantPage(change(temporary), http.StatusBadRequest, `id="wrong-password"`)
	w.WantDone(change(own), "/account", "password_changed")
}

func TestFormOfAnotherUsersPageIsNotSaved(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	action := fmt.Sprint("/account/nickname?viewer=", world.TeacherID)

	r := w.PostForm(world.AdminID, action, "nickname=Bu+Laras")
	w.WantPage(w.Get(world.AdminID, r.Header.Get("Location")), http.StatusOK, `id="unsaved"`, `action="/sign-in"`)
	world.WantNone(t, w.WantPage(w.Get(world.AdminID, "/account"), http.StatusOK), "Bu Laras")

	w.WantDone(w.PostForm(world.TeacherID, action, "nickname=Bu+Laras"), "/account", "nickname_saved")
}

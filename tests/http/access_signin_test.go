package http_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"
)

// leadsToSignIn reports whether the header of a response redirects to the sign-in page.
func leadsToSignIn(h http.Header) bool {
	to, err := url.Parse(h.Get("Location"))
	return err == nil && to.Host == "" && to.Path == "/" && !to.Query().Has("did")
}

func signInForm(user int, field, value string) string {
	return url.Values{"login": {emails[user]}, "password": {testPassword}, field: {value}}.Encode()
}

func TestSignInPageKeepsTheRequestedPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const field = `name="next" value="/admin/people?q=Ani"`

	signIn := w.get(0, "/admin/people?q=Ani").Header.Get("Location")
	page := w.wantPage(w.get(0, signIn), http.StatusOK, field, "?lang=en&next=%2fadmin%2fpeople")
	wantNone(t, page, `id="unsaved"`)

	wrong := signInForm(adminID, "password", "wrong") + "&next=" + url.QueryEscape("/admin/people?q=Ani")
	w.wantPage(w.postForm(0, "/sign-in", wrong), http.StatusUnauthorized, field)
}

func TestSignInFormAcceptsTheFieldEmail(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	if r := w.postForm(0, "/sign-in", "email=ani@sekolah.test&password=rahasia"); r.StatusCode != http.StatusSeeOther {
		t.Errorf("status %d, want %d", r.StatusCode, http.StatusSeeOther)
	}
}

func TestSignInReturnsOnlyToAPageOfThisSite(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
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
		if got := w.postForm(0, "/sign-in", signInForm(aniID, "next", next)).Header.Get("Location"); got != want {
			t.Errorf("next=%.40q leads to %.40q, want %q", next, got, want)
		}
	}
}

func TestFormWithoutASignInSaysThatNothingWasSaved(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	r := w.do(0, "POST", "/admin/people", "name=Kirana", "Content-Type", formMedia,
		"Referer", "https://school.example/admin/people/new?did=created")
	w.wantPage(w.get(0, r.Header.Get("Location")+"&lang=en"), http.StatusOK,
		"Nothing was saved", `name="next" value="/admin/people/new"`)
}

func TestSignInDialogAdmitsOnlyTheUserOfThePage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	teacher := fmt.Sprint(teacherID)
	check := "/sign-in/again?user_id=" + teacher
	w.want(w.get(teacherID, check), http.StatusNoContent, "")
	for _, other := range []int{0, adminID} {
		wantNone(t, w.wantPage(w.get(other, check), http.StatusOK, "<dialog"), emails[teacherID])
	}

	refused := w.postForm(0, "/sign-in?lang=en", signInForm(adminID, "user_id", teacher))
	w.wantPage(refused, http.StatusUnauthorized, "Only the person who filled in the form")
	wantNone(t, fmt.Sprint(refused.Cookies()), "hadir_session")

	admitted := w.postForm(0, "/sign-in", signInForm(teacherID, "user_id", teacher))
	w.want(admitted, http.StatusNoContent, "")
	wantParts(t, fmt.Sprint(admitted.Cookies()), "hadir_session")
}

func TestSignInPageFillsInTheLoginOfASlip(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.wantPage(w.get(0, "/?login=endang"), http.StatusOK, `value="endang"`, "?lang=en&login=endang")
}

func TestTemporaryPasswordIsAskedAgainOnlyAfterTenMinutes(t *testing.T) {
	t.Parallel()
	const temporary, own = "lampu-merah-3141", "perahu-hijau-2718"
	const field = `name="current_password"`
	w := newWorld(t)
	change := func(to string) reply { return w.postForm(aniID, "/account/password", passwordForm("", to, to)) }
	signIn := func() { w.token[aniID] = fmt.Sprint(w.signIn(emails[aniID], temporary).doc["token"]) }
	w.wantPage(change(own), http.StatusBadRequest, field) // A user's own password is always required.

	school{w}.must(adminID, "POST /users/3/password", `{"password":"`+temporary+`"}`)
	signIn()
	w.clock.Advance(10 * time.Minute)
	w.wantPage(change(own), http.StatusBadRequest, field)

	signIn()
	wantNone(t, w.wantPage(w.get(aniID, "/account"), http.StatusOK), field)
	w.wantPage(change(temporary), http.StatusBadRequest, `id="wrong-password"`)
	w.wantDone(change(own), "/account", "password_changed")
}

func TestFormOfAnotherUsersPageIsNotSaved(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	action := fmt.Sprint("/account/nickname?viewer=", teacherID)

	r := w.postForm(adminID, action, "nickname=Bu+Laras")
	w.wantPage(w.get(adminID, r.Header.Get("Location")), http.StatusOK, `id="unsaved"`, `action="/sign-in"`)
	wantNone(t, w.wantPage(w.get(adminID, "/account"), http.StatusOK), "Bu Laras")

	w.wantDone(w.postForm(teacherID, action, "nickname=Bu+Laras"), "/account", "nickname_saved")
}

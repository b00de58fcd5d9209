package http_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

// knownBrowser returns the header of a browser in which a user has signed in before.
func knownBrowser(w *world.World, user int) []string {
	w.T.Helper()
	for _, c := range w.SignIn(world.Emails[user], world.TestPassword).Cookies() {
		if c.Name == "hadir_browser" {
			return []string{"Cookie", c.Name + "=" + c.Value}
		}
	}
	return nil
}

func TestOnePhoneCannotLockTheSchoolOut(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	own, shared := knownBrowser(w, world.AdminID), knownBrowser(w, world.AniID)
	w.TokenOf(world.AdminID)
	for i := range 125 {
		w.Guesses(1, fmt.Sprint(i))
	}
	w.Guesses(2, world.Emails[world.BudiID]) // mistyped in a new browser
	w.Want(w.SignIn(world.Emails[world.BudiID], world.TestPassword), http.StatusOK, "")

	if n := w.Guesses(20, world.Emails[world.AdminID]); n != 3 {
		t.Errorf("%d guesses were checked beyond the limit of the address", n)
	}
	w.Want(w.SignIn(world.Emails[world.AdminID], world.TestPassword), http.StatusTooManyRequests, "rate_limited")
	w.Want(w.SignIn(world.Emails[world.AdminID], world.TestPassword, shared...), http.StatusOK, "")
	w.Guesses(20, world.Emails[world.AdminID], shared...)
	w.Want(w.SignIn(world.Emails[world.AdminID], world.TestPassword, own...), http.StatusOK, "")
	const change = `{"password":"rahasia banget","current_password":"rahasia"}`
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/users/1/password", change), http.StatusOK, "")
}

func TestMoreNamesOrCookiesGiveNoMoreGuesses(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	w.Node.SetUp(t, attendance.PutUser{UserID: world.AniID, Identifiers: []attendance.Identifier{{Kind: attendance.NIS, Value: "77"}}})
	ani := world.Emails[world.AniID]
	old, budi, citra := knownBrowser(w, world.AniID), knownBrowser(w, world.BudiID), knownBrowser(w, world.CitraID)
	forged := []string{"Cookie", "hadir_browser=" + w.TokenOf(world.AniID)}
	_, cookie, _ := strings.Cut(old[1], "=")
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+cookie), http.StatusUnauthorized, "")
	w.Node.SetUp(t, attendance.BumpSignInEpoch{UserID: world.AniID})
	for name, checked := range map[string]int{
		"names and a forged cookie":    w.Guesses(8, ani) + w.Guesses(8, "77") + w.Guesses(8, ani, forged...),
		"spellings of an unknown name": w.Guesses(8, "x@y") + w.Guesses(8, "X@y"),
		"old and foreign cookies":      w.Guesses(8, ani, old...) + w.Guesses(8, ani, budi...) + w.Guesses(8, ani, citra...),
	} {
		if checked != 10 {
			t.Errorf("%s: %d guesses were checked", name, checked)
		}
	}
}

func TestWholeSchoolSignsInFromOneAddress(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	hash, err := world.HashPassword()
	if err != nil {
		t.Fatal(err)
	}
	const pupils = 1_500
	var all []attendance.Body
	for i := range pupils {
		all = append(all, attendance.PutUser{
			Name: "Siswa", Email: fmt.Sprint(i, "@x"), Role: attendance.Student, Active: new(true), PasswordHash: hash,
		})
	}
	for some := range slices.Chunk(all, attendance.MaxCommands) {
		w.Node.SetUpAll(t, some...)
	}
	for i := range pupils {
		w.Clock.Advance(5 * time.Minute / pupils)
		if i%5 == 0 {
			w.Want(w.SignIn(fmt.Sprint(i, "@x"), "mistyped"), http.StatusUnauthorized, "")
		}
		w.Want(w.SignIn(fmt.Sprint(i, "@x"), world.TestPassword), http.StatusOK, "")
	}
}

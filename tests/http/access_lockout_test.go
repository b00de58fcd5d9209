package http_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// knownBrowser returns the header of a browser in which a user has signed in before.
func (w *world) knownBrowser(user int) []string {
	w.t.Helper()
	for _, c := range w.signIn(emails[user], testPassword).Cookies() {
		if c.Name == "hadir_browser" {
			return []string{"Cookie", c.Name + "=" + c.Value}
		}
	}
	return nil
}

// guesses sends n wrong passwords, and returns how many were checked.
func (w *world) guesses(n int, login string, header ...string) (checked int) {
	w.t.Helper()
	for range n {
		if w.signIn(login, "wrong", header...).StatusCode == http.StatusUnauthorized {
			checked++
		}
	}
	return checked
}

func TestOnePhoneCannotLockTheSchoolOut(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	own, shared := w.knownBrowser(adminID), w.knownBrowser(aniID)
	w.tokenOf(adminID)
	for i := range 125 {
		w.guesses(1, fmt.Sprint(i))
	}
	w.guesses(2, emails[budiID]) // mistyped in a new browser
	w.want(w.signIn(emails[budiID], testPassword), http.StatusOK, "")

	if n := w.guesses(20, emails[adminID]); n != 3 {
		t.Errorf("%d guesses were checked beyond the limit of the address", n)
	}
	w.want(w.signIn(emails[adminID], testPassword), http.StatusTooManyRequests, "rate_limited")
	w.want(w.signIn(emails[adminID], testPassword, shared...), http.StatusOK, "")
	w.guesses(20, emails[adminID], shared...)
	w.want(w.signIn(emails[adminID], testPassword, own...), http.StatusOK, "")
	const change = `{"password":"rahasia banget","current_password":"rahasia"}`
	w.want(w.do(adminID, "POST", "/api/v1/users/1/password", change), http.StatusOK, "")
}

func TestMoreNamesOrCookiesGiveNoMoreGuesses(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	w.node.setUp(t, attendance.PutUser{UserID: aniID, Identifiers: []attendance.Identifier{{Kind: attendance.NIS, Value: "77"}}})
	ani := emails[aniID]
	old, budi, citra := w.knownBrowser(aniID), w.knownBrowser(budiID), w.knownBrowser(citraID)
	forged := []string{"Cookie", "hadir_browser=" + w.tokenOf(aniID)}
	_, cookie, _ := strings.Cut(old[1], "=")
	w.want(w.do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+cookie), http.StatusUnauthorized, "")
	w.node.setUp(t, attendance.BumpSignInEpoch{UserID: aniID})
	for name, checked := range map[string]int{
		"names and a forged cookie":    w.guesses(8, ani) + w.guesses(8, "77") + w.guesses(8, ani, forged...),
		"spellings of an unknown name": w.guesses(8, "x@y") + w.guesses(8, "X@y"),
		"old and foreign cookies":      w.guesses(8, ani, old...) + w.guesses(8, ani, budi...) + w.guesses(8, ani, citra...),
	} {
		if checked != 10 {
			t.Errorf("%s: %d guesses were checked", name, checked)
		}
	}
}

func TestWholeSchoolSignsInFromOneAddress(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	hash, err := hashPassword()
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
		w.node.setUpAll(t, some...)
	}
	for i := range pupils {
		w.clock.Advance(5 * time.Minute / pupils)
		if i%5 == 0 {
			w.want(w.signIn(fmt.Sprint(i, "@x"), "mistyped"), http.StatusUnauthorized, "")
		}
		w.want(w.signIn(fmt.Sprint(i, "@x"), testPassword), http.StatusOK, "")
	}
}

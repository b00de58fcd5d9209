package http_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/home"
)

const (
	teacherNIP  = "198503122010012015"
	soundPhrase = "guru suka kopi tubruk"
)

var publicServer = home.Settings{IsDirect: true}

// storePassword stores a password as an earlier release or hadir user passwd --local has done.
func (w *world) storePassword(user uint64, text string) {
	w.t.Helper()
	hash, err := testCost.Hash(rand.Reader, text)
	if err != nil {
		w.t.Fatal(err)
	}
	w.node.setUp(w.t, attendance.SetPassword{UserID: user, PasswordHash: hash})
}

// newWorldWithNIP returns a world whose teacher has a NIP.
func newWorldWithNIP(t *testing.T) *world {
	t.Helper()
	w := newWorld(t)
	body := `{"identifiers":[{"kind":"nip","value":"` + teacherNIP + `"}]}`
	w.want(w.do(adminID, "PATCH", "/api/v1/users/2", body), http.StatusOK, "")
	return w
}

// uncheckedToken returns a session as release 0.4.0 has issued it.
func (w *world) uncheckedToken(user uint64) string {
	now := attendance.MillisOf(w.clock.Now())
	claims := access.Claims{User: user, Issued: now, Expires: now + attendance.HourMillis}
	return claims.Sign(bytes.Repeat([]byte{7}, 32))
}

func TestPagesRefuseAPasswordOfOwnNames(t *testing.T) {
	t.Parallel()
	w := newWorldWithNIP(t)
	params := attendance.DefaultParams()
	params.School = "SMA Tunas Bangsa"
	w.node.setUp(t, attendance.SetParams{Params: params})
	letterhead := url.Values{"address": {"Jl. Kenari 4, NPSN 20224113"}}.Encode()
	w.want(w.postForm(adminID, "/admin/letterhead", letterhead), http.StatusSeeOther, "")

	refused := func(r reply) { t.Helper(); w.wantPage(r, http.StatusBadRequest, `id="wrong-password"`) }
	for _, text := range []string{teacherNIP, "12-03-1985", "TunasBangsa123", "20224113"} {
		refused(w.postForm(teacherID, "/account/password", passwordForm(testPassword, text, text)))
	}
	refused(w.postForm(adminID, "/admin/people", "name=Dewi+Lestari&role=student&nis=884213&password=Dewi884213"))

	changed := w.postForm(teacherID, "/account/password", passwordForm(testPassword, soundPhrase, soundPhrase))
	w.wantDone(changed, "/account", "password_changed")
	w.want(w.do(adminID, "POST", "/api/v1/users/2/password", `{"password":"`+teacherNIP+`"}`), http.StatusNoContent, "")
	w.want(w.signIn(teacherNIP, teacherNIP), http.StatusOK, "")
}

func TestOwnerOfAGuessablePasswordIsAskedToChangeIt(t *testing.T) {
	t.Parallel()
	w := newWorldWithNIP(t)
	w.storePassword(teacherID, teacherNIP)

	signedIn := w.signIn(teacherNIP, teacherNIP)
	w.wantPage(signedIn, http.StatusOK, `"must_change_password":true`)
	w.token[teacherID] = fmt.Sprint(signedIn.doc["token"])
	if to := w.get(teacherID, "/dashboard").Header.Get("Location"); to != "/account" {
		t.Errorf("the dashboard leads to %q", to)
	}
	w.wantPage(w.get(teacherID, "/account?lang=en"), http.StatusOK, "Others can guess it")

	changed := w.postForm(teacherID, "/account/password", passwordForm(teacherNIP, soundPhrase, soundPhrase))
	out := w.outside(forMembers)
	out.token[teacherID] = changed.Cookies()[0].Value
	wantAbsent(t, out.wantPage(out.get(teacherID, "/api/v1/session"), http.StatusOK), "must_change_password")
}

func TestGuessablePasswordCountsAsWrongFromTheInternet(t *testing.T) {
	t.Parallel()
	for name, way := range map[string]home.Settings{"tunnel": forMembers, "public server": publicServer} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorldWithNIP(t)
			w.clock.Freeze()
			w.storePassword(teacherID, teacherNIP)
			w.token[teacherID] = fmt.Sprint(w.signIn(teacherNIP, teacherNIP).doc["token"])
			unchecked, checked := w.uncheckedToken(budiID), w.tokenOf(aniID)
			stream := w.subscribe(teacherID, "")
			stream.next("hello")

			out := w.outside(way)
			if way.IsDirect {
				out = w
				if code := stream.closeCode(); code != 4003 {
					t.Errorf("close code %d", code)
				}
			}
			wrong, right := out.signIn(teacherNIP, "salah"), out.signIn(teacherNIP, teacherNIP)
			if right.StatusCode != wrong.StatusCode || right.at("detail") != wrong.at("detail") {
				t.Errorf("the right password: %s", right.body)
			}
			page := out.postForm(0, "/sign-in?lang=en", "login="+teacherNIP+"&password="+teacherNIP)
			out.wantPage(page, http.StatusUnauthorized, "easy to guess")
			if more := out.guesses(20, teacherNIP); more != 7 {
				t.Errorf("%d more passwords were checked, want 7", more)
			}

			if out.isValid(w.token[teacherID]) || out.isValid(unchecked) || !out.isValid(checked) {
				t.Error("only the session of a sound password must stay valid")
			}
			if way.IsOpen && (!w.isValid(unchecked) || w.signIn(teacherNIP, teacherNIP).StatusCode != http.StatusOK) {
				t.Error("a guessable password is refused at school")
			}

			w.storePassword(teacherID, soundPhrase)
			out.want(out.signIn(teacherNIP, soundPhrase), http.StatusOK, "")
		})
	}
}

// Release 0.8.0 had a switch that allowed guessable passwords from the internet.
func TestFormerPasswordSwitchStaysInTheActivityLog(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.setUp(t, attendance.PutItem{Name: "guard-passwords", Value: []byte("true")})

	const label = "Refuse guessable passwords"
	w.wantPage(w.get(adminID, "/admin/audit?lang=en"), http.StatusOK, label)
	wantAbsent(t, w.wantPage(w.get(adminID, "/admin/params?lang=en"), http.StatusOK), label)
}

func TestAdministratorOfAPublicServerCannotLockHerselfOut(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.token[adminID] = w.uncheckedToken(adminID)
	const warning = "this could lock you out"
	w.wantPage(w.postForm(adminID, "/admin/home?lang=en", "way=direct"), http.StatusConflict, warning)

	delete(w.token, adminID)
	w.want(w.postForm(adminID, "/admin/home", "way=direct"), http.StatusSeeOther, "")
	change := `{"current_password":"` + testPassword + `","password":"admin@sekolah.test"}`
	w.want(w.do(adminID, "POST", "/api/v1/users/1/password", change), http.StatusBadRequest, "")

	w.setHome(home.Settings{})
	w.wantPage(w.do(adminID, "POST", "/api/v1/users/1/password", change), http.StatusOK, `"must_change_password":true`)
}

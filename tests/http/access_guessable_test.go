package http_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/home"
)

const (
	teacherNIP   = "198503122010012015"
	soundPhrase  = "guru suka kopi tubruk"
	guardAddress = "/admin/params/guard-passwords"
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
	return signToken(bytes.Repeat([]byte{7}, 32), user, 0, 0, w.clock.Now().Add(time.Hour))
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
	out := w.outside(forMembers) // The school has not turned on GuardPasswords.

	signedIn := out.signIn(teacherNIP, teacherNIP)
	out.wantPage(signedIn, http.StatusOK, `"must_change_password":true`)
	w.token[teacherID] = fmt.Sprint(signedIn.doc["token"])
	for _, at := range []*world{w, out} {
		if to := at.get(teacherID, "/dashboard").Header.Get("Location"); to != "/account" {
			t.Errorf("the dashboard leads to %q", to)
		}
		at.wantPage(at.get(teacherID, "/account?lang=en"), http.StatusOK, "Others can guess it")
	}

	changed := out.postForm(teacherID, "/account/password", passwordForm(teacherNIP, soundPhrase, soundPhrase))
	w.token[teacherID] = changed.Cookies()[0].Value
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
			out := w.outside(way)
			if way.IsDirect {
				out = w
			}
			w.token[teacherID] = fmt.Sprint(out.signIn(teacherNIP, teacherNIP).doc["token"])
			unchecked, checked := w.uncheckedToken(budiID), w.tokenOf(aniID)
			stream := out.subscribe(teacherID, "")
			stream.next("hello")

			w.want(w.postForm(adminID, guardAddress, "guard_passwords=yes"), http.StatusSeeOther, "")
			wrong, right := out.signIn(teacherNIP, "salah"), out.signIn(teacherNIP, teacherNIP)
			if right.StatusCode != wrong.StatusCode || right.at("detail") != wrong.at("detail") {
				t.Errorf("the right password: %s", right.body)
			}
			page := out.postForm(0, "/sign-in", "login="+teacherNIP+"&password="+teacherNIP)
			out.wantPage(page, http.StatusUnauthorized)
			if more := out.guesses(20, teacherNIP); more != 7 {
				t.Errorf("%d more passwords were checked, want 7", more)
			}

			if out.isValid(w.token[teacherID]) || out.isValid(unchecked) || !out.isValid(checked) {
				t.Error("only the session of a sound password must stay valid")
			}
			if code := stream.closeCode(); code != 4003 {
				t.Errorf("close code %d", code)
			}
			if way.IsOpen && (!w.isValid(unchecked) || w.signIn(teacherNIP, teacherNIP).StatusCode != http.StatusOK) {
				t.Error("the guard has an effect at school")
			}

			w.storePassword(teacherID, soundPhrase)
			out.want(out.signIn(teacherNIP, soundPhrase), http.StatusOK, "")
		})
	}
}

func TestOpenSchoolIsWarnedAndAnOpeningOneIsGuarded(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		before            home.Settings
		choice            string
		isWarned, turnsOn bool
	}{
		{home.Settings{}, "way=closed", false, false},
		{home.Settings{}, "way=tunnel", false, true},
		{home.Settings{}, "way=direct", false, true},
		{forGuardians, "way=tunnel", true, false},
		{forGuardians, "way=tunnel&members=on", true, true},
		{forMembers, "way=tunnel&members=on", true, false},
		{publicServer, "way=direct", true, false},
	} {
		s := school{newWorld(t)}
		s.setHome(tc.before)
		isWarned := strings.Contains(s.page(adminID, "/admin"), guardAddress)
		s.form(adminID, "/admin/home", tc.choice, http.StatusSeeOther)
		isOn := s.switches()["guard_passwords"]
		if isWarned != tc.isWarned || isOn != tc.turnsOn {
			t.Errorf("%+v: warned %t, on %t", tc, isWarned, isOn)
		}
	}
}

func TestAdministratorOfAPublicServerCannotLockHerselfOut(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.token[adminID] = w.uncheckedToken(adminID)
	const warning = "this could lock you out"
	w.wantPage(w.postForm(adminID, "/admin/home?lang=en", "way=direct"), http.StatusConflict, warning)
	w.setHome(publicServer)
	w.wantPage(w.postForm(adminID, guardAddress+"?lang=en", "guard_passwords=yes"), http.StatusConflict, warning)

	delete(w.token, adminID)
	w.want(w.postForm(adminID, guardAddress, "guard_passwords=yes"), http.StatusSeeOther, "")
	change := `{"current_password":"` + testPassword + `","password":"admin@sekolah.test"}`
	w.want(w.do(adminID, "POST", "/api/v1/users/1/password", change), http.StatusBadRequest, "")

	w.node.setUp(t, settings.GuardPasswords.Put(false))
	w.wantPage(w.do(adminID, "POST", "/api/v1/users/1/password", change), http.StatusOK, `"must_change_password":true`)
}

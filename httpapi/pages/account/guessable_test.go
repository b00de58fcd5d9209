package account_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/tests/http/world"
)

// newWorldWithNIP returns a world whose teacher has a NIP.
func newWorldWithNIP(t *testing.T) *world.World {
	t.Helper()
	w := world.New(t)
	body := `{"identifiers":[{"kind":"nip","value":"` + world.TeacherNIP + `"}]}`
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/2", body), http.StatusOK, "")
	return w
}

// uncheckedToken returns a session as release 0.4.0 has issued it.
func uncheckedToken(w *world.World, user uint64) string {
	now := attendance.MillisOf(w.Clock.Now())
	claims := access.Claims{User: user, Issued: now, Expires: now + attendance.HourMillis}
	return claims.Sign(bytes.Repeat([]byte{7}, 32))
}

func TestPagesRefuseAPasswordOfOwnNames(t *testing.T) {
	t.Parallel()
	w := newWorldWithNIP(t)
	params := attendance.DefaultParams()
	params.School = "SMA Tunas Bangsa"
	w.Node.SetUp(t, attendance.SetParams{Params: params})
	letterhead := url.Values{"address": {"Jl. Kenari 4, NPSN 20224113"}}.Encode()
	w.Want(w.PostForm(world.AdminID, "/admin/letterhead", letterhead), http.StatusSeeOther, "")

	refused := func(r world.Reply) { t.Helper(); w.WantPage(r, http.StatusBadRequest, `id="wrong-password"`) }
	for _, text := range []string{world.TeacherNIP, "12-03-1985", "TunasBangsa123", "20224113"} {
		refused(w.PostForm(world.TeacherID, "/account/password", world.PasswordForm(world.TestPassword, text, text)))
	}
	refused(w.PostForm(world.AdminID, "/admin/people", "name=Dewi+Lestari&role=student&nis=884213&password=Dewi884213"))

	changed := w.PostForm(world.TeacherID, "/account/password",
		world.PasswordForm(world.TestPassword, world.SoundPhrase, world.SoundPhrase))
	w.WantDone(changed, "/account", "password_changed")
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/users/2/password", `{"password":"`+world.TeacherNIP+`"}`),
		http.StatusNoContent, "")
	w.Want(w.SignIn(world.TeacherNIP, world.TeacherNIP), http.StatusOK, "")
}

func TestOwnerOfAGuessablePasswordIsAskedToChangeIt(t *testing.T) {
	t.Parallel()
	w := newWorldWithNIP(t)
	w.StorePassword(world.TeacherID, world.TeacherNIP)

	signedIn := w.SignIn(world.TeacherNIP, world.TeacherNIP)
	w.WantPage(signedIn, http.StatusOK, `"must_change_password":true`)
	w.Token[world.TeacherID] = fmt.Sprint(signedIn.Doc["token"])
	if to := w.Get(world.TeacherID, "/dashboard").Header.Get("Location"); to != "/account" {
		t.Errorf("the dashboard leads to %q", to)
	}
	w.WantPage(w.Get(world.TeacherID, "/account?lang=en"), http.StatusOK, "Others can guess it")

	changed := w.PostForm(world.TeacherID, "/account/password",
		world.PasswordForm(world.TeacherNIP, world.SoundPhrase, world.SoundPhrase))
	out := w.Outside(world.ForMembers)
	out.Token[world.TeacherID] = changed.Cookies()[0].Value
	world.WantAbsent(t, out.WantPage(out.Get(world.TeacherID, "/api/v1/session"), http.StatusOK),
		"must_change_password")
}

func TestGuessablePasswordCountsAsWrongFromTheInternet(t *testing.T) {
	t.Parallel()
	for name, way := range map[string]home.Settings{"tunnel": world.ForMembers, "public server": world.PublicServer} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorldWithNIP(t)
			w.Clock.Freeze()
			w.StorePassword(world.TeacherID, world.TeacherNIP)
			w.Token[world.TeacherID] = fmt.Sprint(w.SignIn(world.TeacherNIP, world.TeacherNIP).Doc["token"])
			unchecked, checked := uncheckedToken(w, world.BudiID), w.TokenOf(world.AniID)
			stream := w.Subscribe(world.TeacherID, "")
			stream.Next("hello")

			out := w.Outside(way)
			if way.IsDirect {
				out = w
				if code := stream.CloseCode(); code != 4003 {
					t.Errorf("close code %d", code)
				}
			}
			wrong, right := out.SignIn(world.TeacherNIP, "salah"), out.SignIn(world.TeacherNIP, world.TeacherNIP)
			if right.StatusCode != wrong.StatusCode || right.At("detail") != wrong.At("detail") {
				t.Errorf("the right password: %s", right.Bytes)
			}
			page := out.PostForm(0, "/sign-in?lang=en", "login="+world.TeacherNIP+"&password="+world.TeacherNIP)
			out.WantPage(page, http.StatusUnauthorized, "easy to guess")
			if more := out.Guesses(20, world.TeacherNIP); more != 7 {
				t.Errorf("%d more passwords were checked, want 7", more)
			}

			if out.IsValid(w.Token[world.TeacherID]) || out.IsValid(unchecked) || !out.IsValid(checked) {
				t.Error("only the session of a sound password must stay valid")
			}
			if way.IsOpen && (!w.IsValid(unchecked) ||
				w.SignIn(world.TeacherNIP, world.TeacherNIP).StatusCode != http.StatusOK) {
				t.Error("a guessable password is refused at school")
			}

			w.StorePassword(world.TeacherID, world.SoundPhrase)
			out.Want(out.SignIn(world.TeacherNIP, world.SoundPhrase), http.StatusOK, "")
		})
	}
}

// Release 0.8.0 had a switch that allowed guessable passwords from the internet.
func TestFormerPasswordSwitchStaysInTheActivityLog(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.SetUp(t, attendance.PutItem{Name: "guard-passwords", Value: []byte("true")})

	const label = "Refuse guessable passwords"
	w.WantPage(w.Get(world.AdminID, "/admin/audit?lang=en"), http.StatusOK, label)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/params?lang=en"), http.StatusOK), label)
}

func TestAdministratorOfAPublicServerCannotLockHerselfOut(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Token[world.AdminID] = uncheckedToken(w, world.AdminID)
	const warning = "this could lock you out"
	w.WantPage(w.PostForm(world.AdminID, "/admin/home?lang=en", "way=direct"), http.StatusConflict, warning)

	delete(w.Token, world.AdminID)
	w.Want(w.PostForm(world.AdminID, "/admin/home", "way=direct"), http.StatusSeeOther, "")
	change := `{"current_password":"` + world.TestPassword + `","password":"admin@sekolah.test"}`
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/users/1/password", change), http.StatusBadRequest, "")

	w.SetHome(home.Settings{})
	w.WantPage(w.Do(world.AdminID, "POST", "/api/v1/users/1/password", change), http.StatusOK,
		`"must_change_password":true`)
}

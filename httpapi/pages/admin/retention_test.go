package admin_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestErasedUserIsInNoResponse(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	live := w.Subscribe(world.AdminID, "")
	live.Next("hello") // the stream has the events after it
	user := fmt.Sprint("/api/v1/users/", world.AniID)
	w.Want(w.Do(world.AdminID, "PATCH", user, `{"name":"Zulaikha"}`), http.StatusOK, "")
	w.Want(w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in","latitude":-6.2009123,"longitude":106.8}`), http.StatusCreated, "")
	first := live.Next("event")["seq"].(float64)
	personal := regexp.MustCompile(`Zulaikha|ani@sekolah|2009123`)
	wantPersonal := func(want bool) {
		t.Helper()
		for _, path := range []string{
			user, "/api/v1/users", "/api/v1/logs", "/api/v1/attendances", "/records", "/admin/audit", "/admin/people",
		} {
			if r := w.Get(world.AdminID, path); r.StatusCode != http.StatusOK || personal.Match(r.Bytes) != want {
				t.Errorf("%s: want personal data %v: %s", path, want, r.Bytes)
			}
		}
		resumed := w.Subscribe(world.AdminID, fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", first-1))
		for range 2 {
			if text := fmt.Sprint(resumed.Next("event")["text"]); personal.MatchString(text) != want {
				t.Errorf("stream: want personal data %v: %s", want, text)
			}
		}
	}
	w.Want(w.Do(world.AdminID, "POST", user+"/erase", ""), http.StatusConflict, "active_user")
	w.Want(w.Do(world.AdminID, "DELETE", user, ""), http.StatusNoContent, "")
	wantPersonal(true)
	w.Want(w.Do(world.AdminID, "POST", user+"/erase", ""), http.StatusNoContent, "")
	for live.Next("event")["type"] != "user.erased" {
	}
	wantPersonal(false)
	if r := w.Get(world.AdminID, user); r.At("erased") != true || r.At("name") != fmt.Sprint("#", world.AniID) {
		t.Errorf("%s", r.Bytes)
	}
	w.Want(w.Do(world.AdminID, "PATCH", user, `{"active":true}`), http.StatusConflict, "erased_user")
}

func TestPageErasesOnlyAfterConfirmation(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.SetUp(t, attendance.DeactivateUser{UserID: world.AniID})
	page := fmt.Sprint("/admin/people/", world.AniID)
	w.WantPage(w.PostForm(world.AdminID, page+"/erase", ""), http.StatusBadRequest, "Centang untuk melanjutkan", "ani@sekolah")
	w.WantDone(w.PostForm(world.AdminID, page+"/erase", "confirmed=on"), page, "erased")
	if html := w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "Data dihapus"); strings.Contains(html, `action="`+page) {
		t.Error("the page of an erased person has a form")
	}
}

func TestSettingsShowTheNoticeUntilMoreYearsAreKept(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.WantDone(w.PostForm(world.AdminID, "/admin/params", w.SettingsForm()+"&keep_years=3&step=apply"),
		"/admin/params", "params_set")
	w.Clock.Advance(5 * 366 * 24 * time.Hour)
	clear(w.Token) // the sessions have expired
	w.Node.SetUp(t, attendance.Prune{})
	const notice = "akan dihapus mulai"
	page := w.WantPage(w.Get(world.AdminID, "/admin/params"), http.StatusOK, notice)
	form := world.ParamsForm + "&step=apply&seen=" + world.SeenField.FindStringSubmatch(page)[1] + "&keep_years="
	for _, years := range []string{"0", "51", "x"} {
		w.WantPage(w.PostForm(world.AdminID, "/admin/params", form+years), http.StatusBadRequest, "dari 1 sampai 50")
	}
	w.WantDone(w.PostForm(world.AdminID, "/admin/params", form+"10"), "/admin/params", "params_set")
	if strings.Contains(w.WantPage(w.Get(world.AdminID, "/admin/params"), http.StatusOK, `value="10"`), notice) {
		t.Error("the notice is still shown")
	}
}

func TestSettingsAskHowLongToKeepOldData(t *testing.T) {
	t.Parallel()
	const settings, notice = "/admin/params", "Data lama masih disimpan"
	w := world.New(t)
	wantNotice := func(want bool) {
		t.Helper()
		for _, path := range []string{"/dashboard", "/admin"} {
			if got := strings.Contains(w.WantPage(w.Get(world.AdminID, path), http.StatusOK), notice); got != want {
				t.Errorf("%s has the notice: %v", path, got)
			}
		}
	}
	w.Clock.Advance(5 * 366 * 24 * time.Hour)
	w.SetLevel(world.Release010)
	w.Node.SetUp(t, attendance.SetLevel{Level: attendance.Level})
	wantNotice(true)
	if strings.Contains(w.WantPage(w.Get(world.AniID, "/"), http.StatusOK), notice) {
		t.Error("a pupil is asked")
	}
	w.WantPage(w.Get(world.AdminID, settings), http.StatusOK, "sampai Anda memilih", "Isi kedua angka",
		`max="50" step="1" value=""`, `max="3650" step="1" value=""`)
	w.WantPage(w.Get(world.AdminID, "/admin/places"), http.StatusOK, "disimpan sampai lamanya dipilih")

	w.WantDone(w.PostForm(world.AdminID, settings, w.SettingsForm()+"&school_name=SMA&step=apply"), settings,
		"params_set")
	wantNotice(true)
	form := w.SettingsForm() + "&school_name=SMA"
	for limits, want := range map[string]string{
		"&keep_years=3": "sampai 3650", "&coordinate_days=30": "sampai 50",
		"&keep_years=3&coordinate_days=0": "sampai 3650", "&keep_years=3&coordinate_days=3651": "sampai 3650",
	} {
		w.WantPage(w.PostForm(world.AdminID, settings, form+limits+"&step=apply"), http.StatusBadRequest,
			"dari 1 "+want)
	}
	if page := w.WantPage(w.PostForm(world.AdminID, settings, form+"&keep_years=9&coordinate_days=3650"), http.StatusOK,
		"tanpa batas"); strings.Contains(page, texttest.Phrase(t, "loss.records", "juga di salinan database")) {
		t.Errorf("limits beyond the oldest event have a warning: %s", page)
	}
	form += "&keep_years=3&coordinate_days=30"
	w.WantPage(w.PostForm(world.AdminID, settings, form), http.StatusOK, "langsung dihapus selamanya", "seminggu lagi")
	wantNotice(true)
	w.WantDone(w.PostForm(world.AdminID, settings, form+"&step=apply"), settings, "params_set")
	wantNotice(false)
}

func TestHomeAsksHowManySchoolYearsToKeepWhenTheFifthBegins(t *testing.T) {
	t.Parallel()
	const settings, question = "/admin/params", `data-warning="held"`
	w := world.New(t)
	openHomeOn := func(month time.Month, day int, parts ...string) string {
		t.Helper()
		w.Clock.Advance(time.Date(2030, month, day, 3, 0, 0, 0, time.UTC).Sub(w.Clock.Now()))
		clear(w.Token) // the sessions have expired
		return w.EnglishPage("/admin", parts...)
	}
	world.WantAbsent(t, openHomeOn(time.June, 30), question)
	w.EnglishPage(settings, `max="50" step="1" value=""`, "all years are kept")

	openHomeOn(time.July, 1, question)
	w.EnglishPage(settings, "Choose below how many school years to keep")
	form := w.SettingsForm() + "&school_name=SMA&keep_years="
	w.WantDone(w.EnglishForm(settings, form+"&step=apply"), settings, "params_set")
	w.EnglishPage("/admin", question)

	form = w.SettingsForm() + "&school_name=SMA&keep_years=3"
	w.WantPage(w.EnglishForm(settings, form), http.StatusOK, "no limit", "permanently deleted in a week")
	w.WantDone(w.EnglishForm(settings, form+"&step=apply"), settings, "params_set")
	world.WantAbsent(t, w.EnglishPage("/admin"), question)
}

func TestDaysForCoordinatesAreASetting(t *testing.T) {
	t.Parallel()
	const settings = "/admin/params"
	w := world.New(t)
	w.Clock.Advance(20 * 24 * time.Hour)
	w.WantPage(w.Get(world.AdminID, "/admin/places"), http.StatusOK, "setelah 30 hari")
	form := w.SettingsForm() + "&coordinate_days=7"
	w.WantPage(w.PostForm(world.AdminID, settings, form), http.StatusOK, "langsung dihapus selamanya")
	w.WantDone(w.PostForm(world.AdminID, settings, form+"&step=apply"), settings, "params_set")
	w.WantPage(w.Get(world.AdminID, "/admin/places"), http.StatusOK, "setelah 7 hari")
	r := w.Get(world.AdminID, "/api/v1/logs?event_type=params.set")
	if !strings.Contains(string(r.Bytes), `"coordinate_days":7`) {
		t.Errorf("%s", r.Bytes)
	}
}

func TestErasedCoordinatesAreNotReplayed(t *testing.T) {
	t.Parallel()
	w, jobs := world.NewJobsWorld(t)
	const body, latitude = `{"type":"in","latitude":-6.2009123,"longitude":106.8}`, "-6.2009"
	day := w.Day(0)
	w.Want(w.CheckIn(world.AniID, world.Key1, body), http.StatusCreated, "")
	w.Clock.Advance(32 * 24 * time.Hour)
	clear(w.Token) // the sessions have expired

	live := w.Subscribe(world.AdminID, "")
	last := live.Next("hello")["seq"].(float64)
	report := w.Do(world.AdminID, "POST", "/api/v1/reports", fmt.Sprintf(`{"date":%q}`, day)).Header.Get("Location")
	if err := jobs.Work(t.Context()); err != nil {
		t.Fatal(err)
	}
	wantCoordinates := func(want bool) {
		t.Helper()
		resumed := w.Subscribe(world.AdminID, fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", last-1))
		for source, text := range map[string]string{
			"stream": fmt.Sprint(resumed.Next("event")["text"]),
			"report": string(w.Get(world.AdminID, report+"/result").Bytes),
			"file": string(w.Do(world.AdminID, "GET", "/api/v1/attendances?date="+day, "", "Accept", "text/csv").
				Bytes),
			"search": string(w.Get(world.AdminID, "/api/v1/attendances?q=ani&date="+day).Bytes),
		} {
			if !strings.Contains(text, day[:7]) || strings.Contains(text, latitude) != want {
				t.Errorf("%s: want the check-in, with coordinates %v: %s", source, want, text)
			}
		}
	}
	wantCoordinates(true)

	w.Node.SetUp(t, attendance.Prune{})
	for live.Next("event")["type"] != "locations.erased" {
	}
	wantCoordinates(false)
}

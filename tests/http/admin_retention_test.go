package http_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestErasedUserIsInNoResponse(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	live := w.subscribe(adminID, "")
	live.next("hello") // the stream has the events after it
	user := fmt.Sprint("/api/v1/users/", aniID)
	w.want(w.do(adminID, "PATCH", user, `{"name":"Zulaikha"}`), http.StatusOK, "")
	w.want(w.do(aniID, "POST", "/api/v1/checkins", `{"type":"in","latitude":-6.2009123,"longitude":106.8}`), http.StatusCreated, "")
	first := live.next("event")["seq"].(float64)
	personal := regexp.MustCompile(`Zulaikha|ani@sekolah|2009123`)
	wantPersonal := func(want bool) {
		t.Helper()
		for _, path := range []string{
			user, "/api/v1/users", "/api/v1/logs", "/api/v1/attendances", "/records", "/admin/audit", "/admin/people",
		} {
			if r := w.get(adminID, path); r.StatusCode != http.StatusOK || personal.Match(r.body) != want {
				t.Errorf("%s: want personal data %v: %s", path, want, r.body)
			}
		}
		resumed := w.subscribe(adminID, fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", first-1))
		for range 2 {
			if text := fmt.Sprint(resumed.next("event")["text"]); personal.MatchString(text) != want {
				t.Errorf("stream: want personal data %v: %s", want, text)
			}
		}
	}
	w.want(w.do(adminID, "POST", user+"/erase", ""), http.StatusConflict, "active_user")
	w.want(w.do(adminID, "DELETE", user, ""), http.StatusNoContent, "")
	wantPersonal(true)
	w.want(w.do(adminID, "POST", user+"/erase", ""), http.StatusNoContent, "")
	for live.next("event")["type"] != "user.erased" {
	}
	wantPersonal(false)
	if r := w.get(adminID, user); r.at("erased") != true || r.at("name") != fmt.Sprint("#", aniID) {
		t.Errorf("%s", r.body)
	}
	w.want(w.do(adminID, "PATCH", user, `{"active":true}`), http.StatusConflict, "erased_user")
}

func TestPageErasesOnlyAfterConfirmation(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.setUp(t, attendance.DeactivateUser{UserID: aniID})
	page := fmt.Sprint("/admin/people/", aniID)
	w.wantPage(w.postForm(adminID, page+"/erase", ""), http.StatusBadRequest, "Centang untuk melanjutkan", "ani@sekolah")
	w.wantDone(w.postForm(adminID, page+"/erase", "confirmed=on"), page, "erased")
	if html := w.wantPage(w.get(adminID, page), http.StatusOK, "Data dihapus"); strings.Contains(html, `action="`+page) {
		t.Error("the page of an erased person has a form")
	}
}

func TestSettingsShowTheNoticeUntilMoreYearsAreKept(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.wantDone(w.postForm(adminID, "/admin/params", w.settingsForm()+"&keep_years=3&step=apply"),
		"/admin/params", "params_set")
	w.clock.Advance(5 * 366 * 24 * time.Hour)
	clear(w.token) // the sessions have expired
	w.node.setUp(t, attendance.Prune{})
	const notice = "akan dihapus mulai"
	page := w.wantPage(w.get(adminID, "/admin/params"), http.StatusOK, notice)
	form := paramsForm + "&step=apply&seen=" + seenField.FindStringSubmatch(page)[1] + "&keep_years="
	for _, years := range []string{"0", "51", "x"} {
		w.wantPage(w.postForm(adminID, "/admin/params", form+years), http.StatusBadRequest, "dari 1 sampai 50")
	}
	w.wantDone(w.postForm(adminID, "/admin/params", form+"10"), "/admin/params", "params_set")
	if strings.Contains(w.wantPage(w.get(adminID, "/admin/params"), http.StatusOK, `value="10"`), notice) {
		t.Error("the notice is still shown")
	}
}

// settingsForm returns a form for the present settings, with another window and without the limits of retention.
func (w *world) settingsForm() string {
	w.t.Helper()
	page := w.wantPage(w.get(adminID, "/admin/params"), http.StatusOK)
	return paramsForm + "&seen=" + seenField.FindStringSubmatch(page)[1]
}

func TestSettingsAskHowLongToKeepOldData(t *testing.T) {
	t.Parallel()
	const settings, notice = "/admin/params", "Data lama masih disimpan"
	w := newWorld(t)
	wantNotice := func(want bool) {
		t.Helper()
		for _, path := range []string{"/dashboard", "/admin"} {
			if got := strings.Contains(w.wantPage(w.get(adminID, path), http.StatusOK), notice); got != want {
				t.Errorf("%s has the notice: %v", path, got)
			}
		}
	}
	w.clock.Advance(5 * 366 * 24 * time.Hour)
	w.setLevel(release010)
	w.node.setUp(t, attendance.SetLevel{Level: attendance.Level})
	wantNotice(true)
	if strings.Contains(w.wantPage(w.get(aniID, "/"), http.StatusOK), notice) {
		t.Error("a pupil is asked")
	}
	w.wantPage(w.get(adminID, settings), http.StatusOK, "sampai Anda memilih", "Isi kedua angka",
		`max="50" step="1" value=""`, `max="3650" step="1" value=""`)
	w.wantPage(w.get(adminID, "/admin/places"), http.StatusOK, "disimpan sampai lamanya dipilih")

	w.wantDone(w.postForm(adminID, settings, w.settingsForm()+"&school_name=SMA&step=apply"), settings, "params_set")
	wantNotice(true)
	form := w.settingsForm() + "&school_name=SMA"
	for limits, want := range map[string]string{
		"&keep_years=3": "sampai 3650", "&coordinate_days=30": "sampai 50",
		"&keep_years=3&coordinate_days=0": "sampai 3650", "&keep_years=3&coordinate_days=3651": "sampai 3650",
	} {
		w.wantPage(w.postForm(adminID, settings, form+limits+"&step=apply"), http.StatusBadRequest, "dari 1 "+want)
	}
	if page := w.wantPage(w.postForm(adminID, settings, form+"&keep_years=9&coordinate_days=3650"), http.StatusOK,
		"tanpa batas"); strings.Contains(page, texttest.Phrase(t, "loss.records", "juga di salinan database")) {
		t.Errorf("limits beyond the oldest event have a warning: %s", page)
	}
	form += "&keep_years=3&coordinate_days=30"
	w.wantPage(w.postForm(adminID, settings, form), http.StatusOK, "langsung dihapus selamanya", "seminggu lagi")
	wantNotice(true)
	w.wantDone(w.postForm(adminID, settings, form+"&step=apply"), settings, "params_set")
	wantNotice(false)
}

func TestHomeAsksHowManySchoolYearsToKeepWhenTheFifthBegins(t *testing.T) {
	t.Parallel()
	const settings, question = "/admin/params", `data-warning="held"`
	w := newWorld(t)
	openHomeOn := func(month time.Month, day int, parts ...string) string {
		t.Helper()
		w.clock.Advance(time.Date(2030, month, day, 3, 0, 0, 0, time.UTC).Sub(w.clock.Now()))
		clear(w.token) // the sessions have expired
		return w.englishPage("/admin", parts...)
	}
	wantAbsent(t, openHomeOn(time.June, 30), question)
	w.englishPage(settings, `max="50" step="1" value=""`, "all years are kept")

	openHomeOn(time.July, 1, question)
	w.englishPage(settings, "Choose below how many school years to keep")
	form := w.settingsForm() + "&school_name=SMA&keep_years="
	w.wantDone(w.englishForm(settings, form+"&step=apply"), settings, "params_set")
	w.englishPage("/admin", question)

	form = w.settingsForm() + "&school_name=SMA&keep_years=3"
	w.wantPage(w.englishForm(settings, form), http.StatusOK, "no limit", "permanently deleted in a week")
	w.wantDone(w.englishForm(settings, form+"&step=apply"), settings, "params_set")
	wantAbsent(t, w.englishPage("/admin"), question)
}

func TestDaysForCoordinatesAreASetting(t *testing.T) {
	t.Parallel()
	const settings = "/admin/params"
	w := newWorld(t)
	w.clock.Advance(20 * 24 * time.Hour)
	w.wantPage(w.get(adminID, "/admin/places"), http.StatusOK, "setelah 30 hari")
	form := w.settingsForm() + "&coordinate_days=7"
	w.wantPage(w.postForm(adminID, settings, form), http.StatusOK, "langsung dihapus selamanya")
	w.wantDone(w.postForm(adminID, settings, form+"&step=apply"), settings, "params_set")
	w.wantPage(w.get(adminID, "/admin/places"), http.StatusOK, "setelah 7 hari")
	r := w.get(adminID, "/api/v1/logs?event_type=params.set")
	if !strings.Contains(string(r.body), `"coordinate_days":7`) {
		t.Errorf("%s", r.body)
	}
}

func TestErasedCoordinatesAreNotReplayed(t *testing.T) {
	t.Parallel()
	w, jobs := newJobsWorld(t)
	const body, latitude = `{"type":"in","latitude":-6.2009123,"longitude":106.8}`, "-6.2009"
	day := w.day(0)
	w.want(w.checkIn(aniID, key1, body), http.StatusCreated, "")
	w.clock.Advance(32 * 24 * time.Hour)
	clear(w.token) // the sessions have expired

	live := w.subscribe(adminID, "")
	last := live.next("hello")["seq"].(float64)
	report := w.do(adminID, "POST", "/api/v1/reports", fmt.Sprintf(`{"date":%q}`, day)).Header.Get("Location")
	if err := jobs.work(t.Context()); err != nil {
		t.Fatal(err)
	}
	wantCoordinates := func(want bool) {
		t.Helper()
		resumed := w.subscribe(adminID, fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", last-1))
		for source, text := range map[string]string{
			"stream": fmt.Sprint(resumed.next("event")["text"]),
			"report": string(w.get(adminID, report+"/result").body),
			"file":   string(w.do(adminID, "GET", "/api/v1/attendances?date="+day, "", "Accept", "text/csv").body),
			"search": string(w.get(adminID, "/api/v1/attendances?q=ani&date="+day).body),
		} {
			if !strings.Contains(text, day[:7]) || strings.Contains(text, latitude) != want {
				t.Errorf("%s: want the check-in, with coordinates %v: %s", source, want, text)
			}
		}
	}
	wantCoordinates(true)

	w.node.setUp(t, attendance.Prune{})
	for live.next("event")["type"] != "locations.erased" {
	}
	wantCoordinates(false)
}

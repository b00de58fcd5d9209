package httpapi_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"hadir/attendance"
)

func TestErasedUserIsInNoResponse(t *testing.T) {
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
	w := newWorld(t)
	w.clock.Advance(5 * 366 * 24 * time.Hour)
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

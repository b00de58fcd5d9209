package http_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const ramadanForm = "name=Ramadan&first=2026-11-16&last=2026-12-16&kind=hours&start=07:30&tolerance=10&" +
	"absent_from=08:30&end=13:45&keep_days_off=on"

var confirmButton = regexp.MustCompile(`name="confirmed" value="(\d+)"`)

// askedLonger sends special hours that lengthen a day. It returns the question, and the field that confirms it.
func (s school) askedLonger(who int, path, form string) (question, confirmed string) {
	s.t.Helper()
	r := s.do(who, "POST", path, form, "Content-Type", formMedia, "Accept-Language", "en")
	s.want(r, http.StatusConflict, "")
	return wordsOf(string(r.body)), "&confirmed=" + confirmButton.FindStringSubmatch(string(r.body))[1]
}

func TestSpecialHoursAskBeforeTheyLengthenFriday(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	question, _ := s.askedLonger(adminID, "/admin/calendar", ramadanForm)
	wantParts(t, question, "Friday: all who follow the school", "07:30–13:45 instead of 07:00–11:00")
	s.want(s.send(adminID, "GET /special-days/1", ""), http.StatusNotFound, "")

	refused := s.form(adminID, "/admin/calendar", ramadanForm+"&end.4=07:00", http.StatusBadRequest)
	wantParts(t, string(refused.body), `id="wrong-end-4"`)
	s.form(adminID, "/admin/calendar", ramadanForm+"&end.4=10.30&end.5=12:30", http.StatusSeeOther)
	wantParts(t, s.page(adminID, "/admin/time"), "Friday until 10:30")
	gate("in", lastFriday, "07:20")(s)
	gate("out", lastFriday, "10:35")(s)
	wantAbsent(t, string(s.must(adminID, "GET /days?user_id=3&date="+lastFriday, "").body), `"left_early"`)
}

func TestSpecialHoursThatCoverOnlyDaysOffAreRefused(t *testing.T) {
	t.Parallel()
	const hours = "name=Pengganti&kind=hours&start=08:00&tolerance=10&absent_from=09:00&end=10:00"
	s := newSchool(t)
	s.form(adminID, "/admin/calendar", "name=Nyepi&kind=off&first="+tuesday, http.StatusSeeOther)
	for _, days := range []string{"&first=" + sunday, "&first=" + sunday + "&pick.1=on", "&first=" + tuesday} {
		refused := s.form(adminID, "/admin/calendar", hours+days+"&keep_days_off=on", http.StatusBadRequest)
		wantParts(t, string(refused.body), `id="wrong-keep_days_off"`, `value="Pengganti"`)
	}
	s.wantAni(sunday, "no_school")

	s.form(adminID, "/admin/calendar", hours+"&first="+sunday+"&pick.1=on", http.StatusSeeOther)
	s.wantAni(sunday, "not_yet")
	s.form(adminID, "/admin/calendar", hours+"&first="+monday+"&last="+tuesday+"&keep_days_off=on", http.StatusSeeOther)
	s.wantAni(tuesday, "no_school")
}

func TestQuestionAboutLongerDaysNamesWhoseHoursGrow(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.addDepartment("Kantor", "2")
	s.assignHours(`"group_id":1`, "12:45", "17:30")
	s.assignHours(`"group_id":2`, "07:00", "10:00")
	s.assignHours(`"user_id":2`, "08:00", "15:00")

	question, confirmed := s.askedLonger(adminID, "/admin/calendar", ramadanForm)
	wantParts(t, question, "Monday–Sunday: X-2 07:30–13:45 instead of 07:00–10:00",
		"Monday–Sunday: Guru 07:30–13:45 instead of 08:00–15:00")
	wantAbsent(t, question, "instead of 12:45", "Thursday: "+texttest.English(t, "calendar.longer.all"))

	question, _ = s.askedLonger(adminID, "/admin/calendar", ramadanForm+"&pick.1=on"+confirmed)
	wantParts(t, question, "X-1 07:30–13:45 instead of 12:45–17:30")
	wantAbsent(t, question, "instead of 07:00")

	question, _ = s.askedLonger(adminID, "/admin/calendar", strings.TrimSuffix(ramadanForm, "&keep_days_off=on"))
	wantParts(t, question, "07:30–13:45 instead of a day off")
	s.form(adminID, "/admin/calendar", ramadanForm+confirmed, http.StatusSeeOther)
}

func TestSpecialHoursAskBeforeTheyFillTheGapBetweenSessions(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /special-days", `{"name":"Pondok","first":"2026-12-01","kind":"hours",`+
		`"sessions":[{"start":"07:00","end":"11:00"},{"start":"15:00","end":"17:00"}]}`)
	question, _ := s.askedLonger(adminID, "/admin/calendar", ramadanForm)
	wantParts(t, question, "07:30–13:45 instead of 07:00–11:00, 15:00–17:00")
}

func TestFrontDeskIsAskedBeforeItLengthensTheDay(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignHours(`"group_id":2`, "07:00", "10:00")
	s.assignDuty("front_desk")
	flood := "name=Banjir&date=" + monday + "&session=1&start=09:00&tolerance=10&absent_from=10:00&end=14:00"
	question, confirmed := s.askedLonger(teacherID, "/desk/hours", flood)
	wantParts(t, question, "Monday: X-2 09:00–14:00 instead of 07:00–10:00")
	s.form(teacherID, "/desk/hours", flood+confirmed, http.StatusSeeOther)
}

func TestEndsOfWeekdaysSurviveAnAPIClientThatLacksThem(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const ends = `"ends":[null,null,null,"15:00","11:00",null,null]`
	const body = `{"name":"Ramadan","first":"2026-12-01","last":"2026-12-30","kind":"hours",` +
		`"sessions":[{"start":"07:30","end":"13:45"}],` + ends + `}`
	wantParts(t, string(s.must(adminID, "POST /special-days", body).body), ends)

	patch := func(body string) string { return string(s.must(adminID, "PATCH /special-days/1", body).body) }
	wantParts(t, patch(`{"name":"Puasa"}`), ends)
	moved := patch(`{"sessions":[{"start":"13:00","end":"16:00"}]}`)
	wantParts(t, moved, `"ends":[null,null,null,"15:00",null,null,null]`)
	for _, wrong := range []string{`["14:00"]`, `["12:00",null,null,null,null,null,null]`, `[7,7,7,7,7,7,7]`} {
		s.want(s.send(adminID, "PATCH /special-days/1", `{"ends":`+wrong+`}`), http.StatusBadRequest, "")
	}
	wantAbsent(t, patch(`{"kind":"off"}`), "ends")
}

func TestPeriodOutsideItsSessionIsQuestionedOnce(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.assignHours(`"group_id":1`, "07:00", "08:00")
	f := s.openLesson(subjectTeacherID, newMaths).with("state=task_only").back(http.StatusOK)
	wantParts(t, wordsOf(f.page), "but the class has school at 07:00–08:00.")
	f.saved()
	s.openLesson(subjectTeacherID, "/lessons/1").with("topic=Pecahan").saved()
}

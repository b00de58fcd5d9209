package admin_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const ramadanForm = "name=Ramadan&first=2026-11-16&last=2026-12-16&kind=hours&start=07:30&tolerance=10&" +
	"absent_from=08:30&end=13:45&keep_days_off=on"

var confirmButton = regexp.MustCompile(`name="confirmed" value="(\d+)"`)

// askedLonger sends special hours that lengthen a day. It returns the question, and the field that confirms it.
func askedLonger(s world.School, who int, path, form string) (question, confirmed string) {
	s.T.Helper()
	r := s.Do(who, "POST", path, form, "Content-Type", world.FormMedia, "Accept-Language", "en")
	s.Want(r, http.StatusConflict, "")
	return world.WordsOf(string(r.Bytes)), "&confirmed=" + confirmButton.FindStringSubmatch(string(r.Bytes))[1]
}

func TestSpecialHoursAskBeforeTheyLengthenFriday(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	question, _ := askedLonger(s, world.AdminID, "/admin/calendar", ramadanForm)
	world.WantParts(t, question, "Friday: all who follow the school", "07:30–13:45 instead of 07:00–11:00")
	s.Want(s.Send(world.AdminID, "GET /special-days/1", ""), http.StatusNotFound, "")

	refused := s.Form(world.AdminID, "/admin/calendar", ramadanForm+"&end.4=07:00", http.StatusBadRequest)
	world.WantParts(t, string(refused.Bytes), `id="wrong-end-4"`)
	s.Form(world.AdminID, "/admin/calendar", ramadanForm+"&end.4=10.30&end.5=12:30", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, "/admin/time"), "Friday until 10:30")
	world.Gate("in", world.LastFriday, "07:20")(s)
	world.Gate("out", world.LastFriday, "10:35")(s)
	world.WantAbsent(t, string(s.Must(world.AdminID, "GET /days?user_id=3&date="+world.LastFriday, "").Bytes),
		`"left_early"`)
}

func TestSpecialHoursThatCoverOnlyDaysOffAreRefused(t *testing.T) {
	t.Parallel()
	const hours = "name=Pengganti&kind=hours&start=08:00&tolerance=10&absent_from=09:00&end=10:00"
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/calendar", "name=Nyepi&kind=off&first="+world.Tuesday, http.StatusSeeOther)
	for _, days := range []string{
		"&first=" + world.Sunday, "&first=" + world.Sunday + "&pick.1=on", "&first=" + world.Tuesday,
	} {
		refused := s.Form(world.AdminID, "/admin/calendar", hours+days+"&keep_days_off=on", http.StatusBadRequest)
		world.WantParts(t, string(refused.Bytes), `id="wrong-keep_days_off"`, `value="Pengganti"`)
	}
	s.WantAni(world.Sunday, "no_school")

	s.Form(world.AdminID, "/admin/calendar", hours+"&first="+world.Sunday+"&pick.1=on", http.StatusSeeOther)
	s.WantAni(world.Sunday, "not_yet")
	s.Form(world.AdminID, "/admin/calendar", hours+"&first="+world.Monday+"&last="+world.Tuesday+"&keep_days_off=on",
		http.StatusSeeOther)
	s.WantAni(world.Tuesday, "no_school")
}

func TestQuestionAboutLongerDaysNamesWhoseHoursGrow(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AddDepartment("Kantor", "2")
	s.AssignHours(`"group_id":1`, "12:45", "17:30")
	s.AssignHours(`"group_id":2`, "07:00", "10:00")
	s.AssignHours(`"user_id":2`, "08:00", "15:00")

	question, confirmed := askedLonger(s, world.AdminID, "/admin/calendar", ramadanForm)
	world.WantParts(t, question, "Monday–Sunday: X-2 07:30–13:45 instead of 07:00–10:00",
		"Monday–Sunday: Guru 07:30–13:45 instead of 08:00–15:00")
	world.WantAbsent(t, question, "instead of 12:45", "Thursday: "+texttest.English(t, "calendar.longer.all"))

	question, _ = askedLonger(s, world.AdminID, "/admin/calendar", ramadanForm+"&pick.1=on"+confirmed)
	world.WantParts(t, question, "X-1 07:30–13:45 instead of 12:45–17:30")
	world.WantAbsent(t, question, "instead of 07:00")

	question, _ = askedLonger(s, world.AdminID, "/admin/calendar", strings.TrimSuffix(ramadanForm, "&keep_days_off=on"))
	world.WantParts(t, question, "07:30–13:45 instead of a day off")
	s.Form(world.AdminID, "/admin/calendar", ramadanForm+confirmed, http.StatusSeeOther)
}

func TestSpecialHoursAskBeforeTheyFillTheGapBetweenSessions(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /special-days", `{"name":"Pondok","first":"2026-12-01","kind":"hours",`+
		`"sessions":[{"start":"07:00","end":"11:00"},{"start":"15:00","end":"17:00"}]}`)
	question, _ := askedLonger(s, world.AdminID, "/admin/calendar", ramadanForm)
	world.WantParts(t, question, "07:30–13:45 instead of 07:00–11:00, 15:00–17:00")
}

func TestFrontDeskIsAskedBeforeItLengthensTheDay(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignHours(`"group_id":2`, "07:00", "10:00")
	s.AssignDuty("front_desk")
	flood := "name=Banjir&date=" + world.Monday + "&session=1&start=09:00&tolerance=10&absent_from=10:00&end=14:00"
	question, confirmed := askedLonger(s, world.TeacherID, "/desk/hours", flood)
	world.WantParts(t, question, "Monday: X-2 09:00–14:00 instead of 07:00–10:00")
	s.Form(world.TeacherID, "/desk/hours", flood+confirmed, http.StatusSeeOther)
}

func TestPeriodOutsideItsSessionIsQuestionedOnce(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.AssignHours(`"group_id":1`, "07:00", "08:00")
	f := s.OpenLesson(world.SubjectTeacherID, world.NewMaths).With("state=task_only").Back(http.StatusOK)
	world.WantParts(t, world.WordsOf(f.Page), "but the class has school at 07:00–08:00.")
	f.Saved()
	s.OpenLesson(world.SubjectTeacherID, "/lessons/1").With("topic=Pecahan").Saved()
}

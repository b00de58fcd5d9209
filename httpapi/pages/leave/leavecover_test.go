package leave_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

var confirmationPattern = regexp.MustCompile(`name="confirmed" value="([^"]+)"`)

// overlapAnswer returns the field that answers a sheet's question about days that already have leave.
func overlapAnswer(t *testing.T, page string) string {
	t.Helper()
	match := confirmationPattern.FindStringSubmatch(page)
	if match == nil {
		t.Fatalf("no question in %s", world.WordsOf(page))
	}
	return "&confirmed=" + match[1]
}

func TestOneSendingOverADayOffIsOneRequestWithOnePhoto(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	const saturday, nextMonday = "2026-11-28", "2026-11-30"
	s.SetClock(saturday, "06:00")
	wantTiles(t, mother.Open(world.AnisReport, http.StatusOK), "[11-28] 11-30")

	sent := mother.Post(world.AnisReport, world.Tiles("sick", saturday, nextMonday), http.StatusOK,
		"28 Nov 2026 – 30 Nov 2026")
	world.WantParts(t, sent, `href="`+world.MothersPhoto+`"`)
	upload(mother, world.PhotoForm(world.LetterFile(t)), http.StatusOK)
	world.WantAbsent(t, mother.Open("/family", http.StatusOK), "Add a photo")
	s.WantCount("notes", 1)

	approved := s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"approved"}`)
	world.WantAbsent(t, string(approved.Bytes), "gaps")
	s.SetClock(nextMonday, "09:00")
	s.WantAni(saturday, "sick")
	s.WantAni(nextMonday, "sick")

	s.Form(world.TeacherID, "/history", world.Tiles("sick", nextMonday, "2026-12-02"), http.StatusSeeOther)
	s.WantCount("notes", 2)
}

func TestSkippedSchoolDayIsLeftOutEverywhere(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	const wednesday, thursday = "2026-11-25", "2026-11-26"
	const saturday = "2026-11-28"
	sent := mother.Post(world.AnisReport, world.Tiles("sick", world.Monday, world.Tuesday, thursday, saturday),
		http.StatusOK)
	world.WantParts(t, sent, `href="`+world.MothersPhoto+`"`)

	stored := s.Must(world.TeacherID, "GET /notes/1", "")
	world.WantParts(t, string(stored.Bytes), `"gaps":[{"first":"2026-11-25","last":"2026-11-25"}`)
	s.WantCount("notes?date="+world.Tuesday, 1)
	s.WantCount("notes?date="+wednesday, 0)
	s.WantWords(world.TeacherID, "/", "24 Nov 2026, 26 Nov 2026, 28 Nov 2026")
	s.Form(world.TeacherID, "/history", world.Tiles("sick", world.Tuesday, thursday), http.StatusSeeOther)
	s.WantWords(world.AdminID, "/reviews", "Tuesday, 24 November 2026; Thursday, 26 November 2026")

	s.Press(world.TeacherID, "/", "approved")
	mother.Open("/family", http.StatusOK, "Withdraw 24 Nov 2026, 26 Nov 2026, 28 Nov 2026")
	mother.Post(world.AnisPage+"/withdraw", "delete=1", http.StatusOK)
	world.WantAbsent(t, string(s.Must(world.TeacherID, "GET /notes/1", "").Bytes), "gaps")

	// The illness lasts longer after all.
	s.Must(world.TeacherID, "PATCH /notes/1", `{"last":"`+wednesday+`"}`)
	s.SetClock(wednesday, "09:00")
	s.WantAni(wednesday, "sick")
}

func TestShortenedNoteIncludesTheDaysThatItGains(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CallRolls(1, "2026-11-17", "2026-11-19", world.AniID)
	s.Form(world.TeacherID, world.AnisMonday+"/notes", world.Tiles("sick", "2026-11-17", "2026-11-19"),
		http.StatusSeeOther)

	for range 2 { // The second request is a retry.
		shortened := s.Send(world.TeacherID, "PATCH /notes/1", `{"last":"2026-11-17"}`, "Idempotency-Key", world.Key1)
		s.Want(shortened, http.StatusOK, "")
	}
	s.Must(world.TeacherID, "PATCH /notes/1", `{"last":"2026-11-18"}`)
	s.WantAni("2026-11-18", "sick")
	s.WantAni("2026-11-19", "absent")
}

func TestSheetShowsCoveredDaysAndOffersTheNext(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","last":"2026-11-24","code":"sick"}`)
	const covered = "Already entered: Sick"

	wantTiles(t, mother.Open(world.AnisReport, http.StatusOK, covered, "24 Nov 2026 (approved)"), "[11-25] 11-26")
	s.WantWords(world.TeacherID, world.AnisMonday+"?leave=excused", covered)
	wantTiles(t, s.Page(world.TeacherID, world.AnisMonday+"?leave=excused"), "11-25 11-26")

	// A pupil may be reported sick for a class trip. A request that no guardian has sent is not disclosed.
	s.Must(world.AdminID, "POST /note-batches", `{"user_ids":[3],"first":"2026-11-25","code":"on_duty"}`)
	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-26","code":"sick","state":"requested"}`)
	wantTiles(t, mother.Open(world.AnisReport, http.StatusOK), "[11-25] 11-26")
}

func TestGuardianIsAskedBeforeASecondRequestForADay(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	mother.Post(world.AnisReport, world.Tiles("sick", world.Monday), http.StatusOK, "Reported sick")

	leave := world.Tiles("excused", world.Monday) + "&text=wedding"
	asked := mother.Post(world.AnisReport, leave, http.StatusOK, "Not saved yet", "23 Nov 2026 (awaiting a decision)")
	world.WantParts(t, asked, `value="wedding"`)
	s.WantCount("notes", 1)

	mother.Post(world.AnisReport, leave+overlapAnswer(t, asked), http.StatusOK, "Leave requested")
	s.WantCount("notes", 2)

	// The approved note counts, and not the request that still waits.
	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"approved"}`)
	home := mother.Open("/family", http.StatusOK)
	world.WantParts(t, home, `class="chip sick"`)
	world.WantAbsent(t, home, "Leave requested")
}

func TestTeacherIsAskedBeforeTheSameNoteIsSavedTwice(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const path = world.AnisMonday + "/notes"
	s.Form(world.TeacherID, path, world.Tiles("sick", world.Monday, world.Tuesday), http.StatusSeeOther)

	answer := overlapAnswer(t,
		string(s.Form(world.TeacherID, path, world.Tiles("sick", world.Monday), http.StatusOK).Bytes))
	// The answer was about another day.
	s.Form(world.TeacherID, path, world.Tiles("sick", world.Tuesday)+answer, http.StatusOK)
	s.WantCount("notes", 1)
	s.Form(world.TeacherID, path, world.Tiles("sick", world.Monday)+answer, http.StatusSeeOther)
	s.WantCount("notes", 2)

	seq := s.Must(world.TeacherID, "GET /notes/2", "").At("seq")
	undo := url.Values{"state": {"withdrawn"}, "seq": {fmt.Sprint(seq)}, "back": {world.AnisMonday}}
	undone := s.Form(world.TeacherID, "/notes/2", undo.Encode(), http.StatusSeeOther)
	s.WantWords(world.TeacherID, undone.Header.Get("Location"), "This entry is withdrawn.", "!The leave is withdrawn")
	s.WantAni(world.Monday, "sick")
}

func TestLeaveForOtherHoursOfADayNeedsNoAnswer(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const path = world.AnisMonday + "/notes"
	s.Form(world.TeacherID, path, world.Tiles("excused", world.Tuesday)+"&until=09:00", http.StatusSeeOther)
	s.Form(world.TeacherID, path, world.Tiles("excused", world.Tuesday)+"&from=09:00&until=10:00", http.StatusSeeOther)
	s.Form(world.TeacherID, path, world.Tiles("excused", world.Tuesday)+"&from=09:30", http.StatusOK)
	s.Form(world.TeacherID, path, world.Tiles("sick", world.Tuesday), http.StatusSeeOther)
	s.WantCount("notes", 3)
}

func TestRequestWithoutASchoolDayIsRefusedInsideTheSheet(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	const sunday = world.OtherDates + "code=sick&first=2026-11-29&text=demam"

	refused := mother.Post(world.AnisReport, sunday, http.StatusBadRequest, "There is no school on these days.")
	world.WantParts(t, refused, `value="demam"`, `value="2026-11-29"`)
	world.WantParts(t, string(s.Form(world.AniID, "/history", sunday, http.StatusBadRequest).Bytes),
		`id="wrong-school_day"`)
	s.WantCount("notes", 0) // Only a stored request is confirmed by a message.

	mother.Post(world.AnisReport, sunday+"&last=2026-11-30", http.StatusOK)
	s.WantCount("notes", 1)
}

func TestOtherDatesBeginOnTheDayOfThePage(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for day, first := range map[string]string{"2026-11-18": "2026-11-18", "2026-11-01": world.Monday} {
		world.WantParts(t, s.Page(world.TeacherID, "/people/3/days/"+day+"?leave=sick"),
			`type="date" value="`+first+`"`)
	}

	reversed := world.OtherDates + "code=sick&first=" + world.Monday + "&last=2026-11-18"
	refused := s.Form(world.TeacherID, world.AnisMonday+"/notes", reversed, http.StatusBadRequest)
	world.WantParts(t, string(refused.Bytes), `id="wrong-last"`, "sebelum")
}

func TestActingTeacherIsRefusedInsideTheSheet(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Want(s.NameBayu(world.AdminID, `"first":"`+world.Jan12+`","last":"`+world.Jan14+`","runs_class":true`),
		http.StatusCreated, "")
	const day = "/people/3/days/" + world.Jan13

	world.WantParts(t, s.Page(world.TheSubstitute, day+"?leave=sick"), `min="`+world.Jan12+`"`)
	world.WantAbsent(t, s.Page(world.TheSubstitute, "/people/3/days/2027-01-11"), "?leave=sick")

	letter := world.OtherDates + "code=sick&first=2027-01-11&last=" + world.Jan13 + "&text=demam"
	refused := string(s.Form(world.TheSubstitute, day+"/notes", letter, http.StatusForbidden).Bytes)
	world.WantParts(t, refused, "leavesheet", `value="2027-01-11"`, `value="demam"`, "data-photo")
}

func TestClosedMonthRefusesATeacherInsideTheSheetButNoGuardian(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.CloseNovember()
	const letter = world.OtherDates + "code=sick&first=2026-11-30&last=2026-12-01&text=demam"

	refused := string(s.Form(world.TeacherID, "/people/3/days/2026-12-01/notes", letter, http.StatusForbidden).Bytes)
	world.WantParts(t, refused, "leavesheet", "ditutup", `value="2026-11-30"`, `value="demam"`)
	s.WantCount("notes", 0)

	mother.Post(world.AnisReport, letter, http.StatusOK)
	s.WantCount("notes", 1)
}

func TestGuardianReachesTheTeacherFromAnAbsenceAndALateness(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.CheckInAt("07:40", world.AniID, "in")
	s.CallRolls(1, "2026-11-19", "2026-11-19", world.AniID)
	const object = world.AnisPage + "?date=" + world.Monday
	world.WantParts(t, mother.Open("/family", http.StatusOK, "Is an A or a T wrong?"), `href="`+object+`#object"`)

	// The school has entered no phone number, and the links contain none.
	page := mother.Open(object, http.StatusOK, "Tell Guru.")
	var messages []string
	for _, match := range regexp.MustCompile(`href="https://wa\.me/\?text=([^"]+)"`).FindAllStringSubmatch(page, -1) {
		text, err := url.PathUnescape(html.UnescapeString(match[1]))
		if err != nil {
			t.Fatal(err)
		}
		messages = append(messages, text)
	}
	world.WantParts(t, strings.Join(messages, "\n"),
		"Ani is recorded as “Late” on Monday, 23 November 2026",
		"Ani is recorded as “Absent” on Thursday, 19 November 2026")
}

package http_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster"
)

var confirmationPattern = regexp.MustCompile(`name="confirmed" value="([^"]+)"`)

// overlapAnswer returns the field that answers a sheet's question about days that already have leave.
func overlapAnswer(t *testing.T, page string) string {
	t.Helper()
	match := confirmationPattern.FindStringSubmatch(page)
	if match == nil {
		t.Fatalf("no question in %s", wordsOf(page))
	}
	return "&confirmed=" + match[1]
}

func TestOneSendingOverADayOffIsOneRequestWithOnePhoto(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	const saturday, nextMonday = "2026-11-28", "2026-11-30"
	s.setClock(saturday, "06:00")
	wantTiles(t, mother.open(anisReport, http.StatusOK), "[11-28] 11-30")

	sent := mother.post(anisReport, tiles("sick", saturday, nextMonday), http.StatusOK, "28 Nov 2026 – 30 Nov 2026")
	wantParts(t, sent, `href="`+mothersPhoto+`"`)
	mother.upload(photoForm(letterFile(t)), http.StatusOK)
	wantAbsent(t, mother.open("/family", http.StatusOK), "Add a photo")
	s.wantCount("notes", 1)

	approved := s.must(teacherID, "PATCH /notes/1", `{"state":"approved"}`)
	wantAbsent(t, string(approved.body), "gaps")
	s.setClock(nextMonday, "09:00")
	s.wantAni(saturday, "sick")
	s.wantAni(nextMonday, "sick")

	s.form(teacherID, "/history", tiles("sick", nextMonday, "2026-12-02"), http.StatusSeeOther)
	s.wantCount("notes", 2)
}

func TestSkippedSchoolDayIsLeftOutEverywhere(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	const wednesday, thursday = "2026-11-25", "2026-11-26"
	const saturday = "2026-11-28"
	sent := mother.post(anisReport, tiles("sick", monday, tuesday, thursday, saturday), http.StatusOK)
	wantParts(t, sent, `href="`+mothersPhoto+`"`)

	stored := s.must(teacherID, "GET /notes/1", "")
	wantParts(t, string(stored.body), `"gaps":[{"first":"2026-11-25","last":"2026-11-25"}`)
	s.wantCount("notes?date="+tuesday, 1)
	s.wantCount("notes?date="+wednesday, 0)
	s.wantWords(teacherID, "/", "24 Nov 2026, 26 Nov 2026, 28 Nov 2026")
	s.form(teacherID, "/history", tiles("sick", tuesday, thursday), http.StatusSeeOther)
	s.wantWords(adminID, "/reviews", "Tuesday, 24 November 2026; Thursday, 26 November 2026")

	s.press(teacherID, "/", "approved")
	mother.open("/family", http.StatusOK, "Withdraw 24 Nov 2026, 26 Nov 2026, 28 Nov 2026")
	mother.post(anisPage+"/withdraw", "delete=1", http.StatusOK)
	wantAbsent(t, string(s.must(teacherID, "GET /notes/1", "").body), "gaps")

	// The illness lasts longer after all.
	s.must(teacherID, "PATCH /notes/1", `{"last":"`+wednesday+`"}`)
	s.setClock(wednesday, "09:00")
	s.wantAni(wednesday, "sick")
}

func TestShortenedNoteIncludesTheDaysThatItGains(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.callRolls(1, "2026-11-17", "2026-11-19", aniID)
	s.form(teacherID, anisMonday+"/notes", tiles("sick", "2026-11-17", "2026-11-19"), http.StatusSeeOther)

	for range 2 { // The second request is a retry.
		shortened := s.send(teacherID, "PATCH /notes/1", `{"last":"2026-11-17"}`, "Idempotency-Key", key1)
		s.want(shortened, http.StatusOK, "")
	}
	s.must(teacherID, "PATCH /notes/1", `{"last":"2026-11-18"}`)
	s.wantAni("2026-11-18", "sick")
	s.wantAni("2026-11-19", "absent")
}

func TestSheetSaysWhichDaysItCanSaveDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrUpgrading })
	const advice = "tick only school days that follow each other"
	refused := mother.post(anisReport, tiles("sick", monday, "2026-11-25"), http.StatusServiceUnavailable, advice)
	wantTiles(t, refused, "[11-23] 11-24 [11-25]")
}

func TestSheetShowsCoveredDaysAndOffersTheNext(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","last":"2026-11-24","code":"sick"}`)
	const covered = "Already entered: Sick"

	wantTiles(t, mother.open(anisReport, http.StatusOK, covered, "24 Nov 2026 (approved)"), "[11-25] 11-26")
	s.wantWords(teacherID, anisMonday+"?leave=excused", covered)
	wantTiles(t, s.page(teacherID, anisMonday+"?leave=excused"), "11-25 11-26")

	// A pupil may be reported sick for a class trip. A request that no guardian has sent is not disclosed.
	s.must(adminID, "POST /note-batches", `{"user_ids":[3],"first":"2026-11-25","code":"on_duty"}`)
	s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-26","code":"sick","state":"requested"}`)
	wantTiles(t, mother.open(anisReport, http.StatusOK), "[11-25] 11-26")
}

func TestGuardianIsAskedBeforeASecondRequestForADay(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	mother.post(anisReport, tiles("sick", monday), http.StatusOK, "Reported sick")

	leave := tiles("excused", monday) + "&text=wedding"
	asked := mother.post(anisReport, leave, http.StatusOK, "Not saved yet", "23 Nov 2026 (awaiting a decision)")
	wantParts(t, asked, `value="wedding"`)
	s.wantCount("notes", 1)

	mother.post(anisReport, leave+overlapAnswer(t, asked), http.StatusOK, "Leave requested")
	s.wantCount("notes", 2)

	// The approved note counts, and not the request that still waits.
	s.must(teacherID, "PATCH /notes/1", `{"state":"approved"}`)
	home := mother.open("/family", http.StatusOK)
	wantParts(t, home, `class="chip sick"`)
	wantAbsent(t, home, "Leave requested")
}

func TestTeacherIsAskedBeforeTheSameNoteIsSavedTwice(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const path = anisMonday + "/notes"
	s.form(teacherID, path, tiles("sick", monday, tuesday), http.StatusSeeOther)

	answer := overlapAnswer(t, string(s.form(teacherID, path, tiles("sick", monday), http.StatusOK).body))
	s.form(teacherID, path, tiles("sick", tuesday)+answer, http.StatusOK) // The answer was about another day.
	s.wantCount("notes", 1)
	s.form(teacherID, path, tiles("sick", monday)+answer, http.StatusSeeOther)
	s.wantCount("notes", 2)

	seq := s.must(teacherID, "GET /notes/2", "").at("seq")
	undo := url.Values{"state": {"withdrawn"}, "seq": {fmt.Sprint(seq)}, "back": {anisMonday}}
	undone := s.form(teacherID, "/notes/2", undo.Encode(), http.StatusSeeOther)
	s.wantWords(teacherID, undone.Header.Get("Location"), "This entry is withdrawn.", "!The leave is withdrawn")
	s.wantAni(monday, "sick")
}

func TestLeaveForOtherHoursOfADayNeedsNoAnswer(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const path = anisMonday + "/notes"
	s.form(teacherID, path, tiles("excused", tuesday)+"&until=09:00", http.StatusSeeOther)
	s.form(teacherID, path, tiles("excused", tuesday)+"&from=09:00&until=10:00", http.StatusSeeOther)
	s.form(teacherID, path, tiles("excused", tuesday)+"&from=09:30", http.StatusOK)
	s.form(teacherID, path, tiles("sick", tuesday), http.StatusSeeOther)
	s.wantCount("notes", 3)
}

func TestRequestWithoutASchoolDayIsRefusedInsideTheSheet(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	const sunday = otherDates + "code=sick&first=2026-11-29&text=demam"

	refused := mother.post(anisReport, sunday, http.StatusBadRequest, "There is no school on these days.")
	wantParts(t, refused, `value="demam"`, `value="2026-11-29"`)
	wantParts(t, string(s.form(aniID, "/history", sunday, http.StatusBadRequest).body), `id="wrong-school_day"`)
	s.wantCount("notes", 0) // Only a stored request is confirmed by a message.

	mother.post(anisReport, sunday+"&last=2026-11-30", http.StatusOK)
	s.wantCount("notes", 1)
}

func TestOtherDatesBeginOnTheDayOfThePage(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for day, first := range map[string]string{"2026-11-18": "2026-11-18", "2026-11-01": monday} {
		wantParts(t, s.page(teacherID, "/people/3/days/"+day+"?leave=sick"), `type="date" value="`+first+`"`)
	}

	reversed := otherDates + "code=sick&first=" + monday + "&last=2026-11-18"
	refused := s.form(teacherID, anisMonday+"/notes", reversed, http.StatusBadRequest)
	wantParts(t, string(refused.body), `id="wrong-last"`, "sebelum")
}

func TestActingTeacherIsRefusedInsideTheSheet(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.want(s.nameBayu(adminID, `"first":"`+jan12+`","last":"`+jan14+`","runs_class":true`), http.StatusCreated, "")
	const day = "/people/3/days/" + jan13

	wantParts(t, s.page(theSubstitute, day+"?leave=sick"), `min="`+jan12+`"`)
	wantAbsent(t, s.page(theSubstitute, "/people/3/days/2027-01-11"), "?leave=sick")

	letter := otherDates + "code=sick&first=2027-01-11&last=" + jan13 + "&text=demam"
	refused := string(s.form(theSubstitute, day+"/notes", letter, http.StatusForbidden).body)
	wantParts(t, refused, "leavesheet", `value="2027-01-11"`, `value="demam"`, "data-photo")
}

func TestClosedMonthRefusesATeacherInsideTheSheetButNoGuardian(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.closeNovember()
	const letter = otherDates + "code=sick&first=2026-11-30&last=2026-12-01&text=demam"

	refused := string(s.form(teacherID, "/people/3/days/2026-12-01/notes", letter, http.StatusForbidden).body)
	wantParts(t, refused, "leavesheet", "ditutup", `value="2026-11-30"`, `value="demam"`)
	s.wantCount("notes", 0)

	mother.post(anisReport, letter, http.StatusOK)
	s.wantCount("notes", 1)
}

func TestGuardianReachesTheTeacherFromAnAbsenceAndALateness(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.checkInAt("07:40", aniID, "in")
	s.callRolls(1, "2026-11-19", "2026-11-19", aniID)
	const object = anisPage + "?date=" + monday
	wantParts(t, mother.open("/family", http.StatusOK, "Is an A or a T wrong?"), `href="`+object+`#object"`)

	// The school has entered no phone number, and the links contain none.
	page := mother.open(object, http.StatusOK, "Tell Guru.")
	var messages []string
	for _, match := range regexp.MustCompile(`href="https://wa\.me/\?text=([^"]+)"`).FindAllStringSubmatch(page, -1) {
		text, err := url.PathUnescape(html.UnescapeString(match[1]))
		if err != nil {
			t.Fatal(err)
		}
		messages = append(messages, text)
	}
	wantParts(t, strings.Join(messages, "\n"),
		"Ani is recorded as “Late” on Monday, 23 November 2026",
		"Ani is recorded as “Absent” on Thursday, 19 November 2026")
}

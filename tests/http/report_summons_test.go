package http_test

import (
	"net/http"
	"strings"
	"testing"
)

const budisSummons = "/people/4/summons?"

func TestSummonsPrintsWhatItsFormShows(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)

	// Print submits the form, and the browser's own Print cannot put an outdated preview on paper.
	form := s.page(adminID, budisSummons)
	wantParts(t, between(t, form, `action="/people/4/summons"`, "</form>"), `<button class="main" name="print"`)
	wantParts(t, form, `<article class="paper summons on-screen"`)
	wantAbsent(t, form, "data-print", "data-autoprint")

	const printed = budisSummons + "letter_number=421/9&meeting_day=2026-12-04&meeting_time=10:15&print=true"
	letter := s.page(adminID, printed)
	wantParts(t, wordsOf(letter), "Number 421/9", "Friday, 4 December 2026 Time 10:15")
	wantParts(t, letter, `<article class="paper summons"`, "data-autoprint")
	wantAbsent(t, letter, `name="letter_number"`)
	form = s.page(adminID, s.addressBehind(adminID, printed, "Change the letter"))
	wantParts(t, form, `value="421/9"`, `value="10:15"`)
}

func TestSummonsListsTheLateDaysBesideAnAbsence(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)
	s.correctInNovember(4, 11, "absent")
	s.correctInNovember(4, 12, "excused")
	s.wantWords(adminID, budisSummons,
		"Absent on 11 November 2026 Excused on 12 November 2026 Late on 3, 5, 10 November 2026")
}

func TestSummonsAsksAboutAMeetingOnADayWithoutSchool(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)
	const sunday = budisSummons + "print=true&meeting_day=2026-12-06"

	for _, path := range []string{sunday, sunday + "&day_off=2026-12-13"} {
		page := s.page(adminID, path)
		wantParts(t, page, "There is no school on Sunday, 6 December 2026.", `name="day_off" value="2026-12-06"`)
		wantAbsent(t, page, "<article", "data-autoprint")
	}
	s.wantWords(adminID, sunday+"&day_off=2026-12-06", "Day Sunday, 6 December 2026")
}

func TestSummonsRefusesWhatItWouldHaveToChange(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)
	for query, field := range map[string]string{
		"meeting_day=2026-12-01&meeting_time=07:09": "meeting_time",
		"meeting_day=2026-12-02&meeting_time=":      "meeting_time",
		"meeting_day=":                              "meeting_day",
		"meeting_day=2062-12-02":                    "meeting_day",
		"from=2027-03-01&to=2027-03-31":             "from",
		"meeting_day=2026-12-02&to=2026-12-31":      "to",
	} {
		typed := query[strings.LastIndex(query, "=")+1:]
		page := s.wantPage(s.get(adminID, budisSummons+"print=true&"+query), http.StatusBadRequest,
			`id="wrong-`+field+`"`, typed)
		wantAbsent(t, page, "<article", "data-autoprint")
	}
	wantParts(t, string(s.get(adminID, budisSummons+"from=2027-03-01").body), `id="future"`)

	s.wantWords(adminID, budisSummons+"meeting_day=2026-12-01&meeting_time=07:10",
		"Tuesday, 1 December 2026 Time 07:10")
	// A link to the whole semester opens the form with the days that the letter has.
	wantParts(t, s.page(adminID, budisSummons+"from=2026-07-01&to=2026-12-31"),
		`name="to" type="date" value="2026-12-01"`)
}

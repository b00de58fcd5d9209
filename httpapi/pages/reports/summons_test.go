package reports_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

const budisSummons = "/people/4/summons?"

func TestSummonsPrintsWhatItsFormShows(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)

	// Print submits the form, and the browser's own Print cannot put an outdated preview on paper.
	form := s.Page(world.AdminID, budisSummons)
	world.WantParts(t, world.Between(t, form, `action="/people/4/summons"`, "</form>"),
		`<button class="main" name="print"`)
	world.WantParts(t, form, `<article class="paper summons on-screen"`)
	world.WantAbsent(t, form, "data-print", "data-autoprint")

	const printed = budisSummons + "letter_number=421/9&meeting_day=2026-12-04&meeting_time=10:15&print=true"
	letter := s.Page(world.AdminID, printed)
	world.WantParts(t, world.WordsOf(letter), "Number 421/9", "Friday, 4 December 2026 Time 10:15")
	world.WantParts(t, letter, `<article class="paper summons"`, "data-autoprint")
	world.WantAbsent(t, letter, `name="letter_number"`)
	form = s.Page(world.AdminID, addressBehind(s, world.AdminID, printed, "Change the letter"))
	world.WantParts(t, form, `value="421/9"`, `value="10:15"`)
}

func TestSummonsListsTheLateDaysBesideAnAbsence(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)
	correctInNovember(s, 4, 11, "absent")
	correctInNovember(s, 4, 12, "excused")
	s.WantWords(world.AdminID, budisSummons,
		"Absent on 11 November 2026 Excused on 12 November 2026 Late on 3, 5, 10 November 2026")
}

func TestSummonsAsksAboutAMeetingOnADayWithoutSchool(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)
	const sunday = budisSummons + "print=true&meeting_day=2026-12-06"

	for _, path := range []string{sunday, sunday + "&day_off=2026-12-13"} {
		page := s.Page(world.AdminID, path)
		world.WantParts(t, page, "There is no school on Sunday, 6 December 2026.", `name="day_off" value="2026-12-06"`)
		world.WantAbsent(t, page, "<article", "data-autoprint")
	}
	s.WantWords(world.AdminID, sunday+"&day_off=2026-12-06", "Day Sunday, 6 December 2026")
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
		page := s.WantPage(s.Get(world.AdminID, budisSummons+"print=true&"+query), http.StatusBadRequest,
			`id="wrong-`+field+`"`, typed)
		world.WantAbsent(t, page, "<article", "data-autoprint")
	}
	world.WantParts(t, string(s.Get(world.AdminID, budisSummons+"from=2027-03-01").Bytes), `id="future"`)

	s.WantWords(world.AdminID, budisSummons+"meeting_day=2026-12-01&meeting_time=07:10",
		"Tuesday, 1 December 2026 Time 07:10")
	// A link to the whole semester opens the form with the days that the letter has.
	world.WantParts(t, s.Page(world.AdminID, budisSummons+"from=2026-07-01&to=2026-12-31"),
		`name="to" type="date" value="2026-12-01"`)
}

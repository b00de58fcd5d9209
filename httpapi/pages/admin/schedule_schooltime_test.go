package admin_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// timeCard returns the markup of a card of the page of the school's time, in English.
func timeCard(s world.School, id, query string) string {
	s.T.Helper()
	_, card, found := strings.Cut(s.Page(world.AdminID, "/admin/time"+query), `<section class="card" id="`+id+`">`)
	if !found {
		s.T.Fatalf("the page has no card %s", id)
	}
	card, _, _ = strings.Cut(card, "</section>")
	return card
}

func TestSchoolTimeReadsTrulyForEachKindOfWeek(t *testing.T) {
	t.Parallel()
	day := func(start, end string) string { return fmt.Sprintf(`[{"start":%q,"end":%q}]`, start, end) }
	week := func(days ...string) string { return strings.Join(days, ",") + strings.Repeat(",[]", 7-len(days)) }
	usual, night := day("07:00", "14:00"), day("22:00", "06:00")
	const tiles = "Start 07:00 Late from 07:11 Absent from 08:00 End 14:00 "

	s := world.NewSchool(t)
	for week, want := range map[string]string{
		week(usual, usual, usual, usual, day("07:00", "11:20")): tiles + "Monday–Friday. Friday until 11:20. In effect",
		week(day("06:30", "14:00"), usual, usual, "[]", usual, usual): tiles +
			"Monday–Wednesday, Friday–Saturday. Monday 06:30–14:00 · late from 06:41 · absent from 07:30. In effect",
		week(world.SplitDay, world.SplitDay,
			day("07:00", "12:00")): "Session 2 Start 13:00 Late from 13:11 Absent from 14:00 " +
			"End 17:00 Monday–Wednesday. Wednesday 07:00–12:00 · late",
		week(night, night): "Absent from 23:00 End, next day 06:00 Monday–Tuesday. In effect since 23 Nov 2026.",
		week(`[{"start":"07:00","end":"14:00","tolerance":90}]`): "On time until 08:30 Absent from 08:00",
		week("[]"): "No school on any day.",
	} {
		s.Must(world.AdminID, "PATCH /schedules/1", fmt.Sprintf(`{"since":%q,"week":[%s]}`, world.Monday, week))
		world.WantParts(t, world.WordsOf(timeCard(s, "hours", "")), want)
	}
}

func TestSchoolTimeInventsNothingForASchoolWithoutHours(t *testing.T) {
	t.Parallel()
	s := world.School{World: world.New(t)}
	s.Clock.Freeze()
	world.WantParts(t, timeCard(s, "hours", ""), "There are no school hours yet")
	world.WantParts(t, timeCard(s, "bells", ""), "None yet")
	world.WantParts(t, timeCard(s, "others", ""), "Everyone follows")
	world.WantAbsent(t, timeCard(s, "days", ""), texttest.English(t, "code.no_school"))

	s.Form(world.AdminID, "/admin/schedule", strings.Replace(world.WeekForm, world.Monday, world.Friday, 1),
		http.StatusSeeOther)
	hours := world.WordsOf(timeCard(s, "hours", ""))
	world.WantParts(t, hours, "No school hours apply today. From 27 Nov 2026 Monday–Tuesday 06:30–14:15")
	world.WantAbsent(t, hours, texttest.English(t, "hourfield.start"), texttest.Phrase(t, "time.since", "In effect"))
}

func TestSchoolTimeAnnouncesEachLaterChangeOfTheSite(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	// It changes nothing.
	s.Must(world.AdminID, "PATCH /schedules/1", `{`+world.WeekFrom("2026-11-09", world.UsualDay)+`}`)
	s.Must(world.AdminID, "POST /schedules", `{"name":"Ujian",`+world.WeekFrom("2026-11-01", world.SplitDay)+`}`)
	s.Must(world.AdminID, "POST /assignments",
		`{"to":"site","schedule_id":2,"since":"2026-12-07","until":"2026-12-14"}`)
	s.AssignHours(`"group_id":1`, "13:00", "17:30")
	hours := world.WordsOf(timeCard(s, "hours", ""))
	world.WantParts(t, hours,
		"In effect since 1 Nov 2026. From 7 Dec 2026 Monday 07:00–12:00", "From 14 Dec 2026 Monday–Thursday")
	world.WantAbsent(t, hours, "9 Nov", "17:30", texttest.Phrase(t, "time.today", "Today"))

	s.Form(world.AdminID, "/admin/calendar", "name=Banjir&kind=off&first="+world.Monday, http.StatusSeeOther)
	world.WantParts(t, timeCard(s, "hours", ""), `class="alert">There is no school today`)
}

func TestSchoolTimeGroupsThoseWithTheSameHours(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, owner := range []string{`"group_id":1`, `"group_id":2`, `"user_id":2`, `"user_id":4`} {
		s.AssignHours(owner, "13:00", "17:30")
	}
	s.AssignHours(`"user_id":5`, "22:00", "30:00")
	card := timeCard(s, "others", "")
	world.WantParts(t, world.WordsOf(card),
		"X-1, X-2, Budi and 1 more Monday–Sunday 13:00–17:30 X-1 X-2 Budi Guru", "Citra Monday–Sunday 22:00–06:00")
	world.WantParts(t, card, `href="/admin/hours/own?user_id=2"`, `href="/admin/hours/own?user_id=5"`)

	s.Form(world.AdminID, world.ClassHours, "usual_from="+world.Friday, http.StatusSeeOther)
	world.WantParts(t, world.WordsOf(timeCard(s, "others", "")),
		"X-1 Monday–Sunday 13:00–17:30 From 27 Nov 2026: the usual hours", "X-2, Budi, Guru Monday")
}

func TestSchoolTimeDrawsTheBellsOfEachDay(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const plan = "bell_start=07:00&bell_minutes=45&bell_count=2&after_0=1&break_0=15&pick.0=on&pick.7=on"
	s.WantDone(s.PostForm(world.AdminID, "/admin/bells", plan), "/admin/time", "bells_saved")
	card := timeCard(s, "bells", "")
	world.WantParts(t, card, `aria-label="Period 1: 07:00–07:45. Period 2: 08:00–08:45. "`,
		`<svg x="50.0%" width="37.5%">`)
	world.WantParts(t, world.WordsOf(card), "Monday 07:00–08:45", "Saturday no lessons Special hours 07:00–08:45")
	world.WantAbsent(t, card, texttest.English(t, "weekday.6"), "style=")
}

func TestFirstBellTimesAreProposedForTheSchoolDays(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const day = `[{"start":"07:00","end":"14:00"}]`
	week := strings.Repeat(day+",", 4) + "[]," + day + "," + day
	s.Must(world.AdminID, "PATCH /schedules/1", fmt.Sprintf(`{"since":%q,"week":[%s]}`, world.Tuesday, week))
	var ticked string
	tickedDay := regexp.MustCompile(`name="pick\.(\d)"[^>]* checked`)
	for _, m := range tickedDay.FindAllStringSubmatch(s.Page(world.AdminID, "/admin/bells"), -1) {
		ticked += m[1]
	}
	if ticked != "012356" {
		t.Errorf("ticked days %q, want all except Friday (4)", ticked)
	}
}

func TestSchoolTimeMarksTheDaysAsTheyAreEvaluated(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, entry := range []string{
		`"name":"Lalu","first":"2026-11-10","kind":"off"`,
		`"name":"Pilkada","first":"2026-12-02","kind":"off"`,
		`"name":"Ujian","first":"2026-11-30","last":"2026-12-07","kind":"hours","keep_days_off":true,` +
			`"sessions":[{"start":"08:00","end":"11:00"}]`,
		`"name":"Wisata","first":"2026-12-09","kind":"off","groups":[1]`,
		`"name":"Imlek","first":"2027-02-06","kind":"off"`,
	} {
		s.Must(world.AdminID, "POST /special-days", "{"+entry+"}")
	}

	card := timeCard(s, "days", "?month=2026-12")
	var cells []string
	for _, cell := range regexp.MustCompile(`<td class="([^"]*)"`).FindAllStringSubmatch(card, 9) {
		cells = append(cells, cell[1])
	}
	if got, want := strings.Join(cells, ","), "warn,bad,warn,warn,warn,plain,warn,, some"; got != want {
		t.Errorf("1 to 9 December are %q, want %q", got, want)
	}
	world.WantOrder(t, "the calendar", card,
		"Ujian", "Pilkada", "Wisata", "After December 2026 (1)", "Imlek", "Before December 2026 (1)", "Lalu")
	world.WantParts(t, card, "month=2026-11#days", "month=2027-01#days", "only X-1")

	deleted := s.PostForm(world.AdminID, "/admin/calendar/delete?month=2026-12", "delete=1&past_since=2026-11-10")
	world.WantParts(t, s.WantDone(deleted, "/admin/time", "calendar_deleted"), `id="month">Desember 2026`)
	added := s.PostForm(world.AdminID, "/admin/calendar", "name=Nyepi&kind=off&first=2027-03-09")
	world.WantParts(t, s.WantDone(added, "/admin/time", "calendar_saved"), `id="month">Maret 2027`)
	for _, month := range []string{"2026-13", "0026-11", "besok"} {
		s.WantPage(s.Get(world.AdminID, "/admin/time?month="+month), http.StatusBadRequest)
	}
}

func TestCalendarLeadsToItsSectionOfSchoolTime(t *testing.T) {
	t.Parallel()
	const want = "/admin/time?did=days_imported#days"
	if got := world.NewSchool(t).Get(world.AdminID, "/admin/calendar?did=days_imported").
		Header.Get("Location"); got != want {
		t.Errorf("the calendar leads to %q, want %q", got, want)
	}
}

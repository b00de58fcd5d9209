package overview_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestAddressOpensTheFirstTab(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.WantParts(t, s.Page(world.AniID, "/"), `class="checkin"`)
	world.WantAbsent(t, s.Page(world.TeacherID, "/"), `class="checkin"`)

	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	for who, want := range map[int]string{world.AdminID: "/admin", world.TeacherID: "/dashboard"} {
		r := s.Get(who, "/?lang=en")
		if r.StatusCode != http.StatusSeeOther || r.Header.Get("Location") != want {
			t.Errorf("user %d: %d to %q, want %s", who, r.StatusCode, r.Header.Get("Location"), want)
		}
		if !strings.Contains(r.Header.Get("Set-Cookie"), "hadir_lang=en") {
			t.Errorf("user %d has lost the choice of the language", who)
		}
	}
}

func TestLocationIsAskedForOnlyWithAnArea(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.WantAbsent(t, s.Page(world.AniID, "/"), "data-locate")

	s.Must(world.AdminID, "POST /places", world.Campus)
	world.WantParts(t, s.Page(world.AniID, "/"), "data-locate")
}

func TestHeaderOffersTheCheckInUntilTheTeacherHasCome(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "06:40")
	s.WantWords(world.TeacherID, "/", "Good morning, Guru", "I'm here",
		"!"+texttest.Phrase(t, "agenda.came", "You arrived"))

	s.Must(world.TeacherID, "POST /checkins", `{"type":"in"}`)
	s.WantWords(world.TeacherID, "/agenda/own", "You arrived at 06:40", "!"+texttest.English(t, "tap.in"),
		"!"+texttest.English(t, "tap.out"))

	s.SetClock(world.Tuesday, "15:00")
	s.WantWords(world.TeacherID, "/", "Good afternoon, Guru", "You arrived at 06:40 I'm leaving")
	s.Must(world.TeacherID, "POST /checkins", `{"type":"out"}`)
	s.WantWords(world.TeacherID, "/", "You left at 15:00", "!"+texttest.English(t, "tap.out"),
		"!"+texttest.English(t, "tap.in"))
}

func TestTeachersFirstPageHasOnlyTheMissingPupils(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "06:50")
	s.CallRolls(1, "2026-11-02", world.Monday)
	s.Must(world.AniID, "POST /checkins", `{"type":"in"}`)
	s.WantWords(world.TeacherID, "/", "X-1 · 1 of 2 here", "Budi previously absent 19 days in a row", "!Ani", "!Citra")

	// A wrong tap can be undone for a quarter of an hour.
	s.Press(world.TeacherID, "/", "sick")
	s.WantWords(world.TeacherID, "/agenda/board", "Budi Sick", "Undo")
	s.SetClock(world.Tuesday, "07:06")
	s.WantWords(world.TeacherID, "/", "1 sick", "!Budi")
}

func TestPupilWithARequestHasOneRowOnTheFirstPage(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "06:50")
	s.Must(world.BudiID, "POST /notes", `{"first":"`+world.Tuesday+`","code":"sick","text":"demam"}`)

	words := world.WordsOf(s.Page(world.TeacherID, "/"))
	world.WantParts(t, words, "Waiting for you", "demam Approve")
	if n := strings.Count(words, "Budi"); n != 1 {
		t.Errorf("Budi is named %d times: %s", n, words)
	}
}

func TestTeacherWithoutAClassHasACalmFirstPage(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Node.SetUp(t, attendance.PutGroup{GroupID: 1, RemoveTeachers: []uint64{world.TeacherID}})
	s.SetClock(world.Tuesday, "08:30")
	s.WantWords(world.TeacherID, "/", "Nothing is waiting for you.", "!Ani", "!"+texttest.English(t, "agenda.school"))
}

func TestFrontDeskBeginsWithALatePupilAlsoAnHourLater(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"front_desk","first":"`+world.Tuesday+`"}`)
	s.SetClock(world.Tuesday, "07:30")
	s.Must(world.CitraID, "POST /checkins", `{"type":"in"}`)
	s.SetClock(world.Tuesday, "08:30")

	world.WantParts(t, s.Page(world.TeacherID, "/"), `id="desk-5"`)
	world.WantAbsent(t, s.Page(world.TeacherID, "/desk"), `id="late-folded"`, `id="leave"`, `id="actions"`)
	s.WantWords(world.TeacherID, "/desk", "Citra", "! 0 ")
}

func TestDayOlderThanAWeekSaysWhomToAsk(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock("2026-12-02", "08:00")
	const ask = `id="too-old"`
	world.WantParts(t, s.Page(world.TeacherID, "/people/3/days/2026-11-24"), ask)
	world.WantAbsent(t, s.Page(world.TeacherID, "/people/3/days/2026-11-25"), ask)
	world.WantAbsent(t, s.Page(world.AdminID, "/people/3/days/2026-11-24"), ask)
}

func TestPupilsWhoOnlyCheckInAreNotMarked(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "06:50")
	s.Must(world.AniID, "POST /checkins", `{"type":"in"}`)
	s.SetClock("2026-11-25", "06:00")
	const day = "/people/3/days/" + world.Tuesday
	s.WantWords(world.TeacherID, day, "no check-out")

	s.Node.SetUp(s.T, settings.CheckOut.Put(false))
	s.WantWords(world.TeacherID, day, "!"+texttest.English(t, "flag.no_check_out"))
	s.WantWords(world.AniID, "/", "!"+texttest.English(t, "tap.out"))
	s.WantWords(world.TeacherID, "/check-in", "I'm leaving")
	world.WantParts(t, s.Page(world.AdminID, "/admin/data"), `href="/admin/people"`)

	s.Node.SetUp(s.T, settings.CheckOut.Put(true))
	s.WantWords(world.TeacherID, day, "no check-out")
}

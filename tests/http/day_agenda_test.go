package http_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestAddressOpensTheFirstTab(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	wantParts(t, s.page(aniID, "/"), `class="checkin"`)
	wantAbsent(t, s.page(teacherID, "/"), `class="checkin"`)

	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	for who, want := range map[int]string{adminID: "/admin", teacherID: "/dashboard"} {
		r := s.get(who, "/?lang=en")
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
	s := newSchool(t)
	wantAbsent(t, s.page(aniID, "/"), "data-locate")

	s.must(adminID, "POST /places", campus)
	wantParts(t, s.page(aniID, "/"), "data-locate")
}

func TestHeaderOffersTheCheckInUntilTheTeacherHasCome(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "06:40")
	s.wantWords(teacherID, "/", "Good morning, Guru", "I'm here", "!"+texttest.Phrase(t, "agenda.came", "You arrived"))

	s.must(teacherID, "POST /checkins", `{"type":"in"}`)
	s.wantWords(teacherID, "/agenda/own", "You arrived at 06:40", "!"+texttest.English(t, "tap.in"),
		"!"+texttest.English(t, "tap.out"))

	s.setClock(tuesday, "15:00")
	s.wantWords(teacherID, "/", "Good afternoon, Guru", "You arrived at 06:40 I'm leaving")
	s.must(teacherID, "POST /checkins", `{"type":"out"}`)
	s.wantWords(teacherID, "/", "You left at 15:00", "!"+texttest.English(t, "tap.out"),
		"!"+texttest.English(t, "tap.in"))
}

func TestTeachersFirstPageHasOnlyTheMissingPupils(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "06:50")
	s.callRolls(1, "2026-11-02", monday)
	s.must(aniID, "POST /checkins", `{"type":"in"}`)
	s.wantWords(teacherID, "/", "X-1 · 1 of 2 here", "Budi previously absent 19 days in a row", "!Ani", "!Citra")

	// A wrong tap can be undone for a quarter of an hour.
	s.press(teacherID, "/", "sick")
	s.wantWords(teacherID, "/agenda/board", "Budi Sick", "Undo")
	s.setClock(tuesday, "07:06")
	s.wantWords(teacherID, "/", "1 sick", "!Budi")
}

func TestPupilWithARequestHasOneRowOnTheFirstPage(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "06:50")
	s.must(budiID, "POST /notes", `{"first":"`+tuesday+`","code":"sick","text":"demam"}`)

	words := wordsOf(s.page(teacherID, "/"))
	wantParts(t, words, "Waiting for you", "demam Approve")
	if n := strings.Count(words, "Budi"); n != 1 {
		t.Errorf("Budi is named %d times: %s", n, words)
	}
}

func TestTeacherWithoutAClassHasACalmFirstPage(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.node.setUp(t, attendance.PutGroup{GroupID: 1, RemoveTeachers: []uint64{teacherID}})
	s.setClock(tuesday, "08:30")
	s.wantWords(teacherID, "/", "Nothing is waiting for you.", "!Ani", "!"+texttest.English(t, "agenda.school"))
}

func TestFrontDeskBeginsWithALatePupilAlsoAnHourLater(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"front_desk","first":"`+tuesday+`"}`)
	s.setClock(tuesday, "07:30")
	s.must(citraID, "POST /checkins", `{"type":"in"}`)
	s.setClock(tuesday, "08:30")

	wantParts(t, s.page(teacherID, "/"), `id="desk-5"`)
	wantAbsent(t, s.page(teacherID, "/desk"), `id="late-folded"`, `id="leave"`, `id="actions"`)
	s.wantWords(teacherID, "/desk", "Citra", "! 0 ")
}

func TestDayOlderThanAWeekSaysWhomToAsk(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock("2026-12-02", "08:00")
	const ask = `id="too-old"`
	wantParts(t, s.page(teacherID, "/people/3/days/2026-11-24"), ask)
	wantAbsent(t, s.page(teacherID, "/people/3/days/2026-11-25"), ask)
	wantAbsent(t, s.page(adminID, "/people/3/days/2026-11-24"), ask)
}

func TestPupilsWhoOnlyCheckInAreNotMarked(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "06:50")
	s.must(aniID, "POST /checkins", `{"type":"in"}`)
	s.setClock("2026-11-25", "06:00")
	const day = "/people/3/days/" + tuesday
	s.wantWords(teacherID, day, "no check-out")

	s.node.setUp(s.t, settings.CheckOut.Put(false))
	s.wantWords(teacherID, day, "!"+texttest.English(t, "flag.no_check_out"))
	s.wantWords(aniID, "/", "!"+texttest.English(t, "tap.out"))
	s.wantWords(teacherID, "/check-in", "I'm leaving")
	wantParts(t, s.page(adminID, "/admin/data"), `href="/admin/people"`)

	s.node.setUp(s.t, settings.CheckOut.Put(true))
	s.wantWords(teacherID, day, "no check-out")
}

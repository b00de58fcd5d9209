package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// newSchoolAtNine returns a school with a kiosk at 09:00, and Ani's mother. Ani and Budi have arrived at 06:55. Each
// pupil's card is their id.
func newSchoolAtNine(t *testing.T) (school, parent) {
	s, mother := newFamily(t)
	s.pairKiosk()
	for _, pupil := range []int{aniID, budiID, citraID} {
		s.giveCard(pupil, fmt.Sprint(pupil))
	}
	s.sendCard(uuid.NewString(), aniID, readAt("06:55"))
	s.sendCard(uuid.NewString(), budiID, readAt("06:55"))
	return s, mother
}

// givePass gives a pupil an exit pass at a time. until is "" for the rest of the day.
func (s school) givePass(clock string, pupil int, until string) {
	s.t.Helper()
	s.setClock(monday, clock)
	path := fmt.Sprintf("/people/%d/days/%s/departures", pupil, monday)
	s.form(adminID, path, "form=permit&text=Dokter&until="+until, http.StatusSeeOther)
}

// wantScan holds a pupil's card to the kiosk without pressing a button, and checks the look and the direction.
func (s school) wantScan(clock string, pupil int, want string) {
	s.t.Helper()
	s.setClock(monday, clock)
	if got := s.sendCard(uuid.NewString(), pupil, ""); got != want {
		s.t.Errorf("the scan at %s: %s, want %s", clock, got, want)
	}
}

func TestPupilWithAnOpenPassIsOutOnEveryPage(t *testing.T) {
	t.Parallel()
	s, mother := newSchoolAtNine(t)
	s.givePass("09:30", aniID, "")
	wantOut := func() {
		t.Helper()
		const row = "Left at 09:30 with a pass"
		s.wantWords(teacherID, "/groups/1", "X-1 · 1 at school", "2 of 2 have come today", "Out now Ani "+row, "1 left")
		s.wantWords(teacherID, "/groups/1?show=left", "Ani")
		s.wantWords(teacherID, "/", "1 of 2 here", "Ani "+row)
		for _, path := range []string{"/desk", "/desk/report"} {
			s.wantWords(adminID, path, "1 left early or with a pass Ani X-1 · "+row)
		}
		s.wantWords(adminID, "/desk/inside", "1 person is at school", "!Ani")
		mother.open("/family/3", http.StatusOK, row)
		mother.open("/family", http.StatusOK, row)
	}
	wantOut()
	s.wantScan("09:45", aniID, "out out")
	wantOut()

	s.setClock(monday, "11:00")
	s.press(teacherID, "/groups/1", "in")
	s.wantScan("11:01", aniID, "again in")
	s.wantWords(teacherID, "/groups/1", "X-1 · 2 at school", "!"+texttest.English(t, "class.out"))
	wantAbsent(t, mother.open("/family/3", http.StatusOK), texttest.English(t, "where.pass", "09:30"))
}

func TestOverduePupilStaysAtTheDeskAfterAScanOnTheWayOut(t *testing.T) {
	t.Parallel()
	s, mother := newSchoolAtNine(t)
	s.givePass("09:02", aniID, "10:00")
	s.givePass("09:02", budiID, "10:00")
	s.wantScan("09:04", aniID, "out out")
	s.wantWords(adminID, "/desk/report", "2 left", "2 left early or with a pass", "!· left early")
	wantAbsent(t, string(s.must(adminID, "GET /days?user_id=3&date="+monday, "").body), `"left_early"`)

	s.setClock(monday, "10:20")
	s.wantWords(adminID, "/desk", "Needs action 2")
	s.wantWords(teacherID, "/groups/1", "X-1 · 0 at school", "Ani Due back at 10:00", "20 min over Back")
	s.wantWords(teacherID, "/", "0 of 2 here", "Ani Due back at 10:00")
	s.wantWords(adminID, "/desk/inside", "Nobody is recorded as at school", "May still be at school (2)")
	mother.open("/family/3", http.StatusOK, "Left at 09:02 with a pass · Due back at 10:00")

	s.wantScan("10:25", aniID, "again in")
	s.wantWords(adminID, "/desk", "Needs action 1")
}

func TestBackAlwaysEndsAPass(t *testing.T) {
	t.Parallel()
	for name, leave := range map[string]func(school){
		"without a scan": func(s school) { s.givePass("09:02", aniID, "12:00") },
		"after a scan": func(s school) {
			s.givePass("09:02", aniID, "12:00")
			s.wantScan("09:08", aniID, "out out")
		},
		"within five minutes of an arrival": func(s school) {
			s.wantScan("09:07", aniID, "again in")
			s.givePass("09:08", aniID, "12:00")
		},
		"with a pass that was entered after the scan": func(s school) {
			s.wantScan("09:07", aniID, "again in")
			s.form(adminID, aniToday+"/departures", "form=permit&text=x&from=09:02&until=12:00", http.StatusSeeOther)
			s.wantWords(adminID, "/desk/inside", "May still be at school (1)")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := newSchoolAtNine(t)
			leave(s)
			s.setClock(monday, "09:10")
			path, body := s.buttonOf(s.page(adminID, "/desk"), "in")
			s.form(adminID, path, body, http.StatusSeeOther)
			s.setClock(monday, "09:11")
			s.form(adminID, path, body, http.StatusConflict) // A second press is a duplicate.

			s.setClock(monday, "12:20")
			s.wantWords(adminID, "/desk", "!"+texttest.English(t, "desk.actions"))
			s.wantWords(teacherID, "/groups/1", "X-1 · 2 at school")
			s.wantWords(adminID, "/desk/inside", "2 people are at school", "!"+texttest.English(t, "inside.unsure"))
			s.wantAgreement()
		})
	}
}

func TestOfflineScanOnTheWayOutIsADeparture(t *testing.T) {
	t.Parallel()
	s, _ := newSchoolAtNine(t)
	s.givePass("09:02", aniID, "10:00")
	s.setClock(monday, "10:20")
	if got := s.sendCard(uuid.NewString(), aniID, readAt("09:05")); got != "out out" {
		t.Errorf("the scan is %s", got)
	}
	s.wantWords(adminID, "/desk", "Needs action 1 Ani")
}

func TestScanAfterTheClosureIsADeparture(t *testing.T) {
	t.Parallel()
	s, _ := newSchoolAtNine(t)
	s.form(adminID, "/people/4/sent-home", "first="+monday+"&back=/desk", http.StatusSeeOther)
	s.setClock(monday, "09:30")
	s.form(adminID, "/desk/hours/close", "closure=Flood&date="+monday, http.StatusSeeOther)
	s.wantWords(adminID, "/desk/inside", "1 person is at school", "Ani", "!Budi")

	s.wantScan("09:35", aniID, "out out")
	s.wantScan("09:40", citraID, "in in")
	s.wantWords(adminID, "/desk/inside", "1 person is at school", "Citra", "!Ani")
	s.wantWords(teacherID, "/groups/1", "X-1 · 0 at school", "Out now Ani")

	s.wantScan("10:05", aniID, "out out") // She comes back.
	s.wantWords(adminID, "/desk/inside", "May still be at school (1)", "Ani")
}

func TestClassPageClaimsNobodyAtSchoolAfterItsEnd(t *testing.T) {
	t.Parallel()
	s, _ := newSchoolAtNine(t)
	s.wantScan("14:20", aniID, "out out")
	s.setClock(monday, "19:00")
	s.wantWords(teacherID, "/groups/1", "2 of 2 have come today", "Came today 2 Ani",
		"!"+texttest.English(t, "class.at_school", 1), "!"+texttest.English(t, "class.out"))
	s.wantWords(teacherID, "/", "2 of 2 here")
}

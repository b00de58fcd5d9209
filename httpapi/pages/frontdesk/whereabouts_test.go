package frontdesk_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// newSchoolAtNine returns a school with a kiosk at 09:00, and Ani's mother. Ani and Budi have arrived at 06:55. Each
// pupil's card is their id.
func newSchoolAtNine(t *testing.T) (world.School, world.Parent) {
	s, mother := world.NewFamily(t)
	s.PairKiosk()
	for _, pupil := range []int{world.AniID, world.BudiID, world.CitraID} {
		s.GiveCard(pupil, fmt.Sprint(pupil))
	}
	s.SendCard(uuid.NewString(), world.AniID, world.ReadAt("06:55"))
	s.SendCard(uuid.NewString(), world.BudiID, world.ReadAt("06:55"))
	return s, mother
}

// givePass gives a pupil an exit pass at a time. until is "" for the rest of the day.
func givePass(s world.School, clock string, pupil int, until string) {
	s.T.Helper()
	s.SetClock(world.Monday, clock)
	path := fmt.Sprintf("/people/%d/days/%s/departures", pupil, world.Monday)
	s.Form(world.AdminID, path, "form=permit&text=Dokter&until="+until, http.StatusSeeOther)
}

// wantScan holds a pupil's card to the kiosk without pressing a button, and checks the look and the direction.
func wantScan(s world.School, clock string, pupil int, want string) {
	s.T.Helper()
	s.SetClock(world.Monday, clock)
	if got := s.SendCard(uuid.NewString(), pupil, ""); got != want {
		s.T.Errorf("the scan at %s: %s, want %s", clock, got, want)
	}
}

func TestPupilWithAnOpenPassIsOutOnEveryPage(t *testing.T) {
	t.Parallel()
	s, mother := newSchoolAtNine(t)
	givePass(s, "09:30", world.AniID, "")
	wantOut := func() {
		t.Helper()
		const row = "Left at 09:30 with a pass"
		s.WantWords(world.TeacherID, "/groups/1", "X-1 · 1 at school", "2 of 2 have come today", "Out now Ani "+row,
			"1 left")
		s.WantWords(world.TeacherID, "/groups/1?show=left", "Ani")
		s.WantWords(world.TeacherID, "/", "1 of 2 here", "Ani "+row)
		for _, path := range []string{"/desk", "/desk/report"} {
			s.WantWords(world.AdminID, path, "1 left early or with a pass Ani X-1 · "+row)
		}
		s.WantWords(world.AdminID, "/desk/inside", "1 person is at school", "!Ani")
		mother.Open("/family/3", http.StatusOK, row)
		mother.Open("/family", http.StatusOK, row)
	}
	wantOut()
	wantScan(s, "09:45", world.AniID, "out out")
	wantOut()

	s.SetClock(world.Monday, "11:00")
	s.Press(world.TeacherID, "/groups/1", "in")
	wantScan(s, "11:01", world.AniID, "again in")
	s.WantWords(world.TeacherID, "/groups/1", "X-1 · 2 at school", "!"+texttest.English(t, "class.out"))
	world.WantAbsent(t, mother.Open("/family/3", http.StatusOK), texttest.English(t, "where.pass", "09:30"))
}

func TestOverduePupilStaysAtTheDeskAfterAScanOnTheWayOut(t *testing.T) {
	t.Parallel()
	s, mother := newSchoolAtNine(t)
	givePass(s, "09:02", world.AniID, "10:00")
	givePass(s, "09:02", world.BudiID, "10:00")
	wantScan(s, "09:04", world.AniID, "out out")
	s.WantWords(world.AdminID, "/desk/report", "2 left", "2 left early or with a pass", "!· left early")
	world.WantAbsent(t, string(s.Must(world.AdminID, "GET /days?user_id=3&date="+world.Monday, "").Bytes),
		`"left_early"`)

	s.SetClock(world.Monday, "10:20")
	s.WantWords(world.AdminID, "/desk", "Needs action 2")
	s.WantWords(world.TeacherID, "/groups/1", "X-1 · 0 at school", "Ani Due back at 10:00", "20 min over Back")
	s.WantWords(world.TeacherID, "/", "0 of 2 here", "Ani Due back at 10:00")
	s.WantWords(world.AdminID, "/desk/inside", "Nobody is recorded as at school", "May still be at school (2)")
	mother.Open("/family/3", http.StatusOK, "Left at 09:02 with a pass · Due back at 10:00")

	wantScan(s, "10:25", world.AniID, "again in")
	s.WantWords(world.AdminID, "/desk", "Needs action 1")
}

func TestBackAlwaysEndsAPass(t *testing.T) {
	t.Parallel()
	for name, leave := range map[string]func(world.School){
		"without a scan": func(s world.School) { givePass(s, "09:02", world.AniID, "12:00") },
		"after a scan": func(s world.School) {
			givePass(s, "09:02", world.AniID, "12:00")
			wantScan(s, "09:08", world.AniID, "out out")
		},
		"within five minutes of an arrival": func(s world.School) {
			wantScan(s, "09:07", world.AniID, "again in")
			givePass(s, "09:08", world.AniID, "12:00")
		},
		"with a pass that was entered after the scan": func(s world.School) {
			wantScan(s, "09:07", world.AniID, "again in")
			s.Form(world.AdminID, world.AniToday+"/departures", "form=permit&text=x&from=09:02&until=12:00",
				http.StatusSeeOther)
			s.WantWords(world.AdminID, "/desk/inside", "May still be at school (1)")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := newSchoolAtNine(t)
			leave(s)
			s.SetClock(world.Monday, "09:10")
			path, body := s.ButtonOf(s.Page(world.AdminID, "/desk"), "in")
			s.Form(world.AdminID, path, body, http.StatusSeeOther)
			s.SetClock(world.Monday, "09:11")
			s.Form(world.AdminID, path, body, http.StatusConflict) // A second press is a duplicate.

			s.SetClock(world.Monday, "12:20")
			s.WantWords(world.AdminID, "/desk", "!"+texttest.English(t, "desk.actions"))
			s.WantWords(world.TeacherID, "/groups/1", "X-1 · 2 at school")
			s.WantWords(world.AdminID, "/desk/inside", "2 people are at school",
				"!"+texttest.English(t, "inside.unsure"))
			s.WantAgreement()
		})
	}
}

func TestOfflineScanOnTheWayOutIsADeparture(t *testing.T) {
	t.Parallel()
	s, _ := newSchoolAtNine(t)
	givePass(s, "09:02", world.AniID, "10:00")
	s.SetClock(world.Monday, "10:20")
	if got := s.SendCard(uuid.NewString(), world.AniID, world.ReadAt("09:05")); got != "out out" {
		t.Errorf("the scan is %s", got)
	}
	s.WantWords(world.AdminID, "/desk", "Needs action 1 Ani")
}

func TestScanAfterTheClosureIsADeparture(t *testing.T) {
	t.Parallel()
	s, _ := newSchoolAtNine(t)
	s.Form(world.AdminID, "/people/4/sent-home", "first="+world.Monday+"&back=/desk", http.StatusSeeOther)
	s.SetClock(world.Monday, "09:30")
	s.Form(world.AdminID, "/desk/hours/close", "closure=Flood&date="+world.Monday, http.StatusSeeOther)
	s.WantWords(world.AdminID, "/desk/inside", "1 person is at school", "Ani", "!Budi")

	wantScan(s, "09:35", world.AniID, "out out")
	wantScan(s, "09:40", world.CitraID, "in in")
	s.WantWords(world.AdminID, "/desk/inside", "1 person is at school", "Citra", "!Ani")
	s.WantWords(world.TeacherID, "/groups/1", "X-1 · 0 at school", "Out now Ani")

	wantScan(s, "10:05", world.AniID, "out out") // She comes back.
	s.WantWords(world.AdminID, "/desk/inside", "May still be at school (1)", "Ani")
}

func TestClassPageClaimsNobodyAtSchoolAfterItsEnd(t *testing.T) {
	t.Parallel()
	s, _ := newSchoolAtNine(t)
	wantScan(s, "14:20", world.AniID, "out out")
	s.SetClock(world.Monday, "19:00")
	s.WantWords(world.TeacherID, "/groups/1", "2 of 2 have come today", "Came today 2 Ani",
		"!"+texttest.English(t, "class.at_school", 1), "!"+texttest.English(t, "class.out"))
	s.WantWords(world.TeacherID, "/", "2 of 2 here")
}

func TestDiscardedArrivalStaysOnTheEvacuationListUntilStaffSayThatSheIsAway(t *testing.T) {
	t.Parallel()
	correct := func(s world.School, fields string) {
		s.Must(world.AdminID, "POST /corrections",
			fmt.Sprintf(`{"user_id":3,"date":%q,"reason":"lent card",%s}`, world.Monday, fields))
	}
	for name, settle := range map[string]func(world.School){
		"corrected to A": func(s world.School) { correct(s, `"code":"absent"`) },
		"checked out":    func(s world.School) { s.CheckInAt("09:30", world.AniID, "out") },
		"marked absent": func(s world.School) {
			s.Must(world.AdminID, "POST /roll-calls",
				fmt.Sprintf(`{"group_id":1,"date":%q,"marks":[{"user_id":3,"code":"absent"}]}`, world.Monday))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := newSchoolAtNine(t)
			correct(s, `"in":"none"`)
			s.WantAni(world.Monday, "absent corrected")
			world.WantParts(t, notKnown(s), "Ani")

			settle(s)
			s.WantWords(world.AdminID, "/desk/inside", "!Ani")
		})
	}
}

// notKnown returns the words of the evacuation list from its part "Not known" on.
func notKnown(s world.School) string {
	_, words, _ := strings.Cut(world.WordsOf(s.Page(world.AdminID, "/desk/inside")), "Not known")
	return words
}

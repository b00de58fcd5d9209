package reports_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestClosedTimesheetKeepsItsMinutes(t *testing.T) {
	t.Parallel()
	const signed = `{"worked_minutes":490,"late_minutes":20,"left_early_minutes":15}`
	s := world.NewStaffWeek(t)
	body := func(who int, request string) string { return string(s.Must(who, request, "").Bytes) }
	s.CloseAt(attendance.Level)
	first := s.Timesheets(world.SariID, world.SarisMonth)[0]
	world.WantParts(t, body(world.SariID, "GET /timesheets?"+world.SarisMonth), `"revision":1`,
		`"signed_minutes":`+signed)
	world.WantAbsent(t, body(world.SariID, "GET /timesheets?"+world.SarisMonth), "minutes_computed")

	s.Must(world.AdminID, "POST /corrections", world.LeavesEarlier)
	if got := s.Timesheets(world.SariID, world.SarisMonth)[0]; got.Revision != 2 ||
		got.Fingerprint == first.Fingerprint {
		t.Errorf("after a correction: revision %d, %s", got.Revision, got.Fingerprint)
	}
	world.WantParts(t, body(world.TeacherID, "GET /recap?revision=1&"+world.StaffNovember), `"minutes":`+signed)
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/recap?revision=1&"+world.StaffNovember)),
		"Sari 8:10 / 20 / 15")

	// This one bypasses the API, as a late check-out would.
	s.Node.SetUp(t, attendance.PutFact{Content: attendance.Correction{
		UserID: world.SariID, Day: world.WeekStart + 1, Session: 1, Out: attendance.Override{Set: true, At: 15 * 60},
		Reason: "x",
	}})
	page := world.WordsOf(s.Page(world.SariID, "/timesheets?"+world.SarisMonth))
	world.WantParts(t, page, "Draft: changed since revision 2", "Sari: revision 2 has 7:10 hours worked")
	if got := s.Timesheets(world.TonoID, "month=2026-11")[0]; got.Revision != 2 {
		t.Errorf("a colleague has revision %d", got.Revision)
	}
}

func TestTimesheetOfTwoDepartmentsHasNoSignedMinutes(t *testing.T) {
	t.Parallel()
	s := world.NewStaffWeek(t)
	var office struct{ ID uint64 }
	created := s.Must(world.AdminID, "POST /groups", `{"name":"TU","kind":"department"}`)
	if err := json.Unmarshal(created.Bytes, &office); err != nil {
		t.Fatal(err)
	}
	s.Node.SetUp(t, attendance.Join{
		GroupID: office.ID, Users: []uint64{world.SariID}, DayRange: (world.WeekStart + 1).Onwards(),
	})
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11"}`)

	body := string(s.Must(world.SariID, "GET /timesheets?"+world.SarisMonth, "").Bytes)
	world.WantParts(t, body, `"revision":1`)
	world.WantAbsent(t, body, "signed_minutes")
}

func TestPartialSheetHasNoMinutes(t *testing.T) {
	t.Parallel()
	s := world.NewStaffWeek(t)
	s.Node.SetUp(t, attendance.Join{
		GroupID: 3, Users: []uint64{world.WatiID}, AsTeachers: true, DayRange: world.WeekStart.Only(),
	})
	s.CloseAt(attendance.Level)

	partial := string(s.Must(world.WatiID, "GET /recap?"+world.StaffNovember, "").Bytes)
	world.WantParts(t, partial, `"partial":true`)
	world.WantAbsent(t, partial, "worked_minutes")
	world.WantParts(t, string(s.Must(world.PrincipalID, "GET /recap?"+world.StaffNovember, "").Bytes), "worked_minutes")
}

func TestHomeNamesNewRulesAndOldDraftsUntilConfirmed(t *testing.T) {
	t.Parallel()
	const notice = `id="new-rules"`
	draftOf := func(level uint32) world.School {
		s := world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
		s.CloseAt(level)
		s.Node.SetUp(t, world.CorrectedTo(attendance.Sick, 0, 0))
		return s
	}

	s := draftOf(world.Release040)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin"), notice)
	s.SetLevel(world.Release040)
	s.Node.SetUp(t, attendance.SetLevel{Level: attendance.Level})
	s.WantWords(world.AdminID, "/admin", "Open months follow new rules", "drafts again",
		"November 2026 has changed", "X/3")
	s.WantWords(world.AdminID, "/recap?group_id=3&month=2026-11&revision=1", "Rules from before edition 16")

	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":3,"reason":"diperiksa"}`)
	s.WantWords(world.AdminID, "/admin", "Open months follow new rules",
		"!"+texttest.Phrase(t, "adminhome.drafts", "drafts again"))
	s.Form(world.AdminID, "/admin/new-rules", "", http.StatusSeeOther)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin"), notice)

	world.WantAbsent(t, draftOf(attendance.Level).Page(world.AdminID, "/admin"), notice)

	s = world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
	s.CloseAt(world.Release030)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin"), notice)
}

func TestLargeGroupIsClosed(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Node.AddStudents(t, 110)
	s.Must(world.AdminID, "POST /groups", `{"name":"X-3","kind":"class"}`)
	s.Must(world.AdminID, "POST /groups/3/join", `{"since":"2026-11-01","users":`+world.IDList(10, 110)+`}`)
	s.SetClock("2026-12-01", "07:00")

	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	if got := s.Sheet("month=2026-11&group_id=3").Revision; got != 1 {
		t.Errorf("got revision %d, want 1", got)
	}
}

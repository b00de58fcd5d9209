package http_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestOlderTimesheetSaysThatItsMinutesAreComputed(t *testing.T) {
	t.Parallel()
	const note = "Hours and minutes are computed"
	s := world.NewStaffWeek(t)
	world.WantAbsent(t, s.Page(world.SariID, "/timesheets?"+world.SarisMonth), note)
	s.CloseAt(world.Release040)
	s.Must(world.AdminID, "POST /corrections", world.LeavesEarlier)

	world.WantParts(t, s.Page(world.SariID, "/timesheets?"+world.SarisMonth), "Revision 1", note)
	world.WantParts(t, s.Page(world.TeacherID, "/timesheets?"+world.StaffNovember), "Revision 1", note)
	world.WantParts(t, string(s.Must(world.SariID, "GET /timesheets?format=csv&lang=en&"+world.SarisMonth, "").Bytes),
		note)
	world.WantParts(t, string(s.Must(world.SariID, "GET /timesheets?"+world.SarisMonth, "").Bytes),
		`"minutes_computed":true`)

	s.Must(world.AdminID, "POST /corrections", `{"user_id":9,"date":"`+world.Monday+`","code":"sick","reason":"surat"}`)
	// No person has signed her minutes.
	world.WantParts(t, s.Page(world.SariID, "/timesheets?"+world.SarisMonth), "Revision 2", note)

	s.Node.SetUp(t, attendance.PutFact{Content: attendance.Correction{
		UserID: world.TonoID, Day: world.WeekStart + 1, Session: 1, Code: attendance.OnDuty, Reason: "x",
	}})
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":3,"reason":"diperiksa"}`)
	page := s.Page(world.SariID, "/timesheets?"+world.SarisMonth)
	world.WantParts(t, page, "Revision 3")
	world.WantAbsent(t, page, note)
}

package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestBreakOfASchedule(t *testing.T) {
	t.Parallel()
	s := world.NewStaffWeek(t)
	const noon = `[{"start":"12:00","end":"12:30"}]`
	hours := func(end string) string { return world.WeekFrom("2026-11-01", `[{"start":"07:00","end":"`+end+`"}]`) }
	breaks := func(monday string) string { return `,"breaks":[` + monday + `,[],[],[],[],[],[]]` }
	const (
		whole    = "T|07:20|14:00|5:40|20|15|out 09:00–10:00"
		deducted = "T|07:20|14:00|5:10|20|15|out 09:00–10:00 · break 0:30"
	)

	r := s.Must(world.AdminID, "PATCH /schedules/1", "{"+hours("14:15")+breaks(noon)+"}")
	world.WantParts(t, string(r.Bytes), breaks(noon))
	s.WantSarisRow(world.Monday, deducted)
	world.WantParts(t, string(s.Must(world.SariID, "GET /timesheets?"+world.SarisMonth, "").Bytes),
		`"break_minutes":30`)

	// An API client that knows no breaks keeps them.
	s.Must(world.AdminID, "PATCH /schedules/1", "{"+hours("14:15")+"}")
	s.WantSarisRow(world.Monday, deducted)
	for _, wrong := range []string{
		hours("12:15") + breaks(noon), hours("14:15") + breaks(`[{"start":"13:00","end":"12:00"}]`),
		hours("14:15") + breaks(`[{"start":"12:00"}]`), hours("14:15") + `,"breaks":[]`, breaks(noon)[1:],
	} {
		s.Want(s.Send(world.AdminID, "PATCH /schedules/1", "{"+wrong+"}"), http.StatusBadRequest, "")
	}
	s.Must(world.AdminID, "PATCH /schedules/1", "{"+hours("14:15")+breaks("[]")+"}")
	s.WantSarisRow(world.Monday, whole)
}

func TestNewScheduleCanHaveABreak(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	const (
		week   = `"week":[[{"start":"07:00","end":"15:00"}],[],[],[],[],[],[]]`
		breaks = `"breaks":[[{"start":"12:00","end":"12:30"}],[],[],[],[],[],[]]`
	)
	created := s.Must(world.AdminID, "POST /schedules",
		`{"name":"Kantor","since":"`+world.Monday+`",`+week+`,`+breaks+`}`)
	world.WantParts(t, string(created.Bytes), breaks)
}

package reports_test

import (
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestReportCardListsPupilsByNameAndLinksOtherSemesters(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("06:59", world.AniID, "in")
	s.SetClock(world.Monday, "15:00")
	s.CallRolls(1, world.Monday, world.Monday, world.BudiID)
	const path = "/recap?view=report_card&group_id=1"
	page := s.Page(world.TeacherID, path)
	world.WantOrder(t, "default", page, ">Ani<", ">Budi<")
	world.WantOrder(t, "by absence", s.Page(world.TeacherID, path+"&sort=missed"), ">Budi<", ">Ani<")
	world.WantParts(t, page, "sort=missed", "from=2026-01-01", "to=2026-06-30", "from=2027-01-01", "to=2027-06-30")

	s.AddDepartment("Pegawai", "2")
	s.WantWords(world.AdminID, "/recap?view=totals", "Pegawai")
	s.WantWords(world.AdminID, "/recap?view=report_card", "!Pegawai")
	world.WantParts(t, s.Page(world.AdminID, "/api/v1/recap?view=report_card"), "Pegawai")
}

package http_test

import "testing"

func TestReportCardListsPupilsByNameAndLinksOtherSemesters(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("06:59", aniID, "in")
	s.setClock(monday, "15:00")
	s.callRolls(1, monday, monday, budiID)
	const path = "/recap?view=report_card&group_id=1"
	page := s.page(teacherID, path)
	wantOrder(t, "default", page, ">Ani<", ">Budi<")
	wantOrder(t, "by absence", s.page(teacherID, path+"&sort=missed"), ">Budi<", ">Ani<")
	wantParts(t, page, "sort=missed", "from=2026-01-01", "to=2026-06-30", "from=2027-01-01", "to=2027-06-30")

	s.addDepartment("Pegawai", "2")
	s.wantWords(adminID, "/recap?view=totals", "Pegawai")
	s.wantWords(adminID, "/recap?view=report_card", "!Pegawai")
	wantParts(t, s.page(adminID, "/api/v1/recap?view=report_card"), "Pegawai")
}

package reports_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
	"github.com/xuri/excelize/v2"
)

func TestTimesheetOfAMonth(t *testing.T) {
	t.Parallel()
	s := world.NewStaffWeek(t)
	t.Run("totals", func(t *testing.T) {
		want := map[string]float64{
			"work_days": 6, "present": 1, "late": 1, "sick": 1, "excused": 1, "annual_leave": 1, "official_travel": 1,
			"on_duty": 0, "absent": 0, "unknown": 1, "late_minutes": 20, "left_early_minutes": 15,
			"worked_minutes": 490, "days_off_minutes": 150, "no_check_outs": 1, "doubtful": 0, "break_minutes": 0,
		}
		if diff := cmp.Diff(want, s.Timesheets(world.SariID, world.SarisMonth)[0].Totals); diff != "" {
			t.Error(diff)
		}
		for query, want := range map[string]float64{
			"user_id=8&month=2026-11": 490, "user_id=8": 0, "user_id=7": 0, "user_id=10&month=2026-11": 270,
		} {
			if got := s.Timesheets(world.AdminID, query)[0].Totals["worked_minutes"]; got != want {
				t.Errorf("%s: %v minutes, want %v", query, got, want)
			}
		}
		if today := s.Timesheets(world.SariID, "")[0]; !s.Timesheets(world.SariID,
			"view=days")[0].Days[0].Sessions[0].Running ||
			today.Totals["no_check_outs"] != 0 {
			t.Errorf("today is not running: %+v", today)
		}
	})

	t.Run("letters equal the recap", func(t *testing.T) {
		s.Must(world.AdminID, "POST /notes", `{"user_id":7,"first":"2026-12-03","reason":"annual_leave"}`)
		for _, query := range []string{world.StaffNovember, "group_id=3"} {
			rows, sheets := s.Sheet(query).Rows, s.Timesheets(world.AdminID, query+"&view=days")
			if len(rows) != 3 || len(sheets) != 3 {
				t.Fatalf("%d rows and %d sheets", len(rows), len(sheets))
			}
			for i, sheet := range sheets {
				got := world.SheetRow{Name: sheet.Name, Totals: rows[i].Totals}
				for _, day := range sheet.Days {
					codes := []string{}
					for n, session := range day.Sessions {
						codes = append(codes, session.Code)
						if session.Code == "unknown" {
							got.NotTaken = append(got.NotTaken, world.UntakenSession{Date: day.Date, Session: n + 1})
						}
					}
					got.Days = append(got.Days, codes)
				}
				sums, recap := sheet.Totals, rows[i].Totals
				if diff := cmp.Diff(rows[i], got); diff != "" || sums["work_days"] != recap["school_days"] ||
					sums["excused"]+sums["annual_leave"] != recap["excused"] ||
					sums["absent"] != recap["absent"] || sums["unknown"] != recap["unknown"] {
					t.Errorf("%s: %s %v", query, diff, sums)
				}
			}
		}
	})

	t.Run("pages", func(t *testing.T) {
		own := s.Page(world.SariID, "/timesheets?month=2026-11")
		var got []string
		for _, row := range world.CellsOf(own)[23:] {
			got = append(got, strings.Join(row, "|"))
		}
		want := []string{
			"Mon 23|T|07:20|14:00|5:40|20|15|out 09:00–10:00", "Tue 24|H|06:50|||||no check-out",
			"Wed 25|I||||||Annual leave", "Thu 26|D||||||Official travel", "Fri 27|S||||||Sick",
			"Sat 28|I||||||Excused", "Sun 29||08:00|10:30|2:30|||Day off", "Mon 30|?||||||Not taken",
			"Total||||8:10|20|15|No check-out: 1",
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Error(diff)
		}
		world.WantParts(t, world.WordsOf(own), "NIP "+world.SariNIP+" · Guru", "Annual leave 1 · Official travel 1",
			"Principal Bu Kepala NIP 198001012005012003 1 December 2026 Employee Sari NIP "+world.SariNIP)
		world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/timesheets?view=days&"+world.StaffNovember)),
			"Mon 30 H 22:00 06:10 +1 8:10")
		world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/timesheets?"+world.StaffNovember)),
			"2 Sari "+world.SariNIP+" 6 1 1 1 1 1 1 0 0 1 8:10 20 15 1",
			"1 Bu Kepala 198001012005012003 2 0 0 0 0 0 0 0 2 5",
			"Head of department")
		world.WantParts(t, world.WordsOf(s.Page(world.WatiID, "/timesheets?month=2026-11")),
			"Not in any department", "Mon 23 07:30 12:00 4:30")
	})

	t.Run("files", func(t *testing.T) {
		book := s.Workbook(s.Must(world.SariID, "GET /timesheets?format=xlsx&lang=en&"+world.SarisMonth, "").Bytes)
		const minutes = `TEXT(SUM(Q2:Q31)*1440,"0")&" "&TEXT((F24-E24)*1440,"0")`
		if err := book.SetCellFormula("Sheet1", "Z1", minutes); err != nil {
			t.Fatal(err)
		}
		sum, errSum := book.CalcCellValue("Sheet1", "Z1")
		kind, errKind := book.GetCellType("Sheet1", "B2")
		total, err := book.GetCellValue("Sheet1", "Q32")
		if sum != "490 400" || total != "8:10" || kind != excelize.CellTypeInlineString {
			t.Errorf("sum %q, total %q, type of the NIP %v: %v, %v, %v", sum, total, kind, errSum, errKind, err)
		}
		file := s.Must(world.TeacherID, "GET /timesheets?format=csv&spreadsheet=true&"+world.StaffNovember, "").Bytes
		world.WantParts(t, string(file), `Sari;"=""`+world.SariNIP+`""";6;1;1;1;1;1;1;0;0;8:10:00;20;15;1;2:30:00;490;`)
	})

	t.Run("recap leads to it", func(t *testing.T) {
		r := s.Do(world.TeacherID, "GET", "/recap?"+world.StaffNovember, "")
		if to := r.Header.Get("Location"); to != "/timesheets?"+world.StaffNovember {
			t.Errorf("status %d, location %q", r.StatusCode, to)
		}
		codes := world.WordsOf(s.Page(world.AdminID, "/recap?letters=true&"+world.StaffNovember))
		world.WantParts(t, codes, "No NIP Name", "Head of department", "Close the month")
		if strings.Contains(codes, texttest.English(t, "sheet.column.nis")) ||
			strings.Contains(codes, texttest.Phrase(t, "sheet.teacher", "Homeroom")) {
			t.Errorf("the staff has the form of pupils: %s", codes)
		}
		world.WantParts(t, string(s.Must(world.AdminID, "GET /recap?format=csv&"+world.StaffNovember, "").Bytes),
			"No,NIS,NISN,Nama")
	})

	t.Run("closed month", func(t *testing.T) {
		s.Must(world.AdminID, "POST /closings", `{"group_id":3,"month":"2026-11"}`)
		stored := s.Sheet(world.StaffNovember).Fingerprint
		if got := s.Timesheets(world.SariID, world.SarisMonth)[0]; got.Revision != 1 || got.Fingerprint != stored {
			t.Errorf("revision %d, %s, want %s", got.Revision, got.Fingerprint, stored)
		}
		world.WantParts(t, s.Page(world.TeacherID, "/timesheets?"+world.StaffNovember),
			"Revision 1 · verification code "+stored)
		s.Must(world.AdminID, "POST /special-days", `{"name":"Libur","first":"2026-11-30","kind":"off"}`)
		if got := s.Timesheets(world.SariID, world.SarisMonth)[0]; got.Revision != 0 || !got.Changed {
			t.Errorf("after a change: %+v", got)
		}
		world.WantParts(t, s.Page(world.TeacherID, "/timesheets?"+world.StaffNovember),
			"Draft: changed since revision 1")
	})

	t.Run("missing check-ins", func(t *testing.T) {
		s.SetIncomplete(incomplete.Queued)
		const warning = "Check-ins may be missing"
		rows, err := s.Workbook(s.Must(world.SariID, "GET /timesheets?format=xlsx&lang=en", "").Bytes).GetRows("Sheet1")
		if err != nil {
			t.Fatal(err)
		}
		world.WantParts(t, fmt.Sprint(rows), warning)
		world.WantParts(t, s.Page(world.SariID, "/timesheets"), `<p class="site status">`+warning)
		world.WantParts(t, string(s.Must(world.SariID, "GET /timesheets?format=csv&lang=en", "").Bytes), warning)
		world.WantParts(t, string(s.Must(world.SariID, "GET /timesheets", "").Bytes), `"incomplete":["queued"]`)
	})
}

func TestWhoSeesWhichTimesheet(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.Must(world.AdminID, "POST /duties", `{"user_id":8,"kind":"front_desk","first":"2026-11-01","last":"2026-11-30"}`)
	s.Must(world.AdminID, "POST /duties", `{"user_id":10,"kind":"counsellor","first":"2026-11-01","last":"2026-11-30"}`)
	const department = "Bu Kepala, Sari, Tono"
	for who, want := range map[int]string{
		world.AdminID: department, world.PrincipalID: department, world.TeacherID: department,
		world.SariID: "Sari", world.TonoID: "Tono", world.WatiID: "Wati",
	} {
		var names []string
		for _, sheet := range s.Timesheets(who, "") {
			if sheet.Name != "Guru" { // the head's own
				names = append(names, sheet.Name)
			}
		}
		if got := strings.Join(names, ", "); got != want {
			t.Errorf("user %d sees %s, want %s", who, got, want)
		}
		status := http.StatusForbidden
		if want == department {
			status = http.StatusOK
		}
		for _, path := range []string{"/api/v1/timesheets?", "/api/v1/timesheets?format=xlsx&", "/timesheets?"} {
			s.Want(s.Get(who, path+"group_id=3"), status, "")
			s.Want(s.Get(who, path+"user_id=9"), status, "")
		}
	}
	for query, status := range map[string]int{
		"group_id=1": http.StatusNotFound, "user_id=99": http.StatusNotFound, "month=11": http.StatusBadRequest,
		"user_id=7&group_id=3": http.StatusBadRequest, "view=week": http.StatusBadRequest,
	} {
		s.Want(s.Send(world.AdminID, "GET /timesheets?"+query, ""), status, "")
	}

	// A head keeps only the days that a person spent in the department.
	s.Node.SetUpAll(t, attendance.PutGroup{Name: "TU", Kind: attendance.Department},
		attendance.Join{GroupID: 4, Users: []uint64{world.SariID}, DayRange: world.FirstOfNovember.Onwards()})
	if got := s.Timesheets(world.TeacherID, world.SarisMonth)[0]; !got.Partial || len(got.Days[1].Sessions) != 0 {
		t.Errorf("the head sees %+v", got)
	}
	if page := s.Page(world.TeacherID, "/timesheets?"+world.SarisMonth); strings.Contains(page, "signature") {
		t.Error("an extract has signatures")
	}
}

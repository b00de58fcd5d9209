package http_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// The staff of newStaff. All but Wati are in department 3, which the teacher leads.
const (
	sariID = firstPupil + iota
	tonoID
	principalID
	watiID
)

const (
	sariNIP                   = "198001012005012001"
	sarisMonth, staffNovember = "user_id=7&month=2026-11", "group_id=3&month=2026-11"
)

// newStaff returns a school with a department from Monday on, and with a principal.
func newStaff(t *testing.T) school {
	s := newSchool(t)
	for i, name := range []string{"Sari", "Tono", "Bu Kepala", "Wati"} {
		nip := attendance.Identifier{Kind: attendance.NIP, Value: fmt.Sprint(sariNIP[:17], i+1)}
		s.node.setUp(t, attendance.PutUser{
			Name: name, Role: attendance.Teacher, Active: new(true), Identifiers: []attendance.Identifier{nip},
		})
		id := sariID + i
		s.token[id] = signToken(bytes.Repeat([]byte{7}, 32), uint64(id), 0, 0, s.clock.Now().AddDate(0, 0, 29))
	}
	since := (firstOfNovember + 22).Onwards()
	s.node.setUpAll(t, attendance.PutGroup{Name: "Guru", Kind: attendance.Department},
		attendance.Join{GroupID: 3, Users: []uint64{sariID, tonoID, principalID}, DayRange: since},
		attendance.Join{GroupID: 3, Users: []uint64{teacherID}, AsTeachers: true, DayRange: since})
	s.must(adminID, "POST /duties", `{"user_id":9,"kind":"principal","first":"2026-11-01","last":"2026-12-31"}`)
	return s
}

// newStaffWeek returns newStaff on 1 December, after a week with each kind of day. Tono works nights.
func newStaffWeek(t *testing.T) school {
	s := newStaff(t)
	s.assignHours(`"user_id":8`, "22:00", "06:00")
	for _, x := range []struct {
		day, clock, kind string
		user             int
	}{
		{monday, "07:20", "in", sariID}, {monday, "07:30", "in", watiID}, {monday, "09:00", "out", sariID},
		{monday, "10:00", "in", sariID}, {monday, "12:00", "out", watiID}, {monday, "14:00", "out", sariID},
		{tuesday, "06:50", "in", sariID}, {sunday, "08:00", "in", sariID}, {sunday, "10:30", "out", sariID},
		{"2026-11-30", "22:00", "in", tonoID}, {"2026-12-01", "06:10", "out", tonoID},
		{"2026-12-01", "06:55", "in", sariID},
	} {
		s.setClock(x.day, x.clock)
		s.must(deviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":%q}`, x.user, x.kind))
	}
	for day, kind := range map[int]string{
		25: `"reason":"annual_leave"`, 26: `"reason":"official_travel"`, 27: `"code":"sick"`, 28: `"code":"excused"`,
	} {
		s.must(adminID, "POST /notes", fmt.Sprintf(`{"user_id":7,"first":"2026-11-%d",%s}`, day, kind))
	}
	return s
}

type timesheet struct {
	Name, Fingerprint string
	Revision          int
	Changed, Partial  bool
	Totals            map[string]float64
	Days              []struct {
		Date     string
		Sessions []struct {
			Code    string
			Running bool
		}
	}
}

func (s school) timesheets(who int, query string) []timesheet {
	s.t.Helper()
	var list struct{ Items []timesheet }
	if err := json.Unmarshal(s.must(who, "GET /timesheets?"+query, "").body, &list); err != nil {
		s.t.Fatal(err)
	}
	return list.Items
}

func TestTimesheetOfAMonth(t *testing.T) {
	t.Parallel()
	s := newStaffWeek(t)
	t.Run("totals", func(t *testing.T) {
		want := map[string]float64{
			"work_days": 6, "present": 1, "late": 1, "sick": 1, "excused": 1, "annual_leave": 1, "official_travel": 1,
			"on_duty": 0, "absent": 0, "unknown": 1, "late_minutes": 20, "left_early_minutes": 15,
			"worked_minutes": 490, "days_off_minutes": 150, "no_check_outs": 1, "doubtful": 0, "break_minutes": 0,
		}
		if diff := cmp.Diff(want, s.timesheets(sariID, sarisMonth)[0].Totals); diff != "" {
			t.Error(diff)
		}
		for query, want := range map[string]float64{
			"user_id=8&month=2026-11": 490, "user_id=8": 0, "user_id=7": 0, "user_id=10&month=2026-11": 270,
		} {
			if got := s.timesheets(adminID, query)[0].Totals["worked_minutes"]; got != want {
				t.Errorf("%s: %v minutes, want %v", query, got, want)
			}
		}
		if today := s.timesheets(sariID, "")[0]; !s.timesheets(sariID, "view=days")[0].Days[0].Sessions[0].Running ||
			today.Totals["no_check_outs"] != 0 {
			t.Errorf("today is not running: %+v", today)
		}
	})

	t.Run("letters equal the recap", func(t *testing.T) {
		s.must(adminID, "POST /notes", `{"user_id":7,"first":"2026-12-03","reason":"annual_leave"}`)
		for _, query := range []string{staffNovember, "group_id=3"} {
			rows, sheets := s.sheet(query).Rows, s.timesheets(adminID, query+"&view=days")
			if len(rows) != 3 || len(sheets) != 3 {
				t.Fatalf("%d rows and %d sheets", len(rows), len(sheets))
			}
			for i, sheet := range sheets {
				got := sheetRow{Name: sheet.Name, Totals: rows[i].Totals}
				for _, day := range sheet.Days {
					codes := []string{}
					for n, session := range day.Sessions {
						codes = append(codes, session.Code)
						if session.Code == "unknown" {
							got.NotTaken = append(got.NotTaken, untakenSession{day.Date, n + 1})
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
		own := s.page(sariID, "/timesheets?month=2026-11")
		var got []string
		for _, row := range cellsOf(own)[23:] {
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
		wantParts(t, wordsOf(own), "NIP "+sariNIP+" · Guru", "Annual leave 1 · Official travel 1",
			"Principal Bu Kepala NIP 198001012005012003 1 December 2026 Employee Sari NIP "+sariNIP)
		wantParts(t, wordsOf(s.page(teacherID, "/timesheets?view=days&"+staffNovember)),
			"Mon 30 H 22:00 06:10 +1 8:10")
		wantParts(t, wordsOf(s.page(teacherID, "/timesheets?"+staffNovember)),
			"2 Sari "+sariNIP+" 6 1 1 1 1 1 1 0 0 1 8:10 20 15 1", "1 Bu Kepala 198001012005012003 2 0 0 0 0 0 0 0 2 5",
			"Head of department")
		wantParts(t, wordsOf(s.page(watiID, "/timesheets?month=2026-11")),
			"Not in any department", "Mon 23 07:30 12:00 4:30")
	})

	t.Run("files", func(t *testing.T) {
		book := s.workbook(s.must(sariID, "GET /timesheets?format=xlsx&lang=en&"+sarisMonth, "").body)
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
		file := s.must(teacherID, "GET /timesheets?format=csv&spreadsheet=true&"+staffNovember, "").body
		wantParts(t, string(file), `Sari;"=""`+sariNIP+`""";6;1;1;1;1;1;1;0;0;8:10:00;20;15;1;2:30:00;490;`)
	})

	t.Run("recap leads to it", func(t *testing.T) {
		r := s.do(teacherID, "GET", "/recap?"+staffNovember, "")
		if to := r.Header.Get("Location"); to != "/timesheets?"+staffNovember {
			t.Errorf("status %d, location %q", r.StatusCode, to)
		}
		codes := wordsOf(s.page(adminID, "/recap?letters=true&"+staffNovember))
		wantParts(t, codes, "No NIP Name", "Head of department", "Close the month")
		if strings.Contains(codes, texttest.English(t, "sheet.column.nis")) ||
			strings.Contains(codes, texttest.Phrase(t, "sheet.teacher", "Homeroom")) {
			t.Errorf("the staff has the form of pupils: %s", codes)
		}
		wantParts(t, string(s.must(adminID, "GET /recap?format=csv&"+staffNovember, "").body), "No,NIS,NISN,Nama")
	})

	t.Run("closed month", func(t *testing.T) {
		s.must(adminID, "POST /closings", `{"group_id":3,"month":"2026-11"}`)
		stored := s.sheet(staffNovember).Fingerprint
		if got := s.timesheets(sariID, sarisMonth)[0]; got.Revision != 1 || got.Fingerprint != stored {
			t.Errorf("revision %d, %s, want %s", got.Revision, got.Fingerprint, stored)
		}
		wantParts(t, s.page(teacherID, "/timesheets?"+staffNovember), "Revision 1 · verification code "+stored)
		s.must(adminID, "POST /special-days", `{"name":"Libur","first":"2026-11-30","kind":"off"}`)
		if got := s.timesheets(sariID, sarisMonth)[0]; got.Revision != 0 || !got.Changed {
			t.Errorf("after a change: %+v", got)
		}
		wantParts(t, s.page(teacherID, "/timesheets?"+staffNovember), "Draft: changed since revision 1")
	})

	t.Run("missing check-ins", func(t *testing.T) {
		s.setIncomplete(incomplete.Queued)
		const warning = "Check-ins may be missing"
		rows, err := s.workbook(s.must(sariID, "GET /timesheets?format=xlsx&lang=en", "").body).GetRows("Sheet1")
		if err != nil {
			t.Fatal(err)
		}
		wantParts(t, fmt.Sprint(rows), warning)
		wantParts(t, s.page(sariID, "/timesheets"), `<p class="site status">`+warning)
		wantParts(t, string(s.must(sariID, "GET /timesheets?format=csv&lang=en", "").body), warning)
		wantParts(t, string(s.must(sariID, "GET /timesheets", "").body), `"incomplete":["queued"]`)
	})
}

func TestWhoSeesWhichTimesheet(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.must(adminID, "POST /duties", `{"user_id":8,"kind":"front_desk","first":"2026-11-01","last":"2026-11-30"}`)
	s.must(adminID, "POST /duties", `{"user_id":10,"kind":"counsellor","first":"2026-11-01","last":"2026-11-30"}`)
	const department = "Bu Kepala, Sari, Tono"
	for who, want := range map[int]string{
		adminID: department, principalID: department, teacherID: department,
		sariID: "Sari", tonoID: "Tono", watiID: "Wati",
	} {
		var names []string
		for _, sheet := range s.timesheets(who, "") {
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
			s.want(s.get(who, path+"group_id=3"), status, "")
			s.want(s.get(who, path+"user_id=9"), status, "")
		}
	}
	for query, status := range map[string]int{
		"group_id=1": http.StatusNotFound, "user_id=99": http.StatusNotFound, "month=11": http.StatusBadRequest,
		"user_id=7&group_id=3": http.StatusBadRequest, "view=week": http.StatusBadRequest,
	} {
		s.want(s.send(adminID, "GET /timesheets?"+query, ""), status, "")
	}

	// A head keeps only the days that a person spent in the department.
	s.node.setUpAll(t, attendance.PutGroup{Name: "TU", Kind: attendance.Department},
		attendance.Join{GroupID: 4, Users: []uint64{sariID}, DayRange: firstOfNovember.Onwards()})
	if got := s.timesheets(teacherID, sarisMonth)[0]; !got.Partial || len(got.Days[1].Sessions) != 0 {
		t.Errorf("the head sees %+v", got)
	}
	if page := s.page(teacherID, "/timesheets?"+sarisMonth); strings.Contains(page, "signature") {
		t.Error("an extract has signatures")
	}
}

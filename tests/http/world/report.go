package world

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/xuri/excelize/v2"
)

const (
	MonthEnd = "/month-end/2026-11"
	YusufID  = 7 // of reports_test.newMonthEnd
)

// Between returns the markup of a page from one part up to the next occurrence of another.
func Between(t *testing.T, page, from, to string) string {
	t.Helper()
	_, rest, hasStart := strings.Cut(page, from)
	markup, _, hasEnd := strings.Cut(rest, to)
	if !hasStart || !hasEnd {
		t.Fatalf("the page has nothing from %s to %s: %s", from, to, page)
	}
	return markup
}

// NewPapersSchool returns a school on 1 December. On 27 November, Ani of X-1 was sick and Citra of X-2 had leave. All
// were absent on the other days of November, except that the roll of X-2 was not taken on the 30th.
func NewPapersSchool(t *testing.T) School {
	t.Helper()
	s := NewSchool(t)
	s.Must(AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-27","code":"sick","text":"demam"}`)
	s.Must(AdminID, "POST /notes", `{"user_id":5,"first":"2026-11-27","code":"excused","text":"pernikahan"}`)
	s.Must(AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-26","code":"excused","state":"requested"}`)
	s.Must(AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-27","code":"on_duty"}`)
	s.SetClock("2026-12-01", "06:00")
	s.Token[AdminID], s.Token[TeacherID] = "", ""
	s.CallRolls(1, "2026-11-02", "2026-11-30")
	s.CallRolls(2, "2026-11-02", "2026-11-28")
	return s
}

// IDs returns one field of the items of a list.
func IDs(r Reply, field string) []string {
	items, _ := r.Doc["items"].([]any)
	out := []string{}
	for _, item := range items {
		m, _ := item.(map[string]any)
		out = append(out, fmt.Sprint(m[field]))
	}
	return out
}

const (
	November                       = "group_id=3&month=2026-11"
	FirstOfNovember attendance.Day = 20_758
	FirstPupil                     = 7 // of NewNovember
)

// NewNovember returns the acceptance case of §4 on 1 December: group 3 has 36 pupils and school from Monday to Friday.
// The first three were sick on 9 days, excused on 5 and absent on 9. The fourth was late once, the fifth on duty.
func NewNovember(t *testing.T) School {
	s := NewSchool(t)
	var pupils []uint64
	for i := range uint64(36) {
		pupils = append(pupils, FirstPupil+i)
		s.Node.SetUp(t, attendance.PutUser{
			Name: fmt.Sprintf("Siswa %02d", i+1), Role: attendance.Student, Active: new(true), Sex: attendance.Sex(i%2 + 1),
			Identifiers: []attendance.Identifier{{Kind: attendance.NIS, Value: fmt.Sprintf("00%02d", i)}, {Kind: attendance.NISN, Value: fmt.Sprintf("00512345%02d", i)}},
		})
	}
	day := []attendance.Hours{attendance.NewHours(7*60, 14*60)}
	week := attendance.Version{Since: FirstOfNovember, Week: attendance.Week{day, day, day, day, day}}
	s.Node.SetUpAll(t, attendance.PutGroup{Name: "X/3", Kind: attendance.Class},
		attendance.Join{GroupID: 3, Users: pupils, DayRange: FirstOfNovember.Onwards()},
		attendance.Join{GroupID: 3, Users: []uint64{TeacherID}, AsTeachers: true, DayRange: FirstOfNovember.Onwards()},
		attendance.PutFact{Content: attendance.Schedule{Name: "B", Versions: []attendance.Version{week}}},
		attendance.PutFact{Content: attendance.Assignment{ScheduleID: 2, DayRange: (FirstOfNovember + 1).Onwards()}})
	note := func(user uint64, days attendance.Day, code attendance.Code) attendance.Body {
		dates := attendance.Dates{First: FirstOfNovember + 1, Last: FirstOfNovember + days}
		return attendance.PutFact{Content: attendance.Note{UserID: user, Dates: dates, Code: code, State: attendance.Approved}}
	}
	s.Node.SetUpAll(t, note(FirstPupil, 11, attendance.Sick), note(FirstPupil+1, 7, attendance.Excused), note(FirstPupil+4, 1, attendance.OnDuty))
	lastMissed := map[uint64]attendance.Day{FirstPupil: 11, FirstPupil + 1: 7, FirstPupil + 2: 11, FirstPupil + 4: 1}
	for n := attendance.Day(1); n < 30; n++ {
		var arrivals []attendance.Body
		for _, id := range pupils {
			fix := attendance.Correction{UserID: id, Day: FirstOfNovember + n, Session: 1, In: attendance.Override{Set: true, At: 7 * 60}, Reason: "x"}
			if id == FirstPupil+3 && n == 1 {
				fix.In.At += 20
			}
			if n > lastMissed[id] {
				arrivals = append(arrivals, attendance.PutFact{Content: fix})
			}
		}
		s.Node.SetUpAll(t, arrivals...)
	}
	s.CallRolls(3, "2026-11-02", "2026-11-12")
	s.SetClock("2026-12-01", "07:00")
	return s
}

type Sheet struct {
	Name, Fingerprint string
	Revision          int
	Revisions         []struct{ Fingerprint, Reason string }
	Rows              []SheetRow
	Totals            map[string]float64
}

type SheetRow struct {
	Name     string
	Days     [][]string
	NotTaken []UntakenSession `json:"not_taken"`
	Totals   map[string]float64
}

type UntakenSession struct {
	Date    string
	Session int
}

func (s School) Sheets(who int, query string) []Sheet {
	s.T.Helper()
	var recap struct{ Items []Sheet }
	if err := json.Unmarshal(s.Must(who, "GET /recap?"+query, "").Bytes, &recap); err != nil {
		s.T.Fatal(err)
	}
	return recap.Items
}

func (s School) Sheet(query string) Sheet { s.T.Helper(); return s.Sheets(AdminID, query)[0] }

var (
	tableRows  = regexp.MustCompile(`(?s)<tr>(.*?)</tr>`)
	tableCells = regexp.MustCompile(`(?s)<t[dh][ >].*?</t[dh]>`)
)

// CellsOf returns the texts of all tables of a page.
func CellsOf(page string) (rows [][]string) {
	for _, row := range tableRows.FindAllString(page, -1) {
		cells := tableCells.FindAllString(row, -1)
		for i, cell := range cells {
			cells[i] = WordsOf(cell)
		}
		rows = append(rows, cells)
	}
	return rows
}

func (s School) Workbook(file []byte) *excelize.File {
	s.T.Helper()
	book, err := excelize.OpenReader(bytes.NewReader(file))
	if err != nil {
		s.T.Fatal(err)
	}
	s.T.Cleanup(func() { _ = book.Close() })
	return book
}

// DecideQueued decides a check-in that was queued at n3 since a time.
func (w *World) DecideQueued(user uint64, kind attendance.Kind, key string, since time.Time) attendance.Outcome {
	w.T.Helper()
	w.Node.Mu.Lock()
	defer w.Node.Mu.Unlock()
	result, err := w.Node.Apply(cluster.Request{ReceivedAt: since, Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: user}, Key: key, Node: "n3",
		Body: attendance.CheckIn{UserID: user, Kind: kind, Recorded: true},
	}})
	if err != nil {
		w.T.Fatal(err)
	}
	return result.Outcome
}

const (
	SignedSheet  = "/recap?" + November
	AllNovember  = `{"month":"2026-11"}`
	SickOnThe2nd = `{"user_id":9,"date":"2026-11-02","code":"sick","reason":"surat dokter"}`
)

var (
	sheetSections = regexp.MustCompile(`(?s)<section class="recap .*?</section>`)
	timeOfPrint   = regexp.MustCompile(`Printed on [^<]*`)
	LogoAddress   = regexp.MustCompile(`/assets/logo\.\w+`)
)

// SignedPaper returns the markup of the sheets that a page prints, without the time of printing.
func (s School) SignedPaper(who int, path string) string {
	s.T.Helper()
	sheets := sheetSections.FindAllString(s.Page(who, path), -1)
	if len(sheets) == 0 {
		s.T.Fatalf("%s prints no sheet", path)
	}
	return timeOfPrint.ReplaceAllString(strings.Join(sheets, "\n"), "")
}

const LowLimits = `{"absent_days":3,"missed_percent":0,"streak_days":3,"late_days":1,"trend_points":25}`

// LeavesEarlier changes Sari's minutes, and none of her attendance codes.
const LeavesEarlier = `{"user_id":7,"date":"` + Monday + `","out":"13:00","reason":"salah tombol"}`

// WantSarisRow checks the row of Sari's sheet for one day. It leaves out the date.
func (s School) WantSarisRow(day, want string) {
	s.T.Helper()
	rows := CellsOf(s.Page(AdminID, fmt.Sprintf("/timesheets?user_id=7&from=%s&to=%s", day, day)))
	if got := strings.Join(rows[1][1:], "|"); got != want {
		s.T.Errorf("%s: got %s, want %s", day, got, want)
	}
}

// The staff of NewStaff. All but Wati are in department 3, which the teacher leads.
const (
	SariID = FirstPupil + iota
	TonoID
	PrincipalID
	WatiID
)

const (
	SariNIP                   = "198001012005012001"
	SarisMonth, StaffNovember = "user_id=7&month=2026-11", "group_id=3&month=2026-11"
)

// NewStaff returns a school with a department from Monday on, and with a principal.
func NewStaff(t *testing.T) School {
	s := NewSchool(t)
	for i, name := range []string{"Sari", "Tono", "Bu Kepala", "Wati"} {
		nip := attendance.Identifier{Kind: attendance.NIP, Value: fmt.Sprint(SariNIP[:17], i+1)}
		s.Node.SetUp(t, attendance.PutUser{
			Name: name, Role: attendance.Teacher, Active: new(true), Identifiers: []attendance.Identifier{nip},
		})
		id := SariID + i
		s.Token[id] = SignToken(bytes.Repeat([]byte{7}, 32), uint64(id), 0, 0, s.Clock.Now().AddDate(0, 0, 29))
	}
	since := (FirstOfNovember + 22).Onwards()
	s.Node.SetUpAll(t, attendance.PutGroup{Name: "Guru", Kind: attendance.Department},
		attendance.Join{GroupID: 3, Users: []uint64{SariID, TonoID, PrincipalID}, DayRange: since},
		attendance.Join{GroupID: 3, Users: []uint64{TeacherID}, AsTeachers: true, DayRange: since})
	s.Must(AdminID, "POST /duties", `{"user_id":9,"kind":"principal","first":"2026-11-01","last":"2026-12-31"}`)
	return s
}

// NewStaffWeek returns NewStaff on 1 December, after a week with each kind of day. Tono works nights.
func NewStaffWeek(t *testing.T) School {
	s := NewStaff(t)
	s.AssignHours(`"user_id":8`, "22:00", "06:00")
	for _, x := range []struct {
		day, clock, kind string
		user             int
	}{
		{Monday, "07:20", "in", SariID}, {Monday, "07:30", "in", WatiID}, {Monday, "09:00", "out", SariID},
		{Monday, "10:00", "in", SariID}, {Monday, "12:00", "out", WatiID}, {Monday, "14:00", "out", SariID},
		{Tuesday, "06:50", "in", SariID}, {Sunday, "08:00", "in", SariID}, {Sunday, "10:30", "out", SariID},
		{"2026-11-30", "22:00", "in", TonoID}, {"2026-12-01", "06:10", "out", TonoID},
		{"2026-12-01", "06:55", "in", SariID},
	} {
		s.SetClock(x.day, x.clock)
		s.Must(DeviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":%q}`, x.user, x.kind))
	}
	for day, kind := range map[int]string{
		25: `"reason":"annual_leave"`, 26: `"reason":"official_travel"`, 27: `"code":"sick"`, 28: `"code":"excused"`,
	} {
		s.Must(AdminID, "POST /notes", fmt.Sprintf(`{"user_id":7,"first":"2026-11-%d",%s}`, day, kind))
	}
	return s
}

type Timesheet struct {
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

func (s School) Timesheets(who int, query string) []Timesheet {
	s.T.Helper()
	var list struct{ Items []Timesheet }
	if err := json.Unmarshal(s.Must(who, "GET /timesheets?"+query, "").Bytes, &list); err != nil {
		s.T.Fatal(err)
	}
	return list.Items
}

// CloseNovember moves to 3 December, and closes November for both classes.
func (s School) CloseNovember() {
	s.T.Helper()
	s.TravelTo("2026-12-03")
	s.Must(AdminID, "POST /closings", `{"month":"2026-11"}`)
}

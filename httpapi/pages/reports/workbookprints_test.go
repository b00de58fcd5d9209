package reports_test

import (
	"encoding/xml"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

// This file prints each kind of workbook with LibreOffice, for TestDownloadsOpenRightInLibreOffice.

const (
	// politeNote has 257 characters, and ends with lastWord.
	politeNote = "Assalamualaikum Bu, mohon izin hari ini anak kami tidak dapat mengikuti pelajaran karena demam dan " +
		"batuk sejak tadi malam. Pagi ini akan kami bawa ke puskesmas, surat dokter menyusul besok. Atas perhatian " +
		"dan pengertian Ibu kami ucapkan terima kasih " + lastWord
	lastWord = "banyak."

	// longName is too wide for every column of names, and ends with lastName.
	longName = "Muhammad Abdurrahman Wiranatakusumah Mangkunegara Hamengkubuwono " + lastName
	lastName = "Zulkarnain"

	// The name of each pupil, teacher and further class of newCrowdedSchool contains rowMark.
	rowMark = "Qx"
)

// printedWorkbook describes the print of a kind of workbook.
type printedWorkbook struct {
	path   string
	onEach []string // the texts that each page shows: from the heading, the status and the column titles
	whole  string   // the end of a long text
	signer string   // the role of the first signature; "" for none
}

// newCrowdedSchool returns a school on 1 December, with November closed for X-1. That class has 46 pupils with a note
// each, 40 classes have one pupil, and the department has 28 teachers. With isWordy, some texts are long.
func newCrowdedSchool(t *testing.T, isWordy bool) (world.School, []printedWorkbook) {
	t.Helper()
	const (
		class, department = 1, 3
		pupils, classes   = 44, 40
		teachers          = 28
	)
	s, next := world.NewLessonSchool(t), uint64(world.OtherTeacherID)
	add := func(group uint64, role attendance.Role, name string) uint64 {
		next++
		s.Node.SetUpAll(t, attendance.PutUser{Name: name, Role: role, Active: new(true)},
			attendance.Join{GroupID: group, Users: []uint64{next}, DayRange: world.FirstOfNovember.Onwards()})
		return next
	}
	text := "Demam " + lastWord
	name, group := lastName, "XI"
	if isWordy {
		text = politeNote
		name, group = longName, "XI"+strings.Repeat(" Teknik Jaringan", 3)
	}

	s.Node.SetUp(t, attendance.PutGroup{Name: "Guru", Kind: attendance.Department})
	for i := range teachers {
		add(department, attendance.Teacher, fmt.Sprint(rowMark, i))
	}
	teacher := add(department, attendance.Teacher, rowMark+" "+name)
	var pupil uint64
	for i := range pupils {
		pupil = add(class, attendance.Student, fmt.Sprint(rowMark, i, " ", []string{name, "Ayu"}[min((i+1)%4, 1)]))
		s.Must(world.AdminID, "POST /checkins", fmt.Sprintf(`{"type":"in","user_id":%d}`, pupil))
		s.Must(world.AdminID, "POST /notes", fmt.Sprintf(`{"user_id":%d,"first":"2026-11-20","code":"sick","text":%q}`,
			pupil, []string{text, "Demam"}[min(i%9, 1)]))
	}
	for i := range uint64(classes) {
		s.Node.SetUp(t, attendance.PutGroup{Name: fmt.Sprint(rowMark, i, " ", group), Kind: attendance.Class})
		add(department+1+i, attendance.Student, fmt.Sprint(rowMark, "-", i))
		group = "XI"
	}
	s.MustTeach(fmt.Sprintf(`"missing":[3],"topic":%q`, rowMark+" "+text))
	s.SetClock("2026-12-01", "07:10")
	s.Token[world.AdminID] = ""
	s.CallRolls(class, "2026-11-02", "2026-11-30")
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":1}`)

	const api, file = "/api/v1", "?format=xlsx&lang=en&"
	const month = "November 2026"
	const ofMonth, ofDays = file + "month=2026-11", file + "from=2026-11-01&to=2026-11-30"
	code := s.Sheet("month=2026-11&group_id=1").Fingerprint
	return s, []printedWorkbook{
		{api + "/recap" + ofMonth + "&group_id=1", []string{"X-1", month, code, "NISN"}, lastName, "Principal"},
		{api + "/recap" + ofDays + "&group_id=1&view=totals", []string{"X-1", "NISN"}, lastName, "Principal"},
		{api + "/recap" + ofDays + "&group_id=1&view=report_card", []string{"X-1", "NISN"}, lastName, "Principal"},
		{api + "/lessons" + ofDays + "&teacher_id=7", []string{"Guru 7", "Topic"}, lastWord, "Principal"},
		{api + "/lessons" + ofDays + "&group_id=1&subject=Matematika&view=pupils", []string{"X-1", "Name"}, "",
			"Principal"},
		{api + "/timesheets" + ofMonth + "&group_id=3", []string{"Guru", month, "Name"}, lastName, "Principal"},
		{api + "/timesheets" + ofMonth + fmt.Sprint("&user_id=", teacher), []string{month, "Name"}, lastName,
			"Principal"},
		{api + "/at-risk" + ofDays + "&all=true", []string{"Name"}, lastName, ""},
		{"/at-risk/excel?all=true&from=2026-11-01&to=2026-11-30", []string{month, "Name"}, lastName, ""},
		{api + "/attendances?format=xlsx", []string{"user_id"}, lastName, ""},
		{api + "/users/export?lang=en", []string{"Name"}, lastName, ""},
		{"/admin/people/import/template", nil, "", ""},
		{"/recap/summary/excel?month=2026-11", []string{month, "S I A"}, "", "Principal"},
		{"/recap/absentees/excel?date=2026-11-20", []string{"20 Nov 2026", "Name"}, lastName, ""},
		{"/recap/notes?group_id=1&month=2026-11", []string{"X-1", month, "NIS"}, lastWord, ""},
		{fmt.Sprintf("/people/%d/semester/excel", pupil), []string{lastName, "S I A"}, "", ""},
		{"/month-end/2026-11/excel", []string{month}, lastName, "Principal"},
	}
}

// printedPage is a page of a PDF file.
type printedPage struct {
	Words []printedWord `xml:"word"`
}

type printedWord struct {
	Text   string  `xml:",chardata"`
	Top    float64 `xml:"yMin,attr"`
	Bottom float64 `xml:"yMax,attr"`
}

func (p printedPage) String() string {
	var all []string
	for _, w := range p.Words {
		all = append(all, w.Text)
	}
	return strings.Join(all, " ")
}

// printInCalc returns the printed pages of each workbook.
func printInCalc(t *testing.T, profile string, s world.School, all []printedWorkbook) (prints [][]printedPage) {
	t.Helper()
	dir := t.TempDir()
	run := func(program string, args ...string) []byte {
		command := exec.CommandContext(t.Context(), program, args...)
		command.Dir = dir
		out, err := command.Output()
		if err != nil {
			t.Fatalf("%s: %v: %s", program, err, out)
		}
		return out
	}

	args := []string{"-env:UserInstallation=file://" + profile, "--headless", "--convert-to", "pdf"}
	for i, w := range all {
		r := s.Do(world.AdminID, http.MethodGet, w.path, "", "Accept-Language", "en")
		if r.StatusCode != http.StatusOK {
			t.Fatalf("%s: %d %.300s", w.path, r.StatusCode, r.Bytes)
		}
		args = append(args, fmt.Sprint(i, ".xlsx"))
		if err := os.WriteFile(filepath.Join(dir, args[len(args)-1]), r.Bytes, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run("soffice", args...)
	if kept := os.Getenv("HADIR_PRINTS"); kept != "" {
		if err := os.CopyFS(filepath.Join(kept, "workbooks-"+filepath.Base(dir)), os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
	}

	for i := range all {
		var document struct {
			Pages []printedPage `xml:"body>doc>page"`
		}
		if err := xml.Unmarshal(run("pdftotext", "-raw", "-bbox", fmt.Sprint(i, ".pdf"), "-"), &document); err != nil {
			t.Fatal(err)
		}
		prints = append(prints, document.Pages)
	}
	return prints
}

// wantRightPrints prints each kind of workbook with short texts, and with long ones.
func wantRightPrints(t *testing.T, profile string) {
	t.Helper()
	s, all := newCrowdedSchool(t, false)
	plain := printInCalc(t, profile, s, all)
	s, all = newCrowdedSchool(t, true)
	wordy := printInCalc(t, profile, s, all)

	for i, w := range all {
		w.check(t, plain[i])
		w.check(t, wordy[i])
		const minHeight = 4.5 // of a word, in points
		if want, got := smallestWord(plain[i]), smallestWord(wordy[i]); got < 0.98*want || got < minHeight {
			t.Errorf("%s: the words are %.1f pt high, and %.1f pt with short texts", w.path, got, want)
		}
	}
}

func smallestWord(pages []printedPage) float64 {
	var heights []float64
	for _, p := range pages {
		for _, w := range p.Words {
			heights = append(heights, w.Bottom-w.Top)
		}
	}
	return slices.Min(heights)
}

// markedRow matches a name or a date that only the rows of a table contain.
var markedRow = regexp.MustCompile(rowMark + `|Ani|Citra|November 2026 \d|\d{4}-\d\d-\d\d`)

func (w printedWorkbook) check(t *testing.T, pages []printedPage) {
	t.Helper()
	var all string
	for i, page := range pages {
		text := page.String()
		all += text + " "
		for _, want := range w.onEach {
			if !strings.Contains(text, want) {
				t.Errorf("%s: page %d of %d lacks %q: %.400s", w.path, i+1, len(pages), want, text)
			}
		}
		if w.signer != "" && strings.Contains(text, w.signer+":") && !markedRow.MatchString(text) {
			t.Errorf("%s: page %d has signatures and no row: %s", w.path, i+1, text)
		}
	}
	if !strings.Contains(all, w.whole) || !strings.Contains(all, w.signer) || strings.Contains(all, "###") {
		t.Errorf("%s lacks %q or %q, or has a column that is too narrow: %.1000s", w.path, w.whole, w.signer, all)
	}
}

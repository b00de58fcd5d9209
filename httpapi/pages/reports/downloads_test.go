package reports_test

import (
	"encoding/xml"
	"fmt"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
)

// awkwardNames are texts that a spreadsheet is tempted to split, convert or compute.
var awkwardNames = []string{
	"Élodie Roux", "Budi;=1+1;x", "Cici,=1+1,x", `Dedi;"=1+1`, "=1+1", "7-1", "Mei 1", "Benar", `1"&A1&"`, "<b>_x0041_",
}

// linkedFiles returns the downloads of a school with awkwardNames by file name, as the pages link them.
func linkedFiles(t *testing.T) (world.School, map[string][]byte) {
	s := world.NewSchool(t)
	var pupils []uint64
	for i, name := range awkwardNames {
		pupils = append(pupils, uint64(world.FirstPupil+i))
		s.Node.SetUp(t, attendance.PutUser{
			Name: name, Role: attendance.Student, Active: new(true),
			Identifiers: []attendance.Identifier{{Kind: attendance.NIS, Value: fmt.Sprint("000", i)}},
		})
	}
	s.Node.SetUpAll(t, attendance.PutGroup{Name: "8-2", Kind: attendance.Class},
		attendance.Join{GroupID: 3, Users: pupils, DayRange: world.FirstOfNovember.Onwards()})
	for _, id := range pupils {
		s.Must(world.AdminID, "POST /checkins", fmt.Sprintf(`{"type":"in","user_id":%d}`, id))
	}
	s.Must(world.AniID, "POST /checkins", `{"type":"in","latitude":-6.175,"longitude":106.827,"accuracy_m":18}`)

	files := make(map[string][]byte)
	links := regexp.MustCompile(`href="([^"]*format=(\w+)[^"]*)" download`)
	for name, path := range map[string]string{"recap": "/recap?group_id=3", "records": "/records"} {
		found := links.FindAllStringSubmatch(s.Page(world.AdminID, path), -1)
		if len(found) != 1 || found[0][2] != "xlsx" {
			t.Fatalf("%s links %q, want only XLSX", path, found)
		}
		link := html.UnescapeString(found[0][1])
		for format, query := range map[string]string{"xlsx": "format=xlsx", "csv": "format=csv&spreadsheet=true"} {
			r := s.Get(world.AdminID, strings.Replace(link, "format=xlsx", query, 1))
			world.WantParts(t, r.Header.Get("Content-Disposition"), "."+format)
			files[name+"."+format] = r.Bytes
		}
	}
	return s, files
}

func TestPagesLinkFilesForSpreadsheets(t *testing.T) {
	t.Parallel()
	s, files := linkedFiles(t)
	world.WantParts(t, string(files["recap.csv"]), "\ufeffNo;NIS;", `;"=""0000""";;Élodie Roux;`, `;"=""8-2""";`)
	world.WantParts(t, string(files["records.csv"]), "\ufeffid;user_id;", `;"Budi;=1+1;x";`, `;"-6,175";"106,827";18;`)
	columns, err := s.Workbook(files["records.xlsx"]).GetCols("Sheet1")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range awkwardNames {
		if !slices.Contains(columns[2], name) {
			t.Errorf("the workbook lacks %q: %q", name, columns[2])
		}
	}

	forPrograms := string(s.Must(world.AdminID, "GET /attendances?format=csv", "").Bytes)
	world.WantParts(t, forPrograms, "id,user_id,", `,"Budi;'=1+1;x",`, ",7-1,", ",-6.175,106.827,18,")
	world.WantAbsent(t, forPrograms, "\ufeff")
}

// calcCell is a cell as LibreOffice has read it.
type calcCell struct {
	Type    string `xml:"value-type,attr"`
	Value   string `xml:"value,attr"`
	Date    string `xml:"date-value,attr"`
	Formula string `xml:"formula,attr"`
	Text    string `xml:"p"`
}

// openInCalc returns the cells of a file. separators has the character codes at which a CSV file is split.
func openInCalc(t *testing.T, profile, name string, file []byte, separators string) []calcCell {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, name), file, 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{"-env:UserInstallation=file://" + profile, "--headless", "--convert-to", "fods", name}
	if separators != "" {
		// The options are: quotation mark, UTF-8, first line, Indonesian, quoted fields may be numbers, detect dates.
		args = append(args, "--infilter=Text - txt - csv (StarCalc):"+separators+",34,76,1,,1057,false,true")
	}
	calc := exec.CommandContext(t.Context(), "soffice", args...)
	calc.Dir = dir
	if out, err := calc.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	converted, err := os.ReadFile(filepath.Join(dir, strings.TrimSuffix(name, filepath.Ext(name))+".fods"))
	if err != nil {
		t.Fatal(err)
	}
	var document struct {
		Repeated []calcCell `xml:"body>spreadsheet>table>table-header-rows>table-row>table-cell"`
		Cells    []calcCell `xml:"body>spreadsheet>table>table-row>table-cell"`
	}
	if err := xml.Unmarshal(converted, &document); err != nil || len(document.Cells) < len(awkwardNames) {
		t.Fatalf("%s has %d cells: %v", name, len(document.Cells), err)
	}
	return append(document.Repeated, document.Cells...)
}

// computed returns the formulas that are more than a string.
func computed(cells []calcCell) (formulas []string) {
	literal := regexp.MustCompile(`^(of:="([^"]|"")*")?$`)
	for _, c := range cells {
		if !literal.MatchString(c.Formula) {
			formulas = append(formulas, c.Formula)
		}
	}
	return formulas
}

func TestDownloadsOpenRightInLibreOffice(t *testing.T) {
	t.Parallel()
	longtest.Only(t)
	needs.Programs(t, "libreoffice", "soffice")
	needs.Programs(t, "pdftotext", "pdftotext")
	const comma, semicolon, all = "44", "59", "44/59/9"
	profile := t.TempDir()
	onlyQuoted := []byte(strings.Repeat("1,\"Budi;=1+1;x\"\n", 9))
	if computed(openInCalc(t, profile, "quoted.csv", onlyQuoted, semicolon)) == nil {
		t.Fatal("LibreOffice computes no formula in a file without guards, so this test would prove nothing")
	}

	t.Run("prints", func(t *testing.T) { wantRightPrints(t, profile) })

	s, files := linkedFiles(t)
	files["api-recap.csv"] = s.Must(world.AdminID, "GET /recap?format=csv", "").Bytes
	files["api-records.csv"] = s.Must(world.AdminID, "GET /attendances?format=csv", "").Bytes
	for name, file := range files {
		ways := []string{comma, semicolon, all}
		if strings.HasSuffix(name, ".xlsx") {
			ways = []string{""}
		}
		for _, separators := range ways {
			cells := openInCalc(t, profile, name, file, separators)
			if formulas := computed(cells); formulas != nil {
				t.Errorf("%s, split at %s: LibreOffice computes %q", name, separators, formulas)
			}
			if separators != comma && !strings.HasPrefix(name, "api-") {
				wantValues(t, name, cells)
			}
		}
	}
}

// wantValues checks that a download has its texts as texts, and its numbers and dates as such.
func wantValues(t *testing.T, name string, cells []calcCell) {
	t.Helper()
	texts := slices.Clone(awkwardNames)
	if strings.HasSuffix(name, ".csv") {
		texts[2], texts[4] = "Cici,'=1+1,x", "'=1+1"
	}
	switch name {
	case "recap.csv":
		texts = append(texts, "No", "0004", "8-2")
	case "recap.xlsx":
		texts = append(texts, "No", "0004")
	default:
		texts = append(texts, "id")
		for kind, is := range map[string]func(calcCell) bool{
			"latitude": func(c calcCell) bool { return c.Value == "-6.175" },
			"date":     func(c calcCell) bool { return c.Date == world.Monday },
			"time":     func(c calcCell) bool { return c.Type == "time" },
		} {
			if !slices.ContainsFunc(cells, is) {
				t.Errorf("%s has no %s", name, kind)
			}
		}
	}
	for _, text := range texts {
		if !slices.ContainsFunc(cells, func(c calcCell) bool { return c.Type == "string" && c.Text == text }) {
			t.Errorf("%s lacks the text %q", name, text)
		}
	}
}

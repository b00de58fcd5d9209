package http_test

import (
	"crypto/sha256"
	"fmt"
	"html"
	"maps"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/longtest"
)

// TestReportsOfGeneratedYearsAgree adds up the cells of the monthly sheets, and compares every report with the result:
// on the screen, in files and in the API, before and after the months are closed. The years have joiners, moves,
// leavers, pupils in two classes, days with two sessions, rolls that were not taken, and totals from a paper register.
func TestReportsOfGeneratedYearsAgree(t *testing.T) {
	t.Parallel()
	years, end := 1, in2027(2, 10)
	if longtest.Enabled(t) {
		years, end = 8, in2027(11, 20)
	}
	for year := range years {
		t.Run(fmt.Sprint(year), func(t *testing.T) {
			t.Parallel()
			seed := sha256.Sum256(fmt.Append(nil, os.Getenv("HADIR_SEED"), "/figures/", year))
			c := newOffice(t, rand.New(rand.NewChaCha8(seed))).liveAndCount(end)
			c.readMonths()
			c.compareMonths()
			c.compareToday()

			for month := wholeYear.Since.Month(); month.Until <= c.today; month = month.Until.Month() {
				c.Must(world.AdminID, "POST /closings", fmt.Sprintf(`{"month":%q}`, monthName(month)))
			}
			c.compareMonths()
			for _, semester := range c.semesters() {
				c.compareSemesterSheets(semester)
				c.comparePeriod(semester)
				c.compareSummonses(semester)
				c.comparePeriod(attendance.DayRange{Since: semester.Since, Until: semester.Since + 25})
			}
			first := in2027(1, 5) + attendance.Day(c.IntN(int(c.today-in2027(1, 20))))
			c.comparePeriod(attendance.DayRange{Since: first, Until: c.today})
			for day := first; day < first+10; day++ {
				c.compareAbsentees(day)
			}
		})
	}
}

func datesQuery(period attendance.DayRange) string {
	return fmt.Sprintf("from=%s&to=%s", period.Since, period.Until-1)
}

func decimal(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }

// percent returns the percentage of missed days with some decimals, or "" if no day is known.
func (n dayCounts) percent(decimals int) string {
	if n.schoolDays() == 0 {
		return ""
	}
	scale := math.Pow10(decimals)
	return decimal(math.Round(100*scale*n.missed()/n.schoolDays()) / scale)
}

// attended is like percent for the other days.
func (n dayCounts) attended(decimals int) string {
	if n.schoolDays() == 0 {
		return ""
	}
	scale := math.Pow10(decimals)
	return decimal((100*scale - math.Round(100*scale*n.missed()/n.schoolDays())) / scale)
}

// cells returns the texts that a table shows for the figures, by the title of their column.
func (f figures) cells(decimals int) map[string]string {
	cells := map[string]string{
		"H": decimal(f.shown["present"] + f.shown["on_duty"]), "% absent": f.recorded.percent(decimals),
	}
	for code, titles := range map[string][]string{
		"sick": {"S", "Sick"}, "excused": {"I", "Excused"}, "absent": {"A", "Absent"}, "late": {"T"}, "unknown": {"?"},
	} {
		for _, title := range titles {
			cells[title] = decimal(f.shown[code])
		}
	}
	return cells
}

// These are the titles of the columns that each kind of table must have.
var (
	cardColumns   = []string{"Sick", "Excused", "Absent", "?"}
	monthColumns  = []string{"S", "I", "A", "H", "T", "% absent"}
	totalsColumns = []string{"S", "I", "A", "H", "T", "% absent", "?"}
	personColumns = []string{"S", "I", "A", "H", "T", "?"}
	pupilColumns  = []string{"T", "S", "I", "A", "?", "% present"}
)

// wantCells compares the figures in a row of a table. head contains the titles of its columns, which must include
// required. A table may omit the column of unknown days if it has none.
func (c *counted) wantCells(where string, head, row []string, want map[string]string, required []string) {
	c.T.Helper()
	for _, title := range required {
		isOptional := (title == "?" || title == "Days not taken") && want[title] == "0"
		if !isOptional && !slices.Contains(head, title) {
			c.T.Errorf("%s: the columns %q lack %q", where, head, title)
		}
	}
	for i, title := range head {
		text, isFigure := want[title]
		if isFigure && row[i] != text {
			c.T.Errorf("%s: %s is %q in %q, want %q", where, title, row[i], row, text)
		}
	}
}

// wantTable compares a table that has a row for each name, and a last row with their sum.
func (c *counted) wantTable(
	where string, table [][]string, rows map[string]figures, sum figures, decimals int, required []string,
) {
	c.T.Helper()
	head := table[0]
	column := slices.IndexFunc(head, func(title string) bool { return title == "Name" || title == "Class" })
	var listed []string
	for _, row := range table[1 : len(table)-1] {
		name, _, _ := strings.Cut(row[column], " (")
		listed = append(listed, name)
		c.wantCells(where, head, row, rows[name].cells(decimals), required)
	}
	if want := slices.Sorted(maps.Keys(rows)); !slices.Equal(listed, want) {
		c.T.Errorf("%s lists %q, want %q", where, listed, want)
	}
	c.wantCells(where, head, table[len(table)-1], sum.cells(decimals), required)
}

// wantTotals compares the totals of the API, which count only attendance codes.
func (c *counted) wantTotals(where string, got map[string]float64, want dayCounts) {
	c.T.Helper()
	for _, code := range []string{"present", "late", "sick", "excused", "on_duty", "absent", "unknown"} {
		if got[code] != want[code] {
			c.T.Errorf("%s: %s is %v, want %v", where, code, got[code], want[code])
		}
	}
	if percent := want.percent(2); percent != "" && decimal(got["exact_percent"]) != percent {
		c.T.Errorf("%s: the percentage is %v, want %s", where, got["exact_percent"], percent)
	}
}

var (
	joinedLines = regexp.MustCompile(` · |: |\n`)
	// screenOnly matches the ids of rows, and the cells that link to a summons.
	screenOnly = regexp.MustCompile(`(?s) id="pupil-\d+"|<td class="summon">.*?</td>`)
)

// firstTable returns the first table of a page, which must equal the first worksheet of a download. Each note of that
// worksheet must be on the page, too.
func (c *counted) firstTable(path, download string) [][]string {
	c.T.Helper()
	page := c.Page(world.AdminID, path)
	first, _, _ := strings.Cut(page, "</table>")
	table := world.CellsOf(screenOnly.ReplaceAllString(first, ""))
	file := c.Get(world.AdminID, download)
	c.Want(file, http.StatusOK, "")
	book := c.Workbook(file.Bytes)
	rows, err := book.GetRows(book.GetSheetName(0))
	if err != nil || len(table) < 2 {
		c.T.Fatalf("%s has the table %q: %v", path, table, err)
	}

	isHead := func(row []string) bool { return slices.Equal(row, table[0]) }
	top := slices.IndexFunc(rows, isHead)
	if top < 0 || len(rows) < top+len(table) {
		c.T.Fatalf("%s has the rows %q, want %q", download, rows, table)
	}
	inFile := rows[top : top+len(table)]
	for i, row := range inFile {
		inFile[i] = append(row, make([]string, max(0, len(table[0])-len(row)))...)
	}
	if diff := cmp.Diff(table, inFile); diff != "" {
		c.T.Errorf("%s (-screen +workbook):\n%s", path, diff)
	}
	words := world.WordsOf(page)
	for _, row := range slices.Concat(rows[min(2, top):top], rows[top+len(table):]) {
		// A cell may join lines that the page shows apart, such as a signer's role and name.
		for _, note := range joinedLines.Split(strings.Join(row, " · "), -1) {
			if !strings.Contains(words, strings.TrimSpace(note)) {
				c.T.Errorf("%s lacks the note %q", path, note)
			}
		}
	}
	return table
}

// compareMonths compares the reports of each month, including those of the month's end.
func (c *counted) compareMonths() {
	for month := wholeYear.Since.Month(); month.Since <= c.today; month = month.Until.Month() {
		c.comparePeriod(month)
		c.compareSheets("view=days&month="+monthName(month), month, monthColumns)
		path := "/month-end/" + monthName(month)
		c.compareSummary(c.firstTable(path+"/sheets", path+"/excel?lang=en"), month)
		c.WantWords(world.AdminID, path, c.ofSchool(month).recorded.attended(0)+"% attended")
	}
}

func (c *counted) comparePeriod(period attendance.DayRange) {
	dates := datesQuery(period)
	c.compareSheets("view=totals&"+dates, period, totalsColumns)
	c.compareSheets("view=report_card&"+dates, period, cardColumns)
	c.compareSummary(c.firstTable("/recap/summary?"+dates, "/recap/summary/excel?lang=en&"+dates), period)
	c.WantWords(world.AdminID, "/recap?view=totals&"+dates, c.ofSchool(period).recorded.attended(0)+"% attended")
	c.compareWeeks(period)
	c.comparePupils(period)
}

// compareSheets compares the sheet of each class in one view.
func (c *counted) compareSheets(view string, period attendance.DayRange, required []string) {
	for class, id := range c.classIDs {
		rows, sum := c.rowsOf(class, period, strings.Contains(view, "report_card"))
		if len(rows) == 0 {
			continue
		}
		query := fmt.Sprintf("%s&group_id=%d", view, id)
		path := "/recap?" + query
		table := c.firstTable(path, "/api/v1"+path+"&format=xlsx&lang=en")
		c.wantTable(path, table, rows, sum, 0, required)

		s := c.Sheet(query)
		c.wantTotals("GET "+path, s.Totals, sum.recorded)
		for _, row := range s.Rows {
			c.wantTotals("GET "+path+": "+row.Name, row.Totals, rows[row.Name].recorded)
		}
		c.compareCSV(path, table, rows, required)
	}
}

// compareCSV compares a CSV file with the table on the screen. Its usual columns count only attendance codes, and the
// paper register and the marks of names have columns of their own.
func (c *counted) compareCSV(path string, screen [][]string, rows map[string]figures, columns []string) {
	var required []string
	for _, title := range columns {
		required = append(required, strings.NewReplacer("% absent", "%", "?", "Days not taken").Replace(title))
	}
	lines := c.CSVOf("GET " + path)
	if len(lines) != len(screen)-1 {
		c.T.Fatalf("%s has %d lines as CSV, and %d on the screen", path, len(lines), len(screen))
	}
	head := lines[0]
	for i, line := range lines[1:] {
		name := line[slices.Index(head, "Name")]
		shown := rows[name].cells(0)
		recorded := figures{rows[name].recorded, rows[name].recorded}.cells(0)
		want := maps.Clone(recorded)
		want["%"], want["Days not taken"] = want["% absent"], want["?"]
		for _, title := range []string{"Sick", "Excused", "Absent"} {
			want[title+" with the paper register"] = shown[title]
		}
		if !maps.Equal(shown, recorded) && !slices.Contains(head, "Paper register until") {
			c.T.Errorf("%s as CSV lacks the paper register of %s", path, name)
		}
		c.wantCells(path+" as CSV", head, line, want, required)

		if remarks := slices.Index(head, "Remarks"); remarks >= 0 && line[remarks] != "" {
			name += " (" + line[remarks] + ")"
		}
		if got := screen[i+1][slices.Index(screen[0], "Name")]; got != name {
			c.T.Errorf("%s: the screen has %q, and the CSV file %q", path, got, name)
		}
	}
}

func (c *counted) compareSummary(table [][]string, period attendance.DayRange) {
	classes := make(map[string]figures)
	for class := range c.classIDs {
		if rows, sum := c.rowsOf(class, period, false); len(rows) > 0 {
			classes[class] = sum
		}
	}
	c.wantTable("the summary "+datesQuery(period), table, classes, c.ofSchool(period), 2, totalsColumns)

	pupils := 0
	for name := range c.days {
		pupils += min(1, len(c.daysIn(name, period)))
	}
	if got := table[len(table)-1][slices.Index(table[0], "Pupils")]; got != strconv.Itoa(pupils) {
		c.T.Errorf("the summary %s has %s pupils, want %d", datesQuery(period), got, pupils)
	}
}

func (c *counted) compareSemesterSheets(semester attendance.DayRange) {
	for name, id := range c.ids {
		if len(c.daysIn(name, semester)) == 0 {
			continue
		}
		path, date := fmt.Sprintf("/people/%d/semester", id), "?lang=en&date="+semester.Since.String()
		table := c.firstTable(path+date, path+"/excel"+date)
		want := c.ofChild(name, semester).cells(0)
		c.wantCells(name+"'s semester", table[0], table[len(table)-1], want, personColumns)
	}
}

type weekTotals struct {
	Monday string
	Totals map[string]float64
}

func (c *counted) compareWeeks(period attendance.DayRange) {
	var got struct {
		Weeks []weekTotals
		Items []struct {
			Name   string
			Totals map[string]float64
		}
	}
	path := "/weeks?" + datesQuery(period)
	c.Decode(world.AdminID, "GET "+path, &got)
	if len(got.Items) == 0 || len(got.Weeks) == 0 {
		c.T.Fatalf("%s is empty", path)
	}
	for _, class := range got.Items {
		_, sum := c.rowsOf(class.Name, period, false)
		c.wantTotals(path+": "+class.Name, class.Totals, sum.recorded)
	}
	for _, week := range got.Weeks {
		monday, err := attendance.ParseDay(week.Monday)
		if err != nil {
			c.T.Fatal(err)
		}
		days := period.Within(attendance.DayRange{Since: monday, Until: monday + 7})
		c.wantTotals(path+": "+week.Monday, week.Totals, c.ofSchool(days).recorded)
	}
	c.WantWords(world.AdminID, path, c.ofSchool(period).recorded.attended(1)+"%")
}

// comparePupils compares the table of all pupils, and the API's list. Its missed days include the paper register.
func (c *counted) comparePupils(period attendance.DayRange) {
	query := "?all=true&" + datesQuery(period)
	var got struct {
		Items []struct {
			world.SheetRow
			Card struct{ Sick, Excused, Absent float64 } `json:"report_card"`
		}
	}
	c.Decode(world.AdminID, "GET /at-risk"+query, &got)
	for _, pupil := range got.Items {
		want := c.ofChild(pupil.Name, period)
		card, shown := pupil.Card, want.shown
		if card.Sick != shown["sick"] || card.Excused != shown["excused"] || card.Absent != shown["absent"] {
			c.T.Errorf("GET /at-risk%s: the report card of %s is %v, want %v", query, pupil.Name, card, shown)
		}
		c.wantTotals("GET /at-risk"+query+": "+pupil.Name, pupil.Totals, want.recorded)
	}

	table := c.firstTable("/at-risk"+query, "/at-risk/excel"+query+"&lang=en")
	listed := make(map[string]bool)
	for _, row := range table[1:] {
		f := c.ofChild(row[0], period)
		want := f.cells(0)
		want["% present"] = f.recorded.attended(0)
		c.wantCells("/at-risk"+query, table[0], row, want, pupilColumns)
		listed[row[0]] = true
	}
	for name := range c.days {
		if !listed[name] && c.ofChild(name, period).recorded.schoolDays() > 0 {
			c.T.Errorf("/at-risk%s lacks %s", query, name)
		}
	}
	if len(got.Items) != len(listed) {
		c.T.Errorf("/at-risk%s has %d pupils, and the API %d", query, len(listed), len(got.Items))
	}
}

var summonsLinks = regexp.MustCompile(`href="(/people/\d+/summons\?[^"]*)" aria-label="Summons: ([^"]*)"`)

// compareSummonses compares each letter that the table of pupils links.
func (c *counted) compareSummonses(period attendance.DayRange) {
	links := summonsLinks.FindAllStringSubmatch(c.Page(world.AdminID, "/at-risk?"+datesQuery(period)), -1)
	if len(links) == 0 {
		c.T.Errorf("the table %s links no summons", datesQuery(period))
	}
	for _, link := range links {
		path, n := html.UnescapeString(link[1]), c.ofChild(html.UnescapeString(link[2]), period).shown
		if strings.Contains(c.Page(world.AdminID, path), `id="day-off"`) { // The pupil has left after the period.
			continue
		}
		c.WantWords(world.AdminID, path,
			fmt.Sprintf("Sick %v; Excused %v; Absent %v; Late %v ", n["sick"], n["excused"], n["absent"], n["late"]))
	}
}

// compareAbsentees compares the list of a day. Each pupil counts once, under the gravest code of her sessions.
func (c *counted) compareAbsentees(day attendance.Day) {
	pupils := make(map[string]int)
	var want []string
	for name := range c.days {
		n := c.ofChild(name, day.Only()).recorded
		codes := []string{"absent", "excused", "sick", "unknown", "present", "late", "on_duty"}
		if i := slices.IndexFunc(codes, func(code string) bool { return n[code] > 0 }); i >= 0 {
			pupils[codes[i]]++
		}
		if n.missed() > 0 {
			want = append(want, name)
		}
	}
	if len(want) == 0 {
		return
	}

	date := "?lang=en&date=" + day.String()
	table := c.firstTable("/recap/absentees"+date, "/recap/absentees/excel"+date)
	var listed []string
	for _, row := range table[1:] {
		if name := row[slices.Index(table[0], "Name")]; name != "" {
			listed = append(listed, name)
		}
	}
	slices.Sort(listed)
	slices.Sort(want)
	if !slices.Equal(listed, want) {
		c.T.Errorf("the absentees of %s are %q, want %q", day, listed, want)
	}
	known := len(want) + pupils["present"] + pupils["late"] + pupils["on_duty"]
	c.WantWords(world.AdminID, "/recap/absentees"+date, fmt.Sprintf(
		" %d sick (S), %d excused (I) and %d absent (A), of %d pupils",
		pupils["sick"], pupils["excused"], pupils["absent"], known))
}

// compareToday compares the overview: today's figures, and the percentage of the last whole week.
func (c *counted) compareToday() {
	c.compareAbsentees(c.today)
	today := c.ofSchool(c.today.Only()).recorded
	want := []string{fmt.Sprintf("%s%% %v of %v pupils came",
		today.attended(0), today["present"]+today["late"], today.schoolDays())}
	for _, code := range []string{"late", "sick", "excused", "absent"} {
		if today[code] > 0 {
			want = append(want, fmt.Sprintf(" %v %s", today[code], code))
		}
	}
	c.WantWords(world.AdminID, "/dashboard", want...)

	monday := c.today - attendance.Day(c.today.Weekday())
	if week := c.ofSchool(attendance.DayRange{Since: monday - 7, Until: monday}).recorded; week.schoolDays() > 0 {
		bar := fmt.Sprintf("%s: %s;", (monday - 7).Time().Format("2 Jan 2006"), week.attended(1))
		world.WantParts(c.T, c.Page(world.AdminID, "/dashboard"), bar)
	}
}

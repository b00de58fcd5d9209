// Package usb parses the log files that attendance machines write to a USB drive.
//
// Each line is one check-in, with a time and a PIN, which identifies the person. 1_attlog.dat has no header, and its
// columns are PIN, time, machine number and status. AGL_001.TXT and the exports of the vendors' PC software start with
// a header, and their columns vary. Any of these files may have been resaved by a spreadsheet.
package usb

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
)

// Log is the content of a file.
type Log struct {
	Lines      []attendance.MachineLine
	Unreadable int     // the number of lines that could not be parsed
	Faults     []Fault // the errors of the first maxFaults unreadable lines
}

// Fault is a parse error: it describes why a line of a file is unreadable.
type Fault struct {
	Line   int          `json:"line"`
	Text   string       `json:"text"`
	Code   invalid.Code `json:"code"`
	Reason string       `json:"reason"`
}

// maxFaults limits Log.Faults, and maxQuoted the length of the text that a fault quotes.
const maxFaults, maxQuoted = 100, 80

// Order is the order of day and month in a date that ends in the year. With the zero value, the order is inferred from
// the file.
type Order string

// The orders.
const (
	DayFirst   Order = "day"
	MonthFirst Order = "month"
)

// ParseOrder returns the order with a name, and reports whether there is one. The empty name is the zero value.
func ParseOrder(name string) (Order, bool) {
	order := Order(name)
	return order, order == "" || order == DayFirst || order == MonthFirst
}

// layout contains the column indexes of a file, counted from 0, or -1 for a missing column. If the time of day has a
// column of its own, clock is that column, and time is the column of the date.
type layout struct{ pin, time, clock, status int }

var (
	// titles lists the English and Indonesian column titles of each field. The fields "name", "no" and "zkteco" only
	// help to find the PIN in an export of ZKTeco's PC program; see layoutOf.
	titles = table.Titles{
		"pin":    {"EnNo", "Enroll No", "User ID", "AC-No", "No. ID"},
		"time":   {"DateTime", "Tanggal Waktu", "Tgl/Waktu", "Waktu", "Jam"},
		"date":   {"Tanggal"},
		"status": {"In/Out", "State"},
		"name":   {"Nama"},
		"no":     {"Nomor"},
		"zkteco": {"Location ID", "VerifyCode"},
	}
	// weakTitles apply only to a field that has no column in titles. For example, "Employee ID" is the PIN only if the
	// file has no "User ID".
	weakTitles = table.Titles{
		"pin":    {"Enroll Number", "Employee ID", "Personnel ID"},
		"time":   {"Date And Time", "Check Time", "Att. Time", "Punch Time"},
		"status": {"In/Out Status", "Punch State"},
	}
	// personTitle matches the table.Key of other titles for a person's number, such as "ID" and "No. Induk" (school
	// registration number). NIS, NISN, NIP, NIK, NIY and NUPTK are Indonesian identity numbers of pupils and staff.
	personTitle = regexp.MustCompile(`^(no|nomor|kode|id)?(u?id|pin|nisn?|ni[pky]|nuptk|induk|kode|code|absen|` +
		`pegawai|karyawan|siswa|guru|user|staff|emp|employee|badge|finger|enroll)(id|no|number|code)?$`)
)

// columns maps each field in titles to the index of its first column, counted from 0.
type columns map[string]int

// columnsOf finds the known titles in cells. Later assignments win, so the weak titles come first, and the cells are
// read from right to left.
func columnsOf(cells []table.Cell) columns {
	at := make(columns)
	for _, known := range []table.Titles{weakTitles, titles} {
		for i, c := range slices.Backward(cells) {
			if field := known.Field(c.Text); field != "" {
				at[field] = i
			}
		}
	}
	return at
}

// of returns the column of a field; -1 for none.
func (at columns) of(field string) int {
	if i, ok := at[field]; ok {
		return i
	}
	return -1
}

// layoutOf interprets cells as column titles, and reports whether they form a header: one with a PIN and a time.
func layoutOf(cells []table.Cell) (layout, bool) {
	at := columnsOf(cells)
	found := layout{pin: at.of("pin"), time: at.of("time"), clock: -1, status: at.of("status")}

	// In most tables "No." counts the lines. ZKTeco's PC program has the PIN under it, after the name.
	isAfterName := 0 <= at.of("name") && at.of("name") < at.of("no")
	if found.pin < 0 && (isAfterName || at.of("zkteco") >= 0) {
		found.pin = at.of("no")
	}
	if at.of("date") >= 0 {
		found.time, found.clock = at.of("date"), at.of("time")
	}
	return found, found.pin >= 0 && found.time >= 0
}

// header contains the two interpretations of a header with empty cells. The cells are either untitled columns, or tabs
// that only align the titles on a screen.
type header struct {
	spaced, packed layout // with and without the empty cells
	titles         int    // the number of cells that are not empty
}

// headerOf returns the header in a line, and reports whether it is one.
func headerOf(l table.Line) (header, bool) {
	spaced, isHeader := layoutOf(l.Cells)
	if !isHeader {
		return header{}, false
	}
	filled := pack(l).Cells
	packed, _ := layoutOf(filled) // It has the same titles.
	return header{spaced: spaced, packed: packed, titles: len(filled)}, true
}

// pack returns a line without its empty cells.
func pack(l table.Line) table.Line {
	l.Cells = slices.DeleteFunc(slices.Clone(l.Cells), func(c table.Cell) bool { return c.Text == "" })
	return l
}

// read parses a line below the header. If the line has exactly one value for each title, the values are taken in order.
// Otherwise the line's length suggests whether it has the header's empty columns. If the chosen layout finds no time,
// the other layout is tried.
func (h header) read(l table.Line) row {
	if filled := pack(l); len(filled.Cells) == h.titles {
		if r := h.packed.read(filled); r.time != nil {
			return r
		}
	}

	first, second := h.spaced, h.packed
	if len(l.Cells) <= h.titles {
		first, second = second, first
	}
	r := first.read(l)
	if r.time == nil {
		return second.read(l)
	}
	return r
}

var (
	// attlog is the layout of 1_attlog.dat, and the default for a file without a header.
	attlog = layout{pin: 0, time: 1, clock: -1, status: 3}

	// timeForm matches a time such as "2026-01-05 06:45:10" or "5/1/2026 6.45 AM". Groups 1 to 3 are the numbers of the
	// date as written, 4 to 6 the hour, minute and optional second, and 7 is AM or PM.
	timeForm = regexp.MustCompile(`^(\d{4}|\d\d?)[-/.](\d\d?)[-/.](\d{4}|\d\d?)(?:\s+|T)` +
		`(\d\d?)[:.](\d\d)(?:[:.](\d\d)(?:\.0+)?)?\s*([AaPp][Mm])?$`)
	anyClock = regexp.MustCompile(`\d:\d\d`)
	pinForm  = regexp.MustCompile(`^[0-9A-Za-z_-]+$`)

	// statuses maps the words of the status column to a direction. "Masuk" is in; "keluar" and "pulang" are out.
	statuses = map[string]attendance.Kind{
		"dutyon": attendance.In, "in": attendance.In, "cin": attendance.In, "masuk": attendance.In,
		"checkin": attendance.In, "cmasuk": attendance.In,
		"checkout": attendance.Out, "ckeluar": attendance.Out, "keluar": attendance.Out, "cpulang": attendance.Out,
		"dutyoff": attendance.Out, "out": attendance.Out, "cout": attendance.Out, "pulang": attendance.Out,
	}
)

// row is a line of a file whose date has yet to be read.
type row struct {
	number    int // the line number
	text, pin string
	time      []string // the match of timeForm
	kind      attendance.Kind
	fault     invalid.Code // why the line is unreadable; "" if it may be readable
}

// read extracts the PIN, the time and the direction from the cells of a line.
func (at layout) read(l table.Line) row {
	status := l.Cell(at.status).Text
	r := row{
		number: l.Number, text: quote(l), pin: l.Cell(at.pin).Text,
		time: timeForm.FindStringSubmatch(strings.TrimSpace(l.Cell(at.time).Text + " " + l.Cell(at.clock).Text)),
		kind: cmp.Or(attendance.ButtonOf(status), statuses[table.Key(status)]),
	}
	switch {
	case r.time == nil:
		r.fault = invalid.NoLineTime
	case !pinForm.MatchString(r.pin) || len(r.pin) > attendance.MaxPIN || l.Cell(at.pin).IsRounded():
		r.fault = invalid.NoLinePIN
	case r.time[6] == "": // Without seconds, it would not be recognized as the same line from the network.
		r.fault = invalid.NoSeconds
	}
	return r
}

// quote returns the start of a line.
func quote(l table.Line) string {
	var texts []string
	for _, c := range l.Cells {
		texts = append(texts, c.Text)
	}
	return input.Shorten(strings.Join(texts, " "), maxQuoted)
}

// scanner collects the rows of a file.
type scanner struct {
	read      func(table.Line) row // parses a line in the layout that was found last
	hasHeader bool
	rows      []row

	// These explain why no row can be read.
	titles   *table.Line // the last header that lacks a title, or nil
	partial  layout      // the columns that it names
	hasTimes bool        // a line has a date and a time in these columns
}

// add handles the next line. A header changes the layout, and any other line becomes a row. Lines without a time above
// the first row are skipped.
func (s *scanner) add(l table.Line) error {
	if len(s.rows) == 0 {
		s.checkTitles(l)
	}
	if s.titles != nil && !s.hasTimes {
		s.hasTimes = s.partial.read(l).time != nil
	}
	if h, is := headerOf(l); is {
		s.read, s.hasHeader = h.read, true
	} else if r := s.read(l); len(s.rows) > 0 || r.time != nil || anyClock.MatchString(r.text) {
		s.rows = append(s.rows, r) // The titles above the first row have no time.
	}
	return nil
}

// checkTitles examines a line above the first row. If the line is an incomplete header, it records the line in
// s.titles. The rows are then read in the attlog layout only if the first title names a person's number. Below
// "#" or "No. Urut", the first column contains running numbers, which must not be read as PINs.
func (s *scanner) checkTitles(l table.Line) {
	at := columnsOf(l.Cells)
	found, isHeader := layoutOf(l.Cells)
	// The line is a row of titles if a known title is in a later column, or if it begins with "No.".
	areTitles := found.pin > 0 || found.time > 0 || at.of("name") > 0 || at.of("no") == 0
	switch {
	case found.pin >= 0 && at.of("time") < 0: // A PIN, but no time of day.
		s.titles, s.partial = &l, found
	case isHeader:
		s.titles = nil
	case found.time >= 0 || areTitles:
		s.titles, s.partial = &l, found
	}

	if areTitles && !s.hasHeader {
		s.read = found.read
		if found.pin == attlog.pin || personTitle.MatchString(table.Key(l.Cell(attlog.pin).Text)) {
			s.read = attlog.read
		}
	}
}

// missingTitle returns the error for s.titles. It names the PIN only if the lines have times. Otherwise the file is a
// report, which no title can turn into a log.
func (s *scanner) missingTitle() error {
	code := invalid.NoTimeTitle
	if s.partial.pin < 0 && s.hasTimes {
		code = invalid.NoPINTitle
	}
	return problem.InvalidField("file", code, s.titles.Number, quote(*s.titles))
}

// Read returns the lines of a file. Its error is a problem with one invalid.Field named "file".
func Read(content []byte, stated Order) (log Log, err error) {
	file := scanner{read: attlog.read}
	if _, err := table.Scan(content, file.add); err != nil {
		return log, err
	}
	rows := file.rows
	dayFirst, err := isDayFirst(rows, stated)
	if err != nil {
		return log, err
	}

	// Convert the rows, and count those that fail.
	for _, r := range rows {
		line := attendance.MachineLine{PIN: r.pin, Kind: r.kind}
		if r.fault == "" {
			wall, ok := parseTime(r.time, dayFirst)
			if line.Wall = attendance.MillisOf(wall); ok && line.Check() == nil {
				log.Lines = append(log.Lines, line)
				continue
			}
		}
		log.Unreadable++
		if code := cmp.Or(r.fault, invalid.NoLineTime); len(log.Faults) < maxFaults {
			log.Faults = append(log.Faults, Fault{r.number, r.text, code, invalid.New("", code).Text()})
		}
	}

	// If no line is readable, return the most specific reason.
	switch {
	case len(log.Lines) > 0:
		return log, nil
	case slices.ContainsFunc(rows, func(r row) bool { return r.fault == invalid.NoSeconds }):
		return log, problem.InvalidField("file", invalid.NoSeconds)
	case file.titles != nil:
		return log, file.missingTitle()
	case len(rows) > 0:
		return log, problem.InvalidField("file", invalid.NoGoodLine, rows[0].number, rows[0].text)
	}
	return log, problem.InvalidField("file", invalid.NoLines)
}

// isDayFirst reports whether dates such as 01/05/2026 begin with the day. Unless the order is stated, a date with a
// number above 12 must reveal it. A date that contradicts the stated order is an error, because the other dates would
// be misread.
func isDayFirst(rows []row, stated Order) (bool, error) {
	var dayFirst, monthFirst bool
	var doubtful row // the first row whose date depends on the order
	for _, r := range rows {
		// Only a date that ends in the year can be ambiguous.
		if r.time == nil || len(r.time[3]) != len("2026") {
			continue
		}
		a, b := number(r.time[1]), number(r.time[2])
		if stated == MonthFirst && a > 12 && b <= 12 || stated == DayFirst && b > 12 && a <= 12 {
			return false, problem.InvalidField("file", invalid.OtherOrder, r.number, r.time[0])
		}
		dayFirst, monthFirst = dayFirst || a > 12, monthFirst || b > 12
		if a != b && doubtful.time == nil {
			doubtful = r
		}
	}

	switch {
	case stated != "":
		return stated == DayFirst, nil
	case dayFirst == monthFirst && doubtful.time != nil: // The file shows neither order, or both.
		return false, problem.InvalidField("file", invalid.DayOrMonth, doubtful.number, doubtful.time[0])
	}
	return dayFirst, nil
}

// parseTime returns the time in a match of timeForm, and reports whether it exists.
func parseTime(m []string, dayFirst bool) (time.Time, bool) {
	year, month, day := number(m[1]), number(m[2]), number(m[3])
	switch {
	case len(m[3]) != len("2026"):
	case dayFirst:
		year, day = day, year
	default:
		year, month, day = day, year, month
	}
	hour, minute, second := number(m[4]), number(m[5]), number(m[6])
	switch half := strings.ToLower(m[7]); {
	case half == "am" && hour == 12:
		hour = 0
	case half == "pm" && hour < 12:
		hour += 12
	}
	t := time.Date(year, time.Month(month), day, hour, minute, second, 0, time.UTC)
	return t, int(t.Month()) == month && t.Day() == day && t.Hour() == hour && t.Minute() == minute
}

// number returns the value of some digits, and 0 for none.
func number(digits string) int {
	n, err := strconv.Atoi(digits)
	if err != nil {
		return 0
	}
	return n
}

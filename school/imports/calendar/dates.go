package calendar

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file parses dates as people type them, such as "17/08/2032", "21 s.d. 31 Desember" (21 to 31 December) or
// "Senin, 3 dan 4 Mei" (Monday, 3 and 4 May). It works in two steps. parseSpelling records only what the cell says.
// After the whole file has revealed the order of day and month and the default year, spelling.periods computes the
// days.

// Order is the order of day and month in a date such as 01/05/2032.
type Order string

// The orders.
const (
	DayFirst   Order = "day"
	MonthFirst Order = "month"
)

const months = 12

// date is a date as it is written. An omitted part is 0.
type date struct {
	year, month, day int

	isNumeric bool // day is the first number and month the second; complete swaps them for MonthFirst
	endsRange bool // this date ends a range that the previous date begins
}

// spelling is the content of a cell with dates: one date, a range, or a list of both.
type spelling struct {
	dates    []date
	weekdays []time.Weekday

	hasTime       bool // the cell has a time of day other than midnight
	hasShortYear  bool // a year has two digits
	isSerial      bool // the cell is a spreadsheet's count of days, such as 48443
	startsByMonth bool // the month precedes the day, as in December 21-31
}

var (
	monthNames = names(
		"januari january jan", "februari pebruari february feb peb", "maret march mar mrt", "april apr", "mei may",
		"juni june jun", "juli july jul", "agustus august agu agt ags agst agus agust aug", "september sep sept",
		"oktober october okt oct", "november nopember nov nop", "desember december des dec")
	weekdayNames = names(
		"minggu ahad min mgg sunday sun", "senin sen monday mon", "selasa sel tuesday tue tues",
		"rabu rab wednesday wed",
		"kamis kam thursday thu thur thurs", "jumat jum friday fri", "sabtu sab saturday sat")

	rangeWords  = strings.Fields("- sd sampai hingga to until till through thru")
	listWords   = strings.Fields(", ; & dan and")
	fillerWords = strings.Fields(". / ( ) tanggal tgl hari bulan tahun mulai dari dengan dgn from of the st nd rd th")
)

// names maps each word of the first list to 1, each word of the second list to 2, and so on.
func names(lists ...string) map[string]int {
	numbers := make(map[string]int)
	for i, list := range lists {
		for name := range strings.FieldsSeq(list) {
			numbers[name] = i + 1
		}
	}
	return numbers
}

var (
	plainSigns = strings.NewReplacer("–", "-", "—", "-", "−", "-", "‐", "-", "‑", "-", "~", "-",
		"'", "", "’", "", "`", "")
	// sampai matches "s.d." and "s/d", short for "sampai dengan" (up to and including).
	sampai = regexp.MustCompile(`s ?[./] ?d\.?([^a-z]|$)`)
	// dayCount matches a length, such as "(3 hari)".
	dayCount = regexp.MustCompile(`\(\d+ (hari|days?)\)`)
	// clock matches the last digit of a date and a time after it, with an optional zone such as WIB.
	clock = regexp.MustCompile(`(\d)[ ,t]+(\d\d?:\d\d(?::\d\d(?:\.\d+)?)?(?: ?[ap]m)?|` +
		`00?\.00(?:\.00)?)(?:z|\+\d\d:?\d\d| wita| wib| wit)?`)
	midnight = regexp.MustCompile(`(?i)^(00?([:.]0+)*( ?am)?|12([:.]0+)* ?am)$`)
	// serial matches a spreadsheet's count of days since 30 December 1899, for the years 1982 to 2119.
	serial = regexp.MustCompile(`^[3-7]\d{4}([.,]0+)?$`)

	// token matches, in this order: a date with the year first, a date in numbers, a day and a month in numbers, a
	// date such as 17-Aug-32, a number, a word, and a sign.
	token = regexp.MustCompile(`\d{4}[-/.]\d\d?[-/.]\d\d?|\d{8}|` +
		`\d\d?(?:-\d\d?-|/\d\d?/|\.\d\d?\.)\d{2,4}|\d\d?/\d\d?|\d\d?-[a-z]{3,}-\d{2,4}|\d+|[a-z]+|\S`)
	tokenParts = regexp.MustCompile(`\d+|[a-z]+`)
	// weekdaysAfter matches weekdays in parentheses, such as "(senin - rabu)", whose dash begins no range of dates.
	weekdaysAfter = regexp.MustCompile(`\(([a-z]+) *(?:-|sd) *([a-z]+)\)`)
	dayAndMonth   = regexp.MustCompile(`^(\d\d?)-([a-z]+)$`)                          // 17-agu
	spacedDate    = regexp.MustCompile(`^(\d\d?) ?[-/. ] ?(\d\d?) ?[-/. ] ?(\d{4})$`) // 17 08 2032
)

// parseSpelling parses a cell, and reports whether it consists of dates.
func parseSpelling(text string) (s spelling, ok bool) {
	if len(text) > maxText {
		return s, false
	}
	text = plainSigns.Replace(strings.ToLower(strings.Join(strings.Fields(text), " ")))
	if serial.MatchString(text) {
		t := time.Date(1899, time.December, 30+atoi(text[:5]), 0, 0, 0, 0, time.UTC)
		return spelling{dates: []date{{year: t.Year(), month: int(t.Month()), day: t.Day()}}, isSerial: true}, true
	}
	// Remove times and lengths, and rewrite the forms whose dashes, dots or spaces the parser would misread.
	for _, match := range clock.FindAllStringSubmatch(text, -1) {
		s.hasTime = s.hasTime || !midnight.MatchString(match[2])
	}
	text = clock.ReplaceAllString(text, "$1 ")
	text = sampai.ReplaceAllString(dayCount.ReplaceAllString(text, ""), " sd $1")
	text = weekdaysAfter.ReplaceAllString(text, "($1 $2)")
	text = dayAndMonth.ReplaceAllString(text, "$1 $2")
	text = spacedDate.ReplaceAllString(text, "$1/$2/$3")

	p := dateParser{spelling: s}
	for _, t := range token.FindAllString(text, -1) {
		if !p.read(t) {
			return s, false
		}
	}
	return p.spelling, len(p.dates) > 0 && !p.inRange
}

// through returns the range from the date of s to that of end.
func (s spelling) through(end spelling) spelling {
	end.dates[0].endsRange = true
	return spelling{
		dates: append(s.dates, end.dates...), weekdays: append(s.weekdays, end.weekdays...),
		hasTime: s.hasTime || end.hasTime, hasShortYear: s.hasShortYear || end.hasShortYear,
		isSerial: s.isSerial, startsByMonth: s.startsByMonth,
	}
}

func (s spelling) hasYear() bool {
	return slices.ContainsFunc(s.dates, func(d date) bool { return d.year != 0 })
}

// dateParser collects the dates of a text from its tokens.
type dateParser struct {
	spelling
	isSeparated bool // a comma or the like follows the last date
	inRange     bool // a dash or the like follows the last date
}

// read consumes a token, and reports whether it is valid at this position.
func (p *dateParser) read(t string) bool {
	switch {
	case slices.Contains(fillerWords, t):
	case slices.Contains(listWords, t):
		p.isSeparated = true
	case slices.Contains(rangeWords, t):
		p.inRange = len(p.dates) > 0 // an earlier dash is between weekdays
	case weekdayNames[t] != 0:
		p.weekdays = append(p.weekdays, time.Weekday(weekdayNames[t]-1))
	case monthNames[t] != 0:
		return p.readMonth(monthNames[t])
	case t[0] >= '0' && t[0] <= '9':
		return p.readDigits(t)
	default:
		return false
	}
	return true
}

// open returns the date that the next token continues, or nil if the next token begins a new date.
func (p *dateParser) open() *date {
	if len(p.dates) == 0 || p.isSeparated || p.inRange {
		return nil
	}
	return &p.dates[len(p.dates)-1]
}

// add reports whether a new date may begin here, and appends it.
func (p *dateParser) add(d date) bool {
	d.endsRange = p.inRange
	n := len(p.dates)
	// A range has only two ends, so "1-3-5" is refused. Two dates need a separator between them.
	if n > 0 && (d.endsRange && p.dates[n-1].endsRange || p.open() != nil) {
		return false
	}
	p.dates = append(p.dates, d)
	p.isSeparated, p.inRange = false, false
	return true
}

// readMonth consumes the name of a month. It completes the current date ("21 Desember"), or begins a date if the text
// puts months first ("December 21").
func (p *dateParser) readMonth(month int) bool {
	if d := p.open(); d != nil && d.month == 0 && !p.startsByMonth {
		d.month = month
		return true
	}
	p.startsByMonth = p.startsByMonth || len(p.dates) == 0
	return p.startsByMonth && p.add(date{month: month})
}

// readDigits consumes a token that begins with a digit: a number, or a whole date such as 20320817, 2032-08-17, 17/08
// or 17-aug-32.
func (p *dateParser) readDigits(t string) bool {
	if len(t) == len("20060102") && atoi(t) > 0 {
		t = t[:4] + "-" + t[4:6] + "-" + t[6:]
	}
	parts := tokenParts.FindAllString(t, -1)
	switch {
	case len(parts) == 1:
		return p.readNumber(t)
	case len(parts[0]) == 4:
		return p.add(date{year: atoi(parts[0]), month: atoi(parts[1]), day: atoi(parts[2])})
	}
	d := date{day: atoi(parts[0]), month: cmp.Or(monthNames[parts[1]], atoi(parts[1])), isNumeric: atoi(parts[1]) > 0}
	if len(parts) == 3 {
		d.year = p.year(parts[2])
	}
	return d.month > 0 && p.add(d)
}

// readNumber consumes a single number, which is a day or a year.
func (p *dateParser) readNumber(t string) bool {
	d := p.open()
	switch {
	case len(t) == 4 && len(p.dates) > 0 && !p.inRange: // It is a year, even after a comma: "May 3, 2032".
		d, p.isSeparated = &p.dates[len(p.dates)-1], false
	case len(t) > 2 || atoi(t) == 0:
		return false
	case d == nil: // It is the day that begins a new date.
		return p.add(date{day: atoi(t)})
	case d.day == 0: // It is the day after a month's name.
		d.day = atoi(t)
		return true
	}
	// The number can only be a year. That needs at least two digits, and a date that has a month but no year yet.
	if len(t) == 1 || d.year != 0 || d.month == 0 && !p.startsByMonth {
		return false
	}
	d.year = p.year(t)
	return true
}

// year returns the year that digits stand for. It is at least 1, because 0 means that the year is omitted.
func (p *dateParser) year(digits string) int {
	if len(digits) == 2 {
		p.hasShortYear = true
		return 2000 + atoi(digits)
	}
	return max(atoi(digits), 1)
}

// atoi returns 0 for a text that is no number.
func atoi(s string) int {
	n, err := strconv.Atoi(s)
	if err != nil {
		return 0
	}
	return n
}

// shownOrder returns the order that a date proves, as 17/08 proves DayFirst. It returns "" if the date proves none.
func (d date) shownOrder() Order {
	switch {
	case d.isNumeric && d.day > months && d.day <= 31 && d.month <= months:
		return DayFirst
	case d.isNumeric && d.month > months && d.month <= 31 && d.day <= months:
		return MonthFirst
	}
	return ""
}

// years contains the default year for dates without one: a single year, or the two years of a school year. It is zero
// if there is no default.
type years struct{ first, last int }

// of returns the default year for a month. For a school year such as 2032/2033, it returns 0 for July, because the
// calendar may include July of both years.
func (y years) of(month int) int {
	switch {
	case y.first == y.last || month > int(time.July):
		return y.first
	case month < int(time.July):
		return y.last
	}
	return 0
}

// complete returns the dates with all their parts. A date takes what it lacks from its neighbour: in
// 28 Des - 2 Jan 2033, December is in 2032.
func (s spelling) complete(order Order, y years) []date {
	dates := slices.Clone(s.dates)
	// Apply the order. In "December 21-31", the month carries forward.
	for i, d := range dates {
		if d.isNumeric && order == MonthFirst {
			dates[i].day, dates[i].month = d.month, d.day
		}
		if i > 0 && s.startsByMonth {
			dates[i].month = cmp.Or(dates[i].month, dates[i-1].month)
		}
	}
	// In "21-31 Desember 2032", the month and the year carry backward.
	for i := len(dates) - 2; i >= 0; i-- {
		d, next := &dates[i], dates[i+1]
		d.month = cmp.Or(d.month, next.month)
		if d.year == 0 && next.year != 0 {
			d.year = next.year - wraps(*d, next)
		}
	}
	// A date that still lacks a year follows the date before it, or else gets the default.
	for i := range dates {
		switch d := &dates[i]; {
		case d.year != 0:
		case i > 0 && dates[i-1].year != 0:
			d.year = dates[i-1].year + wraps(dates[i-1], *d)
		default:
			d.year = y.of(d.month)
		}
	}
	return dates
}

// wraps returns 1 if a new year begins between two dates, and otherwise 0.
func wraps(d, next date) int {
	// A step back of up to three months is taken for a mistake, as in 5 Mei - 3 April.
	if d.month > next.month+months/4 {
		return 1
	}
	return 0
}

// periods returns the days of a spelling, or the code of its flaw. Listed days that follow each other are one period.
func (s spelling) periods(order Order, y years) (all []attendance.Dates, flaw Code) {
	for _, d := range s.complete(order, y) {
		t := time.Date(d.year, time.Month(d.month), d.day, 0, 0, 0, 0, time.UTC)
		switch {
		case d.day == 0 || d.month == 0:
			return nil, BadDate
		case d.year == 0:
			return nil, NoYear
		case t.Day() != d.day || int(t.Month()) != d.month:
			return nil, NoSuchDay
		}
		day, n := attendance.DateOf(t), len(all)
		if d.endsRange || n > 0 && all[n-1].Last+1 == day {
			all[n-1].Last = day
		} else {
			all = append(all, attendance.Dates{First: day, Last: day})
		}
	}
	return all, ""
}

// fitsWeekdays reports whether each named weekday is among the days.
func (s spelling) fitsWeekdays(periods []attendance.Dates) bool {
	var found [7]bool
	for _, p := range periods {
		for day := p.First; day <= min(p.Last, p.First+6); day++ {
			found[day.Time().Weekday()] = true
		}
	}
	return !slices.ContainsFunc(s.weekdays, func(w time.Weekday) bool { return !found[w] })
}

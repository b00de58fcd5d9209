package roster

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/imports/table"
	"github.com/hadir-school/hadir/school/input"
)

// This file reads single cells of an imported list of people, and undoes or detects what spreadsheets do to
// identifiers. For example, the NISN 0099001017 arrives as 99001017, and gets its zeros back. An 18-digit NIP arrives
// as 1.98E+17, and is reported as rounded, because its digits are lost.
//
// A pupil has a NIS (the school's own number) and a NISN (the national number). The staff have a NIP (employee number)
// and a NUPTK (national teacher number). Dapodik is the national school database, which has ids of its own.

// isDate reports whether a workbook stores a date or a time of day in a cell.
func isDate(c table.Cell) bool { return c.Kind == table.Date || c.Kind == table.Clock }

// clean returns a text with single spaces between its words, and without the invisible characters that copying commonly
// adds. It keeps the joiners, which some scripts need.
func clean(text string) string {
	text = strings.Map(func(r rune) rune {
		if strings.ContainsRune("\u00ad\u200b\u200e\u200f\u202a\u202c\u202d\u2060\ufeff", r) {
			return -1
		}
		return r
	}, text)
	return strings.Join(strings.Fields(text), " ")
}

// unwrap returns the clean text of a cell without the formula ="…", in which exports protect leading zeros.
func unwrap(text string) string {
	text = clean(text)
	if len(text) > 2 && strings.HasPrefix(text, `="`) && strings.HasSuffix(text, `"`) {
		return clean(text[2 : len(text)-1])
	}
	return text
}

// unmark returns the text of a cell other than a name: without a formula around it, and without the apostrophe that
// marks a cell as text.
func unmark(text string) string { return strings.TrimLeft(unwrap(text), "'‘’`´ ") }

// compact returns the compact form of a text: only its letters, in lower case, and its digits. For example, "No. Induk"
// becomes "noinduk".
func compact(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsNumber(r) {
			return r
		}
		return -1
	}, names.Key(text))
}

var formulaError = regexp.MustCompile(`^(#(N/A|REF!|VALUE!|NAME\?|DIV/0!|NUM!|NULL!|SPILL!|ERROR!|#+)|Err:\d+)$`)

// isNone reports whether a text stands for an empty cell. A failed formula does not, because it hides a value.
func isNone(text string) bool {
	return attendance.IsPlaceholder(text) && !formulaError.MatchString(text)
}

// checkFormula returns an error if a cell shows that its formula has failed.
func checkFormula(field, text string) error {
	if formulaError.MatchString(text) {
		return invalid.New(field, invalid.CellError, shorten(text))
	}
	return nil
}

// months matches the abbreviation of a month in Indonesian or English.
const months = `(jan|feb|peb|mar|apr|mei|may|jun|jul|agu|ags|agt|aug|sep|okt|oct|nov|nop|des|dec)`

var (
	// monthDate matches how a spreadsheet shows 7-1 or 7/26 after it has taken them for a date.
	monthDate = regexp.MustCompile(`(?i)^(\d{1,2}[- ]` + months + `([- ]\d{2,4})?|` + months + `[- ]\d{1,2})$`)
	// label matches a label in front of a number, as in "NIP. 1980…".
	label = regexp.MustCompile(`(?i)^(?:nisn?|nipd?|ni ?ppp?k|nuptk)(?:[.: ]+|$|(\d{10}))`)
	// decimals matches an integer with separators of thousands or decimal places. Dots alone may be part of a NIS.
	decimals = regexp.MustCompile(`^(?:(\d+)[.,]00?|(\d{1,3}(?:,\d{3})+)(?:\.00?)?|(\d{1,3}(?:\.\d{3})+),00?)$`)
	// dotted matches a number whose dots may be separators of thousands, such as 12.345.
	dotted = regexp.MustCompile(`^[1-9]\d{0,2}(\.\d{3})+$`)
	// exponent matches scientific notation, such as 1.98E+17. It captures the first digit, the decimals and the power.
	exponent = regexp.MustCompile(`^(\d)(?:[.,](\d+)[eE]\+?|[eE]\+)(\d{1,3})$`)
	// rounded matches what a spreadsheet leaves of a long number: it keeps 15 digits.
	rounded = regexp.MustCompile(`^\d{15}0{3,}$`)
	// ownNumber matches the form of a number that a school assigns itself, such as 26.27/001.
	ownNumber = regexp.MustCompile(`^[\w./-]*\d[\w./-]*$`)
	// stateNIP matches a civil servant's 18-digit NIP, whose digits may be grouped, and any words around it.
	stateNIP   = regexp.MustCompile(`^\D*(\d[.-]*){18}\D*$`)
	twoLetters = regexp.MustCompile(`\pL{2}`)
)

// Lengths of numbers, in digits.
const (
	nisnDigits     = 10
	minNISNDigits  = 7 // without its leading zeros
	nipDigits      = 18
	nuptkDigits    = 16
	minNUPTKDigits = 14
	maxExactDigits = 15 // a spreadsheet rounds a longer number
)

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

func onlyDigits(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return r
		}
		return -1
	}, text)
}

// readNumber returns the number in a cell without what a spreadsheet has added, or "" if the cell has none.
func readNumber(field string, c table.Cell) (string, error) {
	text := label.ReplaceAllString(unmark(c.Text), "$1")
	switch {
	case isDate(c) || monthDate.MatchString(text):
		return "", invalid.New(field, invalid.BecameDate, shorten(text))
	case c.IsRounded():
		return "", invalid.New(field, invalid.Rounded)
	}
	if err := checkFormula(field, text); err != nil || isNone(text) {
		return "", err
	}

	text = strings.ReplaceAll(text, " ", "")
	if m := decimals.FindStringSubmatch(text); m != nil {
		text = onlyDigits(m[1] + m[2] + m[3])
	}
	if m := exponent.FindStringSubmatch(text); m != nil {
		power, _ := strconv.Atoi(m[3]) // It has at most three digits.
		// The number is recoverable only if it is short enough, all its digits are shown, and it is whole. 1.234E+3 is
		// 1234, but 1.2E+3 may have been any number near 1200.
		if power >= maxExactDigits || power > len(m[2]) || strings.Trim(m[2][power:], "0") != "" {
			return "", invalid.New(field, invalid.Rounded)
		}
		text = m[1] + m[2][:power]
	}
	if rounded.MatchString(text) {
		return "", invalid.New(field, invalid.Rounded)
	}
	return text, nil
}

// readIdentifier returns the value of the identifier in a cell, or "" if the cell has none.
func readIdentifier(kind attendance.IdentifierKind, c table.Cell) (string, error) {
	field := kind.String()
	text, err := readText(kind, c)
	if text == "" || err != nil {
		return "", err
	}
	if kind == attendance.NIP && stateNIP.MatchString(text) {
		text = onlyDigits(text)
	}
	id, err := attendance.ParseIdentifier(kind, text)
	if err != nil {
		return "", err
	}

	switch {
	case kind == attendance.NISN:
		return withLength(field, text, minNISNDigits, nisnDigits)
	case (kind == attendance.NIS || kind == attendance.NIP) && !ownNumber.MatchString(text):
		return "", invalid.New(field, invalid.NotOwnNumber)
	}
	return id.Value, nil
}

// hasStrayWord reports whether a cell contains a word besides its number, as in "1234 pindahan" (transferred). Parsing
// has then dropped the word from value, or joined it to the number.
func hasStrayWord(kind attendance.IdentifierKind, c table.Cell, value string) bool {
	if kind != attendance.NIS && kind != attendance.NIP && kind != attendance.MachinePIN {
		return false
	}
	text := label.ReplaceAllString(unmark(c.Text), "$1")
	return twoLetters.MatchString(text) && !strings.EqualFold(text, value)
}

// readText returns the text of an identifier, which may still have the wrong shape.
func readText(kind attendance.IdentifierKind, c table.Cell) (string, error) {
	text := unmark(c.Text)
	// A login counts as a number only if it looks like one, perhaps in scientific notation.
	isWord := kind == attendance.Email || kind == attendance.Dapodik ||
		(kind == attendance.Login && strings.Trim(text, "0123456789.,E+") != "")
	if !isWord {
		return readNumber(kind.String(), c)
	}
	if err := checkFormula(kind.String(), text); err != nil || isNone(text) {
		return "", err
	}
	return strings.TrimPrefix(text, "mailto:"), nil
}

// readNUPTK returns the national number of a teacher, or "" if the cell has none.
func readNUPTK(c table.Cell) (string, error) {
	text, err := readNumber(nuptkField, c)
	if text == "" || err != nil {
		return "", err
	}
	text = strings.NewReplacer(".", "", "-", "").Replace(text)
	return withLength(nuptkField, text, minNUPTKDigits, nuptkDigits)
}

// withLength returns a number of a fixed length with the right count of leading zeros. A spreadsheet drops them, which
// leaves at least minLength digits, and a number format such as "00"# adds too many.
func withLength(field, text string, minLength, length int) (string, error) {
	digits := strings.TrimLeft(text, "0")
	if !isDigits(text) || len(text) < minLength || len(digits) > length {
		return "", invalid.New(field, invalid.Digits, length)
	}
	return strings.Repeat("0", length-len(digits)) + digits, nil
}

// separators match the text between two numbers in one cell, from the least to the most ambiguous.
var separators = []*regexp.Regexp{
	regexp.MustCompile(`\s*[\r\n|;]\s*|\s+/\s*|/\s+|,\s+|\s+-\s+`), regexp.MustCompile(`/`), regexp.MustCompile(` `),
}

// splitNumbers returns the NIS and the NISN of a cell that may contain both, such as "1234 / 0099001017". nisnFirst
// means that the column title names the NISN first.
func splitNumbers(c table.Cell, nisnFirst bool) (nis, nisn table.Cell) {
	text := strings.TrimSpace(c.Text)
	for _, separator := range separators {
		at := separator.FindAllStringIndex(text, -1)
		if at == nil || formulaError.MatchString(text) || isNone(text) || isDate(c) {
			continue
		}
		// A NIS may itself contain the separator, so the NISN is the last or the first part. Each order is a pair of
		// NIS and NISN. The order of the title needs only a valid NISN; the other order needs all ten digits.
		first, last := at[0], at[len(at)-1]
		orders := [][2]table.Cell{
			{{Text: text[:last[0]]}, {Text: text[last[1]:]}},
			{{Text: text[first[1]:]}, {Text: text[:first[0]]}},
		}
		if nisnFirst {
			slices.Reverse(orders)
		}
		if _, err := readIdentifier(attendance.NISN, orders[0][1]); err == nil {
			return orders[0][0], orders[0][1]
		}
		if hasDigits(orders[1][1], nisnDigits) {
			return orders[1][0], orders[1][1]
		}
	}
	// The cell contains a single number.
	if hasDigits(c, nisnDigits) {
		return table.Cell{}, c
	}
	return c, table.Cell{}
}

// splitStaffNumbers returns the NIP and the NUPTK of a cell that may have both. Their lengths tell them apart.
func splitStaffNumbers(c table.Cell) (nip, nuptk table.Cell) {
	if hasDigits(c, nuptkDigits) {
		return table.Cell{}, c
	}
	for _, separator := range separators[:2] { // Spaces only group the digits of a NIP.
		parts := separator.Split(strings.TrimSpace(c.Text), -1)
		if len(parts) != 2 || formulaError.MatchString(c.Text) {
			continue
		}
		nip, nuptk = table.Cell{Text: parts[0]}, table.Cell{Text: parts[1]}
		if hasDigits(nip, nuptkDigits) || hasDigits(nuptk, nipDigits) {
			return nuptk, nip
		}
		if hasDigits(nip, nipDigits) || hasDigits(nuptk, nuptkDigits) || isNone(nuptk.Text) {
			return nip, nuptk
		}
	}
	return c, table.Cell{}
}

// hasDigits reports whether a cell is a number of exactly n digits.
func hasDigits(c table.Cell, n int) bool {
	text, err := readNumber("", c)
	return err == nil && len(text) == n && isDigits(text)
}

// roleWords maps the compact form of a cell to the role that it names. sexWords does the same for the sex.
var roleWords = map[string]attendance.Role{
	"student": attendance.Student, "pupil": attendance.Student,
	"siswa": attendance.Student, "siswi": attendance.Student,
	"murid": attendance.Student, "mahasiswa": attendance.Student, "pesertadidik": attendance.Student,
	"santri": attendance.Student, "pelajar": attendance.Student,
	"teacher": attendance.Teacher, "guru": attendance.Teacher, "dosen": attendance.Teacher,
	"gurumapel": attendance.Teacher, "gurukelas": attendance.Teacher, "gurubk": attendance.Teacher,
	"walikelas": attendance.Teacher,
	"admin":     attendance.Admin, "administrator": attendance.Admin,
}

var sexWords = map[string]attendance.Sex{
	"male": attendance.Male, "m": attendance.Male, "l": attendance.Male, "lk": attendance.Male, "laki": attendance.Male,
	"lakilaki": attendance.Male, "laki2": attendance.Male, "pria": attendance.Male, "putra": attendance.Male,
	"female": attendance.Female, "f": attendance.Female, "p": attendance.Female, "pr": attendance.Female,
	"perempuan": attendance.Female, "wanita": attendance.Female, "putri": attendance.Female,
}

// These match the compact form of a cell in the column status. activeWords means that the person is at the school, and
// leftWords that the person has left it.
var (
	activeWords = regexp.MustCompile(`^((siswa|masih)?aktif(tanparombel)?|active|(siswa)?baru|pindahan|mutasimasuk)$`)
	leftWords   = regexp.MustCompile(`^(siswa|guru)?((tidak|tdk|non)aktif|inactive|notactive|left|graduated|` +
		`lulus|tamat|alumni|(mutasi|di)?keluar(kan)?|pindah(sekolah|keluar)?|berhenti|putussekolah|` +
		`dropout|mengundurkandiri|wafat|meninggal(dunia)?|pensiun)$`)
)

// shorten limits text that a report quotes.
func shorten(s string) string { return input.Shorten(s, 40) }

package table

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// This file converts the numbers that a workbook stores into text, according to the cell's format. For example, the
// stored number 46251 is the date 2026-08-17 under the format "dd/mm/yyyy", and 99001017 is 0099001017 under the format
// "0000000000".

// precision is the number of digits that a spreadsheet keeps.
const precision = 15

// numberFormat describes how a spreadsheet's cell format interprets a number.
type numberFormat struct {
	kind     Kind   // Number, Date or Clock
	elapsed  bool   // the hours of a Clock go beyond a day
	percent  bool   // the value is shown as a percentage
	pattern  []rune // for the digits before the decimal point: literals, zeroDigit and anyDigit
	decimals int    // shown even if they are zero
}

// Places for digits in a pattern.
const (
	zeroDigit rune = -1 - iota // shows 0 if the number is too short
	anyDigit
)

var (
	general       = &numberFormat{kind: Number}
	dateFormat    = &numberFormat{kind: Date}
	clockFormat   = &numberFormat{kind: Clock}
	elapsedFormat = &numberFormat{kind: Clock, elapsed: true}
	percentFormat = &numberFormat{kind: Number, percent: true}
	twoDecimals   = &numberFormat{kind: Number, decimals: 2}
)

// builtinFormat returns a format that ECMA-376 defines by its number, including those of Asian locales.
func builtinFormat(id int) *numberFormat {
	switch {
	case id == 2 || id == 4:
		return twoDecimals
	case id == 9 || id == 10:
		return percentFormat
	case id == 46:
		return elapsedFormat
	case 18 <= id && id <= 21, id == 32, id == 33, id == 45, id == 47:
		return clockFormat
	case 14 <= id && id <= 22, 27 <= id && id <= 36, 50 <= id && id <= 58, 71 <= id && id <= 81:
		return dateFormat
	}
	return general
}

// formatToken matches a quoted text, a bracket, a character with its escape, a word, or any other character.
var formatToken = regexp.MustCompile(`(?is)"[^"]*"|\[[^\]]*\]|[\\_*].|general|am/pm|e[+-]|.`)

// parseFormat parses the first section of a format code, which applies to positive numbers.
func parseFormat(code string) *numberFormat {
	if len(code) > 255 { // the limit of Excel
		return general
	}
	f := &numberFormat{kind: Number}
	// Collect the pattern, the decimals, and the symbols that show the kind of format: y, m, d, h, s, % and so on.
	var symbols string // the tokens that have a meaning
	for _, token := range formatToken.FindAllString(code, -1) {
		if token == ";" {
			break
		}
		lower := strings.ToLower(token)
		isDecimal := strings.Contains(symbols, ".")
		// The empty cases skip colours and locales in brackets, padding, AM/PM, and anything after the decimal point.
		switch {
		case strings.HasPrefix(lower, "[h") || lower == "[m]" || lower == "[mm]":
			return elapsedFormat
		case strings.HasPrefix(token, "[<") || strings.HasPrefix(token, "[>") || lower == "e+" || lower == "e-":
			symbols += "," // As with separators of thousands, the pattern is then ignored.
		case token[0] == '[' || token[0] == '_' || token[0] == '*' || lower == "am/pm":
		case token == "0" && isDecimal:
			f.decimals++
		case token == "0":
			f.pattern = append(f.pattern, zeroDigit)
		case len(token) == 1 && strings.ContainsAny(lower, "ymdhs.,%?"):
			symbols += lower
		case isDecimal:
		case token == "#" || token == "@" || lower == "general":
			f.pattern = append(f.pattern, anyDigit)
		default:
			f.pattern = append(f.pattern, []rune(strings.Trim(strings.TrimPrefix(token, `\`), `"`))...)
		}
	}

	// "m" means minutes beside hours or seconds, and otherwise the month.
	switch {
	case strings.ContainsAny(symbols, "yd"):
		return dateFormat
	case strings.ContainsAny(symbols, "hs"):
		return clockFormat
	case strings.Contains(symbols, "m"):
		return dateFormat
	case strings.Contains(symbols, "%"):
		return percentFormat
	case strings.ContainsAny(symbols, ",?") || len(f.pattern) > 40:
		f.pattern = nil // Separators of thousands, fractions and very long patterns are not reproduced.
	}
	return f
}

// cell returns the cell for a stored number. is1904 means that the workbook counts dates from 1904.
func (f *numberFormat) cell(stored string, is1904 bool) Cell {
	// Some exports store more digits than a spreadsheet would, or leading zeros.
	if f.kind == Number && !f.percent && isDigits(stored) {
		return Cell{Text: f.fill(stored), Kind: Number}
	}
	// Keep a value as text if it is not a number, or would be too long without an exponent.
	value, err := strconv.ParseFloat(stored[:min(len(stored), 32)], 64)
	if err != nil || len(stored) > 32 {
		return Cell{Text: unescapeText(stored)}
	}
	if size := math.Abs(value); !(size == 0 || 1e-30 < size && size < 1e30) {
		return Cell{Text: unescapeText(stored)}
	}
	switch {
	case f.kind != Number && 0 <= value && value < lastSerial:
		return f.timeCell(value, is1904)
	case f.percent:
		return Cell{Text: plain(100*value) + "%", Kind: Number}
	case value < 0:
		return Cell{Text: plain(value), Kind: Number}
	}

	whole, decimals, _ := strings.Cut(plain(math.Abs(value)), ".")
	text := f.fill(whole)
	if decimals != "" {
		text += "." + decimals + strings.Repeat("0", max(0, min(f.decimals, precision)-len(decimals)))
	}
	return Cell{Text: text, Kind: Number}
}

// plain returns a number without an exponent, rounded as a spreadsheet does.
func plain(value float64) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(value, 'e', precision-1, 64), 64) // It is a valid number.
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}

// fill writes digits into the pattern, aligned to the right. The leftmost place takes any surplus digits. For example,
// the pattern 00.00.000 turns 2627001 into 26.27.001.
func (f *numberFormat) fill(digits string) string {
	places := count(f.pattern, func(r rune) bool { return r < 0 })
	if places == 0 {
		return digits
	}
	var b strings.Builder
	for _, r := range f.pattern {
		if r >= 0 {
			b.WriteRune(r)
			continue
		}
		places--
		if n := len(digits) - places; n > 0 {
			b.WriteString(digits[:n])
			digits = digits[n:]
		} else if r == zeroDigit {
			b.WriteByte('0')
		}
	}
	return trim(b.String())
}

const (
	secondsPerDay = 24 * 60 * 60
	lastSerial    = 2_957_000 // a day in the year 9995, so that both calendars end before 10000
)

// timeCell returns the cell for a number of days.
func (f *numberFormat) timeCell(serial float64, is1904 bool) Cell {
	seconds := int64(math.Round(serial * secondsPerDay))
	if f.elapsed || seconds < secondsPerDay && (f.kind == Clock || !is1904) {
		return Cell{Text: fmt.Sprintf("%02d:%02d:%02d", seconds/3600, seconds/60%60, seconds%60), Kind: Clock}
	}
	epoch := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
	if is1904 {
		epoch = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
	} else if serial < 60 { // Excel counts 29 February 1900.
		epoch = epoch.AddDate(0, 0, 1)
	}
	return dateCell(time.Unix(epoch.Unix()+seconds, 0).UTC())
}

func dateCell(t time.Time) Cell {
	return Cell{Text: strings.TrimSuffix(t.Format(time.DateTime), " 00:00:00"), Kind: Date}
}

// isoCell returns the cell for a date or a time as Strict Open XML stores it.
func isoCell(stored string) Cell {
	text := strings.TrimSuffix(stored, "Z")
	for _, layout := range []string{"2006-01-02T15:04:05", time.DateOnly} {
		if t, err := time.Parse(layout, text); err == nil && t.Year() < 9999 {
			return dateCell(t.Round(time.Second))
		}
	}
	if t, err := time.Parse(time.TimeOnly, strings.TrimPrefix(text, "T")); err == nil {
		return Cell{Text: t.Round(time.Second).Format(time.TimeOnly), Kind: Clock}
	}
	return Cell{Text: unescapeText(stored)}
}

package table

import (
	"strconv"
	"strings"
	"time"
	"unicode"
)

// Kind is the type of a cell's value. Kinds other than Text occur only in a workbook.
type Kind uint8

// All kinds. The comments describe the text of the cell.
const (
	Text Kind = iota
	// Number has a decimal point, and neither an exponent nor separators of thousands. A whole number has no decimals.
	// Leading zeros and other characters that the format shows are included: 0099001017, 26.27.001.
	Number
	Date    // 2026-08-17, or 2026-08-17 06:58:13
	Clock   // 06:58:13
	Error   // #N/A
	Formula // the formula, because the file lacks its result
)

// Cell is the content of a cell. The zero value is an empty cell.
type Cell struct {
	Text   string // valid UTF-8 without surrounding spaces; a line break is "\n"
	Kind   Kind
	Merged bool // the cell is merged with the one above, and repeats its value

	span uint16 // number of further columns that the cell covers
}

// Time returns the value of a Date, in UTC. It reports false for other kinds.
func (c Cell) Time() (time.Time, bool) {
	if c.Kind != Date {
		return time.Time{}, false
	}
	t, err := time.Parse(time.DateTime[:min(len(c.Text), len(time.DateTime))], c.Text)
	return t, err == nil
}

// IsRounded reports whether the cell is a whole number that may have lost digits. A spreadsheet keeps 15 of them.
func (c Cell) IsRounded() bool {
	digits := strings.TrimLeft(c.Text, "0")
	if c.Kind != Number || len(digits) <= precision || !isDigits(digits) {
		return false
	}
	// A rounded number either has only zeros after its 15th digit, or is exactly the decimal form of a float64 above
	// 2^53, where floats skip integers. Other long numbers come from exports that write the true value.
	n := amount(digits)
	return strings.Trim(digits[precision:], "0") == "" || n > 1<<53 && strconv.FormatFloat(n, 'f', 0, 64) == digits
}

func (c Cell) isDamaged() bool { return isDamaged(c.Text) }

// trim removes spaces and invisible marks around a text.
func trim(s string) string {
	return strings.TrimFunc(s, func(r rune) bool {
		return unicode.IsSpace(r) || r > unicode.MaxASCII && strings.ContainsRune(invisible, r)
	})
}

// invisible contains the zero-width and direction marks that come with text copied from web pages and chats.
const invisible = "\u200b\u200e\u200f\u202a\u202c\u2060\ufeff"

// textCell returns the cell for a text. It removes the formula ="0012", which exports write to keep leading zeros.
func textCell(s string) Cell {
	s = trim(s)
	if len(s) >= 3 && strings.HasPrefix(s, `="`) && strings.IndexByte(s[2:], '"') == len(s)-3 {
		s = trim(s[2 : len(s)-1])
	}
	return Cell{Text: s}
}

func isDigit(r rune) bool { return '0' <= r && r <= '9' }

func isDigits(s string) bool { return s != "" && strings.TrimLeftFunc(s, isDigit) == "" }

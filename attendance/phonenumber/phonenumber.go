// Package phonenumber parses telephone numbers as people in Indonesia write them, including numbers that a spreadsheet
// has reformatted.
//
// Ambiguous input is rejected, because a wrong number would send information about a child to the wrong person.
package phonenumber

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
)

// MaxText bounds a text with numbers, in bytes.
const MaxText = 100

// Parse returns the number in a text, or "" for an empty text or a placeholder such as "-" or "0". The error is an
// invalid.Field with the name field.
func Parse(field, text string) (attendance.PhoneNumber, error) {
	all, err := ParseAll(field, text)
	if err != nil {
		return "", err
	}
	switch {
	case len(all) == 0:
		return "", nil
	case len(all) > 1:
		return "", invalid.New(field, invalid.TwoPhones)
	}
	return all[0], nil
}

// ParseAll parses a text that may contain several numbers. It returns each number once, and fails if any of them is
// invalid.
func ParseAll(field, text string) (all []attendance.PhoneNumber, err error) {
	if len(text) > MaxText {
		return nil, invalid.New(field, invalid.NotPhone)
	}
	for _, part := range split(strings.Map(plainRune, text)) {
		number, code := parseOne(part)
		if code != "" {
			return nil, invalid.New(field, code)
		}
		if number != "" && !slices.Contains(all, number) {
			all = append(all, number)
		}
	}
	return all, nil
}

// plainRune replaces the dashes and spaces of chats and word processors, and drops their invisible marks.
func plainRune(r rune) rune {
	switch {
	case r == '\n':
		return ';'
	case unicode.IsSpace(r):
		return ' '
	case unicode.Is(unicode.Pd, r):
		return '-'
	case unicode.Is(unicode.Cf, r), strings.ContainsRune("'‘’`", r): // An apostrophe marks a text in a spreadsheet.
		return -1
	}
	return unicode.ToLower(r)
}

var (
	// separator matches what people put between two numbers. "dan" and "atau" are Indonesian for "and" and "or".
	separator = regexp.MustCompile(`[/;,&|]|\b(dan|atau|and|or)\b`)
	// amount matches a whole number with separators of thousands, or with decimals.
	amount = regexp.MustCompile(`^[1-9](\d{0,2}(,\d{3})+(\.00?)?|\d{0,2}(\.\d{3})+(,00?)?|\d{8,}([.,]00?)?)$`)
	// zeroDecimals matches the end of an amount.
	zeroDecimals = regexp.MustCompile(`[.,]00?$`)
	// scientific matches 8.12E+11.
	scientific = regexp.MustCompile(`^([1-9])(?:[.,](\d+))?e\+?(\d{1,2})$`)
	// noneWords matches the words that people write for "no number", such as "tidak ada", after punctuation is removed.
	noneWords = regexp.MustCompile(`^(x*|na|null|none|nihil|kosong|(tidak|tdk|belum|blm)(ada|punya)?(hp)?)$`)
	// layout matches digits with the punctuation that people put between them.
	layout = regexp.MustCompile(`^\(?\+?[\d ().-]+$`)
	// trunkZero matches a foreign number with a 0 after the country code. That is a mistake, except in Italy (+39).
	trunkZero = regexp.MustCompile(`^\+\d{1,3}[ ().-]+0`)
	// national matches an Indonesian number without its 0: a mobile one, or a landline with its area code.
	national = regexp.MustCompile(`^(8\d{8,11}|(2[124]|[36]1)\d{7,8}|(2[35-9]|[36][2-9]|[4579]\d)\d{6,8})$`)
	// japaneseMobile matches a Japanese mobile number with its country code, 81.
	japaneseMobile = regexp.MustCompile(`^81[6-9]0\d{8}$`)
)

// split returns the parts of a text that may each be a number.
func split(text string) []string {
	text = strings.TrimSpace(text)
	if amount.MatchString(text) || scientific.MatchString(text) || isPlaceholder(text) {
		return []string{text}
	}
	parts := separator.Split(text, -1)
	if len(parts) > 1 {
		return parts
	}

	// A single number may contain spaces, so a space separates two numbers only if both sides are complete Indonesian
	// numbers. A foreign number has no known length, so its end cannot be found.
	if _, code := parseOne(text); code == "" {
		return parts
	}
	for at, r := range text {
		if r == ' ' && isWhole(text[:at]) && isWhole(strings.TrimLeft(text[at:], " -")) {
			return []string{text[:at], strings.TrimLeft(text[at:], " -")}
		}
	}
	return parts
}

// isWhole reports whether a text is a complete Indonesian number.
func isWhole(text string) bool {
	number, _ := parseOne(text)
	return strings.HasPrefix(string(number), attendance.Indonesia)
}

// isPlaceholder reports whether a text stands for no number.
func isPlaceholder(text string) bool {
	key := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, text)
	if noneWords.MatchString(key) {
		return true
	}
	// Dummy numbers are placeholders, too: a prefix with only zeros or x, such as 08xxxx, or one repeated character.
	rest := strings.TrimLeft(strings.TrimPrefix(key, attendance.Indonesia), "0")
	return strings.TrimRight(strings.TrimPrefix(rest, "8"), "0x") == "" || strings.Trim(key, key[:1]) == ""
}

// parseOne returns the number in a text, or the code of the error. Both are empty for a placeholder.
func parseOne(text string) (attendance.PhoneNumber, invalid.Code) {
	text = strings.TrimSpace(text)
	if isPlaceholder(text) {
		return "", ""
	}
	// First undo the formatting of a spreadsheet. 8.12E+11 is usable only if it still shows all of its digits.
	if m := scientific.FindStringSubmatch(text); m != nil {
		if exponent, _ := strconv.Atoi(m[3]); len(m[2]) != exponent { // The pattern admits only digits.
			return "", invalid.LostDigits
		}
		text = m[1] + m[2]
	}
	if amount.MatchString(text) {
		text = digitsOf(zeroDecimals.ReplaceAllString(text, ""))
		// A spreadsheet shows only six digits of a long number. After saving as CSV, the other digits are zeros.
		if strings.HasSuffix(text, "00000") && strings.Trim(text[6:], "0") == "" {
			return "", invalid.LostDigits
		}
	}
	if !layout.MatchString(text) {
		return "", invalid.NotPhone
	}

	// Then read the number as Indonesian. A foreign number must have a plus sign.
	digits, hasPlus := digitsOf(text), strings.Contains(text, "+")
	if rest, found := cutIndonesia(digits, hasPlus); found {
		if !national.MatchString(rest) || hasDecimals(text) {
			return "", invalid.NotPhone
		}
		return attendance.PhoneNumber(attendance.Indonesia + rest), ""
	}
	if !hasPlus {
		return "", invalid.NotPhone
	}
	return parseForeign(strings.TrimPrefix(text, "("))
}

// hasDecimals reports whether a text ends like 081234567890.0, whose zeros may or may not belong to the number.
func hasDecimals(text string) bool {
	whole, decimals, found := strings.Cut(text, ".")
	return found && len(whole) > 8 && len(decimals) <= 2
}

// cutIndonesia returns the digits after the prefix 62, 0062 or 0, and reports whether they are meant as an Indonesian
// number.
func cutIndonesia(digits string, hasPlus bool) (rest string, found bool) {
	if !hasPlus && strings.HasPrefix(digits, "00"+attendance.Indonesia) {
		digits = digits[2:]
	}
	if rest, found = strings.CutPrefix(digits, attendance.Indonesia); found {
		return strings.TrimPrefix(rest, "0"), true
	}
	if hasPlus {
		return "", false
	}
	// A spreadsheet drops the 0. Only a mobile number can be recognized without it.
	return strings.TrimPrefix(digits, "0"), digits[0] == '0' || digits[0] == '8'
}

// parseForeign reads a number that begins with a plus sign.
func parseForeign(text string) (attendance.PhoneNumber, invalid.Code) {
	text = strings.Replace(text, "(0)", "", 1)
	digits := digitsOf(text)
	if len(digits) < attendance.MinPhoneDigits || len(digits) > attendance.MaxPhoneDigits || digits[0] == '0' ||
		(trunkZero.MatchString(text) && !strings.HasPrefix(digits, "39")) {
		return "", invalid.NotPhone
	}
	// +812… is a mobile number that lacks its 62 far more often than a landline in Japan.
	if strings.HasPrefix(digits, "81") && !japaneseMobile.MatchString(digits) {
		return "", invalid.NotPhone
	}
	return attendance.PhoneNumber(digits), ""
}

func digitsOf(text string) string {
	return strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}
		return r
	}, text)
}

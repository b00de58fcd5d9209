package attendance

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file contains the validation helpers that the commands share. An invalid.Field is an error that names the field,
// and can be shown to a user in the user's language. A plain error is for a mistake of the calling code.

// need returns an error if a required number, such as an id, is 0.
func need(field string, value uint64) error {
	if value == 0 {
		return fmt.Errorf("%s is missing", field)
	}
	return nil
}

// checkIDs returns an error unless ids are ascending, distinct and not 0, so that a set has only one encoding.
func checkIDs(ids []uint64) error {
	for i, id := range ids {
		if id == 0 || (i > 0 && id <= ids[i-1]) {
			return errors.New("ids need to be ascending, different and not 0")
		}
	}
	return nil
}

// CheckName returns an invalid.Field named name unless s can be the name of a user, a group or
// a token.
func CheckName(s string) error { return checkName("name", s) }

func checkName(field, s string) error {
	if s == "" {
		return invalid.New(field, invalid.Missing)
	}
	if s[0] == ' ' || s[len(s)-1] == ' ' {
		return invalid.New(field, invalid.Spaces)
	}
	return CheckText(field, s, MaxName)
}

// CheckText returns an invalid.Field unless s is one line of UTF-8 with at most maxBytes bytes.
func CheckText(field, s string, maxBytes int) error {
	if len(s) > maxBytes {
		return invalid.New(field, invalid.TooLong, maxBytes)
	}
	if !utf8.ValidString(s) {
		return invalid.New(field, invalid.NotUTF8)
	}
	// IsControl tests only the Unicode category Cc, which is fixed. Wider categories differ between Go versions.
	if strings.ContainsFunc(s, unicode.IsControl) {
		return invalid.New(field, invalid.Control)
	}
	return nil
}

// CheckEmail returns an invalid.Field named email unless s has the form name@domain, with at
// most MaxEmail printable ASCII characters.
func CheckEmail(s string) error {
	name, domain, _ := strings.Cut(s, "@")
	// Spaces, angle brackets, commas and quotes suggest a display name or a list of addresses.
	if name == "" || domain == "" || len(s) > MaxEmail || !printable(s) ||
		strings.Contains(domain, "@") || strings.ContainsAny(s, ` <>,"`) {
		return invalid.New("email", invalid.Email)
	}
	return nil
}

// validAction reports whether s can name an action in the audit trail, such as "backup.taken", or a shared secret.
func validAction(s string) bool {
	return s != "" && len(s) <= MaxAction && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz._") == ""
}

// printable reports whether s is ASCII from space to tilde.
func printable(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' })
}

// inRange reports whether m lies between 1970 and the end of the year 9999.
func inRange(m Millis) bool { return m >= 0 && m <= MaxMillis }

func checkRange[T cmp.Ordered](field string, v, lowest, highest T) error {
	if v < lowest || v > highest {
		return invalid.New(field, invalid.Range, lowest, highest)
	}
	return nil
}

package people

import (
	"regexp"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// This file interprets the identity numbers of pupils and staff that people type into forms and files. A spreadsheet
// may turn 00123 into 123, and both mean the same pupil. The API and the state machine take an identifier literally,
// because a client may look up exactly the value that it has stored.

var (
	// grouped matches digits with separators between them, such as 2627.009 and 123/045.
	grouped = regexp.MustCompile(`^\d+([./-]\d+)+$`)
	decimal = regexp.MustCompile(`^\d+\.\d+$`)

	separators = strings.NewReplacer(".", "", "/", "", "-", "")
)

// SameNumber reports whether two identifiers are spellings of one number. They may differ in leading zeros (00123 and
// 123), in zeros after a decimal point (2627.010 and 2627.01), or because one omits the separators (2627.009 and
// 2627009). Separators in different places make different numbers: 1.23 is not 12.3.
func SameNumber(a, b string) bool {
	isPlain := func(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }
	if isPlain(b) {
		a, b = b, a
	}

	switch {
	case isPlain(a) && (isPlain(b) || grouped.MatchString(b)):
		return strings.TrimLeft(a, "0") == strings.TrimLeft(separators.Replace(b), "0")
	case decimal.MatchString(a) && decimal.MatchString(b):
		return strings.Trim(a, "0") == strings.Trim(b, "0")
	}
	return strings.EqualFold(a, b)
}

// NumberStem returns a text that is equal for all identifiers that [SameNumber] accepts, and for few others.
func NumberStem(value string) string {
	return strings.Trim(separators.Replace(attendance.Fold(value)), "0")
}

// CheckNewcomer returns a problem if a new user is already stored with the same name and another spelling of the same
// number. The state machine rejects only an identical number. The caller must see everyone.
func CheckNewcomer(s *access.Scope, b attendance.PutUser) error {
	if err := s.NeedEveryone(); err != nil {
		return err
	}
	if len(b.Identifiers) == 0 {
		return nil
	}

	name := names.Key(b.Name)
	for u, err := range unchecked.Tx(s).AllUsers() {
		if err != nil {
			return err
		}
		if names.Key(u.Name) != name {
			continue
		}
		for _, id := range b.Identifiers {
			// Only the identifiers with which a user can sign in are compared.
			if id.Kind.SignsIn() && !u.Has(id) && SameNumber(u.Identifier(id.Kind), id.Value) {
				p := problem.New(problem.CodeIdentifierTaken, "")
				p.Fields = []invalid.Field{invalid.New(id.Kind.String(), invalid.Taken)}
				return p.Because(TakenError{Kind: id.Kind, Owner: u.ID, Name: u.Name})
			}
		}
	}
	return nil
}

package attendance

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/hadir-school/hadir/attendance/names"
)

// This file recognizes the texts that people type for "no number". Forms, imports and printouts use it. The API and the
// state machine take an identifier literally, because a client may look up exactly the value that it has stored.

// placeholder matches the letters and digits of a placeholder, in lower case. The Indonesian words mean "empty", "to
// follow", "in process", "not (yet) available" and the like, and "tanpa rombel" means "without a class".
var placeholder = regexp.MustCompile(`^(0*|x{3,}|na|nan|nil|null|none|nihil|kosong|menyusul|(dalam|masih)?proses|` +
	`(belum|blm|tidak|tdk)(ada|punya|memiliki|diisi|terbit|keluar|tahu|diketahui)?|tanparombel)$`)

// IsPlaceholder reports whether a text stands for "no value", as "", "-", "0" and "belum ada" (none yet) do.
func IsPlaceholder(text string) bool {
	return !strings.ContainsAny(text, "123456789") && placeholder.MatchString(lettersAndDigits(text))
}

// IsBlank reports whether an identifier that is typed into a form, or stored, is a placeholder. For a user name, only
// punctuation is one, because "nan" and "nil" may be names.
func (id Identifier) IsBlank() bool {
	if id.Kind == Login {
		return lettersAndDigits(id.Value) == ""
	}
	return IsPlaceholder(id.Value)
}

// WithoutPlaceholders returns the user without the identifiers that mean "no number", such as the pupil number "-".
func (u User) WithoutPlaceholders() User {
	var removal PutUser
	for _, id := range u.OtherIdentifiers() {
		if id.IsBlank() {
			removal.SetIdentifier(Identifier{Kind: id.Kind})
		}
	}
	return removal.Apply(u)
}

func lettersAndDigits(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsNumber(r) {
			return r
		}
		return -1
	}, names.Key(text))
}

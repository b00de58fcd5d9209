package attendance

import (
	"errors"
	"slices"
	"strings"
)

// A signed sheet prints more than its results: a letterhead, its signers, and each person's name and numbers. A
// [Closing] stores the first two as an [Imprint]. It names people only by their ids, because their names must remain
// erasable. The store keeps each person's former [Label] instead.

// LogoItem is the name of the item that contains the logo of the letterhead.
const LogoItem = "logo"

const (
	// MaxSigners is the maximum number of people who sign a sheet in one role.
	MaxSigners = 50
	// maxImprintLines is the maximum number of lines on each side of the school's name.
	maxImprintLines = 2
)

// Label contains what a sheet prints about a person.
type Label struct {
	Name, NIS, NISN, NIP string
	Sex                  Sex
	Role                 Role // selects the form of the sheet: for pupils or for staff
}

// Label returns what a sheet prints about the user.
func (u User) Label() Label { return Label{u.Name, u.NIS, u.NISN, u.NIP, u.Sex, u.Role} }

// WithLabel returns the user with the name, the numbers, the sex and the role of l.
func (u User) WithLabel(l Label) User {
	u.Name, u.NIP = l.Name, l.NIP
	u.NIS, u.NISN = l.NIS, l.NISN
	u.Sex, u.Role = l.Sex, l.Role
	return u
}

// IsTypedFor reports whether a typed name and NIP belong to the staff member u. The NIPs decide if both are known.
// Otherwise the names must be equal without their titles: "Dra. Siti Aminah, M.Pd." is "Siti Aminah", but not "Siti".
// The state machine depends on the result, so only ASCII letters may differ in case.
func (l Label) IsTypedFor(u User) bool {
	if u.Role == Student {
		return false
	}
	if l.NIP != "" && u.NIP != "" {
		return strings.ReplaceAll(l.NIP, " ", "") == strings.ReplaceAll(u.NIP, " ", "")
	}
	typed := withoutTitles(l.Name)
	return len(typed) > 0 && slices.Equal(typed, withoutTitles(u.Name))
}

var (
	// honorifics are the titles that precede a name.
	honorifics = []string{"prof", "dr", "dra", "drs", "ir", "h", "hj", "kh", "k"}
	// degreeStarts are the first words of the degrees that follow a name, such as S.Pd. or SE.
	degreeStarts = []string{"s", "m", "se", "sh", "st", "mm", "spd", "mpd", "lc"}
)

// withoutTitles returns the words of a name, with ASCII letters in lower case. It drops honorifics and degrees.
func withoutTitles(name string) []string {
	name, _, _ = strings.Cut(name, ",")
	lower := strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r - 'A' + 'a'
		}
		return r
	}, name)

	words := strings.FieldsFunc(lower, func(r rune) bool { return r == ' ' || r == '.' })
	for len(words) > 0 && slices.Contains(honorifics, words[0]) {
		words = words[1:]
	}
	for i := 1; i < len(words); i++ { // The first word may be an initial, as in M. Yusuf.
		if slices.Contains(degreeStarts, words[i]) {
			return words[:i]
		}
	}
	return words
}

// Fields returns pointers to the stored fields, for [EncodeRow] and [DecodeRow].
func (l *Label) Fields() []any {
	return []any{&l.Name, &l.NIS, &l.NISN, &l.NIP, (*uint8)(&l.Sex), (*uint8)(&l.Role)}
}

// Imprint contains the letterhead and the signers of a revision. The fingerprint does not cover it.
type Imprint struct {
	School         string
	Above, Address []string // the lines above and below the school's name
	Place          string   // the town, printed before the date of a signature

	Principals, Teachers []uint64
	AreActing            bool // Teachers are stand-ins

	// Principal and NIP are typed on the letterhead, and replace the label of Principals. That list then contains the
	// user whom they name, if there is one. Both are set only in a command: the state machine stores them apart from
	// the fact and its event, and deletes them when that user is erased.
	Principal, NIP string
}

// TypedFor returns the user whom Principal names, or 0.
func (m Imprint) TypedFor() uint64 {
	if len(m.Principals) == 0 {
		return 0
	}
	return m.Principals[0]
}

func (m Imprint) check() error {
	texts := slices.Concat(m.Above, m.Address, []string{m.School, m.Place, m.Principal, m.NIP})
	switch {
	case max(len(m.Above), len(m.Address)) > maxImprintLines:
		return errors.New("the letterhead of a closing has too many lines")
	case slices.ContainsFunc(texts, func(text string) bool { return len(text) > MaxName }):
		return errors.New("the letterhead of a closing has a line that is too long")
	case max(len(m.Principals), len(m.Teachers)) > MaxSigners:
		return errors.New("a closing has too many signers")
	case m.Principal != "" && len(m.Principals) > 1:
		return errors.New("the typed principal of a closing names several users")
	}
	return nil
}

func (m *Imprint) canon(c codec) {
	line := func(text *string, c codec) { c.fields(text) }
	c.fields(&m.School, &m.Place, &m.Principals, &m.Teachers, &m.AreActing, &m.Principal, &m.NIP)
	items(c, &m.Above, maxImprintLines, line)
	items(c, &m.Address, maxImprintLines, line)
}

package attendance

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// IdentifierKind is the kind of an identifier: a name or a number by which a user signs in, checks in, or is found in
// an import. A user has at most one identifier of each kind.
type IdentifierKind uint8

// The kinds of identifier. The numbers are stored: they are append-only.
const (
	Email      IdentifierKind = 1
	Login      IdentifierKind = 2
	NIS        IdentifierKind = 3 // a pupil's number within the school
	NISN       IdentifierKind = 4 // a pupil's national number
	NIP        IdentifierKind = 5 // an employee's number
	Card       IdentifierKind = 6 // 32 bits as ten decimal digits, or more as 0x and hexadecimal ones
	MachinePIN IdentifierKind = 7 // a person's number in a fingerprint or face terminal
	Dapodik    IdentifierKind = 8 // a pupil's id (peserta_didik_id) in Dapodik, the national school database

	PrintedCard IdentifierKind = 9  // random code on a card that the school has printed; see [User.Indexed]
	Barcode     IdentifierKind = 10 // check-ins only: the user's NIS or NISN
	Ambiguous   IdentifierKind = 11 // check-ins only: matches one user's card and another user's barcode
)

// IdentifierKinds returns the kinds that people enter, in the order of their numbers.
func IdentifierKinds() []IdentifierKind {
	return []IdentifierKind{Email, Login, NIS, NISN, NIP, Card, MachinePIN, Dapodik}
}

// String returns the name used in the API.
func (k IdentifierKind) String() string { return nameOf(identifierNames, k) }

// ParseIdentifierKind is the inverse of String for IdentifierKinds.
func ParseIdentifierKind(s string) (IdentifierKind, bool) {
	kind, known := parseName(identifierNames, s)
	if kind.IsScanned() {
		return 0, false
	}
	return kind, known
}

var identifierNames = map[IdentifierKind]string{
	Email: "email", Login: "login", NIS: "nis", NISN: "nisn", NIP: "nip", Card: "card", MachinePIN: "machine_pin",
	Dapodik: "dapodik", PrintedCard: "printed_card", Barcode: "barcode", Ambiguous: "ambiguous",
}

// SignsIn reports whether users sign in with identifiers of this kind: Email, Login, NIS, NISN or NIP.
func (k IdentifierKind) SignsIn() bool { return k <= NIP }

// IsBadge reports whether devices check users in by identifiers of this kind.
func (k IdentifierKind) IsBadge() bool { return k == Card || k == MachinePIN || k.IsScanned() }

// MaxIdentifier is the maximum length of an identifier other than an email address, in bytes.
const MaxIdentifier = 64

// Identifier is a name or a number that belongs to one user.
type Identifier struct {
	Kind  IdentifierKind
	Value string
}

// ParseIdentifier parses an identifier that a person entered. The error is an invalid.Field named after the kind.
// Numbers may contain spaces. A card number is decimal, or hexadecimal if it contains a letter or begins with 0x.
func ParseIdentifier(kind IdentifierKind, text string) (Identifier, error) {
	if kind != Email && kind != Login {
		text = strings.ReplaceAll(text, " ", "")
	}
	if kind == Card {
		text = cmp.Or(cardNumber(text), text)
	}

	id := Identifier{kind, text}
	if id.IsMasked() {
		// The text is a hidden number, such as ******7489, that was copied from hadir's own output.
		return id, invalid.New(kind.String(), invalid.Masked)
	}
	return id, id.check()
}

func (id Identifier) check() error {
	if id.Kind == Email {
		return CheckEmail(id.Value)
	}
	if id.Kind == PrintedCard && !IsPrintedCode(id.Value) {
		return invalid.New("card", invalid.NotCard)
	}
	err := checkWord(id.Kind.String(), id.Value, MaxIdentifier)
	if err == nil && id.Kind == Card && id.Value != cardNumber(id.Value) {
		// A card number must be in its stored form, which cardNumber returns.
		return invalid.New("card", invalid.NotCard)
	}
	return err
}

// Key returns the normalized form under which the identifier must be unique. The kinds used for signing in share one
// namespace, in which a Barcode is also looked up. Every other kind has its own. Key returns "" for an invalid
// identifier, so that crafted input cannot match in another namespace.
func (id Identifier) Key() string {
	switch {
	case id.check() != nil:
		return ""
	case id.Kind.SignsIn(), id.Kind == Barcode:
		return Fold(id.Value)
	}
	return id.Kind.String() + " " + Fold(id.Value)
}

// ParseLogin parses the name that a person typed to sign in. The result's Key matches an identifier of any kind that is
// used for signing in.
func ParseLogin(text string) Identifier {
	text = strings.ReplaceAll(text, " ", "")
	if CheckEmail(text) == nil {
		return Identifier{Email, text}
	}
	return Identifier{Login, text}
}

// identifier returns the field of u that holds the identifier of a kind.
func (u *User) identifier(kind IdentifierKind) *string {
	return [...]*string{
		Email: &u.Email, Login: &u.Login, NIS: &u.NIS, NISN: &u.NISN, NIP: &u.NIP, Card: &u.Card,
		MachinePIN: &u.MachinePIN, Dapodik: &u.Dapodik, PrintedCard: &u.PrintedCard,
	}[kind]
}

// Identifier returns the user's identifier of a kind, or "".
func (u User) Identifier(kind IdentifierKind) string { return *u.identifier(kind) }

// Identifiers returns the user's identifiers of IdentifierKinds, by kind.
func (u User) Identifiers() (all []Identifier) {
	for _, kind := range IdentifierKinds() {
		if value := u.Identifier(kind); value != "" {
			all = append(all, Identifier{kind, value})
		}
	}
	return all
}

// HasBadge reports whether the user has a card, a printed card or a machine PIN.
func (u User) HasBadge() bool {
	return slices.ContainsFunc(u.Indexed(), func(id Identifier) bool { return id.Kind.IsBadge() })
}

// OtherIdentifiers returns the identifiers except the email address, which has a field of its own in JSON.
func (u User) OtherIdentifiers() []Identifier {
	u.Email = ""
	return u.Identifiers()
}

// Has reports whether the user has an identifier, ignoring case.
func (u User) Has(id Identifier) bool { return Fold(u.Identifier(id.Kind)) == Fold(id.Value) }

// SignInName returns the most convenient identifier to sign in with, or "" if the user has none.
func (u User) SignInName() string { return cmp.Or(u.Login, u.NIS, u.NISN, u.Email, u.NIP) }

package devices

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hadir-school/hadir/ui"
)

// Printout contains the fields that the pages for printing cards and guardian links share. A guardian link is the
// secret URL at which parents see their child's attendance.
type Printout struct {
	// ID is the id of the group, or 0 for all groups.
	ID   uint64
	Name string
	// Path is the path of the page, without a query.
	Path    string
	Only    uint64 // the user who is shown alone; 0 for a list
	IsPart  bool   // the list is narrowed to some users
	Omitted int    // people whom the narrowed list leaves out
	// Missing counts the people without a card or a link in the whole printout, and not only in the part that is shown.
	Missing Lacking
	Parts   ui.PrintParts

	Classless int // pupils whom a page of all groups omits, because they are in no group
}

// Lacking counts the people who lack a card or a guardian link. It is shown as a button that creates these.
type Lacking struct {
	Count int
	// Action is the URL to which the button posts. It is "" if Count is 0.
	Action string
}

// CutSheet is a sheet of A4 with the cards or the guardian links of one group. It is cut apart after printing.
type CutSheet[T any] struct {
	Group uint64
	Name  string
	// Number and Of give the sheet's position among the sheets of its group, as in "2 of 3".
	Number, Of int
	Items      []T
}

// PrintedCards is the page from which cards are printed.
type PrintedCards struct {
	ui.Inputs
	Printout
	Picked         Picked // zero unless the people were selected in the list
	Sheets         []CutSheet[PrintedCard]
	WithClass      bool
	Plain, Classed string // addresses of the page without and with the class on the cards
}

// ShowsSecret implements [ui.SecretPage].
func (PrintedCards) ShowsSecret() {}

// PrintedCard is one card on a sheet.
type PrintedCard struct {
	User    uint64
	Name    string
	IsPupil bool
	// Kind and Number are the identifier that is printed on the card. Kind is, for example, "nis" for a pupil's school
	// number. Number is "" if the person has no identifier.
	Kind, Number string
	Class, Year  string // "" unless they are printed
	Code         ui.QR
}

// longName is the number of characters that fit on a card in large type.
const longName = 24

// HasLongName reports whether the name needs smaller type.
func (c PrintedCard) HasLongName() bool {
	const longWord = 12 // characters that fit on a line in a wide font
	isLong := func(word string) bool { return utf8.RuneCountInString(word) > longWord }
	return utf8.RuneCountInString(c.Name) > longName || slices.ContainsFunc(strings.Fields(c.Name), isLong)
}

// CardFace is a card with the school that issues it.
type CardFace struct {
	PrintedCard
	School     string
	Letterhead ui.Letterhead
}

// From returns the card with the name and the letterhead of the page's school.
func (c PrintedCard) From(f ui.Frame) CardFace { return CardFace{c, f.School, f.Letterhead} }

// Barcodes is the page that sets whether a card is accepted whose barcode is a pupil's school number (NIS) or national
// number (NISN).
type Barcodes struct {
	ui.Inputs
	Admitted bool
}

// Picked contains the people who were selected in the People list, for an action such as a move to another class.
type Picked struct {
	IDs []uint64
	// People lists the selected people to whom the action applies.
	People  []ui.Person
	Skipped []SkippedPerson
	List    string // URL of the People list, with its filters
	// Action is the URL of a further form about the same people.
	Action string
}

// SkippedPerson is a selected person to whom an action does not apply, such as a teacher in a move of pupils.
type SkippedPerson struct {
	ID   uint64
	Name string // "" for an unknown id
	Why  string // unknown, left, active, erased, staff, in_class or self
}

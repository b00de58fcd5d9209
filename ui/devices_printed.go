package ui

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Printout contains the fields that the pages for printing cards and guardian links share.
type Printout struct {
	ID      uint64 // of the group; 0 for all groups
	Name    string
	Path    string  // of the page, without a query
	Only    uint64  // the user who is shown alone; 0 for a list
	IsPart  bool    // the list is narrowed to some users
	Omitted int     // people whom the narrowed list leaves out
	Missing Lacking // in all parts
	Parts   PrintParts

	Classless int // pupils whom a page of all groups omits, because they are in no group
}

// Lacking counts the people who lack a card or a guardian link. It is shown as a button that creates these.
type Lacking struct {
	Count  int
	Action string // "" if none is lacking
}

// CutSheet is a sheet of A4 with cards or slips of one group.
type CutSheet[T any] struct {
	Group      uint64
	Name       string
	Number, Of int // among the sheets of the group
	Items      []T
}

// PrintedCards is the page from which cards are printed.
type PrintedCards struct {
	Inputs
	Printout
	Picked         Picked // zero unless the people were selected in the list
	Sheets         []CutSheet[PrintedCard]
	WithClass      bool
	Plain, Classed string // addresses of the page without and with the class on the cards
}

// PrintedCard is one card on a sheet.
type PrintedCard struct {
	User         uint64
	Name         string
	IsPupil      bool
	Kind, Number string // of an identifier, such as nis; Number is "" for none
	Class, Year  string // "" unless they are printed
	Code         QR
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
	Letterhead Letterhead
}

// From returns the card as the school of a page issues it.
func (c PrintedCard) From(f Frame) CardFace { return CardFace{c, f.School, f.Letterhead} }

// Barcodes is the page that sets whether cards with a NIS or a NISN are accepted.
type Barcodes struct {
	Inputs
	Admitted bool
}

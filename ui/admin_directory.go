package ui

import "slices"

// People is one page of the People list.
type People struct {
	Inputs
	List
	Query, Role, Active string // filter
	Classes             []Choice
	Lacks               []LackFilter
	Rows                []PersonRow
	Total               int    // of all pages
	Action              string // URL of the form with the checkboxes
	HasGate             bool

	IDs string // the ranges of user ids to which the list is limited; "" for everyone
}

// LackFilter is a button that filters the list to the pupils who lack something, such as a class or a card.
type LackFilter struct {
	Lack  string // class, phone or card
	Count int
	Href  string // turns the filter on, or off
	IsOn  bool
}

// PersonRow is a person in the list of people.
type PersonRow struct {
	Person
	Number    string
	Groups    []Membership // the present and planned classes, or else the departments of a member of the staff
	Today     Member       // zero without an attendance code
	Guardians []Guardian   // those with a number
	IsPicked  bool

	NoClass, NoPhone, NoCard bool
}

// HasUsualPhones reports whether the guardians' numbers need no attention: none is missing, and each is a mobile.
func (r PersonRow) HasUsualPhones() bool {
	return !r.NoPhone && !slices.ContainsFunc(r.Guardians, func(g Guardian) bool { return !g.IsMobile })
}

package ui

// GroupList is the list of all groups, for admins.
type GroupList struct {
	Inputs
	List
	Edit        AdminGroup // values in that form
	Open        bool       // the form is open
	Query, Only string     // filter
	Rows        []AdminGroup
	Total       uint64 // number of all groups; 0 if unknown
}

// AdminGroup is a group as admins see it.
type AdminGroup struct {
	ID                uint64
	Name              string
	Kind              string // class or department
	Members, Teachers uint64
}

// GroupPage shows one group, with the forms that change it.
type GroupPage struct {
	Inputs
	List                         // of the members
	Group             AdminGroup // current values
	Edit              AdminGroup // values in the edit form
	Date              string     // day whose people are shown, without forms; "" for the present ones
	Members, Teachers []Person
	Who, As           string // values in the form that adds people
	Matches           []Match
	HasHistory        bool // the group has had members
	Archives          bool // a deletion keeps the history; not until an upgrade is finished
}

// Match is an entered line that does not identify one person, with the people that it matches:
// none, or several.
type Match struct {
	Line   string
	People []Person
	More   bool // there are more matches than these
}

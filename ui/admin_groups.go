package ui

import (
	"cmp"
	"slices"
	"strconv"
	"time"
)

// GroupList is the list of all groups, for admins.
type GroupList struct {
	Inputs
	List
	Edit        AdminGroup // values in the form for a new group
	Open        bool       // the form is open
	Query, Only string     // filter
	Table       ClassTable
	Rows        []AdminGroup // the departments
	Offers      ReplaceOffers
}

// ClassTable shows what each class still lacks, with the form for the homeroom teachers.
type ClassTable struct {
	Key     string // of its forms
	Rows    []ClassRow
	Staff   Selects // for the homeroom teacher of each row
	HasGate bool

	// These are about the whole school.
	Classes, Pupils int
	First           time.Time // the future day whose class lists are shown; zero for today
	Cards, Links    Lacking
}

// LacksHeads reports whether a class has no homeroom teacher.
func (t ClassTable) LacksHeads() bool {
	return slices.ContainsFunc(t.Rows, func(r ClassRow) bool { return len(r.Heads) == 0 })
}

// ClassRow is a class in the table.
type ClassRow struct {
	ID           uint64
	Name         string
	Heads        []Person // the field of the table changes the first
	Chosen       string   // id in that field; "" for none
	Was          string   // id in that field when the form was opened
	Pupils       int
	NoPhone      int // pupils without a guardian's number
	Cards, Links Lacking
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
	Strays                   []Stray    // of the planned promotion of the class
	List                                // of the members
	Group                    AdminGroup // current values
	Edit                     AdminGroup // values in the edit form
	Date                     string     // day whose people are shown, without forms; "" for the present ones
	Members, Teachers        []Person
	Planned, PlannedTeachers []Person // who join on a later day
	Staff                    []string // names of the teachers who would become pupils
	Others                   OtherClasses
	Who, As, Since           string // values in the form that adds people
	Today                    time.Time
	Matches                  []Match
	Offers                   ReplaceOffers
	HasGate                  bool
	HasHistory               bool // the group has had members or lessons
	Archives                 bool // a deletion keeps the history; not until an upgrade is finished
}

// Removing returns the list whose removal form was refused: member, teacher or planned. It returns "" for none.
func (p GroupPage) Removing() string {
	if p.Form.Act != "remove" {
		return ""
	}
	return cmp.Or(p.Values.Get("as"), "planned")
}

// Ticks returns a row with a checkbox for each person. After a refused removal, the user's selection stays.
func (p GroupPage) Ticks(people []Person) []PersonRow {
	rows := make([]PersonRow, len(people))
	for i, person := range people {
		isPicked := p.Removing() != "" && p.Values.Has("pick."+strconv.FormatUint(person.ID, 10))
		rows[i] = PersonRow{Person: person, IsPicked: isPicked}
	}
	return rows
}

// OtherClasses asks whether the new pupils of a class should leave their current classes.
type OtherClasses struct {
	Field  string // name of the answer
	Answer string // "leave", "stay", or "" for none
	Since  time.Time
	Pupils []ClassedPupil
}

// ClassedPupil is a pupil in [OtherClasses], with the names of the pupil's current classes.
type ClassedPupil struct {
	Name    string
	Classes []string
}

// Match is an entered line that does not identify one person, with the people that it matches:
// none, or several.
type Match struct {
	Line   string
	People []Person
	More   bool // there are more matches than these
}

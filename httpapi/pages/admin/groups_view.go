package admin

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/ui"
)

// GroupList is the list of all groups, for admins. A group is a class or a department. A department is any other group,
// such as a club or the staff.
type GroupList struct {
	ui.Inputs
	ui.List
	Edit AdminGroup // values in the form for a new group
	// Namesake is the class that already has the name in Edit; nil for none.
	Namesake *AdminGroup
	// Open reports whether the form for a new group is unfolded.
	Open bool
	// Query and Only filter the list by name and by kind of group.
	Query, Only string
	Table       ClassTable
	Rows        []AdminGroup // the departments
	// Offers suggests classes whose guardian links and cards should be replaced.
	Offers family.ReplaceOffers
}

// HandoverDay is the field for the day from which a change of teachers holds.
type HandoverDay struct {
	Value string
	Form  ui.Form
}

// ClassTable shows what each class still lacks, with the form for the homeroom teachers.
type ClassTable struct {
	// Key is the idempotency key of the table's forms.
	Key  string
	Rows []ClassRow
	// Staff contains the selects, one in each row, that choose the homeroom teacher.
	Staff   ui.Selects
	HasGate bool // pupils check in at a gate, and therefore need cards
	// Handover is the day from which the changed rows hold.
	Handover HandoverDay

	// The remaining fields are about the whole school. Classes and Pupils are its totals.
	Classes, Pupils int
	First           time.Time // the future day whose class lists are shown; zero for today
	// Cards and Links count the people without a card, and the pupils without a guardian link: the secret URL at which
	// parents see their child's attendance.
	Cards, Links devices.Lacking
}

// LacksHeads reports whether a class has no homeroom teacher.
func (t ClassTable) LacksHeads() bool {
	return slices.ContainsFunc(t.Rows, func(r ClassRow) bool { return len(r.Heads) == 0 })
}

// ClassRow is a class in the table.
type ClassRow struct {
	ID   uint64
	Name string
	// Heads lists the homeroom teachers. The row's select changes only the first of them.
	Heads []ui.Person
	// Chosen is the id of the teacher in that select, or "".
	Chosen string
	// Was is the id that the select had when the form was opened.
	Was     string
	Pupils  int
	NoPhone int // pupils without a guardian's number
	// Cards and Links are as in [ClassTable], for this class.
	Cards, Links devices.Lacking
}

// AdminGroup is a group as admins see it.
type AdminGroup struct {
	ID                uint64
	Name              string
	Kind              string // class or department
	Members, Teachers uint64
	HeadCares         bool // the head of a department cares for its members; set only on the group's own page
}

// GroupPage shows one group, with the forms that change it.
type GroupPage struct {
	ui.Inputs
	// Strays lists the pupils who have joined or left the class since its promotion, the move up to the next class, was
	// planned.
	Strays []Stray
	// List links to the other pages of the member list.
	ui.List
	Group AdminGroup // current values
	Edit  AdminGroup // values in the edit form
	// Namesake is the class that already has the name in Edit; nil for none.
	Namesake *AdminGroup
	// Date is set if the page shows the group's people on a chosen day, without forms. It is "" for the present people.
	Date              string
	Members, Teachers []ui.Person
	// Planned and PlannedTeachers list the members and the teachers who join on a later day.
	Planned, PlannedTeachers []ui.Person
	// Removable lists Teachers, and then the former teachers of this school year, who can still lose their past days.
	Removable []ui.Person
	Handover  HandoverDay
	// Staff names the teachers whom the form would add as pupils of the class. The user must confirm that.
	Staff  []string
	Others OtherClasses
	// Who, As and Since are the values in the form that adds people: the people, one on each line; "member" or
	// "teacher"; and their first day in the group.
	Who, As, Since string
	Today          time.Time
	// Matches lists the lines of Who that do not identify exactly one person.
	Matches []Match
	// Offers suggests replacing guardian links and cards.
	Offers     family.ReplaceOffers
	HasGate    bool // pupils check in at a gate, and therefore need cards
	HasHistory bool // the group has had members or lessons
	IsInUse    bool // the class has active pupils today or later, so it cannot be deleted
}

// Removing returns the list whose removal form was refused: member, teacher or planned. It returns "" for none.
func (p GroupPage) Removing() string {
	if p.Form.Act != "remove" {
		return ""
	}
	return cmp.Or(p.Values.Get("as"), "planned")
}

// Ticks returns a row with a checkbox for each person. After a refused removal, the user's selection stays.
func (p GroupPage) Ticks(people []ui.Person) []PersonRow {
	rows := make([]PersonRow, len(people))
	for i, person := range people {
		isPicked := p.Removing() != "" && p.Values.Has("pick."+strconv.FormatUint(person.ID, 10))
		rows[i] = PersonRow{Person: person, IsPicked: isPicked}
	}
	return rows
}

// OtherClasses asks whether the new pupils of a class should leave their current classes.
type OtherClasses struct {
	// Field is the name of the form field that sends Answer.
	Field  string
	Answer string // "leave", "stay", or "" for none
	// Since is the pupils' first day in the new class.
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
	People []Matched
	More   bool // there are more matches than these
}

// Matched is a person in a [Match].
type Matched struct {
	ui.Person
	Class string // "" for none
}

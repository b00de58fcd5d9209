package ui

import "time"

// People is the list of people, ordered by id.
type People struct {
	Inputs
	List
	Edit                map[string]string // values in that form
	Open                bool              // the form is open
	Query, Role, Active string            // filter
	Rows                []Person
	Total               uint64 // number of all people; 0 if unknown
}

// OffersNonTeaching reports true, because a new person may get any role.
func (People) OffersNonTeaching() bool { return true }

// Person is a user account.
type Person struct {
	ID     uint64
	Name   string
	Login  string // name or number to sign in with; "" for none
	Role   string // student, teacher or admin
	Active bool
	Erased bool

	NonTeaching bool // the role is teacher, and the person enters no lessons
}

// PersonPage shows one person, with the forms that change the account.
type PersonPage struct {
	Inputs
	Strays           []Stray           // the person, in planned promotions
	Person           Person            // current values
	Edit             map[string]string // values in the edit form
	Was              map[string]string // values that the edit form showed first
	Self             bool              // the person is the user who views the page
	HasPassword      bool
	Created, Updated time.Time
	Groups           []Membership
	Guardians        []Guardian
	Offers           []ReplaceOffer
	Classes          []AdminGroup
	Class, On        string // values in the form that moves a pupil
	Month            string // URL of the person's present month
}

// OffersNonTeaching reports whether the form asks if the person teaches.
func (p PersonPage) OffersNonTeaching() bool { return p.Was["role"] == "teacher" }

// Membership is a period of a person in a group.
type Membership struct {
	ID          uint64
	Name        string
	Kind        string // class or department
	As          string // member or teacher
	Current     bool
	Archived    bool      // the group was deleted
	First, Last time.Time // days; Last is zero without an end
}

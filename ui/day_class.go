package ui

import "time"

// Class is the page on which a teacher follows today's attendance of a group. Open lists the members who need
// attention, such as those who are missing or on leave.
type Class struct {
	Inputs
	Live
	Count
	ID       uint64
	Name     string
	Others   []Link // the teacher's other groups
	ToDecide int    // all requests that await the user; 0 unless they exceed the group's for today
	Own      bool   // the user is responsible for the group, or runs it as a stand-in
	Hours    *Hours // of the present session; nil without one
	Show     string // filter of Open; "" for none
	Open     []Pupil
	Arrivals []Pupil   // the members who are not in Open
	Called   time.Time // time of the session's roll call; zero for none
	MayCall  bool

	Batches       []BatchRow // of today and later
	InBatch       []Pupil    // the members who are away with one of them
	IsUntaken     bool       // in a school without a gate
	NotYetOnLeave int        // members who become absent later than Hours says
	Truants       int        // rows of Open who have come, and skip class
	MayExcuse     bool
	IsClass       bool   // false for a department
	StandInHref   string // "" unless the user may name a stand-in

	Lost     []LostInterval // times whose data a restore has lost, if they explain unknown attendance
	Untaken  []Untaken      // the latest first
	Doubtful []Link         // see AgendaBoard
	Untold   Untold
	HasLinks bool // the user may print the links of guardians

	SeesGuardians bool // of the pupils; a stand-in does only if she runs the class

	Coming ComingClass // has pupils only before the class's first day
}

// OtherTallies counts the rows of Open that are on leave or skip class. The heading lists them after the missing.
func (c Class) OtherTallies() []Tally {
	var rows Count
	for _, p := range c.Open {
		if p.Code == Sick || p.Code == Excused || p.Code == OnDuty {
			rows.Add(p.Code)
		}
	}

	all := rows.Only(Sick, Excused, OnDuty)
	if c.Truants > 0 {
		all = append(all, Tally{"skipped", c.Truants})
	}
	return all
}

// OtherRows returns how many rows of Open are neither among the missing nor in OtherTallies.
func (c Class) OtherRows() int {
	n := len(c.Open) - c.Missing()
	for _, t := range c.OtherTallies() {
		n -= t.Count
	}
	return max(0, n)
}

// OffersAllPresent reports whether the page offers the roll call with all members marked present. It does while the
// roll call is not taken and most members have no arrival, as in a school without a gate.
func (c Class) OffersAllPresent() bool {
	return c.MayCall && c.Called.IsZero() && c.Missing()+c.Later > c.Arrived()
}

package ui

import "time"

// Class is the page on which a teacher follows today's attendance of a group. Open lists the members who need
// attention, such as those who are missing or on leave. A session is a part of a day with its own attendance, and a
// stand-in is a teacher who replaces the homeroom teacher. In a school without a gate, pupils do not check in, and only
// the roll call shows who has come.
type Class struct {
	Inputs
	Live
	Count
	ID     uint64
	Name   string
	Others []Link // the teacher's other groups
	// ToDecide is the number of all requests for leave that wait for the user's decision. It is 0 unless there are more
	// than this group's requests for today.
	ToDecide int
	Own      bool // the user is responsible for the group, or runs it as a stand-in
	// Hours contains the times of the present session, or is nil.
	Hours *Hours
	// Show is the filter that the user has chosen for Open, or "".
	Show     string
	Open     []Pupil
	Arrivals []Pupil   // the members who are not in Open
	Called   time.Time // time of the session's roll call; zero for none
	// MayCall reports whether the user may take the roll call.
	MayCall bool

	// Batches lists the entries of leave for many people, such as a school trip, for today and later.
	Batches []BatchRow
	// InBatch lists the members who are away because of such an entry.
	InBatch []Pupil
	// IsUntaken reports whether the roll call is still missing, in a school without a gate.
	IsUntaken bool
	// NotYetOnLeave counts the members who have not come yet and have leave for some hours. They become absent later
	// than Hours says.
	NotYetOnLeave int
	// Truants is the number of rows in Open whose pupils have come to school, but skip class.
	Truants     int
	MayExcuse   bool   // the user may enter leave for the members
	IsClass     bool   // false for a department
	StandInHref string // "" unless the user may name a stand-in

	Lost []LostInterval // times whose data a restore has lost, if they explain unknown attendance
	// Untaken lists the sessions whose attendance is not taken, the latest first.
	Untaken []Untaken
	// Doubtful lists the pupils who were seen at school, and then marked absent twice.
	Doubtful []Link
	// Untold lists the missing pupils whose parents have not been notified.
	Untold   Untold
	HasLinks bool // the user may print the secret URLs at which guardians see their child's attendance

	// SeesGuardians reports whether the user may see the pupils' guardians. A stand-in may only if she acts as the
	// homeroom teacher.
	SeesGuardians bool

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
	// Later counts the members whose session has not opened yet.
	return c.MayCall && c.Called.IsZero() && c.Missing()+c.Later > c.Arrived()
}

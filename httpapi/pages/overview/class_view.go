package overview

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Class is the page on which a teacher follows where the members of a group are today. A stand-in is a teacher who
// replaces the homeroom teacher. In a school without a gate, pupils do not check in, and only the roll call shows who
// has come.
type Class struct {
	ui.Inputs
	ui.Live
	ui.Count
	ID     uint64
	Name   string
	Others []ui.Link // the teacher's other groups
	// ToDecide is the number of all requests for leave that wait for the user's decision. It is 0 unless there are more
	// than this group's requests for today.
	ToDecide int
	Own      bool // the user is responsible for the group, or runs it as a stand-in
	// Hours contains the times of the present session, or is nil.
	Hours *schoolday.Hours
	// Show is the filter that the user has chosen for Open, or "".
	Show string

	// Each member is in one of the following lists, or in InBatch.
	Headcount frontdesk.Headcount
	Open      []frontdesk.Pupil // those who have not come, or those whom Show selects
	Out       []frontdesk.Pupil // those who have come and left; empty once school has ended
	Actions   []frontdesk.Pupil // those who have come and need attention, for example because they skip class
	AtSchool  []frontdesk.Pupil // the others who have come

	Called time.Time // time of the session's roll call; zero for none
	// MayCall reports whether the user may take the roll call.
	MayCall bool
	// Club is zero unless the group keeps attendance in meetings.
	Club lesson.Club

	// Batches lists the entries of leave for many people, such as a school trip, for today and later.
	Batches []leave.BatchRow
	// InBatch lists the members who are away because of such an entry.
	InBatch []frontdesk.Pupil
	// IsUntaken reports whether the roll call is still missing, in a school without a gate.
	IsUntaken bool
	// NotYetOnLeave counts the members who have not come yet and have leave for some hours. They become absent later
	// than Hours says.
	NotYetOnLeave int

	MayExcuse   bool   // the user may enter leave for the members
	IsClass     bool   // false for a department
	StandInHref string // "" unless the user may name a stand-in

	Lost []LostInterval // times whose data a restore has lost, if they explain unknown attendance
	// Untaken lists the sessions whose attendance is not taken, the latest first.
	Untaken []ui.Untaken
	// Doubtful lists the pupils who were seen at school, and then marked absent twice.
	Doubtful []ui.Link
	// Disputed lists the pupils about whom two teachers disagree.
	Disputed []ui.Link
	// Untold lists the missing pupils whose parents have not been notified.
	Untold   frontdesk.Untold
	HasLinks bool // the user may print the secret URLs at which guardians see their child's attendance

	// SeesGuardians reports whether the user may see the pupils' guardians. A stand-in may only if she acts as the
	// homeroom teacher.
	SeesGuardians bool

	Coming rollcall.ComingClass // has pupils only before the class's first day
}

// NotCome returns how many members have not come.
func (c Class) NotCome() int { return len(c.Open) + len(c.InBatch) }

// UnfoldsOpen reports whether a member who has not come needs the teacher's attention.
func (c Class) UnfoldsOpen() bool {
	return slices.ContainsFunc(c.Open, func(p frontdesk.Pupil) bool {
		return p.Request != nil || slices.Contains([]ui.Code{ui.Absent, ui.Unknown, ui.NotYet}, p.Code)
	})
}

// OffersAllPresent reports whether the page offers the roll call with all members marked present. It does while the
// roll call is not taken and most members have no arrival, as in a school without a gate.
func (c Class) OffersAllPresent() bool {
	// Later counts the members whose session has not opened yet.
	return c.MayCall && c.Called.IsZero() && c.Missing()+c.Later > c.Arrived()
}

// LostInterval is the time from a backup to its restore.
type LostInterval struct{ From, Until time.Time }

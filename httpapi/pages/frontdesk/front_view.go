package frontdesk

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// FrontDesk is the page of the teacher on front desk duty, who follows up on today's late and missing pupils of the
// whole school.
type FrontDesk struct {
	// Inputs contains the forms that change today's hours.
	ui.Inputs
	Board DeskBoard
}

// TodaysHours returns the forms about today's hours.
func (d FrontDesk) TodaysHours() TodaysHours { return TodaysHours{Inputs: d.Inputs, Day: d.Board.Day} }

// DeskBoard is the live part of FrontDesk.
type DeskBoard struct {
	ui.Live
	ui.Count
	// Query is the text of a search for a pupil, and Found is its result.
	Query     string
	Found     []Pupil
	MoreFound bool
	// Cards lists the check-ins with a card or a PIN that belongs to no person, the latest first.
	Cards []UnknownCard
	// AllCards is the number of such check-ins. Cards may omit some.
	AllCards int
	Linked   []LinkedCard // the latest first
	Disputed []ui.Link    // pupils about whom two teachers disagree
	// Untaken lists the classes whose session is running, and whose attendance is not taken.
	Untaken []ui.Untaken
	// Gaps lists the classes for which no lesson is entered in the running period.
	Gaps     []LessonGap
	MoreGaps ui.ByClass
	// NoGate reports whether the school takes attendance only by roll call, without check-ins at a gate.
	NoGate bool
	// IsOff reports whether the school has no session today.
	IsOff bool
	// Day describes today's hours. A live refresh omits it.
	Day      HoursOfDay
	Calendar schoolday.CalendarToday
	Messages NoticeLine

	Actions []DeskAction
	// MoreActions names the people who have no row in Actions. Only the printed report has it.
	MoreActions ui.ByClass
	// AllActions is the number of people who need attention. Actions may omit some.
	AllActions int

	// These lists group the people by today's attendance.
	LateList, AbsentList, NotYetList, LeaveList, EarlyList, TeacherList DeskList

	NotesList  DeskList // leave for some hours, and refused requests
	OtherList  DeskList // people outside the classes who are late or have leave
	AbsentTold int      // the absent pupils whose parents were told
	// AbsentAccepted counts the absent pupils whose message WhatsApp's Cloud API has accepted, but may not have
	// delivered.
	AbsentAccepted int

	// IsOutside reports whether the request came from outside the school, through a tunnel. Such a request cannot
	// assign an unknown card to a person.
	IsOutside bool
	// IsWhole reports whether the lists are complete instead of shortened.
	IsWhole bool
}

// DeskList is a list of the front desk.
type DeskList struct {
	// Count is the number of people who belong on the list. It may be greater than Shown.
	Count int
	Rows  []Pupil
	// Rest names the people who have no row. Only the printed report has it.
	Rest    ui.ByClass
	Batches []leave.BatchRow // notes for many people; each row replaces the rows of those people

	// Key is the prefix of the HTML ids of the rows.
	Key string
}

// Keyed returns a copy of the list with Key set.
func (l DeskList) Keyed(key string) DeskList {
	l.Key = key
	return l
}

// Shown returns the number of people whom the list names, or who are in its batches.
func (l DeskList) Shown() int {
	n := l.Rest.With(len(l.Rows))
	for _, batch := range l.Batches {
		n += batch.People
	}
	return n
}

// unfoldedRows is how many rows of the late list and of Actions are visible before the user unfolds the rest.
const unfoldedRows = 3

// Head returns the list with only its first rows, which are visible while the rest is folded.
func (l DeskList) Head() DeskList {
	l.Rows = l.Rows[:min(len(l.Rows), unfoldedRows)]
	return l
}

// Tail returns the list without the people of Head.
func (l DeskList) Tail() DeskList {
	n := len(l.Head().Rows)
	l.Rows, l.Count = l.Rows[n:], l.Count-n
	return l
}

// DeskAction is a person who needs the front desk's attention. Pupil, Untold, or both are set.
type DeskAction struct {
	User   uint64
	Pupil  *Pupil
	Untold *UntoldRow // the latest open message to the parents
	// Contact is the button for contacting the guardians in a row without Pupil. It may be nil.
	Contact *ui.ContactButton
}

// FirstActions returns the actions that stay in view.
func (d DeskBoard) FirstActions() []DeskAction { return d.Actions[:min(len(d.Actions), unfoldedRows)] }

// FoldedActions returns how many actions follow FirstActions.
func (d DeskBoard) FoldedActions() int { return d.AllActions - len(d.FirstActions()) }

// Inside is the evacuation list: the people who are at school now.
type Inside struct {
	ui.Live
	People int
	Rooms  []Room
	// Unsure lists the people who may have left without a check-out. People does not count them.
	Unsure []Sought
	// Unknown lists the people whose attendance is not taken. People does not count them.
	Unknown []Sought
}

// Room lists the members of a group who are at school.
type Room struct {
	Name   string // "" for people without a group
	People []Sought
}

// Sought is a person on the evacuation list.
type Sought struct {
	Name, Class string
	// LastTick is the last time that a teacher marked the person present. It is zero if a check-in is newer.
	LastTick   rollcall.Seen
	NotInClass time.Time        // when a teacher has marked the person absent; zero for never
	Remote     schoolday.Remote // the check-in that puts the person on the list, if it may be from elsewhere
	Exit       Exit
}

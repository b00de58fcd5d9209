package ui

import "time"

// FrontDesk is the page of the teacher on front desk duty.
type FrontDesk struct {
	Inputs // of today's hours
	Board  DeskBoard
}

// TodaysHours returns the forms about today's hours.
func (d FrontDesk) TodaysHours() TodaysHours { return TodaysHours{Inputs: d.Inputs, Day: d.Board.Day} }

// DeskBoard is the live part of FrontDesk.
type DeskBoard struct {
	Live
	Count
	Query     string
	Found     []Pupil
	MoreFound bool
	Cards     []UnknownCard // the latest first
	AllCards  int           // may be more than Cards
	Uncalled  []Choice      // classes without a roll call
	Untaken   []Untaken     // classes in their running session
	Gaps      []LessonGap
	MoreGaps  ByClass
	NoGate    bool
	IsOff     bool       // the site has no session
	Day       HoursOfDay // zero in the live part
	Calendar  CalendarToday
	Messages  NoticeLine

	Actions     []DeskAction
	MoreActions ByClass // only in the report
	AllActions  int     // may be more than Actions

	LateList, AbsentList, NotYetList, LeaveList, EarlyList, TeacherList DeskList

	NotesList      DeskList // leave for some hours, and refused requests
	OtherList      DeskList // people outside the classes who are late or have leave
	AbsentTold     int      // the absent pupils whose parents were told
	AbsentAccepted int      // those whose message the Cloud API has accepted

	IsOutside bool // the page has come through a tunnel, where cards cannot be linked
	IsWhole   bool // the lists name everybody
}

// DeskList is a list of the front desk.
type DeskList struct {
	Count   int // of people; may be more than Shown
	Rows    []Pupil
	Rest    ByClass    // only in the report
	Batches []BatchRow // notes for many people; each row replaces the rows of those people

	Key string // begins the ids of its rows
}

// Keyed returns the list with a key.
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

// Head returns the list with only the rows that stay in view.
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
	User    uint64
	Pupil   *Pupil
	Untold  *UntoldRow     // the latest open message to the parents
	Contact *ContactButton // for a row without Pupil; nil for none
}

// FirstActions returns the actions that stay in view.
func (d DeskBoard) FirstActions() []DeskAction { return d.Actions[:min(len(d.Actions), unfoldedRows)] }

// FoldedActions returns how many actions follow FirstActions.
func (d DeskBoard) FoldedActions() int { return d.AllActions - len(d.FirstActions()) }

// Inside is the evacuation list.
type Inside struct {
	Live
	People  int
	Rooms   []Room
	Unsure  []Sought // who may have left without a check-out; People omits them
	Unknown []Sought // attendance is not taken; People omits them
}

// Room lists the members of a group who are at school.
type Room struct {
	Name   string // "" for people without a group
	People []Sought
}

// Sought is a person on the evacuation list.
type Sought struct {
	Name, Class string
	LastTick    Seen      // zero if a check-in is newer
	NotInClass  time.Time // when a teacher has marked the person absent; zero for never
	Remote      Remote    // the check-in that puts the person on the list, if it may be from elsewhere
}

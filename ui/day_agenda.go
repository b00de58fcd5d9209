package ui

import (
	"slices"
	"time"
)

// Agenda is a teacher's home page. It begins with her open tasks.
type Agenda struct {
	Inputs

	// Roll is a roll call that is not yet taken in a school without a gate, and fills the whole page. Otherwise it is
	// nil.
	Roll    *RollCall
	StandIn *Covering // of that roll call

	Own   OwnDay
	Board AgendaBoard

	Teaching Teaching // if Board.Teaches

	MonthHints []MonthHint

	Reviews, Doubts int // check-ins that wait for a decision, and people with a doubtful one

	Truants      []Truant    // of the last seven days, for a counsellor
	AtRisk       []RiskPupil // the first ones, for a counsellor
	AllAtRisk    int
	RiskProgress *Progress // nil once the pupils at risk are known
	Counsels     bool
}

// Greeting returns the key of the text that greets the user at this time of day.
func (a Agenda) Greeting() string {
	switch hour := a.Board.Now.Hour(); {
	case hour < 11:
		return "greeting.morning"
	case hour < 15:
		return "greeting.midday"
	case hour < 18:
		return "greeting.afternoon"
	}
	return "greeting.evening"
}

// AgendaBoard is the live part of an Agenda.
type AgendaBoard struct {
	Live
	Calendar  CalendarToday
	Decisions []LeaveRequest // on the teacher's own requests

	Untaken      []Untaken // the latest first
	Requests     []LeaveRequest
	MoreRequests ByClass
	Doubtful     []Link // pupils who were seen at school, and then marked absent twice
	Untold       Untold
	Classes      []OwnClass
	Teaches      bool // lessons are on

	School *Count  // of all classes; nil without a duty
	IsDesk bool    // the teacher has the front desk
	AtDesk []Pupil // the first few pupils who need the front desk's attention

	Coming []ComingClass
}

// Waits reports whether something waits for the teacher.
func (b AgendaBoard) Waits() bool {
	return len(b.Untaken)+len(b.Requests)+len(b.Doubtful)+b.Untold.Pupils > 0
}

// OnlyClassOff returns the id of the teacher's class if she has exactly one, and it has no school. Otherwise it returns
// 0.
func (b AgendaBoard) OnlyClassOff() uint64 {
	classes := slices.DeleteFunc(slices.Clone(b.Classes), func(c OwnClass) bool { return !c.IsClass })
	if len(classes) != 1 || !classes[0].IsOff {
		return 0
	}
	return classes[0].ID
}

// NeedsDialog reports whether the page needs a dialog element: the board has links that open in a dialog, or will have
// some once a roll call is taken. Without that element, such a link opens as a page.
func (b AgendaBoard) NeedsDialog() bool {
	byRoll := func(c OwnClass) bool { return c.ByRoll }
	return b.School != nil || b.Calendar.Off != nil || slices.ContainsFunc(b.Classes, byRoll)
}

// OwnClass is a group of the teacher, with the members who are missing.
type OwnClass struct {
	Card
	Rows    []Pupil
	More    int // missing members without a row
	MayCall bool
	StandIn *Covering // nil without one

	ByRoll   bool // the session has opened, and only the roll call can show who has come
	IsWanted bool // the roll call is due
	TakenAt  time.Time

	IsOff bool         // no member has school
	Came  []EarlyComer // members who have come although IsOff is set; More counts those without a row
}

// EarlyComer is a person who has checked in on a day without school.
type EarlyComer struct {
	Link
	At time.Time
}

// Covering names a stand-in, the absent teacher, and the person who has assigned the stand-in.
type Covering struct {
	Teacher, For, By string // the last two are "" if unknown
	IsOwn            bool   // the user is the stand-in
}

// Expected returns how many members have school, or have come anyway.
func (c OwnClass) Expected() int { return c.People - c.Free() }

// CameAs returns the code that marks a member who has come on a day without school. Reports count no code on that day.
func (OwnClass) CameAs() Code { return Present }

package overview

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Agenda is a teacher's home page. It begins with her open tasks. In a school with a gate, pupils check in there;
// otherwise only the teachers' roll calls show who has come.
type Agenda struct {
	ui.Inputs

	// Roll is a roll call that is not yet taken in a school without a gate, and fills the whole page. Otherwise it is
	// nil.
	Roll *rollcall.RollCall
	// StandIn names the stand-in for the class of Roll, or is nil. A stand-in replaces an absent homeroom teacher.
	StandIn *Covering

	// Own is the teacher's own attendance today.
	Own   checkins.OwnDay
	Board AgendaBoard

	// Teaching lists her lessons. It is set only if Board.Teaches is true.
	Teaching lesson.Teaching

	// MonthHints reminds a homeroom teacher to check last month's attendance while it can still be corrected.
	MonthHints []MonthHint
	ToSign     []DraftMonth // the months with new revisions that the user signs

	// Reviews is the number of check-ins that wait for a decision. Doubts is the number of people whose check-in
	// suggests cheating.
	Reviews, Doubts int

	// Truants lists, for a counsellor, the pupils who have skipped lessons in the last seven days.
	Truants []lesson.Truant
	// AtRisk lists, for a counsellor, the first few pupils whose absences or late arrivals have reached a limit.
	AtRisk []schoolday.RiskPupil
	// AllAtRisk is the number of all such pupils.
	AllAtRisk    int
	RiskProgress *ui.Progress // nil once the pupils at risk are known
	// Counsels reports whether the teacher is a counsellor.
	Counsels bool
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
	ui.Live
	Calendar schoolday.CalendarToday
	// Decisions lists the teacher's own requests for leave that were decided recently.
	Decisions []leave.LeaveRequest
	// StandIns lists the classes that the teacher will cover on later days.
	StandIns []rollcall.ComingStandIn

	// Untaken lists the sessions whose attendance is not taken, the latest first.
	Untaken      []ui.Untaken
	Requests     []leave.LeaveRequest
	MoreRequests ui.ByClass
	Disputed     []ui.Link // pupils about whom two teachers disagree
	Doubtful     []ui.Link // pupils who were seen at school, and then marked absent twice
	// Untold lists the missing pupils whose parents have not been notified.
	Untold  frontdesk.Untold
	Classes []OwnClass
	Clubs   []lesson.Club
	// Teaches reports whether the teacher records attendance in lessons.
	Teaches bool

	// School counts the pupils of all classes. It is nil unless the teacher has a duty, such as the front desk.
	School *ui.Count
	IsDesk bool              // the teacher is on duty at the front desk
	AtDesk []frontdesk.Pupil // the first few pupils who need the front desk's attention

	// Coming lists the teacher's classes whose first day is still to come.
	Coming []rollcall.ComingClass
}

// Waits reports whether something waits for the teacher.
func (b AgendaBoard) Waits() bool {
	return len(b.Untaken)+len(b.Requests)+len(b.Disputed)+len(b.Doubtful)+b.Untold.Pupils > 0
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
	ui.Card
	Headcount frontdesk.Headcount

	Rows []frontdesk.Pupil
	More int // missing members without a row
	// MayCall reports whether the teacher may take the roll call.
	MayCall bool
	// StandIn is nil unless another teacher replaces the homeroom teacher.
	StandIn *Covering

	ByRoll   bool // the session has opened, and only the roll call can show who has come
	IsWanted bool // the roll call is due
	// TakenAt is the time of the roll call.
	TakenAt time.Time

	IsOff bool         // no member has school
	Came  []EarlyComer // members who have come although IsOff is set; More counts those without a row
}

// EarlyComer is a person who has checked in on a day without school.
type EarlyComer struct {
	ui.Link
	At time.Time
}

// Covering names a stand-in, the absent teacher, and the person who has assigned the stand-in.
type Covering struct {
	// Teacher is the stand-in, For is the absent teacher, and By has assigned the stand-in. For and By are "" if they
	// are unknown.
	Teacher, For, By string
	IsOwn            bool // the user is the stand-in
}

// Expected returns how many members have school, or have come anyway.
func (c OwnClass) Expected() int { return c.People - c.Free() }

// CameAs returns the code that marks a member who has come on a day without school. Reports count no code on that day.
func (OwnClass) CameAs() ui.Code { return ui.Present }

package ui

import "time"

// Agenda is the first page of a teacher. It begins with what waits for her.
type Agenda struct {
	Inputs

	// Roll is the whole page while it is not taken in a school without a gate; otherwise nil.
	Roll    *RollCall
	StandIn *Covering // of that roll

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
	Untaken      []Untaken // the latest first
	Requests     []LeaveRequest
	MoreRequests ByClass
	Doubtful     []Link // pupils who were seen, and then missed twice
	Untold       Untold
	Classes      []OwnClass
	Teaches      bool // lessons are on

	School *Count  // of all classes; nil without a duty
	IsDesk bool    // the teacher has the front desk
	AtDesk []Pupil // the first who need it

	Coming []ComingClass
}

// Waits reports whether something waits for the teacher.
func (b AgendaBoard) Waits() bool {
	return len(b.Untaken)+len(b.Requests)+len(b.Doubtful)+b.Untold.Pupils > 0
}

// OwnClass is a group of the teacher, with the members who are missing.
type OwnClass struct {
	Card
	Rows    []Pupil
	More    int // missing members without a row
	MayCall bool
	StandIn *Covering // nil without one

	ByRoll   bool // the session has opened, and only the roll can show who has come
	IsWanted bool
	TakenAt  time.Time
}

// Covering has the names of a stand-in, of the teacher who is away, and of the person who has arranged that.
type Covering struct {
	Teacher, For, By string // the last two are "" if unknown
	IsOwn            bool   // the user is the stand-in
}

// Expected returns how many members have school, or have come anyway.
func (c OwnClass) Expected() int { return c.People - c.Free() }

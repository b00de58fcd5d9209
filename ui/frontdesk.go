package ui

import "time"

// FrontDesk is the desk of the teacher on duty.
type FrontDesk struct {
	Inputs // of today's hours
	Board  DeskBoard

	Longer Longer // about the special hours of today
}

// DeskBoard is the live part of FrontDesk.
type DeskBoard struct {
	Live
	Count
	Query     string
	Found     []Pupil
	MoreFound bool
	Sections  []DeskSection
	Cards     []UnknownCard // the latest first
	AllCards  int           // may be more than Cards
	Uncalled  []Choice      // classes without a roll call
	Untaken   []Untaken     // classes in their running session
	Gaps      []LessonGap
	NoGate    bool
	IsOff     bool       // the site has no session
	Day       HoursOfDay // zero in the live part
	Messages  NoticeLine
	Untold    Untold

	IsOutside bool // the page has come through a tunnel, where cards cannot be linked
}

// DeskSection is a list of the front desk. Its key selects the texts.
type DeskSection struct {
	Key    string
	Count  int     // may be more than Shown
	Rows   []Pupil // need action, or have just been settled
	Folded []Pupil

	IsUnsure bool // it lists teachers in a school without a gate, who may well be in their class

	Batches []BatchRow // stand for their people, whom Count omits
}

// Shown returns the number of rows, also of folded ones.
func (s DeskSection) Shown() int { return len(s.Rows) + len(s.Folded) }

// Inside is the evacuation list.
type Inside struct {
	Live
	People  int
	Rooms   []Room
	Unsure  []Sought // who may have left without a check-out; People omits them
	Unknown []Sought // with the letter ?; People omits them
}

// Room has the members of a group who are at school.
type Room struct {
	Name   string // "" for people without a group
	People []Sought
}

// Sought is a person on the evacuation list.
type Sought struct {
	Name, Class string
	LastTick    Seen      // zero if a check-in is newer
	NotInClass  time.Time // when a teacher has missed the person; zero for never
	Remote      Remote    // the check-in on which the place in the list rests
}

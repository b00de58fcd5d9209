package ui

import (
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// Rolls shows the progress of today's roll calls, in a school whose pupils do not check in at a gate. A class is
// "taken" once its teacher has saved the roll call of the session: a part of the school day, such as the morning.
type Rolls struct {
	// Classes lists the classes whose session has opened, in the order in which a school lists its classes.
	Classes []RollMark
	// Count counts the pupils of the classes whose roll call is taken.
	Count

	IsPartial bool // the user sees only some classes of the school

	StartLater int // the number of classes whose session has yet to open
	// Start is when the first of those later sessions starts.
	Start time.Time
}

// RollMark is the chip that shows whether a class's roll call is taken.
type RollMark struct {
	Name    string
	IsTaken bool
}

// Label returns the short name of the class.
func (m RollMark) Label() string { return shortName(m.Name) }

// shortName returns the name of a class without the word for a class: "4" for "Kelas 4".
func shortName(class string) string {
	word, rest, ok := strings.Cut(class, " ")
	if ok && slices.Contains([]string{"kelas", "class", "grade"}, strings.ToLower(word)) {
		return rest
	}
	return class
}

// Taken returns the number of classes that are taken.
func (r Rolls) Taken() (n int) {
	for _, class := range r.Classes {
		if class.IsTaken {
			n++
		}
	}
	return n
}

// IsOpen reports whether a class still lacks its roll call. While one does, no page shows a percentage.
func (r Rolls) IsOpen() bool { return r.Taken() < len(r.Classes) }

// Longest returns the number of characters of the longest label, which sets the width of all chips.
func (r Rolls) Longest() (n int) {
	for _, class := range r.Classes {
		n = max(n, utf8.RuneCountInString(class.Label()))
	}
	return n
}

// NotInSchool returns how many pupils of the classes that are taken are known to be away.
func (r Rolls) NotInSchool() int { return r.Away() - r.Unknown }

// UntakenClass is a class whose roll call is due.
type UntakenClass struct {
	// Link leads to the roll call, or to the class if the user may not take the roll call.
	Link
	// ID is the id of the class.
	ID uint64
	// Teachers names the teachers in charge of the class who are not on leave.
	Teachers []string
	Leave    TeacherLeave

	// StandIns names the assigned substitutes who are not on leave.
	StandIns     []string
	StandInLeave TeacherLeave

	MayTake     bool
	MayRemind   bool   // another person is expected to take the roll call
	StandInHref string // "" unless the user may name a stand-in
	IsMain      bool   // its first button is the highlighted one on the page
}

// OffersStandIn reports whether the page offers to name a substitute. The user must be permitted to, and no substitute
// may be available. In addition, all of the class's teachers must be on leave, or an assigned substitute must be.
func (c UntakenClass) OffersStandIn() bool {
	isUncovered := len(c.Teachers) == 0 || c.StandInLeave.Name != ""
	return c.StandInHref != "" && len(c.StandIns) == 0 && isUncovered
}

// HasLeave reports whether the teacher or a stand-in of the class is on leave.
func (c UntakenClass) HasLeave() bool { return c.Leave.Name != "" || c.StandInLeave.Name != "" }

// Label returns the short name of the class for a tile, or "?" if that is too long.
func (c UntakenClass) Label() string {
	if short := strings.ReplaceAll(shortName(c.Name), " ", ""); utf8.RuneCountInString(short) <= 4 {
		return short
	}
	return Unknown.Letter()
}

// TeacherLeave describes why a teacher or a stand-in is away. The zero value means no leave.
type TeacherLeave struct {
	Name      string
	IsSick    bool
	IsRequest bool // it waits for a decision
}

// UntakenClasses contains the dashboard's rows for classes whose roll call is due. Some rows are folded, so that the
// rest of the page stays within reach on a phone.
type UntakenClasses struct {
	Rows   []UntakenClass // classes whose teacher is on leave come first
	Folded []UntakenClass
}

// Len returns the number of classes.
func (u UntakenClasses) Len() int { return len(u.Rows) + len(u.Folded) }

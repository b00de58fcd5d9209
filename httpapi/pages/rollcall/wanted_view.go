package rollcall

import (
	"strings"
	"unicode/utf8"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// UntakenClass is a class whose roll call is due.
type UntakenClass struct {
	// Link leads to the roll call, or to the class if the user may not take the roll call.
	ui.Link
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
	if short := strings.ReplaceAll(schoolday.ShortName(c.Name), " ", ""); utf8.RuneCountInString(short) <= 4 {
		return short
	}
	return ui.Unknown.Letter()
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

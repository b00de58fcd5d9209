package person

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Happening is a row of the list "What happened" on a person's day. One of CheckIn, Sighting, Note and Correction is
// set.
type Happening struct {
	Stamp
	CheckIn    *DayCheckIn
	Sighting   *Sighting
	Note       *schoolday.Note
	Correction *Correction

	// End is the time and the author of what has ended the entry. It is nil while it applies, and if IsEdited is set.
	End      *Stamp
	Ending   string // such as "undone" or "replaced"
	IsEdited bool   // a later row shows the entry's next version

	Undo ui.Undo
}

// Stamp contains the time and the author of an entry.
type Stamp struct {
	At         time.Time // zero if it is no longer known
	IsOtherDay bool      // At is not on the page's day

	By         string // the name of a person or a device; "" if it is unknown, or if ByGuardian is set
	ByGuardian bool
	IsAtDesk   bool // the author had the front desk duty
}

// DayCheckIn is an arrival or a departure.
type DayCheckIn struct {
	Kind        string // "in" or "out"
	IsByHand    bool   // a member of staff entered it for the person
	IsOffline   bool
	IsDiscarded bool // a correction keeps it from counting
	Evidence    ui.Evidence
}

// Sighting is the mark that a roll call or a lesson has given the person.
type Sighting struct {
	rollcall.Seen
	Code       ui.Code
	IsOfLesson bool // Subject is "" if that lesson was deleted
	// Afterwards reports whether the mark was entered later. Its time is then the end of the lesson or the session.
	Afterwards bool
	// Unsure reports whether it is uncertain that a pupil who missed a lesson was at school.
	Unsure bool
}

// Correction is a change of the times or the attendance code of a session.
type Correction struct {
	Session uint8 // 0 if the day has only one
	// From and To are the attendance codes before and after the correction. From is "" if the session had no code yet,
	// or if the code stayed. To is "" if the correction neither sets nor changes the code.
	From, To ui.Code
	In, Out  Override
	// Discards lists the check-ins that no longer count.
	Discards []Discard
	// Clears names the parts of earlier corrections that this one reverts: "in", "out", "code" or "discards".
	Clears []string
	Reason string
}

// Override is a corrected time. The zero value keeps the recorded one.
type Override struct {
	// Discards reports whether the correction removes the recorded time, so that the session has none.
	Discards bool
	At       *time.Time
}

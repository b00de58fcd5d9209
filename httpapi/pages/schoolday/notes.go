package schoolday

import (
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/ui"
)

// IsLocked reports whether a person's day is in a closed month, which the caller may not change.
func IsLocked(tx *access.Scope, user uint64, day attendance.Day) (bool, error) {
	if tx.Viewer.Role == attendance.Admin {
		return false, nil
	}
	return tx.IsClosedFor(user, day)
}

// AnyReason is a placeholder for the reason that the user has yet to type, for permission checks.
const AnyReason = "reason"

// MayExcuse reports whether the caller may enter approved leave for a user on a day.
func MayExcuse(tx *access.Scope, user uint64, day attendance.Day) bool {
	dates := attendance.Dates{First: day, Last: day}
	note := attendance.Note{UserID: user, Dates: dates, Code: attendance.Sick, State: attendance.Approved, Text: AnyReason}
	return facts.MayChange(tx, nil, note)
}

// PlainNote returns a note as the caller may see it, without actions.
func PlainNote(tx *access.Scope, f attendance.Fact) Note {
	n, _ := facts.Shown(tx, f).Content.(attendance.Note)
	return Note{
		Dates: DatesView(n.Dates), ID: f.ID, Seq: f.Seq, Code: ui.Code(n.Code.String()), State: n.State.String(),
		Text: n.Text, Session: n.Session, From: BoundView(n.From), Until: BoundView(n.Until), Reason: n.Reason.String(),
		Batch: n.Batch, ByGuardian: n.ByGuardian, IsOneSpan: n.IsOneSpan(), Runs: RunsView(n),
	}
}

// BoundView converts the start or end time of a note. It returns nil if that time is not set.
func BoundView(b attendance.Bound) *time.Time {
	if !b.Set {
		return nil
	}
	return new(page.WallTime(b.At))
}

// RunsView returns the runs of consecutive days of a note with gaps, and nil for any other note.
func RunsView(n attendance.Note) (runs []ui.Dates) {
	if n.Gaps == "" {
		return nil
	}
	for _, run := range n.Runs() {
		runs = append(runs, DatesView(attendance.Dates{First: run.Since, Last: run.Until - 1}))
	}
	return runs
}

// SavedAs returns the confirmation to show after a form that has saved a note. It warns if some of the note's days
// cannot count.
func SavedAs(done string, n Note) string {
	if (done == "note_saved" || done == "note_end_saved") && n.Counting.NotYet {
		return "note_uncounted"
	}
	return done
}

package attendance

import (
	"slices"
	"strings"
	"time"
)

// The actions of the audit events with which a new history begins.
const (
	RestoredAction  = "cluster.restored"
	RecoveredAction = "cluster.recovered"
)

// These words surround the time in the note of such an event. They are a stored format: backups of every release have
// them.
const (
	beforeRestoreTime = "; at "
	afterRestoreTime  = " by "
)

// RestoreNote returns the note of the audit event about a restore or a recovery, in at most MaxNote bytes. Only the
// note has the time at which that happened: the event itself has the replicated clock of the old state.
func RestoreNote(details string, at time.Time, by string) string {
	note := details + beforeRestoreTime + at.UTC().Format(time.RFC3339) + afterRestoreTime + by
	if len(note) <= MaxNote {
		return note
	}
	return strings.ToValidUTF8(note[:MaxNote], "")
}

// RestoredAt returns the time that RestoreNote has written, to the second. isRestore is false for an event that is
// about neither a restore nor a recovery.
//
// If the note has no readable time, the result is now: the latest time at which the restore can have happened. So a
// caller that reads such a note at 08:00 distrusts the whole morning.
func (n AuditNote) RestoredAt(now Millis) (at Millis, isRestore bool) {
	if n.Action != RestoredAction && n.Action != RecoveredAction {
		return 0, false
	}

	_, rest, _ := strings.Cut(n.Note, beforeRestoreTime)
	text, _, _ := strings.Cut(rest, afterRestoreTime)
	written, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return now, true
	}
	return MillisOf(written), true
}

// LostIntervals are the times from which a state may lack decisions: from each restored backup to its restore.
type LostIntervals []Span

// Overlap reports whether one of the intervals overlaps a span.
func (all LostIntervals) Overlap(s Span) bool { return slices.ContainsFunc(all, s.Overlaps) }

// Overlaps reports whether two spans share an instant.
func (s Span) Overlaps(other Span) bool { return s.overlap(other) > 0 }

// Arrivals returns the time in which people arrive for a session, on time or late: from its opening to its end.
func (s DatedSession) Arrivals(z Zone) Span {
	return Span{From: z.At(s.Day, s.Start+s.Opens), Until: z.At(s.Day, s.End)}
}

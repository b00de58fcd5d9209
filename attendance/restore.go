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

// RestoreNote formats the note of the audit event for a restore or a recovery, truncated to MaxNote bytes. The note
// includes the time of the restore, because the event itself is dated by the replicated clock of the old state.
func RestoreNote(details string, at time.Time, by string) string {
	note := details + beforeRestoreTime + at.UTC().Format(time.RFC3339) + afterRestoreTime + by
	if len(note) <= MaxNote {
		return note
	}
	return strings.ToValidUTF8(note[:MaxNote], "")
}

// RestoredAt parses the time that RestoreNote wrote, to the second. isRestore is false unless the event records a
// restore or a recovery.
//
// If the time is unreadable, RestoredAt returns now, the latest possible time of the restore. A caller that reads such
// a note at 08:00 therefore treats the morning up to 08:00 as possibly incomplete.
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

// LostIntervals lists the intervals whose decisions may be missing from the state. Each lasts from the time of a backup
// until its restore.
type LostIntervals []Span

// Overlap reports whether one of the intervals overlaps a span.
func (all LostIntervals) Overlap(s Span) bool { return slices.ContainsFunc(all, s.Overlaps) }

// Overlaps reports whether two spans share an instant.
func (s Span) Overlaps(other Span) bool { return s.overlap(other) > 0 }

// Arrivals returns the time in which people arrive for a session, on time or late: from its opening to its end.
func (s DatedSession) Arrivals(z Zone) Span {
	return Span{From: z.At(s.Day, s.Start+s.Opens), Until: z.At(s.Day, s.End)}
}

package attendance

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Restoring a backup loses the decisions made since that backup. For example, if a backup from 02:00 is restored at
// 10:00, the morning's check-ins are gone, and the pupils must not be reported absent for that. This file records the
// time of a restore in an audit event, and computes with the lost intervals.

// The actions of the audit events with which a new history begins.
const (
	RestoredAction  = "cluster.restored"
	RecoveredAction = "cluster.recovered"
)

// These strings surround the time in the note of such an event. They must not change, because stored events contain
// them.
const (
	beforeRestoreTime = "; at "
	afterRestoreTime  = " by "
)

// RestoreNote formats the note of the audit event for a restore or a recovery, truncated to MaxNote bytes. The note
// includes the time of the restore, because the event itself is dated by the restored state, at the time of the backup.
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

// RestoredAt returns the end of the last interval that overlaps a span, or 0.
func (all LostIntervals) RestoredAt(s Span) (end Millis) {
	for _, lost := range all {
		if lost.Overlaps(s) {
			end = max(end, lost.Until)
		}
	}
	return end
}

// Age returns the time from t until now, without the lost time. If Monday 02:00 to Friday 02:00 is lost, a check-in
// from Monday 07:00 is five hours old on Friday at 07:00.
func (all LostIntervals) Age(t, now Millis) Millis {
	age := now - t
	for _, lost := range all.before(now) {
		age -= lost.overlap(Span{t, now})
	}
	return age
}

// Extend converts a limit on [LostIntervals.Age] to a limit on real time, by adding the lost time that it spans. That
// is, now-t <= Extend(limit, now) exactly if Age(t, now) <= limit.
func (all LostIntervals) Extend(limit, now Millis) Millis {
	for _, lost := range all.before(now) {
		if lost.Until >= now-limit {
			limit += lost.Until - lost.From
		}
	}
	return limit
}

// before returns the lost time before t as disjoint spans, the latest first.
func (all LostIntervals) before(t Millis) (spans []Span) {
	sorted := slices.Clone(all)
	slices.SortFunc(sorted, func(a, b Span) int { return cmp.Compare(b.Until, a.Until) })
	for _, lost := range sorted {
		// t falls to the start of each span, so that overlapping intervals count once.
		if lost.From < t {
			spans = append(spans, Span{lost.From, min(lost.Until, t)})
			t = lost.From
		}
	}
	return spans
}

// ResolvesDoubt reports whether a new absent mark at the time at would confirm an absence that a restore has put in
// doubt. For example, a pupil was marked absent at 07:20, and a restore at 10:00 lost the time since 07:30, in which
// the pupil may have come. Only a mark from 10:00 on confirms the absence; see [Absence.DoubtedAt]. s must be one of
// the person's sessions.
func (f *EvalInput) ResolvesDoubt(s DatedSession, at Millis) bool {
	doubtedAt := f.Absence(s.Day, s.Number).DoubtedAt
	return doubtedAt != 0 && at >= doubtedAt && Evaluate(*f, s.Day, MaxMillis).Marks[s.Number-1].Code == Absent
}

// Overlaps reports whether two spans share an instant.
func (s Span) Overlaps(other Span) bool { return s.overlap(other) > 0 }

// Arrivals returns the time in which people arrive for a session, on time or late: from its opening to its end.
func (s DatedSession) Arrivals(z Zone) Span {
	return Span{From: z.At(s.Day, s.Start+s.Opens), Until: z.At(s.Day, s.End)}
}

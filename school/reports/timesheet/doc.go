// Package timesheet reports the working time of the staff in a month, or between any dates.
//
// [Read] returns a [Report] with a [Sheet] for each selected person. A sheet has a [Day] for each date, and [Totals].
// [Report.Summary], [Report.Table] and [Report.FileTable] lay them out for screen, print and download.
//
// # Invariants
//
//   - The letters are those of the recap: both come from [store.Turnouts], and a day after today has none.
//   - Time is counted only between an arrival and a departure; see [attendance.Worked]. A teacher's own roll call or
//     lesson can be the arrival, but adds no minutes late.
//   - A closed month keeps its rules for hours; see [recap.HoursEdition].
//   - Each check-in that no correction discards is on a sheet, or lies within a stay.
//   - A sheet names a revision only if its letters, and its minutes if that has any, equal the stored ones.
//   - Only the principal's duty widens a teacher's rights. A sheet that lacks days for that reason has no signatures.
//
// # Trade-offs
//
//   - A sheet may infer the direction of a check-in, and marks it then. Its times and its minutes early can thus
//     differ from those of the person's day.
//   - A revision has each person's sums of minutes, and no times of day. One from below [attendance.MinutesLevel] has
//     only letters, and its sheets say that their minutes are computed.
//   - A sheet shows the kind of leave, and never the text of a note.
package timesheet

// Package timesheet reports staff working time for a month or any other date range.
//
// [Read] returns a [Report] with a [Sheet] per selected person. A sheet contains a [Day] per date, and [Totals].
// [Report.Summary], [Report.Table] and [Report.FileTable] lay them out for screen, print and download.
//
// # Invariants
//
//   - Attendance codes match package recap, because both use [store.Turnouts]. Future days have no code.
//   - Only the time between an arrival and a departure counts; see [attendance.Worked]. A teacher's own roll call or
//     lesson can serve as the arrival, but adds no late minutes.
//   - A closed month keeps the working-time rules under which it was closed; see [attendance.EvalInput.Edition].
//   - Unless a correction discards it, every check-in appears on a sheet or falls between an arrival and a departure.
//   - A sheet shows a revision only if it matches the revision's attendance codes and any stored minutes. It then
//     prints the names, the signers and the letterhead that the revision has kept.
//   - Only the principal's duty extends a teacher's permissions. A sheet that omits days for lack of permission shows
//     no signatures.
//
// # Trade-offs
//
//   - A sheet may infer whether a check-in was an arrival or a departure, and marks it as inferred. Its times and
//     early-departure minutes can then differ from the person's daily attendance.
//   - A revision stores each person's total minutes, but no times of day. A revision from before
//     release 0.5.0 stores only attendance codes, and its sheets label their minutes as computed.
//   - A sheet shows the kind of leave, but never the text of a note.
package timesheet

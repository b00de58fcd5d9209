// Package recap sums up the letters of groups over a month or a semester, and closes months.
//
// [Read] returns a [Sheet] for each group. [Sheet.Table] lays it out, and screen, print, XLSX and CSV show the cells of
// that one table. [RunReport] writes a large file in a job, and [ReadList] lists the groups of a large school.
// [SchoolOf] sums up the classes.
//
// # Invariants
//
//   - A sheet lists the pupils for whom [classlist.Belongs] holds. In a closed month, a change of membership on days
//     off changes neither rows nor cells.
//   - A day is on the sheet of a group if the person was a member on that day. A report card adds the earlier days.
//   - A teacher's sheet has only the days that the teacher may see. If that leaves a letter out, it says so, and has
//     neither revisions nor signatures.
//   - A sheet is computed from the facts, also for a closed month. It carries a revision only if its figures equal the
//     stored ones, so a printed revision and fingerprint always belong to stored figures.
//   - The figures are the letters. A revision of a department with staff also has the minutes of each timesheet,
//     unless it was stored below [attendance.MinutesLevel].
//   - Between A and an unknown letter, the last revision decides in every view; see [store.SignedAbsences].
//   - Revisions never change. Closing a month whose figures are unchanged stores nothing, so it may be repeated.
//
// # Trade-offs
//
//   - A note or a correction and its revision are two commands. If the second is lost, the sheet shows that it differs
//     from its last revision. So it does after other late changes, such as a holiday or a check-in from a device.
//   - The API refuses changes of closed days, not the state machine. One that races with the closing has the same result.
package recap

// Package recap builds the monthly and semester attendance reports of groups, and closes months. Closing a month stores
// its results as a revision: an immutable copy, numbered from 1, whose fingerprint is printed on the signed paper. A
// report (rekap) has an attendance code for each person and session, such as H (present), T (late), S (sick), I
// (excused) or A (absent). A sheet is the report of one group. A report card is the view of a sheet that totals each
// pupil's missed days. The facts are the stored data from which codes are computed, such as check-ins, teachers' marks,
// notes about sickness or leave, and corrections by hand.
//
// [Read] returns a [Sheet] per group. [Sheet.Table] produces the single table behind the screen, print, XLSX and CSV
// views. [RunReport] writes a large file in a job, [ReadList] lists the groups of a large school, and [SchoolOf]
// totals the classes. [ReadPersonSheet] returns the semester of one pupil. A [ChangeIndex] lists
// the closed months that differ from their revisions.
//
// # Invariants
//
//   - A sheet lists the pupils selected by [classlist.Belongs]. In a closed month, a membership change on days
//     without school alters no rows or cells.
//   - A person's day appears on a group's sheet if the person was a member on that day. A report card also includes
//     earlier days.
//   - A report that leaves out school days at the start of its period says so; see [attendance.Coverage]. The table of
//     a revision states the coverage that the revision stores, so that it stays as it was signed.
//   - A sheet of totals names each person whose days have a gap; see [Sheet.LaterNote].
//   - Every total and percentage comes from a [Tally]. A percentage without any known day is empty, never 0.
//   - Totals contain the [attendance.EarlierTotals] that their period includes; see [ReadEarlier]. They replace the
//     attendance codes of the days that they cover, so each day counts once.
//   - The tables of a month that an earlier release has closed stay as they were signed; see tallyEdition.
//   - A teacher's sheet contains only the days that the teacher may see. If this omits an attendance code, the sheet
//     says so, and shows no revisions or signatures.
//   - A sheet is always computed from the facts, even for a closed month. It shows a revision only if the computed
//     results equal the stored results, so a printed revision and fingerprint always refer to stored data.
//   - A revision stores attendance codes. The revision of a department with staff also stores the minutes of each
//     timesheet, unless it is from release 0.4.0 or earlier.
//   - In a closed month, the last revision determines whether an absence is A or unknown, in every view; see
//     [store.Turnouts].
//   - A revision prints the names, signers and letterhead that it was stored with, until a person is erased; see
//     [Margins] and [Renew]. A revision of 0.8.0 or earlier keeps only the name of its group.
//   - Revisions are immutable. Closing an unchanged month stores nothing, so closing is idempotent.
//
// # Trade-offs
//
//   - A revision is one command and one fact, whatever the size of the group, so a failover never leaves a part of it.
//     In return, each revision repeats all lines, at up to 46 bytes for a person.
//   - A note or correction and the resulting revision are separate commands. If the second command is lost, the sheet
//     is marked as differing from its last revision. Other late changes, such as a new holiday or a device's
//     check-in, have the same effect.
//   - Changes to closed days are rejected by the API rather than the state machine. A change that races with the
//     closing also marks the sheet as differing.
package recap

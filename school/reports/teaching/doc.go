// Package teaching builds the teaching journal (jurnal mengajar) and the attendance sheet of a subject.
//
// [Read] returns the [Journal] of a teacher or class, and [Journal.Table] lays it out in either view. [ReadIndex]
// lists the journals in a date range.
//
// A period is a numbered teaching hour of the school day, and a lesson spans one or more periods. A mark is one pupil's
// attendance code in one lesson.
//
// # Invariants
//
//   - A journal contains only recorded lessons. There is no timetable, so no lesson counts as missing.
//   - A period counts once for a teacher, even if two classes were combined. It counts once for a class and for each
//     pupil, even if two teachers shared it.
//   - A substitute's lesson appears on the replaced teacher's subject sheet, but not among that teacher's periods.
//   - The signatories are determined as of the last day.
//   - An uncertain A (absent) or B (skipped) is shown with a question mark, and does not count against the pupil.
//   - A journal that may omit other teachers' lessons is marked as an extract, and shows no signatures.
package teaching

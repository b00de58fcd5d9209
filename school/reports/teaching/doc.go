// Package teaching has the journal of lessons (jurnal mengajar), and the sheet of a subject.
//
// [Read] returns the [Journal] of a teacher or a class, and [Journal.Table] lays it out in one of two views.
// [ReadIndex] lists the journals of a period.
//
// # Invariants
//
//   - A journal has only the lessons that were entered. It knows no timetable, so it counts nothing as missing.
//   - A period of a teacher counts once, also if two classes sat together. A period of a class counts once, also if
//     two teachers shared it, and so does the mark of each pupil.
//   - A substitute's lesson is on the subject's sheet of the teacher whom it names, and not among her periods.
//   - The signatures are those of the last day.
//   - An unsure A or B has a question mark, and counts against no pupil.
//   - A journal that may lack lessons of other teachers is marked as an extract, and has no signatures.
package teaching

// Package lessons lets teachers enter lessons and activities with their attendance. It needs no timetable.
//
// A pupil's mark in a lesson is a letter, or B for a skipped lesson. A B is sure if the pupil is known to have been at
// school. A course is what one teacher teaches to one group in one subject; it is derived from the earlier lessons.
//
// A teacher gets [Suggestions] from the last two school weeks, or picks one of the [Groups]. [NewDraft] and [ReadDraft]
// fill the form, and [Save] stores it. [List] and [Find] return lessons with their marks, and [OfPupil] returns those
// of one pupil. The [Bells] only fill forms and show which period runs.
//
// # Invariants
//
//   - Lessons are off until the school has bell times. Until then no teacher gains a right.
//   - A mark is computed at each read, by [attendance.JudgeLesson]. So a late note or check-in repairs it.
//   - Totals count time, not entries: a pupil has one mark for two teachers in one lesson. See [Counted].
//   - A substitute's lesson belongs to the course of the teacher whom it names.
//   - A lesson changes letters only through its observations, which follow each change and go with the lesson. They
//     overrule no check-in, note or correction, so a subject teacher needs no right to correct.
//   - A result has the names of pupils and their letters of one day, and the last observation of each. It has no note,
//     check-in, number or guardian.
//   - A change names the version that its form has shown, and is refused if another change came first.
//
// A caller that shows marks also shows [access.Caller.Incomplete], as it does for letters.
package lessons

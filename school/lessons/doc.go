// Package lessons lets teachers record lessons and activities with their attendance, without a timetable.
//
// A pupil's mark in a lesson is an attendance code, such as present or sick, or B ("bolos", truant) for a skipped
// lesson. A B is certain if the pupil is known to have been at school. A lesson covers one or more periods, which are
// the numbered times between two bells. An activity, such as a prayer, has times but no periods. A course is a
// combination of teacher, group and subject, and is inferred from earlier lessons. A note records leave, and a
// correction sets an attendance code by hand.
//
// A teacher chooses from [Suggestions], which are based on the last two school weeks, or from [Groups]. [NewDraft]
// and [ReadDraft] fill in the form, and [Save] stores it. [List] and [Find] return lessons with their marks, and
// [OfPupil] returns one pupil's lessons. The bell times ([Bells]) only prefill forms and identify the current period.
//
// A caller that displays marks must also display [access.Caller.Incomplete], the warning that check-ins may be missing,
// as it does for attendance codes.
//
// # Invariants
//
//   - Lessons with periods, and the permissions of a subject teacher, are disabled until the school sets bell times.
//     The head of a group enters its activities without them, such as the meetings of a club ([CurrentMeeting]).
//   - [attendance.EvaluateLesson] computes marks on every read, so a late note or check-in corrects them.
//   - Totals count time rather than entries. If two teachers record the same lesson, each pupil counts once; see
//     [Counted].
//   - A substitute's lesson belongs to the course of the teacher who was replaced.
//   - A lesson affects attendance codes only through its observations: the stored records that a teacher marked a pupil
//     present, late or absent. They are updated and deleted with the lesson. They never override a check-in, note or
//     correction, so a subject teacher needs no permission to make corrections.
//   - Results contain the pupils' names, their attendance codes for one day, their latest observations, and the code of
//     a pending request. They expose no other part of a note, and no check-ins, identifiers or guardians.
//   - A change carries the version that its form displayed, and is rejected if the lesson has changed since.
package lessons

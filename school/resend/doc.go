// Package resend relates a form on a teacher's phone to the state after a restore.
//
// A phone keeps the roll calls and lessons that a server has confirmed, and sends them again when the epoch changes.
// The restored state may contain such a form already: see [FindDecision]. It also gives out the ids and event numbers
// of the lost interval a second time, so an id in the form proves nothing. A user or a group is the same if it is older
// than the form: see [Origin]. A lesson is the same if the same request has stored it: see [LessonVersion].
//
// The package only reads, and checks no permissions. The form is then saved like any other.
package resend

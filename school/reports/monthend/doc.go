// Package monthend leads a school from the end of a month to its signed sheets.
//
// [ReadProgress] finds out cheaply whether a month waits. [Read] returns the [Month] with what is still [Open], [Close]
// closes all its groups, and [ReadPapers] returns what is printed.
//
// # Invariants
//
//   - The package stores nothing of its own. The state of a month follows from the revisions of its groups, so closing
//     may be repeated, run twice at once, or continued after a failure.
//   - Only a group without a revision has open things. A closed one can merely differ from its revision.
//
// # Trade-offs
//
//   - Progress reads schedules and judges no letter. It asks the first member who was in a group for the whole month,
//     so it misses a group in which only the others had school.
package monthend

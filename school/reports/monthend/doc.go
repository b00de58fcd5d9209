// Package monthend implements the month-end workflow: resolving outstanding tasks, closing the month, and printing
// its reports for signature. Closing stores the results of each group (a class or a department) as a revision: an
// immutable, numbered copy. See package recap.
//
// [ReadProgress] cheaply checks whether a month needs closing. [Read] returns the [Month] with its outstanding tasks
// ([Open]). [Close] closes the month for all groups, and [Contents.ReadPapers] returns the documents to print.
//
// # Invariants
//
//   - The package stores no state of its own. A month's status is derived from its groups' revisions, so closing can
//     be repeated, run concurrently, or resumed after a failure.
//   - Only a group without a revision can have outstanding tasks. A closed group can only differ from its revision.
//
// # Trade-offs
//
//   - ReadProgress reads schedules instead of computing attendance codes. It samples the first member who belonged to
//     a group for the whole month, so it overlooks a group in which only other members had school days.
package monthend

// Package facts reads and changes facts on behalf of a caller. Facts are the data stored beside people and check-ins:
// schedules, assignments, special days, notes, corrections, duties, roll calls, lessons, places, guardians and
// earlier totals.
//
// Each [Kind] is registered in kinds.go, and its own file defines its input reader, permissions and filters. The
// reader accepts both API request bodies and a page's [Form]. Observations need no reader, because they are derived
// from roll calls and lessons.
//
// # Invariants
//
//   - The caller needs permission for both the old and the new version of a fact. For example, moving a note from
//     Monday to Tuesday requires permission for both days.
//   - A command carries the version that was checked, and is rejected if the fact has changed since.
//   - A retry returns the original decision, and proposes only the revisions of closed months that are still missing.
//   - A note or correction in a closed month requires an administrator and a reason.
//   - A change that alters past days is proposed only if [access.Caller.Confirmation] covers it, or is nil.
package facts

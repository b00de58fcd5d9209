// Package facts reads and changes facts on behalf of a caller. Facts are the data stored beside people and check-ins:
// schedules, assignments, special days, notes, corrections, duties, roll calls, lessons, places, guardians and
// earlier totals.
//
// Each [Kind] is registered in kinds.go, and its own file defines its input reader, permissions and filters. The reader
// accepts both API request bodies and a page's [Form]. Observations need no reader, because they are derived from roll
// calls and lessons.
//
// A note records leave or explains a late arrival. A special day is a day off, or a day with other hours. A fact's seq
// is the sequence number of its last change. A problem is an error that can be shown to the caller; see package
// problem. A month is closed when its report is final, and a later change then stores a revision of that report.
//
// # Invariants
//
//   - The caller needs permission for both the old and the new version of a fact. For example, moving a note from
//     Monday to Tuesday requires permission for both days.
//   - A command carries the version that was checked, and is rejected if the fact has changed since. A note,
//     a correction or a roll call is checked again if its month is closed between the check and the decision.
//   - A retry returns the original decision, and proposes only the revisions of closed months that are still missing.
//   - A note or correction in a closed month requires an administrator and a reason.
//   - Each open day of a leave request is listed for a person who may decide it; see progress.go.
//   - A change that alters past days is proposed only if [access.Caller.Confirmation] covers it, or is nil.
package facts

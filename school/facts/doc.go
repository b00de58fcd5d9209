// Package facts reads and changes the facts of school days for a caller: schedules, assignments, special days, notes,
// corrections, duties, roll calls, lessons, places and guardians. Each [Kind] has a file with its reader, rights and
// filters, and a row in kinds.go. The reader takes the bodies of the API, and the [Form] of a page.
// Observations have no reader: they follow from rolls and lessons.
//
// # Invariants
//
//   - The caller needs the right to a fact both as it was and as it will be.
//   - The command names the version that was checked. If another change comes first, it is refused.
//   - A retry gets the first decision, and proposes only revisions that are missing.
//   - A note or a correction in a closed month needs an administrator and a reason.
package facts

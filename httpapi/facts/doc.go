// Package facts reads and changes schedules, assignments, special days, notes and corrections for a caller.
//
// # Invariants
//
//   - The caller needs the right to a fact both as it was and as it will be.
//   - The command names the version that was checked. If another change comes first, it is refused.
//   - A retry gets the first decision and proposes nothing.
package facts

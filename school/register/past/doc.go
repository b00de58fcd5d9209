// Package past keeps the letters of days that are over, so that a report about a semester judges only its last days.
//
// # Invariants
//
//   - The results of an [Index] equal those of a new one. While the shift of a wrong clock runs, kept days may lack its
//     steps. A report then has the warning that check-ins may be missing.
//   - Time changes no kept letter, and neither does a check-in of today.
//
// # Trade-offs
//
//   - An event about an earlier day discards that day and all later ones for everyone. So the index need not know whose
//     letters depend on whom, as an absence does on the class and sometimes on the school. A late note for last Monday
//     costs the next report a week of the school.
//   - A change of a person, a group or a schedule discards all days.
//   - Signed sheets and files of the recap do not use the index.
package past

// Package past caches the letters of days that are over, so that a report about a semester judges only its last days.
//
// # Invariants
//
//   - The results of an [Index] equal those of a new one. The exception is while the times of a wrong clock are being
//     shifted: cached days may lack the latest corrections. A report then warns that check-ins may be missing.
//   - A cached letter changes neither with time nor with a check-in of today.
//
// # Trade-offs
//
//   - An event about an earlier day discards that day and all later ones for everyone. So the index need not know whose
//     letters depend on whom, as an absence does on the class and sometimes on the school. A late note for last Monday
//     makes the next report judge that week again for the whole school.
//   - A change of a person, a group or a schedule discards all days.
//   - Signed sheets and files of the recap do not use the index.
package past

// Package untaken finds the sessions in which attendance was not taken, so that the pages can ask staff to enter it. In
// an untaken session, neither a check-in point at the gate nor a teacher has recorded who was present, and a pupil's
// attendance code is [attendance.Unknown].
//
// A homeroom teacher is asked about the days that teachers may still edit. The administrator is asked about all days in
// open months, whose reports have not been closed for signing. If no class has attendance for a day, the administrator
// first states whether it was a school day.
//
// # Invariants
//
//   - An [Index] is only a cache, and returns the same results as a newly built index.
//   - Closed months cause no prompts. Their reports list the days without attendance.
//   - The answer "no school" creates a calendar entry. It is rejected if attendance was taken in any class on that
//     day.
package untaken

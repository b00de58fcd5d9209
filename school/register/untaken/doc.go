// Package untaken finds the sessions for which attendance was not taken: neither a gate nor a teacher has shown who was
// there, so a pupil has the letter [attendance.Unknown]. The pages ask a person to enter each of them.
//
// A homeroom teacher is asked for the days that teachers may still enter. The administrator is asked for all days whose
// month is open. If no class was taken on a day, the administrator first says whether there was school at all.
//
// # Invariants
//
//   - An [Index] is only a cache: its results equal those of a new one.
//   - No one is asked about a closed month. Its sheet names the days that were not taken.
//   - The answer "no school" is an entry in the calendar. It is refused for a day on which a class has been taken.
package untaken

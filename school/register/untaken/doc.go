// Package untaken finds the sessions that are not taken, in which a pupil has the letter [attendance.Unknown], so
// that a person is asked about each.
//
// A homeroom teacher is asked for the days that teachers may still enter. The administrator is asked for all days whose
// month is open. If no class was taken on a day, the administrator first says whether there was school at all.
//
// # Invariants
//
//   - The results of an [Index] equal those of a new one.
//   - A closed month asks nothing: its sheet names the days.
//   - The answer "no school" is an entry in the calendar. It is refused for a day on which a class has been taken.
package untaken

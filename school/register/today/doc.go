// Package today counts how many people have arrived, have left and are present today, in total and per group.
//
// The replicated state counts records by type, node and minute. It does not count people, who may have several
// records and groups. A [Counter] therefore keeps a small in-memory row per person. It loads the day's records,
// observations and corrections once, in bounded steps, and then follows new events. A person who is marked present or
// late by a teacher or a correction counts as arrived, even without a record.
//
// The counter runs no goroutine. It updates itself within the caller's transaction, so its totals are consistent with
// the caller's other reads. It is rebuilt when the local day changes, when a record is withdrawn, after an event that
// affects all people, and when its [store.EventFollower] requires it, as after a restore.
//
// A person in an overnight session is counted by the records of that session, not of the following night. In a school
// with such sessions, the counter is also rebuilt whenever the running session of a person with a record may change:
// at each boundary in that person's schedule, and after a change to a group or user.
//
// People count in their current groups. A pupil who changes class at noon counts in the new class for the whole day.
package today

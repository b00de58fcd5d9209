// Package today counts the people of the current day: how many have arrived, how many have left and
// how many are present, in total and for each group.
//
// The replicated state counts records by type, node and minute. It does not count people, who may
// have many records and groups, so a [Counter] keeps a small row for each person of the day in
// memory. It reads the day's records, ticks and corrections once, in bounded steps, and then only new events.
// A person whom a tick or a correction has made present or late has arrived without a record.
//
// The counter has no goroutine. Each step uses the caller's transaction, so the totals are of the
// same moment as what else the caller reads. The counter starts again when the local day changes,
// when a record is withdrawn, after an event that affects everyone, and whenever its [store.EventFollower] demands it,
// as after a restore.
//
// A night is a session that is open at midnight. A person in a night counts with the records of that night, and not
// with those of the next. So in a school with nights, the counter also starts again when the running session of a
// person with a record may change: at each boundary of that person's hours, and after a change of a group or a user.
//
// People count in their current groups: a pupil who changes class at noon counts in the new class for the whole day.
package today

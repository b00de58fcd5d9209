// Package today counts the people of the current day: how many have arrived, how many have left and
// how many are present, in total and for each group.
//
// The replicated state counts records by type, node and minute. It does not count people, who may
// have many records and groups, so a [Counter] keeps a small row for each person of the day in
// memory. It reads the day's records once, in bounded steps, and then only new events.
//
// The counter has no goroutine. Each step uses the caller's transaction, so the totals are of the
// same moment as what else the caller reads. The counter starts again when the local day changes,
// when a backup was restored (another epoch), or when events were pruned before it has read them.
//
// A person in a night counts with the records of that night, and not with those of the next. So the counter also
// starts again when a night opens or closes, and when hours or groups change in a school with nights.
//
// Groups are the present ones: who changes class at noon counts in the new class for the whole day.
package today

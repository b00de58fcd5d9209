// Package siteclock keeps the time of the site: the one time that all nodes use. It can differ from the clock of a
// machine, because a battery may be flat, a BIOS may have local time, and machines without a network drift apart.
//
// Each node has one [Clock], and everything on the node reads it. It runs on the monotonic clock, and is adjusted twice
// a second. A follower copies the time of its leader ([Clock.Follow]). Any other node compares the clocks of the voters
// that answer ([Clock.Judge]): it takes those with the greatest [Trust], and uses their median. A clock that neither a
// time source, such as NTP, nor a person has confirmed counts only if it is plausible given the last stored time. The
// last stored time is the replicated clock: the latest time that a leader has stamped on an entry.
//
// The time is in [Doubt] if no clock counts, or if the clocks disagree at a start or a step. The leader then decides
// nothing. A start lasts until a quorum has agreed on a time ([View.Agreed]), or until the node has copied such a time
// from a voter.
//
// Unconfirmed clocks cause a step or a doubt after the start only if the machine clock of a responding voter was set.
// So the time continues when a voter or a source is lost. Every node records those clocks, because it may lead next.
//
// A step is a change of the time by more than [Tolerance]. Each start and each step begins an [attendance.ClockRun],
// which the leader stores. A step also suggests an [attendance.Shift], which corrects the times stored before it.
//
// A time that a person has set is kept only in memory: after the next start with a flat battery it would be wrong.
package siteclock

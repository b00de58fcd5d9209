// Package siteclock keeps the time of the site. That is not always what the clock of a machine shows: a battery may be
// flat, a BIOS may have local time, and machines without a network drift apart.
//
// Each node has one [Clock], and everything on the node reads it. It runs on the monotonic clock, and is adjusted twice
// a second: a follower takes the time of its leader, and any other node judges the clocks of the voters that answer.
// The time is the median of the clocks with the greatest [Trust]; a machine's clock must be plausible. If none counts,
// or they are [Split], the time is in doubt. It runs on from the last stored time, and the leader decides nothing.
//
// Each start and each step of more than [Tolerance] begins an [attendance.ClockRun], which the leader stores. A step
// also suggests a shift. A person's time is not stored: it would be wrong after the next start with a flat battery.
package siteclock

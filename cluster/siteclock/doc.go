// Package siteclock keeps the time of the site. That is not always what the clock of a machine shows: a battery may be
// flat, a BIOS may have local time, and machines without a network drift apart.
//
// Each node has one [Clock], and everything on the node reads it. It runs on the monotonic clock, and is adjusted twice
// a second: a follower takes the time of its leader, and any other node judges the clocks of the voters that answer.
//
// # Which clocks count
//
//  1. Those that a person has set in the last day, if there are any.
//  2. Else those that a time source keeps right.
//  3. Else the plausible ones: at most [Tolerance] before the last stored time, and at most [MaxGap] after it.
//
// The time is their median. A voter that is missing counts as one that shows the present time, so its loss moves
// nothing. If no clock counts, the time is in doubt. It then runs on from the last stored time, and the leader decides
// nothing.
//
// # Stretches
//
// A stretch is a time in which the clock has run without a step: since the start, or since it was set by more than
// [Tolerance]. All its times are wrong by the same amount, so a step may be their correction. The leader gets each step
// as a shift. It is carried out without a person only in the first twelve hours of a stretch, and only
//
//   - if a time source has corrected a clock that had none, or
//   - if the clock went back, and the stretch still begins after everything that was stored before it.
//
// Otherwise an administrator is asked, unless the clock went ahead in a stretch that no start has begun.
//
// For example, a server is switched off on Monday at 15:20. On Tuesday at 06:40 it starts with 13:40. When its clock is
// set back by seven hours, the stretch begins at 06:40, which fits. Set back by a day, it would begin on Monday at
// 13:40, so the time is in doubt.
//
// # Trade-offs
//
//   - A clock that has stood still overnight looks like a restart. Only a person or a time source finds that.
//   - A person's time lasts until the process ends or the clock of the machine is set. Stored, it would be wrong after
//     the next start with a flat battery.
package siteclock

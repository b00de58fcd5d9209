// Package siteclock maintains the cluster time, or site time: the single time that all nodes use. It can differ from a
// machine's system clock, because a clock battery may be flat, a BIOS may be set to local time, and machines without
// network time drift apart.
//
// # Choosing the time
//
// Each node has one [Clock], which all of its components read. The Clock advances with the monotonic clock and is
// adjusted twice a second. A follower copies the leader's time ([Clock.Follow]), once that leader has compared the
// clocks in its term. Any other node compares the clocks of the reachable voters, selects those with the highest
// [Trust], and uses their median ([Clock.Evaluate]).
//
// A clock is confirmed if a time source such as NTP synchronizes it, or if an operator has entered the time. An
// unconfirmed clock is used only if it is plausible given the replicated clock, which is the latest timestamp that a
// leader has written to the log. For example, if the last entry is from 2026, a clock that shows 2010 is ignored.
//
// A time that an operator has entered is kept only in memory, because it would be wrong after the next boot with a flat
// battery.
//
// # Unknown time
//
// The time is unknown ([Doubt]) if no clock is usable, or if the clocks disagree during startup or a step. The leader
// decides no commands during startup or while the time is unknown. Startup lasts until a quorum has agreed on a time
// ([View.Agreed]), or until the node has copied an agreed time from a voter.
//
// After startup, an unconfirmed time yields to a majority of all voters whose clocks agree. Apart from that,
// unconfirmed clocks can cause a step or make the time unknown only if the system clock of a reachable voter has been
// changed. Losing a voter or a time source therefore does not disturb the time. Every node tracks the voters' system
// clocks, because any voter may become the next leader.
//
// # Steps
//
// A step is a change of the time by more than [Tolerance]. Each startup and each step begins an [attendance.ClockRun],
// a period of continuous time, which the leader stores. A step also proposes a time correction
// ([attendance.TimeCorrection]) for the timestamps stored before it. For example, if an operator corrects the time from
// 06:00 to 07:00, the proposed correction moves a check-in that was stored at 05:50 to 06:50.
package siteclock

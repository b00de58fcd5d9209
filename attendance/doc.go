// Package attendance defines the data types of hadir and the rule that accepts check-ins.
//
// It has the commands that nodes propose, their outcomes, the events that are stored, the
// replicated parameters, the canonical encoding under every hash, and the first-write-wins rule.
// Every function is pure: it performs no I/O and reads neither clock nor random numbers, so nodes
// that apply the same log reach the same state, byte for byte. Of this module, the package imports
// only its own subpackages.
//
// # Terms
//
//   - command: one request for a decision. An [Entry] carries up to [MaxCommands] of them under one
//     proposal time.
//   - outcome: what was decided about a command. A refusal is an outcome, not an error.
//   - event: the record of one decision, numbered 1, 2, 3, … by seq without gaps. The event that
//     accepts a check-in is the attendance record; its seq is the attendance's id.
//   - clock: the replicated logical time, which is the greatest proposal time so far. No decision
//     time is after it.
//   - decision time (t): the time at which a check-in counts: when it was received, by the
//     monotonic clock of the receiving node, but at most the replicated clock. See also [Params.OwnTime].
//   - badge: what a device reads from a person: a card of any kind, or the PIN in an attendance machine.
//   - floor: the decision time below which accepted times may have been trimmed. It never falls.
//
// # The rule
//
// Two accepted check-ins of one (user, type) have decision times at least W apart. [Params.DecisionTime]
// returns the decision time, or the reason why a person has to decide; [Params.Conflict] checks the
// neighbours on both sides. First means first in commit order: an accepted check-in is never
// revoked, and a check-in with an earlier time that commits later is a duplicate that lowers the
// first_seen_at of the record.
//
// The rule holds by induction: every insert checks the nearest neighbour on each side, so no pair
// closer than W can arise. Trimming removes only times below the floor, and an insert needs t ≥
// floor + W, so a trimmed neighbour was at least W away.
//
// # Letters
//
// [Judge] computes the letters of a day from records, claims and each [Fact] that people have entered. It is the only
// place that has these rules. No decision of the state machine depends on a letter. The only stored ones are
// the copies in a [Closing].
//
// A correction beats a card, a card beats a note, and a note beats a tick. Ticks and misses are each an [Observation],
// which the marks of lessons, the forms ([Look]) and the evacuation list ([Presence]) read, too.
//
// Judge sees one person. Whether an [Absence] that no teacher has stated is A depends on the class: that rule is
// [Turnout]. In a closed month, the last revision takes its place.
//
// # Two encodings
//
// Commands are sent as protobuf (package pb), which evolves well and distinguishes an unknown
// operation from malformed data. Everything that is hashed or stored has the canonical encoding of
// canon.go: protobuf does not guarantee stable bytes, and an event must have the same bytes on
// every node and in every version. A fact has that encoding in its command, too.
//
// # Personal data
//
// Names, identifiers, badges, coordinates and texts that people wrote have a part of their own in a stored event,
// and the chain hash covers only a salted hash of it. So they can be deleted, and the history can still
// be verified ([Erase]). The hash of a check-in under its key is computed from its event, so a retry
// after an erasure is compared without that data. Events of level 1 have no such part.
//
// Coordinates are erased after [Params.LocationDays]. The [Placement] that was computed from them stays.
//
// # Compatibility
//
// Operation codes, field numbers, event types, reasons and canonical layouts are append-only. A
// change that an older program would misread raises [Level]; it is proposed only after a SetLevel
// command, which needs the support of every server. A program stops at a level or an operation
// that it does not know, because its state would diverge from that of the other nodes.
package attendance

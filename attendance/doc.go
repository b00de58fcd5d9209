// Package attendance defines hadir's data types and attendance rules.
//
// It contains the commands that nodes propose, their outcomes, the stored events, the replicated parameters, the
// canonical encoding used for every hash, and the first-write-wins rule for check-ins. Every function is pure: it
// performs no I/O, and the caller supplies the time and any randomness. Nodes that apply the same log therefore reach
// the same state, byte for byte. The package imports no hadir packages other than its own subpackages.
//
// # Terms
//
//   - A command is a request for a decision. A log [Entry] contains up to [MaxCommands] commands, which share one
//     proposal time.
//   - An outcome is the decision about a command. A refusal is an outcome, not an error.
//   - An event records one decision. Its sequence number (seq) counts 1, 2, 3, … without gaps. The event that accepts a
//     check-in is the attendance record, and its seq is the record's id.
//   - The replicated clock is a logical clock: the latest proposal time in the log so far.
//   - The decision time is the time at which a check-in counts. It is the time of receipt, measured with the receiving
//     node's monotonic clock, and is never later than the replicated clock. For offline check-ins, see
//     [Params.OwnTime].
//   - A badge is an identifier that a device reads: a card of any kind, or a PIN in an attendance machine.
//   - The floor is the decision time below which accepted check-ins may have been deleted. Pruning only raises it. A
//     change of the clock or the parameters may lower it, so that new check-ins stay above it.
//   - A [Fact] is any stored entity other than a user, a group or a check-in, such as a schedule or a leave note.
//   - An act is what one press of a button did, such as a roll call or an import. [Undo] reverts it.
//   - The command level is the version of the commands in the log, and of the rules that apply them; see [Level].
//   - The site is the school as a whole. A session is a block of school hours with one arrival, such as a morning.
//
// # The duplicate rule
//
// Two accepted check-ins of the same user and type have decision times at least [Params.Window] apart.
// [Params.DecisionTime] returns the decision time, and the reason if the check-in needs a manual review.
// [Params.Conflict] compares that time with the nearest accepted check-ins before and after it.
//
// The first check-in to be committed wins, and another check-in never revokes it. For example, a check-in from 09:00 is
// accepted, and a check-in from 08:57 is committed afterwards. The second check-in is a duplicate, and lowers the
// record's first_seen_at to 08:57. If several nodes have received the same check-in, its earliest receipt counts; see
// [IsEarlierReceipt].
//
// The rule holds by induction. Every insert checks the nearest neighbour on each side, so no two records can be less
// than a window apart. Pruning deletes only times below the floor, and an insert must be at least a window above the
// floor, so a deleted neighbour cannot have been in conflict.
//
// # Attendance codes
//
// An attendance [Code] is the result for one person in one session, such as present, late or absent. Identifiers also
// call it a letter, because reports print it as one.
//
// [Evaluate] computes the codes of a day from records, offline check-ins ([Claim]) and the data that people have
// entered ([Fact]). It is the only implementation of these rules. Codes are computed on each read, and are stored only
// in a [Closing]. The state machine depends on them only through [EvalInput.Settle].
//
// When sources disagree, the order of precedence is: a correction, a check-in, a leave note, and a teacher's mark. For
// example, a pupil with a sick note for the day stays sick after a teacher marks the whole class present, but is
// present after scanning a card on time. There are two exceptions: a note outlasts a visit in the second half of the
// session, and replaces an earlier correction to Absent.
//
// A teacher's mark is stored as an [Observation]. Lesson attendance, the teacher's forms ([Look]) and the evacuation
// list ([Presence]) also read observations.
//
// Evaluate handles one person at a time. If no teacher has reported an [Absence], the [Turnout] of the class determines
// whether the person is [Absent] or [Unknown]. In a closed month, the last revision of the closing determines that
// instead.
//
// # Encodings
//
// Commands are sent as protobuf (package pb), which is easy to extend and distinguishes an unknown operation from
// malformed data. Everything that is hashed or stored uses the canonical encoding in canon.go, because protobuf does
// not guarantee stable bytes, and an event must have the same bytes on every node and in every version. A fact uses the
// canonical encoding inside its command, too.
//
// # Personal data
//
// A stored event keeps names, identifiers, badges, coordinates and free text in a separate part. The chain hash covers
// only a salted hash of that part, so the history can still be verified after [Erase] has deleted it. Events written at
// command level 1 have no separate part.
//
// The body hash of a check-in is computed from its event. After an erasure, a retry under the same idempotency key is
// therefore compared without the personal data.
//
// Coordinates are erased after [Params.LocationDays]. The [Placement] computed from them is kept.
//
// # Compatibility
//
// Operation codes, field numbers, event types, reasons and canonical layouts are append-only. A command that the
// previous release would misread is a [NewBody], and is proposed only after every server supports [Level]. A node stops
// at an unknown level or operation, because its state would otherwise diverge from the other nodes.
package attendance

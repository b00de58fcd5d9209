// Package offline works on the data directory of a stopped node: [Inspect] reads it,
// [Rollback] makes it fit for an older program, and [Recover] makes the last survivor of a
// cluster a cluster of its own.
//
// A recovery works on a copy inside the data directory and puts it in place at the end:
//
//	DIR/recovering/         the copy that is worked on
//	DIR/recover.json        the copy is complete: from now on the recovery can only be finished
//	DIR/before-recover-N/   the files as they were
//
// The state is first brought to the end of the log: an entry may have been acknowledged
// although this disk does not show that it was committed. Then the state gets a new epoch and
// the event that reports the recovery, and becomes a snapshot with a configuration of this one
// server. The log is emptied, because replaying it would lead to a state without either.
//
// # Invariants of a recovery
//
//   - The old files are kept, byte for byte.
//   - An interruption at any point leaves a node that starts as before, or one that refuses to
//     start until Recover has finished.
//   - Two survivors that were both recovered by mistake have different epochs and refuse each
//     other.
package offline

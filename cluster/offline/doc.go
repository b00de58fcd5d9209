// Package offline operates on the data directory of a stopped node. [Inspect] reads the directory, [CheckRollback]
// checks that the previous release can run on it, and [Recover] turns the last surviving node of a cluster into a
// single-node cluster. [CheckName] runs before each start, and refuses a name that contradicts the directory.
//
// # Recovery
//
// A recovery modifies a copy of the files inside the data directory, and moves the copy into place as its last step:
//
//	DIR/recovering/         the working copy
//	DIR/recover.json        marks the copy as complete; from then on, the recovery must be finished
//	DIR/before-recover-N/   the original files
//
// Recover first applies the whole log to the state, because an entry may have been acknowledged even if this node never
// learned that it was committed. It then assigns a new epoch, appends an event that records the recovery, and writes a
// snapshot whose configuration contains only this server. Finally it empties the log, because a replay would produce a
// state without the new epoch and the event. If the log is missing or damaged, Recover continues from the state.
//
// # Invariants of a recovery
//
//   - The original files are preserved byte for byte.
//   - After an interruption at any point, the node either starts as before, or refuses to start until Recover has been
//     run to completion.
//   - If two survivors are both recovered by mistake, they refuse each other because their epochs differ. The epoch is
//     random, and the chance of a collision is about one in a million.
package offline

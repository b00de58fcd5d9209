// Package export copies events to SQL databases, so that people can query attendance with SQL. The leader writes to
// MySQL 8.0 or MariaDB. With SQLite, every node writes its own full copy. hadir never uses these copies as a data
// source, so losing a database causes only lag while its rows are exported again.
//
// # How it works
//
// A target is one database. Its watermark is the sequence number (seq) of the last event exported to it. For each
// target, a runner (runner.go) reads the events in this node's state:
//
//  1. It migrates the schema, reads the watermark, and verifies that the watermark belongs to this cluster's history
//     (attach.go).
//  2. It repeatedly reads a batch of up to 500 events, and writes their rows and the new watermark in one SQL
//     transaction (batch.go). The rows depend only on the events (plan.go).
//  3. After any error, it discards its position and returns to step 1.
//
// The watermark in the target is authoritative. The replicated state stores a lagging copy, the stored watermark, which
// prevents Prune from deleting events that a target still needs.
//
// # Fencing
//
// The first statement of a batch is a compare-and-set, with the Raft term as its fencing token:
//
//	UPDATE hadir_watermark SET seq = to, fence = term …
//	WHERE cluster = … AND epoch = … AND seq = from AND fence <= term
//
// If the statement matches no row, the runner rolls back and rereads the watermark. Thus only one of two concurrent
// exporters commits each batch. For example, if the leader of term 4 pauses, and its successor raises the fence to 5,
// the former leader cannot write when it resumes. If the response to COMMIT is lost, the watermark shows whether the
// batch was committed. A SQLite file is written only by its own node, so its fence is always 0.
//
// # Attendance codes
//
// The table attendance_days is computed from the state rather than from individual events. Its cursor is a pair
// (through, seq) in hadir_days: all days up to "through" reflect all events up to seq (days.go). After each batch
// that is not full, the runner performs one step:
//
//  1. It examines new events. A note, a correction, an observation or a role change causes that person's days to be
//     recomputed. Any other change to the past moves "through" back, because the code "unknown" depends on the
//     check-ins of classmates.
//  2. It computes a bounded number of days after "through", up to the last finished day, and writes the rows that
//     changed.
//
// The rows and the cursor are updated in one fenced transaction. Steps are idempotent, and a missing cursor starts at
// the first day. The invariants below do not apply to this table, which may be behind or ahead of the watermark.
//
// # Invariants
//
//   - Every seq up to a target's watermark is in exactly one of three tables: attendance_logs, export_failures
//     (parked events, which the database rejected) or export_gaps (pruned events, which the retention policy deleted
//     or which were never exported). No table contains a seq above the watermark.
//   - The transaction that exports a user's erasure also removes the user's personal data from all earlier rows.
//     Expired coordinates are removed in the same way.
//   - Rows depend only on the events and their order, not on the exporter's clock or configuration. Any two exporters
//     write identical rows.
//   - A runner never reuses its position after an error.
//   - An event is skipped only by parking it, with the reason, in the transaction that advances the watermark past
//     it.
//   - Values are always passed as statement parameters. Table and column names are constants in this package.
//   - The credentials in a URL never appear in names, logs, errors or responses.
//
// # When a target fails
//
// After a deadlock or a lock timeout, the whole batch is retried. An unreachable target is "down", and is retried
// with a backoff from 250 ms to 30 s. A reachable target that cannot be written to is "stopped". It is retried at
// least every five seconds, so a repair takes effect without a restart. Both states are reported once, in the log and
// as an event. A [report.Reason] explains why a target is stopped:
//
//   - schema: a newer version of hadir has migrated the schema.
//   - drift: a table or column is missing or was altered.
//   - privileges, read_only, disk_full: the database rejects writes for the named reason.
//   - packet: an event exceeds max_allowed_packet.
//   - damaged: the file is corrupt, or is not a database.
//   - gap: the next events were pruned. An administrator resolves this with hadir export reset.
//   - ahead: the target contains events that this history lacks, or belongs to another cluster or, after a restore,
//     to another epoch. An administrator must resolve this, too.
//   - parked: the database has rejected 1,000 events, which indicates a problem with the database itself.
//   - copy: this cluster was restored from a backup, and an administrator has yet to confirm that it replaces the
//     original.
//
// A panic in the runner or in a database driver counts as an unreachable target. After 20 panics of the driver, a node
// stops connecting to that target until it is restarted (guard.go).
//
// # Reset
//
// [Exporter.Reset] writes the administrator's decision into the target's watermark row, and the exporting node
// applies it (reset.go). The target can keep its rows if its newest event belongs to this history, or if only pruned
// events are missing. Otherwise it is emptied, and everything is exported again. Rows that may belong to another
// school are deleted only if the administrator explicitly requests an empty target.
//
// # Trade-offs
//
//   - Prune waits only for MySQL targets. If each node's SQLite file had a stored watermark, a node that never returned
//     would block pruning forever. A SQLite target may therefore stop with the reason gap; it is intended for
//     development and analysis.
//   - The runner pauses for half a second after a batch that is not full. Two transactions per second do not slow
//     down check-ins, and the lag stays well below five seconds.
//   - Rows are written with multi-row prepared statements rather than LOAD DATA. They work in both SQL dialects, and
//     are fast enough (see TestThroughputAndLag in tests/export).
//   - Both dialects share one set of migrations, in which comments mark dialect-specific lines (migrate.go). MySQL
//     commits after every schema change, so each file contains one statement, and an interrupted migration can be
//     rerun.
//   - Outages less than ten seconds apart are reported as one outage, because the event's idempotency key contains
//     the stored watermark, which advances every ten seconds. In return, a leader that takes over during an outage does
//     not report it again.
package export

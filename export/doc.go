// Package export copies the events to SQL databases, where people query attendance: MySQL 8.0 and
// MariaDB, written by the leader, and SQLite, where every node writes its own full copy. hadir never
// reads these copies back. A lost database only causes lag: its rows are exported again.
//
// # How it works
//
// A target is one database. Each has a runner (runner.go), which is a cursor over the events in this
// node's state:
//
//  1. attach: migrate the schema, read the target's watermark, and check that it belongs to this
//     history (attach.go).
//  2. batch: read up to 500 events, and write their rows and the new watermark in one SQL
//     transaction (batch.go). The rows depend on the events alone (plan.go).
//  3. after any error: forget the position and start at 1.
//
// The watermark in the target is authoritative. The mark in the replicated state lags behind it, and
// keeps Prune from removing events that a target still needs.
//
// # The fence
//
// The first statement of a batch is a compare-and-set:
//
//	UPDATE hadir_watermark SET seq = to, fence = term …
//	WHERE cluster = … AND epoch = … AND seq = from AND fence <= term
//
// If it matches no row, the batch is rolled back and the watermark is read again. So only one of two
// concurrent exporters wins each batch. A former leader that continues after a pause cannot write,
// because its successor has raised the fence. After a lost response to COMMIT, the watermark shows
// whether the batch was committed. SQLite has one writer, its node, and fence 0.
//
// # Letters
//
// attendance_days is derived from the state, not from single events, and has a cursor of its own in hadir_days
// (days.go): the days up to through reflect all events up to seq. After each batch that is not full, one step
//
//  1. examines new events. A note, a correction, an observation or a new role has the days of its person judged again.
//     Any other change of the past lowers through, because the flag not_taken depends on the check-ins of classmates.
//  2. judges some days after through, up to the last finished one, and writes the rows that differ.
//
// Rows and cursor change in one fenced transaction. A step may be repeated, and a missing cursor starts at the first day.
// The table is outside the invariants below: it may lag behind the watermark, or be ahead of it.
//
// # Invariants
//
//   - In a target, every seq up to the watermark is in exactly one of attendance_logs, export_failures
//     (parked: the database refused the event) and export_gaps (pruned: deleted by the retention, or never
//     exported). No table has a seq above the watermark.
//   - The transaction that exports the erasure of a user removes the personal data from all earlier rows. The same
//     holds for expired coordinates.
//   - Rows depend only on the events and their order, not on the exporter's clock or configuration. Two
//     exporters write the same rows.
//   - A position is used only until the first error.
//   - An event is skipped only by parking it with the reason, in the transaction that moves the
//     watermark past it.
//   - Values are always parameters of a statement; names of tables and columns are constants of this
//     package.
//   - User and password of a URL never appear in names, log lines, errors or responses.
//
// # When a target fails
//
// Down: the target cannot be reached. It is retried after 250 ms … 30 s. Stopped: the target responds,
// but cannot be written to for a [report.Reason]. It is retried at least every five seconds, so a repair needs
// no restart. Both are reported once, in the log and as an event. After a deadlock or a lock timeout
// the whole batch is retried.
//
//   - schema: a newer hadir has written the schema.
//   - drift: a table or column is missing or was changed.
//   - privileges, read_only, disk_full, packet: as named.
//   - gap: the next events were pruned. An administrator decides with hadir export reset.
//   - ahead: the target has events that this history lacks, or belongs to another cluster or epoch
//     (after a restore). An administrator decides.
//   - parked: a thousand events were refused, so the cause is the database, not single events.
//
// # Reset
//
// [Exporter.Reset] writes a decision into the target's watermark row, and the node that exports to the
// target applies it (reset.go). Either the target keeps its rows and continues (its newest event belongs
// to this history, or only pruned events are missing), or it is emptied and everything is exported again.
// Rows that may be another school's are deleted only if the administrator asks for an empty target.
//
// # Trade-offs
//
//   - Prune respects MySQL targets only. With a mark for each node's SQLite file, a node that never
//     returns would keep all history for ever. Such a file may stop with gap instead; it is meant for
//     development and analysis.
//   - The pause between two batches is half a second, unless the last one was full: two transactions a
//     second do not slow down check-ins, and the lag stays far below five seconds.
//   - Prepared statements with many rows are used instead of LOAD DATA: they work on both dialects and
//     are fast enough (TestThroughputAndLag in tests/export measures them).
//   - Both dialects share one set of migrations; comments mark lines for one dialect (migrate.go). Each
//     file has one statement, because MySQL commits after each: an interrupted migration can be repeated.
//   - Outages within ten seconds of each other are reported as one: the key of the event contains the
//     replicated mark, which moves every ten seconds. So a leader that takes over during an outage does
//     not report it again.
package export

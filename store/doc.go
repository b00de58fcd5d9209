// Package store keeps hadir's data in two bbolt files. state.db has the replicated state, which only
// package fsm writes; node.db has the data of one node. The package defines their layouts and
// transactions. The attendance rule, raft, clocks and the network belong to other packages.
//
// # state.db
//
//	meta         one row of scalars (clock, floor, seq, chain, applied …), schema, params, day,
//	             progress and hold of deletions, raft configuration, one Loss for each restore
//	events       seq → event, with personal data in a part of its own; an attendance record is the event that accepted it
//	chain        seq → chain hash, every 1 000 events, never deleted
//	recent       seq → chain hash, at the end of each entry, for the last 10 000 events
//	days         local day, time, seq → type, user, node: the records of a day and their filters
//	times        UTC day, user, type, time → seq: neighbours for the rule, and the records of a user
//	keys         day of decision, principal, key → command hash, time of decision, seq: idempotency of commands that are no check-ins
//	overlay      seq → first_seen_at, updated_at of records that changed
//	trail        record, seq → (empty): later events about a record
//	open         seq → day of a claim or an unknown badge, else empty: events that wait for a review
//	resolved     seq → seq of the event that resolved the review, or that decided the check-in again
//	stats        day, class, … → count
//	emails       key of an identifier of any kind → user
//	members      group, part, user → (empty): memberships in effect; bucket memberships has them by user
//	periods      group, part, user → days of the membership; bucket user_periods has the keys by user
//	promotions   group → its last promotion, until that is undone
//	sessions     user, id → a session that is listed, or was ended before it expires
//	facts        subject or group, end, kind, id → fact; bucket fact_ids has the keys by id. Lessons are by day,
//	             and the observations of a person lie apart from the other facts
//	claims       user, claimed time, seq → type, time of delivery: the claims among the open reviews
//	cards        local day, badge, seq → (empty): the unknown badges among the open reviews
//	machines     token → stamp, size of the bundle, last request for its memory
//	bundles      token, key of a line → a line that waits for a person
//	lines        key of a line → 1 if it was decided, 2 if it came ahead of its time and was discarded
//	phones       user → own phone and last other one, with their last days; bucket phone_users has the users by phone
//	inactive     user → days of deactivation, as of the user's last change
//	archive      group → a deleted group with a history; its past memberships stay in periods
//	list_changes user, day, seq → time of a change, the groups until then, the notes and corrections that stood
//	former_members group, day, user → (empty): the groups in list_changes
//	other_kinds  group → days on which it had the other kind
//	items        name → version, value, checksum
//	shifts       position → times of a wrong clock, which are offered for a shift or being shifted
//	stretches    position → one of the last starts and steps of the clock
//	withdrawn    seq → 1: records that a shift has withdrawn; they have no rows in days and times
//	datings      seq → time, day and session that a shift has given the event of a fact
//	saves        seq → the events from which a shift has derived that version of a fact
//	users passwords temporary_passwords groups tokens token_hashes secrets marks
//
// The history is partitioned by day through the leading bytes of the keys. Compared with nested
// buckets, the rows of a day are as close together, and ranges over days need no special case. The
// cost of a check-in does not depend on the number of records. The rule uses UTC days, which stay the
// same when the time zone of the site changes; lists use the local day in the event.
//
// A check-in has three rows: event, day entry and accepted time. The first two are appended. The third has
// a random key: it stays in memory first and is written later, many to a page (memtable.go). Counters and
// the meta row are written once per transaction.
//
// # node.db
//
// This file has the node's identity, its journal of refused requests, and its outbox: check-ins that
// are recorded and wait for their decision (outbox.go). An entry keeps its position until the
// transaction that stores its decision. Decisions are kept for a while to answer retries under the
// same key. The body hash of an entry is computed from it instead of stored.
//
// # Invariants
//
//   - Data, chain hash, applied index and applied term change in one transaction ([Tx.Commit]),
//     which is synced before it returns.
//   - meta.Seq is the seq of the last event; FirstSeq … Seq have no gap.
//   - Every record at or above the floor has its row in times, in the file or in memory, unless it was withdrawn.
//   - The age of a decision decides whether its key is valid. Deletion lags behind on purpose, by a
//     bounded number of rows per entry, and changes no outcome.
//   - An event stays as long as its key is valid.
//   - Every read hides the personal data of an erased user at once. Its deletion from the stored events lags behind,
//     and changes no result.
//   - Coordinates leave the events in the order of their seq, by a step of the daily Prune (locations.go).
//   - Data that leaves a transaction is a copy, never memory of the database.
//   - A page has at most [MaxPage] items, and the search for them reads a bounded number of rows. A
//     page that ends at that bound is short and has a cursor.
//
// # Files
//
// Opening a file checks its schema, its length, and that the last events lead to the chain hash. The
// error for a damaged or foreign file is one line that includes the remedy. [State.Replace] replaces
// the state with a verified file and does everything that can fail before the rename.
//
// [Snapshot.Check] reads everything: bbolt's pages (pages.go), the events against their chain, and rows against
// each other (rowcheck.go). It runs before a snapshot or backup is written, and after one is received. [State.Scrub]
// does the same in short transactions. A file in which either finds damage is marked until it is replaced.
//
// state.db stores its freelist, unlike raft.db: this keeps opening fast at any size, and the freelist
// is small because only retention frees many pages.
//
// # Trade-offs
//
//   - Each commit is synced. Leaving that to the operating system would need a rebuild after each
//     unclean boot.
//   - Idempotency keys are found through an index in memory (keyindex.go), about 25 bytes for each valid
//     key, and their events. Opening the file reads the events of the last eight days, about 2 s for a
//     million.
//   - Backups are copies of the file instead of dumps of its rows: they are read sequentially and need
//     no rebuilt trees, but include free pages. [State.Wipe] overwrites those after a deletion.
package store

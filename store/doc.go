// Package store keeps hadir's data in two bbolt files, and defines their layouts and transactions. state.db contains
// the replicated state, which only package fsm writes. node.db contains one node's local data. Attendance rules, Raft,
// clocks and networking belong to other packages.
//
// # state.db
//
// The table lists each bucket with its key and value. A seq is an event's sequence number, and a [Part] is a user's
// role in a group.
//
//	meta            one row of scalars (see Meta), schema, parameters, current day, progress and suspension of
//	                deletions, Raft configuration, one Loss per restore
//	events          seq → event, with personal data in a separate part; a record is the event that accepted it
//	chain           seq → chain hash, every 1 000 events; never deleted
//	recent          seq → chain hash at the end of each entry, for the last 10 000 events
//	days            local day, time, seq → type, user, node: lists and filters the records of a day
//	times           UTC day, user, type, time → seq: serves the duplicate rule, and lists a user's records
//	keys            day of decision, principal, idempotency key → command hash, time of decision, seq;
//	                for commands other than check-ins
//	overlay         seq → first_seen_at, updated_at of a record that has changed
//	trail           record, seq → (empty): later events about a record
//	open            seq → day of a claim or an unknown badge, otherwise empty: events that await a review
//	resolved        seq → seq of the event that resolved the review, or decided the check-in again
//	stats           day, kind of counter, … → count
//	emails          normalized identifier of any kind → user
//	members         group, part, user → (empty): current memberships; indexed by user in memberships
//	periods         group, part, user → days of the membership; indexed by user in user_periods
//	promotions      group → its last promotion, unless that was undone
//	sessions        user, id → a login session that is listed, or was ended before its expiry
//	facts           subject or group, end day, kind, id → fact; indexed by id in fact_ids. Lessons are ordered by
//	                day, and a person's observations are stored apart from their other facts
//	claims          user, claimed time, seq → type, delivery time: offline check-ins that await a review
//	cards           local day, badge, seq → (empty): check-ins with an unknown badge that await a review
//	machines        token → upload cursor, number of pending lines, last request for the machine's full log
//	bundles         token, line key → an uploaded check-in (line) that awaits approval
//	lines           line key → 1 if the line was decided, 2 if it was dated in the future and discarded
//	phones          user → own phone and last other phone, with the day of last use; indexed in phone_users
//	inactive        user → days on which the user was deactivated, as of the user's last change
//	equipped        user → when the user first had a card, a PIN or a password
//	archive         group → a deleted group with a history; its past memberships stay in periods
//	list_changes    user, day, seq → time of a membership change, and the groups, notes and corrections before it
//	former_members  group, day, user → (empty): index of list_changes by group
//	other_kinds     group → days on which a class was a department, or the reverse
//	items           name → version, value, checksum
//	shifts          position → a proposed or running time correction
//	stretches       position → a recent start or step of the clock
//	withdrawn       seq → 1: a record withdrawn by a time correction or an undo; it has no rows in days and times
//	datings         seq → time, day and session that a time correction assigned to the event of a fact
//	saves           seq → the events from which a time correction derived that version of a fact
//	ended           user, end day, seq → seq of the event that edited, deleted or undid that check-in or fact
//	acts            seq → name and sender of an act that spans commands, progress of its undo; indexed in act_names
//	act_commands    seq of a command's last event → its named act, its first event, its rows in act_rows
//	act_rows        act, user, seq → (empty): the changes of a named act, by person
//	replaced        user, seq → the fact that the event replaced, or the person before and after its command
//	printed         user, type, seq → a former name or logo that a closed month prints
//	undone          seq → its act, and the event that undid it
//	turned_away     user, day, seq → (empty): check-ins that did not count because the account was inactive
//	lockouts        user, seq → the time for which the account was inactive on the days that this event gave back;
//	                for user 0, the time before turned_away was kept
//	photos          note, part → checksum, a part of the image of the note's photo
//	photo_notes     note → checksum, description of its photo; it outlives the image
//	photo_days      day of deletion, note → (empty): the photos that have an image; note 0 stands for a pending purge
//
// The remaining buckets are users, passwords, temporary_passwords, groups, tokens, token_hashes, secrets and marks
// (export watermarks).
//
// The history is partitioned by day through a key prefix. This keeps a day's rows as close together as nested buckets
// would, and a scan across days needs no special case. The cost of a check-in does not depend on the number of records.
// The duplicate rule uses UTC days, which are unaffected by a change of the school's time zone. Lists use the local day
// stored in the event.
//
// An accepted check-in writes one row each to events, days and times. The first two are appended. Keys in times arrive
// in random order, so those rows are buffered in memory and written later, many per page (memtable.go). Counters and
// the meta row are written once per transaction.
//
// # node.db
//
// This file contains the node's identity, its journal of refused requests, and its [Outbox], a queue of check-ins that
// await a decision. An entry keeps its queue position until the transaction that stores its decision. Decisions are
// kept for a while, to answer retries under the same idempotency key. An entry's body hash is computed on demand.
//
// # Invariants
//
//   - The data, the chain hash, and the applied index and term change in one transaction, which [Tx.Commit] syncs
//     before it returns.
//   - [Meta.Seq] is the seq of the last event. The events from [Meta.FirstSeq] to Meta.Seq have no gaps.
//   - Every record at or above [Meta.Floor] has a row in times, on disk or in memory, unless it was withdrawn.
//   - Whether an idempotency key is valid depends only on the age of its decision. Expired keys are deleted lazily, a
//     bounded number per log entry, which changes no outcome.
//   - An event is kept at least as long as its idempotency key is valid.
//   - Reads hide an erased user's personal data immediately. The data is deleted from the stored events later, which
//     changes no result.
//   - The values that are kept for an undo are deleted with their event, and at once when their user is erased.
//   - The daily Prune command erases coordinates from events in seq order (locations.go).
//   - Data that leaves a transaction is a copy, and never points into the database's memory.
//   - A page of results contains at most [MaxPage] items. A query for records fills its page, however many other
//     records it has to pass (query.go).
//
// # Integrity
//
// Opening a file verifies its schema and its length, and that the last events match the chain hash. The error for a
// damaged or foreign file is a single line that includes the remedy. [State.Replace] installs a verified file, and
// performs the steps that can fail before it renames the file.
//
// [Snapshot.Check] verifies everything: bbolt's pages (pages.go), the hash chain, and the consistency between rows
// (rowcheck.go). It runs before a snapshot or backup is written, and after one is received. [State.Scrub] performs the
// same checks in short transactions. If either finds corruption, the file is marked as damaged until it is replaced.
//
// # Trade-offs
//
//   - Each commit is synced. Otherwise, the state would have to be rebuilt after each unclean shutdown.
//   - Unlike raft.db, state.db stores its freelist, so that it opens quickly at any size. The freelist is small,
//     because only the deletion of old data frees many pages.
//   - An in-memory index maps idempotency keys to events (keyindex.go), at about 25 bytes per valid key. Opening the
//     file builds it from the events of the last eight days, which takes about 2 s per million events.
//   - A backup is a copy of the file, not a dump of its rows. It is read sequentially and restored without rebuilding
//     trees, but includes free pages. [State.Wipe] overwrites those pages after a deletion.
package store

// Package fsm implements the replicated state machine. It applies the commands in the Raft log to the store, in order,
// and returns their outcomes. It uses neither the network nor the system clock, and only raft.go imports the Raft
// library. Package attendance defines the terms in full. In short:
//
//   - The replicated clock is the time in the state. It follows the times at which the leader proposed the entries.
//   - A command level is a version of the rules. Each entry names its level, so old entries replay unchanged.
//   - A record is an accepted check-in. A review is a check-in that waits for a person's decision. The duplicate rule
//     accepts only one check-in per user and direction within a few minutes.
//   - A badge is a card or a PIN. A claim is a check-in that a user's phone made offline.
//   - An attendance code, such as present, late or sick, applies to one person and session (a part of the school day).
//   - A fact is an entered input of those codes: for example, a schedule, its assignment to a group, a leave note, a
//     manual correction, or an observation, which is a teacher's mark for one pupil in a roll call or a lesson.
//   - A closing is a group's finalized monthly report.
//
// # Applying entries
//
// [Machine.Apply] first decodes all entries of a batch. If one cannot be decoded, the process stops before anything
// changes.
//
// It then applies the batch in the write transaction, skipping entries that were applied before. For each new entry, it
// sets the applied index and term, advances the replicated clock to the proposal time if that is later, decides each
// command in order, and deletes a bounded amount of expired data.
//
// The outcomes are final even before the transaction is committed, because a majority of nodes has the entries on disk.
// After a crash, the node applies the log to its older state again, and reaches the same outcomes.
//
// The transaction is committed and synced immediately, unless it contains only check-ins and machine uploads, or a
// follower has further entries to apply. In those cases, it may stay open until [Machine.Sync] is called. Readers see
// the changes only after the commit. Subscribers are also called only then, because their actions cannot be undone.
//
// # Deciding a command
//
// The applier looks up the idempotency key, and calls the handler for the operation. A handler validates everything
// before it writes, because the database cannot roll back part of a transaction. It ends by calling decide or refuse,
// which store one event and its key.
//
// Every command therefore has exactly one decision event, except for retries and [attendance.Op.Quiet] operations,
// which have none. A command may cause additional events, which carry no idempotency key.
//
// # Copies of a check-in
//
// Several nodes may receive one check-in under the same idempotency key. Each proposes its copy (copy.go).
//
//   - The check-in counts at the earliest receipt, and has at most one record, whatever the order of the copies.
//   - A copy stores nothing unless it is earlier than the known time; see [attendance.IsEarlierReceipt]. If that time
//     is in doubt, a queued copy with a reliable time counts in any case.
//   - A copy never brings a phone's own time into a check-in that counts.
//   - A copy whose receipt is unreliable or too old opens a review, and leaves the decision unchanged. Accepting
//     that review can only make the check-in earlier.
//   - A copy never reverses an erasure, an undo or a discarding correction. It overrules a reviewer's rejection only
//     if that review was about the time.
//   - A retry gets the decision that holds after all copies so far.
//
// # Memberships
//
// A membership is a set of local days. Permission checks and exports use the memberships that are in effect, and never
// read a clock.
//
//   - A membership is in effect if and only if it includes the stored current day. BeginDay sets that day from the
//     replicated clock. So does every command that changes memberships, before it is decided.
//   - Every change to the memberships in effect produces an event about the group. Events caused by a change of date
//     precede the decision event.
//   - A command never changes days before the day that it specifies.
//   - The clock never changes the days of a membership. For example, a wrong clock shows 20 July in June, and puts a
//     promotion planned for 15 July into effect. When the clock is set back, the promotion is planned for 15 July
//     again. Below [attendance.ClockLevel], it stays in effect, and is dated today.
//   - A change to a membership or an account that takes effect today also records the user's previous groups, notes and
//     corrections. Readers use them to determine which groups the day counts for.
//   - When a group's kind changes, the old kind is recorded for the days up to and including today.
//   - A deleted group that has had members is archived. Its members' last day is yesterday, and its teachers' last day
//     is today. A closing is the only new fact that can refer to it. The group is deleted with the last school year in
//     which it had a member.
//
// # Last days
//
//   - A user with a last day is active if and only if the replicated clock is on that day or before. A check-in is
//     evaluated by its own day.
//   - The stored account follows when a day begins, or before a command changes it. Its end has an event of the system,
//     ends the sessions, and revokes the API tokens. Cards and duties stay stored.
//   - At least one administrator has no last day.
//   - A graduation sets a pupil's last day. Undoing it, or a move to a class for the time after it, cancels that day.
//
// # Facts and claims
//
// The state machine stores the inputs of attendance codes. It stores computed codes only as part of a closing.
//
// One decision depends on the rules for codes. Whether a badge scan is an arrival or a departure follows from the
// holder's hours. On a day when the holder changes groups, the code before the change determines which group's hours
// apply. attendance/testdata/settled.golden pins this behaviour. A rule that changes that file needs a new command
// level, because replaying the log would otherwise produce different decisions.
//
// After an exit pass, being sent home or a closure, the direction also depends on the holder's notes, check-ins, marks
// and corrections, as store.Register.Read returns them. The scenario "exits" in tests/compat pins that in the same way.
//
//   - An update of a fact specifies the version that it replaces, and is refused if a newer version exists.
//   - Users cannot decide their own cases, regardless of their role.
//   - Every assignment refers to an existing schedule.
//   - A group has at most one roll call per session. The roll call is dated by the replicated clock.
//   - A roll call is stored atomically with its observations, notes and corrections.
//   - Lessons of the same teacher and group cannot overlap. A lesson is stored atomically with its observations and
//     leave requests. The observations of a closed month never change.
//   - The revisions of a group's closed month are immutable, and numbered without gaps. The sender computes their
//     codes.
//   - An offline check-in from a device counts at the device's time. An offline check-in from a user is a claim: an
//     open review, which the duplicate rule ignores until a person accepts it.
//   - If the direction of a badge scan follows the schedule, it is determined once the holder is known: at the
//     decision, or at the review.
//   - Whether a claim has expired depends on when a node received it. Time spent waiting for a quorum does not count.
//   - A user has at most one open claim per type and session. The receiving node determines the session, so schedule
//     rules can change without a new command level. [attendance.MaxClaims] limits the claims without a session.
//   - The event that closes a replaced claim follows the decision event.
//
// # Photos
//
// A note may have one photo of a letter. The image arrives in small parts, each in a command of its own, so that it
// never delays heartbeats or check-ins for long. A last command verifies the parts, and makes the photo visible.
//
//   - No event contains the image, its size or its hash. The event of the last command names only the note.
//   - The first part checks the limits of the note, the sender and the school, and reserves the size of the image.
//   - Every change of a note updates the day on which its photo is deleted ([attendance.Photo.Expiry]). The daily Prune
//     deletes it on that day, even while other deletions are suspended. It also deletes unfinished uploads.
//   - Erasing the note's person deletes the image at once. So do deleting the note and removing the photo, but their
//     purge waits for the next day.
//
// # Badges
//
//   - A check-in by badge belongs to the user who holds the badge at the decision. If that user is outside the device's
//     groups, the check-in needs a review.
//   - A check-in with an unknown badge becomes an open review without a user, and keeps its time.
//   - Assigning a badge to a user also accepts today's reviews for that badge, subject to the duplicate rule. Their
//     events follow the decision event. Reviews from other days need a manual decision.
//   - Users cannot gain a record by assigning a badge to themselves.
//
// # Phones
//
//   - The phone status of a check-in never affects the decision. It is computed once, in commit order, for the day of
//     the replicated clock.
//   - The state stores at most two phones per user, and none for an erased user. Events contain the status, but never
//     the phone's id.
//   - A phone has at most one owner.
//   - Users cannot delete their own phones. Otherwise, they could immediately register a friend's phone as their own.
//
// # Attendance machines
//
// A line is a check-in uploaded by a machine. The machine's bundle contains the lines that await approval.
//
//   - A line is decided at most once: as a check-in under its idempotency key, or manually from the bundle. The line is
//     remembered until its school year is deleted.
//   - A line leaves the bundle only when it is decided, or when the holder of its PIN is erased.
//   - Manually accepted lines are subject to the duplicate rule. Their events have no idempotency key.
//   - Users cannot accept their own lines.
//
// # Checks by the receiving node
//
// A rule in this package can never be deleted, so the receiving node decides the rules of the school. Its command
// carries an [attendance.Basis]: the position of its check, and the people, groups and days that the check has read.
//
//   - The command is refused if a later event concerns its basis. That refusal has no event, and leaves the key unused.
//   - A retry gets the first decision under its key, whatever its basis is.
//
// # Senders
//
//   - A command with an [attendance.Sender] takes effect only if the user is still active, has the same role, and is
//     still signed in. Nodes omit the sender from check-ins, from a session's own sign-out, and from their own
//     commands.
//   - A retry gets the first decision under its key, whichever session sends it. The refusal of a revoked sender leaves
//     the key unused.
//   - A revoked device can neither upload nor pair.
//
// # API tokens
//
//   - A command with an API token acts as the token's owner. Its events also identify the token.
//   - The owner of a valid token is an active administrator. The token is permanently revoked when the owner loses that
//     status, or when all of the owner's sessions are ended.
//   - A command that is decided after the revocation is refused, unless it is a check-in.
//   - A token cannot create another API token, nor create or change an administrator.
//
// # Undo
//
// An act is what one press of a button did. [attendance.Undo] reverts it in bounded steps, as package store plans them
// for the preview, too. The progress is part of the state, so any node can continue.
//
//   - Existing events never change. Each reverted change gets the event of the ordinary command that would make it.
//   - A value is reverted only if its content is still what the act left. Days of an account or a membership are
//     reverted up to the first day that has changed since. A new person stays if she was changed or has attendance.
//   - A day that an account regains, also by a backdated return, gets the check-ins that the account has turned away.
//     No day with attendance becomes inactive or classless.
//   - A restored fact keeps its Seq, and so its precedence and its author. A restored day has no list change.
//   - An undo never restores a password, a session, an API token or a guardian's link. It keeps identifiers unique, and
//     an administrator in place. Users cannot undo a ruling about themselves.
//   - The undo of a card link makes the scans of that badge unknown again, each with its own time. It deletes the
//     corrections that only discard them.
//   - Neither a time correction, nor a retry, nor a copy of a check-in brings back what was undone.
//   - An undo also changes the days of closed months. The sender stores their next revisions.
//
// # Time corrections
//
// A time correction ([attendance.TimeCorrection]) moves data that was dated by a wrong clock. It runs in steps that the
// leader proposes, and its progress is part of the state.
//
//   - Existing events never change. A new event withdraws the record, and the check-in is decided again under the
//     duplicate rule, with the corrected time and the original sender. Duplicates are also decided again. Open reviews
//     are rejected, and then decided again.
//   - A check-in is replaced at most once, so repeating a time correction is safe. The replacement can itself be
//     corrected.
//   - The new events have no idempotency key, so a retry of the check-in gets the original decision.
//   - A record is left unchanged if its device reported the correct time, or if its day is correct and an
//     [attendance.Correction] discards it.
//   - A membership change that took effect on the wrong day moves to the correct day. So does the deletion of a group,
//     and a deactivation that was dated in the future. Planned changes keep their dates.
//   - From [attendance.ClockRunLevel] on, that day's roll calls, lessons, notes and corrections move, too
//     (shiftfacts.go). The state also stores the recent starts and steps of the clock, and the state machine derives
//     further proposed corrections from them (clockrun.go).
//   - A roll call, lesson or note is rebuilt from all of its saved versions, each with its most recently corrected
//     time. The order of several time corrections therefore does not matter (shiftsaves.go).
//   - From [attendance.MentionLevel] on, a save moves only what it said about each person. A row for which it stored
//     nothing counts as listed, unless the person is already marked in the correct session (shiftobservations.go).
//
// A time correction does not move every detail:
//
//   - A moved check-in keeps its place, but loses its coordinates. A moved lesson keeps its start and end times.
//   - If a moved duplicate had lowered a record's first_seen_at, that value stays, up to five minutes early.
//   - If a misdated roll call was prefilled with the wrong day's late or sick code, and the teacher left it unchanged,
//     the correct day does not get that code. Neither does it get an answer that lost a conflict on the wrong day.
//   - A save from 0.7.0 or earlier moves with all marks that it repeated.
//   - A moved absent mark does not replace a present mark that its save could not see, so that pupil stays present.
//
// # Retention and erasure
//
// A deletion spans many log entries. The leader proposes the daily Prune command while [store.ReadTx.PruneDue] reports
// true, and each command performs a bounded step. The progress is part of the state, so a new leader can continue.
//
//   - EraseUser takes effect with its event. From then on, reads and new events omit the user's personal data.
//   - Erasure preserves the chain hash, all counters, and the decision under every idempotency key.
//   - When SetLevel raises existing data from below RetentionLevel to ChoiceLevel or higher, automatic deletion is
//     suspended. Coordinates and school years then expire only after a SetParams command has set CoordinateDays.
//     Erasure on request still works.
//   - From [attendance.KeepYearsLevel] on, no school year is deleted until a SetParams command has set KeepYears.
//   - A school year is deleted only if it was found to be due on two days that are at least a week apart.
//   - An open review is rejected, with an event, before it is deleted. Claims and check-ins with an unknown badge are
//     deleted without an event, like records.
//
// # Fatal errors
//
// A node that cannot apply the committed log must stop, or its state would silently diverge. [Options.Halt] is called
// once, with a one-line error that includes the remedy, for:
//
//   - an entry that cannot be decoded, or has an unknown operation or level;
//   - an entry from another cluster or history;
//   - a chain hash that differs from the leader's;
//   - a database error. With [Options.Repairable], corruption suspends the machine until it is repaired instead.
//
// A refused command is an outcome, not an error.
//
// # Replays
//
// The applied index is stored in the same transaction as an entry's effects, so Raft may safely deliver any entry again
// after a restart. An entry is skipped if neither its index nor its term exceeds the applied one. A higher term at an
// applied index, or a lower term at a new index, shows that the log and the state do not belong together, and stops the
// process.
//
// # Rules of earlier levels
//
// This package and package store keep the rules of every released level, behind comparisons such as
// a.level < attendance.ListsLevel. So do the time zone, the age limits and the salt in package attendance. These
// branches read stored data, and must stay even though no cluster writes entries of those levels any more.
//
// Migrating the state at the start cannot replace them, because nodes stop at different entries. For example, after a
// power cut one node has applied entry 388, and another only entry 385. If the second node applied entries 386 to 388
// under the new rules, the two hash chains would diverge. Old entries are also applied by a follower that was down, by
// a new member, and by a node that repairs or rebuilds its state.
//
// Three kinds of test guard this stored data:
//
//   - The tests named TestStoredLog… apply entries on both sides of each change of a rule (storedlog_test.go). The
//     result for the earlier level never changes.
//   - tests/mutants/replay.go removes each branch in turn, and demands that one of those tests fails. A level
//     comparison in this package or in store that has no such mutant fails a test.
//   - tests/compat replays a golden log of each release, and freezes the values of the level constants. Those logs
//     alone miss many branches.
//
// To change a rule, put the new rule behind a constant of the unreleased level, and add a test and a mutant.
//
// # Trade-offs
//
//   - The check-ins of many entries share a transaction, so that each page is written only once. In return, a reader
//     that needs the newest state must wait for a commit.
//   - Expired data is deleted while entries are applied, so that all nodes have the same content. The work per entry is
//     bounded by the entry's size.
//   - An administrator's refused command also produces an event, because an audit trail must show failures.
package fsm

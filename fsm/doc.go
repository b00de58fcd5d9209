// Package fsm is the replicated state machine. It applies the raft log to the store, one command
// after another, and returns the outcomes. It uses neither network nor clock, and only raft.go
// depends on raft.
//
// # How an entry is applied
//
//  1. All entries of a batch are decoded. An entry that cannot be decoded stops the process before
//     any change.
//  2. The write transaction applies the batch. For each entry: a replay is skipped; the replicated
//     clock advances to the proposal time, if that is later; each command is decided in order; a
//     bounded share of expired data is deleted; applied index and term are set.
//  3. The outcomes are returned. The log has the entries on the disks of a majority, so a crash
//     cannot change them: the state on disk is an older one, and the log is applied again.
//  4. The transaction is committed and synced: at once, or, if it has only check-ins, when
//     Machine.Sync is called. Only then are the subscribers called, because they cannot undo what
//     they do, and only then do readers see the changes.
//
// # How a command is decided
//
// [applier.apply] looks up the idempotency key and calls the handler of the operation. A handler
// checks everything before it writes, because the database cannot undo a part of a transaction. It
// ends with decide, which stores one event and its key, or refuse, which does the same for a
// refusal. So every command that is not quiet has exactly one event of its own, and a replayed one has
// none.
//
// # Memberships
//
// A membership is a set of local days. Rights and exports never consult a clock: they use the memberships
// that are in effect.
//
//   - Those in effect are exactly those that include the stored day. BeginDay moves that day to the one of the
//     replicated clock, and so does every command that changes memberships, before it is decided.
//   - Every change of what is in effect is in an event about the group. Events that a date causes have no
//     idempotency key, and come before the command's own.
//   - A command changes no day before the one that it names.
//   - The clock changes no membership: when it is set back, those of that day are in effect again. So a promotion that
//     a wrong clock has put into effect returns to its day. Below attendance.ClockLevel it stayed, dated today.
//   - A change of a member or an account as of today also records the groups that the user had until then, and the
//     notes and corrections that stood. Readers decide from that which groups count for the day.
//   - A change of a group's kind records the old one for the days up to today.
//   - A deleted group that has had members is archived: its members leave with yesterday and its teachers with today,
//     and only a closing can name it anew. It goes with the last school year in which it had a member.
//
// # Facts and claims
//
// The state machine stores what letters depend on, and never stores one but a closing's. One decision depends on their
// rules: the direction of a badge follows the holder's hours, and on the day of a change of the lists the letter until
// then decides which hours these are. attendance/testdata/settled.golden pins that. A new rule that changes the file
// needs a command level, or a replay would decide otherwise.
//
//   - A change of a fact names the version that it replaces, and is refused if there is a newer one.
//   - Users cannot decide about themselves, whatever their role is.
//   - Every assignment names a schedule that exists.
//   - A group has at most one roll call in a session. Its time is that of the replicated clock.
//   - A roll stores its roll call, observations, notes and corrections together, or none of them.
//   - A teacher has one lesson with a group at a time. It is stored with its observations and requests for leave, or
//     not at all. The observations of a closed month never change.
//   - The revisions of a group's month are numbered without gaps, and never change. Their letters are the sender's.
//   - An offline check-in of a device is decided at its own time. That of a user is a claim: an open review that
//     takes no part in the rule until a person accepts it.
//   - A badge that follows the schedule gets its direction when its holder is known: at its decision, or at its review.
//   - A claim expires by the time of its receipt. The wait for a quorum does not count.
//   - A user has at most one open claim of each kind in a session. The receiving node names the session, so the rules of
//     schedules can change without a new command level. Claims without one are bounded by MaxClaims.
//   - The event that closes a replaced claim follows the command's own, and has no idempotency key.
//
// # Badges
//
//   - A badge belongs to the user who has it when the check-in is decided. Outside the groups of the device, the
//     check-in is a review.
//   - The check-in of an unknown badge is an open review without a user. It keeps its time.
//   - A command that sets the badge of a user also accepts that day's reviews of the badge, under the rule. Their events
//     follow the command's own, and have no idempotency key. Those of other days wait for a person.
//   - Users cannot gain a record by setting their own badge.
//
// # Phones
//
//   - The status of a phone changes no decision. It is set once, in commit order and on the day of the replicated clock.
//   - The state has at most two phones for each user, and none for an erased one. Events have the status, never the id.
//   - A phone is the own one of at most one user.
//   - Users cannot delete their own phones, so they cannot make a friend's phone known at once.
//
// # Machines
//
//   - A line of a machine is decided at most once: as a check-in under its key, or by a person from the bundle. It is
//     remembered until its school year is deleted.
//   - A line leaves the bundle only with a decision, or when the holder of its PIN is erased.
//   - Lines that a person accepts are subject to the rule. Their events have no idempotency key.
//   - Users cannot accept their own lines.
//
// # Senders
//
//   - A command with a Sender takes effect only if its user is active and has the same role, and its session has not
//     ended. Nodes leave it out for check-ins, for a session's own sign-out and for their own commands.
//   - A key that has a decision keeps it, whichever session retries. The refusal of a revoked sender uses no key.
//   - A revoked device can neither upload nor pair.
//
// # API tokens
//
//   - A command with an API token is one of its owner. Its events name the token, too.
//   - A valid token has an owner who is an active administrator. Whatever ends that, or all sessions of the owner,
//     revokes the token for good.
//   - A command that is decided after the revocation is refused, unless it is a check-in.
//   - A token can neither create another one, nor create or change an administrator.
//
// # Shifts
//
// A [attendance.Shift] corrects the times that a wrong clock has given. The leader proposes its steps, and the progress
// is in the state.
//
//   - Events never change. A record is withdrawn by an event, and its check-in is decided again under the rule, at the
//     right time and for the first sender. So are duplicates, and open reviews after their rejection.
//   - A check-in is replaced at most once, so a shift may be repeated. Its replacement can be shifted again.
//   - The new events have no idempotency key: a retry gets the first decision.
//   - A record stays if its device has shown the right time, or if a correction discards it and its day is right.
//   - A change of memberships as of the wrong day gets the right day. So does the deletion of a group, and a
//     deactivation that was dated ahead. Planned changes keep their days.
//   - From attendance.ClockRunLevel on, the rolls, lessons, notes and corrections of that day move (shiftfacts.go). The
//     state then has the last runs of the clock, and adds the offers that follow from them (clockrun.go).
//   - A roll call, a lesson or a note is derived again from all its saves, each with the dating that it has by then. So
//     the order of several shifts does not matter (shiftsaves.go).
//
// # Retention and erasure
//
// Deletions take many entries. The leader proposes the daily Prune while [store.ReadTx.PruneDue], and each does a
// bounded step. The progress is in the state, so any leader continues.
//
//   - EraseUser takes effect with its event: from then on reads and new events lack the user's personal data.
//   - Erasure keeps the chain hash, all counters, and the decision under every key.
//   - The SetLevel that takes old data from below RetentionLevel to ChoiceLevel also holds it: coordinates and school
//     years expire only after a SetParams with CoordinateDays. Erasure on request works as always.
//   - A school year is deleted only if it was due on two days that are at least a week apart.
//   - Every check-in is decided before it is deleted: an open review is rejected first, with an event. A claim or
//     an unknown badge is deleted like a record.
//
// # What stops the process
//
// A node that cannot follow the committed log must stop, or its state would diverge unnoticed.
// Machine.halt is called once, with one line that says what to do, for an entry that cannot be
// decoded, an unknown operation or level, an entry of another cluster or history, a chain hash that
// differs from the leader's, and every database error. A refusal is an outcome, not an error.
//
// # Replays
//
// The applied index is in the same transaction as the effects, so raft may deliver any entry again
// after a restart. An entry with index ≤ applied and term ≤ applied term is a replay and is
// skipped. A greater term at such an index, or a smaller one at a new index, means that log and
// state do not belong together, and stops the process.
//
// # Trade-offs
//
//   - Check-ins of many entries share a transaction, so that each page is written once for all. In
//     return, a reader who needs the newest state has to wait for a commit.
//   - Expired data is deleted while entries are applied, so that all nodes have the same content.
//     The work for each entry is bounded by its size.
//   - Each refused command of an administrator has an event: an audit trail must show failures, too.
package fsm

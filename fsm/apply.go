package fsm

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file applies one entry of the Raft log. An entry contains commands, such as check-ins. To decide a command is to
// accept or refuse it, and to store the result as an event with the next sequence number (seq). Every node must reach
// the same decisions, so they use only the entry and the state. The current time is the "replicated clock" in the
// state, which follows the times at which the leader proposed the entries.

// Entry is one entry of the replicated log.
type Entry struct {
	Index uint64
	Term  uint64
	Data  []byte // encoded by attendance.EncodeEntry
}

// Each entry also does a bounded share of the maintenance, such as deleting expired idempotency keys. A command adds
// about one row, so handling two rows for each command makes the pending work shrink.
const (
	minExpiredRows        = 64 // expired rows that even the smallest entry may delete
	expiredRowsPerCommand = 2  // expired rows that a larger entry may delete for each command
	rowsPerEvent          = 2  // buffered index rows that are written for each new event
)

// applyEntry applies one log entry in tx, and returns an outcome for each command. An entry that was applied before
// changes nothing. After an error, tx may contain a part of the entry, and the caller must roll it back.
func (m *Machine) applyEntry(tx *store.Tx, e Entry, content attendance.Entry) ([]attendance.Outcome, error) {
	before := tx.Meta()
	if err := checkOrder(before, e.Index, e.Term); err != nil {
		return nil, err
	}
	if e.Index <= before.Applied {
		// Raft replays entries after a restart. Their effects are stored, and no caller waits for them.
		return skipped(len(content.Commands)), nil
	}
	if !before.Cluster.IsZero() && before.Cluster != content.Cluster {
		return nil, fmt.Errorf("%w: entry %d belongs to cluster %s, this state to %s",
			ErrForeignLog, e.Index, content.Cluster, before.Cluster)
	}

	tx.SetMeta(func(meta *store.Meta) {
		meta.Cluster = content.Cluster
		meta.Applied, meta.Term = e.Index, e.Term
	})
	outcomes, err := applyCommands(tx, e.Index, content)
	if err != nil {
		return nil, err
	}

	if !m.opts.keepExpired {
		if err := deleteExpired(tx, max(minExpiredRows, expiredRowsPerCommand*len(outcomes))); err != nil {
			return nil, fmt.Errorf("entry %d, retention: %w", e.Index, err)
		}
	}
	if err := checkpointEntry(tx, int(tx.Meta().Seq-before.Seq)); err != nil {
		return nil, fmt.Errorf("entry %d, checkpoint: %w", e.Index, err)
	}
	return outcomes, nil
}

// applyCommands decides the commands of an entry in order. Each command sees the effects of those before it.
func applyCommands(tx *store.Tx, index uint64, content attendance.Entry) ([]attendance.Outcome, error) {
	lost, err := lostTime(tx, content.Level)
	if err != nil {
		return nil, fmt.Errorf("entry %d, lost intervals: %w", index, err)
	}

	outcomes := make([]attendance.Outcome, len(content.Commands))
	for i, c := range content.Commands {
		advanceClock(tx, content.ProposedAt, lost)
		a := applier{
			Tx: tx, Command: c,
			entry: index, level: content.Level, proposedAt: content.ProposedAt, salt: content.Salt, lost: lost,
		}
		outcome, err := a.apply()
		if err != nil {
			return nil, fmt.Errorf("entry %d, command %d (%s): %w", index, i, c.Body.Op(), err)
		}
		outcomes[i] = outcome
	}
	return outcomes, nil
}

// checkpointEntry does nothing unless the entry has appended events. It then stores the hash over all events so far,
// with which nodes detect divergence, and writes a share of the buffered index rows.
func checkpointEntry(tx *store.Tx, newEvents int) error {
	if newEvents == 0 {
		return nil
	}
	if err := tx.Checkpoint(); err != nil {
		return err
	}
	return tx.WriteRows(rowsPerEvent * newEvents)
}

// lostTime returns the recent periods whose data a restore has lost. For example, restoring Monday's backup on Thursday
// loses Monday to Thursday. Such time does not count towards age limits, so that a check-in that a device sends again
// is not too old.
//
// It looks back as far as the longest age limit. Entries below attendance.LostTimeLevel ignore lost time.
func lostTime(tx *store.Tx, level uint32) (attendance.LostIntervals, error) {
	if level < attendance.LostTimeLevel {
		return nil, nil
	}
	return tx.LostIntervalsSince(tx.Meta().Clock - max(tx.Params().KeyRetention, attendance.MaxClaimAge))
}

// advanceClock moves the replicated clock forward to proposedAt, if that is later. Idempotency keys that have expired
// by then stay expired, even if the clock is set back or the retention is raised afterwards.
func advanceClock(tx *store.Tx, proposedAt attendance.Millis, lost attendance.LostIntervals) {
	retention := tx.Params().KeyRetention
	tx.SetMeta(func(m *store.Meta) {
		m.Clock = max(m.Clock, proposedAt)
		// Keys up to KeyFloor have expired. Elapsed is the clock as if it had never been set back.
		m.KeyFloor = max(m.KeyFloor, m.Elapsed()-lost.Extend(retention, m.Clock))
	})
}

// checkOrder returns ErrForeignLog if an entry cannot belong to the log that built this state. Within one log, terms
// never decrease as the index grows.
//
// For example, after entry 10 of term 3, entry 9 of term 2 is a replay and entry 11 of term 4 is new. Entry 9 of term 4
// and entry 11 of term 2 are foreign.
func checkOrder(m store.Meta, index, term uint64) error {
	if (index <= m.Applied && term > m.Term) || (index > m.Applied && term < m.Term) {
		return fmt.Errorf("%w: entry %d has term %d, and this state was built up to entry %d of term %d",
			ErrForeignLog, index, term, m.Applied, m.Term)
	}
	return nil
}

// deleteExpired deletes up to limit expired idempotency keys, and up to limit pruned events. The limits are separate
// because nodes may store different key rows, but must delete the same events.
func deleteExpired(tx *store.Tx, limit int) error {
	if _, err := tx.ExpireKeys(limit); err != nil {
		return err
	}
	return tx.DropEvents(limit)
}

// skipped returns the outcomes of a replayed entry with n commands.
func skipped(n int) []attendance.Outcome {
	out := make([]attendance.Outcome, n)
	for i := range out {
		out[i].Status = attendance.SkippedStatus
	}
	return out
}

// applier decides one command within the write transaction. Its decisions depend only on these fields, so every node
// reaches the same result.
type applier struct {
	*store.Tx
	attendance.Command

	entry      uint64            // Raft index of the log entry
	level      uint32            // the entry's command level
	proposedAt attendance.Millis // the leader's time when it proposed the entry
	salt       attendance.Salt   // for the hashes of personal data
	via        attendance.Via    // the API token that sent the command; set by admitToken

	lost attendance.LostIntervals // see lostTime

	// touched contains the people whom a command of a named act has changed, as they were before. It is nil for any
	// other command.
	touched map[uint64]store.Person
}

// withoutKey returns an applier for the command's side effects, whose events must not carry its idempotency key.
func (a *applier) withoutKey() *applier {
	other := *a
	other.Key = ""
	return &other
}

// apply decides the command. A refusal is an outcome; an error comes from the database and aborts the transaction.
//
// A retry under a known idempotency key returns the first outcome, even if the sender has lost its permissions since.
// An earlier copy of a check-in may change that outcome (copy.go). Any other command appends exactly one event of its
// own, unless its operation is quiet ([attendance.Op.Quiet]) or its basis is stale (basis.go).
func (a *applier) apply() (attendance.Outcome, error) {
	// Check the sender's session or token. A refusal applies only if the command is not a retry.
	refusal, err := a.admit()
	if err != nil {
		return attendance.Outcome{}, err
	}
	if a.Key != "" && !a.Body.Op().Quiet() {
		first, isRetry, err := a.Answered(a.Command)
		switch {
		case errors.Is(err, store.ErrKeyReused):
			return a.refuseKey()
		case err != nil:
			return attendance.Outcome{}, err
		case isRetry:
			return a.retry(first)
		}
	}
	if refusal != attendance.NoReason {
		return a.refuseSender(refusal)
	}
	// The node checks a stale command again, and proposes it under the same key.
	if isStale, err := a.isStale(); err != nil || isStale {
		return a.quiet(attendance.FactChanged, err)
	}

	if needsCurrentMemberships(a.Body) {
		if err := a.beginDay(); err != nil {
			return attendance.Outcome{}, err
		}
	}
	if name := a.actName(); !name.IsZero() {
		return a.handleInAct(name)
	}
	return a.handle()
}

// needsCurrentMemberships reports whether the group changes that were planned for today must take effect before a
// command is decided.
func needsCurrentMemberships(body attendance.Body) bool {
	switch body.(type) {
	case attendance.BeginDay, attendance.PutGroup, attendance.Join, attendance.Promote, attendance.UndoPromotion,
		attendance.PutTimeCorrection, attendance.RemoveUser, attendance.Undo:
		return true
	}
	return false
}

// handle calls the handler of the operation. a.quiet wraps the operations that store no event of their own.
func (a *applier) handle() (attendance.Outcome, error) {
	switch body := a.Body.(type) {
	case attendance.CheckIn:
		if body.Badge.Kind == attendance.MachinePIN { // It is a line from the log of a fingerprint reader or the like.
			return a.checkInLine(body)
		}
		return a.checkIn(body)
	case attendance.Upload:
		return a.quiet(a.upload(body))
	case attendance.DecideLines:
		return a.quiet(a.decideLines(body))
	case attendance.Resolve:
		return a.resolve(body)
	case attendance.PutUser:
		return a.putUser(body, attendance.UserUpdated)
	case attendance.DeactivateUser:
		return a.deactivateUser(body)
	case attendance.EraseUser:
		return a.eraseUser(body)
	case attendance.RemoveUser:
		return a.removeUser(body)
	case attendance.SetPassword:
		return a.setPassword(body)
	case attendance.BumpSignInEpoch:
		return a.bumpSignInEpoch(body)
	case attendance.ListSignIn:
		return a.quiet(a.listSignIn(body))
	case attendance.EndSignIn:
		return a.endSignIn(body)
	case attendance.PutGroup:
		return a.putGroup(body)
	case attendance.DeleteGroup:
		return a.deleteGroup(body)
	case attendance.Join:
		return a.join(body)
	case attendance.Promote:
		return a.promote(body)
	case attendance.UndoPromotion:
		return a.undoPromotion(body)
	case attendance.BeginDay: // apply has already called beginDay.
		return a.quiet(attendance.NoReason, nil)
	case attendance.PutFact: // A fact is an entered input, such as a schedule or a leave note.
		return a.putFact(body)
	case attendance.PutBatch:
		return a.putBatch(body)
	case attendance.PutRoll: // a roll call
		return a.putRoll(body)
	case attendance.ReplaceSecrets:
		return a.replaceSecrets(body)
	case attendance.DeleteFact:
		return a.deleteFact(body)
	case attendance.Undo:
		return a.undo(body)
	case attendance.PutToken:
		return a.putToken(body)
	case attendance.RevokeToken:
		return a.revokeToken(body)
	case attendance.RotateSecret:
		return a.rotateSecret(body)
	case attendance.PutItem: // a shared named value, such as the logo
		return a.putItem(body)
	case attendance.PutPhotoPart:
		return a.quiet(a.putPhotoPart(body))
	case attendance.PutPhoto:
		return a.putPhoto(body)
	case attendance.SetParams:
		return a.setParams(body)
	case attendance.SetClock:
		return a.setClock(body)
	case attendance.PutTimeCorrection:
		return a.quiet(a.putTimeCorrection(body)) // corrects times that a wrong clock has recorded
	case attendance.PutClockRun:
		return a.quiet(a.putClockRun(body))
	case attendance.Audit:
		return a.decide(attendance.AuditNoted, attendance.AuditNote(body))
	case attendance.SetLevel:
		return a.quiet(a.setLevel(body))
	case attendance.PutWatermark:
		return a.quiet(a.putWatermark(body))
	case attendance.Prune:
		if body.Daily() {
			return a.quiet(attendance.NoReason, a.pruneDaily())
		}
		return a.quiet(a.prune(body), nil)
	case attendance.Verify:
		return a.quiet(a.verify(body))
	}
	// The decoder knows the operation, so this is a bug. Skipping the command would make this node diverge.
	return attendance.Outcome{}, fmt.Errorf("%w: %s has no handler", attendance.ErrUnknownOp, a.Body.Op())
}

// refuseKey refuses a command that reuses the idempotency key of a different command. The key keeps its first outcome.
func (a *applier) refuseKey() (attendance.Outcome, error) {
	in, isCheckIn := a.Body.(attendance.CheckIn)
	if !isCheckIn {
		return a.refuse(attendance.KeyReused, 0)
	}
	// A refused check-in is stored like any other check-in event, as a Tap.
	tap, err := a.newTap(in)
	if err != nil {
		return attendance.Outcome{}, err
	}
	tap.Reason = attendance.KeyReused
	return a.decide(attendance.TapRejected, tap)
}

// refuse stores the refusal of a command other than a check-in.
func (a *applier) refuse(reason attendance.Reason, subject uint64) (attendance.Outcome, error) {
	return a.decide(attendance.CommandRefused, attendance.Refusal{Op: a.Body.Op(), Reason: reason, Subject: subject})
}

// refuseOrFail returns err if it is not nil, and otherwise refuses the command.
func (a *applier) refuseOrFail(reason attendance.Reason, subject uint64, err error) (attendance.Outcome, error) {
	if err != nil {
		return attendance.Outcome{}, err
	}
	return a.refuse(reason, subject)
}

// appendEvent appends an event on behalf of the command. key is empty unless the event is the command's own decision.
func (a *applier) appendEvent(
	key string, typ attendance.EventType, detail attendance.Detail,
) (attendance.Event, error) {
	m := a.Meta()
	return a.Append(attendance.Event{
		Index: a.entry, At: m.Clock, SetBack: m.SetBack, Type: typ, Principal: a.Principal, Key: key, Node: a.Node,
		Detail: detail, Salt: a.salt, Via: a.via,
	})
}

// decide stores a decision as an event, indexes it, and returns the outcome. A retry under the command's idempotency
// key gets the same outcome.
func (a *applier) decide(typ attendance.EventType, detail attendance.Detail) (attendance.Outcome, error) {
	detail, err := a.redact(typ, detail)
	if err != nil {
		return attendance.Outcome{}, err
	}
	event, err := a.appendEvent(a.Key, typ, detail)
	if err != nil {
		return attendance.Outcome{}, err
	}

	if tap, ok := detail.(attendance.Tap); ok {
		if err := a.indexCheckIn(event, tap); err != nil {
			return attendance.Outcome{}, err
		}
	}
	// Append has already indexed the key of a check-in.
	if _, isCheckIn := event.CheckIn(); !isCheckIn && event.DecidesKey() {
		if err := a.PutKey(event, a.BodyHash()); err != nil {
			return attendance.Outcome{}, err
		}
	}
	return a.OutcomeOf(event)
}

// redact removes erased personal data from the detail of a new check-in event. Accepted and duplicate check-ins skip
// the lookup: they are the hot path, and their users are always active.
func (a *applier) redact(typ attendance.EventType, detail attendance.Detail) (attendance.Detail, error) {
	tap, ok := detail.(attendance.Tap)
	if !ok || typ == attendance.TapAccepted || typ == attendance.TapDuplicate {
		return detail, nil
	}
	return a.withoutDeleted(tap)
}

// Errors that stop the process.
var (
	// ErrForeignLog means that log and state are from different clusters or histories.
	ErrForeignLog = errors.New("log and state do not belong together")
	// ErrDiverged means that this node's history differs from the leader's.
	ErrDiverged = errors.New("this node has diverged from the cluster")
)

package fsm

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Entry is one entry of the replicated log.
type Entry struct {
	Index uint64
	Term  uint64
	Data  []byte // what attendance.EncodeEntry wrote
}

// minBudget is how many expired rows each entry may delete at least. An entry with many commands
// may delete two rows for each, so that deletion is faster than insertion.
const minBudget = 64

// rowsPerEvent is how many collected rows are written for each event of an entry. It must be more
// than an event adds, which is at most one.
const rowsPerEvent = 2

// applyEntry applies one entry in the transaction, as described in the package documentation.
func (m *Machine) applyEntry(tx *store.Tx, e Entry, content attendance.Entry) ([]attendance.Outcome, error) {
	before := tx.Meta()
	if err := checkOrder(before, e.Index, e.Term); err != nil {
		return nil, err
	}
	if e.Index <= before.Applied {
		// Replayed after a restart: the effects are stored, and no caller waits.
		return skipped(len(content.Commands)), nil
	}
	if !before.Cluster.IsZero() && before.Cluster != content.Cluster {
		return nil, fmt.Errorf("%w: entry %d belongs to cluster %s, this state to %s",
			ErrForeignLog, e.Index, content.Cluster, before.Cluster)
	}
	tx.SetMeta(func(m *store.Meta) {
		m.Cluster = content.Cluster
		m.Applied, m.Term = e.Index, e.Term
	})
	outcomes := make([]attendance.Outcome, len(content.Commands))
	for i, c := range content.Commands {
		advanceClock(tx, content.ProposedAt)
		a := applier{Tx: tx, Command: c, entry: e.Index, level: content.Level, proposedAt: content.ProposedAt, salt: content.Salt}
		out, err := a.apply()
		if err != nil {
			return nil, fmt.Errorf("entry %d, command %d (%s): %w", e.Index, i, c.Body.Op(), err)
		}
		outcomes[i] = out
	}
	if !m.opts.keepExpired {
		if err := deleteExpired(tx, max(minBudget, 2*len(outcomes))); err != nil {
			return nil, fmt.Errorf("entry %d, retention: %w", e.Index, err)
		}
	}
	if events := int(tx.Meta().Seq - before.Seq); events > 0 {
		if err := errors.Join(tx.Checkpoint(), tx.WriteRows(rowsPerEvent*events)); err != nil {
			return nil, fmt.Errorf("entry %d, checkpoint: %w", e.Index, err)
		}
	}
	return outcomes, nil
}

// advanceClock advances the clock before each command. Keys that have expired by then stay expired,
// even if the clock is set back or the retention is raised later.
func advanceClock(tx *store.Tx, proposedAt attendance.Millis) {
	retention := tx.Params().KeyRetention
	tx.SetMeta(func(m *store.Meta) {
		m.Clock = max(m.Clock, proposedAt)
		m.KeyFloor = max(m.KeyFloor, m.Elapsed()-retention)
	})
}

// checkOrder compares index and term of an entry with the last applied one. In one history each
// index has one term, and terms never fall. At or below the applied index an entry is a replay,
// unless its term is greater; above it, its term must not be smaller. Any other entry is from
// another log than the one that built this state.
func checkOrder(m store.Meta, index, term uint64) error {
	if (index <= m.Applied && term > m.Term) || (index > m.Applied && term < m.Term) {
		return fmt.Errorf("%w: entry %d has term %d, and this state was built up to entry %d of term %d",
			ErrForeignLog, index, term, m.Applied, m.Term)
	}
	return nil
}

// deleteExpired deletes up to budget expired keys and as many events. Nodes may have different keys in
// their files, so one must not depend on the other.
func deleteExpired(tx *store.Tx, budget int) error {
	_, err := tx.ExpireKeys(budget)
	return errors.Join(err, tx.DropEvents(budget))
}

func skipped(n int) []attendance.Outcome {
	out := make([]attendance.Outcome, n)
	for i := range out {
		out[i].Status = attendance.SkippedStatus
	}
	return out
}

// applier decides one command.
type applier struct {
	*store.Tx
	attendance.Command
	entry      uint64
	level      uint32
	proposedAt attendance.Millis
	salt       attendance.Salt
	via        attendance.Via // set by admitToken
}

// withoutKey returns an applier for further decisions that the command causes. The key stays with its own.
func (a *applier) withoutKey() *applier {
	other := *a
	other.Key = ""
	return &other
}

// apply decides the command. A refusal is an outcome; an error is from the database and stops the
// process. Every command that is not quiet has exactly one event of its own, refused or not, unless its key
// was used before.
func (a *applier) apply() (attendance.Outcome, error) {
	refusal, err := a.admit()
	if err != nil {
		return attendance.Outcome{}, err
	}
	if a.Key != "" && !a.Body.Op().Quiet() {
		out, known, err := a.Answered(a.Command)
		switch {
		case errors.Is(err, store.ErrKeyReused):
			return a.refuseKey()
		case err != nil || known:
			return out, err
		}
	}
	if refusal != attendance.NoReason {
		return a.refuseSender(refusal)
	}
	switch a.Body.(type) {
	case attendance.BeginDay, attendance.PutGroup, attendance.Join, attendance.Promote, attendance.UndoPromotion,
		attendance.PutShift:
		if err := a.beginDay(); err != nil {
			return attendance.Outcome{}, err
		}
	}
	return a.handle()
}

// handle calls the handler of the operation.
func (a *applier) handle() (attendance.Outcome, error) {
	switch body := a.Body.(type) {
	case attendance.CheckIn:
		if body.Badge.Kind == attendance.MachinePIN {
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
	case attendance.SetPassword:
		return a.setPassword(body)
	case attendance.BumpSessionEpoch:
		return a.bumpSessionEpoch(body)
	case attendance.ListSession:
		return a.quiet(a.listSession(body))
	case attendance.EndSession:
		return a.endSession(body)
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
	case attendance.BeginDay: // apply has begun it
		return a.quiet(attendance.NoReason, nil)
	case attendance.PutFact:
		return a.putFact(body)
	case attendance.PutBatch:
		return a.putBatch(body)
	case attendance.PutRoll:
		return a.putRoll(body)
	case attendance.ReplaceSecrets:
		return a.replaceSecrets(body)
	case attendance.DeleteFact:
		return a.deleteFact(body)
	case attendance.PutToken:
		return a.putToken(body)
	case attendance.RevokeToken:
		return a.revokeToken(body)
	case attendance.RotateSecret:
		return a.rotateSecret(body)
	case attendance.PutItem:
		return a.putItem(body)
	case attendance.SetParams:
		return a.setParams(body)
	case attendance.SetClock:
		return a.setClock(body)
	case attendance.PutShift:
		return a.quiet(a.putShift(body))
	case attendance.PutClockRun:
		return a.quiet(a.putClockRun(body))
	case attendance.Audit:
		return a.decide(attendance.AuditNoted, attendance.AuditNote(body))
	case attendance.SetLevel:
		return a.quiet(a.setLevel(body))
	case attendance.ExportMark:
		return a.quiet(a.exportMark(body))
	case attendance.Prune:
		if body.Daily() {
			return a.quiet(attendance.NoReason, a.pruneDaily())
		}
		return a.quiet(a.prune(body), nil)
	case attendance.Verify:
		return a.quiet(a.verify(body))
	}
	// Decoding has accepted the operation, so the program is inconsistent. To ignore the command
	// would diverge.
	return attendance.Outcome{}, fmt.Errorf("%w: %s has no handler", attendance.ErrUnknownOp, a.Body.Op())
}

// refuseKey refuses a command whose key belongs to a different one. The key keeps its first outcome.
func (a *applier) refuseKey() (attendance.Outcome, error) {
	if body, ok := a.Body.(attendance.CheckIn); ok {
		tap, err := a.newTap(body)
		if err != nil {
			return attendance.Outcome{}, err
		}
		tap.Reason = attendance.KeyReused
		return a.decide(attendance.TapRejected, tap)
	}
	return a.decide(attendance.CommandRefused, attendance.Refusal{Op: a.Body.Op(), Reason: attendance.KeyReused})
}

// refuse stores the refusal of a command other than a check-in.
func (a *applier) refuse(reason attendance.Reason, subject uint64) (attendance.Outcome, error) {
	return a.decide(attendance.CommandRefused, attendance.Refusal{Op: a.Body.Op(), Reason: reason, Subject: subject})
}

// refuseOrFail returns err if the check that found the reason has failed. Otherwise it refuses the command.
func (a *applier) refuseOrFail(reason attendance.Reason, subject uint64, err error) (attendance.Outcome, error) {
	if err != nil {
		return attendance.Outcome{}, err
	}
	return a.refuse(reason, subject)
}

// appendEvent appends an event that the command causes. Only its decision has the idempotency key.
func (a *applier) appendEvent(key string, typ attendance.EventType, detail attendance.Detail) (attendance.Event, error) {
	m := a.Meta()
	return a.Append(attendance.Event{
		Index: a.entry, At: m.Clock, SetBack: m.SetBack, Type: typ, Principal: a.Principal, Key: key, Node: a.Node,
		Detail: detail, Salt: a.salt, Via: a.via,
	})
}

// decide appends the event of a decision and returns its outcome.
func (a *applier) decide(typ attendance.EventType, detail attendance.Detail) (attendance.Outcome, error) {
	// The two frequent decisions are about active users.
	if tap, ok := detail.(attendance.Tap); ok && typ != attendance.TapAccepted && typ != attendance.TapDuplicate {
		var err error
		if detail, err = a.withoutDeleted(tap); err != nil {
			return attendance.Outcome{}, err
		}
	}
	e, err := a.appendEvent(a.Key, typ, detail)
	if err != nil {
		return attendance.Outcome{}, err
	}
	if tap, ok := detail.(attendance.Tap); ok {
		err = a.indexCheckIn(e, tap)
	}
	if _, ok := e.CheckIn(); !ok && e.DecidesKey() {
		err = errors.Join(err, a.PutKey(e, a.BodyHash()))
	}
	if err != nil {
		return attendance.Outcome{}, err
	}
	return a.OutcomeOf(e)
}

// Errors that stop the process.
var (
	// ErrForeignLog means that log and state are from different clusters or histories.
	ErrForeignLog = errors.New("log and state do not belong together")
	// ErrDiverged means that this node's history differs from the leader's.
	ErrDiverged = errors.New("this node has diverged from the cluster")
)

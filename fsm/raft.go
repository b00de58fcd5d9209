package fsm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/internal/advice"
	"github.com/hadir-school/hadir/store"
)

// This file connects the state machine to hashicorp/raft. Unlike the usual Raft state machine, it keeps its state on
// disk (state.db) across restarts. So the file also checks at startup that this state matches the log, and replaces a
// damaged state while Raft is running.

// IndexGap is how far the Raft index jumps when a restore or a recovery replaces a history. Clients may still hold the
// indexes of lost decisions, and the jump puts those indexes in the past.
const IndexGap = 1 << 20

// Raft adapts a Machine, the replicated state machine, to hashicorp/raft.
type Raft struct {
	*Machine
	// Throttle, if set, is called before each write of a snapshot with the number of bytes. It may
	// block, so that a snapshot does not delay the sync of the log.
	Throttle func(bytes int)
	// Writing, if set, aborts snapshot writes when it is canceled. The Raft library passes no context of its own.
	Writing context.Context
	// Covered is the index of the newest snapshot at startup. Raft delivers only later entries.
	Covered uint64
	// Refused, if set, is called when Restore has found damage in a snapshot.
	Refused func(reason error)

	lastReceived atomic.Uint64 // last index that raft delivered
}

// ErrReplaying means that a snapshot cannot be taken yet. After a restart, Raft redelivers applied entries, and would
// label the snapshot with the last delivered index, although the state is newer.
var ErrReplaying = errors.New("the log is still being replayed")

var (
	_ raft.BatchingFSM = (*Raft)(nil)
	_ raft.FSMSnapshot = (*snapshot)(nil)
)

// Apply implements raft.FSM. raft calls ApplyBatch instead.
func (r *Raft) Apply(l *raft.Log) any { return r.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch implements raft.BatchingFSM. The response to a command entry is []attendance.Outcome,
// one for each command, or an error if the machine is suspended or the process is about to stop.
func (r *Raft) ApplyBatch(logs []*raft.Log) []any {
	defer hold(r.applying)()
	out := make([]any, len(logs))
	if len(logs) > 0 {
		r.lastReceived.Store(logs[len(logs)-1].Index)
	}
	for start := 0; start < len(logs); {
		// raft delivers only commands and configurations. Configurations are rare, and are applied one at a time.
		if l := logs[start]; l.Type != raft.LogCommand {
			if err := r.Configure(l.Index, l.Term, l.Data); err != nil {
				out[start] = err
			}
			start++
			continue
		}
		end := start
		var entries []Entry
		for ; end < len(logs) && logs[end].Type == raft.LogCommand; end++ {
			entries = append(entries, Entry{Index: logs[end].Index, Term: logs[end].Term, Data: logs[end].Data})
		}
		outcomes, err := r.Machine.Apply(entries)
		for i := range entries {
			if err != nil {
				out[start+i] = err
			} else {
				out[start+i] = outcomes[i]
			}
		}
		start = end
	}
	return out
}

// Snapshot implements raft.FSM. raft calls it between two batches, so it has the state after the
// last applied entry. Persist writes it later, while new entries are applied.
func (r *Raft) Snapshot() (raft.FSMSnapshot, error) {
	if err := r.Sync(); err != nil {
		return nil, err
	}
	s, err := r.state.Snapshot()
	if err != nil {
		return nil, err
	}
	if s.Header.Index > max(r.lastReceived.Load(), r.Covered) {
		s.Release()
		return nil, ErrReplaying
	}
	ctx := cmp.Or(r.Writing, context.Background())
	return &snapshot{ctx: ctx, state: s, throttle: r.Throttle, failpoint: r.opts.Failpoint}, nil
}

// snapshot is a view of the state at one index, which Raft can write to its snapshot store.
type snapshot struct {
	ctx       context.Context
	state     *store.Snapshot
	throttle  func(int)
	failpoint func(string)
}

// Persist implements raft.FSMSnapshot.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	if err := s.state.Write(s.ctx, Throttled(sink, s.throttle)); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	if s.failpoint != nil {
		s.failpoint("persist.written")
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot. raft calls it even if Persist never ran.
func (s *snapshot) Release() { s.state.Release() }

// Throttled returns a writer that calls wait, unless it is nil, with the number of bytes before each write to w.
func Throttled(w io.Writer, wait func(bytes int)) io.Writer { return &throttled{w, wait} }

type throttled struct {
	w    io.Writer
	wait func(int)
}

func (t *throttled) Write(p []byte) (int, error) {
	if t.wait != nil {
		t.wait(len(p))
	}
	return t.w.Write(p)
}

// Restore implements raft.FSM: it replaces the whole state by a snapshot. If the snapshot cannot be
// received or verified, the old state stays in use and raft tries again. If it cannot be installed,
// the process stops.
func (r *Raft) Restore(in io.ReadCloser) error {
	defer hold(r.applying)()
	if err := r.Sync(); err != nil && !errors.Is(err, ErrSuspended) {
		return errors.Join(err, in.Close())
	}
	path, header, err := store.Receive(context.Background(), in, filepath.Dir(r.state.Path()), r.state.Options())
	if err := errors.Join(err, in.Close()); err != nil {
		if r.Refused != nil && errors.Is(err, store.ErrBackup) {
			r.Refused(err)
		}
		return err
	}
	if err := r.checkCluster(header); err != nil {
		return errors.Join(err, store.CleanIncoming(filepath.Dir(r.state.Path())))
	}
	r.lastReceived.Store(header.Index)
	return r.install(path)
}

// Delivered returns the index of the last entry that was applied to the state or delivered by Raft. All entries up to
// that index are committed.
func (r *Raft) Delivered() (index uint64, err error) {
	err = r.state.View(func(tx *store.ReadTx) error {
		index = max(tx.Meta().Applied, r.lastReceived.Load())
		return nil
	})
	return index, err
}

// Repair replaces a damaged state with the copy that [store.Receive] wrote to path. It first applies the entries
// delivered since the copy was made, so the state neither moves backwards nor gets ahead of the log. The repair is
// transparent to Raft. After an error, the caller remains responsible for the file at path.
func (r *Raft) Repair(path string, h store.Header, logs raft.LogStore) error {
	delivered, err := r.Delivered()
	if err := cmp.Or(err, r.checkCluster(h)); err != nil {
		return err
	}
	if h.Index > delivered {
		return ErrCopyAhead
	}
	state, err := store.OpenState(path, r.state.Options())
	if err != nil {
		return err
	}
	// Bring the copy up to date while Raft continues. A failure of the copy must not stop the process.
	copied := &Raft{Machine: New(state, Options{Halt: func(error) {}})} // each call returns the reason as its error
	if err := copied.catchUp(r, logs); err != nil {
		return errors.Join(err, state.Close())
	}

	defer hold(r.applying)() // Block Raft only for the entries delivered during the first catchUp.
	if err := errors.Join(copied.catchUp(r, logs), state.Close()); err != nil {
		return err
	}
	if r.state.Damage() == nil {
		// A snapshot has replaced the state meanwhile. The log before it may have entries that were never committed.
		return os.Remove(path)
	}
	return r.install(path)
}

// catchUp applies the log entries that Raft has delivered to other, and that r lacks.
func (r *Raft) catchUp(other *Raft, logs raft.LogStore) error {
	const batchSize = 64
	from, err := r.Delivered()
	if err != nil {
		return err
	}
	to, err := other.Delivered()
	if err != nil {
		return err
	}

	var batch []*raft.Log
	for index := from + 1; index <= to; index++ {
		entry := new(raft.Log)
		if err := logs.GetLog(index, entry); err != nil {
			return fmt.Errorf("cannot read log entry %d for the copy: %w", index, err)
		}
		if entry.Type == raft.LogCommand || entry.Type == raft.LogConfiguration {
			batch = append(batch, entry)
		}
		if len(batch) == batchSize || index == to {
			r.ApplyBatch(batch)
			if err := r.err(); err != nil {
				return fmt.Errorf("cannot bring the copy up to date: %w", err)
			}
			batch = nil
		}
	}
	return nil
}

// checkCluster returns ErrForeignLog for a snapshot of another cluster.
func (r *Raft) checkCluster(h store.Header) error {
	return r.state.View(func(tx *store.ReadTx) error {
		if own := tx.Meta().Cluster; !own.IsZero() && !h.Cluster.IsZero() && own != h.Cluster {
			return fmt.Errorf("%w: the snapshot belongs to cluster %s, this state to %s", ErrForeignLog, h.Cluster, own)
		}
		return nil
	})
}

// DecodeConfiguration decodes what Configure has stored. raft itself panics on damaged bytes.
func DecodeConfiguration(raw []byte) (c raft.Configuration, err error) {
	if len(raw) == 0 {
		return c, nil
	}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("cannot decode raft's configuration: %v", p)
		}
	}()
	return raft.DecodeConfiguration(raw), nil
}

// Errors of CheckStart.
var (
	// ErrLogMissing means that this node has data, but its log is missing or older.
	ErrLogMissing = errors.New("the raft log (raft.db, raft.wal) is missing or older than the rest")
	// ErrStateBehind means that entries are missing between the state and the start of the log.
	ErrStateBehind = errors.New("state.db is behind")
)

// CheckStart verifies that the state, the log and the snapshots belong together. Call it before starting Raft.
// logExisted is whether the log file existed before this start.
//
// restore reports whether Raft must restore the newest snapshot first, which is the case only if the state is older
// than that snapshot. Restoring would overwrite a newer state. Without a restore, Raft assumes that the snapshot's
// entries are applied.
func CheckStart(state *store.State, logExisted bool, logs raft.LogStore, snapshots raft.SnapshotStore) (restore bool, err error) {
	var m store.Meta
	if err := state.View(func(tx *store.ReadTx) error { m = tx.Meta(); return nil }); err != nil {
		return false, err
	}
	newest, covered, found, err := newestSnapshot(snapshots)
	if err != nil {
		return false, err
	}
	first, err := logs.FirstIndex()
	if err != nil {
		return false, fmt.Errorf("read the log: %w", err)
	}
	last, err := logs.LastIndex()
	if err != nil {
		return false, fmt.Errorf("read the log: %w", err)
	}
	// Only raft.db records this node's votes. A node that has lost them could vote twice in one term.
	if (m.Applied > 0 || found) && !logExisted {
		return false, fmt.Errorf("%w: this node has lost its votes and may not vote again: %s",
			ErrLogMissing, advice.LostLog)
	}
	// An entry is synced to the log before it is applied.
	if max(last, covered) < m.Applied {
		return false, fmt.Errorf("%w: it ends at entry %d and state.db at %d, so it is an old copy without the latest "+
			"votes: %s", ErrLogMissing, last, m.Applied, advice.LostLog)
	}
	// A snapshot is newer than the state if the process ended while it was installed, or if an old
	// state.db was put back. A restore is right in both cases: the state depends only on the log,
	// and the votes were checked above.
	restore = found && m.Applied < newest.Index
	if found && !m.Cluster.IsZero() && !newest.Cluster.IsZero() && m.Cluster != newest.Cluster {
		return false, fmt.Errorf("%w: the newest snapshot belongs to cluster %s, state.db to %s: put back the right "+
			"state.db, or move it away to rebuild it from the snapshot", ErrForeignLog, newest.Cluster, m.Cluster)
	}
	// Raft's index for the snapshot may exceed the state's. The entries in between are barriers, which change nothing.
	if have := max(m.Applied, covered); first > have+1 {
		return false, fmt.Errorf("%w: it ends at entry %d and the log begins at %d, with no snapshot between: %s",
			ErrStateBehind, have, first, advice.NewNode)
	}
	return restore, nil
}

// newestSnapshot returns the header of the newest snapshot and raft's index for it. That may be
// greater than the index in the header, because raft applies barriers without the state machine.
func newestSnapshot(snapshots raft.SnapshotStore) (h store.Header, covered uint64, found bool, err error) {
	list, err := snapshots.List()
	if err != nil {
		return h, 0, false, fmt.Errorf("list snapshots: %w", err)
	}
	if len(list) == 0 {
		return h, 0, false, nil
	}
	_, in, err := snapshots.Open(list[0].ID)
	if err != nil {
		return h, 0, false, fmt.Errorf("open snapshot %s: %w", list[0].ID, err)
	}
	h, err = store.ReadHeader(in)
	if err := errors.Join(err, in.Close()); err != nil {
		return h, 0, false, fmt.Errorf("snapshot %s: %w", list[0].ID, err)
	}
	return h, list[0].Index, true, nil
}

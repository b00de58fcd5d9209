package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// A restore replaces the state of a newly bootstrapped cluster with a backup. All checks come before the first change:
//
//  1. The leader receives the backup into a separate file, and verifies it.
//  2. It rewrites that file for this cluster. The state gets the cluster's id, a new history epoch, a Raft index above
//     all that either cluster has used, new session keys, and an event that records the restore. The history epoch
//     lets clients detect that the events were replaced. A [store.Loss] records that data after the backup is missing.
//  3. It stops accepting commands, and checks again that the cluster is empty.
//  4. It demotes the other voters. hashicorp/raft installs a restored snapshot on the leader before any follower has
//     it. If the leader crashed at that moment, the others could continue with a different history. That is impossible
//     while the leader is the only voter.
//  5. It passes the state to Raft. The restore takes effect when the snapshot gets its final name on the leader's disk.
//     If the process ends before that, the cluster stays empty.
//  6. The other members receive the snapshot, and the leader promotes them again. If its process ends first, autopilot
//     promotes them later.

// Errors returned by [Node.Restore]. After any of them, the cluster is unchanged.
var (
	// ErrNotEmpty means that the cluster contains data beyond its initial setup.
	ErrNotEmpty = errors.New("this cluster is not empty")
	// ErrRestoring means that another restore is in progress.
	ErrRestoring = errors.New("another restore is in progress")
	// ErrIncomplete means that a member is unreachable, or that its binary is too old for the backup.
	ErrIncomplete = errors.New("not all nodes of the cluster answer")
)

// Restored describes a completed restore.
type Restored struct {
	Backup  store.Header // header of the restored backup
	Epoch   uint64       // new history epoch
	Seq     uint64       // sequence number of the last event, including the events that the restore added
	Waiting []string     // names of the nodes that have yet to receive the state and become voters again
}

// restorer restores backups on this node.
type restorer struct {
	*Node
	offered
	one     sync.Mutex   // held during a restore
	gate    sync.RWMutex // see appendEntry
	running bool         // nothing may be proposed; guarded by gate
}

const (
	// restoreCopies is the number of files of the state's size that a restore needs at once: the prepared snapshot,
	// Raft's copy of that snapshot, and the new state.db.
	restoreCopies = 3
	// settleTimeout bounds the wait for the other members to receive the restored state.
	settleTimeout = 30 * time.Second
)

// Restore replaces the state of this cluster with a backup. The cluster must be new, with no data other than what
// [Config.Genesis] created. Restore may be called on any node. by names the operator for the audit trail. Once the
// leader has installed the state, Restore waits up to 30 seconds for the other voters, and lists those that are still
// behind in [Restored.Waiting].
//
// If the backup is unusable, Restore returns [store.ErrBackup], [store.ErrBackupKey] or [store.ErrFutureSchema]. If the
// cluster is not ready, it returns [ErrNotMember], [ErrNotEmpty], [ErrIncomplete], [ErrRestoring], [datadir.ErrNoSpace]
// or [ErrNoLeader]. In all these cases, nothing was restored. After [ErrUnknown], such as when the response was lost,
// the restore may have succeeded. If it did, [Node.Status] reports a new epoch.
func (n *Node) Restore(ctx context.Context, backup io.Reader, by string) (Restored, error) {
	switch {
	case !n.member():
		return Restored{}, ErrNotMember
	case n.isLeader():
		return n.restores.restore(ctx, backup, by)
	}
	return n.restores.restoreAtLeader(ctx, backup, by)
}

// restore restores a backup on the leader.
func (r *restorer) restore(ctx context.Context, backup io.Reader, by string) (Restored, error) {
	if !r.one.TryLock() {
		return Restored{}, ErrRestoring
	}
	defer r.one.Unlock()
	if err := r.check(ctx); err != nil {
		return Restored{}, err // Fail early, before the long transfer. install checks again.
	}
	keys, err := r.cfg.Keys.BackupKeys()
	if err != nil {
		return Restored{}, err
	}
	if backup, err = store.Decrypt(ctx, backup, keys); err != nil {
		return Restored{}, err
	}
	p, err := r.prepare(ctx, backup, by)
	if err != nil {
		return Restored{}, err
	}
	others, err := r.install(ctx, p)
	if err := errors.Join(err, os.Remove(p.path)); err != nil {
		r.promote(others, 0)
		return Restored{}, err
	}
	r.log.Info("restored the cluster from a backup", "from_cluster", p.header.Cluster.String(), "seq", p.header.Seq,
		"epoch", p.epoch, "term", p.term, "by", by)
	return Restored{Backup: p.header, Epoch: p.epoch, Seq: p.seq, Waiting: r.awaitVoters(ctx, others, p.index)}, nil
}

// check returns ErrNotEmpty for a cluster that is in use, and ErrIncomplete unless all members
// answer.
func (r *restorer) check(ctx context.Context) error {
	if err := r.waitApplied(ctx, r.decided.Load()); err != nil {
		return err
	}
	err := r.state.View(CheckEmpty)
	now := r.clock.Now()
	for _, s := range r.servers() {
		if err == nil && !s.self && !r.peers.get(s.target.ID).reachable(now) {
			err = fmt.Errorf("%w: start %s first", ErrIncomplete, s.name())
		}
	}
	return err
}

// CheckEmpty returns [ErrNotEmpty] unless the state is that of a new cluster, in which no user has changed anything.
func CheckEmpty(tx *store.ReadTx) error {
	const remedy = "restore into a new cluster, with empty data directories"
	m := tx.Meta()
	// A new cluster has epoch 1. A higher epoch means that it was restored or recovered before.
	if m.Epoch > 1 || m.Records > 0 {
		return fmt.Errorf("%w: it has %d check-ins and epoch %d: %s", ErrNotEmpty, m.Records, m.Epoch, remedy)
	}

	var found error
	tx.Events(0, int(min(m.Seq, 1<<30)), func(seq uint64, event []byte) bool {
		e, err := attendance.DecodeEvent(event)
		if err != nil {
			found = err
			return false
		}
		// Only the cluster's own events, audit notes and sign-outs may exist. The operator has to sign in to restore.
		isNote := e.Type == attendance.AuditNoted || e.Type == attendance.SignedOut
		if e.Principal.Kind != attendance.SystemPrincipal && !isNote {
			found = fmt.Errorf("%w: it was changed already (event %d, %s): %s", ErrNotEmpty, seq, e.Type, remedy)
		}
		return found == nil
	})
	return found
}

// prepared describes a snapshot file that contains a backup, rewritten for this cluster.
type prepared struct {
	path   string
	size   int64
	header store.Header // header of the backup
	epoch  uint64       // new history epoch
	level  uint32       // new command level
	index  uint64       // Raft index of the snapshot
	term   uint64
	seq    uint64 // sequence number of its last event
}

// prepare receives and verifies a backup, and converts it to a snapshot file for this cluster. The caller must delete
// that file.
func (r *restorer) prepare(ctx context.Context, backup io.Reader, by string) (prepared, error) {
	// The header is verified only with the whole backup, but it suffices to refuse a backup before a long transfer.
	var start bytes.Buffer
	h, err := store.ReadHeader(io.TeeReader(backup, &start))
	if err != nil {
		return prepared{}, err
	}
	if h.Level > attendance.Level {
		return prepared{}, fmt.Errorf("%w: the backup uses command level %d, but this binary supports only %d: "+
			"install the newer hadir on every node", store.ErrFutureSchema, h.Level, attendance.Level)
	}
	// The restored state gets the level of this cluster, so that the level never falls.
	level := max(r.level(), r.commonLevel())
	if h.Level > level {
		return prepared{}, fmt.Errorf("%w at command level %d, which this backup needs: upgrade all nodes first",
			ErrIncomplete, h.Level)
	}
	if h.Size > 1<<60 { // The multiplication below must not overflow.
		return prepared{}, fmt.Errorf("%w: it claims to have %d bytes", store.ErrBackup, h.Size)
	}
	if err := datadir.Reserve(r.cfg.Free, restoreCopies*h.Size); err != nil {
		return prepared{}, err
	}
	path, h, err := store.Receive(ctx, io.MultiReader(&start, backup), r.cfg.DataDir, r.state.Options())
	if err != nil {
		return prepared{}, err
	}
	p := prepared{header: h, level: level}
	err = r.adopt(ctx, path, &p, by)
	if err := errors.Join(err, os.Remove(path)); err != nil {
		if p.path != "" {
			err = errors.Join(err, os.Remove(p.path))
		}
		return prepared{}, err
	}
	return p, nil
}

// adopt rewrites the received state at path for this cluster, and writes the result as a snapshot to a new file,
// p.path.
func (r *restorer) adopt(ctx context.Context, path string, p *prepared, by string) error {
	state, err := store.OpenState(path, r.state.Options())
	if err != nil {
		return err
	}
	err = r.renew(state, p, by)
	if err == nil {
		err = r.encode(ctx, state, p)
	}
	return errors.Join(err, state.Close())
}

// renew writes this cluster's id and members into a received state, with a new history epoch and a Raft index above all
// earlier ones. It then raises the command level, applies the commands of Config.Renew and the audit event for the
// restore, and fills in p.
func (r *restorer) renew(state *store.State, p *prepared, by string) error {
	own, err := r.meta()
	if err != nil {
		return err
	}
	c, err := r.configuration()
	if err != nil {
		return fmt.Errorf("%w: %w", ErrClosing, err)
	}
	p.epoch = max(p.header.Epoch, own.Epoch) + 1
	p.index = max(p.header.Index, r.raft.LastIndex()) + fsm.IndexGap
	p.term = r.raft.CurrentTerm()
	// The state ends at p.index-2 for now. Two entries follow, which are in no log because the snapshot covers them.
	err = state.Update(func(tx *store.Tx) error {
		if err := tx.AddLoss(store.LossAfter(tx.Meta(), attendance.MillisOf(r.clock.Now()))); err != nil {
			return err
		}
		tx.SetMeta(func(m *store.Meta) {
			m.Cluster, m.Epoch = r.clusterID(), p.epoch
			m.Applied, m.Term = p.index-2, p.term
		})
		if r.cfg.Prepare != nil {
			if err := r.cfg.Prepare(tx); err != nil {
				return err
			}
		}
		return errors.Join(tx.AddFormer(p.header.Cluster), tx.PutConfiguration(raft.EncodeConfiguration(raft.Configuration{Servers: c.servers})))
	})
	if err != nil {
		return err
	}
	if _, err := r.applyCommands(state, r.system(attendance.SetLevel{Level: p.level})); err != nil {
		return err
	}
	var commands []attendance.Command
	if r.cfg.Renew != nil {
		if commands, err = r.cfg.Renew(); err != nil {
			return err
		}
	}
	details := fmt.Sprintf("from a backup of cluster %s, epoch %d, up to event %d; new epoch %d",
		p.header.Cluster, p.header.Epoch, p.header.Seq, p.epoch)
	commands = append(commands, r.system(attendance.Audit{
		Action: attendance.RestoredAction, Subject: r.clusterID().String(),
		Note: attendance.RestoreNote(details, r.clock.Now(), by),
	}))
	for i := range commands {
		commands[i].Node = r.cfg.Name
	}
	p.seq, err = r.applyCommands(state, commands...)
	return err
}

// applyCommands applies commands as the next entry of a state that is not in use yet. It returns the sequence number of
// the last event.
func (r *restorer) applyCommands(state *store.State, commands ...attendance.Command) (seq uint64, err error) {
	var before store.Meta
	if err := state.View(func(tx *store.ReadTx) error { before = tx.Meta(); return nil }); err != nil {
		return 0, err
	}
	data, err := encodeAtStoredTime(before, r.cfg.Rand, commands...)
	if err != nil {
		return 0, err
	}
	machine := fsm.New(state, fsm.Options{Halt: func(error) {}}) // Apply returns the reason as its error
	outcomes, err := machine.Apply([]fsm.Entry{{Index: before.Applied + 1, Term: before.Term, Data: data}})
	if err != nil {
		return 0, err
	}
	for i, o := range outcomes[0] {
		if o.Status != attendance.DoneStatus {
			return 0, fmt.Errorf("%s was refused: %s", commands[i].Body.Op(), o.Reason)
		}
	}
	err = state.View(func(tx *store.ReadTx) error { seq = tx.Meta().Seq; return nil })
	return seq, err
}

// encode writes the state as a snapshot.
func (r *restorer) encode(ctx context.Context, state *store.State, p *prepared) error {
	f, err := os.CreateTemp(r.cfg.DataDir, "state-*.snapshot.incoming") // CleanIncoming removes it after a crash
	if err != nil {
		return err
	}
	p.path = f.Name()
	snapshot, err := state.Snapshot()
	if err == nil {
		err = snapshot.Write(ctx, f)
		snapshot.Release()
	}
	if err == nil {
		p.size, err = f.Seek(0, io.SeekCurrent)
	}
	return errors.Join(err, f.Close())
}

// install replaces the cluster's state with the prepared state. It returns the members that it has made non-voters,
// even if it fails.
func (r *restorer) install(ctx context.Context, p prepared) (others []raft.Server, err error) {
	r.refuseCommands(true)
	defer r.refuseCommands(false)
	defer r.keepTime() // The backup's replicated clock may contradict the cluster time.
	// Block other configuration changes until Raft has installed the state.
	err = r.change(ctx, func(c configuration) error {
		// After the barrier, no earlier proposal can still change the state.
		if err := r.wait(r.raft.Barrier(barrierTimeout)); err != nil {
			return fmt.Errorf("%w: %w", ErrNoLeader, err)
		}
		if err := r.check(ctx); err != nil {
			return err
		}
		if r.level() > p.level {
			return fmt.Errorf("%w: the upgrade ended while the backup was received: restore again", ErrNoLeader)
		}
		var err error
		if others, err = r.demoteOthers(c); err != nil {
			return err
		}
		// The prepared snapshot is valid only in its term, and only while the log is below its index.
		if r.raft.CurrentTerm() != p.term || r.raft.LastIndex() >= p.index {
			return fmt.Errorf("%w: another node has led while the backup was received: restore again", ErrNoLeader)
		}
		return r.passToRaft(ctx, p)
	})
	return others, err
}

func (r *restorer) refuseCommands(refuse bool) {
	r.gate.Lock()
	defer r.gate.Unlock()
	r.running = refuse
}

// passToRaft installs the prepared snapshot through raft.Raft.Restore.
func (r *restorer) passToRaft(ctx context.Context, p prepared) error {
	f, err := os.Open(p.path)
	if err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return errors.Join(err, f.Close())
	}
	meta := &raft.SnapshotMeta{Version: raft.SnapshotVersionMax, Index: p.index, Term: p.term, Size: p.size}
	err = r.wait(futureOf(func() error { return r.raft.Restore(meta, f, 0) }))
	switch {
	case errors.Is(err, raft.ErrNotLeader):
		err = fmt.Errorf("%w: %w", ErrNoLeader, err)
	case err != nil:
		// The disk has failed or the node is stopping. The restore has succeeded if the snapshot reached the disk.
		err = fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	return errors.Join(err, f.Close())
}

// futureOf adapts a blocking function to raft.Future, so that membership.wait can wait for it.
type futureOf func() error

// Error implements raft.Future.
func (f futureOf) Error() error { return f() }

// demoteOthers makes this leader the only voter. It returns the voters that it has tried to demote, even after an
// error.
func (r *restorer) demoteOthers(c configuration) (others []raft.Server, err error) {
	previous := uint64(unconditional)
	for _, s := range c.servers {
		if string(s.ID) == r.self || s.Suffrage != raft.Voter {
			continue
		}
		others = append(others, s)
		future := r.raft.DemoteVoter(s.ID, previous, changeTimeout)
		if err := r.awaitChange(future); err != nil {
			// Whether or not that change was made, nothing was restored.
			return others, fmt.Errorf("%w: cannot make %s a non-voter: %s", ErrNoLeader, s.ID, err.Error())
		}
		previous = future.Index()
	}
	return others, nil
}

// awaitVoters waits until the others have the restored state and are voters again. It returns the
// names of those that were too slow; they are promoted later.
func (r *restorer) awaitVoters(ctx context.Context, others []raft.Server, index uint64) (waiting []string) {
	r.promote(others, index)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := r.clock.AfterFunc(settleTimeout, cancel)
	defer stop()
	for {
		waiting = nil
		for _, s := range r.servers() {
			other := slices.ContainsFunc(others, func(o raft.Server) bool { return string(o.ID) == s.target.ID })
			// Autopilot may have promoted it before it had the state.
			if other && (!s.voter || r.peers.get(s.target.ID).applied < index) {
				waiting = append(waiting, s.name())
			}
		}
		if len(waiting) == 0 || r.pause(ctx, pollEvery, nil) != nil {
			return waiting
		}
	}
}

// promote starts a goroutine that makes each server a voter again once it has applied index. The goroutine ends if this
// node loses leadership. Autopilot then promotes the remaining servers, only more slowly.
func (r *restorer) promote(servers []raft.Server, index uint64) {
	r.wg.Go(func() {
		servers = slices.Clone(servers)
		for {
			servers = slices.DeleteFunc(servers, func(s raft.Server) bool { return r.promoteOne(s.ID, index) })
			if len(servers) == 0 || !r.isLeader() || r.pause(r.life, pollEvery, nil) != nil {
				return
			}
		}
	})
}

// promoteOne makes a server a voter if it has applied an index, and reports whether nothing is
// left to do.
func (r *restorer) promoteOne(id raft.ServerID, index uint64) bool {
	if p := r.peers.get(string(id)); !p.reachable(r.clock.Now()) || p.applied < index {
		return false
	}
	ctx, cancel := context.WithTimeout(r.life, changeTimeout)
	defer cancel()
	err := r.change(ctx, func(c configuration) error {
		s, known := c.find(string(id))
		if !known || s.Suffrage == raft.Voter {
			return nil
		}
		return r.awaitChange(r.raft.AddVoter(id, s.Address, unconditional, changeTimeout))
	})
	if err != nil {
		r.log.Warn("cannot make a server a voter again yet", "server", string(id), "error", err)
	}
	return err == nil
}

package offline

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/store"
)

// This file implements "hadir recover". If two of three servers are destroyed, the third can never reach a quorum
// again. A recovery makes it a cluster of one node, to which new servers can be added. A recovery also starts a
// school's only server after its Raft log was lost.
//
// A recovery raises two counters to the same new value. The membership epoch makes the node refuse the former members.
// The history epoch marks that events after the survivor's last event may have been lost.

// Recovery describes what Recover has done.
type Recovery struct {
	Server   string   // server id of the surviving node
	Cluster  string   // cluster id, which a recovery preserves
	OldEpoch uint64   // history epoch before the recovery
	Epoch    uint64   // new history epoch and membership epoch
	Seq      uint64   // sequence number of the event that records the recovery
	Replayed int      // number of log entries that the recovery applied
	Waiting  int      // number of check-ins queued again because their decisions were lost with the other nodes
	Lost     []string // names of the other servers of the old configuration
	Before   string   // directory with the old files

	// LogLost reports whether the Raft log was missing or damaged. Decisions after Until may then be missing.
	LogLost bool
	Until   attendance.Millis // the replicated clock of the surviving state
}

// Config configures [Recover].
type Config struct {
	DataDir string
	By      string // name of the operator, for the audit trail
	Clock   clock.Clock
	Rand    io.Reader
	Log     *slog.Logger
	// Confirm is called when the recovery has passed all checks, and before it changes the node's files. If it returns
	// an error, Recover returns that error and changes nothing. Optional.
	Confirm func(Recovery) error
}

// ErrNotMember means that the data directory does not belong to a member of a cluster.
var ErrNotMember = errors.New("not a member of a cluster")

const (
	workDir      = "recovering"
	beforePrefix = "before-recover-"
	// epochSpread is the range of the random amount by which a recovery increases the epoch. If two survivors are both
	// recovered by mistake, they then get different epochs, and refuse each other.
	epochSpread = 1 << 20
)

// marker is the content of datadir.RecoveryMarker.
type marker struct {
	Before string // name of the directory for the old files
	Done   Recovery
}

// Recover makes the stopped node in cfg.DataDir the only member of its cluster. It assigns a new epoch, so the node
// refuses the former members from then on. The original files are kept in [Recovery.Before]. If an earlier recovery was
// interrupted, Recover finishes it.
//
// It returns [store.ErrLocked] if the node is running. After that error, [ErrNotMember], [datadir.ErrNoSpace] or an
// error about corrupt data, the node's files are unchanged. After [datadir.ErrInterrupted], the node refuses to start
// until Recover is run again. An I/O error in the last steps can leave the recovery either unfinished or complete;
// [Inspect] shows which.
func Recover(ctx context.Context, cfg Config) (Recovery, error) {
	if done, begun, err := finish(cfg.DataDir); begun || err != nil {
		return done, err
	}
	release, err := store.LockNode(filepath.Join(cfg.DataDir, datadir.Node)) // keeps the node from starting
	if err != nil {
		return Recovery{}, err
	}
	done, err := recoverCopy(ctx, cfg)
	if err == nil && cfg.Confirm != nil {
		err = cfg.Confirm(done)
	}
	if err := errors.Join(err, release()); err != nil {
		return Recovery{}, errors.Join(err, os.RemoveAll(filepath.Join(cfg.DataDir, workDir)))
	}
	if err := datadir.WriteMarker(cfg.DataDir, datadir.RecoveryMarker, marker{filepath.Base(done.Before), done}); err != nil {
		return Recovery{}, err
	}
	done, _, err = finish(cfg.DataDir)
	return done, err
}

// recoverCopy copies the node's files to workDir, and recovers that copy. The original files stay unchanged.
func recoverCopy(ctx context.Context, cfg Config) (Recovery, error) {
	work := filepath.Join(cfg.DataDir, workDir)
	if err := os.RemoveAll(work); err != nil {
		return Recovery{}, err
	}
	before, err := unusedName(cfg.DataDir)
	if err != nil {
		return Recovery{}, err
	}
	if err := copyFiles(ctx, cfg.DataDir, work); err != nil {
		return Recovery{}, fmt.Errorf("copy %s: %w", cfg.DataDir, err)
	}
	s := &survivor{cfg: cfg, dir: work}
	err = s.open()
	if err == nil {
		err = s.recover()
	}
	if err := errors.Join(err, s.close()); err != nil {
		return Recovery{}, err
	}
	s.done.Before = before
	return s.done, syncTree(work)
}

// survivor holds the open files of the working copy that a recovery modifies.
type survivor struct {
	cfg       Config
	dir       string
	own       *store.Node // node.db, the node's unreplicated data
	state     *store.State
	logs      *raftlog.LogStore
	snapshots raft.SnapshotStore
	machine   *fsm.Raft // the state machine
	done      Recovery  // the result so far
	self      raft.Server
	cluster   attendance.ClusterID
}

func (s *survivor) open() (err error) {
	path := func(name string) string { return filepath.Join(s.dir, name) }
	if s.own, err = store.OpenNode(path(datadir.Node), s.cfg.Rand); err != nil {
		return err
	}
	if s.state, err = store.OpenState(path(datadir.State), store.Options{}); err != nil {
		return err
	}
	// Keep only one snapshot, because the older snapshots contain the old configuration.
	s.snapshots, err = raft.NewFileSnapshotStoreWithLogger(s.dir, 1, logs.NewHCLog(s.cfg.Log, "snapshots"))
	if err != nil {
		return err
	}
	s.machine = &fsm.Raft{Machine: fsm.New(s.state, fsm.Options{Halt: ignoreHalt})}
	s.cluster, err = s.own.Cluster()
	return err
}

// ignoreHalt lets the process continue after a failure, which the failed call also returns as its error.
func ignoreHalt(error) {}

func (s *survivor) close() error {
	var errs []error
	if s.logs != nil {
		errs = append(errs, s.logs.Close())
	}
	if s.state != nil {
		errs = append(errs, s.state.Close())
	}
	if s.own != nil {
		errs = append(errs, s.own.Close())
	}
	return errors.Join(errs...)
}

// recover turns the working copy into a single-node cluster. It changes only that copy.
func (s *survivor) recover() error {
	if member, err := s.own.Member(); err != nil {
		return err
	} else if !member || s.cluster.IsZero() {
		return s.notMember()
	}

	// Apply the whole log, because an entry may have been acknowledged even if this node never learned of its commit.
	var committed uint64 // the last event known to be committed; the replay may add uncommitted events
	if err := s.state.View(func(tx *store.ReadTx) error {
		committed = tx.Meta().Seq
		return nil
	}); err != nil {
		return err
	}
	last, term, err := s.catchUp()
	if err != nil {
		return err
	}
	var m store.Meta
	var members []byte
	if err := s.state.View(func(tx *store.ReadTx) error {
		m, members = tx.Meta(), tx.Configuration()
		return nil
	}); err != nil {
		return err
	}

	// Choose the new configuration and the new epoch.
	if err := s.findSelf(members); err != nil {
		return err
	}
	epoch, err := s.drawEpoch(m.Epoch)
	if err != nil {
		return err
	}

	// The outbox is this node's durable queue of check-ins. Queue those again whose events the surviving state lacks.
	outbox, err := s.own.Outbox(store.OutboxOptions{})
	if err != nil {
		return err
	}
	waiting, err := outbox.Requeue(m.Seq)
	if err != nil {
		return err
	}
	// The audit event of the recovery gets a new index and a new term, above all that this node has seen. Its entry is
	// applied directly, and is never written to a log. The index jumps ahead, because clients may still hold the
	// indexes of lost entries.
	index := max(last, m.Applied) + fsm.IndexGap
	term = max(term, m.Term) + 1
	configuration := raft.Configuration{Servers: []raft.Server{s.self}}

	// Store the new epoch and configuration, and a loss: a permanent record of the event after which data may be
	// missing.
	loss := store.LossAfter(m, attendance.MillisOf(s.cfg.Clock.Now()))
	loss.Seq, loss.IsRecovery = min(loss.Seq, committed), true
	if err := s.state.Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Cluster, m.Epoch = s.cluster, epoch })
		return errors.Join(tx.AddLoss(loss), tx.PutConfiguration(raft.EncodeConfiguration(configuration)))
	}); err != nil {
		return err
	}
	s.done = Recovery{
		Server: string(s.self.ID), Cluster: s.cluster.String(), OldEpoch: m.Epoch, Epoch: epoch, Seq: m.Seq + 1,
		Replayed: s.done.Replayed, Waiting: waiting, Lost: s.done.Lost, LogLost: s.done.LogLost, Until: m.Clock,
	}

	// Record the recovery in the audit trail, and replace the log with a snapshot of the result.
	if err := s.report(m, index, term); err != nil {
		return err
	}
	return s.replaceLog(configuration, index, term, epoch)
}

// findSelf finds this server in the encoded Raft configuration, by its incarnation, the random id of its data
// directory. It records the other servers as lost.
func (s *survivor) findSelf(raw []byte) error {
	configuration, err := fsm.DecodeConfiguration(raw)
	if err != nil {
		return err
	}
	for _, server := range configuration.Servers {
		if strings.HasSuffix(string(server.ID), "-"+s.own.Incarnation()) {
			s.self = server
			s.self.Suffrage = raft.Voter
		} else {
			s.done.Lost = append(s.done.Lost, transport.NodeName(string(server.ID)))
		}
	}
	if s.self.ID == "" {
		return s.notMember()
	}
	return nil
}

func (s *survivor) notMember() error {
	return fmt.Errorf("nothing to recover in %s: %w", s.cfg.DataDir, ErrNotMember)
}

// drawEpoch returns a random epoch above both the history epoch, old, and the membership epoch in node.db.
func (s *survivor) drawEpoch(old uint64) (uint64, error) {
	member, err := s.own.Epoch()
	if err != nil {
		return 0, err
	}
	var b [4]byte
	if _, err := io.ReadFull(s.cfg.Rand, b[1:]); err != nil {
		return 0, fmt.Errorf("generate an epoch: %w", err)
	}
	return max(old, member) + 1 + uint64(binary.BigEndian.Uint32(b[:]))%epochSpread, nil
}

// report applies the audit event that records the recovery, as the entry with the given index and term.
func (s *survivor) report(before store.Meta, index, term uint64) error {
	// Use the replicated clock, the latest timestamp in the log, as the entry's time. A wrong system clock would
	// advance it permanently.
	entry, err := attendance.NewEntry(before.Level, s.cluster, before.Clock, s.cfg.Rand)
	if err != nil {
		return err
	}

	details := fmt.Sprintf("epoch %d → %d, after event %d; left behind: %s",
		before.Epoch, s.done.Epoch, before.Seq, strings.Join(s.done.Lost, ", "))
	entry.Commands = []attendance.Command{{
		Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: transport.NodeName(s.done.Server),
		Body: attendance.Audit{
			Action: attendance.RecoveredAction, Subject: transport.NodeName(s.done.Server),
			Note: attendance.RestoreNote(details, s.cfg.Clock.Now(), s.cfg.By),
		},
	}}
	data, err := attendance.EncodeEntry(entry)
	if err != nil {
		return err
	}
	return s.apply(&raft.Log{Index: index, Term: term, Type: raft.LogCommand, Data: data})
}

// replaceLog writes the state as a snapshot with the new configuration and empties the log.
func (s *survivor) replaceLog(configuration raft.Configuration, index, term, epoch uint64) error {
	_, unused := raft.NewInmemTransport("") // only protocol versions before 3 encode peers with it
	sink, err := s.snapshots.Create(raft.SnapshotVersionMax, index, term, configuration, index, unused)
	if err != nil {
		return fmt.Errorf("write snapshot: %w", err)
	}
	snapshot, err := s.machine.Snapshot()
	if err != nil {
		return errors.Join(err, sink.Cancel())
	}
	err = snapshot.Persist(sink) // closes it
	snapshot.Release()
	if err != nil {
		return fmt.Errorf("write snapshot: %w", err)
	}

	// Empty the log, whose replay would produce a state without the recovery. Then store the new term and epoch.
	first, err := s.logs.FirstIndex()
	if err != nil {
		return fmt.Errorf("read raft.db: %w", err)
	}
	last, err := s.logs.LastIndex()
	if err != nil {
		return fmt.Errorf("read raft.db: %w", err)
	}
	if last > 0 {
		if err := s.logs.DeleteRange(first, last); err != nil {
			return fmt.Errorf("write raft.db: %w", err)
		}
	}
	if err := s.logs.SetUint64(raftlog.KeyTerm, term); err != nil {
		return fmt.Errorf("write raft.db: %w", err)
	}
	if err := s.own.SetEpoch(epoch); err != nil {
		return err
	}
	return s.own.SetMember()
}

// finish moves the working copy into place if the recovery marker exists, and reports in begun whether it does. Every
// step is safe to repeat after an interruption.
func finish(dir string) (done Recovery, begun bool, err error) {
	path := filepath.Join(dir, datadir.RecoveryMarker)
	raw, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return done, false, nil
	case err != nil:
		return done, true, err
	}
	var m marker
	if err := json.Unmarshal(raw, &m); err != nil {
		return done, true, fmt.Errorf("read %s: %w", path, err)
	}
	if !strings.HasPrefix(m.Before, beforePrefix) || filepath.Base(m.Before) != m.Before {
		return done, true, fmt.Errorf("read %s: %q is not a directory for old files", path, m.Before)
	}

	// Move each original file to the directory before, and its recovered copy into its place.
	before, work := filepath.Join(dir, m.Before), filepath.Join(dir, workDir)
	if err := os.MkdirAll(before, 0o700); err != nil {
		return done, true, fmt.Errorf("%w: %w: run it again", datadir.ErrInterrupted, err)
	}
	for _, name := range files {
		if err := replace(filepath.Join(dir, name), filepath.Join(work, name), filepath.Join(before, name)); err != nil {
			return done, true, fmt.Errorf("%w: %w: run it again", datadir.ErrInterrupted, err)
		}
	}
	// A recovery overrides a retirement (the marker that keeps a removed server from starting), because the operator
	// has chosen this server.
	err = os.Rename(filepath.Join(dir, datadir.RetiredMarker), filepath.Join(before, datadir.RetiredMarker))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return done, true, fmt.Errorf("%w: %w: run it again", datadir.ErrInterrupted, err)
	}

	// The marker stays until the renames are durable, so that another run can repeat them after a power cut.
	if err := errors.Join(fsync.Dir(before), fsync.Dir(work), fsync.Dir(dir)); err != nil {
		return done, true, fmt.Errorf("%w: %w: run it again", datadir.ErrInterrupted, err)
	}
	if err := os.Remove(path); err != nil {
		return done, true, fmt.Errorf("%w: %w: run it again", datadir.ErrInterrupted, err)
	}

	m.Done.Before = before
	if err := fsync.Dir(dir); err != nil {
		return m.Done, true, err
	}
	return m.Done, true, os.RemoveAll(work)
}

// replace moves current to old and next to current, unless that was done before.
func replace(current, next, old string) error {
	if _, err := os.Lstat(next); errors.Is(err, fs.ErrNotExist) {
		return nil // it was done, or there is no such file
	} else if err != nil {
		return err
	}
	if _, err := os.Lstat(old); errors.Is(err, fs.ErrNotExist) {
		if err := os.Rename(current, old); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	} else if err != nil {
		return err
	}
	return os.Rename(next, current)
}

// unusedName returns the first directory for old files that does not exist yet.
func unusedName(dir string) (string, error) {
	for i := 1; ; i++ {
		name := filepath.Join(dir, fmt.Sprint(beforePrefix, i))
		if _, err := os.Lstat(name); errors.Is(err, fs.ErrNotExist) {
			return name, nil
		} else if err != nil {
			return "", err
		}
	}
}

package offline

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// This file brings the state of a recovery's working copy up to date, from the newest snapshot and from the log.
//
// A normal start refuses a node whose log is missing or damaged, because the node has forgotten its votes. A recovery
// can do without the log: its new epoch excludes every server that could remember those votes.

// errLogLost marks a failure that a missing or damaged log has caused.
var errLogLost = errors.New("cannot read the raft log")

// logError adds context to an error of the log store.
func logError(err error) error {
	if raftlog.IsLost(err) {
		return fmt.Errorf("%w: %w", errLogLost, err)
	}
	return fmt.Errorf("read raft.db: %w", err)
}

// catchUp applies all that the snapshot and the readable log contain. It returns the highest index and term that they
// record. If the log is lost, catchUp replaces it with an empty log, and sets Recovery.LogLost.
func (s *survivor) catchUp() (index, term uint64, err error) {
	snapshots, err := s.snapshots.List()
	if err != nil {
		return 0, 0, err
	}
	var newest raft.SnapshotMeta
	if len(snapshots) > 0 {
		newest = *snapshots[0]
	}

	index, term, err = s.replay(newest)
	if errors.Is(err, errLogLost) || errors.Is(err, fsm.ErrLogMissing) {
		s.done.LogLost = true
		err = s.continueWithoutLog(newest)
	}
	return max(index, newest.Index), max(term, newest.Term), err
}

// replay applies the entries that the state lacks. It returns the index of the last entry, and the node's term.
func (s *survivor) replay(newest raft.SnapshotMeta) (last, term uint64, err error) {
	if err := s.openLog(); err != nil {
		return 0, 0, logError(err)
	}
	if term, err = s.logs.GetUint64(raftlog.KeyTerm); err != nil { // A raft.db that was just created has no term.
		return 0, 0, logError(err)
	}
	if last, err = s.logs.LastIndex(); err != nil {
		return 0, 0, logError(err)
	}
	restore, err := fsm.CheckStart(s.state, true, s.logs, s.snapshots)
	if err == nil && restore {
		err = s.restore(newest)
	}
	if err != nil {
		return 0, 0, err
	}

	applied, err := s.applied()
	if err != nil {
		return 0, 0, err
	}
	for index := max(applied, newest.Index) + 1; index <= last; index++ {
		var entry raft.Log
		if err := s.logs.GetLog(index, &entry); err != nil {
			return last, term, logError(err)
		}
		if entry.Type != raft.LogCommand && entry.Type != raft.LogConfiguration {
			continue
		}
		if err := s.apply(&entry); err != nil {
			return 0, 0, err
		}
		s.done.Replayed++
	}
	return last, term, nil
}

// continueWithoutLog replaces the log with an empty log, and restores the newest snapshot if the state is older.
func (s *survivor) continueWithoutLog(newest raft.SnapshotMeta) error {
	if s.logs != nil {
		if err := s.logs.Close(); err != nil {
			return err
		}
	}
	for _, name := range []string{datadir.Log, datadir.Segments} {
		if err := os.RemoveAll(filepath.Join(s.dir, name)); err != nil {
			return err
		}
	}
	if err := s.openLog(); err != nil {
		return err
	}

	applied, err := s.applied()
	if err != nil || applied >= newest.Index {
		return err
	}
	// Raft's index also counts entries that change no state. A snapshot that adds nothing may as well be damaged.
	h, err := store.ReadFileHeader(filepath.Join(s.dir, datadir.Snapshots, newest.ID, datadir.SnapshotState))
	if err == nil && applied >= h.Index {
		return nil
	}
	return s.restore(newest)
}

func (s *survivor) openLog() (err error) {
	options := raftlog.LogStoreOptions{Clock: s.cfg.Clock, Halt: ignoreHalt}
	s.logs, err = raftlog.OpenLogStore(filepath.Join(s.dir, datadir.Log), options)
	return err
}

// restore replaces the state with a snapshot.
func (s *survivor) restore(snapshot raft.SnapshotMeta) error {
	_, in, err := s.snapshots.Open(snapshot.ID)
	if err != nil {
		return err
	}
	return s.machine.Restore(in)
}

// applied returns the index of the last entry that the state contains.
func (s *survivor) applied() (index uint64, err error) {
	err = s.state.View(func(tx *store.ReadTx) error {
		index = tx.Meta().Applied
		return nil
	})
	return index, err
}

func (s *survivor) apply(entry *raft.Log) error {
	for _, response := range s.machine.ApplyBatch([]*raft.Log{entry}) {
		if err, failed := response.(error); failed {
			return err
		}
	}
	return nil
}

package offline

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// Inspection summarizes the data directory of a stopped node.
type Inspection struct {
	Dir           string
	Name          string             // node name; empty if the node is not in its own Raft configuration
	Server        string             // its raft server id
	Node          store.NodeInfo     // the node's identity, from node.db
	State         store.Meta         // how far state.db has applied the log
	Schema        uint64             // schema version of state.db
	Zone          string             // time zone of the school
	Counts        map[string]int     // number of keys in each bucket of state.db
	Events        []attendance.Event // most recent events, oldest first
	Log           LogInfo            // summary of the Raft log
	Configuration raft.Configuration // latest Raft configuration, which may be uncommitted
	Snapshots     []SnapshotInfo     // newest first
	Sizes         map[string]int64   // bytes on disk, by file
	Missing       []string           // files that do not exist
	Interrupted   bool               // whether a run of "hadir recover" is unfinished
	Retired       string             // why the node may never rejoin its cluster; empty if it may
}

// LogInfo summarizes a node's Raft log, term and vote.
type LogInfo struct {
	First, Last uint64 // indexes of the first and last entries; 0 if the log is empty
	LastTerm    uint64 // term of the last entry
	Term        uint64 // current term
	VotedTerm   uint64 // term of the last vote; 0 if the server has never voted
	VotedFor    string
	Unapplied   uint64 // number of entries that neither state.db nor a snapshot covers
	Unreadable  string // why part of the log is unreadable; empty if no read failed
}

// SnapshotInfo describes a Raft snapshot.
type SnapshotInfo struct {
	ID          string
	Index, Term uint64
	Size        int64
	Seq         uint64 // sequence number of the last event
}

// Inspect reads the data directory of a stopped node without modifying it. events is the number of recent events to
// include. Missing files are listed in [Inspection.Missing], and a damaged log is reported in [LogInfo.Unreadable].
// Inspect returns an error if a file is otherwise corrupt or is in use ([store.ErrLocked]), or if both node.db and
// state.db are missing.
func Inspect(dir string, events int) (Inspection, error) {
	in := Inspection{Dir: dir, Counts: map[string]int{}, Sizes: map[string]int64{}}
	if info, err := os.Stat(dir); err != nil {
		return in, err
	} else if !info.IsDir() {
		return in, fmt.Errorf("%s is not a directory: name the data directory of a node", dir)
	}
	in.Interrupted = errors.Is(datadir.CheckRecovery(dir), datadir.ErrInterrupted)
	switch err := datadir.CheckRetired(dir); {
	case errors.Is(err, datadir.ErrRetired):
		in.Retired = err.Error()
	case err != nil:
		return in, err
	}

	// Read the files that exist.
	exists := make(map[string]bool)
	for _, name := range []string{datadir.Node, datadir.State, datadir.Log} {
		info, err := os.Stat(filepath.Join(dir, name))
		switch {
		case errors.Is(err, fs.ErrNotExist):
			in.Missing = append(in.Missing, name)
		case err != nil:
			return in, err
		default:
			exists[name] = true
			in.Sizes[name] = info.Size()
		}
	}
	if !exists[datadir.Node] && !exists[datadir.State] {
		return in, fmt.Errorf("%s has no files of a node: name the data directory of a node", dir)
	}
	if err := in.read(exists, events); err != nil {
		return in, err
	}
	// Find this node in the configuration. Its server id ends with its incarnation, the random id of its data
	// directory.
	for _, s := range in.Configuration.Servers {
		if in.Node.Incarnation != "" && strings.HasSuffix(string(s.ID), "-"+in.Node.Incarnation) {
			in.Server, in.Name = string(s.ID), transport.NodeName(string(s.ID))
		}
	}
	return in, nil
}

// read reads the files that exist. The state, the snapshots and the log may each contain a Raft configuration. They are
// read in that order, so that the newest configuration wins.
func (in *Inspection) read(exists map[string]bool, events int) (err error) {
	if exists[datadir.Node] {
		if in.Node, err = store.InspectNode(filepath.Join(in.Dir, datadir.Node)); err != nil {
			return err
		}
	}
	if exists[datadir.State] {
		if err := in.readState(filepath.Join(in.Dir, datadir.State), events); err != nil {
			return err
		}
	}
	if err := in.readSnapshots(filepath.Join(in.Dir, datadir.Snapshots)); err != nil {
		return err
	}
	if exists[datadir.Log] {
		return in.readLog(filepath.Join(in.Dir, datadir.Log))
	}
	return nil
}

func (in *Inspection) readState(path string, events int) error {
	return store.InspectState(path, func(tx *store.ReadTx) (err error) {
		in.State, in.Zone = tx.Meta(), tx.Params().Zone.Name
		in.Schema = tx.Schema()
		for name, stats := range tx.Sizes() {
			in.Counts[name] = stats.KeyN
		}
		if in.Configuration, err = fsm.DecodeConfiguration(tx.Configuration()); err != nil {
			return err
		}
		// Events are numbered consecutively, so the newest events are those after this sequence number.
		after := in.State.Seq - min(in.State.Seq, uint64(max(0, events)))
		tx.Events(after, events, func(_ uint64, raw []byte) bool {
			var e attendance.Event
			if e, err = attendance.DecodeEvent(raw); err != nil {
				return false
			}
			in.Events = append(in.Events, e)
			return true
		})
		return err
	})
}

// readSnapshots reads what raft's snapshot store has written. Opening that store would create
// directories.
func (in *Inspection) readSnapshots(dir string) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	newest := raft.SnapshotMeta{}
	for _, e := range entries {
		if !e.IsDir() || strings.HasSuffix(e.Name(), ".tmp") {
			continue
		}
		raw, err := os.ReadFile(filepath.Join(dir, e.Name(), "meta.json"))
		if err != nil {
			return fmt.Errorf("snapshot %s: %w", e.Name(), err)
		}
		var meta raft.SnapshotMeta
		if err := json.Unmarshal(raw, &meta); err != nil {
			return fmt.Errorf("snapshot %s: %w", e.Name(), err)
		}
		header, err := store.ReadFileHeader(filepath.Join(dir, e.Name(), datadir.SnapshotState))
		if err != nil {
			return fmt.Errorf("snapshot %s: %w", e.Name(), err)
		}
		in.Snapshots = append(in.Snapshots, SnapshotInfo{ID: e.Name(), Index: meta.Index, Term: meta.Term, Size: meta.Size, Seq: header.Seq})
		in.Sizes[datadir.Snapshots] += meta.Size
		if meta.Index > newest.Index {
			newest = meta
		}
	}
	slices.SortFunc(in.Snapshots, func(a, b SnapshotInfo) int { return cmp.Compare(b.Index, a.Index) })
	if newest.Index > in.State.Applied {
		in.Configuration = newest.Configuration
	}
	return nil
}

// readLog reads raft.db and its segments, and a configuration in it that is not applied yet.
func (in *Inspection) readLog(path string) (err error) {
	defer func() {
		if p := recover(); p != nil { // bbolt panics on damaged pages
			err = fmt.Errorf("%w: %s: %v", raftlog.ErrCorrupt, path, p)
		}
		if raftlog.IsLost(err) {
			in.Log.Unreadable, err = err.Error(), nil
		}
	}()
	segments, err := os.ReadDir(filepath.Join(in.Dir, datadir.Segments))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, s := range segments {
		info, err := s.Info()
		if err != nil {
			return err
		}
		in.Sizes[datadir.Segments] += info.Size()
	}
	logs, err := raftlog.InspectLogStore(path)
	switch {
	case errors.Is(err, raftlog.ErrLocked):
		return fmt.Errorf("%w: %s: stop that node first", store.ErrLocked, path)
	case err != nil:
		return err
	}
	defer func() { err = errors.Join(err, logs.Close()) }()
	l := &in.Log
	if l.First, err = logs.FirstIndex(); err != nil {
		return err
	}
	if l.Last, err = logs.LastIndex(); err != nil {
		return err
	}
	if l.Term, err = logs.GetUint64(raftlog.KeyTerm); err != nil && !raftlog.IsNotFound(err) {
		return err
	}
	if l.VotedTerm, l.VotedFor, err = raftlog.ReadVote(logs); err != nil {
		return err
	}
	l.VotedFor = transport.SplitRoute(l.VotedFor).Addr
	return in.readEntries(logs)
}

// readEntries counts the unapplied entries, which neither the state nor a snapshot covers, and looks for a newer
// configuration among them. It also reads the term of the last entry.
func (in *Inspection) readEntries(logs raft.LogStore) error {
	l := &in.Log
	applied := in.State.Applied
	for _, s := range in.Snapshots {
		applied = max(applied, s.Index)
	}
	// Start at the first unapplied entry in the log. If all entries are applied, read only the last entry, for its
	// term.
	for index := min(max(applied+1, l.First), l.Last); index <= l.Last && l.Last > 0; index++ {
		var entry raft.Log
		if err := logs.GetLog(index, &entry); err != nil {
			l.Unreadable = fmt.Sprintf("entry %d: %v", index, err)
			return nil
		}
		l.LastTerm = entry.Term
		if index <= applied {
			continue
		}
		l.Unapplied++
		if entry.Type == raft.LogConfiguration {
			var err error
			if in.Configuration, err = fsm.DecodeConfiguration(entry.Data); err != nil {
				return err
			}
		}
	}
	return nil
}

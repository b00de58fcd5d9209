package offline

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// CheckName returns [datadir.ErrOtherName] if the cluster knows the data in dir under another node name, for example
// after the machine was renamed. The name is part of the Raft server id, so the cluster would take the node for a
// removed server. CheckName changes nothing. It returns [store.ErrLocked] while a node runs on dir, and the error of
// [datadir.Check] if the node could not start under its stored name either.
//
// Other errors are left to the start of the node, which reports a damaged file or repairs it.
func CheckName(dir, name string) error {
	own, err := store.InspectNode(filepath.Join(dir, datadir.Node))
	if errors.Is(err, store.ErrLocked) {
		return err
	}
	if err != nil || own.Cluster.IsZero() {
		return nil //nolint:nilerr // the node is new, or its start reports the error
	}

	// The members in state.db are quick to read, and confirm the name at almost every start.
	applied := appliedNames(dir, own.Incarnation)
	if slices.Contains(applied, name) {
		return nil
	}

	// state.db may be missing, damaged or behind, so Raft's own files decide if they name this node.
	known := raftNames(dir, own.Incarnation)
	if len(known) == 0 {
		known = applied
	}
	if err := datadir.CheckName(dir, name, known); err != nil {
		return cmp.Or(datadir.Check(dir), err)
	}
	return nil
}

// appliedNames returns the node names under which state.db lists an incarnation, the random id of a data directory. It
// returns nil if that file is unreadable.
func appliedNames(dir, incarnation string) []string {
	encoded, err := store.InspectConfiguration(filepath.Join(dir, datadir.State))
	if err != nil {
		return nil
	}
	members, err := fsm.DecodeConfiguration(encoded)
	if err != nil {
		return nil
	}
	return transport.NamesOf(members, incarnation)
}

// raftNames returns the names of an incarnation in the latest configuration of the snapshots and the log. It returns
// nil if those files are unreadable.
func raftNames(dir, incarnation string) []string {
	in := Inspection{Dir: dir, Sizes: map[string]int64{}}
	if err := in.readSnapshots(in.path(datadir.Snapshots)); err != nil {
		return nil
	}
	if err := in.readLog(in.path(datadir.Log)); err != nil {
		return nil
	}
	return transport.NamesOf(in.Configuration, incarnation)
}

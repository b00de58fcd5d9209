package datadir

import (
	"errors"
	"fmt"
	"slices"
)

// ErrOtherName means that a data directory belongs to a node with another name. The name is part of the Raft server id,
// so the cluster would not know the node under its new name, and would tell it that it was removed.
var ErrOtherName = errors.New("the data belongs to a node with another name")

// CheckName returns ErrOtherName unless name is one of the names under which the cluster knows the data in dir. If the
// cluster does not know that data yet, every name is valid.
func CheckName(dir, name string, known []string) error {
	if len(known) == 0 || slices.Contains(known, name) {
		return nil
	}
	stored := known[len(known)-1]
	return fmt.Errorf("cannot start as %q: %w, %q: if this machine or its node was renamed, start with --node-id=%s "+
		"or HADIR_NODE_ID=%s; if it is a clone of that node's machine, run hadir set-aside --force --data-dir %s, "+
		"and start it as a new node", name, ErrOtherName, stored, stored, stored, dir)
}

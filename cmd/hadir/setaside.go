package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/store"
)

// setAsideCmd moves the data of a stopped node into a subdirectory, so that the machine can be set up again. For
// example, a server that was removed from its cluster can then join as a new node. Nothing is deleted.
type setAsideCmd struct {
	DataDir string `help:"Data directory of the node. If ./data does not exist: /var/lib/hadir." default:"./data"`
	Force   bool   `help:"Proceed even if the node has no record of its removal."`
}

// Run implements the command.
func (c *setAsideCmd) Run(proc *process) error {
	dir := choices.Find(c.DataDir)
	if err := actAsOwner(dir); err != nil {
		return err
	}
	if err := c.check(dir); err != nil {
		return err
	}
	path, err := datadir.SetAside(dir, time.Now())
	if err != nil {
		return fmt.Errorf("cannot set the data aside: %w", err)
	}

	_, err = fmt.Fprintf(proc.stdout, "The data is now in %s, with its key and its backups. Nothing was deleted.\n"+
		"Start hadir again, and open the link to its setup. With the package:\n\n"+
		"    sudo systemctl restart hadir\n    sudo hadir setup-link\n", path)
	return err
}

// check refuses a directory that contains no node or whose node is running. Without Force, it also refuses the
// directory of a cluster member.
func (c *setAsideCmd) check(dir string) error {
	empty, err := choices.NeedsSetup(dir)
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("only the owner of %s may change it: run sudo hadir set-aside", dir)
	} else if err != nil {
		return err
	}
	// A node is retired once it has learned that it may never rejoin, for example after its removal.
	retired := errors.Is(datadir.CheckRetired(dir), datadir.ErrRetired)
	if empty && !retired {
		return fmt.Errorf("%s has no data of a node: start hadir, and run hadir setup-link", dir)
	}

	// Other errors do not matter: damaged files are a reason to set them aside.
	if _, err := store.InspectNode(filepath.Join(dir, datadir.Node)); errors.Is(err, store.ErrLocked) {
		return fmt.Errorf("a node runs on %s: stop it first, with the package by sudo systemctl stop hadir", dir)
	}
	if !retired && !c.Force {
		return &serve.UsageError{Text: fmt.Sprintf("the node in %s does not know of a removal, and may have the "+
			"school's only data or queued check-ins: add --force to set it aside anyway", dir)}
	}
	return nil
}

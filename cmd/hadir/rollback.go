package main

import (
	"fmt"

	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/node/serve"
)

// rollbackCmd checks that the previous release can run on the data of a stopped node, so that an operator can undo an
// upgrade without a backup.
type rollbackCmd struct {
	Dir string `arg:"" help:"Data directory of the stopped node."`
	To  string `required:"" help:"Version to roll back to: the previous release." placeholder:"VERSION"`
}

// Run implements the command.
func (c *rollbackCmd) Run(proc *process) error {
	to := release.Previous()
	if c.To != to.Version {
		return &serve.UsageError{Text: fmt.Sprintf("cannot roll back to %q, only to the previous release: "+
			"use --to %s, or restore a backup from before the upgrade with the older binary", c.To, to.Version)}
	}

	ctx, _ := proc.untilSignal()
	formats := offline.Formats{Schema: uint64(to.Schema), Level: to.Level}
	if err := offline.CheckRollback(ctx, c.Dir, formats); err != nil {
		return err
	}
	_, err := fmt.Fprintf(proc.stdout, "%s is ready for hadir %s: install that version and start the node\n",
		c.Dir, c.To)
	return err
}

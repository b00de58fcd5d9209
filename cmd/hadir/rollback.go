package main

import (
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/node/serve"
)

// rollbackCmd prepares the data of a stopped node for an older release, so that an operator can undo an upgrade without
// a backup.
type rollbackCmd struct {
	Dir string `arg:"" help:"Data directory of the stopped node."`
	To  string `required:"" help:"Version to roll back to, such as 0.7.0." placeholder:"VERSION"`
}

// Run implements the command.
func (c *rollbackCmd) Run(proc *process) error {
	formats, err := formatsOf(c.To)
	if err != nil {
		return err
	}
	log, err := logs.New(proc.stderr, logs.Text, "warn")
	if err != nil {
		return err
	}

	ctx, _ := proc.untilSignal()
	done, err := offline.Rollback(ctx, offline.Config{DataDir: c.Dir, Clock: clock.System{}, Log: log}, formats)
	if err != nil {
		return err
	}
	if done.MovedLog {
		fmt.Fprintf(proc.stdout, "moved the log to %s\n", datadir.Log)
	}
	if done.DeletedState {
		fmt.Fprintf(proc.stdout, "deleted %s: the next start rebuilds it from the snapshot and the log\n", datadir.State)
	}
	_, err = fmt.Fprintf(proc.stdout, "%s is ready for hadir %s: install that version and start the node\n",
		c.Dir, c.To)
	return err
}

// formatsOf returns the data formats that a release can read.
func formatsOf(version string) (offline.Formats, error) {
	var known []string
	for _, r := range release.Earlier() {
		if r.Version == version {
			return offline.Formats{Schema: uint64(r.Schema), Level: r.Level, Segments: r.Log == datadir.Segments}, nil
		}
		known = append(known, r.Version)
	}
	text := fmt.Sprintf("--to %q is not a release: choose one of %s", version, strings.Join(known, ", "))
	return offline.Formats{}, &serve.UsageError{Text: text}
}

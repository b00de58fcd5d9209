package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/ui"
)

// buildUICmd builds the JavaScript that a binary from go install lacks.
type buildUICmd struct{}

// Run implements the command.
func (buildUICmd) Run(proc *process) error {
	if ui.HasScripts() {
		_, err := fmt.Fprintln(proc.stdout, "The JavaScript is already built.")
		return err
	}

	ctx, _ := proc.untilSignal()
	err := ui.BuildScripts(ctx, proc.stderr)
	if errors.Is(err, context.Canceled) {
		return errors.New("the build was interrupted: run hadir build-ui again")
	}
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(proc.stdout, "The JavaScript is built. If hadir is running, restart it.")
	return err
}

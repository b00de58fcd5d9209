package main

import (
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
	if err := ui.BuildScripts(ctx, proc.stderr); err != nil {
		return err
	}
	_, err := fmt.Fprintln(proc.stdout, "The JavaScript is built. If hadir is running, restart it.")
	return err
}

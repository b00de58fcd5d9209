package main

import (
	"context"
	"os"
	"slices"

	"github.com/alecthomas/kong"

	"hadir/cmd/hadir/internal/demo"
	"hadir/cmd/hadir/internal/serve"
)

// serveCmd runs one node.
type serveCmd struct {
	serve.Options
}

// AfterApply implements kong's hook.
func (c *serveCmd) AfterApply(parsed *kong.Context) error { //nolint:unparam // kong needs the result
	c.TimeZoneGiven = os.Getenv("HADIR_TIME_ZONE") != "" ||
		slices.ContainsFunc(parsed.Path, func(p *kong.Path) bool { return p.Flag != nil && p.Flag.Name == "time-zone" })
	return nil
}

// Run implements the command.
func (c *serveCmd) Run(proc *process) error {
	p := serve.Process{
		Version: build().Version(), Stderr: proc.stderr, Signals: proc.signals, Exit: proc.exit,
		Faults: os.Getenv(demo.FaultsEnv),
	}
	// A nil *Parent in the interface would not equal nil.
	if parent := demo.FindParent(os.Getenv); parent != nil {
		p.Demo = parent
	}
	return serve.Run(context.Background(), c.Options, p)
}

package main

import (
	"context"
	"io"
	"os"
	"slices"

	"github.com/alecthomas/kong"

	"github.com/hadir-school/hadir/demo"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/node/serve"
)

// serveCmd runs one node.
type serveCmd struct {
	serve.Options
}

// AfterApply is called by kong, the command-line parser. It records which flags the user has set, so that the node can
// distinguish them from defaults.
func (c *serveCmd) AfterApply(parsed *kong.Context) error { //nolint:unparam // kong needs the result
	c.Given = givenFlags(parsed)
	c.TimeZoneGiven = slices.Contains(c.Given, "time-zone")
	return nil
}

// givenFlags returns the names of the flags that the command line or a variable has set.
func givenFlags(parsed *kong.Context) (names []string) {
	for _, flag := range parsed.Flags() {
		if slices.ContainsFunc(parsed.Path, func(p *kong.Path) bool { return p.Flag == flag }) ||
			slices.ContainsFunc(flag.Envs, func(name string) bool { return os.Getenv(name) != "" }) {
			names = append(names, flag.Name)
		}
	}
	return names
}

// isServiceLog reports whether the output is kept in the log of systemd or of a container, which others may read. It
// checks for a terminal first, because a terminal on a desktop also inherits the variables of systemd.
func isServiceLog(out io.Writer) bool {
	if logs.IsTerminal(out) {
		return false
	}
	return os.Getenv("JOURNAL_STREAM") != "" || os.Getenv("INVOCATION_ID") != "" || os.Getpid() == 1
}

// Run implements the command.
func (c *serveCmd) Run(proc *process) error {
	p := serve.Process{
		Version: build().Version(), Stderr: proc.stderr, Signals: proc.signals, Exit: proc.exit,
		Guard: proc.guard, Faults: os.Getenv(demo.FaultsEnv), SourceDate: sourceDate(),
		MayAddProcessors: os.Getenv("GOMAXPROCS") == "", // An operator sets it as a limit.
	}
	// The node prints its secret setup link to Terminal, so a log that others may read must not get it.
	if !isServiceLog(proc.stdout) {
		p.Terminal = proc.stdout
	}
	// The parent is the "hadir demo" process that has started this node, if there is one. A nil *Parent in the
	// interface would not equal nil.
	if parent := demo.FindParent(os.Getenv); parent != nil {
		p.Demo = parent
	}
	return serve.Run(context.Background(), c.Options, p)
}

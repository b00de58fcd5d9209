package main

import (
	"errors"

	"github.com/alecthomas/kong"
)

// fileWriter is a command that creates files.
//
// A node usually runs as the user who owns its data directory. If a command runs with sudo, its new files belong to
// root, and the node cannot open them. [runCommand] therefore gives them to the directory's owner when the command
// ends. That is too late for hadir join and hadir set-aside, whose files a running service may read at once. They call
// [actAsOwner] before they write.
type fileWriter interface {
	// target returns the file or the directory that the command writes.
	target() string
}

func (c *serveCmd) target() string   { return c.DataDir }
func (c *recoverCmd) target() string { return c.Dir }
func (c *backupCmd) target() string  { return c.File }
func (c *keygenCmd) target() string  { return c.File }
func (c *devCertCmd) target() string { return c.Dir }

// runCommand runs the selected command, and then gives its files to the owner of the data directory. A command that
// fails or halts may have written files, too.
func runCommand(parsed *kong.Context, proc *process) error {
	command, writes := parsed.Selected().Target.Addr().Interface().(fileWriter)
	if !writes {
		return parsed.Run(proc)
	}

	// A node that halts calls exit and never returns here, so exit must change the owner, too.
	wrapped := *proc
	wrapped.exit = func(code int) {
		if err := giveToOwner(command.target()); err != nil {
			code = max(code, report(proc, err))
		}
		proc.exit(code)
	}
	err := parsed.Run(&wrapped)
	return errors.Join(err, giveToOwner(command.target()))
}

//go:build unix

package main

import "github.com/hadir-school/hadir/node/serve"

var errOnlyWindows = &serve.UsageError{Text: "this command is for Windows: use hadir serve, or the package"}

// start runs the command line of the process and returns the exit code.
func start(args []string, proc *process) int { return run(args, proc) }

// Run implements the command.
func (openCmd) Run() error { return errOnlyWindows }

// Run implements all commands of the service.
func (serviceCmd) Run() error { return errOnlyWindows }

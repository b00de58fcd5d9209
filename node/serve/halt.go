package serve

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hadir-school/hadir/cluster/datadir"
)

// A node that can no longer trust its disk or its state halts: it prints the reason and exits at once, without a
// graceful shutdown. This file implements that, and chooses the process's exit code.

// haltTimeout bounds the write of the last line, because standard error may be a pipe that is never
// read.
const haltTimeout = 200 * time.Millisecond

// Exit codes.
const (
	ExitFailed = 1
	ExitUsage  = 2
	// ExitRetired means that every restart will fail until a person acts, so service managers
	// should not restart the node.
	ExitRetired = 3
)

// ExitCode returns the exit code for an error.
func ExitCode(err error) int {
	if _, usage := errors.AsType[*UsageError](err); usage || errors.Is(err, datadir.ErrOtherName) {
		return ExitUsage
	}
	if errors.Is(err, datadir.ErrRetired) {
		return ExitRetired
	}
	return ExitFailed
}

// newHalt returns a function that prints one line, and ends the process with the exit code for its reason. That
// function returns only in tests, in which exit returns.
func newHalt(stderr io.Writer, exit func(code int)) func(reason error) {
	return func(reason error) {
		printed := make(chan struct{})
		go func() {
			defer close(printed)
			fmt.Fprintln(stderr, "hadir: halted:", Explain(reason))
		}()
		select {
		case <-printed:
		case <-time.After(haltTimeout):
		}
		exit(ExitCode(reason))
	}
}

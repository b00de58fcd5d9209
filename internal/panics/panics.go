// Package panics turns a panic in an optional part of a node, such as a webhook, into an error of that part. All nodes
// use the same targets, so one response that causes a panic would otherwise crash the whole cluster.
//
// Never use this package in the state machine. A node that continued after a partly applied command would diverge
// from the other nodes.
package panics

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
)

// ErrPanicked is wrapped by the error that replaces a panic.
var ErrPanicked = errors.New("panicked")

// Catch calls f and returns its error. If f panics, Catch returns the error of [Report]. It cannot cover the goroutines
// that f starts.
func Catch(log *slog.Logger, part string, f func() error) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = Report(log, part, reason)
		}
	}()
	return f()
}

// Report logs a recovered panic with its stack, and returns an error such as "webhook panicked: reason". Call it from
// the deferred function that has recovered, because the stack is lost afterwards.
func Report(log *slog.Logger, part string, reason any) error {
	log.Error("panic in "+part, "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
	return fmt.Errorf("%s %w: %v", part, ErrPanicked, reason)
}

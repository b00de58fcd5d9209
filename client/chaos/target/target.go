// Package target injects faults into the nodes of a running hadir demo, or into the containers of a Compose project.
// Each such node or container is called a part.
//
// # Invariants
//
//   - A [Target] affects only the parts that were running when it was created. It addresses them by the names or ids
//     that they had at that time.
//   - [Target.End] undoes the faults of one part, and [Target.Heal] undoes the faults of all parts, including faults
//     whose injection failed halfway. Heal is idempotent, and may be called at any time.
package target

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/chaos/plan"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/internal/clock"
)

// Node is a node of the cluster and its own address.
type Node struct {
	ID  string `json:"id"`
	URL string `json:"url"`
}

// driver changes the state of a part, given by name. Each method returns after the change, and
// returns nil if the part is in that state already.
type driver interface {
	kill(ctx context.Context, part string) error
	stop(ctx context.Context, part string) error
	pause(ctx context.Context, part string) error
	disconnect(ctx context.Context, part string) error
	// restore makes the part run, connected to its networks, from any state.
	restore(ctx context.Context, part string) error
	// unexpectedExits describes each process that ended unexpectedly since the target was
	// created.
	unexpectedExits(ctx context.Context) ([]string, error)
}

// Target is a cluster into which faults can be injected. Its methods may be called concurrently
// for different parts.
type Target struct {
	Name      string
	Front     string // URL of the load balancer
	Nodes     []Node
	NodeKinds []plan.Kind
	Services  map[string][]plan.Kind // kinds of faults, by service

	// Replace waits until a node's process has ended, empties its data directory and starts the node again. Only the
	// target of a demo has it; otherwise it is nil.
	Replace func(ctx context.Context, node string) error

	driver driver
	faults map[string]string // files from which nodes read their faults, by node

	mu   sync.Mutex
	slow map[string]func() error // ends the slowdown of a part
}

// ErrUnknown means that the target has no such part, or does not support that kind of fault for
// it.
var ErrUnknown = errors.New("fault not supported by the target")

// Only limits the faults of nodes to the given kinds, if there are any.
func (t *Target) Only(kinds []plan.Kind) error {
	for _, k := range kinds {
		if !slices.Contains(t.NodeKinds, k) {
			return fmt.Errorf("%w: %s: choose from %v", ErrUnknown, k, t.NodeKinds)
		}
	}
	if len(kinds) > 0 {
		t.NodeKinds = kinds
	}
	return nil
}

// Begin injects a fault into a part.
func (t *Target) Begin(ctx context.Context, part string, kind plan.Kind) error {
	if !slices.Contains(t.kinds(part), kind) {
		return fmt.Errorf("%w: %s %s", ErrUnknown, kind, part)
	}
	switch kind {
	case plan.Kill:
		return t.driver.kill(ctx, part)
	case plan.Pause:
		return t.driver.pause(ctx, part)
	case plan.Stop:
		return t.driver.stop(ctx, part)
	case plan.Restart:
		// The part must run again even if it did not stop cleanly.
		return errors.Join(t.driver.stop(ctx, part), t.driver.restore(ctx, part))
	case plan.Cut:
		return t.driver.disconnect(ctx, part)
	case plan.Slow:
		return t.beginSlow(part)
	}
	return faults.Save(t.faults[part], nodeFaults[kind])
}

// nodeFaults are the faults that a node injects into itself.
var nodeFaults = map[plan.Kind]faults.State{
	plan.Firewall: {Firewall: true},
	plan.Mute:     {Mute: true},
	plan.Remove:   {Mute: true}, // package chaos removes the node
	plan.Lossy:    {Lossy: true},
	plan.SlowDisk: {WriteMillis: 300},
	plan.FullDisk: {DiskFull: true},
	plan.Ahead:    {ClockSeconds: 7 * 3600},
	plan.Behind:   {ClockSeconds: -7 * 3600},
	plan.Early:    {ClockSeconds: 3},
	plan.Late:     {ClockSeconds: -3},
}

// End undoes all faults of a part.
func (t *Target) End(ctx context.Context, part string) error {
	if t.kinds(part) == nil {
		return fmt.Errorf("%w: %s", ErrUnknown, part)
	}
	var err error
	if file := t.faults[part]; file != "" {
		err = faults.Save(file, faults.State{})
	}
	return errors.Join(err, t.endSlow(part), t.driver.restore(ctx, part))
}

// UnexpectedExits describes each process that ended unexpectedly since the target was created.
func (t *Target) UnexpectedExits(ctx context.Context) ([]string, error) {
	return t.driver.unexpectedExits(ctx)
}

// Heal undoes all faults of all parts.
func (t *Target) Heal(ctx context.Context) error {
	parts := slices.Sorted(maps.Keys(t.Services))
	for _, n := range t.Nodes {
		parts = append(parts, n.ID)
	}
	errs := make([]error, len(parts))
	var wg sync.WaitGroup
	for i, part := range parts {
		wg.Go(func() {
			if err := t.End(ctx, part); err != nil {
				errs[i] = fmt.Errorf("%s: %w", part, err)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// kinds returns the kinds of faults that a part supports.
func (t *Target) kinds(part string) []plan.Kind {
	for _, n := range t.Nodes {
		if n.ID == part {
			return t.NodeKinds
		}
	}
	return t.Services[part]
}

// A slow part alternates between these two states.
const (
	slowPaused  = 300 * time.Millisecond
	slowRunning = 200 * time.Millisecond
)

// beginSlow pauses and resumes a part in turn, until endSlow.
func (t *Target) beginSlow(part string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.slow[part] != nil {
		return nil
	}
	ctx, end := context.WithCancel(context.Background())
	done := make(chan error, 1)
	if t.slow == nil {
		t.slow = map[string]func() error{}
	}
	t.slow[part] = func() error {
		end()
		return <-done
	}
	go func() {
		var err error
		for ctx.Err() == nil && err == nil {
			// The part must not stay paused, so each step ends even after ctx has.
			step, cancel := context.WithTimeout(context.WithoutCancel(ctx), stepTimeout)
			err = t.driver.pause(step, part)
			_ = clock.Sleep(ctx, clock.System{}, slowPaused, nil)
			err = errors.Join(err, t.driver.restore(step, part))
			cancel()
			_ = clock.Sleep(ctx, clock.System{}, slowRunning, nil) // the loop checks ctx
		}
		done <- err
	}()
	return nil
}

const stepTimeout = 20 * time.Second

func (t *Target) endSlow(part string) error {
	t.mu.Lock()
	end := t.slow[part]
	delete(t.slow, part)
	t.mu.Unlock()
	if end == nil {
		return nil
	}
	return end()
}

package chaos

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/chaos/plan"
	"github.com/hadir-school/hadir/client/chaos/report"
	"github.com/hadir-school/hadir/internal/clock"
)

// injector injects and undoes faults. A part is the name of a node or of a service, such as Redis. *target.Target
// implements injector.
type injector interface {
	Begin(ctx context.Context, part string, kind plan.Kind) error
	End(ctx context.Context, part string) error
}

// faults injects the faults of a plan into a cluster under load, and records what happened. A plan is a list of
// episodes: groups of faults that overlap in time, such as killing two nodes.
type faults struct {
	target injector
	nodes  []string
	leader func() string // "" while there is no leader
	began  time.Time
	// progress waits until the other nodes have decided a check-in; see run.awaitDecision.
	progress func(faulty string, since time.Time) error

	mu     sync.Mutex
	active []string // descriptions of the faults in effect
	done   []report.Fault
}

const (
	beginTimeout = 20 * time.Second
	endTimeout   = 45 * time.Second
	minDuration  = time.Second // a fault lasts this long even if injecting it was slow

	noTime = "not injected: no time left"
)

// run runs the episodes one after the other. An episode that takes longer than planned delays
// the next one, so that the cluster always has time to recover. Faults that have begun are
// undone even if ctx ends.
func (f *faults) run(ctx context.Context, episodes []plan.Episode) {
	recovered := time.Duration(0) // when the previous episode ended, counted from the beginning of the load
	for _, e := range episodes {
		start := e.At()
		if recovered > 0 {
			start = max(start, recovered+plan.RecoveryTime)
		}
		late := start - e.At()
		if !f.waitUntil(ctx, start) {
			for _, x := range e.Faults {
				f.record(report.Fault{Episode: e.Name, Kind: x.Kind, Role: x.Part, Error: noTime})
			}
			continue
		}
		partOf := f.assignRoles()
		var wg sync.WaitGroup
		for _, x := range e.Faults {
			wg.Go(func() { f.inject(ctx, e.Name, x, partOf(x.Part), late) })
		}
		wg.Wait()
		recovered = time.Since(f.began)
	}
}

// assignRoles returns a function that maps a role of the plan, such as "leader" or "follower-1", to the node that has
// this role at the time of the call. The function returns the name of a service unchanged.
func (f *faults) assignRoles() func(role string) string {
	nodes := slices.Clone(f.nodes)
	if i := slices.Index(nodes, f.leader()); i > 0 {
		nodes[0], nodes[i] = nodes[i], nodes[0]
	}
	return func(role string) string {
		if role == plan.Leader {
			return nodes[0]
		}
		if n := plan.FollowerNumber(role); n > 0 && n < len(nodes) {
			return nodes[n]
		}
		return role
	}
}

// inject injects one fault into part, waits for its planned end, and undoes it. late is how far the episode is behind
// its plan.
func (f *faults) inject(ctx context.Context, episode string, x plan.Fault, part string, late time.Duration) {
	done := report.Fault{Episode: episode, Kind: x.Kind, Role: x.Part, Part: part}
	if !f.waitUntil(ctx, x.At+late) {
		done.Error = noTime
		f.record(done)
		return
	}
	text := fmt.Sprintf("%s %s", x.Kind, part)
	if x.Part != part {
		text += " (" + x.Part + ")"
	}
	if x.Stays {
		text += " stays"
	}
	f.setActive(text)
	begin, cancel := context.WithTimeout(context.WithoutCancel(ctx), beginTimeout)
	done.BeganMS = time.Since(f.began).Milliseconds()
	err := f.target.Begin(begin, part, x.Kind)
	cancel()
	f.waitUntil(ctx, max(x.End()+late, time.Since(f.began)+minDuration))
	// Keep the fault in place until the other nodes have decided a check-in.
	if x.Stays && err == nil {
		// A node needs a moment to notice some faults, so only the latest check-ins count.
		done.Stayed = true
		done.Stalled = f.progress(part, time.Now().Add(-minDuration/2)) != nil
	}
	// Undo the fault, even if injecting it has failed.
	end, cancel := context.WithTimeout(context.WithoutCancel(ctx), endTimeout)
	defer cancel()
	if err2 := f.target.End(end, part); err == nil {
		err = err2
	}
	done.EndedMS = time.Since(f.began).Milliseconds()
	if err != nil {
		done.Error = err.Error()
	}
	f.clearActive(text)
	f.record(done)
}

// waitUntil waits for a time since the load began. It returns false if ctx ends first.
func (f *faults) waitUntil(ctx context.Context, at time.Duration) bool {
	return clock.Sleep(ctx, clock.System{}, time.Until(f.began.Add(at)), nil) == nil
}

func (f *faults) record(x report.Fault) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.done = append(f.done, x)
	slices.SortStableFunc(f.done, func(a, b report.Fault) int { return cmp.Compare(a.BeganMS, b.BeganMS) })
}

func (f *faults) setActive(text string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.active = append(f.active, text)
}

func (f *faults) clearActive(text string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if i := slices.Index(f.active, text); i >= 0 {
		f.active = slices.Delete(f.active, i, i+1)
	}
}

// now describes the faults that are active.
func (f *faults) now() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return strings.Join(f.active, ", ")
}

// failed describes the faults that could not be injected, or not be undone in time.
func (f *faults) failed() (faults []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, x := range f.done {
		if x.Error != "" {
			faults = append(faults, fmt.Sprintf("%s %s: %s", x.Kind, cmp.Or(x.Part, x.Role), x.Error))
		}
	}
	return faults
}

// stalls returns how many faults were kept in place until the majority had decided a check-in; see plan.Fault.Stays. It
// also describes each of these faults during which the majority decided nothing.
func (f *faults) stalls() (stayed int, faults []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, x := range f.done {
		if x.Stayed {
			stayed++
		}
		if x.Stalled {
			faults = append(faults, fmt.Sprintf("the majority decided nothing for %s during %s %s, until %.0f s",
				maxStall, x.Kind, x.Part, float64(x.EndedMS)/1000))
		}
	}
	return stayed, faults
}

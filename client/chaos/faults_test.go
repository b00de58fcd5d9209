package chaos

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/chaos/plan"
	"github.com/hadir-school/hadir/client/chaos/report"
)

// fakeTarget records the faults that are injected into it.
type fakeTarget struct {
	mu       sync.Mutex
	active   map[string]bool // by part
	max      int             // number of parts that were active at once
	injected []string
	fails    string // part whose faults cannot be injected
}

func (b *fakeTarget) Begin(_ context.Context, part string, kind plan.Kind) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if part == b.fails {
		return errors.New("cannot inject")
	}
	b.active[part] = true
	b.max = max(b.max, len(b.active))
	b.injected = append(b.injected, string(kind)+" "+part)
	return nil
}

func (b *fakeTarget) End(_ context.Context, part string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.active, part)
	return nil
}

func newTestFaults(b *fakeTarget) *faults {
	return &faults{target: b, nodes: []string{"n1", "n2", "n3"}, leader: func() string { return "n3" }, began: time.Now()}
}

func episodes() []plan.Episode {
	return []plan.Episode{{Name: plan.NoQuorum, Faults: []plan.Fault{
		{Part: plan.Leader, Kind: plan.Kill, At: time.Millisecond, For: time.Millisecond},
		{Part: plan.Follower(1), Kind: plan.Pause, At: time.Millisecond, For: time.Millisecond},
		{Part: "redis", Kind: plan.Stop, At: time.Millisecond, For: time.Millisecond},
	}}}
}

// TestFaultsFollowRoles checks that faults go to the nodes that have the roles when the episode
// begins, that they overlap, and that all are undone.
func TestFaultsFollowRoles(t *testing.T) {
	b := &fakeTarget{active: map[string]bool{}}
	f := newTestFaults(b)
	f.run(t.Context(), episodes())
	slices.Sort(b.injected)
	if want := []string{"kill n3", "pause n2", "stop redis"}; !slices.Equal(b.injected, want) {
		t.Errorf("injected %v, want %v", b.injected, want)
	}
	if b.max != 3 || len(b.active) > 0 || f.now() != "" || len(f.failed()) > 0 || len(f.done) != 3 {
		t.Errorf("%d at once, still active %v, %q, failed %v, done %+v", b.max, b.active, f.now(), f.failed(), f.done)
	}
	for _, x := range f.done {
		if x.EndedMS-x.BeganMS < minDuration.Milliseconds() {
			t.Errorf("too short: %+v", x)
		}
	}
}

func TestFailedFaultsAreReported(t *testing.T) {
	b := &fakeTarget{active: map[string]bool{}, fails: "redis"}
	f := newTestFaults(b)
	f.run(t.Context(), episodes())
	if got := strings.Join(f.failed(), "\n"); got != "stop redis: cannot inject" || len(b.active) > 0 {
		t.Errorf("%q, still active: %v", got, b.active)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	f = newTestFaults(&fakeTarget{active: map[string]bool{}})
	f.run(ctx, episodes())
	if got := f.failed(); len(got) != 3 || !strings.Contains(got[0], noTime) {
		t.Errorf("%v", got)
	}
}

func TestInterruptedFaultsAreUndone(t *testing.T) {
	b := &fakeTarget{active: map[string]bool{}}
	f := newTestFaults(b)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		f.run(ctx, []plan.Episode{{Name: plan.OneNode, Faults: []plan.Fault{{Part: plan.Leader, Kind: plan.Kill, For: time.Hour}}}})
	}()
	for {
		b.mu.Lock()
		n := len(b.active)
		b.mu.Unlock()
		if n == 1 {
			break
		}
	}
	cancel()
	<-done
	if len(b.active) > 0 {
		t.Errorf("still active: %v", b.active)
	}
}

func TestFaultStaysUntilTheMajorityDecides(t *testing.T) {
	t.Parallel()
	for stalls, result := range []error{nil, context.DeadlineExceeded} {
		b := &fakeTarget{active: map[string]bool{}}
		f := newTestFaults(b)
		f.progress = func(faulty string, _ time.Time) error {
			if faulty != "n3" || !b.active["n3"] {
				t.Error("the fault was undone before the majority had decided")
			}
			return result
		}
		f.run(t.Context(), []plan.Episode{{Faults: []plan.Fault{{Part: plan.Leader, Kind: plan.Kill, Stays: true}}}})
		if stayed, faults := f.stalls(); stayed != 1 || len(faults) != stalls || len(b.active) > 0 {
			t.Errorf("%v: %d stayed, faults %q, still active: %v", result, stayed, faults, b.active)
		}
	}
}

func TestPeopleNeeded(t *testing.T) {
	for _, tc := range []struct {
		rate     int
		duration time.Duration
		want     int
	}{{20, 30 * time.Second, 421}, {1000, time.Hour, maxPeople}} {
		if got := peopleNeeded(tc.rate, tc.duration); got != tc.want {
			t.Errorf("%d/s for %s: %d, want %d", tc.rate, tc.duration, got, tc.want)
		}
	}
}

func TestPausesCountOnlyWithAMajority(t *testing.T) {
	all, one := []string{"a", "b", "c"}, []string{"a"}
	second := func(up []string, decided int) report.Second { return report.Second{Up: up, Decided: decided, Open: 5} }
	for name, tc := range map[string]struct {
		repeat  []report.Second
		times   int
		longest time.Duration
		long    int
	}{
		"a majority decides nothing":    {[]report.Second{second(all, 0)}, 16, 16 * time.Second, 1},
		"not for too long":              {[]report.Second{second(all, 0)}, 15, 15 * time.Second, 0},
		"no majority responds":          {[]report.Second{second(one, 0)}, 30, 0, 0},
		"no check-in waits":             {[]report.Second{{Up: all}}, 30, 0, 0},
		"a decision every third second": {[]report.Second{second(all, 0), second(all, 0), second(all, 1)}, 10, 2 * time.Second, 0},
	} {
		timeline := slices.Concat([]report.Second{second(all, 1)}, slices.Repeat(tc.repeat, tc.times))
		for i := range timeline {
			timeline[i].AtMS = int64(i+1) * 1000
		}
		if longest, long := pauses(timeline, 3); longest != tc.longest || len(long) != tc.long {
			t.Errorf("%s: %s, %v", name, longest, long)
		}
	}
}

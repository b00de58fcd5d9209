package plan

import (
	"reflect"
	"slices"
	"testing"
	"time"
)

func compose(seed uint64, d time.Duration) Options {
	return Options{
		Seed: seed, Duration: d, Nodes: 3, NodeKinds: []Kind{Kill, Pause, Stop, Restart, Cut, Slow, Ahead, SlowDisk},
		Services: map[string][]Kind{"redis": {Kill, Pause, Stop}, "mysql": {Kill, Stop}, "nginx": {Kill}},
	}
}

func mustMake(t *testing.T, o Options) []Episode {
	t.Helper()
	p, err := Make(o)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestSameSeedMakesSamePlan(t *testing.T) {
	different := 0
	for seed := range uint64(50) {
		o := compose(seed, time.Minute)
		a, b := mustMake(t, o), mustMake(t, o)
		if !reflect.DeepEqual(a, b) {
			t.Fatalf("seed %d makes two plans:\n%v\n%v", seed, a, b)
		}
		o.Seed++
		if !reflect.DeepEqual(a, mustMake(t, o)) {
			different++
		}
	}
	if different < 49 {
		t.Errorf("of 50 seeds only %d differ from the next one", different)
	}
}

// TestEveryPlanLeavesTimeToRecover also checks that no part has two faults at once and that the
// target supports every fault.
func TestEveryPlanLeavesTimeToRecover(t *testing.T) {
	for seed := range uint64(300) {
		for _, o := range []Options{
			compose(seed, 3*time.Minute), compose(seed, Shortest), compose(seed, 20*time.Second),
			{Seed: seed, Duration: time.Minute, Nodes: 1, NodeKinds: []Kind{Kill}},
			{Seed: seed, Duration: time.Minute, Nodes: 5, NodeKinds: []Kind{Pause, Restart}},
			{Seed: seed, Duration: time.Minute, Nodes: 3, NodeKinds: []Kind{Kill, Remove}, Exports: true},
		} {
			recovered := time.Duration(0)
			for _, e := range mustMake(t, o) {
				if len(e.Faults) == 0 || e.At() < recovered || e.At() < Warmup {
					t.Fatalf("seed %d: %s begins at %s, before %s: %+v", seed, e.Name, e.At(), recovered, e)
				}
				parts := map[string]bool{}
				for _, f := range e.Faults {
					recovered = max(recovered, f.End()+RecoveryTime)
					maxFault := Slot - RecoveryTime
					if e.Name == SlowFollowers || e.Name == NodeRemoved || e.Name == Minority {
						maxFault += (longSlots - 1) * Slot
					}
					if f.For < minFault || f.For > maxFault || parts[f.Part] {
						t.Fatalf("seed %d: %s: %+v", seed, e.Name, e)
					}
					parts[f.Part] = true
					alone := o.Nodes > 2 && (e.Name == OneNode || e.Name == Minority)
					if f.Stays != alone || e.Name != Minority && f.End() > o.Duration-Tail {
						t.Fatalf("seed %d: %s of %d nodes: %+v", seed, e.Name, o.Nodes, f)
					}
					supported := o.NodeKinds
					if f.Part != Leader && FollowerNumber(f.Part) == 0 {
						supported = o.Services[f.Part]
					}
					if f.Part == Exports && o.Exports {
						supported = []Kind{Reset}
					}
					if !slices.Contains(supported, f.Kind) || FollowerNumber(f.Part) >= o.Nodes {
						t.Fatalf("seed %d: %s is not supported by %d nodes and %v", seed, f, o.Nodes, o.Services)
					}
				}
			}
			if recovered > o.Duration {
				t.Fatalf("seed %d: recovered only at %s of %s", seed, recovered, o.Duration)
			}
		}
	}
}

// TestLongPlansHaveEveryFault also checks that short plans have the most important episodes.
func TestLongPlansHaveEveryFault(t *testing.T) {
	for seed := range uint64(100) {
		short := mustMake(t, compose(seed, 20*time.Second))
		for i, e := range short {
			if e.Name != NoQuorum && e.Name != AllNodes && (e.Name != Minority || i != 2) {
				t.Errorf("seed %d, 20 s: %s", seed, e.Name)
			}
		}
		kinds, parts, names := map[Kind]bool{}, map[string]bool{}, map[string]bool{}
		for _, e := range mustMake(t, compose(seed, 4*time.Minute)) {
			names[e.Name] = true
			down := map[string]bool{}
			latest, earliest := time.Duration(0), time.Hour
			for _, f := range e.Faults {
				kinds[f.Kind], parts[f.Part] = true, true
				if (f.Part == Leader || FollowerNumber(f.Part) > 0) && f.Kind.disables() {
					down[f.Part] = true
				}
				latest, earliest = max(latest, f.At), min(earliest, f.End())
			}
			want := map[string]int{NoQuorum: 2, AllNodes: 3, AllPaused: 3}[e.Name]
			if len(down) < want || earliest-latest < minFault {
				t.Errorf("seed %d: %s disables %d nodes together for %s: %+v", seed, e.Name, len(down), earliest-latest, e)
			}
		}
		if len(kinds) != 8 || len(parts) != 6 || len(names) != 8 {
			t.Errorf("seed %d, 4 min: kinds %v, parts %v, episodes %v", seed, kinds, parts, names)
		}
	}
}

func TestImpossiblePlansAreRejected(t *testing.T) {
	for name, o := range map[string]Options{
		"too short": compose(1, Shortest-1), "no node": {Duration: time.Minute, NodeKinds: []Kind{Kill}},
		"no disabling fault": {Duration: time.Minute, Nodes: 3, NodeKinds: []Kind{Restart}},
	} {
		if p, err := Make(o); err == nil {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

func TestFollowerNumber(t *testing.T) {
	for part, want := range map[string]int{Follower(2): 2, Leader: 0, "redis": 0, "follower-x": 0} {
		if got := FollowerNumber(part); got != want {
			t.Errorf("%s: %d, want %d", part, got, want)
		}
	}
}

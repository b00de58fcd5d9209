package cluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

func TestNextVoters(t *testing.T) {
	t.Parallel()
	paired := func(id raft.ServerID, off time.Duration) candidate {
		return candidate{Server: raft.Server{ID: id}, paired: true, clockOff: off}
	}
	a, b, c, wrong := paired("a", 0), paired("b", 0), paired("c", MaxPairClockOff), paired("wrong", -time.Hour)
	joined := candidate{Server: raft.Server{ID: "joined"}, clockOff: time.Hour}
	for _, tt := range []struct {
		name   string
		voters int
		ready  []candidate
		want   string
	}{
		{"no candidate", 2, nil, ""},
		{"a lone second server waits", 1, []candidate{a}, ""},
		{"one grows to three", 1, []candidate{a, b}, "a b"},
		{"one never grows to four", 1, []candidate{a, b, c}, "a b"},
		{"an interrupted pair or a removal is completed", 2, []candidate{a, b}, "a"},
		{"a fourth waits", 3, []candidate{a}, ""},
		{"three grow to five", 3, []candidate{a, c}, "a c"},
		{"four grow to five", 4, []candidate{a}, "a"},
		{"--join waits for no other", 1, []candidate{joined}, "joined"},
		{"--join goes first", 1, []candidate{a, b, joined}, "joined"},
		{"a wrong clock makes no pair", 1, []candidate{wrong, a}, ""},
		{"a wrong clock is passed over", 1, []candidate{wrong, a, b}, "a b"},
		{"one wrong clock cannot outvote two", 2, []candidate{wrong}, "wrong"},
	} {
		var got []string
		for _, next := range nextVoters(tt.voters, tt.ready) {
			got = append(got, string(next.ID))
		}
		if !slices.Equal(got, strings.Fields(tt.want)) {
			t.Errorf("%s: promoted %v, want %q", tt.name, got, tt.want)
		}
	}
}

// awaitSpare waits until a server has been stable for longer than a promotion takes, and checks that it has no vote.
func (g *group) awaitSpare(i int) {
	g.t.Helper()
	g.await("the server is stable", func() bool {
		pilot := g.nodes[g.leader()].leader.pilot.Load()
		if pilot == nil || pilot.GetState() == nil {
			return false
		}
		s := pilot.GetState().Servers[raft.ServerID(g.nodes[i].self)]
		return s != nil && s.Health.IsStable(time.Now(), g.configs[i].Stabilization+2*pilotEvery)
	})
	if votes := g.votes(g.leader()); votes[g.configs[i].Name] {
		g.t.Fatalf("%s has a vote: %v", g.configs[i].Name, votes)
	}
}

func TestPairedServersKeepTheVotersOdd(t *testing.T) {
	t.Parallel()
	const ahead = 20 * time.Second
	g := newGroup(t, 4, oneFounder, func(i int, c *Config) {
		c.Paired = i > 0
		if i == 3 {
			c.Clock = skewedClock{by: ahead}
		}
	})
	g.start(0)
	g.leader()
	g.start(1)
	g.awaitSpare(1)
	r := g.checkIn(1, 1, "k1")
	g.await("the non-voter has a copy", func() bool { return g.nodes[1].Applied() >= r.Index })

	g.start(2)
	g.awaitVoters(0, "n1", "n2", "n3")
	g.start(3)
	g.awaitSpare(3)
	g.await("the status shows the spare and its clock", func() bool {
		nodes := g.nodes[0].Status().Nodes
		return len(nodes) == 4 && !nodes[0].Paired && nodes[3].Paired && nodes[3].ClockAhead.Round(time.Second) == ahead
	})

	// The spare takes the place of a dead voter when that is removed.
	g.stop(2)
	if err := g.nodes[0].Remove(g.ctx(), "n3"); err != nil {
		t.Fatal(err)
	}
	g.awaitVoters(0, "n1", "n2", "n4")
}

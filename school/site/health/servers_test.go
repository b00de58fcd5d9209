package health

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hadir-school/hadir/cluster"
)

func TestBlockedServerIsNamedAndNotCalledDown(t *testing.T) {
	t.Parallel()
	blockTo := func(s *cluster.Status, i int) {
		s.Nodes[i].Reachable, s.Nodes[i].Blocked = false, true
		s.Refusals = append(s.Refusals, cluster.Refusal{Node: s.Nodes[i].Name, Cause: cluster.BlockedTo})
	}
	noLeader := Finding{Key: "no_leader", Level: Stopping}
	// Each case changes the status of n1, which follows n2.
	for name, c := range map[string]struct {
		change func(*cluster.Status)
		want   Status
	}{
		"another follower": {
			func(s *cluster.Status) { blockTo(s, 2) },
			Status{{"blocked", Warning, []any{"n3", "n1"}}},
		},
		"the leader, and the third node is down": {
			func(s *cluster.Status) {
				blockTo(s, 1)
				s.Nodes[2].Reachable = false
			},
			Status{{"no_quorum", Stopping, []any{"n3"}}, {"blocked", Grave, []any{"n2", "n1"}}},
		},
		"the leader of two": {
			func(s *cluster.Status) {
				blockTo(s, 1)
				s.Nodes, s.Fresh.Stale = s.Nodes[:2], true
			},
			Status{noLeader, {"blocked", Grave, []any{"n2", "n1"}}},
		},
		"this node": {
			func(s *cluster.Status) {
				s.Leader, s.Fresh.Stale = "", true
				s.Nodes[0].Blocked, s.Nodes[0].State = true, cluster.Candidate
				s.Refusals = []cluster.Refusal{
					{Node: "n2", Cause: cluster.BlockedFrom}, {Node: "n3", Cause: cluster.BlockedFrom},
				}
			},
			Status{noLeader, {"blocked", Grave, []any{"n1", "n2, n3"}}},
		},
	} {
		s := healthyStatus()
		c.change(&s)
		if diff := cmp.Diff(c.want, ofStatus(s)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// healthyStatus returns the status of n1, which follows n2 in a cluster of three voters.
func healthyStatus() cluster.Status {
	s := cluster.Status{Node: "n1", Leader: "n2", Quorum: 2}
	for _, node := range []string{"n1", "n2", "n3"} {
		s.Nodes = append(s.Nodes, cluster.NodeStatus{Name: node, Voter: true, Reachable: true})
	}
	return s
}

func TestMissingLeaderIsReportedOnceTheStateIsStale(t *testing.T) {
	t.Parallel()
	s := healthyStatus()
	s.Leader = ""
	if v := ofStatus(s); len(v) > 0 {
		t.Errorf("during a change of leader: %v, want no finding", v)
	}

	s.Fresh.Stale = true
	if diff := cmp.Diff(Status{{Key: "no_leader", Level: Stopping}}, ofStatus(s)); diff != "" {
		t.Errorf("with a stale state (-want +got):\n%s", diff)
	}
}

func TestLaggingNodeDoesNotReportAMissingLeader(t *testing.T) {
	t.Parallel()
	s := healthyStatus()
	s.Fresh.Stale, s.Fresh.Lags = true, true
	if diff := cmp.Diff(Status{{Key: "lags", Level: Warning}}, ofStatus(s)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestPostponedPurgeAndStuckNewServerAreReported(t *testing.T) {
	t.Parallel()
	s := healthyStatus()
	s.Nodes[1].PurgeWaits, s.Nodes[2].SnapshotWaits = true, true
	s.Nodes = append(s.Nodes, cluster.NodeStatus{Name: "n4", Reachable: true, Stall: cluster.StallBehind})
	want := Status{
		{"server_out", Warning, []any{"n4"}}, {"disk_low", Warning, []any{"n3"}}, {"purge_waits", Warning, []any{"n2"}},
	}
	if diff := cmp.Diff(want, ofStatus(s)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestServerWithAnotherHistoryIsGraveAndNotCalledDown(t *testing.T) {
	t.Parallel()
	s := healthyStatus()
	s.Nodes[2].Reachable = false
	s.Refusals = []cluster.Refusal{{Node: "n3", Cause: cluster.OtherHistory}}
	if diff := cmp.Diff(Status{{"diverged", Grave, []any{"n1", "n3"}}}, ofStatus(s)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestServerLeftBehindByARecoveryIsNotToldToStartTheOthers(t *testing.T) {
	t.Parallel()
	s := healthyStatus()
	s.Leader, s.Nodes[1].Reachable, s.Nodes[2].Reachable = "", false, false
	s.Refusals = []cluster.Refusal{{Node: "n3", Cause: cluster.OtherEpoch}}
	if diff := cmp.Diff(Status{{"left_behind", Stopping, []any{"n1", "n3"}}}, ofStatus(s)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

package cluster

import (
	"testing"

	"github.com/hashicorp/raft"
)

func TestCandidateDoesNotCreditItsTermToTheFormerLeader(t *testing.T) {
	t.Parallel()
	latest := Election{Term: 2, Leader: "n2"}
	for name, tt := range map[string]struct {
		reported string
		term     uint64
		state    raft.RaftState
		want     string
	}{
		"candidate has begun the next term": {"n2-a", 3, raft.Candidate, ""},
		"candidate knows the winner":        {"n2-a", 2, raft.Candidate, "n2-a"},
		"candidate has lost to another":     {"n3-a", 3, raft.Candidate, "n3-a"},
		"leader was elected again":          {"n2-a", 3, raft.Follower, "n2-a"},
	} {
		if got := leaderOfTerm(tt.reported, tt.term, tt.state, latest); got != tt.want {
			t.Errorf("%s: leader %q, want %q", name, got, tt.want)
		}
	}
}

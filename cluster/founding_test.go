package cluster

import (
	"testing"

	"github.com/hadir-school/hadir/cluster/gossip"
	"github.com/hadir-school/hadir/internal/clock"
)

// seeds is a Gossip that only knows whether its seeds are its own addresses.
type seeds struct {
	Gossip
	areOwn bool
}

func (s seeds) OnlyOwnSeeds() bool { return s.areOwn }

func TestNodeThatJoinsOthersFoundsNoCluster(t *testing.T) {
	t.Parallel()
	self := gossip.Member{Meta: gossip.Meta{ID: "n1-0000000000000001"}, Self: true}
	other := func(nonVoter bool, cluster string) gossip.Member {
		return gossip.Member{Meta: gossip.Meta{ID: "n2-0000000000000002", NonVoter: nonVoter, ClusterID: cluster}}
	}
	for name, c := range map[string]struct {
		members                   []gossip.Member
		ownSeeds, founds, applies bool
	}{
		"alone":                  {members: []gossip.Member{self}},
		"a new replica":          {members: []gossip.Member{self, other(true, "")}},
		"a new voter":            {members: []gossip.Member{self, other(false, "")}},
		"a replica of a cluster": {members: []gossip.Member{self, other(true, "c")}, applies: true},
		"a voter of a cluster":   {members: []gossip.Member{self, other(false, "c")}, applies: true},
		"its own seed":           {members: []gossip.Member{self, other(true, "")}, ownSeeds: true, founds: true},
	} {
		f := founder{Node: &Node{
			cfg: Config{BootstrapExpect: 1, Join: []string{"seed"}}, clock: clock.System{},
			membership: &membership{gossip: seeds{areOwn: c.ownSeeds}},
		}}
		if p := f.plan(c.members); p.agreed != c.founds || (p.foreign != "") != c.applies {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

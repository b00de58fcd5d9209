package cluster

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/gossip"
	"github.com/hadir-school/hadir/cluster/transport"
)

func TestInvalidAdmissionIsRefused(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	n := g.nodes[0]
	g.await("the leader is ready", func() bool { _, ok := n.IsLeader(); return ok })
	for what, c := range map[string]struct {
		id      string
		a       application
		refusal bool
		want    string
	}{
		"a voter without its log": {n.self, application{addr: "127.0.0.1:1", level: attendance.Level}, true, "lost its log"},
		"an old program":          {"n2-0000000000000002", application{addr: "127.0.0.1:1", level: 0}, true, "install a newer one"},
		"a closed port":           {"n2-0000000000000002", application{addr: "127.0.0.1:1", level: attendance.Level}, false, "cannot reach it at 127.0.0.1:1"},
		"another server's port":   {"n2-0000000000000002", application{addr: n.listener.Addr().String(), level: attendance.Level}, false, "cannot reach it"},
	} {
		err := n.change(g.ctx(), func(now configuration) error { return n.admitServer(g.ctx(), now, c.id, c.a) })
		var no *refusal
		if err == nil || errors.As(err, &no) != c.refusal || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", what, err)
		}
	}
	if m := n.mustConfiguration(t); len(m.servers) != 1 {
		t.Errorf("members are %+v", m.servers)
	}
}

func TestMembersChangeOneAtATime(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	n := g.nodes[0]
	g.await("the leader is ready", func() bool { _, ok := n.IsLeader(); return ok })
	unlock, err := n.lock(g.ctx())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	if err := n.change(ctx, func(configuration) error { t.Error("two changes at a time"); return nil }); !errors.Is(err, ErrNoLeader) {
		t.Errorf("during another change: %v", err)
	}
	unlock()
	if err := n.change(g.ctx(), func(configuration) error { return nil }); err != nil {
		t.Errorf("after the other change: %v", err)
	}
}

func TestAutopilotPromotesOnlyEligibleMembers(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	n := g.nodes[0]
	g.await("the leader is ready", func() bool { _, ok := n.IsLeader(); return ok })
	p := pilotRaft{n.raft, n.leader}
	// A healthy server that is not a member.
	n.peers.put("a-1", peerProbe{probe: probe{settled: true}, at: time.Now(), answer: true})
	if err := p.AddVoter("a-1", "127.0.0.1:1", 0, 0).Error(); err == nil {
		t.Error("a server that is no member was promoted")
	}
	// A member that has not recorded that it must not lose its log, and one that is a permanent
	// replica.
	if err := n.change(g.ctx(), func(configuration) error {
		return n.awaitChange(n.raft.AddNonvoter("a-1", "127.0.0.1:1", unconditional, changeTimeout))
	}); err != nil {
		t.Fatal(err)
	}
	for what, response := range map[string]probe{"log not recorded": {}, "a replica": {settled: true, nonVoter: true}} {
		n.peers.put("a-1", peerProbe{probe: response, at: time.Now(), answer: true})
		if err := p.AddVoter("a-1", "127.0.0.1:1", 0, 0).Error(); err == nil {
			t.Errorf("%s: promoted", what)
		}
	}
	for what, f := range map[string]raft.Future{
		"add": p.AddNonvoter("b-1", "", 0, 0), "demote": p.DemoteVoter("n1", 0, 0), "remove": p.RemoveServer("a-1", 0, 0),
		"transfer": p.LeadershipTransferToServer("a-1", ""),
	} {
		if err := f.Error(); !errors.Is(err, errPromotesOnly) {
			t.Errorf("%s: %v", what, err)
		}
	}
	if m := n.mustConfiguration(t); m.voters() != 1 || len(m.servers) != 2 {
		t.Errorf("members are %+v", m.servers)
	}
}

func TestReplicaDoesNotFoundACluster(t *testing.T) {
	t.Parallel()
	own := gossip.Member{Meta: gossip.Meta{ID: "r-1", ClusterID: ""}, Self: true}
	fresh := gossip.Member{Meta: gossip.Meta{ID: "a-1"}}
	founded := gossip.Member{Meta: gossip.Meta{ID: "b-1", ClusterID: "c7f2"}}
	if p := planReplica([]gossip.Member{own, fresh}); p.agreed || p.foreign != "" {
		t.Errorf("without a cluster: %+v", p)
	}
	if p := planReplica([]gossip.Member{own, fresh, founded}); p.agreed || p.foreign != "b-1" {
		t.Errorf("with one: %+v", p)
	}
}

func TestFoundersWithTheSameNameDoNotAgree(t *testing.T) {
	t.Parallel()
	members := []gossip.Member{{Meta: gossip.Meta{ID: "n1-1"}, Self: true}, {Meta: gossip.Meta{ID: "n1-2"}}}
	if p := planFoundation(members, 2, raft.Configuration{}); p.agreed || p.duplicate != "n1" {
		t.Errorf("%+v", p)
	}
}

func TestMembershipMessagesRoundTrip(t *testing.T) {
	t.Parallel()
	a := application{addr: "127.0.0.1:7400", nonVoter: true, level: 3}
	if got, err := decodeApplication(a.encode()); err != nil || got != a {
		t.Errorf("%+v, %v", got, err)
	}
	response := admission{
		result: elsewhere, reason: "because", leader: transport.Target{ID: "n1-1", Addr: "a:1"},
		cluster: attendance.ClusterID{1, 2}, epoch: 7,
	}
	if got, err := decodeAdmission(response.encode()); err != nil || got != response {
		t.Errorf("%+v, %v", got, err)
	}
	p := probe{
		name: "n1", role: Leader, term: 3, leader: "n1-1", commit: 9, applied: 8, seq: 7, wall: 6, version: "v", level: 2, startedAt: 5,
		http: "http://x", lastIndex: 11, lastTerm: 3, settled: true, nonVoter: true, diskLow: true, free: 1 << 40,
		health: Health{Known: true, Healthy: true, Tolerance: 2}, unhealthy: []string{"n2-2", "n3-3"},
	}
	if got, err := decodeProbe(p.encode()); err != nil || !reflect.DeepEqual(got, p) {
		t.Errorf("%+v, %v", got, err)
	}
	// Sections of later versions are ignored; missing ones are empty.
	sections, err := decodeSections(encodeSections([]byte("a"), nil, []byte("from later")), 2)
	if err != nil || len(sections) != 3 || string(sections[0]) != "a" || sections[1] != nil {
		t.Errorf("%q, %v", sections, err)
	}
	if sections, err = decodeSections(encodeSections([]byte("a")), 2); err != nil || len(sections) != 2 || sections[1] != nil {
		t.Errorf("%q, %v", sections, err)
	}
	for what, c := range map[string]struct {
		whole  []byte
		decode func([]byte) error
	}{
		"application": {a.encode(), func(b []byte) error { _, err := decodeApplication(b); return err }},
		"admission":   {response.encode(), func(b []byte) error { _, err := decodeAdmission(b); return err }},
		"probe":       {p.encode(), func(b []byte) error { _, err := decodeProbe(b); return err }},
	} {
		for i := range c.whole {
			if err := c.decode(c.whole[:i]); !errors.Is(err, errWire) && !errors.Is(err, attendance.ErrCanon) {
				t.Errorf("%s, cut after %d bytes: %v", what, i, err)
			}
		}
	}
}

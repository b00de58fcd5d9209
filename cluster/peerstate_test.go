package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/transport"
)

func bodyOf(n *Node, topic, from string) string {
	for _, state := range n.PeerStates(topic) {
		if state.Node == from {
			return string(state.Body)
		}
	}
	return ""
}

func TestPeerStatesReachOtherNodes(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	for i, n := range g.nodes {
		if err := n.Publish("presence", []byte(fmt.Sprint("from ", i+1))); err != nil {
			t.Fatal(err)
		}
	}
	for i, n := range g.nodes {
		g.await("the states of the other nodes", func() bool { return len(n.PeerStates("presence")) == 2 })
		for _, state := range n.PeerStates("presence") {
			if state.Node == n.Name() || string(state.Body) != "from "+strings.TrimPrefix(state.Node, "n") || transport.NodeName(state.ID) != state.Node || state.At.IsZero() {
				t.Errorf("n%d has %+v %q", i+1, state, state.Body)
			}
		}
	}
	// A new body replaces the old one and wakes the others; other topics stay.
	changed := g.nodes[1].Changed()
	big := bytes.Repeat([]byte("x"), MaxPeerState)
	if err := errors.Join(g.nodes[0].Publish("presence", big), g.nodes[0].Publish("outbox", []byte("3"))); err != nil {
		t.Fatal(err)
	}
	g.await("the new state", func() bool { return bodyOf(g.nodes[1], "presence", "n1") == string(big) })
	g.await("the other topic", func() bool { return bodyOf(g.nodes[1], "outbox", "n1") == "3" })
	select {
	case <-changed:
	case <-time.After(40 * time.Second):
		t.Error("Changed was not closed after a new state")
	}
	if got := bodyOf(g.nodes[1], "presence", "n3"); got != "from 3" {
		t.Errorf("the state of n3 is %q", got)
	}
	if err := g.nodes[0].Publish("presence", nil); err != nil {
		t.Fatal(err)
	}
	g.await("the state is removed", func() bool { return bodyOf(g.nodes[1], "presence", "n1") == "" })
}

func TestPeerStateEndsWithItsNode(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	follower := (g.leader() + 1) % 3
	other := (follower + 1) % 3
	if err := g.nodes[follower].Publish("presence", []byte("old")); err != nil {
		t.Fatal(err)
	}
	name := g.configs[follower].Name
	g.await("the state is received", func() bool { return bodyOf(g.nodes[other], "presence", name) == "old" })
	g.stop(follower)
	g.start(follower)
	if err := g.nodes[follower].Publish("else", []byte("new")); err != nil {
		t.Fatal(err)
	}
	g.await("the state after the restart is received", func() bool { return bodyOf(g.nodes[other], "else", name) == "new" })
	if got := bodyOf(g.nodes[other], "presence", name); got != "" {
		t.Errorf("the state %q remains after its node has stopped", got)
	}
}

func TestInvalidPeerStateIsNotPublished(t *testing.T) {
	t.Parallel()
	n := &Node{membership: &membership{}}
	for what, err := range map[string]error{
		"too large":  n.Publish("presence", make([]byte, MaxPeerState+1)),
		"no topic":   n.Publish("", []byte("x")),
		"long topic": n.Publish(strings.Repeat("x", maxTopicName+1), []byte("x")),
	} {
		if !errors.Is(err, ErrPeerState) {
			t.Errorf("%s: %v, want ErrPeerState", what, err)
		}
	}
	for i := range MaxTopics {
		if err := n.Publish(fmt.Sprint(i), []byte("x")); err != nil {
			t.Fatal(err)
		}
	}
	if err := n.Publish("one more", []byte("x")); !errors.Is(err, ErrPeerState) {
		t.Errorf("one topic too many: %v, want ErrPeerState", err)
	}
}

func TestPeerStatesAreSentOnce(t *testing.T) {
	t.Parallel()
	var sender, receiver peerStates
	at := time.Unix(100, 0)
	send := func(generation uint64) int {
		t.Helper()
		raw := sender.delta(generation, string(receiver.known("n1")))
		if err := receiver.merge("n1", raw, at); err != nil {
			t.Fatal(err)
		}
		at = at.Add(time.Second)
		return len(raw)
	}
	body := func(topic string) string { n, _ := receiver.of("n1", topic); return string(n.Body) }
	if err := errors.Join(sender.publish("a", make([]byte, 1000)), sender.publish("b", []byte("first"))); err != nil {
		t.Fatal(err)
	}
	late := sender.delta(1, "") // a response that arrives after newer ones
	if n := send(1); n < 1000 {
		t.Errorf("the first response has %d bytes", n)
	}
	if n := send(1); n > 20 {
		t.Errorf("a response without changes has %d bytes", n)
	}
	if err := sender.publish("b", []byte("second")); err != nil {
		t.Fatal(err)
	}
	if n := send(1); n > 40 || body("b") != "second" {
		t.Errorf("a response with one small state has %d bytes, b is %q", n, body("b"))
	}
	before := receiver.changeCount()
	if err := sender.publish("b", []byte("second")); err != nil {
		t.Fatal(err)
	}
	if send(1); receiver.changeCount() != before {
		t.Error("publishing the same body again counts as a change")
	}
	if err := receiver.merge("n1", late, at); err != nil || body("b") != "second" {
		t.Errorf("a late response: %v, b is %q", err, body("b"))
	}
	// A restarted node replaces all of its old states, whatever their versions are.
	sender = peerStates{}
	if err := sender.publish("c", []byte("third")); err != nil {
		t.Fatal(err)
	}
	send(2)
	if body("a") != "" || body("b") != "" || body("c") != "third" {
		t.Errorf("after a restart: a %q, b %q, c %q", body("a"), body("b"), body("c"))
	}
	if err := receiver.merge("n1", late, at); err != nil || body("a") != "" {
		t.Errorf("a response from before the restart: %v, a %q", err, body("a"))
	}
	receiver.keep(func(string) bool { return false })
	if body("c") != "" {
		t.Error("the state of a removed server remains")
	}
}

func TestInvalidPeerStateMessageIsRejected(t *testing.T) {
	t.Parallel()
	message := func(count uint64, size int) []byte {
		w := attendance.NewWriter(nil)
		w.Uint(1)
		w.Uint(1)
		w.Uint(1)
		w.Uint(count)
		for i := range count {
			w.String(fmt.Sprint(i))
			w.Uint(1)
			w.Bytes(make([]byte, size))
		}
		return w.Data()
	}
	for what, raw := range map[string][]byte{
		"too many": message(MaxTopics+1, 1), "too large": message(1, MaxPeerState+1), "cut off": message(1, 9)[:8], "no version": {0},
	} {
		var s peerStates
		if err := s.merge("n1", raw, time.Now()); !errors.Is(err, errWire) {
			t.Errorf("%s: %v, want errWire", what, err)
		}
	}
}

func TestChangedReportsChangesOfTheCluster(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, steadyLeader)
	g.startAll()
	leader := g.leader()
	g.await("the leader may act", func() bool { _, ok := g.nodes[leader].IsLeader(); return ok })
	term, _ := g.nodes[leader].IsLeader()
	other := (leader + 1) % 3
	if term, ok := g.nodes[other].IsLeader(); ok || term != 0 {
		t.Errorf("a follower reports that it leads in term %d", term)
	}
	until := func(what string, ok func() bool) {
		t.Helper()
		deadline := time.After(40 * time.Second)
		for {
			changed := g.nodes[other].Changed()
			if ok() {
				return
			}
			select {
			case <-changed:
			case <-deadline:
				t.Fatalf("timed out: %s", what)
			}
		}
	}
	name := g.configs[leader].Name
	g.stop(leader)
	until("another leader", func() bool { l := g.nodes[other].Status().Leader; return l != "" && l != name })
	until("the old one is down", func() bool {
		for _, s := range g.nodes[other].Status().Nodes {
			if s.Name == name {
				return !s.Reachable
			}
		}
		return false
	})
	next := g.leader()
	g.await("the next leader may act", func() bool { _, ok := g.nodes[next].IsLeader(); return ok })
	if now, _ := g.nodes[next].IsLeader(); now <= term {
		t.Errorf("term %d after %d", now, term)
	}
	g.start(leader)
	until("the old leader is reachable", func() bool {
		for _, s := range g.nodes[other].Status().Nodes {
			if s.Name == name {
				return s.Reachable
			}
		}
		return false
	})
	changed := g.nodes[other].Changed()
	g.stop(other)
	select {
	case <-changed:
	default:
		t.Error("Changed was not closed at shutdown")
	}
}

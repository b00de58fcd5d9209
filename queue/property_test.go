package queue

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/scratch"
)

// Whatever crashes, in any order, and however often another node proposes a copy of an entry: each
// check-in has one decision, the one that its clients got, as of a time at which it was received.

// step is one action. What uses which fields depends on the action.
type step struct {
	What string
	Node int
	User uint64
	Kind attendance.Kind
	Key  int // index of the check-in to send again
	N    int
	For  time.Duration // pause afterwards
}

var actions = []string{
	"check in", "check in", "check in", "check in", "check in again", "cut", "reconnect", "reconnect", "wait", "wait", "lose responses",
	"crash before the commit", "crash after the commit", "crash after the decision", "kill", "reboot", "copy", "refuse", "accept",
}

func drawSteps(rt *rapid.T) []step {
	one := rapid.Custom(func(rt *rapid.T) step {
		return step{
			What: rapid.SampledFrom(actions).Draw(rt, "what"), Node: rapid.IntRange(0, 2).Draw(rt, "node"),
			User: rapid.Uint64Range(1, 3).Draw(rt, "user"), Kind: attendance.Kind(rapid.IntRange(1, 2).Draw(rt, "kind")),
			Key: rapid.IntRange(0, 10).Draw(rt, "key"), N: rapid.IntRange(1, 4).Draw(rt, "n"),
			For: rapid.SampledFrom([]time.Duration{
				0, time.Millisecond, 3 * time.Millisecond, 250 * time.Millisecond, 3 * time.Second, time.Minute, 6 * time.Minute,
			}).Draw(rt, "for"),
		}
	})
	return rapid.SliceOfN(one, 1, 60).Draw(rt, "steps")
}

// sentCheckIn is a check-in as its clients know it.
type sentCheckIn struct {
	user     uint64
	kind     attendance.Kind
	key      string
	receipts []attendance.Millis // when it was sent; one for each request
	nodes    map[int]bool        // that received it
	copied   bool
	queued   bool // a response said so
	outcomes []attendance.Outcome
	places   map[string]uint64 // number of its entry, by the incarnation of the disk
}

// scenario runs steps and checks their result.
type scenario struct {
	*testCluster
	nodes []*proc
	mu    sync.Mutex
	sent  []*sentCheckIn
	wg    sync.WaitGroup
}

func (s *scenario) send(i int, t *sentCheckIn) {
	s.mu.Lock()
	t.receipts = append(t.receipts, attendance.MillisOf(time.Now()))
	t.nodes[i] = true
	s.mu.Unlock()
	p := s.nodes[i]
	s.wg.Go(func() {
		a, err := p.checkIn(t.user, t.kind, t.key)
		if err != nil || p.dead() {
			return // the client got no response
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if a.Queued == nil {
			t.outcomes = append(t.outcomes, a.Result.Outcome)
			return
		}
		t.queued = true
		t.places[p.file.Incarnation()] = a.Queued.N
	})
}

// proposeCopies proposes what waits at one node through another one, as a worker does with copies.
func (s *scenario) proposeCopies(from, by int, n int) {
	entries, err := s.nodes[from].outbox.Waiting(0, n)
	if err != nil {
		s.t.Error(err)
		return
	}
	p := s.nodes[by]
	for _, e := range entries {
		s.mu.Lock()
		for _, t := range s.sent {
			if t.key == e.Command.Key {
				t.copied = true
			}
		}
		s.mu.Unlock()
		s.wg.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), proposeTimeout)
			defer cancel()
			p.queue.cfg.Node.Propose(ctx, p.queue.request(e)) //nolint:errcheck // any result is allowed
		})
	}
}

func (s *scenario) run(steps []step) {
	for _, st := range steps {
		p := s.nodes[st.Node]
		switch st.What {
		case "check in":
			t := &sentCheckIn{
				user: st.User, kind: st.Kind, key: fmt.Sprint("k", len(s.sent)), nodes: map[int]bool{}, places: map[string]uint64{},
			}
			s.mu.Lock()
			s.sent = append(s.sent, t)
			s.mu.Unlock()
			s.send(st.Node, t)
		case "check in again":
			if st.Key < len(s.sent) {
				s.send(st.Node, s.sent[st.Key])
			}
		case "cut", "reconnect":
			p.setLink(st.What == "reconnect")
		case "lose responses":
			p.set(func(p *proc) { p.loseResponses = st.N })
		case "refuse":
			p.set(func(p *proc) { p.refuse = cluster.ErrNoLeader })
		case "accept":
			p.set(func(p *proc) { p.refuse = nil })
		case "crash before the commit":
			p.set(func(p *proc) { p.crashAt["outbox.before"] = st.N })
		case "crash after the commit":
			p.set(func(p *proc) { p.crashAt["outbox.after"] = st.N })
		case "crash after the decision":
			p.set(func(p *proc) { p.crashAt["proposed"] = st.N })
		case "kill", "reboot":
			if st.What == "reboot" {
				p.clock.reboot()
			}
			p.crash()
		case "copy":
			s.proposeCopies(st.Node, (st.Node+st.N)%len(s.nodes), st.N)
		}
		time.Sleep(st.For)
		synctest.Wait()
		s.restartDead()
	}
}

// restartDead restarts the nodes that have crashed.
func (s *scenario) restartDead() {
	for i, p := range s.nodes {
		if p.dead() {
			s.nodes[i] = p.restart()
		}
	}
}

// settle repairs everything and waits until all outboxes are empty.
func (s *scenario) settle() error {
	s.wg.Wait()
	s.restartDead()
	for _, p := range s.nodes {
		p.set(func(p *proc) { p.loseResponses, p.refuse, p.crashAt = 0, nil, map[string]int{} })
		p.setLink(true)
	}
	for range 200 {
		synctest.Wait()
		waiting := uint64(0)
		for _, p := range s.nodes {
			waiting += p.outbox.Depth().Waiting + p.outbox.Depth().Failed
		}
		if waiting == 0 {
			return nil
		}
		time.Sleep(100 * time.Millisecond)
	}
	return fmt.Errorf("entries still wait: %+v", s.nodes[0].outbox.Depth())
}

// check compares the responses with the log.
func (s *scenario) check() error {
	log := s.decisions()
	for _, t := range s.sent {
		events := log[fmt.Sprintf("user:%d %s", t.user, t.key)]
		if len(events) > 1 {
			return fmt.Errorf("%s has %d decisions", t.key, len(events))
		}
		if len(events) == 0 {
			if t.queued || len(t.outcomes) > 0 {
				return fmt.Errorf("%s has a response and no decision", t.key)
			}
			continue
		}
		e := events[0]
		decided, _ := e.Detail.(attendance.Tap)
		for _, a := range t.outcomes {
			if a.Seq != e.Seq {
				return fmt.Errorf("%s has event %d in a response and event %d in the log", t.key, a.Seq, e.Seq)
			}
		}
		if !slices.Contains(t.receipts, decided.Claim) {
			return fmt.Errorf("%s was received at %v and decided as of %d", t.key, t.receipts, decided.Claim)
		}
	}
	return s.checkOrder(log)
}

// checkOrder checks that the check-ins of one person at one node were decided in the order in which they
// were recorded there, unless other nodes proposed copies.
func (s *scenario) checkOrder(log map[string][]attendance.Event) error {
	for _, a := range s.sent {
		for _, b := range s.sent {
			if a.user != b.user || a.copied || b.copied || len(a.nodes) > 1 || len(b.nodes) > 1 {
				continue
			}
			for disk, n := range a.places {
				m, same := b.places[disk]
				first, second := log[fmt.Sprintf("user:%d %s", a.user, a.key)], log[fmt.Sprintf("user:%d %s", b.user, b.key)]
				// A proposal whose response was lost may have been decided before it was recorded.
				if same && n < m && first[0].Seq > second[0].Seq && !second[0].Detail.(attendance.Tap).Recorded {
					continue
				}
				if same && n < m && first[0].Seq > second[0].Seq {
					return fmt.Errorf("%s of user %d was recorded before %s and decided after it", a.key, a.user, b.key)
				}
			}
		}
	}
	return nil
}

// runScenario runs steps in a new cluster and returns what went wrong.
func runScenario(t *testing.T, dir string, steps []step) (err error) {
	synctest.Test(t, func(t *testing.T) {
		s := &scenario{testCluster: newTestCluster(t, dir)}
		defer s.close()
		for i := range 3 {
			s.nodes = append(s.nodes, s.node(fmt.Sprint("n", i+1)))
		}
		s.run(steps)
		if err = s.settle(); err == nil {
			err = s.check()
		}
		for _, p := range s.nodes {
			p.stop()
		}
	})
	return err
}

func TestCheckInHasOneDecision(t *testing.T) {
	root := scratch.Dir(t)
	count := 0
	each := func(rt *rapid.T) {
		count++
		dir := filepath.Join(root, strconv.Itoa(count))
		if err := os.Mkdir(dir, 0o700); err != nil {
			rt.Fatal(err)
		}
		steps := drawSteps(rt)
		if err := runScenario(t, dir, steps); err != nil {
			for i, st := range steps {
				rt.Logf("%2d %+v", i, st)
			}
			rt.Fatal(err)
		}
		if err := os.RemoveAll(dir); err != nil {
			rt.Fatal(err)
		}
	}
	// A hundred scenarios, or a share of HADIR_CASES. HADIR_SEED sets the seed.
	cases := 100
	for name, set := range map[string]func(n int){
		"HADIR_CASES": func(n int) { cases = max(cases, n/100) },
		"HADIR_SEED":  func(n int) { setFlag(t, "rapid.seed", n) },
	} {
		if v := os.Getenv(name); v != "" {
			n, err := strconv.Atoi(v)
			if err != nil {
				t.Fatalf("%s=%q is not a number", name, v)
			}
			set(n)
		}
	}
	setFlag(t, "rapid.checks", cases)
	rapid.Check(t, each)
	if count < cases/5 { // rapid divides by five with -short
		t.Errorf("ran only %d of %d scenarios: use a longer -timeout", count, cases)
	}
}

func setFlag(t *testing.T, name string, value int) {
	t.Helper()
	old := flag.Lookup(name).Value.String()
	if err := flag.Set(name, strconv.Itoa(value)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = flag.Set(name, old) })
}

// Scenarios that once failed, or nearly did.
func TestCheckInHasOneDecisionInKnownCases(t *testing.T) {
	for name, steps := range map[string][]step{
		"decided, not recorded, killed": {
			{What: "cut"}, {What: "check in", User: 1, Kind: in}, {What: "crash after the decision", N: 1}, {What: "reconnect", For: time.Second},
		},
		"recorded, killed before the response": {
			{What: "cut"}, {What: "crash after the commit", N: 1}, {What: "check in", User: 1, Kind: in}, {What: "reconnect", For: time.Second},
		},
		"recorded, killed, a copy is proposed late": {
			{What: "cut"}, {What: "check in", User: 1, Kind: in}, {What: "copy", N: 1, For: time.Millisecond},
			{What: "crash after the commit", N: 1}, {What: "reconnect", For: time.Minute},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if err := runScenario(t, scratch.Dir(t), steps); err != nil {
				t.Error(err)
			}
		})
	}
}

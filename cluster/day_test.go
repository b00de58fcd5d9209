package cluster

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestLeaderBeginsTheNextDay(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1)
	g.startAll()
	later, _ := attendance.DefaultParams().Zone.Day(attendance.MillisOf(time.Now().Add(48 * time.Hour)))
	for _, body := range []attendance.Body{
		attendance.PutGroup{Name: "X-1", Kind: attendance.Class},
		attendance.Join{GroupID: 1, Users: []uint64{1}, DayRange: later.Onwards()},
	} {
		if _, err := g.nodes[0].Propose(g.ctx(), Request{Command: g.nodes[0].system(body)}); err != nil {
			t.Fatal(err)
		}
	}
	belongs := func() (yes bool) {
		_, err := g.nodes[0].Read(g.ctx(), Read{}, func(tx *store.ReadTx) error {
			yes = tx.Belongs(1, store.Member, 1)
			return nil
		})
		return err == nil && yes
	}
	if belongs() {
		t.Fatal("the membership is in effect before its day")
	}
	g.stop(0)
	g.configs[0].Clock = skewedClock{by: 48 * time.Hour}
	g.start(0)
	g.await("the membership is in effect", belongs)
}

// lowerLevel stops the last of three nodes and lowers the command level, which stays so until that node is back.
func (g *group) lowerLevel(to uint32) {
	g.t.Helper()
	for _, n := range g.nodes {
		g.await("the level is raised", func() bool { return n.level() == attendance.Level })
	}
	lower := func(n *Node) {
		if err := n.state.Update(func(tx *store.Tx) error {
			tx.SetMeta(func(m *store.Meta) { m.Level = to })
			return nil
		}); err != nil {
			g.t.Fatal(err)
		}
	}
	lower(g.nodes[2])
	g.stop(2)
	for _, n := range g.nodes[:2] {
		g.await("n3 is away", func() bool {
			return slices.ContainsFunc(n.Status().Nodes, func(s NodeStatus) bool { return s.Name == "n3" && !s.Reachable })
		})
		lower(n)
	}
}

func TestCommandWaitsForItsLevel(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	g.lowerLevel(attendance.PeopleLevel - 1)
	request := Request{Command: g.nodes[0].system(attendance.PutUser{UserID: 1, Sex: attendance.Female})}
	request.Command.Key = "k"
	for _, n := range g.nodes[:2] {
		if _, err := n.attempt(g.ctx(), request); !errors.Is(err, ErrUpgrading) {
			t.Errorf("%s, while a node is away: %v", n.Name(), err)
		}
		// A check-in that was queued before a restore lowered the level loses only its evidence.
		proved := checkIn(1, n.Name())
		proved.Command.Body = attendance.CheckIn{
			UserID: 1, Kind: attendance.In, Location: attendance.Location{Known: true}, Place: attendance.Inside, GateCode: true, Phone: 7,
		}
		if r, err := n.Propose(g.ctx(), proved); err != nil || r.Outcome.Seq == 0 {
			t.Errorf("check-in at %s, while a node is away: %+v, %v", n.Name(), r, err)
		}
	}
	g.start(2)
	if r, err := g.nodes[0].Propose(g.ctx(), request); err != nil || r.Outcome.Status != attendance.DoneStatus {
		t.Errorf("with all nodes: %+v, %v", r, err)
	}
}

func TestEarlierTotalsAreRefusedBelowLevel18(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	g.lowerLevel(17)
	totals := attendance.EarlierTotals{UserID: 1, Dates: attendance.Dates{First: 20_635, Last: 20_660}}
	request := Request{Command: g.nodes[0].system(attendance.PutFact{Content: totals})}
	request.Command.Key = "k"
	for _, n := range g.nodes[:2] {
		if _, err := n.attempt(g.ctx(), request); !errors.Is(err, ErrUpgrading) {
			t.Errorf("%s: got %v, want %v", n.Name(), err, ErrUpgrading)
		}
	}
}

func TestEndsOfWeekdaysAreRefusedBelowLevel16(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	g.lowerLevel(15)
	ramadan := attendance.SpecialDay{
		Name: "Ramadan", Dates: attendance.Dates{First: 20_780, Last: 20_809},
		Sessions: []attendance.Hours{attendance.NewHours(8*60, 13*60)},
	}
	request := func() Request {
		c := g.nodes[0].system(attendance.PutFact{Content: ramadan})
		c.Key = "k"
		return Request{Command: c}
	}

	ramadan.Ends[4] = 11 * 60
	for _, n := range g.nodes[:2] {
		if _, err := n.attempt(g.ctx(), request()); !errors.Is(err, ErrUpgrading) {
			t.Errorf("%s, with an end for Friday: %v", n.Name(), err)
		}
	}
	ramadan.Ends[4] = 0
	if r, err := g.nodes[0].Propose(g.ctx(), request()); err != nil || r.Outcome.Status != attendance.DoneStatus {
		t.Errorf("without ends: %+v, %v", r, err)
	}
}

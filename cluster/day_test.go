package cluster

import (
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

package cluster

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestLargestClosingSurvivesAFailoverAndARestore(t *testing.T) {
	t.Parallel()
	const december, minutes = 20_788, 31 * attendance.DayMinutes
	const senders = 200
	g := newGroup(t, 3)
	g.startAll()
	leader := g.leader()
	follower := g.nodes[(leader+1)%3]
	propose := func(key string, body attendance.Body) uint64 {
		command := follower.system(body)
		command.Key = key
		r, err := follower.Propose(g.ctx(), Request{Command: command, ReceivedAt: time.Now()})
		if err != nil || r.Outcome.Status != attendance.DoneStatus {
			t.Errorf("%s: %+v, %v", key, r.Outcome, err)
		}
		return r.Outcome.ID
	}

	var wg sync.WaitGroup
	teacher := attendance.PutUser{Name: "Guru", Role: attendance.Teacher, Active: new(true)}
	for sender := range senders {
		wg.Go(func() {
			for i := sender; i < attendance.MaxLines; i += senders {
				propose(fmt.Sprint("teacher-", i), teacher)
			}
		})
	}
	wg.Wait()
	x := attendance.Closing{
		GroupID: propose("group", attendance.PutGroup{Name: "Guru", Kind: attendance.Department}),
		Month:   december, Revision: 1, Name: "Guru", Edition: attendance.Edition, HasMinutes: true,
	}
	line := attendance.Line{
		Days:    slices.Repeat([]attendance.DayCodes{{attendance.Late}}, 31),
		Minutes: attendance.WorkMinutes{Worked: minutes, Late: minutes, Early: minutes},
	}
	for range attendance.MaxLines {
		line.UserID++
		x.Lines = append(x.Lines, line)
	}

	propose("closing", attendance.PutFact{Content: x})
	g.stop(leader)
	propose("closing", attendance.PutFact{Content: x}) // The client retries, as after a lost response.
	g.start(leader)
	next := x
	next.Revision++
	propose("revision", attendance.PutFact{Content: next})

	awaitRevisions := func(n *Node) {
		g.await("two whole revisions", func() bool {
			var all []attendance.Closing
			if err := n.state.View(func(tx *store.ReadTx) (err error) {
				all, err = tx.Closings(x.GroupID, x.Days())
				return err
			}); err != nil {
				t.Fatal(err)
			}
			return len(all) == 2 && all[0].Fingerprint() == x.Fingerprint() && all[1].Fingerprint() == x.Fingerprint()
		})
	}
	for _, n := range g.nodes {
		awaitRevisions(n)
	}

	restored := newGroup(t, 1)
	restored.startAll()
	restored.leader()
	if _, err := restored.restore(0, backupNode(t, follower)); err != nil {
		t.Fatal(err)
	}
	awaitRevisions(restored.nodes[0])
}

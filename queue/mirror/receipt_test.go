package mirror

import (
	"testing"

	"github.com/hadir-school/hadir/redis/redistest"
)

// The first node's receipt must survive the loss of its disk, although the second node's copy is decided and deleted.
func TestEachReceiptHasItsOwnCopy(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a, b := s.start(t, "a", r), s.start(t, "b", r)
	for _, n := range []*node{a, b} {
		n.awaitRedis(true)
		n.set(func(n *node) { n.cut = true })
		n.queued(1, "k")
		n.awaitCopy(1)
	}
	if n := copies(t, b); n != 2 {
		t.Fatalf("Redis has %d copies, want 2", n)
	}

	first := a.file.Incarnation()
	a.die()
	b.set(func(n *node) { n.cut = false })
	redistest.Await(t, "b has proposed the first receipt", func() bool {
		c := checkInOf(1, "k")
		e, err := b.queue.Find(c.Principal, c.Key)
		return err == nil && e.Receipt.Origin == first && b.queue.Depth().Waiting == 0
	})
}

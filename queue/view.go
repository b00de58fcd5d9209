package queue

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Each node stores the check-ins that the cluster cannot decide yet in its outbox, a queue on its own disk. This file
// shows administrators the outboxes of all nodes, and lets them retry or dismiss the entries that have failed.

const (
	// These name the requests that one node sends to another.
	questionView = "queue.view"
	questionAct  = "queue.act"
	// MaxListed is the maximum number of failed entries that a View lists.
	MaxListed = 100
	actPage   = 256 // failed entries that act reads at a time
)

// View is the state of one node's queue.
type View struct {
	Node       string
	Error      string // why the node could not be queried; if set, the fields below are zero
	Waiting    uint64
	Failed     uint64
	Bytes      uint64
	OldestAge  time.Duration // age of the oldest waiting entry; 0 if there is none
	Decided    uint64        // number of entries decided since the node started
	PerSecond  float64       // decisions per second over the last ten seconds
	EmptyIn    time.Duration // estimated time to drain the outbox at that rate; negative if unknown
	Waited     int           // number of sampled entries: those decided in the last hour, up to 1,024
	WaitHalf   time.Duration // median waiting time of the sampled entries
	Wait99     time.Duration // 99th percentile of their waiting times
	Unusable   string        // why the outbox refuses new entries; empty if it accepts them
	Mirror     *MirrorView   // nil without Redis
	Cache      *CacheView    // nil if unknown
	FailedList []Failed      // the oldest failed entries, up to MaxListed
}

// MirrorView is the state of Redis as a store for copies of queued check-ins. The copies survive the loss of a disk.
type MirrorView struct {
	Up    bool
	Fsync bool   // copies survive a power cut
	Why   string // why Redis is unavailable; empty if Up is true
}

// CacheView counts a node's lookups in the cache of downloads since its start. The Queue page shows it beside the other
// uses of Redis.
type CacheView struct {
	MemoryHits, RedisHits, Misses uint64
}

// Failed describes an outbox entry that cannot be decided, and that an administrator must retry or dismiss.
type Failed struct {
	N          uint64 // position of the entry in the outbox
	Principal  string // who sent the check-in; for a corrupt entry, the fields Principal to ReceivedAt are zero
	Key        string // idempotency key
	UserID     uint64
	Kind       string // "in" or "out"
	ReceivedAt attendance.Millis
	FailedAt   attendance.Millis
	Reason     string
}

// View returns the state of this node's queue.
func (q *Queue) View() (View, error) {
	now := q.cfg.Clock.Now()
	depth := q.cfg.Outbox.Depth()
	v := View{Node: q.cfg.Node.Name(), Waiting: depth.Waiting, Failed: depth.Failed, Bytes: depth.Bytes, EmptyIn: -1}
	lately, total := q.meter.rate(now)
	v.Decided, v.PerSecond = total, float64(lately)/rateSpan
	if depth.Waiting == 0 {
		v.EmptyIn = 0
	} else if lately > 0 {
		v.EmptyIn = time.Duration(float64(depth.Waiting) / v.PerSecond * float64(time.Second))
	}
	v.Waited, v.WaitHalf, v.Wait99 = q.meter.waited(now)
	if err := q.Usable(); err != nil {
		v.Unusable = err.Error()
	}
	if q.cfg.Mirror != nil {
		m := q.cfg.Mirror.View()
		v.Mirror = &m
	}
	if q.cfg.Cache != nil {
		v.Cache = new(q.cfg.Cache())
	}
	oldest, err := q.cfg.Outbox.Waiting(0, 1)
	if err != nil {
		return v, err
	}
	if len(oldest) > 0 && oldest[0].Damaged == nil {
		v.OldestAge = q.age(oldest[0].Receipt)
	}
	failed, err := q.cfg.Outbox.Failed(0, MaxListed)
	if err != nil {
		return View{}, err
	}
	for _, e := range failed {
		f := Failed{N: e.N, FailedAt: e.At, Reason: e.Reason}
		if b, ok := e.Command.Body.(attendance.CheckIn); ok && e.Damaged == nil {
			f.Principal, f.Key, f.UserID, f.Kind = e.Command.Principal.String(), e.Command.Key, b.UserID, b.Kind.String()
			f.ReceivedAt = e.Receipt.Wall
		}
		v.FailedList = append(v.FailedList, f)
	}
	return v, nil
}

// age returns how long ago an entry was received. It uses the time since the computer booted, which cannot be set. For
// an entry from before a reboot, it uses the wall clock.
func (q *Queue) age(r store.Receipt) time.Duration {
	if age, known := q.bootAge(r); known {
		return age
	}
	return max(0, q.cfg.Clock.Now().Sub(r.Wall.Time()))
}

// Views returns the state of every node's queue, starting with this node. A node that cannot be queried is included
// with [View.Error] set. Views returns an error only if the local outbox cannot be read.
func (q *Queue) Views(ctx context.Context) ([]View, error) {
	own, err := q.View()
	if err != nil {
		return []View{own}, err
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	views := []View{own}
	for _, n := range q.cfg.Peers.Status().Nodes {
		if n.Name != own.Node {
			views = append(views, View{Node: n.Name})
		}
	}
	var wg sync.WaitGroup
	for i := 1; i < len(views); i++ {
		wg.Go(func() { views[i] = q.viewAt(ctx, views[i].Node) })
	}
	wg.Wait()
	return views, nil
}

// viewAt asks another node for its View. A failure is reported in View.Error.
func (q *Queue) viewAt(ctx context.Context, node string) (v View) {
	raw, err := q.cfg.Peers.Ask(ctx, node, questionView, nil)
	if err == nil {
		err = json.Unmarshal(raw, &v)
	}
	if err != nil {
		v = View{Error: err.Error()}
	}
	v.Node = node
	return v
}

func (q *Queue) answerView(context.Context, []byte) ([]byte, error) {
	v, err := q.View()
	if err != nil {
		return nil, err
	}
	return json.Marshal(v)
}

// Act is an administrator's request to retry or dismiss failed entries.
type Act struct {
	Dismiss bool // whether to delete the entries instead of retrying them
	// Exactly one of Numbers, Reason and All must be set. It selects the entries.
	Numbers []uint64
	Reason  string
	All     bool
}

// Act retries or dismisses failed entries on the named node, and returns how many it changed. A retried entry keeps its
// position in the queue. A dismissed entry is deleted, and its idempotency key can be used again. Act is not atomic:
// after an error, some entries may have been changed.
func (q *Queue) Act(ctx context.Context, node string, a Act) (done int, err error) {
	if node == q.cfg.Node.Name() {
		return q.act(a)
	}
	question, err := json.Marshal(a)
	if err != nil {
		return 0, err
	}
	raw, err := q.cfg.Peers.Ask(ctx, node, questionAct, question)
	if err == nil {
		err = json.Unmarshal(raw, &done)
	}
	return done, err
}

func (q *Queue) answerAct(_ context.Context, question []byte) ([]byte, error) {
	var a Act
	if err := json.Unmarshal(question, &a); err != nil {
		return nil, err
	}
	done, err := q.act(a)
	if err != nil {
		return nil, err
	}
	return json.Marshal(done)
}

// act applies a to this node's outbox, and returns how many entries it changed.
func (q *Queue) act(a Act) (done int, err error) {
	numbers := a.Numbers
	// For All or a Reason, page through the failed entries to collect their numbers.
	for after := uint64(0); a.All || a.Reason != ""; {
		page, err := q.cfg.Outbox.Failed(after, actPage)
		if err != nil {
			return 0, err
		}
		for _, e := range page {
			after = e.N
			if a.All || e.Reason == a.Reason {
				numbers = append(numbers, e.N)
			}
		}
		if len(page) < actPage {
			break
		}
	}
	for _, n := range numbers {
		found := false
		if a.Dismiss {
			found, err = q.dismiss(n)
		} else {
			found, err = q.Retry(n)
		}
		if err != nil {
			return done, err
		}
		if found {
			done++
		}
	}
	return done, nil
}

// dismiss deletes the failed entry at position n, and its copy in Redis.
func (q *Queue) dismiss(n uint64) (found bool, err error) {
	// Read the first failed entry after position n-1. The min keeps n = 0 from wrapping around.
	page, err := q.cfg.Outbox.Failed(n-min(n, 1), 1)
	if err != nil || len(page) == 0 || page[0].N != n {
		return false, err
	}
	found, err = q.cfg.Outbox.Dismiss(n)
	if err != nil {
		return false, err
	}
	if found && q.cfg.Mirror != nil && page[0].Damaged == nil {
		q.cfg.Mirror.Drop(page[0])
	}
	return found, nil
}

var errNoSelection = errors.New("set numbers, a reason or all")

// Check returns an error unless exactly one of Numbers, Reason and All is set.
func (a Act) Check() error {
	selections := 0
	for _, set := range []bool{len(a.Numbers) > 0, a.Reason != "", a.All} {
		if set {
			selections++
		}
	}
	if selections != 1 {
		return errNoSelection
	}
	return nil
}

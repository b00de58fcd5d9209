package webhook

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// Cluster is the part of a *cluster.Node that webhooks use.
type Cluster interface {
	Name() string
	Status() cluster.Status
	IsLeader() (term uint64, ok bool)
	Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error)
	Propose(ctx context.Context, req cluster.Request) (cluster.Result, error)
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Answer(question string, f cluster.Answerer)
}

// Config configures Hooks. Fields without "optional" are required.
type Config struct {
	Cluster Cluster
	Clock   clock.Clock
	Log     *slog.Logger
	Hooks   []Hook
	// IsCopy reports whether this cluster was restored from a backup, and is not yet confirmed as the replacement of
	// the original. Such a cluster delivers nothing. Optional.
	IsCopy func(*store.ReadTx) (bool, error)
	// Pace divides pauses, for tests. Optional: 1.
	Pace int
	// Timeout of a delivery. Optional: 10 s.
	Timeout time.Duration
}

const (
	idle           = 250 * time.Millisecond // between two reads without events
	minPause       = time.Second            // after the first failure
	maxPause       = time.Minute
	failingAfter   = 5 // failed attempts in a row, which take 15 s
	pageEvents     = 256
	storeEvery     = 5 * time.Second
	proposeTimeout = 2 * time.Second
	askTimeout     = 500 * time.Millisecond
	auditPrefix    = "webhook."

	// questionStatus names the request with which a follower asks the leader for the status of the hooks.
	questionStatus = "webhook.status"
)

// State is the delivery state of a webhook.
type State string

// The states.
const (
	Standby    State = "standby" // this node does not lead
	Delivering State = "delivering"
	Pausing    State = "waiting" // the last attempt has failed, or this is a restored copy
)

// Status is the state of a hook as one node sees it.
type Status struct {
	Name     string
	Place    string // scheme and host
	Kinds    []string
	Node     string // the node that reports this status
	State    State
	Seq      uint64 // everything up to this event was delivered or skipped
	Lag      uint64 // number of later events
	Reason   string // cause of the last failure; "" when the last delivery succeeded
	FailedAt time.Time

	FailedSeq uint64 // the event that is being retried; 0 for none
	Failures  int    // failed attempts in a row
}

// IsFailing reports whether the hook has failed for so long that an administrator should know.
func (s Status) IsFailing() bool { return s.Failures >= failingAfter }

// advance records that the hook has passed the event seq. Any failure up to that event is over.
func (s *Status) advance(seq uint64) {
	s.Seq = max(s.Seq, seq)
	if s.FailedSeq != 0 && s.FailedSeq <= seq {
		*s = Status{State: Delivering, Seq: s.Seq}
	}
}

// Hooks delivers events to all webhooks that are configured on this node.
type Hooks struct {
	cfg     Config
	runners []*runner
}

// New returns hooks that deliver nothing before Run is called.
func New(c Config) *Hooks {
	c.Pace = max(1, c.Pace)
	c.Timeout = cmp.Or(c.Timeout, sendTimeout)
	h := &Hooks{cfg: c}
	for _, hook := range c.Hooks {
		h.runners = append(h.runners, &runner{
			cfg: &h.cfg, sender: newSender(hook, c.Timeout), target: WatermarkPrefix + hook.Name,
			view: Status{State: Standby},
		})
	}
	c.Cluster.Answer(questionStatus, func(ctx context.Context, _ []byte) ([]byte, error) {
		all, err := h.localStatus(ctx)
		if err != nil {
			return nil, err
		}
		return json.Marshal(all)
	})
	return h
}

// Run delivers until ctx ends.
func (h *Hooks) Run(ctx context.Context) {
	var wg sync.WaitGroup
	for _, r := range h.runners {
		wg.Go(func() { r.run(ctx) })
	}
	wg.Wait()
}

// Skip makes a hook continue after the event seq, which must be its Status.FailedSeq. It works on any node, because it
// only moves the hook's watermark, which the leader follows.
func (h *Hooks) Skip(ctx context.Context, hook string, seq uint64) error {
	if err := h.cfg.putWatermark(ctx, WatermarkPrefix+hook, seq); err != nil {
		return fmt.Errorf("skip event %d of webhook %s: %w", seq, hook, err)
	}
	return nil
}

// Status returns the state of the hooks as the leader sees it, or, if it does not answer, as this node does.
func (h *Hooks) Status(ctx context.Context) ([]Status, error) {
	if s := h.cfg.Cluster.Status(); s.Leader != "" && s.Leader != h.cfg.Cluster.Name() {
		short, cancel := context.WithTimeout(ctx, askTimeout)
		defer cancel()
		raw, err := h.cfg.Cluster.Ask(short, s.Leader, questionStatus, nil)
		var theirs []Status
		if err == nil && json.Unmarshal(raw, &theirs) == nil {
			return theirs, nil
		}
		h.cfg.Log.Debug("cannot ask the leader for the state of webhooks", "leader", s.Leader, "error", err)
	}
	return h.localStatus(context.WithoutCancel(ctx)) // Asking the leader may have used up the deadline.
}

// localStatus returns the state of the hooks as this node sees it.
func (h *Hooks) localStatus(ctx context.Context) (all []Status, err error) {
	_, err = h.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		watermarks, newest := tx.Watermarks(), tx.Meta().Seq
		for _, r := range h.runners {
			s := r.status()
			// The watermark is ahead if this node is not delivering, or directly after a skip.
			s.advance(watermarks[r.target])
			s.Name, s.Place, s.Node = r.sender.hook.Name, r.sender.hook.place(), h.cfg.Cluster.Name()
			s.Kinds = []string{}
			for _, kind := range r.sender.hook.Kinds {
				s.Kinds = append(s.Kinds, kind.String())
			}
			s.Lag = newest - min(newest, s.Seq)
			all = append(all, s)
		}
		return nil
	})
	return all, err
}

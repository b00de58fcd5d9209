package webhook

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// ErrUnknown means that an event cannot be delivered again. Either this node has no hook of that name, the hook does
// not want the event, the event was pruned, or it dates from before a restore.
var ErrUnknown = errors.New("no such webhook or event")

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
	// Defer creates a background job for an event that an endpoint refuses. The job calls Redeliver. seq is the event's
	// sequence number. epoch identifies its history: a restore from a backup begins a new history, in which the numbers
	// are used again.
	Defer func(ctx context.Context, hook, epoch string, seq uint64) error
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
	refusals       = 3 // number of refusals after which an event is handed to a job
	pageEvents     = 256
	markEvery      = 5 * time.Second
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
	Pausing    State = "waiting" // the endpoint is unavailable, or this is a restored copy
)

// Status is the state of a hook as one node sees it.
type Status struct {
	Name     string
	Place    string // scheme and host
	Kinds    []string
	Node     string // the node that reports this status
	State    State
	Seq      uint64 // everything up to this event was delivered or has become a job
	Lag      uint64 // number of later events
	Reason   string // cause of the last failure; "" when the last delivery succeeded
	FailedAt time.Time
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
			cfg: &h.cfg, sender: newSender(hook, c.Timeout), target: MarkPrefix + hook.Name, view: Status{State: Standby},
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

// Redeliver makes one attempt to send an event, and works on any node. It returns ErrUnknown, cluster.ErrBehind if this
// node has not applied the event yet, or the delivery error.
func (h *Hooks) Redeliver(ctx context.Context, hook, epoch string, seq uint64) error {
	for _, r := range h.runners {
		if r.sender.hook.Name != hook {
			continue
		}
		var e attendance.Event
		_, err := h.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
			if !attendance.NamesHistory(epoch, tx.Meta().History()) {
				return fmt.Errorf("%w: event %d of another history", ErrUnknown, seq)
			}
			if seq > tx.Meta().Seq {
				return fmt.Errorf("%w: event %d is not applied yet", cluster.ErrBehind, seq)
			}
			e, err = tx.Event(seq)
			return err
		})
		switch {
		case errors.Is(err, store.ErrNotFound):
			return fmt.Errorf("%w: event %d", ErrUnknown, seq)
		case err != nil:
			return err
		case !r.sender.hook.wants(e):
			return fmt.Errorf("%w: event %d is not wanted", ErrUnknown, seq)
		}
		return r.sender.send(ctx, epoch, e, h.cfg.Clock.Now())
	}
	return fmt.Errorf("%w: %s", ErrUnknown, hook)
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
	return h.localStatus(ctx)
}

// localStatus returns the state of the hooks as this node sees it.
func (h *Hooks) localStatus(ctx context.Context) (all []Status, err error) {
	_, err = h.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		marks, newest := tx.Watermarks(), tx.Meta().Seq
		for _, r := range h.runners {
			s := r.status()
			s.Name, s.Place, s.Node = r.sender.hook.Name, r.sender.hook.place(), h.cfg.Cluster.Name()
			s.Kinds = []string{}
			for _, kind := range r.sender.hook.Kinds {
				s.Kinds = append(s.Kinds, kind.String())
			}
			// This node is not delivering. Use the position that the leader last stored in the replicated state.
			if s.Seq == 0 {
				s.Seq = marks[r.target]
			}
			s.Lag = newest - min(newest, s.Seq)
			all = append(all, s)
		}
		return nil
	})
	return all, err
}

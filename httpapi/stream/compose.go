package stream

import (
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file composes the content of one write to a client: events, topic states, messages and control frames.
//
// A connection begins with a hello frame, which contains the position after which events follow. A position is an event
// number (seq) in an epoch. An epoch names one history of events, and restoring a backup begins a new history. A mark
// frame advances the position without an event, for a client whose permissions hide some events.

const (
	maxWrite  = 256 << 10 // bytes from memory in one write, approximately
	maxStored = 128       // events from the store in one write
	// leaderLag is how much earlier than the leader a follower may apply an event, and send it to a client.
	// Source.Current compares this node only with the leader, so resume adds this margin.
	leaderLag = time.Second
)

const historyChanged = "the history has changed"

// outputs reuses outputs and their buffers up to maxKeptBuf.
var outputs = sync.Pool{New: func() any { return new(output) }}

const maxKeptBuf = 4 << 10

// release returns an output to the pool.
func (o *output) release() {
	clear(o.bufs[:cap(o.bufs)])
	*o = output{bufs: o.bufs[:0], buf: o.buf[:0]}
	if cap(o.buf) > maxKeptBuf {
		o.buf = nil
	}
	outputs.Put(o)
}

// compose fills out with the frames of the next write. It returns a status if the connection must be closed instead.
func (c *client) compose(out *output, t *todo) *closeStatus {
	if c.next == 0 {
		started, status := c.resume(out)
		if status != nil {
			return status
		}
		if !started { // Only control frames may precede the hello, so put the rest back.
			c.enqueue(func(later *todo) {
				later.messages = append(t.messages, later.messages...)
				later.position = later.position || t.position
			})
			c.addControl(out, t)
			return nil
		}
	}
	out.epoch, out.next = c.epoch, c.next
	if epoch, _ := c.hub.log.head(); epoch != c.epoch {
		return &closeStatus{Lost, historyChanged}
	}
	if status := c.refreshPermissions(out); status != nil {
		return status
	}
	if status := c.addEvents(out); status != nil {
		return status
	}
	c.addPosition(out, t.position)
	c.addStates(out)
	for _, frame := range t.messages {
		out.add(frame)
	}
	c.addControl(out, t)
	return nil
}

// resume finds the first event to send, and adds the hello. If the client's position is unusable, the hello resets it
// to the newest event, with one of these reasons:
//
//   - epoch: the position belongs to another history.
//   - pruned: the events after the position were deleted.
//   - future: this node is up to date, and the position is beyond its newest event.
//
// A client that comes from another node may be ahead of this one. resume then returns false, and is called again later.
// If this node is still behind after Limits.Wait, resume closes the connection.
func (c *client) resume(out *output) (bool, *closeStatus) {
	h, p := c.hub, c.sub.Position
	epoch, head := h.log.head()
	seq, reset := head, ""
	switch {
	case p == nil:
	case !attendance.NamesHistory(p.Epoch, epoch):
		reset = "epoch"
	case p.After <= head: // This node has reached the position, but may have deleted the events after it.
		now, err := h.readStore(h.ctx, p.After, 0, nil)
		switch {
		case err != nil:
			return false, c.readFailure(err)
		case now.Epoch != epoch:
			return false, &closeStatus{Lost, historyChanged}
		case p.After+1 < now.Oldest:
			reset = "pruned"
		default:
			seq = p.After
		}
	case h.now()-c.connectedAt < h.cfg.Limits.Wait: // The client is ahead, and this node may still catch up.
		return false, nil
	case h.cfg.Source.Current(h.began.Add(c.connectedAt + leaderLag)):
		// The state has every event that any node sent before this connection. The log in memory
		// may still lack some, as after a snapshot.
		now, err := h.readStore(h.ctx, head, 0, nil)
		switch {
		case err != nil:
			return false, c.readFailure(err)
		case now.Epoch != epoch, p.After <= now.Newest:
			return false, nil
		}
		reset = "future"
	default:
		h.cfg.Observe.Resumed("behind")
		return false, &closeStatus{Lost, "this node has not caught up"}
	}

	// The position is decided. Count the result, and start the client there.
	if p != nil {
		result := reset
		if reset == "" {
			result = "ok"
		}
		h.cfg.Observe.Resumed(result)
	}
	name := epoch
	if p != nil && reset == "" {
		name = p.Epoch // The client may know the epoch by an older, shorter name, and expects that name.
	}
	out.addText(hello(h.cfg.Node, name, seq, reset))
	c.epoch, c.next = epoch, seq+1
	c.position.Store(seq)
	c.lastSent.Store(seq)
	c.started.Store(true)
	c.positionSentAt.Store(int64(h.now()))
	h.started(c)
	if p != nil && c.sub.Topics.Has(Progress) && h.cfg.Resumed != nil {
		h.cfg.Resumed(c.user)
	}
	return true, nil
}

type helloFrame struct {
	T      string `json:"t"`
	Node   string `json:"node"`
	Epoch  string `json:"epoch"`
	Seq    uint64 `json:"seq"`
	Resume string `json:"resume"` // ok or reset
	Reason string `json:"reason,omitempty"`
}

func hello(node, epoch string, seq uint64, reset string) []byte {
	frame := helloFrame{T: "hello", Node: node, Epoch: epoch, Seq: seq, Resume: "ok", Reason: reset}
	if reset != "" {
		frame.Resume = "reset"
	}
	text, _ := json.Marshal(frame) // cannot fail: it has only strings and a number
	return text
}

// refreshPermissions reads the client's permissions again if an event may have changed them.
func (c *client) refreshPermissions(out *output) *closeStatus {
	due, have := c.recheck.Load(), c.audience.Load()
	if due <= have.AsOf && have.Epoch == c.epoch {
		return nil
	}
	fresh, err := c.sub.Recheck(c.hub.ctx)
	switch {
	case errors.Is(err, ErrForbidden):
		return &closeStatus{Forbidden, "the permission has ended"}
	case err != nil:
		return c.readFailure(err)
	case fresh.Epoch != c.epoch:
		return &closeStatus{Lost, historyChanged}
	case fresh.AsOf < due:
		return c.readFailure(fmt.Errorf("permissions are as of event %d, but event %d may have changed them",
			fresh.AsOf, due))
	case fresh.All != have.All, (fresh.People == nil) != (have.People == nil):
		return &closeStatus{Forbidden, "the role has changed"}
	}
	c.audience.Store(&fresh)
	if fresh.sameAs(have) {
		return nil
	}
	// The user sees other people now. Send all topic states again, and announce the change with a "scope" frame.
	c.versions = [topics]uint64{}
	if c.sub.Topics.Has(Attendance) {
		out.addText(numbered("scope", c.next-1))
	}
	return nil
}

// readFailure returns the close status after a failed read.
func (c *client) readFailure(err error) *closeStatus {
	if c.hub.ctx.Err() != nil {
		return &closeStatus{GoingAway, ErrClosing.Error()}
	}
	c.hub.cfg.Log.Warn("cannot continue stream: closing connection", "user", c.user, "error", err)
	return &closeStatus{Internal, "this node cannot read its state"}
}

// addEvents adds the events after the cursor, from memory or, if they are older, from the store.
func (c *client) addEvents(out *output) *closeStatus {
	h, a := c.hub, c.audience.Load()
	if !c.sub.Topics.Has(Attendance) {
		_, head := h.log.head()
		out.next = head + 1
		return nil
	}
	if h.log.gather(out, a, h.maxWrite) {
		if _, head := h.log.head(); head < out.next+h.cfg.Limits.MaxBehind {
			c.caughtUp.Store(true)
		}
		return nil
	}

	// The events are no longer in memory. dense stays true while the store returns them without a gap.
	begin, from, dense := len(out.buf), out.next, true
	now, err := h.readStore(h.ctx, from-1, h.maxStored, func(e Event) {
		dense = dense && e.Seq == out.next
		if !dense {
			return
		}
		out.next++
		if a.seesOn(e.User, e.Days) {
			out.buf = appendFrame(out.buf, textFrame, e.Text)
			out.countEvent(e.Seq, -1) // The store does not know when the event was applied.
		}
	})
	switch {
	case err != nil:
		return c.readFailure(err)
	case now.Epoch != c.epoch:
		return &closeStatus{Lost, historyChanged}
	case now.Oldest > from:
		return &closeStatus{Lost, "the events after this position were removed"}
	case !dense || out.next == from:
		return c.readFailure(fmt.Errorf("store has a gap after event %d", out.next-1))
	}
	out.add(out.buf[begin:])
	return nil
}

// addPosition adds a mark if the client has asked for one, or if one is due because events were
// filtered out.
func (c *client) addPosition(out *output, asked bool) {
	now := c.hub.now()
	pos := out.next - 1
	due := c.filtered() && pos > max(c.lastSent.Load(), out.last) &&
		now-time.Duration(c.positionSentAt.Load()) >= c.hub.cfg.Limits.PositionEvery
	if asked || due {
		out.addText(numbered("mark", pos))
		out.last = pos
		c.positionSentAt.Store(int64(now))
	}
}

// numbered returns {"t":name,"seq":n}.
func numbered(name string, n uint64) []byte { return fmt.Appendf(nil, `{"t":"%s","seq":%d}`, name, n) }

// addStates adds the states of topics that have changed since they were last sent.
func (c *client) addStates(out *output) {
	for t := range topics {
		if !c.sub.Topics.Has(t) || c.hub.versions[t].Load() == c.versions[t] {
			continue
		}
		s := c.hub.state(t)
		c.versions[t] = s.version
		if s.view == nil {
			continue
		}
		if a := c.audience.Load(); a.All {
			out.add(s.full)
		} else {
			out.add(s.view(a))
		}
	}
}

// addControl adds control frames.
func (c *client) addControl(out *output, t *todo) {
	if t.pong != nil {
		out.add(appendFrame(nil, pongFrame, t.pong))
	}
	if t.ping {
		out.add(appendFrame(nil, pingFrame, nil))
		c.pingedAt.Store(int64(c.hub.now()))
	}
}

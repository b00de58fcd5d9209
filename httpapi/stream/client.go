package stream

import (
	"errors"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Code is the reason for which a connection was closed.
type Code uint16

// The codes. Those from 4000 on are hadir's own.
const (
	Normal      Code = 1000
	Unsupported Code = 1003 // a binary message
	Invalid     Code = 1007 // a message that is not a JSON object with a t
	Policy      Code = 1008 // too many messages
	TooBig      Code = 1009 // a message above 8 KiB
	Internal    Code = 1011 // this node cannot read its state: use another node
	GoingAway   Code = 4001 // this node is shutting down: use another node
	Forbidden   Code = 4003 // the permission has ended: sign in again
	Slow        Code = 4008 // the client reads too slowly: resume
	Lost        Code = 4010 // this node does not have the position: use another node
)

// closeTimeout is how long a client may take to end a connection that this node has closed.
const closeTimeout = time.Second

// client is one connection. It holds a cursor into the events, and the other frames that wait to be sent.
//
// One goroutine reads (readLoop), and another writes (flush). The comments call that writer "the flush". wake starts
// the writer unless it is running, and the writer exits when it has nothing left to write.
//
// The first frame is the hello, which contains the client's starting position. A mark is a frame that advances that
// position without an event, so that a client which may see only some events can resume after the hidden events.
type client struct {
	hub         *Hub
	user        uint64
	wire        net.Conn   // only the flush writes to it
	raw         *rawWriter // nil unless the connection is plain TCP
	sub         Subscriber
	run         func() // c.flush, stored to avoid an allocation for each wake
	connectedAt time.Duration
	done        chan struct{} // closed when nothing more will be written

	audience atomic.Pointer[Audience] // what the user may see
	recheck  atomic.Uint64            // newest event that may have changed its permissions

	// Written by the flush. Times are those of Hub.now.
	position       atomic.Uint64 // newest event that was sent or filtered out
	lastSent       atomic.Uint64 // seq of the last event or mark
	positionSentAt atomic.Int64  // time of the last mark, or of the hello
	pingedAt       atomic.Int64  // time of the last ping
	started        atomic.Bool   // hello was sent
	caughtUp       atomic.Bool   // it once was within MaxBehind of the newest event
	writing        atomic.Bool   // a blocking write is in progress

	// Written by readLoop.
	pongAt    atomic.Int64 // time of the last pong
	messageAt atomic.Int64 // time of the last message; 0 before the first

	mu    sync.Mutex
	busy  bool // the flush runs
	again bool // the flush must check again for something to write
	ended bool // nothing more will be written
	todo  todo

	// For the flush only.
	epoch    string         // history of events that next refers to; a restore begins a new history
	next     uint64         // next event to send; 0 before hello
	versions [topics]uint64 // for each topic, the version of the state that was last sent

	// For readLoop only.
	quota time.Duration // when the rate limit for received frames is fully restored; see countFrame
}

// todo contains the pending output of a client, other than events and topic states.
type todo struct {
	messages [][]byte // frames
	position bool
	ping     bool
	pong     []byte // payload of the client's ping; nil for none
	close    *closeStatus
	abort    bool // end without a close frame
}

type closeStatus struct {
	code   Code
	reason string
}

// schedule makes the flush check for something to write. It reports whether the caller must start
// the flush.
func (c *client) schedule() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.again = true
	if c.busy || c.ended {
		return false
	}
	c.busy = true
	return true
}

// wake starts to write the client's pending output. It does not block.
func (c *client) wake() {
	if c.schedule() {
		c.hub.spawn(c.run)
	}
}

// wakeInline is like wake, but writes in the caller's goroutine if that cannot block. The hub uses it to wake many
// clients at once, because starting a thousand goroutines would delay the responses to check-ins.
func (c *client) wakeInline() {
	switch {
	case !c.schedule():
	case c.inMemory():
		for c.step(true) {
		}
	default:
		c.hub.spawn(c.run)
	}
}

// inMemory reports whether the next write needs nothing from the store: the hello was sent, the permissions are up to
// date, and the next events are in memory. Only the flush may call it.
func (c *client) inMemory() bool {
	return c.next != 0 && c.recheck.Load() <= c.audience.Load().AsOf && c.hub.log.covers(c.epoch, c.next)
}

// enqueue adds something to send. The caller must call wake afterwards.
func (c *client) enqueue(f func(*todo)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f(&c.todo)
}

// enqueueMessage adds a message; it returns false if too many are waiting. The caller must call
// wake afterwards.
func (c *client) enqueueMessage(frame []byte) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.todo.messages) >= maxMessages {
		return false
	}
	c.todo.messages = append(c.todo.messages, frame)
	return true
}

// close sends a close frame and ends the connection. Only the first call counts.
func (c *client) close(code Code, reason string) {
	c.enqueue(func(t *todo) {
		if t.close == nil {
			t.close = &closeStatus{code, reason}
		}
	})
	c.wake()
}

// abort ends the connection without a close frame.
func (c *client) abort() {
	c.wire.Close() //nolint:errcheck // it is not used any more
	c.enqueue(func(t *todo) { t.abort = true })
	c.wake()
}

// check enforces the limits of a client and sends what is due. The hub calls it at each tick.
func (c *client) check(now time.Duration, wall time.Time, head uint64) {
	l := &c.hub.cfg.Limits
	since := func(at *atomic.Int64) time.Duration { return now - time.Duration(at.Load()) }
	if !c.sub.Until.IsZero() && !wall.Before(c.sub.Until) {
		c.close(Forbidden, "the session has expired")
		return
	}
	// A client that does not answer a ping is gone.
	if c.pingedAt.Load() > c.pongAt.Load() && since(&c.pingedAt) > l.PongWithin {
		c.abort()
		return
	}
	// A client that had caught up is now too far behind in a blocked write. A deadline in the past interrupts that
	// write, and the flush then closes the connection with the code Slow.
	if c.writing.Load() && c.caughtUp.Load() && head > c.position.Load()+l.MaxBehind {
		c.wire.SetWriteDeadline(time.Unix(1, 0)) //nolint:errcheck // fails only if it is closed already
		return
	}

	// Wake the flush to retry the hello, to send a ping, or to send a mark after events that were filtered out.
	due := !c.started.Load() // Without a hello, the client waits for this node to catch up.
	// A page sends a message every 2 s, so its silence is the first sign of a lost network.
	hasFallenSilent := c.messageAt.Load() > c.pingedAt.Load() && since(&c.messageAt) >= l.Silence
	if hasFallenSilent || since(&c.pingedAt) >= l.PingEvery && now-c.connectedAt >= l.PingEvery {
		c.enqueue(func(t *todo) { t.ping = true })
		due = true
	}
	if due || c.filtered() && head > c.lastSent.Load() && since(&c.positionSentAt) >= l.PositionEvery {
		c.wake()
	}
}

// isUnresponsive reports whether the client has sent nothing since a ping that is older than Limits.Silence.
//
// For example, a phone sends its last message at 07:00:00, and gets a ping at 07:00:03. It is unresponsive from
// 07:00:06, and is disconnected at 07:00:11.
func (c *client) isUnresponsive(now time.Duration) bool {
	pingedAt := c.pingedAt.Load()
	heardAt := max(c.pongAt.Load(), c.messageAt.Load())
	return pingedAt > heardAt && now-time.Duration(pingedAt) > c.hub.cfg.Limits.Silence
}

// filtered reports whether the client gets only some of the events.
func (c *client) filtered() bool { return c.sub.Topics.Has(Attendance) && !c.audience.Load().All }

// flush writes until there is nothing left to write.
func (c *client) flush() {
	for c.step(false) {
	}
}

// step does one write and reports whether to continue. If quick is set, step never blocks: it hands whatever the socket
// does not accept immediately to a new goroutine.
func (c *client) step(quick bool) bool {
	// Take the pending output, or end the flush if there is none.
	c.mu.Lock()
	if !c.again || c.ended {
		c.busy = false
		c.mu.Unlock()
		return false
	}
	c.again = false
	t := c.todo
	c.todo = todo{}
	c.mu.Unlock()
	if t.abort {
		return c.closeBroken()
	}

	// Compose the frames. Closing and blocking writes must not run in a quick step.
	out := outputs.Get().(*output)
	if t.close == nil {
		t.close = c.compose(out, &t)
	}
	switch {
	case t.close != nil && quick:
		out.release()
		c.hub.spawn(func() { c.sendClose(*t.close, nil) })
		return false
	case t.close != nil:
		out.release()
		return c.sendClose(*t.close, nil)
	case !quick:
		return c.write(out, 0)
	}

	// Write what the socket accepts at once. A new goroutine writes the rest, and continues as the flush.
	n := c.tryWrite(out.bufs)
	if n < out.bytes {
		c.hub.spawn(func() {
			if c.write(out, n) {
				c.flush()
			}
		})
		return false
	}
	c.advance(out)
	out.release()
	return true
}

// write writes out, except for its first sent bytes, which the socket has already accepted. It reports whether the
// flush should continue.
func (c *client) write(out *output, sent int) bool {
	defer out.release()
	rest, err := c.send(out.bufs, sent)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		// The client receives this if it reads again soon, or else finds the connection closed.
		return c.sendClose(closeStatus{Slow, "not read in time"}, rest)
	case err != nil:
		return c.closeBroken()
	}
	c.advance(out)
	return true
}

// send writes bufs, which consist of whole frames, and skips their first sent bytes. After an error, rest is the
// remainder of the frame that was partly written.
func (c *client) send(bufs net.Buffers, sent int) (rest []byte, err error) {
	unsent := make(net.Buffers, 0, len(bufs)) // a copy, because WriteTo consumes it
	skip := sent
	for _, b := range bufs {
		n := min(skip, len(b))
		skip -= n
		if n < len(b) {
			unsent = append(unsent, b[n:])
		}
	}
	if len(unsent) == 0 {
		return nil, nil
	}
	c.writing.Store(true)
	defer c.writing.Store(false)
	if err := c.wire.SetWriteDeadline(time.Now().Add(c.hub.cfg.Limits.Write)); err != nil {
		return nil, err
	}
	n, err := unsent.WriteTo(c.wire)
	if err != nil {
		return remainder(bufs, int64(sent)+n), err
	}
	return nil, c.wire.SetWriteDeadline(time.Time{}) // tryWrite sets none
}

// tryWrite writes what it can without blocking, and returns the number of bytes.
func (c *client) tryWrite(bufs net.Buffers) (sent int) {
	if c.raw == nil {
		return 0
	}
	for _, b := range bufs {
		n := c.raw.write(b)
		sent += n
		if n < len(b) {
			break
		}
	}
	return sent
}

// remainder returns the unsent part of the frame in which the first n bytes of bufs end. Each
// buffer consists of whole frames.
func remainder(bufs net.Buffers, n int64) []byte {
	for _, b := range bufs {
		if n < int64(len(b)) {
			return b[n:boundary(b, int(n))]
		}
		n -= int64(len(b))
	}
	return nil
}

// advance moves the cursor after a write.
func (c *client) advance(out *output) {
	if c.next == 0 {
		return // only control frames so far
	}
	c.next = out.next
	c.position.Store(out.next - 1)
	c.lastSent.Store(max(c.lastSent.Load(), out.last))
	if out.events > 0 {
		age := time.Duration(-1) // Events from before the connection have no meaningful delivery delay.
		if out.at >= c.connectedAt {
			age = c.hub.now() - out.at
		}
		c.hub.cfg.Observe.Sent(out.events, age)
	}
	// One write may not hold everything.
	if _, head := c.hub.log.head(); c.next <= head {
		c.mu.Lock()
		c.again = true
		c.mu.Unlock()
	}
}

// sendClose sends a close frame, after the rest of a partly written frame, and ends the flush. The peer then has
// closeTimeout to end the connection, before readLoop closes it.
func (c *client) sendClose(s closeStatus, rest []byte) bool {
	c.hub.cfg.Observe.Closed(s.code)
	if _, err := c.send(net.Buffers{rest, appendClose(nil, s.code, s.reason)}, 0); err != nil {
		return c.closeBroken()
	}
	if half, ok := c.wire.(interface{ CloseWrite() error }); ok {
		half.CloseWrite() //nolint:errcheck // the connection ends in any case
	}
	c.wire.SetReadDeadline(time.Now().Add(closeTimeout)) //nolint:errcheck // as above
	return c.stop()
}

// closeBroken closes a broken connection and ends the flush.
func (c *client) closeBroken() bool {
	c.wire.Close() //nolint:errcheck // it is broken
	return c.stop()
}

// stop ends the flush for good. It returns false, as step does at the end.
func (c *client) stop() bool {
	c.mu.Lock()
	c.ended, c.busy = true, false
	c.mu.Unlock()
	close(c.done)
	return false
}

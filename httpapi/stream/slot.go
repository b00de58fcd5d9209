package stream

import (
	"context"
	"net"
	"slices"
	"time"

	"github.com/gorilla/websocket"
)

// Slot is a reserved connection. The caller reserves it before the WebSocket upgrade, so that it can still refuse too
// many connections with an HTTP status. The caller must then call Serve or Release.
type Slot struct {
	hub  *Hub
	user uint64
}

// Reserve reserves a connection for a user. Errors: ErrClosing, ErrFull, ErrTooMany.
func (h *Hub) Reserve(user uint64) (*Slot, error) {
	if err := h.reserve(user); err != nil {
		return nil, err
	}
	h.endIdle()
	return &Slot{hub: h, user: user}, nil
}

func (h *Hub) reserve(user uint64) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.closing:
		return ErrClosing
	case h.used >= h.cfg.Limits.PerNode:
		return ErrFull
	case h.slots[user] >= h.cfg.Limits.PerPerson:
		return ErrTooMany
	}
	h.used++
	h.slots[user]++
	return nil
}

// Release frees a slot without a connection.
func (s *Slot) Release() {
	s.hub.mu.Lock()
	defer s.hub.mu.Unlock()
	s.hub.release(s.user)
}

// release frees a slot of a user. The caller holds h.mu.
func (h *Hub) release(user uint64) {
	h.used--
	h.slots[user]--
	if h.slots[user] == 0 {
		delete(h.slots, user)
	}
	if h.closing && h.used == 0 {
		close(h.empty)
	}
}

// Subscriber describes an authorized client.
type Subscriber struct {
	Topics Topics
	// Position is where to resume; nil starts at the newest event.
	Position *Position
	// Audience describes whose events the user may see when the connection starts.
	Audience Audience
	// Recheck reads the audience again. The result must reflect at least every event that the Source has returned so
	// far. ErrForbidden closes the connection with the code Forbidden.
	Recheck func(ctx context.Context) (Audience, error)
	// Until is when the session expires; zero for never.
	Until time.Time
	// Ended is called once when the connection has ended. It must not block or use the hub. Optional.
	Ended func()
}

// Position is where a client resumes: after the event with the number After. Epoch names the history of events to which
// that number belongs. Restoring a backup begins a new history.
type Position struct {
	Epoch string
	After uint64
}

// Serve starts to serve a connection of the slot's user, and returns.
func (s *Slot) Serve(conn *websocket.Conn, sub Subscriber) {
	wire := conn.NetConn()
	limitBuffer(wire)
	c := s.hub.attach(s.user, wire, sub)
	go c.readLoop(conn)
}

// attach adds a client to the hub.
func (h *Hub) attach(user uint64, wire net.Conn, sub Subscriber) *client {
	c := &client{hub: h, user: user, wire: wire, sub: sub, done: make(chan struct{}), connectedAt: h.now()}
	c.run = c.flush
	c.raw = newRawWriter(wire)
	c.pongAt.Store(int64(c.connectedAt))
	a := sub.Audience
	c.audience.Store(&a)
	h.mu.Lock()
	c.recheck.Store(h.permissionsSeq) // permissions may have changed since the caller read them
	h.clients[c] = struct{}{}
	h.byUser[user] = append(h.byUser[user], c)
	for t := range topics {
		if sub.Topics.Has(t) {
			h.subscribers[t]++
		}
	}
	if a.All && sub.Topics.Has(Attendance) {
		h.unfiltered = append(h.unfiltered, c)
	}
	if !a.All && a.People != nil { // The user sees the members of some groups, as a teacher does.
		h.groups = append(h.groups, c)
	}
	h.waiting[c] = struct{}{}
	closing := h.closing
	h.mu.Unlock()
	if closing {
		c.close(GoingAway, ErrClosing.Error())
	}
	c.wake()
	return c
}

// detach removes a client whose connection has ended.
func (h *Hub) detach(c *client) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, known := h.clients[c]; !known {
		return
	}
	delete(h.clients, c)
	delete(h.waiting, c)
	h.byUser[c.user] = remove(h.byUser[c.user], c)
	if len(h.byUser[c.user]) == 0 {
		delete(h.byUser, c.user)
	}
	for t := range topics {
		if c.sub.Topics.Has(t) {
			h.subscribers[t]--
		}
	}
	h.unfiltered = remove(h.unfiltered, c)
	h.groups = remove(h.groups, c)
	h.release(c.user)
	if c.sub.Ended != nil {
		c.sub.Ended()
	}
}

// started records that a client has its hello, the first frame, which contains its starting position.
func (h *Hub) started(c *client) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.waiting, c)
}

// remove removes a client from a list. It changes the order.
func remove(list []*client, c *client) []*client {
	i := slices.Index(list, c)
	if i < 0 {
		return list
	}
	last := len(list) - 1
	list[i], list[last] = list[last], nil
	return list[:last]
}

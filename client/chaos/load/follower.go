package load

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
)

// Follower is a client of the event stream that moves from node to node and resumes where it stopped. It records every
// frame that violates the guarantees of the stream. It is unrelated to the followers of Raft.
type Follower struct {
	name string
	full bool   // may see all events, so there must be no gap
	self uint64 // the only user whose events it may see, or 0

	mu       sync.Mutex
	epoch    string // id of the event history; empty before the first connection
	pos      uint64 // sequence number up to which it has all events
	first    uint64 // pos at the beginning
	events   []api.Frame
	marks    int            // number of "mark" frames
	faults   []string       // violations found
	connects map[string]int // number of connections by node
	ends     map[int]int    // by close code; 0 for broken connections

	end context.CancelFunc
	wg  sync.WaitGroup
}

// Follow starts a follower, which runs until Stop is called. at contains an API client for each node that it may
// connect to, all with the same session. full means that the user may see all events; self, if it is not 0, is the only
// user whose events the follower may see.
func Follow(name string, at []api.Client, full bool, self uint64) *Follower {
	ctx, end := context.WithCancel(context.Background())
	f := newFollower(name, full, self)
	f.end = end
	f.wg.Go(func() {
		for ctx.Err() == nil {
			f.connect(ctx, at[rand.IntN(len(at))])
		}
	})
	return f
}

func newFollower(name string, full bool, self uint64) *Follower {
	return &Follower{name: name, full: full, self: self, connects: map[string]int{}, ends: map[int]int{}}
}

// maxConnection bounds how long a follower stays connected to a node.
const maxConnection = 3 * time.Second

// connect reads from one connection until it ends.
func (f *Follower) connect(ctx context.Context, c api.Client) {
	query := url.Values{"topics": {"attendance"}}
	f.mu.Lock()
	if f.epoch != "" {
		query.Set("epoch", f.epoch)
		query.Set("after", strconv.FormatUint(f.pos, 10))
	}
	f.mu.Unlock()
	s, err := c.Stream(ctx, query)
	if err != nil {
		if refused, ok := errors.AsType[*api.Refused](err); ok && !isTemporary(refused.Response) {
			f.fault("%v", err)
		}
		_ = clock.Sleep(ctx, clock.System{}, 20*time.Millisecond, nil) // the loop checks ctx
		return
	}
	defer s.Close()
	stop := context.AfterFunc(ctx, s.Close)
	defer stop()
	until := time.Now().Add(time.Duration(rand.Int64N(int64(maxConnection))))
	for first := true; ; first = false {
		frame, err := s.Next(until)
		if err != nil {
			f.mu.Lock()
			f.ends[api.CloseCode(err)]++
			f.mu.Unlock()
			return
		}
		if first && frame.T != "hello" {
			f.fault("the first frame is %s", frame.Text)
		}
		f.receive(frame)
	}
}

// isTemporary reports whether a response is expected during faults: from a node that cannot respond for now, or from a
// load balancer that reaches no node.
func isTemporary(r *api.Response) bool {
	switch r.Status {
	case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		return true
	case http.StatusBadGateway, http.StatusGatewayTimeout:
		return r.Header.Get("X-Hadir-Node") == ""
	}
	return false
}

func (f *Follower) fault(format string, args ...any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.faults = append(f.faults, f.name+": "+fmt.Sprintf(format, args...))
}

// receive checks and records a frame. A "hello" begins each connection, and must continue exactly at f.pos after a
// reconnection. An "event" must come after f.pos. A "mark" advances f.pos past events that the user may not see.
func (f *Follower) receive(frame api.Frame) {
	f.mu.Lock()
	defer f.mu.Unlock()
	fault := func(format string, args ...any) {
		f.faults = append(f.faults, f.name+": "+fmt.Sprintf(format, args...))
	}
	switch frame.T {
	case "hello":
		f.connects[frame.Node]++
		switch {
		case f.epoch == "":
			f.epoch, f.pos, f.first = frame.Epoch, frame.Seq, frame.Seq
		case frame.Resume != "ok" || frame.Seq != f.pos || frame.Epoch != f.epoch:
			fault("wrong resume after %d: %s", f.pos, frame.Text)
		}
	case "event":
		if frame.Seq <= f.pos || (f.full && frame.Seq != f.pos+1) {
			fault("event %d after %d", frame.Seq, f.pos)
		}
		if f.self != 0 && frame.UserID != f.self {
			fault("event of another user: %s", frame.Text)
		}
		f.pos = frame.Seq
		f.events = append(f.events, frame)
	case "mark":
		if frame.Seq < f.pos {
			fault("mark %d after %d", frame.Seq, f.pos)
		}
		f.pos = frame.Seq
		f.marks++
	}
}

// AwaitSeq waits until the follower has all events up to seq.
func (f *Follower) AwaitSeq(ctx context.Context, seq uint64) error {
	return api.Await(ctx, func() error {
		f.mu.Lock()
		defer f.mu.Unlock()
		if f.pos < seq {
			return fmt.Errorf("%s is at %d of %d", f.name, f.pos, seq)
		}
		return nil
	})
}

// Name returns the follower's name.
func (f *Follower) Name() string { return f.name }

// Stop stops the follower.
func (f *Follower) Stop() {
	f.end()
	f.wg.Wait()
}

// Check compares the events that were received with the log, and returns all faults. want reports
// whether the follower had to receive an event. Check must be called after Stop.
func (f *Follower) Check(log []api.Frame, want func(api.Frame) bool) []string {
	newest := uint64(0)
	if len(log) > 0 {
		newest = log[len(log)-1].Seq
	}
	wanted := slices.DeleteFunc(slices.Clone(log), func(e api.Frame) bool { return e.Seq <= f.first || !want(e) })
	for i, e := range wanted {
		if i == len(f.events) {
			return append(f.faults, fmt.Sprintf("%s: event %d and the following ones are missing", f.name, e.Seq))
		}
		if f.events[i].Text != e.Text {
			return append(f.faults, fmt.Sprintf("%s: received %s, but the log has %s", f.name, f.events[i].Text, e.Text))
		}
	}
	// Further events are valid only if they happened after the log was read.
	for _, e := range f.events[len(wanted):] {
		if e.Seq <= newest {
			return append(f.faults, fmt.Sprintf("%s: received %s, which is not in the log", f.name, e.Text))
		}
	}
	return f.faults
}

// String returns a summary in one line.
func (f *Follower) String() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return fmt.Sprintf("%s: %d events and %d marks from %d to %d; connections %v; ends by code %v; faults %d", f.name, len(f.events), f.marks,
		f.first+1, f.pos, f.connects, f.ends, len(f.faults))
}

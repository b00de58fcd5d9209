package rpc

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

const (
	// aliveEvery is the interval of the keepalive check. An end that has sent no other frame since the previous check
	// sends a frame of kind alive. A connection ends after maxSilent intervals without input, which is 7.5 to 10 s
	// after the last byte.
	aliveEvery = 2500 * time.Millisecond
	maxSilent  = 3

	maxRequests = 16 << 10 // in progress, in each direction
	maxUnsent   = 16 << 20 // bytes that wait to be written
	readBuffer  = 32 << 10
	maxSpare    = 256 << 10 // a larger buffer is not kept for the next write
)

var (
	// ErrUnreachable means that a request was not sent, so nothing has happened at the other node.
	ErrUnreachable = errors.New("cannot reach node")

	errSilent  = errors.New("connection closed: the other node is silent")
	errBacklog = errors.New("too many requests wait for the other node")
)

// RemoteError is the error that the other node's handler has returned.
type RemoteError struct{ Text string }

// Error implements error.
func (e *RemoteError) Error() string { return "refused by the other node: " + e.Text }

// Handler serves a request, and returns a response of at most MaxBody bytes. It is called concurrently. ctx is done
// when the caller's deadline passes, the caller cancels the request, or the connection closes. If the handler returns
// an error, the caller receives its text as a [RemoteError].
type Handler func(ctx context.Context, method string, body []byte) ([]byte, error)

// Conn is one end of a connection between two nodes. It carries many concurrent requests, and matches each response to
// its request by an id. Its methods may be called concurrently.
type Conn struct {
	conn   net.Conn
	clock  clock.Clock
	handle Handler
	life   context.Context // its cause is why the connection has ended
	end    context.CancelCauseFunc
	wg     sync.WaitGroup
	heard  atomic.Bool   // something was received since the last check
	spoke  atomic.Bool   // a frame other than alive was queued since the last check
	wake   chan struct{} // signals the writer that unsent has grown

	mu      sync.Mutex
	unsent  []byte
	last    uint32                        // id of the last request that was sent
	sent    map[uint32]chan<- frame       // this end's requests that wait for a response, by id
	serving map[uint32]context.CancelFunc // the other end's requests whose handlers are running, by id
}

// New returns a Conn that uses conn, whose handshake must be complete. The caller must call [Conn.Run]. If handle is
// nil, an incoming request closes the connection.
func New(conn net.Conn, c clock.Clock, handle Handler) *Conn {
	out := &Conn{
		conn: conn, clock: c, handle: handle, wake: make(chan struct{}, 1),
		sent: make(map[uint32]chan<- frame), serving: make(map[uint32]context.CancelFunc),
	}
	out.life, out.end = context.WithCancelCause(context.Background())
	return out
}

// Run serves the connection until it ends, closes it, waits for all handlers and returns why it has ended.
func (c *Conn) Run() error {
	c.wg.Go(c.write)
	c.wg.Go(c.watch)
	c.wg.Go(func() {
		<-c.life.Done()
		c.conn.Close() //nolint:errcheck // the reader and the writer get the error
	})
	r := bufio.NewReaderSize(activityReader{c}, readBuffer)
	for {
		f, err := readFrame(r)
		if err == nil {
			err = c.receive(f)
		}
		if err != nil {
			c.end(err)
			break
		}
	}
	c.wg.Wait()
	return context.Cause(c.life)
}

// Close ends the connection. It does not wait for Run.
func (c *Conn) Close() { c.end(net.ErrClosed) }

// Ended reports whether the connection has ended.
func (c *Conn) Ended() bool { return c.life.Err() != nil }

// activityReader sets Conn.heard whenever bytes arrive. A peer thus counts as alive even in the middle of a large
// frame.
type activityReader struct{ *Conn }

func (r activityReader) Read(p []byte) (int, error) {
	n, err := r.conn.Read(p)
	if n > 0 {
		r.heard.Store(true)
	}
	return n, err
}

// Call sends a request and waits until the response arrives, ctx is done, or the connection closes. It returns
// [ErrUnreachable] if the request was not sent, and a [*RemoteError] if the handler failed. After any other error, the
// peer may or may not have handled the request.
func (c *Conn) Call(ctx context.Context, method string, body []byte) ([]byte, error) {
	f := frame{kind: request, method: method, body: body}
	deadline, limited := ctx.Deadline()
	switch {
	case len(method) > maxMethod || len(body) > MaxBody:
		return nil, fmt.Errorf("%w: request %.40q has %d bytes, at most %d", ErrUnreachable, method, len(body), MaxBody)
	case ctx.Err() != nil:
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, ctx.Err())
	case limited:
		f.budget = budget(deadline)
	}
	got := make(chan frame, 1)
	id, err := c.request(f, got)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	select {
	case f = <-got:
	case <-ctx.Done():
		_ = c.send(frame{kind: cancel, id: id}) // the end of the connection cancels it, too
		return nil, ctx.Err()
	case <-c.life.Done():
		select {
		case f = <-got: // The response arrived just before the connection ended.
		default:
			return nil, context.Cause(c.life)
		}
	}
	switch {
	case f.kind == response:
		return f.body, nil
	case limited && timeLeft(deadline) <= 0:
		// The handler has the same deadline as the caller, so its timeout error may arrive before ctx is done.
		return nil, context.DeadlineExceeded
	default:
		return nil, &RemoteError{string(f.body)}
	}
}

// budget returns the timeout to send with a request. It is rounded up to milliseconds, so that the handler does not
// time out before the caller.
func budget(deadline time.Time) time.Duration {
	left := min(max(timeLeft(deadline), 1), math.MaxUint32*time.Millisecond)
	return (left + time.Millisecond - 1).Truncate(time.Millisecond)
}

func timeLeft(deadline time.Time) time.Duration {
	return time.Until(deadline) //nolint:forbidigo // contexts end by the system's clock
}

// request queues a request under a new id. After an error it is not sent.
func (c *Conn) request(f frame, got chan<- frame) (id uint32, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.sent) >= maxRequests {
		return 0, errBacklog
	}
	// Advance to the next id that is not in use. Ids wrap around.
	for used := true; used; _, used = c.sent[c.last] {
		c.last++
	}
	f.id = c.last
	if err := c.queue(f); err != nil {
		return 0, err
	}
	c.sent[f.id] = got
	return f.id, nil
}

// receive takes a frame of the other end. An error ends the connection.
func (c *Conn) receive(f frame) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch f.kind {
	case response, failure:
		got, ok := c.sent[f.id]
		if !ok {
			return fmt.Errorf("%w: response without a request", errMalformed)
		}
		delete(c.sent, f.id)
		got <- f
	case request:
		// The other end breaks the protocol if it reuses an id, calls an end that serves nothing, or exceeds the limit.
		if _, used := c.serving[f.id]; used || c.handle == nil || len(c.serving) >= maxRequests {
			return fmt.Errorf("%w: request %d beside %d others", errMalformed, f.id, len(c.serving))
		}
		ctx, stop := c.life, context.CancelFunc(nil)
		if f.budget > 0 {
			ctx, stop = context.WithTimeout(ctx, f.budget)
		} else {
			ctx, stop = context.WithCancel(ctx)
		}
		c.serving[f.id] = stop
		c.wg.Go(func() { c.serve(ctx, f) })
	case cancel:
		if stop, ok := c.serving[f.id]; ok { // else the response is on its way
			stop()
		}
	}
	return nil
}

// serve runs the handler for a request, and queues the response.
func (c *Conn) serve(ctx context.Context, f frame) {
	out := frame{kind: response, id: f.id}
	var err error
	out.body, err = c.handle(ctx, f.method, f.body)
	if err == nil && len(out.body) > MaxBody {
		err = fmt.Errorf("response has %d bytes, at most %d", len(out.body), MaxBody)
	}
	if err != nil {
		text := err.Error()
		out.kind, out.body = failure, []byte(text[:min(len(text), MaxBody)])
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.serving[f.id]()
	delete(c.serving, f.id)
	if err := c.queue(out); err != nil {
		c.end(err) // else the caller would wait for a response that never comes
	}
}

func (c *Conn) send(f frame) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.queue(f)
}

// queue queues a frame. c.mu is locked.
func (c *Conn) queue(f frame) error {
	if c.life.Err() != nil {
		return context.Cause(c.life)
	}
	if len(c.unsent) > maxUnsent {
		return errBacklog
	}
	c.unsent = f.append(c.unsent)
	c.spoke.Store(f.kind != alive)
	select {
	case c.wake <- struct{}{}:
	default:
	}
	return nil
}

// write sends the queued frames until the connection ends. It combines all waiting frames into one write.
func (c *Conn) write() {
	var spare []byte
	for {
		select {
		case <-c.wake:
		case <-c.life.Done():
			return
		}
		if c.isBusy() {
			runtime.Gosched() // goroutines that can run now may add frames
		}
		c.mu.Lock()
		b := c.unsent
		c.unsent = spare[:0]
		c.mu.Unlock()
		if _, err := c.conn.Write(b); err != nil {
			c.end(err)
			return
		}
		if spare = b; cap(spare) > maxSpare {
			spare = nil
		}
	}
}

// isBusy reports whether other calls are in progress. Otherwise, yielding would only wake another thread.
func (c *Conn) isBusy() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.sent) > 1 || len(c.serving) > 0
}

// watch sends frames of kind alive, and ends the connection when the other end is silent.
func (c *Conn) watch() {
	silent := 0
	for clock.AwaitTick(c.life, c.clock, aliveEvery, nil) == nil {
		silent++
		if c.heard.Swap(false) {
			silent = 0
		}
		if silent == maxSilent {
			c.end(errSilent)
			return
		}
		if c.spoke.Swap(false) {
			continue
		}
		if err := c.send(frame{kind: alive}); err != nil {
			c.end(err)
			return
		}
	}
}

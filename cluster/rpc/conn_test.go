package rpc

import (
	"context"
	"errors"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/hadir-school/hadir/internal/clock"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// run runs a connection until the test ends.
func run(t *testing.T, c *Conn) *Conn {
	t.Helper()
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = c.Run() // tests that need the reason call Run themselves
	}()
	t.Cleanup(func() {
		c.Close()
		<-done
	})
	return c
}

// connect returns a connection to a handler.
func connect(t *testing.T, handle Handler) *Conn {
	t.Helper()
	a, b := net.Pipe()
	run(t, New(b, clock.System{}, handle))
	return run(t, New(a, clock.System{}, nil))
}

// awaitSent waits until a number of requests wait for their responses.
func awaitSent(c *Conn, n int) {
	for sent := -1; sent != n; {
		time.Sleep(time.Millisecond) // polling interval
		c.mu.Lock()
		sent = len(c.sent)
		c.mu.Unlock()
	}
}

func echo(_ context.Context, method string, body []byte) ([]byte, error) {
	return append([]byte(method+" "), body...), nil
}

func TestRequestsGetTheirOwnResponses(t *testing.T) {
	c := connect(t, echo)
	var wg sync.WaitGroup
	for i := range 200 {
		wg.Go(func() {
			for j := range 20 {
				body := strconv.Itoa(1000*i + j)
				if got, err := c.Call(t.Context(), "echo", []byte(body)); err != nil || string(got) != "echo "+body {
					t.Errorf("%s: %q, %v", body, got, err)
				}
			}
		})
	}
	wg.Wait()
}

func TestResponseDoesNotWaitForEarlierRequests(t *testing.T) {
	entered, second := make(chan struct{}), make(chan struct{})
	c := connect(t, func(_ context.Context, method string, _ []byte) ([]byte, error) {
		if method == "first" {
			close(entered)
			<-second
		}
		return nil, nil
	})
	first := make(chan error)
	go func() {
		_, err := c.Call(t.Context(), "first", nil)
		first <- err
	}()
	<-entered
	if _, err := c.Call(t.Context(), "second", nil); err != nil {
		t.Error(err)
	}
	close(second)
	if err := <-first; err != nil {
		t.Error(err)
	}
}

func TestCallerGetsTheErrorOfTheHandler(t *testing.T) {
	c := connect(t, func(_ context.Context, method string, _ []byte) ([]byte, error) {
		if method == "large" {
			return make([]byte, MaxBody+1), nil
		}
		return nil, errors.New("not today")
	})
	for method, want := range map[string]string{"any": "not today", "large": "response has"} {
		_, err := c.Call(t.Context(), method, nil)
		var remote *RemoteError
		if !errors.As(err, &remote) || !strings.Contains(err.Error(), want) || errors.Is(err, ErrUnreachable) {
			t.Errorf("%s: %v", method, err)
		}
	}
}

func TestHandlerEndsWithTheCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		left := make(chan time.Duration, 1)
		entered, ended := make(chan struct{}, 1), make(chan struct{}, 1)
		c := connect(t, func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			if deadline, ok := ctx.Deadline(); ok {
				left <- time.Until(deadline)
			}
			entered <- struct{}{}
			<-ctx.Done()
			ended <- struct{}{}
			return nil, ctx.Err()
		})
		ctx, cancel := context.WithTimeout(t.Context(), 1500*time.Millisecond)
		defer cancel()
		if _, err := c.Call(ctx, "wait", nil); !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, ErrUnreachable) {
			t.Errorf("after the deadline: %v", err)
		}
		<-entered
		<-ended
		if got := <-left; got != 1500*time.Millisecond {
			t.Errorf("the handler has %s", got)
		}
		ctx, cancel = context.WithCancel(t.Context())
		go func() {
			<-entered
			cancel()
		}()
		if _, err := c.Call(ctx, "wait", nil); !errors.Is(err, context.Canceled) || errors.Is(err, ErrUnreachable) {
			t.Errorf("after the cancel: %v", err)
		}
		<-ended
		if _, err := c.Call(ctx, "wait", nil); !errors.Is(err, context.Canceled) || !errors.Is(err, ErrUnreachable) {
			t.Errorf("canceled before the call: %v", err)
		}
	})
}

// lateContext has a deadline whose timer has not fired yet.
type lateContext struct {
	context.Context
	deadline time.Time
}

func (c lateContext) Deadline() (time.Time, bool) { return c.deadline, true }

func TestEndOfTheTimeIsNoRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := connect(t, func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		})
		for _, left := range []time.Duration{0, time.Microsecond, time.Second, time.Second + 999*time.Microsecond} {
			_, err := c.Call(lateContext{t.Context(), time.Now().Add(left)}, "wait", nil)
			if !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("with %s left: %v", left, err)
			}
		}
	})
}

// cutConn ends after a number of bytes.
type cutConn struct {
	net.Conn
	write, read int // bytes that are left
}

func (c *cutConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p[:min(len(p), c.write)])
	c.write -= n
	if err == nil && n < len(p) {
		c.Close() //nolint:errcheck // test
		err = io.ErrClosedPipe
	}
	return n, err
}

func (c *cutConn) Read(p []byte) (int, error) {
	if c.read == 0 {
		c.Close() //nolint:errcheck // test
		return 0, io.ErrUnexpectedEOF
	}
	n, err := c.Conn.Read(p[:min(len(p), c.read)])
	c.read -= n
	return n, err
}

// TestLostConnectionNeverHidesARequest cuts the connection after each byte of a request and of its response.
func TestLostConnectionNeverHidesARequest(t *testing.T) {
	const all = 1 << 20
	sent := len(frame{kind: request, method: "echo", body: []byte("x")}.append(nil))
	received := len(frame{kind: response, body: []byte("echo x")}.append(nil))
	try := func(write, read int) (served bool, err error) {
		a, b := net.Pipe()
		var handled atomic.Bool
		server := New(b, clock.System{}, func(ctx context.Context, method string, body []byte) ([]byte, error) {
			handled.Store(true)
			return echo(ctx, method, body)
		})
		client := New(&cutConn{Conn: a, write: write, read: read}, clock.System{}, nil)
		var wg sync.WaitGroup
		wg.Go(func() { _ = server.Run() }) // ends with the connection
		wg.Go(func() { _ = client.Run() })
		_, err = client.Call(t.Context(), "echo", []byte("x"))
		client.Close()
		wg.Wait()
		return handled.Load(), err
	}
	for n := range sent {
		if served, err := try(n, all); err == nil || served {
			t.Errorf("%d of %d bytes sent: served %t, %v", n, sent, served, err)
		}
	}
	for n := range received {
		if served, err := try(all, n); err == nil || served && errors.Is(err, ErrUnreachable) {
			t.Errorf("%d of %d bytes received: served %t, %v", n, received, served, err)
		}
	}
	if served, err := try(sent, received); err != nil || !served {
		t.Errorf("all bytes: %v", err)
	}
}

func TestEndedConnectionSendsNothing(t *testing.T) {
	c := connect(t, echo)
	c.Close()
	if _, err := c.Call(t.Context(), "echo", nil); !errors.Is(err, ErrUnreachable) || !errors.Is(err, net.ErrClosed) || !c.Ended() {
		t.Errorf("%v, ended %t", err, c.Ended())
	}
}

func TestSilentPeerIsDetected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := net.Pipe()
		c := New(a, clock.System{}, nil)
		go io.Copy(io.Discard, b) //nolint:errcheck // a frozen process whose buffers are not full yet
		start := time.Now()
		failed := make(chan error)
		go func() {
			_, err := c.Call(t.Context(), "any", nil)
			failed <- err
		}()
		if err := c.Run(); !errors.Is(err, errSilent) {
			t.Errorf("ended with %v", err)
		}
		if took := time.Since(start); took < 5*time.Second || took > 10*time.Second {
			t.Errorf("ended after %s", took)
		}
		if err := <-failed; !errors.Is(err, errSilent) || errors.Is(err, ErrUnreachable) {
			t.Errorf("the call: %v", err)
		}
	})
}

func TestIdleConnectionStaysOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := connect(t, func(ctx context.Context, method string, body []byte) ([]byte, error) {
			time.Sleep(time.Minute) // fake time: a handler may take longer than a peer may be silent
			return echo(ctx, method, body)
		})
		for range 3 {
			time.Sleep(time.Hour)
			if _, err := c.Call(t.Context(), "echo", nil); err != nil {
				t.Error(err)
			}
		}
	})
}

// TestPeerThatDoesNotReadBlocksNoCaller fills the buffer of unsent bytes.
func TestPeerThatDoesNotReadBlocksNoCaller(t *testing.T) {
	a, b := net.Pipe()
	defer b.Close() //nolint:errcheck // test
	c := run(t, New(a, clock.System{}, nil))
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	var refused atomic.Int32
	for range 2 * maxUnsent / MaxBody {
		wg.Go(func() {
			if _, err := c.Call(ctx, "any", make([]byte, MaxBody)); errors.Is(err, ErrUnreachable) {
				if !errors.Is(err, errBacklog) {
					t.Errorf("refused: %v", err)
				}
				if refused.Add(1) == maxUnsent/MaxBody/2 {
					cancel()
				}
			}
		})
	}
	wg.Wait()
	cancel()
}

func TestRequestsInProgressAreLimited(t *testing.T) {
	release := make(chan struct{})
	c := connect(t, func(context.Context, string, []byte) ([]byte, error) {
		<-release
		return nil, nil
	})
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	for range maxRequests {
		wg.Go(func() {
			if _, err := c.Call(ctx, "wait", nil); !errors.Is(err, context.Canceled) {
				t.Errorf("within the limit: %v", err)
			}
		})
	}
	awaitSent(c, maxRequests)
	if _, err := c.Call(t.Context(), "wait", nil); !errors.Is(err, ErrUnreachable) || !errors.Is(err, errBacklog) {
		t.Errorf("beyond the limit: %v", err)
	}
	cancel()
	wg.Wait()
	if _, err := c.Call(t.Context(), "wait", nil); !errors.Is(err, errBacklog) {
		t.Errorf("canceled requests without their responses do not count: %v", err)
	}
	close(release)
	awaitSent(c, 0)
	if _, err := c.Call(t.Context(), "wait", nil); err != nil {
		t.Errorf("after the responses: %v", err)
	}
}

func TestTooLargeRequestIsNotSent(t *testing.T) {
	c := connect(t, echo)
	for _, r := range []frame{{method: strings.Repeat("m", maxMethod+1)}, {body: make([]byte, MaxBody+1)}} {
		if _, err := c.Call(t.Context(), r.method, r.body); !errors.Is(err, ErrUnreachable) {
			t.Errorf("%d and %d bytes: %v", len(r.method), len(r.body), err)
		}
	}
	if _, err := c.Call(t.Context(), strings.Repeat("m", maxMethod), make([]byte, MaxBody/2)); err != nil {
		t.Errorf("a large request: %v", err)
	}
}

func TestUnexpectedFramesEndTheConnection(t *testing.T) {
	wait := func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
		<-ctx.Done()
		return nil, nil
	}
	twice := frame{kind: request, id: 1}.append(frame{kind: request, id: 1}.append(nil))
	for _, tc := range []struct {
		name   string
		handle Handler
		bytes  []byte
		want   error
	}{
		{"not a frame", wait, []byte("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), errMalformed},
		{"response without a request", wait, frame{kind: response, id: 1}.append(nil), errMalformed},
		{"id in use", wait, twice, errMalformed},
		{"request to an end without a handler", nil, frame{kind: request, id: 1}.append(nil), errMalformed},
		{"end within a frame", wait, twice[:3], io.EOF},
	} {
		t.Run(tc.name, func(t *testing.T) {
			a, b := net.Pipe()
			ended := make(chan error)
			go func() { ended <- New(a, clock.System{}, tc.handle).Run() }()
			b.Write(tc.bytes) //nolint:errcheck // the other end may close before it has read everything
			if errors.Is(tc.want, io.EOF) {
				b.Close() //nolint:errcheck // test
			}
			if err := <-ended; !errors.Is(err, tc.want) {
				t.Errorf("ended with %v", err)
			}
			b.Close() //nolint:errcheck // test
		})
	}
}

// countingConn counts writes and delays the first one until released.
type countingConn struct {
	net.Conn
	writes  atomic.Int32
	release chan struct{}
}

func (c *countingConn) Write(p []byte) (int, error) {
	if c.writes.Add(1) == 1 {
		<-c.release
	}
	return c.Conn.Write(p)
}

func TestQueuedFramesAreWrittenTogether(t *testing.T) {
	a, b := net.Pipe()
	run(t, New(b, clock.System{}, echo))
	counting := &countingConn{Conn: a, release: make(chan struct{})}
	c := run(t, New(counting, clock.System{}, nil))
	var wg sync.WaitGroup
	const requests = 100
	for range requests {
		wg.Go(func() {
			if _, err := c.Call(t.Context(), "echo", nil); err != nil {
				t.Error(err)
			}
		})
	}
	awaitSent(c, requests)
	close(counting.release)
	wg.Wait()
	if n := counting.writes.Load(); n > 2 {
		t.Errorf("%d writes for %d requests", n, requests)
	}
}

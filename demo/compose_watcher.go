package demo

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/internal/clock"
)

const (
	// A node that is starting responds to probePath at once. It would hold a request for /healthz, and seem frozen.
	probePath = "/readyz"

	probeEvery  = 100 * time.Millisecond
	dialTimeout = 500 * time.Millisecond // The address of a stopped container drops packets instead of refusing them.
	frozenAfter = 2 * time.Second        // A node on a busy machine still responds within this time.
)

// unreachable is the state of a container that does not respond, although its process was not seen to end. A watcher
// reports proc.Dead only at the moment when the container closes the connection.
const unreachable proc.State = "unreachable"

// dialFunc opens a connection, like net.Dialer.DialContext.
type dialFunc func(ctx context.Context, network, addr string) (net.Conn, error)

// watcher derives the state of a container from its HTTP port.
//
// It keeps one connection open and reads from it between probes, too. The kernel closes the connections of a killed
// process, so the watcher notices a kill at once. Polling would date the kill after the election that it has caused.
// The kernel also accepts connections for a paused process, which tells a paused container from an unreachable one.
type watcher struct {
	addr string
	dial dialFunc
	// report receives each observed state, with the time since which it holds. States repeat.
	report func(state proc.State, since time.Time)
}

// run watches the container until ctx ends.
func (w watcher) run(ctx context.Context) {
	for {
		state, lost := w.follow(ctx)
		if ctx.Err() != nil {
			return
		}
		w.report(state, lost)
		if clock.Sleep(ctx, clock.System{}, probeEvery, nil) != nil {
			return
		}
	}
}

func (w watcher) connect(ctx context.Context) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	return w.dial(ctx, "tcp", w.addr)
}

// follow sends probes over one connection until the container is lost, and returns its state and the time of
// the loss.
func (w watcher) follow(ctx context.Context) (proc.State, time.Time) {
	conn, err := w.connect(ctx)
	if err != nil {
		return unreachable, time.Now()
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { conn.Close() }) //nolint:errcheck // It only interrupts the reads.
	defer stop()

	c := probeConn{conn: conn, in: bufio.NewReader(conn)}
	for {
		sent := time.Now()
		if c.send(ctx, w.addr) != nil {
			return proc.Dead, sent
		}
		// A silent container is frozen if its kernel still accepts connections. receive then waits for the thaw.
		if c.isSilentFor(frozenAfter) {
			if !w.isReachable(ctx) {
				return unreachable, sent
			}
			w.report(proc.Frozen, sent)
		}
		if c.receive() != nil {
			return proc.Dead, time.Now()
		}
		w.report(proc.Running, time.Now())
		// This is the pause between two probes. A node sends nothing unasked, so only a closed connection ends it
		// early.
		if !c.isSilentFor(probeEvery) {
			return proc.Dead, time.Now()
		}
	}
}

// isReachable reports whether the container accepts a new connection.
func (w watcher) isReachable(ctx context.Context) bool {
	conn, err := w.connect(ctx)
	return err == nil && conn.Close() == nil
}

// probeConn is the connection of a watcher.
type probeConn struct {
	conn net.Conn
	in   *bufio.Reader
}

// send sends a probe.
func (c probeConn) send(ctx context.Context, addr string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+probePath, http.NoBody)
	if err != nil {
		return err
	}
	return req.Write(c.conn)
}

// isSilentFor reports whether the connection stays open and without data for a duration.
func (c probeConn) isSilentFor(d time.Duration) bool {
	if c.conn.SetReadDeadline(time.Now().Add(d)) != nil {
		return false
	}
	_, err := c.in.Peek(1)
	return errors.Is(err, os.ErrDeadlineExceeded)
}

// receive waits for a response, without a timeout. Any status shows that the process runs.
func (c probeConn) receive() error {
	if err := c.conn.SetReadDeadline(time.Time{}); err != nil {
		return err
	}
	resp, err := http.ReadResponse(c.in, nil)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	_, err = io.Copy(io.Discard, resp.Body)
	return err
}

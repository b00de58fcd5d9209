package transport

import (
	"net"
	"slices"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

const (
	// progressChunk is the number of bytes after which a deadline advances.
	progressChunk = 32 << 10
	// Written bytes may still wait in the buffers of the kernel or of a tunnel. They get the time that they need at
	// 64 kbit/s, up to maxDrain.
	drainPerByte = time.Second / 8000
	maxDrain     = 30 * time.Second
)

// SetSlack sets how long an exchange with a working peer may take because of slow disks and links. The slack is added
// to the deadline of each request, and to the leader's lease.
func (t *RaftTransport) SetSlack(d time.Duration) { t.stream.slackNanos.Store(int64(d)) }

func (s *streamLayer) slack() time.Duration { return time.Duration(s.slackNanos.Load()) }

// progressConn is an outbound Raft connection whose deadline advances while a request is being sent. raft sets one
// deadline for the whole request, which a snapshot or a large batch of entries can never meet on a thin link.
//
// It is not safe for concurrent use. raft sends one request at a time, and calls SetDeadline before each.
type progressConn struct {
	net.Conn
	clock clock.Clock
	slack func() time.Duration

	deadline time.Time // as set by raft; zero for none
	began    time.Time // when it was set
	sent     int64     // bytes written since then
}

// SetDeadline begins a request.
func (c *progressConn) SetDeadline(t time.Time) error {
	c.deadline, c.began = t, c.clock.Now()
	c.sent = 0
	return c.Conn.SetDeadline(t)
}

// Write writes p in chunks, and restarts the timeout after each.
func (c *progressConn) Write(p []byte) (int, error) {
	written := 0
	for chunk := range slices.Chunk(p, progressChunk) {
		n, err := c.Conn.Write(chunk)
		written += n
		if err != nil {
			return written, err
		}
		if err := c.advance(n); err != nil {
			return written, err
		}
	}
	return written, nil
}

// advance moves the deadline after n further bytes were written.
func (c *progressConn) advance(n int) error {
	if c.deadline.IsZero() {
		return nil
	}
	c.sent += int64(n)
	elapsed := c.clock.Now().Sub(c.began)
	drain := min(maxDrain, time.Duration(c.sent)*drainPerByte)
	return c.Conn.SetDeadline(c.deadline.Add(elapsed + drain + c.slack()))
}

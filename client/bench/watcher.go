package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/client/api"
)

// watcher is one client of the stream. It records when events arrive, not what they contain. A seq is the sequence
// number of an event.
type watcher struct {
	conn     *websocket.Conn
	timed    bool          // its delays are measured
	first    uint64        // seq of the first event
	received []uint32      // time of each event, in microseconds since the start
	gaps     int           // events that did not follow the previous one
	newest   atomic.Uint64 // seq of the latest event
	err      error         // why the connection ended
}

// stalledBuffer is the receive buffer of a client that does not read.
const stalledBuffer = 16 << 10

// readMode is how a client reads.
type readMode int

const (
	timed   readMode = iota // immediately, so that its delays can be measured
	batched                 // once per batchEvery, everything that has arrived
	stalled                 // never
)

// batchEvery is the pause between the reads of a batched client. Reading a single frame costs the benchmark about as
// much as sending it costs the node, and both share one machine: if a thousand clients read immediately, the result
// would mostly show the benchmark's own load.
const batchEvery = 100 * time.Millisecond

type batchedConn struct{ net.Conn }

// Read implements net.Conn.
func (c batchedConn) Read(b []byte) (int, error) {
	time.Sleep(batchEvery)
	return c.Conn.Read(b)
}

// watch connects a client to the stream of a node.
func watch(ctx context.Context, as api.Client, mode readMode) (*watcher, error) {
	dial := websocket.Dialer{ReadBufferSize: 2 << 10, WriteBufferSize: 256, HandshakeTimeout: 10 * time.Second}
	if mode == batched {
		dial.ReadBufferSize = 32 << 10
	}
	if mode != timed {
		dial.NetDialContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := (&net.Dialer{}).DialContext(ctx, network, addr)
			switch {
			case err != nil:
				return nil, err
			case mode == batched:
				return batchedConn{conn}, nil
			}
			return conn, conn.(*net.TCPConn).SetReadBuffer(stalledBuffer)
		}
	}
	conn, err := as.Dial(ctx, dial, url.Values{"topics": {"attendance"}}, nil)
	if err != nil {
		return nil, fmt.Errorf("stream of %s: %w", as.Base, err)
	}
	// Skip the "hello" frame, with which every stream begins.
	if _, _, err := conn.ReadMessage(); err != nil {
		conn.Close() //nolint:errcheck // there is an error to report
		return nil, fmt.Errorf("hello of %s: %w", as.Base, err)
	}
	return &watcher{conn: conn, timed: mode == timed}, nil
}

// headSize is the number of bytes at the start of a frame that contain its type and its sequence number.
const headSize = 48

// read records events until the connection ends.
func (w *watcher) read(started time.Time) {
	var head [headSize]byte
	for {
		_, r, err := w.conn.NextReader()
		if err != nil {
			w.err = err
			return
		}
		n, err := io.ReadFull(r, head[:])
		if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
			w.err = err
			return
		}
		if seq, ok := eventSeq(head[:n]); ok {
			w.record(seq, time.Since(started))
		}
	}
}

// record stores the arrival time of an event. An event out of sequence only counts as a gap.
func (w *watcher) record(seq uint64, at time.Duration) {
	defer w.newest.Store(seq)
	if w.first == 0 {
		w.first = seq
	}
	if seq != w.first+uint64(len(w.received)) {
		w.gaps++
		return
	}
	w.received = append(w.received, uint32(at.Microseconds()))
}

// last returns the seq up to which the client has received all events, or 0 if it has received none.
func (w *watcher) last() uint64 {
	if w.first == 0 {
		return 0
	}
	return w.first + uint64(len(w.received)) - 1
}

const eventHead = `{"t":"event","seq":`

// eventSeq returns the seq from the start of an event frame.
func eventSeq(head []byte) (seq uint64, ok bool) {
	if len(head) < len(eventHead) || string(head[:len(eventHead)]) != eventHead {
		return 0, false
	}
	for _, b := range head[len(eventHead):] {
		if b < '0' || b > '9' {
			break
		}
		seq = seq*10 + uint64(b-'0')
	}
	return seq, seq > 0
}

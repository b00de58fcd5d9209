package stream

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// fakeSource holds the events of one node: oldest to applied of a history.
type fakeSource struct {
	mu      sync.Mutex
	epoch   string
	events  []Event // of the whole history; seq 1 is the first
	oldest  uint64
	applied uint64
	current bool
	err     error
	reads   int
}

func newSource() *fakeSource { return &fakeSource{epoch: epochNow, oldest: 1} }

func (s *fakeSource) Events(_ context.Context, after uint64, limit int, f func(Event) bool) (Snapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reads++
	now := Snapshot{s.epoch, s.oldest, s.applied}
	if s.err != nil {
		return now, s.err
	}
	for seq := max(after+1, s.oldest); seq <= s.applied && limit > 0; seq++ {
		limit--
		e := s.events[seq-1]
		e.Text = bytes.Clone(e.Text)
		if !f(e) {
			break
		}
		clear(e.Text) // valid only during the call
	}
	return now, nil
}

func (s *fakeSource) Current(time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current
}

// add appends an event to the history and applies it.
func (s *fakeSource) add(user uint64, r Permissions) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := newEvent(uint64(len(s.events))+1, user, r)
	s.events = append(s.events, e)
	s.applied = e.Seq
	return e.Seq
}

func (s *fakeSource) set(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func newEvent(seq, user uint64, r Permissions) Event {
	return Event{
		Seq: seq, User: user, Permissions: r, Text: fmt.Appendf(nil, `{"t":"event","seq":%d,"user_id":%d}`, seq, user),
	}
}

// fakeWire records what is written.
type fakeWire struct {
	net.Conn // nil: the other methods are not used

	mu         sync.Mutex
	written    bytes.Buffer
	limit      int // bytes until a write fails; -1 for none
	closed     bool
	halfClosed bool
}

func newWire() *fakeWire { return &fakeWire{limit: -1} }

func (w *fakeWire) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return 0, io.ErrClosedPipe
	}
	if w.limit >= 0 && len(b) > w.limit {
		n := w.limit
		w.written.Write(b[:n])
		w.limit = 0
		return n, os.ErrDeadlineExceeded
	}
	if w.limit >= 0 {
		w.limit -= len(b)
	}
	return w.written.Write(b)
}

func (w *fakeWire) SetReadDeadline(time.Time) error  { return nil }
func (w *fakeWire) SetWriteDeadline(time.Time) error { return nil }

func (w *fakeWire) CloseWrite() error {
	w.halfClosed = true
	return nil
}

func (w *fakeWire) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closed = true
	return nil
}

// frame is a decoded frame.
type frame struct {
	kind byte
	text string
	T    string `json:"t"`
	Seq  uint64 `json:"seq"`

	Epoch, Node, Resume, Reason string
	UserID                      uint64          `json:"user_id"`
	Data                        json.RawMessage `json:"data"`
	code                        Code
}

// take returns the whole frames written since the last call.
func (w *fakeWire) take(t fataler) (out []frame) {
	t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	for b := w.written.Bytes(); len(b) >= 2; b = w.written.Bytes() {
		if b[1] == 126 && len(b) < 4 || b[1] == 127 && len(b) < 10 || len(b) < frameLen(b) {
			return out
		}
		whole := w.written.Next(frameLen(b))
		f := frame{kind: whole[0]}
		payload := whole[len(appendHeader(nil, 0, 0)):]
		switch whole[1] {
		case 126:
			payload = whole[4:]
		case 127:
			payload = whole[10:]
		}
		f.text = string(payload)
		switch f.kind {
		case textFrame:
			if err := json.Unmarshal(payload, &f); err != nil {
				t.Fatalf("%s: %v", payload, err)
			}
		case closeFrame:
			f.code = Code(binary.BigEndian.Uint16(payload))
		}
		out = append(out, f)
	}
	return out
}

type fataler interface {
	Helper()
	Fatalf(string, ...any)
}

// newTestHub returns a hub without goroutines: the test calls catchUp and tick.
func newTestHub(t fataler, source Source, c clock.Clock, change func(*Config)) *Hub {
	t.Helper()
	cfg := Config{
		Node: "n1", Source: source, Clock: c, Log: slog.New(slog.DiscardHandler),
	}
	if change != nil {
		change(&cfg)
	}
	h, err := newHub(cfg)
	if err != nil {
		t.Fatalf("hub: %v", err)
	}
	h.spawn = func(f func()) { f() }
	return h
}

// commit adds an event to a source and lets its hub read it.
func commit(h *Hub, s *fakeSource, user uint64, r Permissions) uint64 {
	seq := s.add(user, r)
	h.catchUp()
	return seq
}

func admin(id uint64) Subscriber {
	return Subscriber{Topics: Topics(0).With(Attendance), Audience: Audience{All: true, Self: id, Epoch: epochNow, AsOf: 1 << 60}}
}

func student(id uint64) Subscriber {
	return Subscriber{Topics: Topics(0).With(Attendance), Audience: Audience{Self: id, Epoch: epochNow, AsOf: 1 << 60}}
}

func (s Subscriber) at(epoch string, after uint64) Subscriber {
	s.Position = &Position{epoch, after}
	return s
}

func (s Subscriber) with(ts ...Topic) Subscriber {
	for _, t := range ts {
		s.Topics = s.Topics.With(t)
	}
	return s
}

// connect adds a client without a socket.
func connect(t fataler, h *Hub, user uint64, sub Subscriber) (*client, *fakeWire) {
	t.Helper()
	if _, err := h.Reserve(user); err != nil {
		t.Fatalf("reserve: %v", err)
	}
	w := newWire()
	return h.attach(user, w, sub), w
}

// describe returns a short text for each frame.
func describe(frames []frame) (out []string) {
	for _, f := range frames {
		switch f.kind {
		case closeFrame:
			out = append(out, fmt.Sprintf("close %d", f.code))
		case pingFrame:
			out = append(out, "ping")
		case pongFrame:
			out = append(out, "pong "+f.text)
		default:
			switch f.T {
			case "hello":
				out = append(out, fmt.Sprintf("hello %d %s%s", f.Seq, f.Resume, f.Reason))
			case "event", "mark", "scope":
				out = append(out, fmt.Sprintf("%s %d", f.T, f.Seq))
			default:
				out = append(out, fmt.Sprintf("%s %s", f.T, f.Data))
			}
		}
	}
	return out
}

// expectFrames compares the frames written since the last call.
func expectFrames(t *testing.T, w *fakeWire, want ...string) {
	t.Helper()
	if got := describe(w.take(t)); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Fatalf("got %q, want %q", got, want)
	}
}

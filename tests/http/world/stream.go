package world

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
)

// Subscriber is a client of the stream.
type Subscriber struct {
	t    *testing.T
	Conn *websocket.Conn
}

// Dial connects to the stream. It returns the response if the connection is rejected.
func (w *World) Dial(user int, query string, header ...string) (*websocket.Conn, Reply) {
	w.T.Helper()
	h := make(http.Header)
	if user != 0 {
		h.Set("Authorization", "Bearer "+w.TokenOf(user))
	}
	for i := 0; i < len(header); i += 2 {
		h.Set(header[i], header[i+1])
	}
	conn, response, err := websocket.DefaultDialer.DialContext(w.T.Context(), "ws"+strings.TrimPrefix(w.URL, "http")+"/api/v1/stream?"+query, h)
	if err != nil && !errors.Is(err, websocket.ErrBadHandshake) {
		w.T.Fatal(err)
	}
	if conn == nil {
		return nil, Read(w.T, response, nil)
	}
	response.Body = io.NopCloser(strings.NewReader(""))
	return conn, Read(w.T, response, nil)
}

// Subscribe connects to the stream and fails the test if it is rejected.
func (w *World) Subscribe(user int, query string, header ...string) *Subscriber {
	w.T.Helper()
	conn, r := w.Dial(user, query, header...)
	if conn == nil {
		w.T.Fatalf("stream of %d: %d %s", user, r.StatusCode, r.Bytes)
	}
	t, ok := w.T.(*testing.T)
	if !ok {
		w.T.Fatal("subscribe needs a *testing.T")
	}
	if err := conn.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
		w.T.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() }) //nolint:errcheck // it may be closed
	return &Subscriber{t, conn}
}

type Frame = map[string]any

// Next returns the next frame whose t is one of these. It skips others.
func (s *Subscriber) Next(ts ...string) Frame {
	s.t.Helper()
	for {
		_, text, err := s.Conn.ReadMessage()
		if err != nil {
			s.t.Fatalf("waiting for %v: %v", ts, err)
		}
		var f Frame
		if err := json.Unmarshal(text, &f); err != nil {
			s.t.Fatalf("%s: %v", text, err)
		}
		for _, t := range ts {
			if f["t"] == t {
				f["text"] = string(text)
				return f
			}
		}
	}
}

// CloseCode reads to the end and returns the close code.
func (s *Subscriber) CloseCode() int {
	s.t.Helper()
	for {
		if _, _, err := s.Conn.ReadMessage(); err != nil {
			var c *websocket.CloseError
			if !errors.As(err, &c) {
				s.t.Fatalf("no close frame: %v", err)
			}
			return c.Code
		}
	}
}

func Field(f Frame, path ...string) any {
	var v any = f
	for _, name := range path {
		m, _ := v.(map[string]any)
		v = m[name]
	}
	return v
}

// CheckInSeq checks a user in and returns the seq.
func (w *World) CheckInSeq(user int, n int) float64 {
	w.T.Helper()
	r := w.CheckIn(user, fmt.Sprintf("01930000-0000-7000-8000-0000000%05d", n), CheckInBody)
	if r.StatusCode != http.StatusCreated && r.StatusCode != http.StatusConflict {
		w.T.Fatalf("check-in of %d: %d %s", user, r.StatusCode, r.Bytes)
	}
	seq, err := r.Doc["seq"].(json.Number).Float64()
	if err != nil {
		w.T.Fatal(err)
	}
	return seq
}

// Await waits for a condition.
func Await(t *testing.T, what string, ok func() bool) {
	t.Helper()
	ticker := time.NewTicker(2 * time.Millisecond)
	defer ticker.Stop()
	for deadline := time.Now().Add(20 * time.Second); !ok(); <-ticker.C {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

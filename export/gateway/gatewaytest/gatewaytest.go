// Package gatewaytest provides a fake messaging gateway on loopback for tests.
package gatewaytest

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/export/gateway"
)

// Answer selects how the server responds to a message.
type Answer int

// The answers.
const (
	Take    Answer = iota // accepts the message
	Down                  // status 503
	Limit                 // status 429, with a pause of one second
	NoQuota               // status 200 with "insufficient quota", like the gateway Fonnte
	Refuse                // status 200 with "target invalid", for a wrong phone number
	Lose                  // takes the message, and closes the connection without a response
	Mumble                // takes the message, and responds with an unknown code
)

// Server is a fake gateway that records the messages that it accepts.
type Server struct {
	// Endpoint sends to this server.
	Endpoint gateway.Endpoint

	mu       sync.Mutex
	answer   func(gateway.Message) Answer
	taken    []gateway.Message
	attempts int
}

// New starts a server that takes every message. It stops with the test.
func New(t testing.TB) *Server {
	s := &Server{answer: func(gateway.Message) Answer { return Take }}
	server := httptest.NewServer(http.HandlerFunc(s.serve))
	t.Cleanup(server.Close)
	s.Endpoint = gateway.Endpoint{URL: server.URL, Body: "target={phone}&message={text}", Private: true}
	return s
}

// AnswerWith makes f decide about each message from now on. It may block, to delay the response.
func (s *Server) AnswerWith(f func(gateway.Message) Answer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.answer = f
}

// Taken returns the messages that the server has taken, in order and with repetitions.
func (s *Server) Taken() []gateway.Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.taken)
}

// Attempts returns the number of requests.
func (s *Server) Attempts() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.attempts
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	m := gateway.Message{ID: r.Header.Get(gateway.IDHeader), Phone: r.FormValue("target"), Text: r.FormValue("message")}
	s.mu.Lock()
	s.attempts++
	decide := s.answer
	s.mu.Unlock()

	answer := decide(m)
	if answer == Take || answer == Lose || answer == Mumble {
		s.mu.Lock()
		s.taken = append(s.taken, m)
		s.mu.Unlock()
	}
	status, body := http.StatusOK, `{"status":true}`
	switch answer {
	case Down:
		status, body = http.StatusServiceUnavailable, ""
	case Limit:
		w.Header().Set("Retry-After", "1")
		status, body = http.StatusTooManyRequests, ""
	case NoQuota:
		body = `{"status":false,"reason":"insufficient quota"}`
	case Refuse:
		body = `{"status":false,"reason":"target invalid"}`
	case Mumble:
		body = `{"code":7}`
	case Lose:
		panic(http.ErrAbortHandler)
	}
	w.WriteHeader(status)
	_, _ = w.Write([]byte(body)) // the client reports a lost response
}

// ResultOf returns the result of an attempt that gets a response with a status and a body.
func ResultOf(t testing.TB, status int, body string) error {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = w.Write([]byte(body)) // The client reports a lost response.
	}))
	defer server.Close()

	e := gateway.Endpoint{URL: server.URL, Body: "target={phone}&message={text}", Private: true}
	return e.Send(t.Context(), gateway.Message{ID: "1", Phone: "6281200000000", Text: "text"})
}

package promises_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/client/api"
)

// listener collects the frames of all topics that a release has.
type listener struct {
	school *school
	socket *api.Socket
	topics []string
	done   chan struct{}

	mu     sync.Mutex
	frames map[string][]any // by topic
}

func (s *school) listen() *listener {
	l := &listener{school: s, done: make(chan struct{}), frames: map[string][]any{}}
	described := fmt.Sprint(s.api.operations["GET /stream"])
	for _, topic := range []string{"totals", "cluster", "presence", "queue", "facts", "pending", "progress"} {
		if strings.Contains(described, topic) {
			l.topics = append(l.topics, topic)
		}
	}
	var err error
	l.socket, err = s.Admin.Stream(within(s.t), url.Values{"topics": {strings.Join(l.topics, ",")}})
	s.check(err)
	s.used["GET /stream"] = true

	go func() {
		defer close(l.done)
		for {
			f, err := l.socket.Next(time.Time{})
			var frame any
			if err != nil || json.Unmarshal([]byte(f.Text), &frame) != nil {
				return // close reports the topics that are missing
			}
			l.mu.Lock()
			l.frames[f.T] = append(l.frames[f.T], frame)
			l.mu.Unlock()
		}
	}()
	return l
}

// close waits for a frame of each topic, and keeps them as views.
func (l *listener) close() {
	topics := append([]string{"hello"}, l.topics...)
	l.school.await("a frame of each topic", func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, topic := range topics {
			if l.frames[topic] == nil {
				return fmt.Errorf("none of %s", topic)
			}
		}
		return nil
	})
	l.socket.Close()
	<-l.done
	for _, topic := range topics {
		l.school.views["frame "+topic] = l.frames[topic]
	}
}

// requestStatus requests the node's status over the stream, and keeps the frames as views.
func (s *school) requestStatus() {
	if !isPrevious(s.release) {
		return
	}
	s.view("frame status", s.statusFrame(s.Admin.Token))
	s.view("frame status of a pupil", s.statusFrame(s.pupilSignIn))
}

// statusFrame opens a stream with a token, and returns the response to a status request.
func (s *school) statusFrame(token string) (frame any) {
	client := s.Admin
	client.Token = token
	conn, err := client.Dial(within(s.t), websocket.Dialer{}, nil, nil)
	s.check(err)
	defer conn.Close()
	must(s.t, conn.SetReadDeadline(time.Now().Add(patience)))
	s.check(conn.WriteJSON(object{"t": "status"}))

	for text(frame, "t") != "status" {
		s.check(conn.ReadJSON(&frame))
	}
	return frame
}

// position is a position in the stream, with the frames that follow it.
type position struct {
	query  url.Values
	frames []any
}

// resume returns the hello frame at a position. If the node resumes there, it also returns the events up to a seq.
func (s *site) resume(query url.Values, last uint64) (hello api.Frame, events []any) {
	socket, err := s.Admin.Stream(within(s.t), query)
	s.check(err)
	defer socket.Close()
	hello, err = socket.Next(time.Now().Add(patience))
	s.check(err)

	for seq := hello.Seq; hello.Resume == "ok" && seq < last; {
		f, err := socket.Await(patience, func(f api.Frame) bool { return f.T == "event" })
		s.check(err)
		var frame any
		must(s.t, json.Unmarshal([]byte(f.Text), &frame))
		events, seq = append(events, frame), f.Seq
	}
	return hello, events
}

// replay reads all events from the stream, and keeps one view for each type.
func (s *school) replay() (p position) {
	events := s.events()
	hello, _ := s.resume(nil, 0)
	p.query = url.Values{"epoch": {hello.Epoch}, "after": {fmt.Sprint(number(events[0], "seq") - 1)}}
	_, p.frames = s.resume(p.query, uint64(number(events[len(events)-1], "seq")))
	if len(p.frames) != len(events) {
		s.t.Fatalf("the stream has sent %d of %d events", len(p.frames), len(events))
	}
	for _, frame := range p.frames {
		s.view("frame "+text(frame, "type"), frame)
	}
	return p
}

// compareStream resumes at a position of the release.
func (g *guard) compareStream() {
	p := g.school.stored.position
	hello, frames := g.school.resume(p.query, uint64(number(p.frames[len(p.frames)-1], "seq")))
	if hello.Resume != "ok" {
		g.add(programs, "the stream does not resume at a position of the release: %s", hello.Reason)
		return
	}
	g.addAll(programs, "frames of stored events", changed(p.frames, frames, "", everything))
}

const hookSecret = "0123456789abcdef0123"

// receiver receives a webhook.
type receiver struct {
	file string // for --webhook-file

	mu         sync.Mutex
	deliveries []delivery
}

type delivery struct {
	seq    float64
	header http.Header
	signed bool
}

func newReceiver(t *testing.T) *receiver {
	r := &receiver{}
	server := httptest.NewServer(r)
	t.Cleanup(server.Close)
	r.file = writeFile(t, "webhooks", "hook "+server.URL+" "+hookSecret+" all private\n")
	return r
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	var event any
	body, err := io.ReadAll(q.Body)
	if err != nil || json.Unmarshal(body, &event) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	mac := hmac.New(sha256.New, []byte(hookSecret))
	mac.Write([]byte(q.Header.Get("Webhook-Id") + "." + q.Header.Get("Webhook-Timestamp") + "." + string(body)))
	signed := q.Header.Get("Webhook-Signature") == "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil))

	r.mu.Lock()
	defer r.mu.Unlock()
	r.deliveries = append(r.deliveries, delivery{number(event, "seq"), q.Header, signed})
}

func (r *receiver) all() []delivery {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.deliveries)
}

// compareDeliveries checks that the webhook goes on without a gap after the deliveries of the release.
func (g *guard) compareDeliveries() {
	s := g.school
	first := s.hooks.all()[0].seq // a new webhook begins with the next event
	events := slices.DeleteFunc(s.events(), func(e any) bool { return number(e, "seq") < first })
	delivered := func(e any) bool {
		return slices.ContainsFunc(s.hooks.all(), func(d delivery) bool { return d.seq == number(e, "seq") })
	}
	s.await("the webhook", func() error {
		if last := events[len(events)-1]; !delivered(last) {
			return fmt.Errorf("event %v is not delivered", field(last, "seq"))
		}
		return nil
	})
	if skipped := slices.DeleteFunc(events, delivered); len(skipped) > 0 {
		g.add(storage, "upgrade: the webhook has skipped %d events", len(skipped))
	}
}

// compareHookHeaders compares the last of the release's deliveries with the later ones.
func (g *guard) compareHookHeaders(byRelease int) {
	all := g.school.hooks.all()
	was := all[byRelease-1].header
	for _, d := range all[byRelease:] {
		if !d.signed {
			g.add(programs, "webhook: the signature is wrong")
		}
		for name := range was {
			if ownHeader.MatchString(name) && d.header[name] == nil {
				g.add(programs, "webhook: the header %s is gone", name)
			}
		}
		before, _, _ := strings.Cut(was.Get("X-Hadir-Id"), "/")
		if now, _, _ := strings.Cut(d.header.Get("X-Hadir-Id"), "/"); now != before {
			g.add(programs, "webhook: the epoch in X-Hadir-Id has changed")
		}
	}
}

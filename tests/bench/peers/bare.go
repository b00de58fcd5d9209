package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// bareServer sends events to WebSocket clients and does nothing else: it numbers the check-ins,
// and one goroutine per client writes the new ones from a common ring.
type bareServer struct {
	mu   sync.RWMutex
	more *sync.Cond
	ring [1024][]byte
	seq  uint64
}

// eventSize is about that of an accepted check-in in hadir's stream.
const eventSize = 440

func startBare(ctx context.Context, _ string, _ disks) (*cluster, error) {
	port, err := ports.Free(1)
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	p, err := harness.Start("bare server", self, []string{asBare, ports.Loopback(port)}, nil)
	if err != nil {
		return nil, err
	}
	node := api.Client{HTTP: api.NewHTTP(nil), Base: "http://" + ports.Loopback(port)}
	return &cluster{
		procs: []*harness.Proc{p}, nodes: []api.Client{node}, people: []uint64{1}, stop: p.Kill,
		leader: func(context.Context) (int, error) { return 0, nil },
	}, api.Await(ctx, func() error { return node.Ready(ctx) })
}

func serveBare(addr string) error {
	s := &bareServer{}
	s.more = sync.NewCond(s.mu.RLocker())
	return http.ListenAndServe(addr, s)
}

// ServeHTTP implements the parts of hadir's API that the measurement uses.
func (s *bareServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/api/v1/checkins":
		io.Copy(io.Discard, r.Body) //nolint:errcheck // the check-in does not matter
		s.mu.Lock()
		s.seq++
		seq := s.seq
		head := fmt.Sprintf(`{"t":"event","seq":%d,"id":"`, seq)
		s.ring[seq%uint64(len(s.ring))] = []byte(head + strings.Repeat("x", eventSize-len(head)-2) + `"}`)
		s.mu.Unlock()
		s.more.Broadcast()
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, `{"status":"accepted","seq":%d}`, seq)
	case "/api/v1/stream":
		if conn, err := (&websocket.Upgrader{}).Upgrade(w, r, nil); err == nil {
			s.send(conn)
		}
	}
}

// send writes all later events until the client is gone.
func (s *bareServer) send(conn *websocket.Conn) {
	defer conn.Close()
	s.mu.RLock()
	at := s.seq
	s.mu.RUnlock()
	err := conn.WriteMessage(websocket.TextMessage, []byte(`{"t":"hello"}`))
	for err == nil {
		s.mu.RLock()
		for at == s.seq {
			s.more.Wait()
		}
		at++
		frame := s.ring[at%uint64(len(s.ring))]
		s.mu.RUnlock()
		err = conn.WriteMessage(websocket.TextMessage, frame)
	}
}

package presence_test

import (
	"context"
	"crypto/rand"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/join"
	"github.com/hadir-school/hadir/export/copies"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/store"
)

// server is the HTTP API and the sender of messages on one node. Both work only while the test calls them.
type server struct {
	*schooltest.School
	unused
	api *httpapi.API

	stopSender context.CancelFunc // nil unless the sender runs
}

// unused has the parts of a server that presence does not need. A call of one of them panics, which fails the test.
type unused struct {
	httpapi.Node
	live.Watcher
}

func newServer(s *schooltest.School) *server {
	n := &server{School: s}
	log := slog.New(slog.NewTextHandler(failures{s.T}, &slog.HandlerOptions{Level: slog.LevelWarn}))
	api, err := httpapi.New(httpapi.Config{
		Node: n, Clock: senderClock{n}, Rand: rand.Reader, Log: log, Watcher: n, Queue: directQueue{server: n},
		Incomplete: s.Cluster.Incomplete, Budget: s.Cluster.Budget, ItemKeys: schooltest.Keys,
		BackupKey: []byte{1}, Backups: &backups.Backups{}, Archive: struct{ admin.Archive }{},
		Backlog: struct{ admin.Backlog }{}, Jobs: struct{ admin.Jobs }{},
		Exports: struct{ copies.Exporter }{}, Webhooks: struct{ admin.Webhooks }{},
		PasswordCost: password.Cost{MemoryKiB: 64, Passes: 1},
	})
	s.Must(err)

	api.Close(s.T.Context()) // That ends the stream and all other goroutines. Requests are still served.
	n.api = api
	return n
}

// failures turns each line of a log into a failure.
type failures struct{ testing.TB }

func (f failures) Write(line []byte) (int, error) {
	f.Error("log: ", strings.TrimSpace(string(line)))
	return len(line), nil
}

// runSender runs the sender of messages until it would wait.
func (n *server) runSender() {
	ctx, stop := context.WithCancel(n.T.Context())
	defer stop()

	n.stopSender = stop
	n.api.Notices().Run(ctx)
	n.stopSender = nil
}

// senderClock is the school's clock, except that a pause of the sender ends its run.
type senderClock struct{ *server }

func (c senderClock) Now() time.Time { return c.Clock.Now() }

func (c senderClock) AfterFunc(d time.Duration, f func()) (stop func() bool) {
	if c.stopSender == nil {
		return c.Clock.AfterFunc(d, f)
	}
	if d > 0 {
		c.stopSender()
	}
	return time.AfterFunc(0, f).Stop
}

// directQueue never queues a check-in.
type directQueue struct {
	checkin.Queue
	server *server
}

func (q directQueue) CheckIn(ctx context.Context, req cluster.Request) (queue.Answer, error) {
	result, err := q.server.Propose(ctx, req)
	return queue.Answer{Result: result}, err
}

func (directQueue) Received() uint64                                 { return 0 }
func (directQueue) Depth() store.OutboxDepth                         { return store.OutboxDepth{} }
func (directQueue) Waiting(uint64, int) ([]store.OutboxEntry, error) { return nil, nil }

// The node has no peers.

func (n *server) Places() []attendance.Place          { return n.State.Places() }
func (*server) Answer(string, cluster.Answerer)       {}
func (*server) AcceptTokens(join.Ledger)              {}
func (*server) Subscribe(func(fsm.Commit))            {}
func (*server) Watched(bool)                          {}
func (*server) Publish(string, []byte) error          { return nil }
func (*server) PeerStates(string) []cluster.PeerState { return nil }
func (*server) Changed() <-chan struct{}              { return nil }

package live

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/metrics"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/register/today"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/store"
)

// Watcher reports changes of the cluster and publishes state to other nodes; *cluster.Node
// implements it.
type Watcher interface {
	// Subscribe calls f after each commit, in order. f must not block.
	Subscribe(f func(fsm.Commit))
	// Watched sets whether this node has stream clients. While it has, it commits to its database more often, so that
	// events reach them sooner.
	Watched(now bool)
	// Publish replaces this node's state on a topic. PeerStates returns those of other nodes.
	Publish(topic string, body []byte) error
	PeerStates(topic string) []cluster.PeerState
	// Changed is closed at the next change of the cluster or of a published state.
	Changed() <-chan struct{}
}

// Webhooks reports the state of the webhooks; *webhook.Hooks implements it.
type Webhooks interface {
	Status(ctx context.Context) ([]webhook.Status, error)
}

// Config contains the dependencies of a [Live].
type Config struct {
	access.Cluster
	Auth     *auth.Authenticator
	Log      *slog.Logger
	Metrics  *metrics.Metrics
	Watcher  Watcher
	Queue    checkin.Queue   // this node's check-ins that wait for a decision
	Backlog  admin.Backlog   // the queues and jobs of all nodes
	Exports  metrics.Exports // the exports as this node sees them
	Copies   admin.Copies    // the exports of all nodes
	Webhooks Webhooks
	Day      *register.Day // computes today's attendance totals
	Limits   stream.Limits
	// Exported returns the kinds of the export targets that have received the event seq. It must not block. It is nil
	// if there are no targets.
	Exported func(seq uint64) []string
}

// Live publishes updates to a node's stream, the WebSocket on which pages receive changes. A client subscribes to
// topics, such as today's totals, and each message is a frame. Live recomputes the topics several times a second, and
// sends those that have changed. Its methods may be called concurrently.
type Live struct {
	Config
	hub      *stream.Hub // the WebSocket connections
	progress progress    // replication and export of the newest check-ins
	steps    *steps      // progress of the jobs that this node runs
	// queueChanged wakes the goroutine of feedQueue. It buffers one signal.
	queueChanged chan struct{}
	outside      atomic.Int64 // number of connections from the internet

	ctx  context.Context
	stop context.CancelFunc
	wg   sync.WaitGroup

	// The following fields hold what was last sent on each topic. Only the goroutine of feed uses them.
	view          []byte
	viewAt        time.Time
	present       presence
	presentAt     time.Time
	stateRejected bool // the last attempt to share the presence with other nodes failed
	totals        today.Totals
	totalsByUser  map[uint64]today.Count
	totalsAt      time.Time
	jobs          map[string]jobStep
}

const (
	feedInterval     = 250 * time.Millisecond // polls for changes that send no signal
	minFeedInterval  = 50 * time.Millisecond  // pause after a signal, so that one update serves a burst
	viewInterval     = time.Second            // for a cluster view in which only times have changed
	presenceInterval = 500 * time.Millisecond
	totalsInterval   = time.Second
	totalsSteps      = 20 // most calls of Day.Step in one update
)

// Topics that nodes publish to each other.
const (
	connectionsTopic = "connections" // number of stream clients
	receivedTopic    = "received"    // number of check-ins since the start
	peopleTopic      = "people"      // who is connected
	jobsTopic        = "jobs"        // progress of jobs
)

// New starts to feed a stream. End it with Close.
func New(c Config) (*Live, error) {
	l := &Live{Config: c, progress: progress{wake: make(chan struct{}, 1)}, steps: &steps{clock: c.Clock, byID: make(map[string]jobStep)}, queueChanged: make(chan struct{}, 1)}
	var err error
	l.hub, err = stream.New(stream.Config{
		Node: c.Node.Name(), Source: source{c.Node}, Clock: c.Clock, Log: c.Log, Observe: newStreamMetrics(c.Metrics),
		CheckedIn: l.progress.follow, Resumed: l.progress.resume, Status: l.status, Limits: c.Limits,
	})
	if err != nil {
		return nil, err
	}
	c.Metrics.Gauge("hadir_stream_clients", "Connections to the stream of this node.",
		func() float64 { return float64(l.hub.Connections()) })
	c.Watcher.Subscribe(func(fsm.Commit) { l.hub.Wake() })
	l.hub.Wake() // for commits before the subscription
	l.ctx, l.stop = context.WithCancel(context.Background())
	l.wg.Go(l.feed)
	l.wg.Go(l.feedQueue)
	return l, nil
}

// Close closes all connections with code 4001, after which clients connect to another
// node. It waits until they are closed or ctx ends, and may be called again.
func (l *Live) Close(ctx context.Context) {
	l.hub.Close(ctx)
	l.stop()
	l.wg.Wait()
}

// Hub returns the connections of the stream.
func (l *Live) Hub() *stream.Hub { return l.hub }

// repeat calls f at each tick of an interval, until Close. It also calls f after a signal on wake, or on the channel
// that f has returned. After such a signal it waits for gap before the call, so that one call serves a burst of
// signals.
func (l *Live) repeat(interval, gap time.Duration, wake <-chan struct{}, f func() (changed <-chan struct{})) {
	var system clock.System
	for {
		changed := f()
		select {
		case <-l.ctx.Done():
			return
		case <-time.After(system.UntilTick(interval)):
			continue
		case <-wake:
		case <-changed:
		}
		if clock.Sleep(l.ctx, system, gap, nil) != nil {
			return
		}
	}
}

// feed updates all topics except "queue", until Close.
func (l *Live) feed() {
	l.repeat(feedInterval, minFeedInterval, l.progress.wake, func() <-chan struct{} {
		changed := l.Watcher.Changed() // before reading, to miss nothing
		l.update()
		return changed
	})
}

// update shares this node's counts with the other nodes, and sends each topic that has changed.
func (l *Live) update() {
	now := l.Clock.Now()
	l.publishCount(connectionsTopic, l.hub.Connections())
	l.publishCount(receivedTopic, l.received())
	l.Watcher.Watched(l.hub.Connections() > 0)
	l.sendCluster(now)
	l.sendPresence(now)
	l.sendTotals(now)
	l.sendProgress(now)
	l.sendJobs()
}

// encode returns the JSON of a frame. An error is logged and returns nil.
func (l *Live) encode(topic string, v any) []byte {
	data, err := json.Marshal(v)
	if err != nil {
		l.Log.Error("cannot encode frame", "topic", topic, "error", err)
		return nil
	}
	return data
}

// queued returns the number of queued check-ins of this node.
func (l *Live) queued() int { return int(l.Queue.Depth().Waiting) } // a million at most

func (l *Live) received() int { return int(l.Queue.Received()) }

func (l *Live) publishCount(topic string, n int) {
	if err := l.Watcher.Publish(topic, []byte(strconv.Itoa(n))); err != nil {
		l.Log.Warn("cannot publish state to other nodes", "topic", topic, "error", err)
	}
}

// counts returns the number that each node has published on a topic, by node name. own is this node's number.
func (l *Live) counts(topic string, own int) map[string]int {
	out := map[string]int{l.Node.Name(): own}
	for _, peer := range l.Watcher.PeerStates(topic) {
		if n, err := strconv.Atoi(string(peer.Body)); err == nil && n >= 0 {
			out[peer.Node] = n
		}
	}
	return out
}

type totalsFrame struct {
	Date   string      `json:"date"`
	Seq    uint64      `json:"seq"` // newest event that is counted
	People today.Count `json:"people"`
}

// sendTotals publishes today's attendance counts. Staff get the counts of the whole school, and a pupil gets only their
// own.
func (l *Live) sendTotals(now time.Time) {
	if l.hub.DropUnused(stream.Totals) {
		l.totals = today.Totals{}
		return
	}
	if now.Sub(l.totalsAt) < totalsInterval {
		return
	}
	totals, ok, err := l.countDay()
	if err != nil {
		l.Log.Debug("cannot compute today's totals", "error", err)
		return
	}
	if !ok {
		return
	}
	l.totalsAt = now
	byUser := l.Day.ByUser()
	if totals.Day == l.totals.Day && totals.People == l.totals.People && maps.Equal(byUser, l.totalsByUser) {
		return
	}

	l.totals, l.totalsByUser = totals, byUser
	l.hub.Show(stream.Totals, func(a *stream.Audience) []byte {
		frame := totalsFrame{totals.Day.String(), totals.Seq, totals.People}
		if a.IsAlone() {
			frame.People = byUser[a.Self]
		}
		return l.encode("totals", frame)
	})
}

// countDay advances the incremental count of today's attendance by up to totalsSteps steps. ok is false while the count
// is incomplete.
func (l *Live) countDay() (totals today.Totals, ok bool, err error) {
	for range totalsSteps {
		_, err := l.Node.Read(l.ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
			totals, ok, err = l.Day.Step(tx)
			return err
		})
		if err != nil || ok {
			return totals, ok, err
		}
	}
	return totals, false, nil
}

// pendingFrame reports that a queued check-in of a person has changed.
type pendingFrame struct {
	Key        string   `json:"key"`
	Type       string   `json:"type"`
	Status     string   `json:"status"` // queued, set_aside or decided
	Node       string   `json:"node_id"`
	ReceivedAt web.Time `json:"received_at"`
}

var pendingStatus = map[store.OutboxState]string{
	store.OutboxWaiting: checkin.Queued, store.OutboxFailed: checkin.SetAside, store.OutboxDecided: "decided",
}

// QueueChanged reports that a check-in was queued, decided, or set aside for an administrator because it cannot be
// decided. It notifies the person who checked in, and the subscribers of the topic queue. It does not block.
func (l *Live) QueueChanged(e store.OutboxEntry) {
	l.WakeQueue()
	checkIn := e.CheckIn()
	if e.Damaged != nil || checkIn.UserID == 0 { // a card has no user before its decision
		return
	}
	data := l.encode("pending", pendingFrame{
		Key: e.Command.Key, Type: checkIn.Kind.String(),
		Status: pendingStatus[e.State], Node: l.Node.Name(), ReceivedAt: web.Time(e.Receipt.Wall),
	})
	if data != nil {
		l.hub.Publish(stream.Pending, []uint64{checkIn.UserID}, data)
	}
}

// WakeQueue updates the topic queue soon.
func (l *Live) WakeQueue() {
	select {
	case l.queueChanged <- struct{}{}:
	default:
	}
}

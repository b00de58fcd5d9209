// Package activity tracks when each sign-in contacted a node. This reveals whether a phone that claims to have been
// offline was in fact online. [Devices] tracks the same for kiosks, screens and attendance machines.
//
// Each node keeps its own [Log] in memory, because replicating it would turn every read into a write. A reported
// contact is therefore certain, but a contact may be missing if its node has restarted or is unreachable.
package activity

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// Peers sends questions to the other nodes, and answers theirs. *cluster.Node implements it.
type Peers interface {
	Status() cluster.Status
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Answer(question string, f cluster.Answerer)
}

// SignIn identifies a user's sign-in in one browser or API client.
type SignIn struct {
	User   uint64
	ID     attendance.SignInID
	Issued attendance.Millis
}

const (
	question = "activity.times"
	// askTimeout bounds how long a node that hangs can delay an offline check-in.
	askTimeout = 250 * time.Millisecond
	// minSweep is the number of sign-ins at which Note first removes the idle ones.
	minSweep = 10_000

	minute attendance.Millis = 60_000
)

// times contains the time of the last request in each of the last three minutes that had requests, newest first. A
// phone that has just reconnected therefore cannot displace its earlier time.
type times [3]attendance.Millis

// Log records the recent requests of each sign-in at this node. Its methods may be called concurrently.
type Log struct {
	peers Peers
	log   *slog.Logger

	mu       sync.Mutex
	bySignIn map[SignIn]times
	sweepAt  int // number of sign-ins at which Note next removes the idle ones
}

// New returns an empty log, which answers the other nodes from now on.
func New(peers Peers, log *slog.Logger) *Log {
	l := &Log{peers: peers, log: log, bySignIn: make(map[SignIn]times), sweepAt: minSweep}
	peers.Answer(question, l.answer)
	return l
}

// Note records a request of a sign-in. The sign-in's times are kept for at least attendance.MaxClaimAge after its last
// request, because an offline check-in may arrive that late.
func (l *Log) Note(s SignIn, now attendance.Millis) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.bySignIn[s]
	switch {
	case t[0]-minute < now && now < t[0]: // concurrent requests may be noted out of order
		return
	case now/minute != t[0]/minute: // A new minute has begun, so the oldest time is dropped.
		copy(t[1:], t[:])
	}
	t[0] = now
	l.bySignIn[s] = t
	if len(l.bySignIn) >= l.sweepAt {
		maps.DeleteFunc(l.bySignIn, func(_ SignIn, t times) bool { return now-t[0] > attendance.MaxClaimAge })
		l.sweepAt = max(minSweep, 2*len(l.bySignIn))
	}
}

// OnlineAt returns the time of a sign-in's last known request to any node between claimed and received, or 0. For
// example, a phone claims an offline check-in at 06:50, and delivers it at 08:00. A request at 07:20 shows that the
// phone could have delivered it earlier. OnlineAt ignores a minute at each end, in which an honest phone loses and
// regains its connection. It waits for the other nodes.
//
// The sign-in counts as a request, even in the last minute. Otherwise a pupil could hide earlier requests by signing in
// again.
func (l *Log) OnlineAt(ctx context.Context, s SignIn, claimed, received attendance.Millis) (last attendance.Millis) {
	// Only requests in (from, until) count. The sign-in also counts up to a minute after the delivery.
	from, until := claimed+minute, received-minute
	if from < s.Issued && s.Issued < received+minute {
		last = s.Issued
	}
	if from >= until {
		return last
	}
	own := l.timesOf(s)
	others, err := l.askPeers(ctx, s)
	if err != nil {
		l.log.Debug("cannot ask a node for the requests of a session", "error", err)
	}
	for _, ofNode := range append(others, own) {
		for _, t := range ofNode {
			if from < t && t < until {
				last = max(last, t)
			}
		}
	}
	return last
}

func (l *Log) timesOf(s SignIn) times {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.bySignIn[s]
}

func (l *Log) askPeers(ctx context.Context, s SignIn) ([]times, error) {
	body, err := json.Marshal(s)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return cluster.Gather[times](ctx, l.peers.Status(), l.peers.Ask, question, body)
}

func (l *Log) answer(_ context.Context, body []byte) ([]byte, error) {
	var s SignIn
	if err := json.Unmarshal(body, &s); err != nil {
		return nil, err
	}
	return json.Marshal(l.timesOf(s))
}

package gossip

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/internal/logs"
)

const (
	// startLookup limits the name lookups of Start.
	startLookup = 5 * time.Second
	// updateWait limits UpdateMeta. The update spreads even if it takes longer.
	updateWait = 500 * time.Millisecond
)

// Gossip is a running gossip node. It discovers the other nodes through the seeds, the addresses in [Config.Seeds], and
// exchanges a short description ([Meta]) with them. All methods are safe for concurrent use.
type Gossip struct {
	cfg     Config
	hooks   *hooks
	limit   *logs.Limit // rate limit for repeated warnings
	changed chan struct{}
	list    atomic.Pointer[list] // replaced by Move

	ownSeeds atomic.Bool // see OnlyOwnSeeds

	life context.Context
	end  context.CancelFunc
	wg   sync.WaitGroup

	mu     sync.Mutex // serialises calls of memberlist that would race
	left   bool
	closed bool
}

// Start opens the ports and joins the seeds in the background. It blocks only for name lookups, for at most 5 s. It
// returns ErrMetaTooLarge or ErrBadMeta for invalid metadata, ErrKeyRequired if an address needs a cluster key, or a
// network error.
func Start(cfg Config) (*Gossip, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	encoded, err := cfg.Meta.encode()
	if err != nil {
		return nil, err
	}
	g := &Gossip{cfg: cfg, changed: make(chan struct{}, 1), limit: logs.NewLimit(cfg.Clock.Now)}
	g.hooks = &hooks{loopback: cfg.Keys.Insecure(), limit: g.limit, logger: cfg.Logger}
	g.hooks.local.Store(&local{meta: cfg.Meta, encoded: encoded})
	g.life, g.end = context.WithCancel(context.Background())

	if err := g.startList(cfg.Advertise); err != nil {
		g.end()
		return nil, err
	}
	g.wg.Go(g.rejoinLoop)
	return g, nil
}

// OnlyOwnSeeds reports whether all seeds resolved to this node itself in the last lookup, so there
// is no other node to wait for. It is false before the first lookup, and when there are too many
// seeds for one round.
func (g *Gossip) OnlyOwnSeeds() bool { return g.ownSeeds.Load() }

// Members returns the live members of this cluster and the live nodes that have no cluster, sorted by id. The result is
// a copy, and includes this node.
func (g *Gossip) Members() []Member {
	return g.list.Load().members.list(g.hooks.local.Load().meta.ClusterID)
}

// Changes returns a channel that receives a value when the result of Members may have changed. Notifications are
// coalesced. Every call returns the same channel, so there must be only one reader.
func (g *Gossip) Changes() <-chan struct{} { return g.changed }

// UpdateMeta replaces this node's metadata, whose ID must stay the same. It blocks for at most half a second, and other
// nodes may receive the update after it returns. If it returns ErrMetaTooLarge, ErrBadMeta or ErrClosed, the previous
// metadata remains in effect.
func (g *Gossip) UpdateMeta(meta Meta) error {
	encoded, err := meta.encode()
	if err != nil {
		return err
	}
	if meta.ID != g.cfg.Meta.ID {
		return fmt.Errorf("%w: the server id cannot change", ErrBadMeta)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.left || g.closed {
		return ErrClosed
	}
	g.hooks.local.Store(&local{meta: meta, encoded: encoded})
	l := g.list.Load()
	l.members.wake() // a new cluster id changes which members are listed
	if err := l.UpdateNode(updateWait); err != nil {
		// The only error is a timeout. Rejoin and push/pull distribute the description later.
		g.cfg.Logger.Debug("cannot spread the node description yet", "error", err)
	}
	return nil
}

// Leave announces that this node is leaving, and waits up to timeout for the announcement to be broadcast. timeout must
// be positive. Afterwards, only Close and Members may be called, and Members returns the last known list.
func (g *Gossip) Leave(timeout time.Duration) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		return ErrClosed
	}
	g.left = true
	g.end()
	return g.list.Load().leave(timeout)
}

// Close stops gossip without notifying other nodes. It waits for the ports to close and for any rejoin in progress,
// whose network operations time out after streamTimeout. It is safe to call more than once.
func (g *Gossip) Close() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		return nil
	}
	g.closed = true
	g.end()
	err := g.list.Load().Shutdown()
	g.wg.Wait()
	if err != nil {
		return fmt.Errorf("gossip: close: %w", err)
	}
	return nil
}

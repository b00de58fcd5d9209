package gossip

import (
	"context"
	"fmt"
	"log"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"hadir/internal/logs"
)

const (
	// startLookup limits the name lookups of Start.
	startLookup = 5 * time.Second
	// updateWait limits UpdateMeta. The update spreads even if it takes longer.
	updateWait = 500 * time.Millisecond
)

// Gossip is a running gossip node. All methods are safe for concurrent use.
type Gossip struct {
	cfg     Config
	hooks   *hooks
	members *members
	limit   *logs.Limit
	ml      *memberlist.Memberlist
	self    string // own advertised gossip address, host:port
	port    int    // part of self

	ownSeeds atomic.Bool // see OnlyOwnSeeds

	life context.Context
	end  context.CancelFunc
	wg   sync.WaitGroup

	mu     sync.Mutex // serialises calls of memberlist that would race
	left   bool
	closed bool
}

// Start opens the ports and joins the seeds in the background. It blocks only for name lookups, at
// most 5 s. Errors: ErrMetaTooLarge, ErrBadMeta, ErrKeyRequired, or those of the network.
func Start(cfg Config) (*Gossip, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	encoded, err := cfg.Meta.encode()
	if err != nil {
		return nil, err
	}
	g := &Gossip{cfg: cfg, members: newMembers(cfg.Meta.ID), limit: logs.NewLimit(cfg.Clock.Now)}
	g.hooks = &hooks{loopback: cfg.Keys.Insecure(), limit: g.limit, logger: cfg.Logger}
	g.hooks.local.Store(&local{meta: cfg.Meta, encoded: encoded})
	g.life, g.end = context.WithCancel(context.Background())

	conf, err := g.configure()
	if err != nil {
		g.end()
		return nil, err
	}
	if g.ml, err = memberlist.Create(conf); err != nil {
		g.end()
		return nil, fmt.Errorf("gossip: start: %w", err)
	}
	self := g.ml.LocalNode()
	g.self, g.port = self.Address(), int(self.Port)
	g.wg.Go(g.rejoinLoop)
	return g, nil
}

func (g *Gossip) configure() (*memberlist.Config, error) {
	ctx, cancel := context.WithCancel(g.life)
	defer cancel()
	stop := g.cfg.Clock.AfterFunc(startLookup, cancel)
	defer stop()
	conf, err := g.cfg.memberlist(ctx)
	if err != nil {
		return nil, err
	}
	conf.Delegate, conf.Alive, conf.Merge, conf.Conflict = g.hooks, g.hooks, g.hooks, g.hooks
	conf.Events = g.members
	conf.Logger = log.New(&logBridge{logger: g.cfg.Logger, limit: g.limit}, "", 0)
	return conf, nil
}

// OnlyOwnSeeds reports whether all seeds resolved to this node itself in the last lookup, so there
// is no other node to wait for. It is false before the first lookup, and when there are too many
// seeds for one round.
func (g *Gossip) OnlyOwnSeeds() bool { return g.ownSeeds.Load() }

// Members returns a copy of the living members of this cluster and of the nodes without a cluster,
// this node included, sorted by id.
func (g *Gossip) Members() []Member {
	return g.members.list(g.hooks.local.Load().meta.ClusterID)
}

// Changes returns a channel that receives a value after Members may have changed. Several changes
// can cause one value. There is one channel, so it supports one reader.
func (g *Gossip) Changes() <-chan struct{} { return g.members.changed }

// UpdateMeta replaces the description of this node; its ID must stay the same. It blocks for at
// most half a second while the update starts to spread. Other nodes may receive it after UpdateMeta
// has returned nil. Errors: ErrMetaTooLarge, ErrBadMeta, ErrClosed.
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
	g.members.wake() // a new cluster id changes which members are listed
	if err := g.ml.UpdateNode(updateWait); err != nil {
		// The only error is a timeout. Rejoin and push/pull distribute the description later.
		g.cfg.Logger.Debug("cannot spread the node description yet", "error", err)
	}
	return nil
}

// Leave announces that this node leaves, and waits until another node has received it, at most for
// timeout, which must be positive. Afterwards only Close may be called; Members returns its last
// content.
func (g *Gossip) Leave(timeout time.Duration) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		return ErrClosed // memberlist would panic
	}
	g.left = true
	g.end()
	if err := g.ml.Leave(timeout); err != nil {
		return fmt.Errorf("gossip: leave: %w", err)
	}
	return nil
}

// Close stops this node without an announcement. It blocks until the ports are closed and a running
// rejoin has ended, at most for streamTimeout. It may be called twice.
func (g *Gossip) Close() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		return nil
	}
	g.closed = true
	g.end()
	err := g.ml.Shutdown()
	g.wg.Wait()
	if err != nil {
		return fmt.Errorf("gossip: close: %w", err)
	}
	return nil
}

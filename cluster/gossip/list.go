package gossip

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/hashicorp/memberlist"
)

// list is one instance of memberlist. An instance cannot change its address, so a node that moves starts a new
// instance.
type list struct {
	*memberlist.Memberlist
	members *members
	self    string // own advertised gossip address, host:port
	port    int    // part of self
	stopped bool   // guarded by Gossip.mu
}

// startList starts a new instance of memberlist, which opens the ports. advertise has the format of Config.Advertise.
func (g *Gossip) startList(advertise string) error {
	ctx, cancel := context.WithCancel(g.life)
	defer cancel()
	stop := g.cfg.Clock.AfterFunc(startLookup, cancel)
	defer stop()
	cfg := g.cfg
	cfg.Advertise = advertise
	conf, err := cfg.memberlist(ctx)
	if err != nil {
		return err
	}

	l := &list{members: newMembers(cfg.Meta.ID, g.changed)}
	conf.Delegate, conf.Alive, conf.Merge, conf.Conflict = g.hooks, g.hooks, g.hooks, g.hooks
	conf.Events = l.members
	conf.Logger = log.New(&logBridge{logger: cfg.Logger, limit: g.limit}, "", 0)
	l.Memberlist, err = memberlist.Create(conf)
	if err != nil {
		return fmt.Errorf("gossip: start: %w", err)
	}

	self := l.LocalNode()
	l.self, l.port = self.Address(), int(self.Port)
	g.list.Store(l)
	return nil
}

func (l *list) leave(timeout time.Duration) error {
	if l.stopped {
		return ErrClosed // memberlist would panic
	}
	if err := l.Leave(timeout); err != nil {
		return fmt.Errorf("gossip: leave: %w", err)
	}
	return nil
}

// Move restarts gossip with new addresses. The arguments correspond to [Config.Advertise], [Meta.PeerAddr] and
// [Meta.HTTPURL]. Afterwards, the node knows no other members until the next join. After an error, gossip may be
// stopped, and the call can be retried.
func (g *Gossip) Move(advertise, peerAddr, httpURL string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.left || g.closed {
		return ErrClosed
	}
	meta := g.hooks.local.Load().meta
	meta.PeerAddr, meta.HTTPURL = peerAddr, httpURL
	encoded, err := meta.encode()
	if err != nil {
		return err
	}

	old := g.list.Load()
	// If this announcement arrives, the other nodes accept the new address at once. Otherwise they accept it after they
	// have declared the old address dead.
	if err := old.leave(updateWait); err != nil {
		g.cfg.Logger.Debug("cannot announce that this node leaves its address", "error", err)
	}
	old.stopped = true
	if err := old.Shutdown(); err != nil {
		return fmt.Errorf("gossip: close: %w", err)
	}

	g.hooks.local.Store(&local{meta: meta, encoded: encoded})
	return g.startList(advertise)
}

// Join exchanges member lists with the node at the gossip address addr, given as ip:port. It blocks for at most twice
// streamTimeout.
func (g *Gossip) Join(addr string) error {
	if g.life.Err() != nil {
		return ErrClosed
	}
	if _, err := g.list.Load().Join([]string{addr}); err != nil {
		return fmt.Errorf("gossip: join: %w", err)
	}
	return nil
}

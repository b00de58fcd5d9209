package gossip

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// This file keeps contacting the seeds, the configured addresses of other nodes. memberlist forgets dead nodes, so
// after a network outage the two halves of a cluster would otherwise never find each other again.

const (
	// One round tries this many seeds and addresses per seed, so that a long list or dead seeds
	// cannot block it for long. The next round continues where this one stopped.
	seedsPerRound = 8
	addrsPerSeed  = 8
)

// rejoinLoop joins the seeds at once and then periodically.
func (g *Gossip) rejoinLoop() {
	if len(g.cfg.Seeds) == 0 {
		return
	}
	for next := 0; ; {
		next = g.rejoinRound(next)
		if clock.Sleep(g.life, g.cfg.Clock, g.jitter(g.cfg.rejoin), nil) != nil {
			return
		}
	}
}

// jitter returns d plus or minus a quarter, to spread the rounds of nodes that were started
// together.
func (g *Gossip) jitter(d time.Duration) time.Duration {
	var b [4]byte
	if _, err := io.ReadFull(g.cfg.Rand, b[:]); err != nil {
		if g.limit.Allow("rand") {
			g.cfg.Logger.Warn("cannot read random bytes, rejoining gossip without jitter", "error", err)
		}
		return d
	}
	half := float64(d) / 2
	return time.Duration(float64(d)*3/4 + half*float64(binary.BigEndian.Uint32(b[:]))/(1<<32))
}

// rejoinRound joins some seeds, starting with number next, and returns the number to start with in
// the next round.
func (g *Gossip) rejoinRound(next int) int {
	n := min(len(g.cfg.Seeds), seedsPerRound)
	self := g.list.Load().self
	// onlySelf stays true if this round covers all seeds, and each seed resolves to this node and to nothing else.
	joined, onlySelf := false, n == len(g.cfg.Seeds)
	for i := range n {
		if g.life.Err() != nil {
			return next
		}
		addrs := g.resolveSeed(g.cfg.Seeds[(next+i)%len(g.cfg.Seeds)])
		onlySelf = onlySelf && len(addrs) > 0 && !slices.ContainsFunc(addrs, func(a string) bool { return a != self })
		joined = g.joinSeed(addrs) || joined
	}
	g.ownSeeds.Store(onlySelf)
	// Warn if no seed has responded and this node is the only member that it knows, unless it is shutting down.
	if !joined && len(g.Members()) <= 1 && g.life.Err() == nil && g.limit.Allow("alone") {
		g.cfg.Logger.Warn("no other node found by gossip", "seeds", g.cfg.Seeds)
	}
	return (next + n) % len(g.cfg.Seeds)
}

// joinSeed joins every address of one seed. Failures are normal: usually the node is not running
// yet.
func (g *Gossip) joinSeed(addrs []string) (joined bool) {
	for _, addr := range addrs {
		if addr == g.list.Load().self {
			continue
		}
		if g.life.Err() != nil {
			return joined
		}
		if err := g.Join(addr); err != nil {
			g.cfg.Logger.Debug("seed not reached", "addr", addr, "error", err)
			g.reportRefusal(addr, err)
			continue
		}
		joined = true
	}
	return joined
}

// isUnanswered reports whether a join failed to connect or timed out, as it does during a partition. memberlist keeps
// only the text of the cause.
func isUnanswered(joinErr error) bool {
	text := joinErr.Error()
	return strings.Contains(text, "dial tcp") || strings.Contains(text, os.ErrDeadlineExceeded.Error())
}

// reportRefusal logs a warning if a seed has refused a join and is still running. With different cluster keys, neither
// node can decrypt the other's packets, so the seed cannot send the reason.
func (g *Gossip) reportRefusal(addr string, joinErr error) {
	if isUnanswered(joinErr) {
		return
	}

	ctx, cancel := context.WithTimeout(g.life, refusalDial)
	defer cancel()
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return
	}
	if err := conn.Close(); err != nil {
		g.cfg.Logger.Debug("cannot close the connection to a seed", "error", err)
	}
	if g.limit.Allow("refused by " + addr) {
		g.cfg.Logger.Warn("seed refuses gossip, probably because it has another cluster key: "+
			"use the same --cluster-key-file on every node", "addr", addr)
	}
}

// refusalDial limits the connection attempt by which reportRefusal tests whether a seed is running.
const refusalDial = 500 * time.Millisecond

// resolveSeed returns the ip:port addresses of a seed. It runs in every round, because in containers a name can move to
// another address while the node runs.
func (g *Gossip) resolveSeed(seed string) []string {
	host, port, _ := splitHostPort(seed, g.list.Load().port) // check has parsed it before
	ctx, cancel := context.WithCancel(g.life)
	defer cancel()
	stop := g.cfg.Clock.AfterFunc(startLookup, cancel)
	defer stop()
	ips, err := g.cfg.lookup(ctx, host)
	if err != nil {
		if g.life.Err() == nil && g.limit.Allow("seed "+seed) {
			g.cfg.Logger.Warn("cannot resolve seed", "seed", seed, "error", err)
		}
		return nil
	}
	if len(ips) > addrsPerSeed {
		ips = ips[:addrsPerSeed]
	}
	out := make([]string, 0, len(ips))
	for _, ip := range ips {
		if g.allowed(seed, ip) {
			out = append(out, net.JoinHostPort(ip.String(), strconv.Itoa(port)))
		}
	}
	return out
}

// allowed reports whether a seed's address may be contacted. Without a cluster key, only loopback addresses may.
func (g *Gossip) allowed(seed string, ip netip.Addr) bool {
	if !g.hooks.loopback || ip.IsLoopback() {
		return true
	}
	if g.limit.Allow("loopback " + seed) {
		g.cfg.Logger.Warn("seed ignored", "seed", seed, "addr", ip, "error", ErrKeyRequired)
	}
	return false
}

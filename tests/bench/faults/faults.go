package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/tests/system/harness"
)

// fault is one row of the table. The dashboard gets its stream from the victim, which is a follower unless onLeader.
type fault struct {
	name     string
	onLeader bool
	inject   injector
}

// injector starts a fault, and returns the function that ends it. After an error, there is no fault to end.
type injector func(ctx context.Context, s *site, victim *harness.Node) (end func() error, err error)

func allFaults() []fault {
	all := []fault{{name: "none", inject: noFault}}
	for _, f := range []fault{
		{name: "killed", inject: kill},
		{name: "paused", inject: pauseNode},
		{name: "inbound dropped", inject: dropInbound},
		{name: "outbound dropped", inject: dropOutbound},
		{name: "disk hung", inject: freezeDisk},
	} {
		all = append(all, fault{"leader " + f.name, true, f.inject}, fault{"follower " + f.name, false, f.inject})
	}
	return append(all,
		fault{name: "Redis paused", inject: pauseRedis},
		fault{name: "MySQL paused", inject: pauseMySQL},
		fault{name: "1,500 sign-ins", inject: signEveryoneIn},
		fault{name: "40 busy processes", inject: occupyCores},
	)
}

// endure injects a fault, and ends it when the users have finished.
func (s *site) endure(ctx context.Context, f fault, victim *harness.Node, u *users) (r row, err error) {
	witness := s.At(s.others(victim)[0])
	before, err := witness.Cluster(ctx)
	if err != nil {
		return row{}, err
	}
	if err := sleep(ctx, warmUp); err != nil {
		return row{}, err
	}

	r.faultAt = time.Now()
	end, err := f.inject(ctx, s, victim)
	if err != nil {
		return row{}, err
	}
	defer func() { err = errors.Join(err, end()) }()
	if r.visits, err = u.wait(); err != nil {
		return row{}, err
	}
	// The end of the fault must not help the last check-ins onto the dashboard.
	if err := sleep(ctx, 3*time.Second); err != nil {
		return row{}, err
	}

	after, err := witness.Cluster(ctx)
	if err != nil {
		return row{}, err
	}
	r.terms = after.Term - before.Term
	r.exclusions = strings.Count(s.nginx.Log(), "upstream server temporarily disabled")
	return r, nil
}

func (s *site) others(n *harness.Node) []*harness.Node {
	return slices.DeleteFunc(slices.Clone(s.Nodes), func(other *harness.Node) bool { return other == n })
}

func nothingToEnd() error { return nil }

func noFault(context.Context, *site, *harness.Node) (func() error, error) { return nothingToEnd, nil }

func kill(_ context.Context, _ *site, victim *harness.Node) (func() error, error) {
	victim.Kill()
	return nothingToEnd, nil
}

func pauseNode(_ context.Context, _ *site, victim *harness.Node) (func() error, error) {
	return pause(victim.Proc())
}

func pauseRedis(_ context.Context, s *site, _ *harness.Node) (func() error, error) {
	return pause(s.redis.Proc())
}

func pauseMySQL(_ context.Context, s *site, _ *harness.Node) (func() error, error) {
	return pause(s.mysql.Proc())
}

func pause(p *harness.Proc) (func() error, error) {
	return func() error { return p.Signal(syscall.SIGCONT) }, p.Signal(syscall.SIGSTOP)
}

// dropInbound drops what other nodes send to the victim's ports. nginx still reaches it, which is the harder case.
func dropInbound(_ context.Context, _ *site, victim *harness.Node) (func() error, error) {
	return drop([]string{victim.Peer, victim.Gossip}, "INPUT")
}

// dropOutbound drops what the victim sends to the ports of other nodes, of Redis and of MySQL.
func dropOutbound(_ context.Context, s *site, victim *harness.Node) (func() error, error) {
	addresses := []string{s.redis.Addr, fmt.Sprint(":", s.mysql.Port)}
	for _, n := range s.others(victim) {
		addresses = append(addresses, n.Peer, n.Gossip)
	}
	return drop(addresses, "OUTPUT", "-m", "owner", "--gid-owner", groupOf(slices.Index(s.Nodes, victim)))
}

// drop makes a chain of the firewall drop the matching packets to the ports of some addresses.
func drop(addresses []string, chain string, match ...string) (func() error, error) {
	flush := func() error { return command("iptables", "-F", chain) }
	for _, address := range addresses {
		_, port, err := net.SplitHostPort(address)
		if err != nil {
			return nil, errors.Join(err, flush())
		}
		for _, protocol := range []string{"tcp", "udp"} {
			rule := append([]string{"-A", chain, "-p", protocol, "--dport", port, "-j", "DROP"}, match...)
			if err := command("iptables", rule...); err != nil {
				return nil, errors.Join(err, flush())
			}
		}
	}
	return flush, nil
}

// freezeDisk blocks every write to the victim's data directory in the kernel.
func freezeDisk(_ context.Context, s *site, victim *harness.Node) (func() error, error) {
	if !slices.Contains(s.mounts, victim.Dir) { // fsfreeze would freeze the machine's own file system.
		return nil, fmt.Errorf("%s has no file system of its own", victim.Dir)
	}
	thaw := func() error { return command("fsfreeze", "--unfreeze", victim.Dir) }
	return thaw, command("fsfreeze", "--freeze", victim.Dir)
}

// signEveryoneIn signs in all pupils within the observed time.
func signEveryoneIn(ctx context.Context, s *site, _ *harness.Node) (func() error, error) {
	done := make(chan error, 1)
	go func() {
		_, err := s.repeat(ctx, pupils/int(observed.Seconds()), pupils, s.signIn)
		done <- err
	}()
	return func() error { return <-done }, nil
}

func occupyCores(context.Context, *site, *harness.Node) (func() error, error) {
	var busy []*harness.Proc
	end := func() error {
		for _, p := range busy {
			p.Kill()
		}
		return nil
	}
	for range 40 {
		p, err := harness.Start("busy", "sh", []string{"-c", "while :; do :; done"}, nil)
		if err != nil {
			return nil, errors.Join(err, end())
		}
		busy = append(busy, p)
	}
	return end, nil
}

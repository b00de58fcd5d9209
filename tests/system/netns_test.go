package system_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// network is a bridge with a network namespace for each node. Clients are on the bridge and reach
// every node, also an isolated one.
type network struct {
	names, hosts []string
}

func ip(args ...string) error { return call("ip", args...) }

func call(program string, args ...string) error {
	out, err := exec.Command(program, args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s %s: %w: %s", program, strings.Join(args, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}

// networkClient is the address of the test itself in the network of newNetwork.
const networkClient = "10.231.0.254"

// newNetwork builds a network in the namespace of isolate, which also ends it.
func newNetwork(t *testing.T, nodes int) *network {
	t.Helper()
	const bridge, subnet = "lan", "10.231.0"
	must(t, ip("link", "add", bridge, "up", "type", "bridge"))
	must(t, ip("addr", "add", networkClient+"/24", "dev", bridge))
	must(t, call("mount", "--mkdir", "-t", "tmpfs", "none", "/run/netns"))

	n := &network{}
	for i := range nodes {
		name, addr := fmt.Sprint("node", i+1), fmt.Sprintf("%s.%d", subnet, i+1)
		for _, args := range [][]string{
			{"netns", "add", name},
			{"link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", name},
			{"link", "set", name, "master", bridge, "up"},
			{"-n", name, "addr", "add", addr + "/24", "dev", "eth0"},
			{"-n", name, "link", "set", "eth0", "up"},
			{"-n", name, "link", "set", "lo", "up"},
		} {
			must(t, ip(args...))
		}
		n.names, n.hosts = append(n.names, name), append(n.hosts, addr)
	}
	return n
}

// isolate drops all packets from other nodes to a node and, if both, also those from the node.
func (n *network) isolate(t *testing.T, node int, both bool) {
	t.Helper()
	for i, addr := range n.hosts {
		if i == node {
			continue
		}
		must(t, ip("netns", "exec", n.names[node], "iptables", "-A", "INPUT", "-s", addr, "-j", "DROP"))
		if both {
			must(t, ip("netns", "exec", n.names[node], "iptables", "-A", "OUTPUT", "-d", addr, "-j", "DROP"))
		}
	}
}

func (n *network) heal(t *testing.T, node int) {
	t.Helper()
	must(t, ip("netns", "exec", n.names[node], "iptables", "-F"))
}

// TestIsolatedLeaderIsReplaced isolates the leader from the other nodes, in both directions and in
// one, while clients still reach it.
func TestIsolatedLeaderIsReplaced(t *testing.T) {
	t.Parallel()
	if !isolate(t) {
		return
	}
	net := newNetwork(t, 3)
	c := newCluster(t, harness.Options{
		Students: 150, Hosts: net.hosts, Wrap: func(node int) []string { return []string{"ip", "netns", "exec", net.names[node]} },
		Args: []string{"--trusted-proxies", networkClient}, // The nodes then serve plain HTTP.
	})
	must(t, c.Up(within(t, 40*time.Second)))
	var ops []*load.Op
	for _, both := range []bool{true, false} {
		direction := map[bool]string{true: "both directions", false: "incoming only"}[both]
		leader, _, err := c.Leader(within(t, 10*time.Second), "")
		must(t, err)
		index := 0
		for i, n := range c.Nodes {
			if n == leader {
				index = i
			}
		}
		running := c.Load(load.Config{Rate: 20})
		t.Cleanup(func() { running.Stop() })
		must(t, running.Progress(within(t, 20*time.Second), 10))
		since := time.Now()
		net.isolate(t, index, both)
		_, _, err = c.Leader(within(t, 20*time.Second), leader.ID)
		must(t, err)
		must(t, running.Progress(within(t, 20*time.Second), 20))
		// The isolated node reports that its data is stale.
		must(t, api.Await(within(t, 15*time.Second), func() error {
			resp := do(t, c.At(leader), "GET", "/api/v1/attendances?limit=1", "", nil)
			if resp.Status != 200 || fields(t, resp)["stale"] != true {
				return fmt.Errorf("the isolated node's list: want 200 and stale, got %s", resp)
			}
			return nil
		}))
		user, kind := c.Fresh()
		body, key := api.CheckIn{Type: kind, UserID: user}, api.NewKey()
		if resp := do(t, c.At(leader), "POST", "/api/v1/checkins", key, body); resp.Status != 202 {
			t.Errorf("%s: check-in at the isolated node: %s", direction, resp)
		}
		if resp := do(t, c.At(leader), "GET", "/readyz?decide", "", nil); resp.Status != 503 {
			t.Errorf("%s: readiness of the isolated node: %s", direction, resp)
		}
		net.heal(t, index)
		must(t, c.Ready(within(t, 40*time.Second)))
		checkIn(t, c.At(leader), key, body)
		ops = append(ops, running.Stop()...)
		checkGap(t, direction, running, since.Add(-500*time.Millisecond))
		must(t, c.Healthy(within(t, 40*time.Second)))
	}
	check(t, c, ops)
}

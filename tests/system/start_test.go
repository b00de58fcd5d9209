package system_test

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// newSingleNode returns a node that is a cluster by itself, and does not start it. It logs only
// errors, so that standard error contains nothing else.
func newSingleNode(t *testing.T) *harness.Node {
	t.Helper()
	c, err := harness.New(harness.Options{
		Bin: bin, Dir: t.TempDir(), Nodes: 1, Students: 1, Prefix: "solo", Args: []string{"--log-level", "error"},
	})
	must(t, err)
	t.Cleanup(func() {
		c.Close()
		if t.Failed() {
			t.Log(c.Log())
		}
	})
	return c.Nodes[0]
}

// setFlag returns args with another value of a flag, or without the flag if there is no value.
func setFlag(args []string, flag string, value ...string) []string {
	var out []string
	for i := 0; i < len(args); i++ {
		if args[i] == flag {
			i++
			continue
		}
		out = append(out, args[i])
	}
	for _, v := range value {
		out = append(out, flag, v)
	}
	return out
}

// checkRefused runs hadir, which must end by itself with one of the exit codes and with one line on
// standard error that contains all words.
func checkRefused(t *testing.T, args []string, codes []int, words ...string) {
	t.Helper()
	p, err := harness.Start("bad", bin, args, nil)
	must(t, err)
	defer p.Kill()
	code, err := p.Wait(within(t, 20*time.Second))
	if err != nil {
		t.Fatalf("%v\n%s%s", err, p.Stdout, p.Stderr)
	}
	line := p.Stderr.String()
	ok := false
	for _, c := range codes {
		ok = ok || c == code
	}
	if !ok || strings.Count(line, "\n") != 1 || !strings.HasPrefix(line, "hadir: ") || p.Stdout.String() != "" {
		t.Errorf("want code %v and one line on standard error, got %d, %q and on standard output %q", codes, code, line, p.Stdout)
	}
	for _, w := range words {
		if !strings.Contains(strings.ToLower(line), strings.ToLower(w)) {
			t.Errorf("%q is missing in the error: %s", w, line)
		}
	}
	t.Logf("code %d: %s", code, strings.TrimSpace(line))
}

// awaitReady waits until a single node can decide check-ins.
func awaitReady(t *testing.T, n *harness.Node) {
	t.Helper()
	http := api.NewHTTP(nil)
	defer http.CloseIdleConnections()
	must(t, api.Await(within(t, 30*time.Second), func() error {
		if n.Down() {
			return fmt.Errorf("%s has ended", n.ID)
		}
		resp, err := api.Client{HTTP: http, Base: n.URL}.Do(within(t, 5*time.Second), "GET", "/readyz?decide", "", nil)
		if err == nil && resp.Status != 200 {
			err = fmt.Errorf("%s", resp)
		}
		return err
	}))
}

// TestInvalidSettingsAreRefused checks that each mistake ends the start with code 1 or 2 and one
// line that says what to do.
func TestInvalidSettingsAreRefused(t *testing.T) {
	t.Parallel()
	file := func(content string) string {
		name := filepath.Join(t.TempDir(), "file")
		must(t, os.WriteFile(name, []byte(content), 0o600))
		return name
	}
	usedAddr := func(network string) string {
		port, err := ports.Free(1)
		must(t, err)
		if network == "udp" {
			c, err := net.ListenPacket("udp", ports.Loopback(port))
			must(t, err)
			t.Cleanup(func() { must(t, c.Close()) })
		} else {
			l, err := net.Listen("tcp", ports.Loopback(port))
			must(t, err)
			t.Cleanup(func() { must(t, l.Close()) })
		}
		return ports.Loopback(port)
	}
	port, err := ports.Free(1)
	must(t, err)
	anyAddr := fmt.Sprintf("0.0.0.0:%d", port)
	withoutKey := setFlag(newSingleNode(t).Args(), "--cluster-key-file")
	good := newSingleNode(t).Args()
	for _, tc := range []struct {
		name  string
		args  []string
		codes []int
		words []string
	}{
		{"no key, public peer address", setFlag(withoutKey, "--peer-addr", anyAddr), []int{2}, []string{"--peer-addr", "hadir keygen", "127.0.0.1"}},
		{"no key, public gossip address", setFlag(withoutKey, "--gossip-addr", anyAddr), []int{2}, []string{"--gossip-addr", "hadir keygen"}},
		{"no key, seed on another host", setFlag(withoutKey, "--join", "192.0.2.7:7946"), []int{2}, []string{"--join", "hadir keygen"}},
		{"key file is missing", setFlag(good, "--cluster-key-file", filepath.Join(t.TempDir(), "none")), []int{1, 2}, []string{"--cluster-key-file", "none"}},
		{"key file is a directory", setFlag(good, "--cluster-key-file", t.TempDir()), []int{1, 2}, []string{"--cluster-key-file"}},
		{"key file is empty", setFlag(good, "--cluster-key-file", file("")), []int{1, 2}, []string{"hadir keygen"}},
		{"key is short", setFlag(good, "--cluster-key-file", file("c2hvcnQ=\n")), []int{1, 2}, []string{"hadir keygen"}},
		{"key is invalid", setFlag(good, "--cluster-key-file", file("\x00\xff\n\x1b[2Jgarbage\n\n")), []int{1, 2}, []string{"hadir keygen"}},
		{"http port is in use", setFlag(good, "--http-addr", usedAddr("tcp")), []int{1}, []string{"address already in use", "choose another"}},
		{"peer port is in use", setFlag(good, "--peer-addr", usedAddr("tcp")), []int{1}, []string{"peer address", "choose another"}},
		{"gossip port is in use", setFlag(good, "--gossip-addr", usedAddr("tcp")), []int{1}, []string{"gossip address", "choose another"}},
		{"gossip UDP port is in use", setFlag(good, "--gossip-addr", usedAddr("udp")), []int{1}, []string{"gossip address", "choose another"}},
		{"address of another host", setFlag(good, "--http-addr", "192.0.2.7:8080"), []int{1}, []string{"192.0.2.7"}},
		{"unknown flag", append(slices.Clone(good), "--no-such-flag"), []int{2}, []string{"no-such-flag", "--help"}},
		{"flag without a value", append(slices.Clone(good), "--time-zone"), []int{2}, []string{"--time-zone"}},
		{"invalid address", setFlag(good, "--peer-addr", "nonsense"), []int{2}, []string{"--peer-addr"}},
		{"unknown time zone", setFlag(good, "--time-zone", "Mars/Olympus"), []int{2}, []string{"--time-zone", "Asia/Jakarta"}},
		{"invalid number", setFlag(good, "--bootstrap-expect", "three"), []int{2}, []string{"bootstrap-expect"}},
		{"number out of range", setFlag(good, "--bootstrap-expect", "40"), []int{2}, []string{"bootstrap-expect", "9"}},
		{"neither bootstrap nor join", setFlag(setFlag(good, "--bootstrap-expect"), "--join"), []int{2}, []string{"bootstrap-expect 1", "join"}},
		{"invalid node id", setFlag(good, "--node-id", "a b"), []int{2}, []string{"node id"}},
		{"administrator without a password", setFlag(good, "--admin-password-file"), []int{2}, []string{"--admin-password-file"}},
		{"password file is missing", setFlag(good, "--admin-password-file", filepath.Join(t.TempDir(), "none")), []int{1, 2}, []string{"--admin-password-file"}},
		{"data directory is a file", setFlag(good, "--data-dir", file("x")), []int{1}, []string{"data directory"}},
		{"no administrator", setFlag(setFlag(setFlag(good, "--admin-email"), "--admin-password-file"), "--demo-people-file"), []int{1, 2}, []string{"--admin-email"}},
		{"unknown command", []string{"frobnicate"}, []int{2}, []string{"frobnicate", "--help"}},
		{"demo of no nodes", []string{"demo", "--nodes", "0"}, []int{2}, []string{"--nodes"}},
	} {
		args := tc.args
		if args[0] == "serve" && tc.name != "data directory is a file" {
			args = setFlag(args, "--data-dir", filepath.Join(t.TempDir(), "data"))
		}
		t.Run(tc.name, func(t *testing.T) { checkRefused(t, args, tc.codes, tc.words...) })
	}
}

// TestUnusableDataDirectoryIsRefused starts a node on a data directory that is in use, incomplete
// or damaged. No attempt may change the directory.
func TestUnusableDataDirectoryIsRefused(t *testing.T) {
	t.Parallel()
	n := newSingleNode(t)
	must(t, n.Start())
	awaitReady(t, n)

	other := newSingleNode(t).Args()
	checkRefused(t, setFlag(other, "--data-dir", n.Dir), []int{1}, "in use", "another data directory")
	code, took, err := n.Stop(within(t, 20*time.Second))
	must(t, err)
	if code != 0 || took > 3500*time.Millisecond {
		t.Errorf("SIGTERM: code %d after %s", code, took)
	}

	path := func(name string) string { return filepath.Join(n.Dir, name) }
	rename := func(name string) (undo func()) {
		must(t, os.Rename(path(name), path(name)+".aside"))
		return func() { must(t, os.Rename(path(name)+".aside", path(name))) }
	}
	undo := rename("raft.db")
	checkRefused(t, n.Args(), []int{1}, "raft.db")
	os.Remove(path("raft.db")) //nolint:errcheck // it may not be there
	undo()

	undo = rename("raft.wal")
	checkRefused(t, n.Args(), []int{1}, "raft.wal", "put back")
	undo()

	undo = rename("state.db")
	must(t, os.WriteFile(path("state.db"), bytes.Repeat([]byte("garbage "), 8<<10), 0o600))
	checkRefused(t, n.Args(), []int{1}, "state.db")
	undo()

	undo = rename("node.db")
	must(t, os.WriteFile(path("node.db"), nil, 0o600))
	checkRefused(t, n.Args(), []int{1}, "node.db")
	undo()

	// The refused starts have changed nothing.
	must(t, n.Start())
	awaitReady(t, n)
}

// TestClustersWithDifferentKeysStayApart starts two clusters with different keys, one of which
// joins the seeds of the other.
func TestClustersWithDifferentKeysStayApart(t *testing.T) {
	t.Parallel()
	a, err := harness.New(harness.Options{Bin: bin, Dir: t.TempDir(), Prefix: "a"})
	must(t, err)
	seeds := []string{a.Nodes[0].Gossip, a.Nodes[1].Gossip}
	b, err := harness.New(harness.Options{Bin: bin, Dir: t.TempDir(), Nodes: 2, Prefix: "b", Seeds: seeds})
	must(t, err)
	t.Cleanup(func() {
		a.Close()
		b.Close()
		for _, c := range []*harness.Cluster{a, b} {
			checkRaces(t, c.Log())
			if t.Failed() {
				t.Log(c.Log())
			}
		}
	})
	// All nodes start at once, because only nodes without a cluster could join the wrong one.
	for _, n := range append(append([]*harness.Node{}, a.Nodes...), b.Nodes...) {
		must(t, n.Start())
	}
	must(t, a.Healthy(within(t, 40*time.Second)))
	must(t, b.Healthy(within(t, 40*time.Second)))
	ids := map[string]bool{}
	for _, c := range []*harness.Cluster{a, b} {
		for _, n := range c.Nodes {
			v, err := c.At(n).Cluster(within(t, 10*time.Second))
			must(t, err)
			if len(v.Nodes) != len(c.Nodes) {
				t.Errorf("%s lists %d members: %+v", n.ID, len(v.Nodes), v)
			}
			for _, m := range v.Nodes {
				if c.Node(m.ID) == nil {
					t.Errorf("%s lists %s as a member", n.ID, m.ID)
				}
				ids[m.ID] = true
			}
		}
	}
	if len(ids) != 5 {
		t.Errorf("members of the two clusters: %v", ids)
	}
}

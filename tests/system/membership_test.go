package system_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// longTimeout bounds waits in tests that slow down a lot on a busy machine.
const longTimeout = 2 * time.Minute

// newMembershipCluster returns a cluster that is prepared for recipes and makes a new node a voter
// after one second. It starts no process.
func newMembershipCluster(t *testing.T, opts harness.Options) *harness.Cluster {
	t.Helper()
	opts.Students = 120
	// These tests do not measure failovers. With a higher multiplier a busy machine, on which a
	// process may be delayed for seconds, causes no elections.
	opts.Args = append(opts.Args, "--stabilization", "1s", "--raft-multiplier", "3")
	c := newCluster(t, opts)
	createHomes(t, c)
	return c
}

// createHomes creates a directory for each node of a stopped cluster, as the recipes expect it:
// with the files of the node in data and the key in cluster.key.
func createHomes(t *testing.T, c *harness.Cluster) {
	t.Helper()
	key, err := os.ReadFile(c.KeyFile)
	must(t, err)
	for _, n := range c.Nodes {
		home := n.Dir
		n.Dir = filepath.Join(home, "data")
		must(t, os.MkdirAll(home, 0o700))
		must(t, os.WriteFile(filepath.Join(home, "cluster.key"), key, 0o600))
		n.SetArgs(setFlag(setFlag(n.Args(), "--data-dir", n.Dir), "--cluster-key-file", filepath.Join(home, "cluster.key")))
	}
}

// homeDir returns the directory in which the recipes of a node run.
func homeDir(n *harness.Node) string { return filepath.Dir(n.Dir) }

// runRecipe runs a recipe on the host of a node and fails the test if the recipe fails.
func runRecipe(t *testing.T, c *harness.Cluster, n *harness.Node, section, prefix string) string {
	t.Helper()
	out, err := runSection(t, section, prefix, homeDir(n), "", c.At(n))
	if err != nil {
		t.Fatalf("%s at %s: %v", section, n.ID, err)
	}
	return out
}

// Sections of docs/operate about members.
const (
	recipeLook    = "Look at the cluster"
	recipeRestart = "Restart or upgrade, node by node"
	recipeReplace = "Replace a machine or its disk"
	recipeResize  = "Add and remove nodes"
	recipeRotate  = "Change the cluster key"
)

// awaitMember waits until all running nodes list a node as a member, with or without a vote, under
// another server id than except. It returns the server id.
func awaitMember(t *testing.T, c *harness.Cluster, n *harness.Node, voter bool, except string) (id string) {
	t.Helper()
	must(t, api.Await(within(t, longTimeout), func() error {
		for _, at := range c.Nodes {
			if at.Down() {
				continue
			}
			v, err := c.At(at).Cluster(within(t, 5*time.Second))
			if err != nil {
				return err
			}
			i := slices.IndexFunc(v.Nodes, func(m api.Node) bool { return m.ID == n.ID })
			if i < 0 || v.Nodes[i].ServerID == except || v.Nodes[i].Voter != voter {
				return fmt.Errorf("%s does not list %s as a member with voter %v: %+v", at.ID, n.ID, voter, v.Nodes)
			}
			if slices.ContainsFunc(v.Nodes[i+1:], func(m api.Node) bool { return m.ID == n.ID }) {
				t.Errorf("%s lists two servers with the name %s", at.ID, n.ID)
			}
			id = v.Nodes[i].ServerID
		}
		return nil
	}))
	return id
}

// serverID returns the current server id of a node.
func serverID(t *testing.T, c *harness.Cluster, n *harness.Node) string {
	t.Helper()
	return ownView(t, c, n, longTimeout).ServerID
}

// checkRetired waits until a node ends for good. Then it starts the node several times, as a
// restart policy would: each time the node must only log the reason and end.
func checkRetired(t *testing.T, n *harness.Node, reason string) {
	t.Helper()
	for start := range 4 {
		if start > 0 {
			must(t, n.Start())
		}
		code, err := n.Proc().Wait(within(t, longTimeout))
		must(t, err)
		stderr := n.Proc().Stderr.String()
		if code != 3 || !strings.Contains(stderr, "this node is retired") || !strings.Contains(stderr, reason) {
			t.Errorf("%s, start %d: code %d\n%s", n.ID, start+1, code, stderr)
		}
		if start > 0 && strings.Count(stderr, "\n") != 1 {
			t.Errorf("%s, start %d, logs more than the reason:\n%s", n.ID, start+1, stderr)
		}
	}
}

// TestEveryDiskCanBeReplaced removes the data of one node after the other under load, so that no
// server of the founders remains. Each node must become a voter again by itself. Then it starts a
// node on an old copy of its data, which must be refused.
func TestEveryDiskCanBeReplaced(t *testing.T) {
	needs.Programs(t, "shell", "sh")
	t.Parallel()
	c := newMembershipCluster(t, harness.Options{Args: []string{"--snapshot-kib", "16", "--trailing-logs", "64"}})
	must(t, c.Up(within(t, longTimeout)))
	running := c.Load(load.Config{Rate: rate, StopTimeout: longTimeout})
	t.Cleanup(func() { running.Stop() })
	must(t, running.Progress(within(t, longTimeout), rate/2))

	leader, others, err := c.Leader(within(t, longTimeout), "")
	must(t, err)
	for i, n := range []*harness.Node{others[0], leader, others[1]} {
		old := serverID(t, c, n)
		n.Kill()
		if i == 0 {
			runRecipe(t, c, n, recipeReplace, "mv ") // moves the old directory away
		} else {
			must(t, os.RemoveAll(n.Dir))
		}
		start := time.Now()
		must(t, n.Start())
		if out := runRecipe(t, c, n, recipeReplace, "hadir "); !strings.Contains(out, "can lose 1 more") || !strings.Contains(out, "\nequal\n") {
			t.Errorf("%s after the recipe:\n%s", n.ID, out)
		}
		t.Logf("disk %d: %s has a vote again %.1f s after its start", i+1, n.ID, time.Since(start).Seconds())
		awaitMember(t, c, n, true, old)
	}
	runRecipe(t, c, c.Nodes[0], recipeLook, "")
	check(t, c, running.Stop())

	t.Run("an old copy of a disk", func(t *testing.T) {
		_, others, err := c.Leader(within(t, longTimeout), "")
		must(t, err)
		n, copyDir := others[0], filepath.Join(t.TempDir(), "old")
		stop := func() {
			_, _, err := n.Stop(within(t, longTimeout))
			must(t, err)
		}
		stop()
		must(t, os.CopyFS(copyDir, os.DirFS(n.Dir)))
		must(t, n.Start())
		must(t, c.Healthy(within(t, longTimeout)))
		stop()
		good := n.Args()
		n.SetArgs(setFlag(good, "--data-dir", copyDir))
		must(t, n.Start())
		// Repeated starts must not help, although each start raises the generation of the copy.
		checkRetired(t, n, "old copy")
		n.SetArgs(good)
		must(t, n.Start())
		must(t, c.Healthy(within(t, longTimeout)))
	})
}

// TestEmptiedDiskHasNoVote stops one of three nodes and empties the disk of another. The third node
// must not get a majority with the emptied one: they could decide differently what the first two
// have already decided.
func TestEmptiedDiskHasNoVote(t *testing.T) {
	t.Parallel()
	c := newMembershipCluster(t, harness.Options{})
	must(t, c.Up(within(t, longTimeout)))
	user, kind := c.Fresh()
	first := checkIn(t, c.At(c.Nodes[0]), api.NewKey(), api.CheckIn{Type: kind, UserID: user})
	third, others, err := c.Leader(within(t, longTimeout), "")
	must(t, err)
	wiped, down := others[0], others[1]
	old := serverID(t, c, wiped)
	down.Kill()
	wiped.Kill()
	must(t, os.RemoveAll(wiped.Dir))
	must(t, wiped.Start())
	fresh := api.Client{HTTP: c.Admin.HTTP, Base: wiped.URL}
	must(t, api.Await(within(t, longTimeout), func() error {
		if !strings.Contains(wiped.Proc().Stderr.String(), "not admitted to the cluster yet") {
			return fmt.Errorf("%s does not log that it waits for admission: %s", wiped.ID, wiped.Proc().Stderr)
		}
		v, err := c.At(third).Cluster(within(t, 5*time.Second))
		if err == nil && v.LeaderID != "" {
			err = fmt.Errorf("%s still leads", v.LeaderID)
		}
		return err
	}))
	user, kind = c.Fresh()
	if r := do(t, c.At(third), "POST", "/api/v1/checkins", api.NewKey(), api.CheckIn{Type: kind, UserID: user}); r.Status != 202 || fields(t, r)["status"] != "queued" {
		t.Errorf("check-in without a quorum, beside a node with an emptied disk: %s", r)
	}
	if r := do(t, fresh, "GET", "/readyz", "", nil); r.Status != 503 {
		t.Errorf("readiness of a node that waits for admission: %s", r)
	}
	must(t, down.Start())
	awaitMember(t, c, wiped, true, old)
	must(t, c.Healthy(within(t, longTimeout)))
	for _, n := range c.Nodes {
		if r := do(t, c.At(n), "GET", fmt.Sprintf("/api/v1/attendances/%d", first.Attendance.ID), "", nil); r.Status != 200 {
			t.Errorf("%s has lost the record: %s", n.ID, r)
		}
	}
}

// TestClusterGrowsAndShrinksUnderLoad goes from one node to five and back to three under load,
// together with a permanent read replica. Then it changes the cluster key.
func TestClusterGrowsAndShrinksUnderLoad(t *testing.T) {
	t.Parallel()
	longtest.Only(t)
	c := newMembershipCluster(t, harness.Options{Nodes: 6})
	all := c.Nodes
	first, replica := all[0], all[5]
	members := first.Args()
	for _, n := range all {
		n.SetArgs(setFlag(n.Args(), "--bootstrap-expect", "1"))
	}
	first.SetArgs(setFlag(first.Args(), "--join"))
	replica.SetArgs(append(replica.Args(), "--non-voter"))
	c.Nodes = all[:1]
	must(t, c.Up(within(t, longTimeout)))
	running := c.Load(load.Config{Rate: 20, URLs: []string{first.URL, all[1].URL, all[2].URL}, StopTimeout: longTimeout})
	t.Cleanup(func() { running.Stop() })
	began := time.Now()
	grow := func(nodes ...*harness.Node) {
		t.Helper()
		for _, n := range nodes {
			must(t, n.Start())
		}
		c.Nodes = append(slices.Clone(c.Nodes), nodes...)
		for _, n := range nodes {
			runRecipe(t, c, n, recipeResize, "hadir cluster status")
			awaitMember(t, c, n, n != replica, "")
			t.Logf("%s is a member after %.1f s", n.ID, time.Since(began).Seconds())
		}
	}
	grow(all[1])
	v, err := c.At(first).Cluster(within(t, longTimeout))
	must(t, err)
	if !slices.Contains(v.Warnings, "two_voters") || v.Quorum != 2 || v.CanLose != 0 {
		t.Errorf("with two voters: %+v", v)
	}
	grow(all[2], replica)
	grow(all[3], all[4])
	must(t, c.Ready(within(t, longTimeout)))
	must(t, api.Await(within(t, longTimeout), func() error {
		v, err := c.At(replica).Cluster(within(t, 5*time.Second))
		if err == nil && (v.Health == nil || !v.Health.Healthy || v.Health.FailureTolerance != 2 || v.CanLose != 2 || len(v.Warnings) > 0) {
			err = fmt.Errorf("five voters and a replica: %+v", v)
		}
		return err
	}))
	// The replica serves reads and forwards check-ins. It has kept up for longer than the
	// stabilisation time, but stays without a vote.
	user, kind := c.Fresh()
	d := checkIn(t, c.At(replica), api.NewKey(), api.CheckIn{Type: kind, UserID: user})
	if d.Status != "accepted" || !d.Sync.Forwarded {
		t.Errorf("check-in at the replica: %+v", d)
	}
	if r := do(t, c.At(replica), "GET", fmt.Sprintf("/api/v1/attendances/%d?consistency=strong", d.Attendance.ID), "", nil); r.Status != 200 {
		t.Errorf("strong read at the replica: %s", r)
	}
	awaitMember(t, c, replica, false, "")

	// The recipe removes two voters. Then the replica is removed.
	runRecipe(t, c, first, recipeResize, "hadir cluster remove")
	c.Nodes = all[:3]
	remove := func(n, at *harness.Node) {
		t.Helper()
		out, err := command(t, "cluster", "remove", n.ID, "--url", at.URL, "--token", c.Admin.Token)
		if err != nil || !strings.Contains(out, "removed "+n.ID) {
			t.Fatalf("hadir cluster remove %s: %v %s", n.ID, err, out)
		}
	}
	remove(replica, first)
	for _, n := range all[3:] {
		checkRetired(t, n, "was removed from its cluster")
		checkRaces(t, n.Log())
	}
	must(t, c.Ready(within(t, longTimeout)))
	if v, err = c.At(first).Cluster(within(t, longTimeout)); err != nil || len(v.Nodes) != 3 || v.Quorum != 2 {
		t.Errorf("cluster of three voters: %+v, %v", v, err)
	}
	// A removed leader returns as a new node. If it is the first node, it now needs the addresses
	// of the others.
	first.SetArgs(setFlag(members, "--bootstrap-expect", "1"))
	leader, others, err := c.Leader(within(t, longTimeout), "")
	must(t, err)
	old := serverID(t, c, leader)
	remove(leader, others[0])
	checkRetired(t, leader, "was removed from its cluster")
	runRecipe(t, c, leader, recipeReplace, "mv ")
	must(t, leader.Start())
	runRecipe(t, c, leader, recipeReplace, "hadir ")
	awaitMember(t, c, leader, true, old)
	must(t, running.Progress(within(t, longTimeout), 10))
	check(t, c, running.Stop())

	t.Run("rotating the key", func(t *testing.T) { rotateKey(t, c) })
}

// rotateKey changes the cluster key in three rounds, node by node, under load. Every check-in must
// be decided, and no client may get a 5xx.
func rotateKey(t *testing.T, c *harness.Cluster) {
	runRecipe(t, c, c.Nodes[0], recipeRotate, "hadir keygen")
	next, err := os.ReadFile(filepath.Join(homeDir(c.Nodes[0]), "next.key"))
	must(t, err)
	if info, err := os.Stat(filepath.Join(homeDir(c.Nodes[0]), "next.key")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("mode of the new key: %v, %v", info.Mode(), err)
	}
	for _, n := range c.Nodes[1:] {
		must(t, os.WriteFile(filepath.Join(homeDir(n), "next.key"), next, 0o600))
	}
	running := c.Load(load.Config{Rate: 20, StopTimeout: longTimeout})
	t.Cleanup(func() { running.Stop() })
	for _, round := range []string{"cp cluster.key", "cat next.key old.key", "cat next.key > cluster.key"} {
		for _, n := range c.Nodes {
			runRecipe(t, c, n, recipeRotate, round)
			_, _, err := n.Stop(within(t, longTimeout))
			must(t, err)
			must(t, n.Start())
			runRecipe(t, c, n, recipeRestart, "hadir cluster status")
		}
	}
	for _, n := range c.Nodes {
		if key, err := os.ReadFile(filepath.Join(homeDir(n), "cluster.key")); err != nil || !slices.Equal(key, next) {
			t.Errorf("%s does not use the new key alone: %v", n.ID, err)
		}
	}
	ops := running.Stop()
	check(t, c, ops)
	checkUndisturbed(t, ops)
}

// checkUndisturbed fails the test if a check-in was not decided or got a 5xx.
func checkUndisturbed(t *testing.T, ops []*load.Op) {
	t.Helper()
	for _, op := range ops {
		if !op.Final() {
			t.Errorf("op %d (key %s) was never decided: %+v", op.N, op.Key, op.Tries)
		}
	}
	for status, n := range load.Undecided(ops) {
		if status >= 500 {
			t.Errorf("%d responses with status %d: %s", n, status, firstResponses(ops, status))
		}
	}
}

// firstResponses returns the first responses with a status.
func firstResponses(ops []*load.Op, status int) string {
	var b strings.Builder
	for _, op := range ops {
		for _, try := range op.Tries {
			if try.Status == status && b.Len() < 2_000 {
				fmt.Fprintf(&b, "\n%s after %s, took %s: %s", try.URL, try.After, try.Took, try.Answer)
			}
		}
	}
	return b.String()
}

package system_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// awaitReadiness waits until /readyz of a node has a status and exactly the given refusals.
func awaitReadiness(t *testing.T, c *harness.Cluster, n *harness.Node, status int, refusals ...string) {
	t.Helper()
	ctx := within(t, longTimeout)
	must(t, api.Await(ctx, func() error {
		r, err := c.At(n).Do(ctx, "GET", "/readyz", "", nil)
		if err != nil {
			return err
		}
		ok := r.Status == status && strings.Count(string(r.Body), "cannot talk to") == len(refusals)
		for _, refusal := range refusals {
			ok = ok && strings.Contains(string(r.Body), refusal)
		}
		if !ok {
			return fmt.Errorf("/readyz of %s: %d %s, want %d with %q", n.ID, r.Status, r.Body, status, refusals)
		}
		return nil
	}))
}

// checkExcluded checks that the first of three nodes is not ready, and reports why in all three places.
func checkExcluded(t *testing.T, c *harness.Cluster, cause string) {
	t.Helper()
	n := c.Nodes[0]
	awaitReadiness(t, c, n, 503, "cannot talk to n2: "+cause, "cannot talk to n3: "+cause)
	awaitOutput(t, n.Proc().Stderr, fmt.Sprintf(`cannot talk to a node node=n1 peer=n2 addr=%s error="%s`,
		c.Nodes[1].Peer, cause))

	status := []string{
		"cluster", "status", "--url", n.URL, "--email", harness.AdminEmail, "--password", harness.AdminPassword,
	}
	for _, wait := range []string{"0s", "1s"} {
		must(t, api.Await(within(t, longTimeout), func() error {
			out, err := command(t, append(status, "--wait", wait)...)
			if (err == nil) != (wait == "0s") || !strings.Contains(out, "cannot talk to n2: "+cause) {
				return fmt.Errorf("hadir cluster status --wait %s: %w\n%s", wait, err, out)
			}
			return nil
		}))
	}
}

func TestNodeWithAnotherKeyReportsItUntilTheCauseIsGone(t *testing.T) {
	t.Parallel()
	const cause = "the two nodes do not share a cluster key: copy the key file"
	c := newMembershipCluster(t, harness.Options{})
	must(t, c.Up(within(t, longTimeout)))
	n, good := c.Nodes[0], c.Nodes[0].Args()
	key := filepath.Join(t.TempDir(), "other.key")
	must(t, harness.NewKey(bin, key))
	n.Kill()
	n.SetArgs(setFlag(n.Args(), "--cluster-key-file", key))
	must(t, n.Start())

	checkExcluded(t, c, cause)
	awaitReadiness(t, c, c.Nodes[1], 200, "cannot talk to n1: "+cause)

	// With one node down no two nodes can decide, so both must queue.
	c.Nodes[2].Kill()
	awaitReadiness(t, c, n, 200, "cannot talk to n2: "+cause)
	awaitReadiness(t, c, c.Nodes[1], 200, "cannot talk to n1: "+cause)

	n.Kill()
	n.SetArgs(good)
	must(t, c.Up(within(t, longTimeout)))
	for _, n := range c.Nodes {
		awaitReadiness(t, c, n, 200)
	}
}

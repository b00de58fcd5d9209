package home

import (
	"context"
	"log/slog"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/items"
)

// follower is a node that another one leads.
type follower struct{ access.Node }

func (follower) Status() cluster.Status { return cluster.Status{Node: "n1", Leader: "n2"} }

var tunnel = Settings{IsOpen: true, Address: "https://hadir.example.org"}

// newChecker returns the checker of a leader whose school has a tunnel.
func newChecker(t *testing.T) (*Checker, *schooltest.School) {
	t.Helper()
	s := schooltest.New(t)
	s.Must(Item.Update(t.Context(), s.Items(), func(s *Settings) error { *s = tunnel; return nil }))
	return &Checker{Cluster: s.Cluster, Keys: schooltest.Keys, Log: slog.New(slog.DiscardHandler)}, s
}

func TestProofHoldsForOneClusterKeyAndNonce(t *testing.T) {
	c, _ := newChecker(t)
	own, next := c.Keys[0], []byte("the next key of the cluster, 32 b")
	c.Keys = items.Keys{own, next}
	id, err := c.clusterID(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	for name, tt := range map[string]struct {
		key        []byte
		id, suffix string
		want       Fault
	}{
		"this node":                {own, id, "", ""},
		"a node with the next key": {next, id, "", ""},
		"another school":           {[]byte("the key of another school, 32 byte"), id, "", Elsewhere},
		"a restored copy":          {own, "another id", "", Elsewhere},
		"a cached response":        {own, id, "earlier", Elsewhere},
	} {
		c.Probe = func(_ context.Context, _, nonce string) (string, Fault) {
			response, err := proof(tt.key, tt.id, nonce+tt.suffix, FromOutside)
			if err != nil {
				t.Error(err)
			}
			return response, ""
		}
		if got, err := c.check(t.Context(), Tunnel, tunnel.Address); got != tt.want || err != nil {
			t.Errorf("%s: fault %q, want %q: %v", name, got, tt.want, err)
		}
	}
}

func TestLeaderStoresALastingErrorOnce(t *testing.T) {
	c, s := newChecker(t)
	var previous Fault
	var lastVersion uint64
	var last Fault
	for i, step := range []struct{ result, want Fault }{
		{"", ""}, {NoTunnel, ""}, {"", ""}, // a tunnel reconnects
		{NoTunnel, ""}, {NoAnswer, NoAnswer}, {NoTunnel, NoAnswer}, {NoAnswer, NoAnswer}, // it fails in two ways
		{Unchecked, NoAnswer}, {Unchecked, Unchecked}, {Unchecked, Unchecked},
		{"", ""}, {Exposed, Exposed},
	} {
		c.Probe = func(ctx context.Context, _, nonce string) (string, Fault) {
			response, err := c.Prove(ctx, nonce, FromOutside)
			if err != nil {
				t.Error(err)
			}
			return response, step.result
		}
		var err error
		if previous, err = c.recheck(t.Context(), previous); err != nil {
			t.Fatal(err)
		}

		got, version, err := findingItem.Read(t.Context(), s.Items())
		if err != nil || got.Fault != step.want || (version != lastVersion) != (step.want != last) {
			t.Fatalf("step %d: version %d has %q, want %q: %v", i, version, got.Fault, step.want, err)
		}
		last, lastVersion = got.Fault, version
	}
}

func TestOnlyTheLeaderOfTheSchoolChecksAnAddressInUse(t *testing.T) {
	for name, change := range map[string]func(*Checker, *schooltest.School) error{
		"a follower": func(c *Checker, s *schooltest.School) error {
			c.Node = follower{s}
			return nil
		},
		"a restored copy": func(_ *Checker, s *schooltest.School) error { return s.State.Update(backups.MarkCopy) },
		"a closed school": func(_ *Checker, s *schooltest.School) error {
			return Item.Update(t.Context(), s.Items(), func(s *Settings) error { s.IsOpen = false; return nil })
		},
	} {
		c, s := newChecker(t)
		c.Probe = func(context.Context, string, string) (string, Fault) { return "", NoAnswer }
		if err := change(c, s); err != nil {
			t.Fatal(err)
		}
		if got, err := c.recheck(t.Context(), ""); got != "" || err != nil {
			t.Errorf("%s has checked: %q, %v", name, got, err)
		}
	}
}

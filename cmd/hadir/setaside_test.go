package main

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/store"
)

func TestSetAsideKeepsAllDataOfARemovedNode(t *testing.T) {
	dir := t.TempDir()
	refused := func(want string, flags ...string) {
		t.Helper()
		code, _, errs := try(t, append([]string{"set-aside", "--data-dir", dir}, flags...)...)
		if code == 0 || !strings.Contains(errs, want) {
			t.Errorf("code %d, %s, want %q", code, errs, want)
		}
	}
	refused("has no data of a node", "--force")

	err := choices.Create(dir, choices.Choices{Node: "n2", Join: []string{"127.0.0.1:7946"}}, "key")
	if err != nil {
		t.Fatal(err)
	}
	node, err := store.OpenNode(filepath.Join(dir, datadir.Node), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	refused("stop it first", "--force")
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
	refused("add --force")

	// An earlier call was interrupted after one file.
	part := filepath.Join(dir, "set-aside-part")
	if err := errors.Join(
		datadir.Retire(dir, time.Unix(0, 0), "removed"), os.Mkdir(part, 0o700),
		os.Rename(choices.KeyPath(dir), choices.KeyPath(part)),
	); err != nil {
		t.Fatal(err)
	}
	if code, _, errs := try(t, "set-aside", "--data-dir", dir); code != 0 {
		t.Fatalf("code %d, %s", code, errs)
	}

	if needed, err := choices.NeedsSetup(dir); !needed || err != nil || datadir.Check(dir) != nil {
		t.Errorf("no setup follows: %v, %v", err, datadir.Check(dir))
	}
	for _, name := range []string{"choices.json", "cluster.key", datadir.Node, datadir.RetiredMarker} {
		if kept, err := filepath.Glob(filepath.Join(dir, "set-aside-2*", name)); len(kept) != 1 || err != nil {
			t.Errorf("%s is kept in %q: %v", name, kept, err)
		}
	}
}

package main

import (
	"crypto/rand"
	"errors"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/ports"
)

func TestRecoverTriesTheAddressesAtWhichServersWereLastSeen(t *testing.T) {
	t.Parallel()
	first, err := ports.Free(3)
	if err != nil {
		t.Fatal(err)
	}
	left, dead := ports.Loopback(first), ports.Loopback(first+1)
	moved := ports.Loopback(first + 2)
	l, err := net.Listen("tcp", moved)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close() //nolint:errcheck // nothing was accepted on it

	in := offline.Inspection{Dir: t.TempDir(), Server: "n1-aa"}
	in.Configuration.Servers = []raft.Server{
		{ID: "n1-aa"},
		{ID: "n2-bb", Address: raft.ServerAddress(left)},
		{ID: "n3-cc", Address: raft.ServerAddress(dead)},
	}
	own, err := store.OpenNode(filepath.Join(in.Dir, datadir.Node), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(own.SetAddresses(map[string]string{"n2-bb": moved, "n3-cc": dead}), own.Close()); err != nil {
		t.Fatal(err)
	}

	got := otherServers(t.Context(), in)
	want := []string{
		"n2-bb at " + moved + ": A PROGRAM ANSWERS",
		"n2-bb at " + left + ": does not answer",
		"n3-cc at " + dead + ": does not answer",
		"After a new router",
	}
	if len(got) != len(want) {
		t.Fatalf("lines %q", got)
	}
	for i, line := range got {
		if !strings.HasPrefix(line, want[i]) {
			t.Errorf("line %q, want %q", line, want[i])
		}
	}
}

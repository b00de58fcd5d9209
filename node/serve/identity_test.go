package serve

import (
	"context"
	"crypto/sha256"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/node/certs/acme/acmetest"
	"github.com/hadir-school/hadir/node/choices"
)

// testKey is a cluster key of 32 bytes.
const testKey = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="

// runOnce runs a node until it is a member of its cluster.
func runOnce(t *testing.T, o Options) {
	t.Helper()
	l := launch(t, o)
	l.log.await(t, "compared the flags")
	l.stop()
}

// setUpAs returns the options of a stopped node whose setup has stored a name and a host.
func setUpAs(t *testing.T, name, host string) Options {
	t.Helper()
	o := singleNode(t)
	o.NodeID, o.ClusterKey = name, testKey
	runOnce(t, o)
	if err := errors.Join(
		choices.SaveKey(o.DataDir, testKey), choices.Save(o.DataDir, choices.Choices{Node: name, Host: host}),
	); err != nil {
		t.Fatal(err)
	}

	plain := withoutFlags(t)
	plain.DataDir = o.DataDir
	return plain
}

// fileSums returns the digest of every file below a directory.
func fileSums(t *testing.T, dir string) map[string][sha256.Size]byte {
	t.Helper()
	sums := map[string][sha256.Size]byte{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		sums[path] = sha256.Sum256(content)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return sums
}

// expectOtherName checks that a start is refused with both remedies, and that it changes no file.
func expectOtherName(t *testing.T, o Options, stored string) {
	t.Helper()
	before := fileSums(t, o.DataDir)
	signals := make(chan os.Signal, 1)
	defer close(signals)
	signals <- syscall.SIGTERM // ends a node that starts by mistake

	err := Run(context.Background(), o, Process{
		Guard: acmetest.OnlyLoopback, Version: "newer", Stderr: &log{}, Signals: signals,
		Exit: func(int) { panic("exit") },
	})
	if !errors.Is(err, datadir.ErrOtherName) || ExitCode(err) != ExitUsage {
		t.Fatalf("got %v", err)
	}
	text := Explain(err)
	if !strings.Contains(text, "--node-id="+stored+" ") || !strings.Contains(text, "hadir set-aside --force") {
		t.Errorf("a remedy is missing: %s", text)
	}
	if !maps.Equal(before, fileSums(t, o.DataDir)) {
		t.Error("the refused start has changed the data directory")
	}
}

func TestRenamedMachineIsRefusedUntilItUsesTheStoredName(t *testing.T) {
	t.Parallel()
	o := singleNode(t)
	runOnce(t, o)

	renamed := o
	renamed.NodeID = "lab-pc"
	expectOtherName(t, renamed, "n1")
	runOnce(t, o)
}

func TestServerFromTheSetupKeepsItsName(t *testing.T) {
	t.Parallel()
	o := setUpAs(t, "debian-46ps", "")
	o.NodeID = "lab-pc" // the default of the flag is the host name
	runOnce(t, o)

	// A start would delete this link, and a hosted start would store its key.
	if err := choices.SavePass(o.DataDir, choices.Pass{Addr: ":8080", Secret: "S"}); err != nil {
		t.Fatal(err)
	}
	hosted := o
	hosted.Hosted, hosted.Operator = "https://smp1.absen.example.org", "Yayasan Contoh"
	hosted.Join, hosted.ClusterKey = []string{"127.0.0.1:1"}, strings.Replace(testKey, "M", "N", 1)
	expectOtherName(t, hosted, "debian-46ps")

	o.Given = append(o.Given, "node-id")
	expectOtherName(t, o, "debian-46ps")
}

func TestStartKeepsAStoredHostThatTheMachineLacks(t *testing.T) {
	t.Parallel()
	const absent = "203.0.113.7"
	o := setUpAs(t, "n1", absent)
	runOnce(t, o)
	if stored, err := choices.Load(o.DataDir); err != nil || stored.Host != absent {
		t.Errorf("stored %+v, %v", stored, err)
	}
}

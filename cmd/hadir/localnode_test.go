package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/node/choices"
)

func TestCommandsFindTheNodeThatWasSetUp(t *testing.T) {
	dir := t.TempDir()
	authority := filepath.Join(dir, "ca.crt")
	t.Setenv("HADIR_DATA_DIR", dir)
	resolve := func(args ...string) *cli {
		t.Helper()
		c := &cli{}
		parser, err := newParser(c, &process{stdout: io.Discard, stderr: io.Discard}, func(int) {})
		if err != nil {
			t.Fatal(err)
		}
		parsed, err := parser.Parse(args)
		if err == nil {
			err = useLocalNode(parsed)
		}
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	check := func(name, got, want string) {
		t.Helper()
		if got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
	check("a node that runs by flags", resolve("backup", "-").Backup.URL, "http://127.0.0.1:8080")

	if err := choices.SavePass(dir, choices.Pass{Addr: ":8082", Secret: "S"}); err != nil {
		t.Fatal(err)
	}
	check("during the setup", resolve("health").Health.HTTPAddr, ":8082")

	if err := choices.Create(dir, choices.Choices{HTTPAddr: ":8081"}, "key"); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(authority, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	check("health", resolve("health").Health.HTTPAddr, ":8081")
	status := resolve("cluster", "status").Cluster.Status
	check("address and authority", status.URL+" "+status.CA, "https://127.0.0.1:8081 "+authority)
	upload := resolve("machine", "import", "SN1", "1_attlog.dat").Machine.Import
	check("machine import", upload.URL+" "+upload.CA, "https://127.0.0.1:8081 "+authority)
	other := resolve("backup", "-", "--url=https://other.example").Backup
	check("another node", other.URL+other.CA, "https://other.example")
	check("a tool", resolve("chaos").Chaos.CA, "")
}

func TestSetupLinkSaysWhyItHasNone(t *testing.T) {
	dir := t.TempDir()
	check := func(wantCode int, want string) {
		t.Helper()
		code, out, errs := try(t, "setup-link", "--data-dir", dir)
		if code != wantCode || !strings.Contains(out+errs, want) {
			t.Errorf("exit code %d, output %q; want %d, %q", code, out+errs, wantCode, want)
		}
	}
	check(1, "start hadir serve first")

	// The node is still starting.
	saved, pass := make(chan error), choices.Pass{Addr: "127.0.0.1:8082", Secret: "S"}
	time.AfterFunc(100*time.Millisecond, func() { saved <- choices.SavePass(dir, pass) })
	check(0, "http://127.0.0.1:8082/setup?key=S\n")
	if err := <-saved; err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile(filepath.Join(dir, "node.db"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	check(1, "already set up")
}

func TestLinkStaysOutOfTheLogOfAService(t *testing.T) {
	t.Setenv("JOURNAL_STREAM", "8:1")
	dir := t.TempDir()
	code, out, errs := try(t, "serve", "--data-dir", dir, "--http-addr=127.0.0.1:0")
	link, err := choices.LoadPass(dir)
	if code != 0 || err != nil || strings.Contains(out+errs, link.Secret) || !strings.Contains(errs, "setup-link") {
		t.Errorf("exit code %d, %v, output %q", code, err, out+errs)
	}
}

package demo

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/ports"
)

// startTestServices starts the services of a full demo that finds its programs in a directory.
func startTestServices(t *testing.T, programs string, exports ...string) *supervisor {
	t.Helper()
	t.Setenv("PATH", programs)
	port, err := ports.Free(10)
	if err != nil {
		t.Fatal(err)
	}
	s := &supervisor{
		cfg:    Config{Full: true, Exports: exports, Out: io.Discard},
		layout: &layout{dir: t.TempDir(), balancer: port, Nodes: []nodeLayout{{ID: "n1"}}},
	}
	if err := s.startServices(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestExportPasswordIsOnlyInAFileThatIsRemoved(t *testing.T) {
	const mysql = "mysql://user:secret@db.example/hadir"
	s := startTestServices(t, "", mysql)
	args := fmt.Sprint(s.args(s.layout.list()[0]))
	if strings.Contains(args, "secret") || !strings.Contains(args, s.services.urlFile) {
		t.Error(args)
	}
	text, err := os.ReadFile(s.services.urlFile)
	if err != nil {
		t.Fatal(err)
	}
	urls := strings.Fields(string(text))
	if len(urls) != 2 || urls[0] != mysql || !strings.HasSuffix(urls[1], "/sql/%7Bnode%7D.db") {
		t.Errorf("%q", urls)
	}

	if err := s.services.close(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(s.services.urlFile); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the file stays: %v", err)
	}
}

func TestAbsentServiceIsDescribedWithItsRemedy(t *testing.T) {
	programs := t.TempDir()
	expect := func(redis string) {
		t.Helper()
		s := startTestServices(t, programs)
		text := fmt.Sprint(s.describeServices(t.Context()))
		if !strings.Contains(text, redis) || !strings.Contains(text, "off: add --mysql-url") {
			t.Error(text)
		}
		if args := fmt.Sprint(s.args(s.layout.list()[0])); strings.Contains(args, "--redis") {
			t.Error(args)
		}
	}

	expect("off: install redis-server")
	failing := []byte("#!/bin/sh\necho bad file; exit 1\n")
	if err := os.WriteFile(filepath.Join(programs, redisProgram), failing, 0o700); err != nil {
		t.Fatal(err)
	}
	expect("did not start: last line of its log: bad file")
}

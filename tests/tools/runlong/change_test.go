package main

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/tools/gittest"
)

// commit changes a file, and commits it.
func commit(t *testing.T, file, text string) {
	t.Helper()
	gittest.Tree{file: text}.Write(t)
	gittest.CommitAll(t)
}

func wantDue(t *testing.T, since, want string) {
	t.Helper()
	due, err := choose([]string{"due"}, since)
	if err != nil {
		t.Fatal(err)
	}
	got := slices.Sorted(slices.Values(longtest.Names(due)))
	if strings.Join(got, " ") != want {
		t.Errorf("due are %q, want %q", got, want)
	}
}

func TestChangesAreThoseAfterACommitOrWhatUpstreamLacks(t *testing.T) {
	gittest.EnterDir(t)
	gittest.Run(t, "init")
	commit(t, "tests/system/x_test.go", "func TestChaos(t *testing.T) {}")
	if due, err := choose([]string{"due"}, ""); !errors.Is(err, errNoBase) {
		t.Errorf("without an upstream branch, the result is %v and %v", due, err)
	}

	commit(t, "tests/system/x_test.go", "func TestChaos(t *testing.T) { t.Log() }")
	commit(t, "deploy/systemd/hadir.service", "1")
	commit(t, "tests/schoolday/judge.py", "1")
	wantDue(t, "HEAD~3", "chaos package register")
	wantDue(t, "HEAD~1", "register")
	wantDue(t, "HEAD", "")

	clone := filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, "clone", ".", clone)
	t.Chdir(clone)
	wantDue(t, "", "")

	commit(t, "deploy/tunnel/nginx.conf", "1")
	wantDue(t, "", "from-home")
	if err := os.Remove("deploy/systemd/hadir.service"); err != nil {
		t.Fatal(err)
	}
	wantDue(t, "", "from-home package")
	gittest.Tree{"deploy/host/untracked": "1"}.Write(t)
	wantDue(t, "", "from-home hosting package")

	if due, err := choose([]string{"due"}, "no-such-commit"); err == nil {
		t.Errorf("an unknown commit gives %v and no error", due)
	}
}

func TestChooseKnowsNamesAndAll(t *testing.T) {
	for words, want := range map[string]int{
		"all": len(longtest.All), "full": len(longtest.Full), "mysql chaos": 2, "upgrades upgrades": 1,
		"test mutants": 2, "": 0, "mysql nothing": 0,
	} {
		got, err := choose(strings.Fields(words), "")
		if errors.Is(err, longtest.ErrUnknown) != (want == 0) || len(got) != want {
			t.Errorf("%q: got %d suites and %v, want %d", words, len(got), err, want)
		}
	}
}

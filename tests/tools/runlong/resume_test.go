package main

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/tools/gittest"
)

// enterClone enters a clone with the targets a, b and c. Target b also runs the command in the variable B.
func enterClone(t *testing.T) {
	t.Helper()
	needs.Programs(t, "make", "make")
	gittest.EnterDir(t)
	gittest.Run(t, "init")
	gittest.Tree{
		".gitignore": "/.cache/\n",
		"Makefile":   "a c:\n\t@echo ran $@$(RUN)\nb:\n\t@echo ran b; $(B)\n",
		"source":     "1",
	}.Write(t)
}

// wantResume resumes the three targets with a command for b, checks which targets ran, and returns the output.
func wantResume(t *testing.T, b, want string, wantErr error) string {
	t.Helper()
	t.Setenv("B", b)
	var suites []longtest.Suite
	for _, name := range []string{"a", "b", "c"} {
		suites = append(suites, longtest.Suite{Name: name, Make: []string{name}})
	}

	var out strings.Builder
	if err := resumeSuites(&out, suites); !errors.Is(err, wantErr) {
		t.Fatalf("got the error %v, want %v:\n%s", err, wantErr, &out)
	}
	var ran []string
	for _, match := range regexp.MustCompile(`(?m)^ran (.*)$`).FindAllStringSubmatch(out.String(), -1) {
		ran = append(ran, match[1])
	}
	if strings.Join(ran, " ") != want {
		t.Fatalf("ran %q, want %q:\n%s", ran, want, &out)
	}
	return out.String()
}

func TestResumeRepeatsOnlyWhatFailedOrWasLeftOut(t *testing.T) {
	enterClone(t)
	output := wantResume(t, "false", "a b c", errFailed)
	output += wantResume(t, "echo left out: Compose", "b", nil)
	for _, want := range []string{"=== b (2 of 3)", "left to run (1): c", "NOT PASSED (1): b", "2 of 3 have passed"} {
		if !strings.Contains(output, want) {
			t.Errorf("the output lacks %q:\n%s", want, output)
		}
	}

	wantResume(t, "", "b", nil)
	wantResume(t, "", "", nil)
}

func TestResultsHoldForOneTreeAndSeed(t *testing.T) {
	enterClone(t)
	wantResume(t, "", "a b c", nil)
	gittest.CommitAll(t)
	t.Setenv("HADIR_TEST_REQUIRE", "docker")
	wantResume(t, "", "", nil)

	for _, change := range []func() error{
		func() error { return os.WriteFile("source", []byte("2"), 0o644) },
		func() error { return os.WriteFile("untracked", nil, 0o644) },
		func() error { return os.Chmod("source", 0o644) },
		func() error { return os.Remove("source") },
	} {
		if err := change(); err != nil {
			t.Fatal(err)
		}
		wantResume(t, "", "a b c", nil)
	}
	t.Setenv("HADIR_SEED", os.Getenv("HADIR_SEED")+"7")
	wantResume(t, "", "a b c", nil)
}

func TestSuiteIsNotRecordedIfTheTreeChangesMeanwhile(t *testing.T) {
	enterClone(t)
	wantResume(t, "echo 2 >source", "a b", errTreeChanged)

	gittest.Tree{"source": "1"}.Write(t)
	wantResume(t, "", "b c", nil)
}

func TestSuiteIgnoresTheCallersChoiceOfTests(t *testing.T) {
	enterClone(t)
	t.Setenv("RUN", "TestName")
	wantResume(t, "", "a b c", nil)
}

package system_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// runMake runs make in a directory and returns its output. Variables of the make that runs the tests do not reach it.
func runMake(t *testing.T, dir string, args ...string) (string, error) {
	t.Helper()
	cmd := exec.CommandContext(within(t, 30*time.Minute), "make", append([]string{"-C", dir}, args...)...)
	cmd.Env = append(os.Environ(), "MAKEFLAGS=")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// isolateWithDist isolates a test of what make dist writes for a target. In the isolated process it returns the file
// that matches a pattern, and in the first process "".
func isolateWithDist(t *testing.T, target, pattern string) (file string) {
	t.Helper()
	requireNamespaces(t)
	dist := os.Getenv("HADIR_DIST")
	if dist == "" {
		dist = t.TempDir()
		if out, err := runMake(t, "../..", "dist", "DIST="+dist, "TARGETS="+target); err != nil {
			t.Fatalf("make dist: %v\n%s", err, out)
		}
	}
	if !isolate(t, "HADIR_DIST="+dist) {
		return ""
	}

	must(t, call("env", "--chdir", dist, "sha256sum", "--check", "SHA256SUMS"))
	files, err := filepath.Glob(filepath.Join(dist, pattern))
	if err != nil || len(files) != 1 {
		t.Fatalf("%s in %s: %q, %v", pattern, dist, files, err)
	}
	return files[0]
}

// wantText fails the test unless a text contains all parts.
func wantText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Fatalf("no %q in:\n%s", part, text)
		}
	}
}

func TestNothingIsHandedOutWithoutJavaScript(t *testing.T) {
	needs.Programs(t, "make", "make")
	t.Parallel()
	for _, goal := range []string{"dist", "install"} {
		dir := t.TempDir()
		out, err := runMake(t, "../..", goal, "HAVE_NPM=", "DIST="+dir, "DESTDIR="+dir)
		wantText(t, out, "need Node")
		if files, _ := os.ReadDir(dir); err == nil || len(files) > 0 {
			t.Errorf("make %s without Node: %v, and it wrote %v", goal, err, files)
		}
	}
}

func TestMakeInstallWorksInAClone(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	root, err := harness.ModuleRoot()
	must(t, err)
	clone, dest := filepath.Join(t.TempDir(), "Tugas Jum'at é"), filepath.Join(t.TempDir(), "Ma'arif 1")
	needs.Check(t, "history", call("git", "clone", "--quiet", "--depth=1", "--no-local", root, clone))
	if out, err := runMake(t, clone, "install", "PREFIX=/opt/school", "DESTDIR="+dest); err != nil {
		t.Fatalf("make install: %v\n%s", err, out)
	}

	program := filepath.Join(dest, "opt/school/bin/hadir")
	must(t, call(program, "version"))
	must(t, call("grep", "--quiet", "--fixed-strings", "dist/kiosk.js.br", program))
}

package system_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hadir/tests/system/harness"
)

// schoolAddress is the address of this machine in the network of isolate.
const schoolAddress = "192.168.1.11"

// runMake runs make in a directory and returns its output. Variables of the make that runs the tests do not reach it.
func runMake(t *testing.T, dir string, args ...string) (string, error) {
	t.Helper()
	cmd := exec.CommandContext(within(t, 30*time.Minute), "make", append([]string{"-C", dir}, args...)...)
	cmd.Env = append(os.Environ(), "MAKEFLAGS=")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// isolate runs a test again in a process with a network of its own, where the usual ports are free. In that process it
// returns the file of make dist for a target that matches a pattern. In the first process it returns "".
func isolate(t *testing.T, target, pattern string) (file string) {
	t.Helper()
	const inner = "HADIR_TEST_ISOLATED"
	if file := os.Getenv(inner); file != "" {
		must(t, call("sh", "-ec", "ip link set lo up; ip link add eth0 up type veth peer name switch;"+
			"ip link set switch up; ip addr add "+schoolAddress+"/24 dev eth0"))
		return file
	}
	if err := call("unshare", "--net", "--pid", "--mount-proc", "--fork", "ip", "link"); err != nil {
		harness.SkipWithout(t, "netns", err.Error())
	}

	dist := os.Getenv("HADIR_DIST")
	if dist == "" {
		dist = t.TempDir()
		if out, err := runMake(t, "../..", "dist", "DIST="+dist, "TARGETS="+target); err != nil {
			t.Fatalf("make dist: %v\n%s", err, out)
		}
	}
	must(t, call("env", "--chdir", dist, "sha256sum", "--check", "SHA256SUMS"))
	files, err := filepath.Glob(filepath.Join(dist, pattern))
	if err != nil || len(files) != 1 {
		t.Fatalf("%s in %s: %q, %v", pattern, dist, files, err)
	}

	// The end of the first process in the namespace ends all others.
	cmd := exec.CommandContext(within(t, 30*time.Minute), "unshare", "--net", "--pid", "--mount-proc", "--kill-child",
		"sh", "-c", `"$@"; exit`, "sh", os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), inner+"="+files[0], "HADIR_BIN="+bin)
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	must(t, err)
	return ""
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

func TestNothingIsHandedOutWithoutScripts(t *testing.T) {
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
	skipUnlessLong(t)
	t.Parallel()
	root, err := harness.ModuleRoot()
	must(t, err)
	clone, dest := t.TempDir(), t.TempDir()
	if err := call("git", "clone", "--quiet", "--depth=1", "file://"+root, clone); err != nil {
		harness.SkipWithout(t, "history", err.Error())
	}
	if out, err := runMake(t, clone, "install", "PREFIX=/opt/school", "DESTDIR="+dest); err != nil {
		t.Fatalf("make install: %v\n%s", err, out)
	}

	program := filepath.Join(dest, "opt/school/bin/hadir")
	must(t, call(program, "version"))
	must(t, call("grep", "--quiet", "--fixed-strings", "dist/kiosk.js.br", program))
}

// Package needs skips tests whose external requirements are missing: another program, root privileges, the git
// history, or a hadir binary.
//
// With -short, all such tests are skipped, so go test -short runs the same tests on every machine. Without -short, a
// test is skipped only if its requirement is missing. It fails instead if the comma-separated list in
// HADIR_TEST_REQUIRE names the requirement. CI lists everything that it installs.
package needs

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// Required reports whether HADIR_TEST_REQUIRE contains name.
func Required(name string) bool {
	return slices.Contains(strings.Split(os.Getenv("HADIR_TEST_REQUIRE"), ","), name)
}

// Check ends a test unless it can use the requirement name. The error explains why the requirement is missing, and is
// nil if the machine has it.
func Check(t testing.TB, name string, missing error) {
	t.Helper()
	NotShort(t, name)
	if missing == nil {
		return
	}
	if Required(name) {
		t.Fatalf("%s is required: %v", name, missing)
	}
	t.Skipf("needs %s: %v", name, missing) // tests/tools/runlong looks for the first word.
}

// NotShort skips a test under -short, and names what the test needs.
func NotShort(t testing.TB, what string) {
	t.Helper()
	if testing.Short() {
		t.Skipf("needs %s: skipped with -short", what)
	}
}

// Programs ends a test unless all programs of the requirement name are installed.
func Programs(t testing.TB, name string, programs ...string) {
	t.Helper()
	for _, program := range programs {
		_, err := exec.LookPath(program)
		Check(t, name, err)
	}
}

// Root ends a test unless it runs as root.
func Root(t testing.TB) {
	t.Helper()
	var missing error
	if os.Geteuid() != 0 {
		missing = errors.New("the test runs as another user")
	}
	Check(t, "root", missing)
}

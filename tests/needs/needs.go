// Package needs decides what happens to a test whose machine lacks a program or a right. The test is skipped, unless
// the comma-separated list in HADIR_TEST_REQUIRE has the name of what is missing. CI lists all that it installs.
package needs

import (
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

// Missing ends a test because the requirement name is missing.
func Missing(t testing.TB, name string, why any) {
	t.Helper()
	if Required(name) {
		t.Fatalf("%s is required: %v", name, why)
	}
	t.Skipf("needs %s: %v", name, why) // tests/tools/slot looks for the first word.
}

// Programs ends a test unless all programs of the requirement name are installed.
func Programs(t testing.TB, name string, programs ...string) {
	t.Helper()
	for _, program := range programs {
		if _, err := exec.LookPath(program); err != nil {
			Missing(t, name, err)
		}
	}
}

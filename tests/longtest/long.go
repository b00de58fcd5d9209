package longtest

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// longVariable is 1 in the slots of long tests.
const longVariable = "HADIR_LONG"

// IsOwnVariable reports whether a slot sets an environment variable. A TestMain that clears the environment keeps it.
func IsOwnVariable(name string) bool { return name == longVariable }

// Enabled reports whether a test runs at its full size, as it does in its slot. It fails a test that is in no slot.
func Enabled(t testing.TB) bool {
	t.Helper()
	slotOf(t)
	return os.Getenv(longVariable) == "1"
}

// Only skips a test that runs only in its slot. It fails a test that is in no slot.
func Only(t testing.TB) {
	t.Helper()
	if !Enabled(t) {
		t.Skipf("make slot SLOT=%s runs it", slotOf(t).Name)
	}
}

// slotOf returns the first slot that has a long test, or its parent.
func slotOf(t testing.TB) Slot {
	t.Helper()
	test, _, _ := strings.Cut(t.Name(), "/")
	for _, s := range All {
		if slices.Contains(s.Long, test) {
			return s
		}
	}

	t.Fatalf("%s is a long test in no slot, so it would never run: add it to tests/longtest/slots.go", test)
	return Slot{}
}

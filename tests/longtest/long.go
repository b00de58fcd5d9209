package longtest

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// longVariable is 1 in the suites of long tests.
const longVariable = "HADIR_LONG"

// IsOwnVariable reports whether a suite sets an environment variable. A TestMain that clears the environment keeps it.
func IsOwnVariable(name string) bool { return name == longVariable }

// Enabled reports whether a test runs at its full size, as it does in its suite. It fails a test that is in no suite.
func Enabled(t testing.TB) bool {
	t.Helper()
	suiteOf(t)
	return os.Getenv(longVariable) == "1"
}

// Only skips a test that runs only in its suite. It fails a test that is in no suite.
func Only(t testing.TB) {
	t.Helper()
	if !Enabled(t) {
		t.Skipf("make test-long LONG=%s runs it", suiteOf(t).Name)
	}
}

// suiteOf returns the suite that contains a long test, or its parent.
func suiteOf(t testing.TB) Suite {
	t.Helper()
	test, _, _ := strings.Cut(t.Name(), "/")
	for _, s := range All {
		if slices.Contains(s.Tests, test) {
			return s
		}
	}

	t.Fatalf("%s is a long test in no suite, so it would never run: add it to tests/longtest/suites.go", test)
	return Suite{}
}

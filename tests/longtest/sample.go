package longtest

import (
	"os"
	"testing"
)

// sampleVariable is 1 in make test, unless FULL is set.
const sampleVariable = "HADIR_TEST_SAMPLE"

// IsSample reports whether an exhaustive test may check fewer cases, so that the run is quick. CI checks all of them.
func IsSample() bool { return testing.Short() || os.Getenv(sampleVariable) == "1" }

// NotInSample skips an exhaustive test that has no smaller size, if the run is a sample.
func NotInSample(t testing.TB) {
	t.Helper()
	if IsSample() {
		t.Skip("exhaustive: make test FULL=1 runs it")
	}
}

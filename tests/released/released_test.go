package released_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/released"
)

func checkVersion(t *testing.T, program, want string) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), program, "version").CombinedOutput()
	if err != nil || !strings.Contains(string(out), want) {
		t.Errorf("hadir version lacks %q: %v\n%s", want, err, out)
	}
}

func TestProgramsOfReleasesNameTheirVersion(t *testing.T) {
	t.Parallel()
	for _, r := range released.Chosen(t) {
		checkVersion(t, released.Program(t, r.Version), r.Version)
	}
}

func TestCurrentProgramHasThisLevel(t *testing.T) {
	t.Parallel()
	checkVersion(t, released.Current(t), fmt.Sprint("command level ", attendance.Level))
}

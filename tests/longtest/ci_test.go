package longtest

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/needs"
)

// ciStandIns replace the programs that .ci/run calls. make fails for the arguments in FAIL, and leaves a process
// behind for those in LINGER.
//
// The environment of a process is unreadable during exec. make therefore waits until linger has closed its output,
// after which linger uses only shell builtins. linger keeps the output of the run open as descriptor 4, and lives
// until the test closes descriptor 3.
var ciStandIns = map[string]string{
	"go":         "",
	"git":        "echo 00000ff0123",
	"micromamba": "",
	"dpkg-query": "echo installed",
	"linger":     "echo $$; exec >&-; read -r line <&3",
	"make": `echo "ran make $*"
echo "seed $HADIR_SEED, flags $GOFLAGS, full $FULL"
if [ "$*" = "$LINGER" ]; then exec 4>&1; echo "lingering $(linger &)"; fi
[ "$*" != "$FAIL" ]`,
}

// runCI runs a copy of .ci/run with the stand-ins. It returns the output and the exit code once every process of the
// run has ended.
func runCI(t *testing.T, variables ...string) (output string, code int) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("CI runs on Linux")
	}
	needs.Programs(t, "shell", "bash")
	bin := filepath.Join(t.TempDir(), "bin")
	must(t, os.Mkdir(bin, 0o700))
	must(t, os.WriteFile(filepath.Join(bin, "run"), []byte(read(t, ".ci/run")), 0o700))
	for name, script := range ciStandIns {
		must(t, os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700))
	}

	held, holder := pipe(t)
	defer func() { must(t, holder.Close()) }()
	reader, writer := pipe(t)
	defer func() { must(t, reader.Close()) }()

	cmd := exec.CommandContext(t.Context(), filepath.Join(bin, "run"))
	cmd.Env = append([]string{"PATH=" + bin + ":" + os.Getenv("PATH")}, variables...)
	cmd.Stdout, cmd.Stderr = writer, writer
	cmd.ExtraFiles = []*os.File{held}
	must(t, cmd.Start())
	must(t, held.Close())
	must(t, writer.Close())

	must(t, reader.SetReadDeadline(time.Now().Add(2*time.Minute)))
	out, err := io.ReadAll(reader)
	if err != nil {
		t.Fatalf("a process of the run is still alive: %v\n%s", err, out)
	}
	if err := cmd.Wait(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

func pipe(t *testing.T) (reader, writer *os.File) {
	t.Helper()
	reader, writer, err := os.Pipe()
	must(t, err)
	return reader, writer
}

// ciSteps has the phases of a run that passes, each followed by its calls of make.
var ciSteps = []string{
	"=== install", "=== compose", "=== modules",
	"=== build", "ran make linters build",
	"=== test", "ran make test",
	"=== system+check", "ran make test-system", "ran make check",
	"=== race", "ran make test-race",
	"=== simulation", "ran make test-long LONG=simulation",
	"=== mornings", "ran make test-long LONG=mornings",
	"=== weeks", "ran make test-long LONG=weeks",
	"=== failover", "ran make test-long LONG=failover",
}

// wantSteps checks that a run has taken the steps up to last, and has then printed its times and its result.
func wantSteps(t *testing.T, output, last, result string) {
	t.Helper()
	got := regexp.MustCompile(`(?m)^(===|ran) .*$`).FindAllString(output, -1)
	want := slices.Concat(ciSteps[:slices.Index(ciSteps, last)+1], []string{"=== time", result})
	if !slices.Equal(got, want) {
		t.Errorf("want the steps %q, and the output is\n%s", want, output)
	}
}

func TestCIRunsEveryPhaseInOrderAtAnyElapsedTime(t *testing.T) {
	// Bash continues to count from the value of SECONDS that it inherits.
	output, code := runCI(t, "SECONDS=36000")
	wantSteps(t, output, "ran make test-long LONG=failover", "=== passed")
	if code != 0 {
		t.Errorf("the exit code is %d", code)
	}
}

func TestCITakesItsSeedFromTheCommitAndNoResultFromTheCache(t *testing.T) {
	output, _ := runCI(t, "GOFLAGS=-trimpath")
	if want := "ran make test\nseed 256, flags -trimpath -count=1, full 1\n"; !strings.Contains(output, want) {
		t.Errorf("the output lacks %q:\n%s", want, output)
	}
}

func TestCINamesOnlySuitesThatExist(t *testing.T) {
	for _, step := range ciSteps {
		if _, name, isSuite := strings.Cut(step, "LONG="); isSuite {
			_, err := Named(name)
			must(t, err)
		}
	}
}

func TestCIStopsAtAFailingPhase(t *testing.T) {
	for _, tc := range []struct{ call, last, phase string }{
		{"test", "test", "test"},
		{"test-system", "check", "system+check"},
		{"check", "check", "system+check"},
		{"test-long LONG=weeks", "test-long LONG=weeks", "weeks"},
	} {
		output, code := runCI(t, "FAIL="+tc.call)
		wantSteps(t, output, "ran make "+tc.last, "=== failed: "+tc.phase)
		if code != 1 {
			t.Errorf("make %s fails, and the exit code is %d", tc.call, code)
		}
	}
}

func TestCIFailsForALeftoverProcessAndKillsIt(t *testing.T) {
	output, code := runCI(t, "LINGER=test")
	wantSteps(t, output, "ran make test-long LONG=failover", "=== failed: no process left behind")
	if code != 1 {
		t.Errorf("the exit code is %d", code)
	}

	pid := regexp.MustCompile(`lingering (\d+)`).FindStringSubmatch(output)
	if pid == nil || !strings.Contains(output, "left behind: "+pid[1]+" ") {
		t.Errorf("the run does not name the leftover process:\n%s", output)
	}
}

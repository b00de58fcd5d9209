// Package system_test contains black-box tests that use real processes, HTTP and signals. If the tests run with the
// race detector, so do the processes.
//
//	HADIR_BIN=path            use this binary instead of building one
//	HADIR_DIST=path           use this output of make dist instead of building it
//	HADIR_IDLE=5m             report the memory of the packaged node after this idle time
//	HADIR_TRIALS=20           the number of times that the leader is killed (default 2)
//	HADIR_TEST_REQUIRE=netns  fail instead of skipping tests if this requirement is missing
package system_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/system/harness"
)

var (
	bin    string // path of hadir
	tmp    string // temporary directory of this run
	trials = 2
)

func TestMain(m *testing.M) {
	flag.Parse()
	if testing.Short() {
		fmt.Println("all system tests need a built hadir: skipped with -short")
		return
	}

	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, "system tests:", err)
		code = 1
	}
	os.Exit(code)
}

func run(m *testing.M) (code int, err error) {
	if tmp, err = os.MkdirTemp("", "hadir-system-"); err != nil {
		return 1, err
	}
	defer os.RemoveAll(tmp)
	if s := os.Getenv("HADIR_TRIALS"); s != "" {
		if trials, err = strconv.Atoi(s); err != nil || trials < 1 {
			return 1, fmt.Errorf("HADIR_TRIALS is %q, want a positive number", s)
		}
	}
	if bin, err = harness.Build(context.Background(), tmp, harness.Race()); err != nil {
		return 1, err
	}
	defer clusters.Close()
	return m.Run(), nil
}

// clusters are shared by the tests.
var clusters harness.Pool[*harness.Cluster]

// sharedStudents is the number of students in a shared cluster. Every test needs some who have not
// checked in. Each student costs one log entry during setup.
const sharedStudents = 300

// cluster returns a healthy cluster, which the test must leave healthy.
func cluster(t *testing.T) *harness.Cluster {
	t.Helper()
	c := clusters.Take(t, func() *harness.Cluster {
		dir, err := os.MkdirTemp(tmp, "shared")
		must(t, err)
		c, err := harness.New(harness.Options{Bin: bin, Dir: dir, Students: sharedStudents})
		must(t, err)
		return c
	})
	t.Cleanup(func() { checkRaces(t, c.Log()) })
	must(t, c.Up(within(t, 40*time.Second)))
	return c
}

// newCluster returns a cluster for one test and starts no process. It is closed when the test ends.
// If the test fails, the logs are shown.
func newCluster(t *testing.T, o harness.Options) *harness.Cluster {
	t.Helper()
	o.Bin, o.Dir = cmp.Or(o.Bin, bin), t.TempDir()
	c, err := harness.New(o)
	must(t, err)
	t.Cleanup(func() {
		c.Close()
		checkRaces(t, c.Log())
		if t.Failed() {
			t.Log(c.Log())
		}
	})
	return c
}

// checkRaces fails the test if the log contains a report of the race detector.
func checkRaces(t *testing.T, log string) {
	t.Helper()
	if i := strings.Index(log, "WARNING: DATA RACE"); i >= 0 {
		t.Errorf("data race:\n%s", log[i:min(len(log), i+6000)])
	}
}

// within returns a context with a timeout, which is cancelled when the test ends.
func within(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), d)
	t.Cleanup(cancel)
	return ctx
}

// must fails the test on an error.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// do sends a request and fails the test if there is no response.
func do(t *testing.T, c api.Client, method, path, key string, body any) *api.Response {
	t.Helper()
	resp, err := c.Do(within(t, 30*time.Second), method, path, key, body)
	if err != nil {
		t.Fatal(err)
	}
	return resp
}

// check fails the test if the nodes differ from each other, or from the responses that clients got.
func check(t *testing.T, c *harness.Cluster, ops []*load.Op) {
	t.Helper()
	must(t, c.Healthy(within(t, 40*time.Second)))
	v, err := c.Judge(within(t, 60*time.Second), ops)
	must(t, err)
	if len(v.Faults) > 0 {
		t.Errorf("faults: %q", v) // in one line, for the summary of failed tests
	}
	verifyEqual(t, c.Nodes[0].URL, "--token", c.Admin.Token)
	t.Log(load.Summary(ops))
}

// verifyEqual runs hadir cluster verify, which must find the nodes equal.
func verifyEqual(t *testing.T, url string, access ...string) {
	t.Helper()
	out, err := command(t, append([]string{"cluster", "verify", "--url", url}, access...)...)
	if err != nil || !strings.Contains(out, "\nequal\n") {
		t.Errorf("hadir cluster verify: %v\n%s", err, out)
	}
}

// command runs hadir and returns its output.
func command(t *testing.T, args ...string) (string, error) {
	t.Helper()
	out, err := exec.CommandContext(within(t, 60*time.Second), bin, args...).CombinedOutput()
	return string(out), err
}

// Package deploy_test tests the files in deploy/. It runs the nginx configuration against failing nodes, checks the
// Prometheus rules and the dashboard against a node's metrics, and runs the Compose file in a container engine.
//
//	HADIR_TEST_REQUIRE=nginx,promtool  fail without these programs instead of skipping tests
//	HADIR_TEST_REQUIRE=docker          also run the tests with containers, which take minutes
package deploy_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const root = "../.."

// binary builds hadir once and returns its path.
var binary = sync.OnceValues(func() (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	return harness.Build(ctx, buildDir, false)
})

var buildDir string

func TestMain(m *testing.M) {
	var err error
	if buildDir, err = os.MkdirTemp("", "hadir-deploy-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	os.RemoveAll(buildDir) //nolint:errcheck // the system cleans its temporary directory
	os.Exit(code)
}

func program(t *testing.T) string {
	t.Helper()
	needs.NotShort(t, "a built hadir")
	bin, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	return bin
}

func file(t *testing.T, parts ...string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(append([]string{root}, parts...)...))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// hadir runs a command of hadir and returns its output.
func hadir(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), program(t), args...).CombinedOutput()
	if err != nil {
		t.Fatalf("hadir %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// Package released builds the programs of hadir's releases from the git history, for tests of upgrades. The programs
// have no scripts for their pages, and [timeshift.Env] shifts their clock.
package released

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"hadir/internal/release"
	"hadir/tests/system/harness"
	"hadir/tests/timeshift"
)

// Chosen returns the releases that HADIR_UPGRADE_FROM names: newest, all or a version. The default is newest.
func Chosen(t *testing.T) []release.Release {
	t.Helper()
	switch name := os.Getenv("HADIR_UPGRADE_FROM"); name {
	case "", "newest":
		return []release.Release{release.Newest()}
	case "all":
		return release.All
	default:
		return []release.Release{find(t, name)}
	}
}

func find(t *testing.T, version string) release.Release {
	t.Helper()
	i := slices.IndexFunc(release.All, func(r release.Release) bool { return r.Version == version })
	if i < 0 {
		t.Fatalf("%s is not a release: see internal/release/release.go", version)
	}
	return release.All[i]
}

// Program returns the path of the program of a release. It skips the test if the release is not chosen, or if the
// history lacks its commit.
//
// The program stays in .cache/releases, so that all tests and later runs share one build. The go command decides
// whether it is up to date.
func Program(t *testing.T, version string) string {
	t.Helper()
	r := find(t, version)
	if !slices.Contains(Chosen(t), r) {
		t.Skipf("make upgrade-test HADIR_UPGRADE_FROM=%s runs it", version)
	}

	program := filepath.Join(root(t), ".cache", "releases", r.Commit, "hadir")
	defer lock(t, filepath.Dir(program))()
	if _, ok := upToDate.Load(program); ok {
		return program
	}

	tree, archive := t.TempDir(), filepath.Join(t.TempDir(), "source.tar")
	// In CI the clone belongs to another user. git archive executes nothing from it.
	err := run(t.Context(), root(t), "git", "-c", "safe.directory=*", "archive", "--output="+archive, r.Commit)
	if err != nil {
		harness.SkipWithout(t, "history", err)
	}
	must(t, run(t.Context(), tree, "tar", "-xf", archive))
	build(t, tree, program, fmt.Sprintf("-X main.version=%s -X main.commit=%s", version, r.Commit))
	upToDate.Store(program, true)
	return program
}

// upToDate has the paths of the programs that this process has built or checked.
var upToDate sync.Map

// lock creates a directory, and locks it against other tests of this process and of others.
func lock(t *testing.T, dir string) (unlock func()) {
	t.Helper()
	must(t, os.MkdirAll(dir, 0o755))
	f, err := os.Open(dir)
	must(t, err)
	must(t, syscall.Flock(int(f.Fd()), syscall.LOCK_EX))
	return func() { must(t, f.Close()) }
}

// Current builds the program of this source in the same way, and returns its path.
func Current(t *testing.T) string {
	t.Helper()
	must(t, harness.DependOnSources())
	program := filepath.Join(t.TempDir(), "hadir")
	build(t, root(t), program, "")
	return program
}

func build(t *testing.T, tree, program, linkerFlags string) {
	t.Helper()
	overlay, err := timeshift.Overlay(t.TempDir())
	must(t, err)

	// With -trimpath all copies of a source share the build cache.
	must(t, run(t.Context(), tree, "go", "build", "-trimpath", "-buildvcs=false", "-overlay", overlay,
		"-ldflags", "-w "+linkerFlags, "-o", program, "./cmd/hadir"))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func root(t *testing.T) string {
	t.Helper()
	dir, err := harness.ModuleRoot()
	must(t, err)
	return dir
}

func run(ctx context.Context, dir, name string, args ...string) error {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), err, out)
	}
	return nil
}

// Package released builds the binaries of past releases from the git history, for upgrade tests. [timeshift.Env]
// offsets their clock.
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

	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// Chosen returns the releases that HADIR_UPGRADE_FROM names: newest, all or a version. The default is newest.
func Chosen(t *testing.T) []release.Release {
	t.Helper()
	switch name := os.Getenv("HADIR_UPGRADE_FROM"); name {
	case "", "newest":
		return []release.Release{release.Previous()}
	case "all":
		return release.Earlier()
	default:
		return []release.Release{find(t, name)}
	}
}

func find(t *testing.T, version string) release.Release {
	t.Helper()
	i := slices.IndexFunc(release.Earlier(), func(r release.Release) bool { return r.Version == version })
	if i < 0 {
		t.Fatalf("%s is not a release: see internal/release/release.go", version)
	}
	return release.Earlier()[i]
}

// Program returns the path of a release's binary, which omits the pages' JavaScript. It skips the test if the release
// is not chosen, or if the history lacks its commit.
func Program(t *testing.T, version string) string {
	t.Helper()
	needs.NotShort(t, "history")
	r := find(t, version)
	if !slices.Contains(Chosen(t), r) {
		t.Skipf("make upgrade-test HADIR_UPGRADE_FROM=%s runs it", version)
	}

	return shared(t, r.Commit, func(program string) { buildRelease(t, r, checkOut(t, r), program) })
}

// WithJavaScript returns the path of a release's complete binary, for browser tests. It downloads the release's npm
// packages, and skips the test if npm or the history is missing.
func WithJavaScript(t *testing.T, version string) string {
	t.Helper()
	needs.Programs(t, "npm", "npm")
	r := find(t, version)

	return shared(t, r.Commit+"-javascript", func(program string) {
		tree := checkOut(t, r)
		ui := filepath.Join(tree, "ui")
		// With the npm settings of an earlier release, NODE_ENV=production would omit the build tools.
		must(t, run(t.Context(), root(t), "cp", "ui/.npmrc", ui))
		must(t, run(t.Context(), ui, "npm", "ci"))
		must(t, run(t.Context(), ui, "npm", "run", "build"))
		buildRelease(t, r, tree, program)
	})
}

// checkOut returns a temporary directory with the source of a release.
func checkOut(t *testing.T, r release.Release) string {
	t.Helper()
	tree, archive := t.TempDir(), filepath.Join(t.TempDir(), "source.tar")
	// In CI the clone belongs to another user. git archive executes nothing from it.
	err := run(t.Context(), root(t), "git", "-c", "safe.directory=*", "archive", "--output="+archive, r.Commit)
	needs.Check(t, "history", err)
	must(t, run(t.Context(), tree, "tar", "-xf", archive))
	return tree
}

func buildRelease(t *testing.T, r release.Release, tree, program string) {
	t.Helper()
	build(t, tree, program, fmt.Sprintf("-X main.version=%s -X main.commit=%s", r.Version, r.Commit))
}

// shared returns the path of a program in .cache/releases, where all tests and later runs share it. Each process calls
// update once, and the go command then decides whether the program is up to date.
func shared(t *testing.T, name string, update func(program string)) string {
	t.Helper()
	program := filepath.Join(root(t), ".cache", "releases", name, "hadir")
	defer lock(t, filepath.Dir(program))()
	if _, ok := upToDate.Load(program); !ok {
		update(program)
		upToDate.Store(program, true)
	}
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
	needs.NotShort(t, "a built hadir")
	must(t, harness.DependOnSources())
	program := filepath.Join(t.TempDir(), "hadir")
	build(t, root(t), program, "")
	return program
}

// build builds the program of a source tree with the overlay that lets [timeshift.Env] shift the clock.
func build(t *testing.T, tree, program, linkerFlags string) {
	t.Helper()
	overlay, err := timeshift.Overlay(t.TempDir())
	must(t, err)

	// With -trimpath all copies of a source share the build cache.
	must(t, run(t.Context(), tree, "go", "build", "-trimpath", "-buildvcs=false", "-overlay", overlay,
		"-ldflags", "-w "+harness.Undated+" "+linkerFlags, "-o", program, "./cmd/hadir"))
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

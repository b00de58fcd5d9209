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
	"testing"

	"hadir/internal/release"
	"hadir/tests/system/harness"
	"hadir/tests/timeshift"
)

// Chosen returns the releases that HADIR_UPGRADE_FROM names: newest, all or a version. Without it, the test is
// skipped.
func Chosen(t *testing.T) []release.Release {
	t.Helper()
	switch name := os.Getenv("HADIR_UPGRADE_FROM"); name {
	case "":
		t.Skip("builds a release: make upgrade-test runs it")
		return nil
	case "newest":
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

// Program builds the program of a release and returns its path. It skips the test if the release is not chosen,
// or if the history lacks its commit.
func Program(t *testing.T, version string) string {
	t.Helper()
	r := find(t, version)
	if !slices.Contains(Chosen(t), r) {
		t.Skipf("make upgrade-test HADIR_UPGRADE_FROM=%s runs it", version)
	}

	tree, archive := t.TempDir(), filepath.Join(t.TempDir(), "source.tar")
	// In CI the clone belongs to another user. git archive executes nothing from it.
	err := run(t.Context(), root(t), "git", "-c", "safe.directory=*", "archive", "--output="+archive, r.Commit)
	if err != nil {
		harness.SkipWithout(t, "history", err)
	}
	if err := run(t.Context(), tree, "tar", "-xf", archive); err != nil {
		t.Fatal(err)
	}
	return build(t, tree, fmt.Sprintf("-X main.version=%s -X main.commit=%s", version, r.Commit))
}

// Current builds the program of this source in the same way, and returns its path.
func Current(t *testing.T) string {
	t.Helper()
	if err := harness.DependOnSources(); err != nil {
		t.Fatal(err)
	}
	return build(t, root(t), "")
}

func build(t *testing.T, tree, linkerFlags string) string {
	t.Helper()
	dir := t.TempDir()
	overlay, err := timeshift.Overlay(dir)
	if err != nil {
		t.Fatal(err)
	}

	// With -trimpath all copies of a source share the build cache.
	program := filepath.Join(dir, "hadir")
	if err := run(t.Context(), tree, "go", "build", "-trimpath", "-buildvcs=false", "-overlay", overlay,
		"-ldflags", "-w "+linkerFlags, "-o", program, "./cmd/hadir"); err != nil {
		t.Fatal(err)
	}
	return program
}

func root(t *testing.T) string {
	t.Helper()
	dir, err := harness.ModuleRoot()
	if err != nil {
		t.Fatal(err)
	}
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

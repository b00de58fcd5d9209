// Package gittest creates git repositories in the working directory, for testing the development tools.
package gittest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/needs"
)

// Tree is the content of files by their paths.
type Tree map[string]string

// Write creates or replaces the files, which are executable.
func (files Tree) Write(t *testing.T) {
	t.Helper()
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Dir(name), 0o755))
		must(t, os.WriteFile(name, []byte(text), 0o755))
	}
}

// EnterDir makes an empty directory the working directory. Git finds no clone and no configuration there.
// It skips the test if git is not installed.
func EnterDir(t *testing.T) {
	t.Helper()
	needs.Programs(t, "git", "git")
	dir := t.TempDir()
	t.Chdir(dir)
	for _, variable := range os.Environ() {
		// In a hook, these variables point to hadir's own clone.
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "GIT_") {
			t.Setenv(name, "")
			must(t, os.Unsetenv(name))
		}
	}
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(dir))
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
}

// CommitAll commits all files.
func CommitAll(t *testing.T) {
	t.Helper()
	Run(t, "add", ".")
	Run(t, "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", "Test")
}

// Run runs git, which must succeed.
func Run(t *testing.T, args ...string) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "git", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

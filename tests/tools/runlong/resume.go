package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/longtest"
)

// resultsDir contains a directory for each source tree, with an empty file for each suite that has passed on it.
const resultsDir = ".cache/test-full"

var errTreeChanged = errors.New("the source tree has changed during the run: start again, or undo the change to resume")

// resumeSuites runs the suites that have not passed on this source tree, and records those that pass.
func resumeSuites(out io.Writer, suites []longtest.Suite) error {
	tree, err := hashTree()
	if err != nil {
		return err
	}
	dir := filepath.Join(resultsDir, tree)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}

	var left []longtest.Suite
	for _, s := range suites {
		_, err := os.Stat(filepath.Join(dir, s.Name))
		if errors.Is(err, fs.ErrNotExist) {
			left = append(left, s)
		} else if err != nil {
			return err
		}
	}
	fmt.Fprintf(out, "%d of %d have passed on this source tree (%s)\n", len(suites)-len(left), len(suites), dir)
	printNames(out, "left to run", longtest.Names(left))

	return runSuites(out, left, func(s longtest.Suite) error {
		current, err := hashTree()
		if err != nil {
			return err
		}
		if current != tree {
			return errTreeChanged
		}
		return os.WriteFile(filepath.Join(dir, s.Name), nil, 0o644)
	})
}

// hashTree returns a hash of what the results depend on: the files that git tracks or would add, the version of Go,
// and the settings of the tests. A commit alone does not change the hash.
func hashTree() (string, error) {
	paths, err := gitLines("ls-files", "--cached", "--others", "--exclude-standard", "--deduplicate")
	if err != nil {
		return "", fmt.Errorf("cannot list the source tree: %w", err)
	}

	hash := sha256.New()
	fmt.Fprintf(hash, "%s %q\n", runtime.Version(), settings())
	for _, path := range slices.Sorted(slices.Values(paths)) {
		info, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue // The deletion is not committed yet.
		}
		if err != nil {
			return "", err
		}
		if !info.Mode().IsRegular() {
			continue
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(hash, "%q %s %x\n", path, info.Mode(), sha256.Sum256(content))
	}
	return fmt.Sprintf("%.8x", hash.Sum(nil)), nil
}

// settings returns the sorted environment variables that change what the tests do, such as HADIR_SEED. Variables with
// the prefix HADIR_TEST_ only describe what is installed.
func settings() (variables []string) {
	for _, v := range slices.Sorted(slices.Values(os.Environ())) {
		if strings.HasPrefix(v, "HADIR_TEST_") {
			continue
		}
		if strings.HasPrefix(v, "HADIR_") || strings.HasPrefix(v, "GOFLAGS=") {
			variables = append(variables, v)
		}
	}
	return variables
}

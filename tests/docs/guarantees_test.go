package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	// proofCell matches the last cell in the row of a promise.
	proofCell = regexp.MustCompile(`(?m)^\| \*\*.*\| ([^|]+) \|$`)
	nameSpan  = regexp.MustCompile("`([\\w/]+)`")
)

// A proof is a package, followed by some of its tests.
func TestGuaranteesNameExistingTests(t *testing.T) {
	t.Parallel()
	named := 0
	for _, cell := range proofCell.FindAllStringSubmatch(readAll(t, "../../docs/develop/guarantees*.md"), -1) {
		var pkg, source string
		for _, span := range nameSpan.FindAllStringSubmatch(cell[1], -1) {
			name := span[1]
			if !strings.HasPrefix(name, "Test") && !strings.HasPrefix(name, "Fuzz") {
				pkg = name
				source = readAll(t, filepath.Join("../..", pkg, "*_test.go"))
				continue
			}
			named++
			if !strings.Contains(source, "\nfunc "+name+"(") {
				t.Errorf("the guarantees name %s, which package %q lacks", name, pkg)
			}
		}
	}
	if named < 100 {
		t.Errorf("the guarantees name only %d tests", named)
	}
}

// readAll returns the content of all files that match a pattern. There must be at least one.
func readAll(t *testing.T, pattern string) string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}

	var all strings.Builder
	for _, path := range paths {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(b)
	}
	return all.String()
}

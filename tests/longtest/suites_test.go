package longtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A long test would never run again if it were renamed or moved without its suite.
func TestLongTestsExistInThePackagesOfTheirSuite(t *testing.T) {
	for _, s := range All {
		for _, arg := range s.Make {
			folders, ok := strings.CutPrefix(arg, "PKG=")
			if !ok {
				continue
			}
			source := readTests(t, strings.Fields(folders))
			for _, name := range s.Tests {
				if !strings.Contains(source, "\nfunc "+name+"(") {
					t.Errorf("suite %s: %s is not in %s", s.Name, name, folders)
				}
			}
		}
	}
}

// readTests returns the text of the test files in some folders.
func readTests(t *testing.T, folders []string) string {
	t.Helper()
	var source strings.Builder
	for _, folder := range folders {
		paths, err := filepath.Glob(filepath.Join("../..", folder, "*_test.go"))
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range paths {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			source.Write(text)
		}
	}
	return source.String()
}

package docs_test

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	// sourceName matches a test, a source file or a page that stands as code. A file in capitals is a placeholder.
	sourceName = regexp.MustCompile("`(Test\\w+|[a-z0-9_/-]+\\.(?:go|md))`")
	testName   = regexp.MustCompile(`(?m)^func (Test\w+)\(`)
)

func TestManualNamesOnlyFilesAndTestsThatExist(t *testing.T) {
	t.Parallel()
	names := sourceNames(t)
	for _, page := range append(manualPages(t), testIndex) {
		for _, m := range sourceName.FindAllStringSubmatch(read(t, page), -1) {
			if !names[m[1]] {
				t.Errorf("%s names %s, which the repository lacks", page, m[1])
			}
		}
	}
}

// testIndex is the page that lists the folders of tests.
const testIndex = "tests/README.md"

func TestIndexOfTheTestsNamesEveryFolder(t *testing.T) {
	entries, err := fs.ReadDir(os.DirFS(root), "tests")
	if err != nil {
		t.Fatal(err)
	}

	index := read(t, testIndex)
	for _, entry := range entries {
		if entry.IsDir() && !strings.Contains(index, "`"+entry.Name()+"`") {
			t.Errorf("%s lacks the folder %s", testIndex, entry.Name())
		}
	}
}

// sourceNames returns the names of all tests, and the paths of all files, also without their first folders.
func sourceNames(t *testing.T) map[string]bool {
	t.Helper()
	names := make(map[string]bool)
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := name != "." && strings.HasPrefix(path.Base(name), ".")
		if entry.IsDir() && (isHidden || entry.Name() == "node_modules") {
			return fs.SkipDir
		}

		for rest := name; rest != ""; _, rest, _ = strings.Cut(rest, "/") {
			names[rest] = true
		}
		if strings.HasSuffix(name, "_test.go") {
			for _, m := range testName.FindAllStringSubmatch(read(t, name), -1) {
				names[m[1]] = true
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

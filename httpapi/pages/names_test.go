package pages

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	handlerFiles  = "*.go"
	viewFiles     = "../../ui/*.go"
	templateFiles = "../../ui/templates/*.html"
)

// readSources returns the contents of the files that match a pattern, by their names without the extension. It omits
// tests.
func readSources(t *testing.T, pattern string) map[string]string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("found %d files for %s: %v", len(paths), pattern, err)
	}

	sources := make(map[string]string)
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		sources[strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))] = string(content)
	}
	return sources
}

// filesMatching returns the sorted names of the sources that match a regular expression.
func filesMatching(sources map[string]string, expression string) (names []string) {
	pattern := regexp.MustCompile(expression)
	for name, source := range sources {
		if pattern.MatchString(source) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func TestHandlerViewAndTemplateOfAPageShareOneFileName(t *testing.T) {
	handlers, views := readSources(t, handlerFiles), readSources(t, viewFiles)
	pageName := regexp.MustCompile(`\{\{define "([A-Z]\w*)"`)

	for file, source := range readSources(t, templateFiles) {
		for _, match := range pageName.FindAllStringSubmatch(source, -1) {
			page := match[1]
			if !strings.Contains(views[file], "\ntype "+page+" ") {
				t.Errorf("%s.html defines %s, but ui/%s.go does not declare that type", file, page, file)
			}

			// A page's handler is the file with its reader or an action. If the page has neither, its handler is a
			// file that names its type. The pages of the setup and the demo have no handler in this package.
			found := filesMatching(handlers, `d \*ui\.`+page+`\)`)
			if len(found) == 0 {
				found = filesMatching(handlers, `ui\.`+page+`\b`)
			}
			if len(found) > 0 && !slices.Contains(found, file) {
				t.Errorf("%s.html defines %s, but its handler is in one of %v", file, page, found)
			}
		}
	}
}

func TestPrefixOfAFileNameIsADocumentedArea(t *testing.T) {
	doc := readSources(t, "doc.go")["doc"]
	for _, pattern := range []string{handlerFiles, viewFiles, templateFiles} {
		for file := range readSources(t, pattern) {
			area, _, hasPrefix := strings.Cut(file, "_")
			if hasPrefix && !strings.Contains(doc, "//   - "+area+": ") {
				t.Errorf("%s in %s: doc.go does not list the area %s", file, pattern, area)
			}
		}
	}
}

package pages

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func readSource(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func TestViewAndTemplateOfAPageShareOneFileName(t *testing.T) {
	pageName := regexp.MustCompile(`\{\{define "([A-Z]\w*)"`)
	files, err := filepath.Glob("*/*.html")
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d templates: %v", len(files), err)
	}

	for _, file := range files {
		for _, match := range pageName.FindAllStringSubmatch(readSource(t, file), -1) {
			view := strings.TrimSuffix(file, ".html") + "_view.go"
			if !strings.Contains(readSource(t, view), "\ntype "+match[1]+" ") {
				t.Errorf("%s defines %s, but %s does not declare that type", file, match[1], view)
			}
		}
	}
}

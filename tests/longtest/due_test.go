package longtest

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestSuiteIsDueWhenItsFilesChange(t *testing.T) {
	tests := map[string][]string{"TestChaos": {"tests/system/chaos_test.go"}}
	for changed, want := range map[string]string{
		"README.md":                  "",
		"deploy/debug/notes.txt":     "",
		"deploy/systemd/x.service":   "package",
		"deploy/deb/postinst":        "package hosting builds",
		"tests/system/chaos_test.go": "chaos",
		"cmd/hadir/new_windows.go":   "windows race-commands",
		"school/lessons/save.go":     "weeks teaching race-rest",

		"httpapi/a.go httpapi/b.go deploy/systemd/x.service": "package race-http",
	} {
		due := Due(Change{Files: strings.Fields(changed), Tests: tests})
		if got := strings.Join(Names(due), " "); got != want {
			t.Errorf("after a change of %s, %q are due, want %q", changed, got, want)
		}
	}
}

// A suite would never be due if its folder had been renamed.
func TestFoldersOfEachSuiteExist(t *testing.T) {
	for _, s := range All {
		if len(s.Folders) == 0 {
			t.Errorf("suite %s names no folder", s.Name)
		}
		for _, pattern := range s.Folders {
			found, err := filepath.Glob(filepath.Join(root, pattern))
			if err != nil || len(found) == 0 {
				t.Errorf("suite %s: nothing matches %s: %v", s.Name, pattern, err)
			}
		}
	}
}

func TestChangeOfAnySourceFileOfTheBinaryMakesASuiteDue(t *testing.T) {
	for _, file := range goFiles(t) {
		if strings.HasPrefix(file, "tests/") || strings.HasPrefix(file, "docs/") {
			continue
		}
		if len(Due(Change{Files: []string{file}})) == 0 {
			t.Errorf("no suite names %s", file)
		}
	}
}

package longtest

import (
	"path/filepath"
	"strings"
	"testing"
)

func names(slots []Slot) (names []string) {
	for _, s := range slots {
		names = append(names, s.Name)
	}
	return names
}

func TestSlotIsDueWhenItsFilesChange(t *testing.T) {
	tests := map[string][]string{"TestChaos": {"tests/system/chaos_test.go"}}
	for changed, want := range map[string]string{
		"README.md":                  "",
		"deploy/debug/notes.txt":     "",
		"deploy/systemd/x.service":   "package",
		"deploy/deb/postinst":        "package hosting dist",
		"tests/system/chaos_test.go": "chaos",
		"cmd/hadir/new_windows.go":   "windows race-commands",
		"school/lessons/save.go":     "weeks teaching race-rest",

		"httpapi/a.go httpapi/b.go deploy/systemd/x.service": "package race-httpapi-1 race-httpapi-2",
	} {
		due := Due(Change{Files: strings.Fields(changed), Tests: tests})
		if got := strings.Join(names(due), " "); got != want {
			t.Errorf("after a change of %s, %q are due, want %q", changed, got, want)
		}
	}
}

// A slot would never be due if its folder had been renamed.
func TestFoldersOfEachSlotExist(t *testing.T) {
	for _, s := range All {
		if len(s.Folders) == 0 {
			t.Errorf("slot %s names no folder", s.Name)
		}
		for _, pattern := range s.Folders {
			found, err := filepath.Glob(filepath.Join(root, pattern))
			if err != nil || len(found) == 0 {
				t.Errorf("slot %s: nothing matches %s: %v", s.Name, pattern, err)
			}
		}
	}
}

func TestChangeOfAnyFileOfTheProgramMakesASlotDue(t *testing.T) {
	for _, file := range goFiles(t) {
		if strings.HasPrefix(file, "tests/") || strings.HasPrefix(file, "docs/") {
			continue
		}
		if len(Due(Change{Files: []string{file}})) == 0 {
			t.Errorf("no slot names %s", file)
		}
	}
}

package slots

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func names(slots []Slot) (names []string) {
	for _, s := range slots {
		names = append(names, s.Name)
	}
	return names
}

// changeOf returns the Go files of this clone, and some further files that have changed.
func changeOf(t *testing.T, changed ...string) Change {
	t.Helper()
	c := Change{Files: make(map[string]bool), Tests: map[string][]string{"TestChaos": {"tests/system/chaos_test.go"}}}
	for _, file := range goFiles(t) {
		c.Files[file] = false
	}
	for _, file := range changed {
		c.Files[file] = true
	}
	return c
}

func TestSlotIsDueWhenItsFilesChange(t *testing.T) {
	for changed, want := range map[string]string{
		"README.md":                  "",
		"deploy/debug/notes.txt":     "",
		"deploy/systemd/x.service":   "package",
		"deploy/deb/postinst":        "dist package hosting",
		"tests/system/chaos_test.go": "chaos",
		"cmd/hadir/new_windows.go":   "windows race-commands",
		"school/lessons/save.go":     "teaching weeks race-rest",

		// One file of the package outranks three of httpapi.
		"httpapi/a.go httpapi/b.go httpapi/c.go deploy/systemd/x.service": "package race-httpapi-1 race-httpapi-2",
	} {
		due, others := Plan(changeOf(t, strings.Fields(changed)...))
		if got := strings.Join(names(due), " "); got != want {
			t.Errorf("after a change of %s, %q are due, want %q", changed, got, want)
		}
		planned := slices.Sorted(slices.Values(names(slices.Concat(due, others))))
		if !slices.Equal(planned, slices.Sorted(slices.Values(names(All)))) {
			t.Errorf("after a change of %s, the plan has %v", changed, planned)
		}
	}
}

func TestRotationBeginsAtTheTurnAndWrapsAround(t *testing.T) {
	_, others := Plan(Change{Turn: 2*len(All) - 1})
	want := append([]Slot{All[len(All)-1]}, All[:len(All)-1]...)
	if !slices.Equal(names(others), names(want)) {
		t.Errorf("got %v, want %v", names(others), names(want))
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
		if due, _ := Plan(Change{Files: map[string]bool{file: true}}); len(due) == 0 {
			t.Errorf("no slot names %s", file)
		}
	}
}

package longtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/tests/needs"
)

// printArguments replaces a program. It prints each argument, and each variable that holds a path, in angle brackets.
const printArguments = `#!/bin/sh
printf '<%s>\n' "$@" "$GOBIN" "$HADIR_BIN" "$HADIR_MYSQLD"
`

// makefilesOf returns the paths of the Makefile and of the files that its text includes.
func makefilesOf(makefile string) []string {
	paths := []string{"Makefile"}
	for _, include := range regexp.MustCompile(`(?m)^include (\S+)$`).FindAllStringSubmatch(makefile, -1) {
		paths = append(paths, include[1])
	}
	return paths
}

// readMakefiles returns the text of the Makefile and of the files that it includes.
func readMakefiles(t *testing.T) string {
	t.Helper()
	var text strings.Builder
	for _, path := range makefilesOf(read(t, "Makefile")) {
		text.WriteString(read(t, path))
	}
	return text.String()
}

func TestMakePassesPathsUnchangedInAnyFolder(t *testing.T) {
	needs.Programs(t, "make", "make", "bash")
	temp, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	clone := filepath.Join(temp, "Tugas Jum'at é (2)")
	files := map[string]string{"internal/release/release.go": ""}
	for _, name := range makefilesOf(read(t, "Makefile")) {
		files[name] = read(t, name)
	}
	for name := range strings.FieldsSeq("path/go path/micromamba path/install deploy/dist.sh") {
		files[name] = printArguments
	}
	for name, text := range files {
		path := filepath.Join(clone, name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o700))
		must(t, os.WriteFile(path, []byte(text), 0o700))
	}

	for _, tt := range []struct{ target, path string }{
		{"tools", ".cache/bin/golangci-lint@"},
		{"tools", ".cache/bin/govulncheck@"},
		{"linters", ".cache/bin/ruff@"},
		{"pebble", ".cache/bin/pebble@"},
		{"mysql-test", ".cache/bin/mysql@8.4/bin/mysqld>"},
		{"test-system", "bin/hadir>"},
		{"bench-peers", "bin/hadir>"},
		{"dist", ".cache/bin/nfpm@"},
		{"dist", "out>"},
		{"install", "local/bin/hadir>"},
	} {
		cmd := exec.CommandContext(t.Context(), "make", "-s", "-C", clone, "--old-file=scripts", tt.target,
			"HAVE_NPM=", "DIST="+clone+"/out", "PREFIX="+clone+"/local")
		cmd.Env = []string{"PATH=" + clone + "/path:" + os.Getenv("PATH")}
		var warnings strings.Builder
		cmd.Stderr = &warnings
		out, err := cmd.Output()
		if err != nil || warnings.Len() > 0 {
			t.Errorf("make %s: %v\n%s", tt.target, err, &warnings)
		}
		if want := "<" + clone + "/" + tt.path; !strings.Contains(string(out), want) {
			t.Errorf("make %s passes no %s:\n%s", tt.target, want, out)
		}
	}
}

// A target would vanish from the list if its description named no known group.
func TestHelpListsTheCommonTargetsAndHelpAllListsEveryDescribedTarget(t *testing.T) {
	needs.Programs(t, "make", "make", "bash")
	common, err := exec.CommandContext(t.Context(), "make", "-s", "-C", root).Output()
	must(t, err)
	all, err := exec.CommandContext(t.Context(), "make", "-s", "-C", root, "help-all").Output()
	must(t, err)

	if !strings.Contains(string(common), "make help-all") {
		t.Errorf("make without a target does not name make help-all:\n%s", common)
	}
	for _, target := range regexp.MustCompile(`(?m)^([a-z-]+):.*## (\w*)`).FindAllStringSubmatch(readMakefiles(t), -1) {
		name, group := target[1], target[2]
		row := "\n  " + name + " "
		if !strings.Contains(string(all), row) {
			t.Errorf("make help-all lacks %s", name)
		}
		if listed := strings.Contains(string(common), row); listed != (group == "Common") {
			t.Errorf("make help lists %s of the group %s: %t", name, group, listed)
		}
	}
}

// commandTargets returns the names of a Makefile's targets, apart from files.
func commandTargets(makefile string) (names []string) {
	for _, rule := range regexp.MustCompile(`(?m)^([a-z][a-z0-9 -]*):(?:\s|$)`).FindAllStringSubmatch(makefile, -1) {
		names = append(names, strings.Fields(rule[1])...)
	}
	return names
}

// removedTargets contains the targets of the previous release that are gone. CHANGELOG.md gives their replacements.
var removedTargets = []string{
	"slot", "slots", "slot-packages", "slot-names", "fuzz-rotating", "mutants-rotating",
	"check-cross", "check-darwin", "check-windows", "check-new",
}

// releasedFile returns the text of a file in the previous release.
func releasedFile(t *testing.T, path string) string {
	t.Helper()
	// In CI the clone belongs to another user. git cat-file executes nothing from it.
	text, err := exec.CommandContext(t.Context(),
		"git", "-C", root, "-c", "safe.directory=*", "cat-file", "blob", release.Previous().Commit+":"+path).Output()
	needs.Check(t, "history", err)
	return string(text)
}

// Scripts may call any target, even one that make help-all does not list.
func TestMakeTargetsOfPreviousReleaseStillExist(t *testing.T) {
	var released []string
	for _, path := range makefilesOf(releasedFile(t, "Makefile")) {
		released = append(released, commandTargets(releasedFile(t, path))...)
	}
	if !slices.Contains(released, "build") || !slices.Contains(released, "test") {
		t.Fatalf("cannot parse the makefiles of the previous release: found the targets %q", released)
	}

	current := commandTargets(readMakefiles(t))
	for _, target := range released {
		if !slices.Contains(current, target) && !slices.Contains(removedTargets, target) {
			t.Errorf("make %s is gone: restore it, or add it to removedTargets and the changelog", target)
		}
	}
	for _, target := range removedTargets {
		if slices.Contains(current, target) || !slices.Contains(released, target) {
			t.Errorf("make %s was not removed since the previous release: delete it from removedTargets", target)
		}
	}
}

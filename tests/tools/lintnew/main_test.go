package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// tree is the content of files by their paths.
type tree map[string]string

func (files tree) write(t *testing.T) {
	t.Helper()
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Dir(name), 0o755))
		must(t, os.WriteFile(name, []byte(text), 0o755))
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// enterDir makes an empty directory the working directory. Git finds no clone and no configuration there.
func enterDir(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	t.Chdir(dir)
	for _, variable := range os.Environ() {
		// In a hook, these variables point to hadir's own clone.
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "GIT_") {
			t.Setenv(name, "")
			must(t, os.Unsetenv(name))
		}
	}
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(dir))
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
}

// enterClone makes a new clone the working directory. It has hadir's configuration of the linters, and the files in
// a commit with the tag "baseline".
func enterClone(t *testing.T, files tree) {
	t.Helper()
	hadir, err := filepath.Abs("../../..")
	must(t, err)
	enterDir(t)
	for _, name := range []string{"ruff.toml", eslintDir + "/eslint.config.mjs"} {
		text, err := os.ReadFile(filepath.Join(hadir, name))
		must(t, err)
		tree{name: string(text)}.write(t)
	}
	must(t, os.Symlink(filepath.Join(hadir, eslintDir, "node_modules"), eslintDir+"/node_modules"))

	files.write(t)
	mustGit(t, "init")
	commitAll(t)
	mustGit(t, "tag", "baseline")
}

func commitAll(t *testing.T) {
	t.Helper()
	mustGit(t, "add", ".")
	mustGit(t, "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", "Test")
}

func mustGit(t *testing.T, args ...string) {
	t.Helper()
	_, err := git(args...)
	must(t, err)
}

var place = regexp.MustCompile(`(?m)^[^:\n]+:\d+`)

// wantFindings runs one check, and compares the lines that it reports, as path:number.
func wantFindings(t *testing.T, name string, want ...string) {
	t.Helper()
	c := checks[slices.IndexFunc(checks, func(c check) bool { return c.name == name })]
	if !c.installed() && !required(name) {
		t.Skipf("%s is not installed: run make linters", name)
	}
	var out strings.Builder
	err := run(&out, "baseline", []check{c})
	got := slices.Compact(slices.Sorted(slices.Values(place.FindAllString(out.String(), -1))))
	if !slices.Equal(got, want) || len(want) == 0 && err != nil || len(want) > 0 && !errors.Is(err, errFindings) {
		t.Errorf("got error %v and this output, want findings at %v:\n%s", err, want, &out)
	}
}

// comment returns a line of Go with a width.
func comment(columns int) string { return "// " + strings.Repeat("é", columns-3) + "\n" }

func TestFindingsCountOnNewLinesOnly(t *testing.T) {
	for _, c := range []struct {
		check, extension string
		head             string // a first line without a finding
		old, planted     string // lines with a finding
	}{
		{"width", ".go", "package p\n", comment(130), comment(121)},
		{"width", ".html", "<p>\n", comment(170), comment(161)},
		{"eslint", ".test.ts", "export {};\n", "export let a: any;\n", "export let b: any;\n"},
		{"shellcheck", "", "#!/usr/bin/env bash\n", "echo $1\n", "echo $2\n"},
		{"ruff", ".py", "\"\"\"A module.\"\"\"\n", "import os\n", "import sys\n"},
	} {
		t.Run(c.check+c.extension, func(t *testing.T) {
			kept, moved, added := "kept"+c.extension, "to/moved"+c.extension, "new file"+c.extension
			enterClone(t, tree{kept: c.head + c.old, "from" + c.extension: c.head + c.old, ".gitignore": "/ignored*\n"})
			must(t, os.Remove("from"+c.extension))
			tree{moved: c.head + c.old, "ignored" + c.extension: c.head + c.planted}.write(t)
			wantFindings(t, c.check)

			// The planted line is committed in one file, uncommitted in the second, and untracked in the third.
			tree{moved: c.head + c.planted + c.old}.write(t)
			commitAll(t)
			tree{kept: c.head + c.old + c.planted, added: c.head + c.planted}.write(t)
			wantFindings(t, c.check, kept+":3", added+":2", moved+":2")
		})
	}
}

func TestPackedStatementsAreRefused(t *testing.T) {
	const head = "package p\n\nfunc f() {\n"
	const old = "\tx, y, z = 1, 2, 3\n"
	enterClone(t, tree{"a.go": head + old + "}\n"})
	tree{"a.go": head + old + `	a, b, c := 1, 2, 3
	var d, e, f = 1, 2, 3
	if j.seq = seq; seq > 0 {}
	if n++; n > 0 {}
	if a {} else if v, ok = m[k]; ok {}
	a, b = b, a
	a, b, err := g()
	if v, ok := m[k]; ok {}
	if d.Rows, err = read(); err != nil {}
}
`}.write(t)
	wantFindings(t, "form", "a.go:5", "a.go:6", "a.go:7", "a.go:8", "a.go:9")
}

func TestSyntaxErrorCountsOnAnOldLine(t *testing.T) {
	for check, files := range map[string]tree{
		"eslint":     {"a.ts": "}"},
		"shellcheck": {"a.sh": "fi"},
		"ruff":       {"a.py": ")"},
	} {
		t.Run(check, func(t *testing.T) {
			enterClone(t, files)
			for name := range files {
				wantFindings(t, check, name+":1")
			}
		})
	}
}

func TestWidthLimits(t *testing.T) {
	long := `"` + strings.Repeat("x", 120) + `"`
	enterClone(t, tree{"aligned.go": "package p\nvar a = " + long + "\n"})
	tree{
		"aligned.go":   "package p\nvar a    = " + long + "\n",
		"full.go":      "package p\n" + comment(120) + "\t" + comment(116),
		"full.html":    comment(160),
		"generated.go": "// Code generated by a test. DO NOT EDIT.\n\npackage p\n" + comment(121),
		"indented.go":  "package p\n\tvar a = " + long + "\n",
		"tab.go":       "package p\n\t" + comment(117),
	}.write(t)
	wantFindings(t, "width", "indented.go:2", "tab.go:2")
}

func TestPythonNeedsAnnotationsOutsideTests(t *testing.T) {
	const plain = "def double(n):\n    return 2 * n\n"
	enterClone(t, nil)
	tree{
		"deploy/plain.py":      plain,
		"deploy/test_plain.py": plain,
		"deploy/typed.py":      "def double(n: int) -> int:\n    return 2 * n\n",
		"tests/model/plain.py": plain,
	}.write(t)
	wantFindings(t, "ruff", "deploy/plain.py:1")
}

func TestLeftOutIsPrintedAndFailsIfRequired(t *testing.T) {
	missing := []check{{name: "ruff", program: "./missing"}}
	for _, c := range []struct {
		name, requirement, want string
		enter                   func(*testing.T)
	}{
		{"program", "ruff", "left out: ruff", func(t *testing.T) { enterClone(t, nil) }},
		{"clone", "history", "left out: all checks", enterDir},
		{"commit", "history", "left out: all checks", func(t *testing.T) { enterDir(t); mustGit(t, "init") }},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.enter(t)
			var out strings.Builder
			t.Setenv("HADIR_TEST_REQUIRE", "redis")
			if err := run(&out, "baseline", missing); err != nil || !strings.HasPrefix(out.String(), c.want) {
				t.Errorf("got %v and %q, want %q", err, &out, c.want)
			}
			t.Setenv("HADIR_TEST_REQUIRE", "redis,"+c.requirement)
			if err := run(&out, "baseline", missing); !errors.Is(err, errRequired) {
				t.Errorf("got %v, want %v", err, errRequired)
			}
		})
	}
}

func TestFailedLinterIsAnError(t *testing.T) {
	for _, end := range []string{"exit 1", "echo []; exit 2"} {
		t.Run(end, func(t *testing.T) {
			enterClone(t, tree{"linter": "#!/bin/sh\necho bad configuration >&2; " + end + "\n"})
			broken := check{name: "shellcheck", program: "./linter", reads: isShell, run: shellcheck}
			err := run(t.Output(), "baseline", []check{broken})
			if err == nil || !strings.Contains(err.Error(), "bad configuration") {
				t.Errorf("got %v, want the linter's message", err)
			}
		})
	}
}

package main

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"

	"github.com/hadir-school/hadir/tests/longtest"
)

// readChange returns what has changed in the working tree since the last commit that it shares with a branch or commit.
func readChange(since string) (longtest.Change, error) {
	files, err := gitLines("diff", "--merge-base", "--name-only", "--no-renames", "--end-of-options", since, "--")
	if err != nil {
		return longtest.Change{}, err
	}
	untracked, err := gitLines("ls-files", "--others", "--exclude-standard")
	if err != nil {
		return longtest.Change{}, err
	}
	tests, err := readTests()
	if err != nil {
		return longtest.Change{}, err
	}
	return longtest.Change{Files: append(files, untracked...), Tests: tests}, nil
}

// readTests returns the files that define each test.
func readTests() (map[string][]string, error) {
	lines, err := gitLines("grep", "--no-color", "--no-line-number", "--no-column", "-oE", `^func Test[[:alnum:]_]+`,
		"--", "*_test.go")
	if err != nil {
		return nil, err
	}
	tests := make(map[string][]string)
	for _, line := range lines {
		file, name, _ := strings.Cut(line, ":func ")
		tests[name] = append(tests[name], file)
	}
	return tests, nil
}

// gitLines runs git, and returns the lines of its output, in which paths are not quoted. In CI, the clone may have
// another owner.
func gitLines(args ...string) ([]string, error) {
	var stderr bytes.Buffer
	cmd := exec.Command("git", append([]string{"-c", "safe.directory=*", "-c", "core.quotePath=false"}, args...)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("git %s: %w: %s", args[0], err, bytes.TrimSpace(stderr.Bytes()))
	}
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' }), nil
}

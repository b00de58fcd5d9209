package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/tools/command"
)

var errNoBase = errors.New("the branch has no upstream: name a commit, as in make test-long SINCE=main, or set LONG")

// readChange returns what has changed in the working tree since a commit. The default is the last commit that the
// upstream branch contains.
func readChange(since string) (longtest.Change, error) {
	if since == "" {
		shared, err := gitLines("merge-base", "HEAD", "@{upstream}")
		if err != nil {
			return longtest.Change{}, fmt.Errorf("%w: %w", errNoBase, err)
		}
		since = shared[0]
	}

	files, err := gitLines("diff", "--name-only", "--no-renames", "--end-of-options", since, "--")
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

// gitLines runs git, and returns the lines of its output.
func gitLines(args ...string) ([]string, error) {
	out, err := command.Git(args...)
	if err != nil {
		return nil, err
	}
	return strings.FieldsFunc(out, func(r rune) bool { return r == '\n' }), nil
}

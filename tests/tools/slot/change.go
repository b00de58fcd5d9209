package main

import (
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/tests/slots"
	"github.com/hadir-school/hadir/tests/tools/command"
)

// batch is how far back the changes of a fresh clone reach. CI runs once for several commits, and a clone has no
// record of the previous run.
const batch = 3 * time.Hour

// readChange returns what has changed in the working tree since a commit, or by default since that of findBase.
func readChange(since string) (slots.Change, error) {
	files, err := readFiles(since)
	if err != nil {
		return slots.Change{}, err
	}
	tests, err := readTests()
	if err != nil {
		return slots.Change{}, err
	}
	commits, err := gitNumber("rev-list", "--count", "HEAD") // so that a failure repeats
	if err != nil {
		return slots.Change{}, err
	}
	return slots.Change{Files: files, Tests: tests, Turn: commits}, nil
}

// readFiles returns the files that git tracks or has tracked at a commit, and whether each has changed since.
func readFiles(since string) (map[string]bool, error) {
	if since == "" {
		base, err := findBase()
		if err != nil {
			return nil, err
		}
		since = base
	}
	tracked, err := gitLines("ls-files")
	if err != nil {
		return nil, err
	}
	changed, err := changedSince(since)
	if err != nil {
		return nil, err
	}

	files := make(map[string]bool)
	for _, file := range tracked {
		files[file] = false
	}
	for _, file := range changed {
		files[file] = true
	}
	return files, nil
}

func changedSince(commit string) ([]string, error) {
	return gitLines("diff", "--name-only", "--no-renames", "--end-of-options", commit, "--")
}

// findBase returns the last commit that the upstream branch has, if anything has changed since. Otherwise it returns
// the last commit before the batch, or the empty tree in a history that is shorter.
func findBase() (string, error) {
	// Without an upstream branch, git fails.
	if shared, err := gitLines("merge-base", "HEAD", "@{upstream}"); err == nil {
		changed, err := changedSince(shared[0])
		if err != nil {
			return "", err
		}
		if len(changed) > 0 {
			return shared[0], nil
		}
	}

	newest, err := gitNumber("log", "-1", "--format=%ct")
	if err != nil {
		return "", err
	}
	start := time.Unix(int64(newest), 0).Add(-batch)
	base, err := gitLines("rev-list", "-1", "--first-parent", "--before="+start.Format(time.RFC3339), "HEAD")
	if err == nil && len(base) == 0 {
		base, err = gitLines("hash-object", "-t", "tree", "--stdin")
	}
	if err != nil {
		return "", err
	}
	return base[0], nil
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

// gitNumber runs git, and returns the number that it prints.
func gitNumber(args ...string) (int, error) {
	lines, err := gitLines(args...)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.Join(lines, ""))
}

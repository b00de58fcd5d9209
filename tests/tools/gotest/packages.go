package main

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// kind says whether the tests of a package start a server or a browser. The zero value stands for both kinds.
type kind string

const (
	plain  kind = "plain"
	system kind = "system"
)

// module begins the import paths of our packages.
const module = "github.com/hadir-school/hadir/"

// starters are the packages with which tests start hadir, Redis, MariaDB, nginx and Chromium.
var starters = []string{
	module + "redis/redistest",
	module + "tests/system/harness",
	module + "tests/browser/chromium",
	module + "tests/released",
}

// choose returns the packages of a kind that have tests and match the patterns.
func choose(patterns []string, only kind) (names []string, err error) {
	var wanted, unwanted []string
	for _, pattern := range patterns {
		if rest, ok := strings.CutPrefix(pattern, "-"); ok {
			unwanted = append(unwanted, rest)
		} else {
			wanted = append(wanted, pattern)
		}
	}
	names, err = list(wanted, only)
	if err != nil {
		return nil, err
	}
	except, err := list(unwanted, only)
	if err != nil {
		return nil, err
	}

	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(except, name) })
	if len(names) == 0 {
		return nil, fmt.Errorf("%s: no package to test with these options", strings.Join(patterns, " "))
	}
	return names, nil
}

// mayUseCache reports whether results from the test cache hold for a run. The cache knows neither the date nor the
// binaries that tests start: after a change in httpapi, it would repeat the last result of tests/system.
func mayUseCache(packages []string, date string) (bool, error) {
	if date != "" {
		return false, nil
	}
	starting, err := list(packages, system)
	if err != nil {
		return false, err
	}
	return len(starting) == 0, nil
}

// list returns the packages of a kind that have tests, in the order of the patterns.
func list(patterns []string, only kind) (names []string, err error) {
	if len(patterns) == 0 {
		return nil, nil
	}
	const format = `{{if or .TestGoFiles .XTestGoFiles}}` +
		`{{.ImportPath}} {{join .TestImports " "}} {{join .XTestImports " "}}{{end}}`
	cmd := exec.Command("go", append([]string{"list", "-f", format}, patterns...)...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list %s: %w", strings.Join(patterns, " "), err)
	}

	for line := range strings.Lines(string(out)) {
		words := strings.Fields(line)
		if only == "" || only == kindOf(words) {
			names = append(names, words[0])
		}
	}
	return names, nil
}

// kindOf returns the kind of a package, from its name and the imports of its tests.
func kindOf(packages []string) kind {
	if slices.ContainsFunc(packages, func(name string) bool { return slices.Contains(starters, name) }) {
		return system
	}
	return plain
}

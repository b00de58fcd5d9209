package main

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/longtest"
)

const passed = "passed"

// skipped matches a line of the list in which gotest names the skipped tests: package, test, and reason.
var skipped = regexp.MustCompile(`(?m)^  \S+ ((Test\w*)\S*: (.*))$`)

// skippedStep matches the line with which the Makefile reports that it has skipped a whole step.
var skippedStep = regexp.MustCompile(`(?m)^left out: (\D.*)$`)

// resultOf returns the result of a suite that has not failed. It has passed only if none of its own long tests was left
// out, and no other test or step has lacked a program or a permission.
func resultOf(s longtest.Suite, output string) string {
	var leftOut []string
	for _, line := range skipped.FindAllStringSubmatch(output, -1) {
		if slices.Contains(s.Tests, line[2]) || strings.HasPrefix(line[3], "needs ") {
			leftOut = append(leftOut, line[1])
		}
	}
	for _, line := range skippedStep.FindAllStringSubmatch(output, -1) {
		leftOut = append(leftOut, line[1])
	}
	if len(s.Tests) > 0 && strings.Contains(output, "[no tests to run]") {
		leftOut = append(leftOut, "a test is not built for this system")
	}

	if len(leftOut) == 0 {
		return passed
	}
	return "LEFT OUT\n    " + strings.Join(leftOut, "\n    ")
}

package main

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/longtest"
)

// skipped matches a line of the list in which gotest names the skipped tests: package, test, and reason.
var skipped = regexp.MustCompile(`(?m)^  \S+ ((Test\w*)\S*: (.*))$`)

// resultOf returns the result of a slot that has not failed. It has passed only if none of its own long tests was left
// out, and no other test has lacked a program or a right.
func resultOf(s longtest.Slot, output string) string {
	var leftOut []string
	for _, line := range skipped.FindAllStringSubmatch(output, -1) {
		if slices.Contains(s.Long, line[2]) || strings.HasPrefix(line[3], "needs ") {
			leftOut = append(leftOut, line[1])
		}
	}
	if len(s.Long) > 0 && strings.Contains(output, "[no tests to run]") {
		leftOut = append(leftOut, "a test is not built for this system")
	}

	if len(leftOut) == 0 {
		return "passed"
	}
	return "LEFT OUT\n    " + strings.Join(leftOut, "\n    ")
}

package main

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/longtest"
)

const passed = "passed"

// skipHeading begins the entry of a skipped test in the summary of gotestsum, also in color. The entry continues with
// the test's name and its messages.
var skipHeading = regexp.MustCompile(`(?m)^=== \S*SKIP\S*: \S+ `)

// message matches the first line of a message of a test.
var message = regexp.MustCompile(`(?m)^\s+\S+\.go:\d+: (.*)$`)

// skippedStep matches the line with which the Makefile reports that it has skipped a whole step.
var skippedStep = regexp.MustCompile(`(?m)^left out: (.*)$`)

// resultOf returns the result of a suite that has not failed. It has passed only if none of its own long tests was left
// out, and no other test or step has lacked a program or a permission.
func resultOf(s longtest.Suite, output string) string {
	var leftOut []string
	for _, entry := range skipHeading.Split(output, -1)[1:] {
		name, reason := parseSkip(entry)
		test, _, _ := strings.Cut(name, "/")
		if slices.Contains(s.Tests, test) || strings.HasPrefix(reason, "needs ") {
			leftOut = append(leftOut, name+": "+reason)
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

// parseSkip returns the name of a skipped test, and its last message. Earlier messages are logs.
func parseSkip(entry string) (name, reason string) {
	entry, _, _ = strings.Cut(entry, "\nDONE ")
	name, _, _ = strings.Cut(entry, " ")
	messages := message.FindAllStringSubmatch(entry, -1)
	if len(messages) == 0 {
		return name, "no reason given"
	}
	return name, messages[len(messages)-1][1]
}

package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// event is one line of go test -json.
type event struct {
	Action  string
	Package string
	Test    string
	Output  string
	Elapsed float64 // seconds
}

type report struct {
	output    map[string][]string // of each test that runs
	leftOut   []string
	failed    []string
	durations []duration
}

// duration is how long a test ran.
type duration struct {
	name    string
	seconds float64
}

// read adds every event of a stream.
func (r *report) read(stream io.Reader) {
	lines := bufio.NewReaderSize(stream, 64<<10)
	for {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			var e event
			if json.Unmarshal(line, &e) != nil {
				fmt.Printf("%s", line) // a panic before the first test is not JSON
			} else {
				r.add(e)
			}
		}
		if err != nil {
			return
		}
	}
}

func (r *report) add(e event) {
	e.Package = strings.TrimPrefix(e.Package, module)
	name := e.Package + " " + e.Test
	if e.Elapsed > 0 && e.Test != "" && !strings.Contains(e.Test, "/") {
		r.durations = append(r.durations, duration{name, e.Elapsed})
	}
	switch {
	case e.Action == "build-output":
		fmt.Print(e.Output)
	case e.Action == "output" && e.Test == "":
		if e.Output != "PASS\n" {
			fmt.Print(e.Output)
		}
	case e.Action == "output":
		// Benchmarks and fuzzing report under their own name while they run.
		if strings.HasPrefix(e.Test, "Benchmark") || strings.HasPrefix(e.Output, "fuzz: ") {
			fmt.Print(e.Output)
			return
		}
		r.output[name] = append(r.output[name], e.Output)
	case e.Action == "fail" && e.Test != "":
		r.failed = append(r.failed, name+": "+failureMessages(r.output[name]))
		fmt.Print(strings.Join(r.output[name], ""))
		delete(r.output, name)
	case e.Action == "fail":
		// The process has ended during a test: print the output of all running tests.
		for test, lines := range r.output {
			if strings.HasPrefix(test, e.Package+" ") {
				fmt.Print(strings.Join(lines, ""))
				delete(r.output, test)
			}
		}
	case e.Action == "skip" && e.Test != "":
		r.leftOut = append(r.leftOut, fmt.Sprintf("%s: %s", name, reason(r.output[name])))
		delete(r.output, name)
	case e.Action == "pass":
		delete(r.output, name)
	}
}

// reason returns the message with which a test was skipped, without file and line.
func reason(output []string) string {
	var messages []string
	for _, line := range output {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "=== ") || strings.HasPrefix(line, "--- ") {
			continue
		}
		if prefix := messagePrefix.FindString(line); prefix != "" {
			messages = nil // Earlier messages are logs.
			line = line[len(prefix):]
		}
		messages = append(messages, line)
	}
	if len(messages) == 0 {
		return "no reason given"
	}
	return strings.Join(messages, " ")
}

// messagePrefix matches the file and line before a message of a test.
var messagePrefix = regexp.MustCompile(`^\w+\.go:\d+: `)

// failureMessages returns the first messages of a failed test, in one line.
func failureMessages(output []string) string {
	const enough, wide = 5, 300
	var lines []string
	for _, line := range output {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "WARNING: DATA RACE") || messagePrefix.MatchString(line) {
			lines = append(lines, line[:min(len(line), wide)])
		}
		if len(lines) == enough {
			break
		}
	}
	return strings.Join(lines, " | ")
}

// slowest is how many tests the summary lists as the slowest.
const slowest = 10

func (r *report) print() {
	fmt.Printf("left out: %d\n", len(r.leftOut))
	for _, line := range r.leftOut {
		fmt.Println("  " + line)
	}
	slices.SortFunc(r.durations, func(a, b duration) int { return cmp.Compare(b.seconds, a.seconds) })
	fmt.Println("slowest:")
	for _, t := range r.durations[:min(slowest, len(r.durations))] {
		fmt.Printf("  %6.1f s  %s\n", t.seconds, t.name)
	}
	for _, line := range r.failed {
		fmt.Println("failed: " + line)
	}
}

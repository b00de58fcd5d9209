package promises_test

import (
	"fmt"
	"regexp"
	"slices"
	"sync"
	"testing"
)

// The promises. The third is the part of the second that admits no exception: signed numbers never change.
const (
	programs   = 1
	storage    = 2
	signatures = 3
)

// findings are the differences between a release and the current binary. Parts of a test may add them concurrently.
type findings struct {
	mu       sync.Mutex
	lines    [signatures + 1][]string // by promise
	complete bool                     // every comparison has run
}

func (f *findings) add(promise int, format string, args ...any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	line := fmt.Sprintf(format, args...)
	if !slices.Contains(f.lines[promise], line) {
		f.lines[promise] = append(f.lines[promise], line)
	}
}

// addAll adds the differences that were found at one place.
func (f *findings) addAll(promise int, where string, differences []string) {
	for _, d := range differences {
		f.add(promise, "%s: %s", where, d)
	}
}

// judge fails the test for each finding without an exception, and for each exception without a finding.
func (f *findings) judge(t *testing.T, version string) {
	for promise, lines := range f.lines {
		slices.Sort(lines)
		for _, e := range exceptions {
			if e.release != version || e.promise != promise || promise == signatures {
				continue
			}
			before := len(lines)
			lines = slices.DeleteFunc(lines, regexp.MustCompile(e.pattern).MatchString)
			if len(lines) < before {
				t.Logf("exception for %d findings: %s", before-len(lines), e.reason)
			} else if f.complete {
				t.Errorf("no finding needs the exception %q: remove it", e.pattern)
			}
		}
		for _, line := range lines {
			t.Errorf("promise %d: %s", promise, line)
		}
	}
}

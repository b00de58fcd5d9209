// Package timeshift builds binaries in which time.Now is offset, without changing their source or the system clock.
package timeshift

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// shiftVariable holds the seconds that time.Now adds, as an unsigned number that may
// wrap around.
const shiftVariable = "TIME_SHIFT_SECONDS"

// shiftSource is a file that joins package time.
const shiftSource = `package time

import "syscall"

var shiftSeconds = func() int64 {
	var s uint64
	text, _ := syscall.Getenv("` + shiftVariable + `")
	for _, digit := range []byte(text) {
		s = 10*s + uint64(digit-'0')
	}
	return int64(s)
}()
`

// shiftClock replaces readClock, the line of time.Now that reads the clock.
const (
	readClock  = "\tsec, nsec, mono := runtimeNow()\n"
	shiftClock = readClock + "\tsec += shiftSeconds\n"
)

// Env returns the environment variable that shifts the clock of a binary that was built with the overlay.
func Env(shift time.Duration) string {
	return fmt.Sprintf("%s=%d", shiftVariable, uint64(shift/time.Second))
}

// overlay is the file that the flag -overlay of the go command reads.
type overlay struct{ Replace map[string]string }

// Overlay writes an overlay for the go command into dir, in which time.Now adds the shift, and returns its path.
// All shifts have the same overlay and share the build cache. It includes the overlay in GOFLAGS, if there is one,
// because the go command reads only one.
func Overlay(dir string) (string, error) {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return "", fmt.Errorf("go env GOROOT: %w", err)
	}
	original := filepath.Join(strings.TrimSpace(string(root)), "src", "time", "time.go")
	source, err := os.ReadFile(original)
	if err != nil {
		return "", err
	}
	if n := strings.Count(string(source), readClock); n != 1 {
		return "", fmt.Errorf("%s reads the clock in %d places, want 1: adapt timeshift to this version of Go", original, n)
	}
	changed, added := filepath.Join(dir, "time.go"), filepath.Join(dir, "shift.go")
	o, err := inherited()
	if err != nil {
		return "", err
	}
	o.Replace[original] = changed
	o.Replace[filepath.Join(filepath.Dir(original), "shift.go")] = added
	list, err := json.Marshal(o)
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "overlay.json")
	return path, errors.Join(
		os.WriteFile(changed, []byte(strings.Replace(string(source), readClock, shiftClock, 1)), 0o600),
		os.WriteFile(added, []byte(shiftSource), 0o600),
		os.WriteFile(path, list, 0o600),
	)
}

// inherited returns the last overlay in GOFLAGS, or an empty one.
func inherited() (overlay, error) {
	o := overlay{Replace: map[string]string{}}
	for _, flag := range slices.Backward(strings.Fields(os.Getenv("GOFLAGS"))) {
		if path, ok := strings.CutPrefix(flag, "-overlay="); ok {
			text, err := os.ReadFile(path)
			if err != nil {
				return o, err
			}
			return o, json.Unmarshal(text, &o)
		}
	}
	return o, nil
}

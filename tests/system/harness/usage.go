package harness

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// CPU returns the CPU time that a process has used, on Linux. It adds up the threads, whose times are in nanoseconds.
// Go seldom ends one.
func (p *Proc) CPU() (sum time.Duration, err error) {
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", p.PID()))
	if len(threads) == 0 {
		return 0, errors.Join(errors.New("cannot read the processor time of a process"), err)
	}
	for _, path := range threads {
		var ns time.Duration
		text, errRead := os.ReadFile(path)
		if _, err := fmt.Sscan(string(text), &ns); err != nil {
			return 0, errors.Join(errRead, err)
		}
		sum += ns
	}
	return sum, nil
}

// Memory returns the resident memory of a process in MiB, on Linux: that of its heap and stacks, and that with the
// mapped files.
func (p *Proc) Memory() (own, all float64, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID()))
	if err != nil {
		return 0, 0, err
	}
	for field, to := range map[string]*float64{"RssAnon:": &own, "VmRSS:": &all} {
		_, rest, _ := strings.Cut(string(text), field)
		if _, err := fmt.Sscan(rest, to); err != nil {
			return 0, 0, fmt.Errorf("cannot read %s %w", field, err)
		}
	}
	return own / 1024, all / 1024, nil
}

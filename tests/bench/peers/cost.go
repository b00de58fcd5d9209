package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync"
)

// measureTogether runs all systems at the same time, so that a change in the machine's speed affects them alike.
func (c config) measureTogether(ctx context.Context, m measurement, systems []system, t *table) error {
	dir := filepath.Join(c.dir, "together")
	defer os.RemoveAll(dir)
	clusters := make([]*cluster, len(systems))
	for i, s := range systems {
		running, err := s.start(ctx, filepath.Join(dir, s.name), nil)
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		defer running.stop()
		clusters[i] = running
	}

	var adding sync.Mutex
	var wg sync.WaitGroup
	errs := make([]error, len(systems))
	for i, s := range systems {
		wg.Go(func() {
			errs[i] = m.run(ctx, c, clusters[i], dir, func(row string, values ...float64) {
				adding.Lock()
				defer adding.Unlock()
				t.add(row, s.name, values)
			})
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// cost measures the CPU time that all nodes together spend on a write. Compare only two systems in a run.
//
// The profile of a check-in is flat. These changes do not pay, as measured with 256 clients unless stated:
//
//   - GOGC=200 saves 4 %, but the nodes need 40 % more memory.
//   - Forwarding a command without its own contexts saves 2 %, but the command would wait for a frozen leader.
//   - fdatasync for the log saves 2 % with one client on ext4, but is untested under power loss without a journal.
//   - Measuring a command without encoding it, and smaller nodes in the memtable, save 1 %, which is within the noise.
//   - Profile-guided optimization saves nothing, and compiles every package twice.
func cost(ctx context.Context, c config, running *cluster, _ string, add func(string, ...float64)) error {
	for _, n := range c.clients {
		if _, err := writeFor(ctx, running, n, warmUp); err != nil {
			return err
		}
		r, err := writeFor(ctx, running, n, c.duration)
		if err != nil {
			return err
		}
		if err := checkAccepted(r); err != nil {
			return err
		}
		add(strconv.Itoa(n), microsecondsEach(r), r.Usage.Allocations)
	}
	return nil
}

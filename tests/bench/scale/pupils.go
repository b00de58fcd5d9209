package main

import (
	"context"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// pupilTable measures the table of all pupils for the semester: as the first request of a new process, and as the
// median of the following requests. The page is also the printout.
func (r *run) pupilTable(ctx context.Context) error {
	for _, form := range []struct{ name, address string }{
		{"page", "/at-risk?all=true"}, {"Excel", "/at-risk/excel?all=true"},
	} {
		b, err := r.browser(ctx, largeschool.Principal)
		if err != nil {
			return err
		}
		if err := r.Restart(ctx, nil); err != nil {
			return err
		}

		row := "all pupils: " + form.name
		var waits, cpus []time.Duration
		for round := range 1 + rounds {
			step, err := b.Measure(ctx, r.Admin.Base+form.address, r.Node().Proc().CPU)
			if err != nil {
				return fmt.Errorf("%s: %w", form.name, err)
			}
			a := largeschool.Action{Role: largeschool.Principal, Step: step}
			r.note(a)
			if round > 0 {
				waits, cpus = append(waits, a.Wait), append(cpus, a.CPU)
			} else if a.HasProgress {
				r.set(row+", first request, ms", "%s for each progress page", cost(a))
			} else {
				r.set(row+", first request, ms", "%s", cost(a))
			}
		}
		wait, cpu := harness.Median(waits), harness.Median(cpus)
		r.set(row+", repeated, ms", "%d (CPU %d)", wait.Milliseconds(), cpu.Milliseconds())
	}
	return nil
}

package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/largeschool"
)

// run is the measurement of one binary and size.
type run struct {
	*largeschool.Site
	column
	isVerbose bool
	pristine  string // a copy of the node's directory after the restore

	links []largeschool.Action // the pages that the survey opened before their role posted a form

	mu            sync.Mutex
	failed        int
	slowestReport time.Duration // in the part crowd
}

// reset restarts the node on the data that it had after the restore.
func (r *run) reset(ctx context.Context) error {
	return r.Restart(ctx, func() error {
		if err := os.RemoveAll(r.Node().Dir); err != nil {
			return err
		}
		return os.CopyFS(r.Node().Dir, os.DirFS(r.pristine))
	})
}

// browser signs a role in.
func (r *run) browser(ctx context.Context, role string) (presstest.Browser, error) {
	v, err := r.SignIn(ctx, r.Admin, role)
	if err != nil {
		return presstest.Browser{}, err
	}
	return presstest.NewBrowser(presstest.Remote(r.Admin.HTTP), v.Cookies...), nil
}

// note counts and prints an action that has failed.
func (r *run) note(a largeschool.Action) {
	if r.isVerbose {
		fmt.Printf("  %d %s %6d elements, stale %t, job %t: %s -> %s\n",
			a.Status, cost(a), a.Elements, a.IsStale, a.HasProgress, a, a.Address)
	}
	if a.Fault != "" {
		r.fail(fmt.Sprintf("%s, which ends in %d: %s", a, a.Status, a.Fault))
	}
}

func (r *run) fail(what string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failed++
	r.set(failedRow, "%d", r.failed)
	fmt.Println("  FAILED:", what)
}

const failedRow = "actions and jobs that fail"

// noteJobs counts and prints the jobs that have failed.
func (r *run) noteJobs(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	failed, err := r.FailedJobs(ctx)
	if err != nil {
		return err
	}
	for _, job := range failed {
		r.fail("job " + job)
	}
	r.set(failedRow, "%d", r.failed)
	return nil
}

func cost(a largeschool.Action) string {
	return fmt.Sprintf("%d (CPU %d)", a.Wait.Milliseconds(), a.CPU.Milliseconds())
}

// listed is how many actions are printed to explain a row.
const listed = 5

// setSlowest sets a row to the longest wait and the most CPU time of some actions, and prints the slowest actions.
func (r *run) setSlowest(row string, all []largeschool.Action) {
	if len(all) == 0 {
		return
	}
	all = slices.Clone(all)
	slices.SortFunc(all, func(a, b largeschool.Action) int { return cmp.Compare(b.Wait, a.Wait) })
	dearest := slices.MaxFunc(all, func(a, b largeschool.Action) int { return cmp.Compare(a.CPU, b.CPU) })
	r.set(row, "%d (CPU %d)", all[0].Wait.Milliseconds(), dearest.CPU.Milliseconds())
	for _, a := range all[:min(listed, len(all))] {
		fmt.Printf("  %s: %s: %.200s\n", row, cost(a), a)
	}
}

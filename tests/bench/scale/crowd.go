package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// phase is how long check-ins run alone, and how long the reports are repeated.
const phase = 10 * time.Second

// crowd measures memory and check-ins beside three school-wide actions: first three reports, then three changes.
func (r *run) crowd(ctx context.Context) error {
	if err := r.reset(ctx); err != nil {
		return err
	}
	issueLinks, err := r.change(ctx, "/admin/links", nil)
	if err != nil {
		return err
	}
	if err := issueLinks(); err != nil {
		return err
	}
	device, err := r.Admin.AddDevice(ctx, "Gate")
	if err != nil {
		return err
	}
	g := &gate{Client: device.Client, expected: r.Expected(), rate: max(r.Pupils/300, 20)}

	alone, err := harness.OpenLoop(g.rate, g.rate*int(phase/time.Second), func(int) error { return g.scan(ctx) })
	if err != nil {
		return err
	}
	r.set("check-in p99 alone, ms", "%d", p99(alone).Milliseconds())

	reports, err := r.threeReports(ctx)
	if err != nil {
		return err
	}
	if err := r.beside(ctx, g, "three reports", reports); err != nil {
		return err
	}
	r.set("slowest of the three reports, ms", "%d", r.slowestReport.Milliseconds())

	changes, err := r.threeChanges(ctx)
	if err != nil {
		return err
	}
	if err := r.beside(ctx, g, "three changes", changes); err != nil {
		return err
	}
	return r.noteJobs(ctx)
}

// threeReports returns actions that repeat the guardians' slips, a month's sheets and the semester's report.
func (r *run) threeReports(ctx context.Context) (actions []func() error, err error) {
	for _, address := range []string{
		"/admin/links", "/month-end/" + r.LastMonth() + "/sheets",
		fmt.Sprintf("/recap?view=totals&from=%d-01-01&to=%s", r.Now.Year(), r.Today),
	} {
		b, err := r.browser(ctx, largeschool.Administrator)
		if err != nil {
			return nil, err
		}
		actions = append(actions, func() error {
			for began := time.Now(); time.Since(began) < phase; {
				step, err := b.Measure(ctx, r.Admin.Base+address, nil)
				if err != nil {
					return err
				}
				r.note(largeschool.Action{Role: largeschool.Administrator, Step: step})
				r.noteReport(step.Wait)
				if step.Fault != "" {
					break
				}
			}
			return nil
		})
	}
	return actions, nil
}

func (r *run) noteReport(wait time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.slowestReport = max(r.slowestReport, wait)
}

// threeChanges returns actions that make all cards, close a month, and check a backdated import that moves every pupil.
func (r *run) threeChanges(ctx context.Context) (actions []func() error, err error) {
	for _, c := range []struct {
		path   string
		values map[string]string
	}{
		{"/admin/cards/print", nil},
		{"/month-end/" + r.LastMonth(), map[string]string{"anyway": "on"}},
		{"/admin/people/import", map[string]string{"file": r.MovedRoster(), "on": (r.Today - 7).String()}},
	} {
		action, err := r.change(ctx, c.path, c.values)
		if err != nil {
			return nil, err
		}
		actions = append(actions, action)
	}
	return actions, nil
}

// change opens a page as the administrator, and returns the action that posts the page's own form. It sets those values
// whose fields the form contains.
func (r *run) change(ctx context.Context, path string, values map[string]string) (func() error, error) {
	b, err := r.browser(ctx, largeschool.Administrator)
	if err != nil {
		return nil, err
	}
	page, err := b.Open(ctx, r.Admin.Base+path)
	if err != nil {
		return nil, err
	}
	form, ok := page.FormTo(path)
	if !ok {
		return nil, fmt.Errorf("%s has the status %d, and no form", path, page.Status)
	}
	for name, value := range values {
		if form.Has(name) {
			err = errors.Join(err, form.Set(name, value))
		}
	}

	return func() error {
		step, err := b.MeasurePress(ctx, form, nil)
		if err != nil {
			return err
		}
		r.note(largeschool.Action{Role: largeschool.Administrator, Step: step})
		return nil
	}, err
}

// beside runs some actions at once, and scans cards until all have ended.
func (r *run) beside(ctx context.Context, g *gate, name string, actions []func() error) error {
	var took []time.Duration
	peak, err := r.PeakMemory(func() error {
		done, errs := make(chan struct{}), make([]error, len(actions))
		var wg sync.WaitGroup
		for i, action := range actions {
			wg.Go(func() { errs[i] = action() })
		}
		go func() {
			wg.Wait()
			close(done)
		}()
		took = g.scanUntil(ctx, done, func(err error) { r.fail(err.Error()) })
		return errors.Join(errs...)
	})
	if err != nil {
		return err
	}
	r.set("peak memory with "+name+", MiB", "%.0f", peak)
	r.set("check-in p99 beside "+name+", ms", "%d (of %d)", p99(took).Milliseconds(), len(took))
	return nil
}

func p99(sorted []time.Duration) time.Duration { return sorted[len(sorted)*99/100] }

// gate is a card reader. The expected pupils arrive, and then leave in the same order.
type gate struct {
	api.Client
	expected []uint64
	rate     int // scans in a second

	mu      sync.Mutex
	scanned int
}

func (g *gate) scan(ctx context.Context) error {
	g.mu.Lock()
	n := g.scanned
	g.scanned++
	g.mu.Unlock()

	kind := []string{"in", "out"}[n/len(g.expected)%2]
	body := map[string]any{"type": kind, "user_id": g.expected[n%len(g.expected)]}
	r, err := g.Do(ctx, http.MethodPost, "/api/v1/checkins", api.NewKey(), body)
	if err != nil {
		return fmt.Errorf("check-in: %w", err)
	}
	isDuplicate := n >= 2*len(g.expected) && r.Status == http.StatusConflict // It is decided like any other scan.
	if r.Status/100 != 2 && !isDuplicate {
		return fmt.Errorf("check-in: %s", r)
	}
	return nil
}

// scanUntil scans cards at the gate's rate, without waiting for responses. It returns the sorted latencies, each from
// the time at which its scan was due.
func (g *gate) scanUntil(ctx context.Context, done <-chan struct{}, fail func(error)) (took []time.Duration) {
	var wg sync.WaitGroup
	for due := time.Now(); ; {
		began := due
		wg.Go(func() {
			if err := g.scan(ctx); err != nil {
				fail(err)
			}
			g.mu.Lock()
			defer g.mu.Unlock()
			took = append(took, time.Since(began))
		})

		due = due.Add(time.Second / time.Duration(g.rate))
		select {
		case <-time.After(time.Until(due)):
		case <-done:
			wg.Wait()
			slices.Sort(took)
			return took
		}
	}
}

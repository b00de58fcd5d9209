package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	repeats  = 11
	semester = 22 * 7 // days, 110 of them with school
)

// refreshes measures the processor time of one request for a part, after a check-in that it has to show.
func (s *site) refreshes(ctx context.Context) error {
	for _, part := range []struct {
		name, path string
		viewer     api.Client
	}{
		{"overview", "/dashboard/board", s.Admin}, {"front desk", "/desk/board", s.Admin},
		{"class page", "/groups/1/board", s.teachers[0]}, {"a teacher's Doubtful", "/doubts/list", s.teachers[0]},
	} {
		var all []time.Duration
		for range repeats {
			used, err := s.costAfterCard(ctx, part.viewer, part.path)
			if err != nil {
				return err
			}
			all = append(all, used)
		}
		s.report("CPU ms: "+part.name, harness.Millis(harness.Median(all)))
	}
	return nil
}

// costAfterCard returns the processor time of a request that follows a check-in.
func (s *site) costAfterCard(ctx context.Context, viewer api.Client, path string) (time.Duration, error) {
	_, index, err := s.card(ctx)
	if err != nil {
		return 0, err
	}

	// This read makes the node write its state, which belongs to the check-in.
	if _, err := get(ctx, s.Admin, fmt.Sprint("/api/v1/settings?min_index=", index)); err != nil {
		return 0, err
	}
	return s.cost(ctx, viewer, path)
}

func (s *site) cost(ctx context.Context, viewer api.Client, path string) (time.Duration, error) {
	return s.cpu(func() error {
		_, err := get(ctx, viewer, path)
		return err
	})
}

// recaps measures the semester, also while each class has five days off of its own.
func (s *site) recaps(ctx context.Context) error {
	days := fmt.Sprintf("from=%s&to=%s", s.Today-semester, s.Today-1)
	measure := func(suffix string) error {
		class, errClass := s.cost(ctx, s.Admin, "/api/v1/recap?group_id=1&"+days)
		school, err := s.cpu(func() error { return s.recapJob(ctx, days+"&view=totals") })
		s.report("CPU ms: semester of a class"+suffix, harness.Millis(class))
		s.report("CPU ms: semester of the school"+suffix, harness.Millis(school))
		return errors.Join(errClass, err)
	}
	if err := errors.Join(measure(""), s.besideRecaps(ctx, days)); err != nil {
		return err
	}
	var ids []json.Number
	for i := range 5 * s.Classes() {
		var created struct{ ID json.Number }
		day := s.Today - 1 - attendance.Day(i*31%semester)
		body := map[string]any{"name": "Trip", "kind": "off", "first": day.String(), "groups": []int{1 + i%s.Classes()}}
		if err := s.write(ctx, http.MethodPost, "/api/v1/special-days", body, &created); err != nil {
			return err
		}
		ids = append(ids, created.ID)
	}
	if err := measure(", with special days"); err != nil {
		return err
	}
	for _, id := range ids {
		if err := s.write(ctx, http.MethodDelete, "/api/v1/special-days/"+string(id), nil, nil); err != nil {
			return err
		}
	}
	return nil
}

// write sends a request of the administrator. It retries for a while, because a large school reaches the rate limit.
func (s *site) write(ctx context.Context, method, path string, body, out any) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	key := api.NewKey()
	return api.Await(ctx, func() error { return s.Admin.Call(ctx, method, path, key, body, out) })
}

func (s *site) recapJob(ctx context.Context, query string) error {
	var job api.Job
	if err := s.Admin.Call(ctx, http.MethodPost, "/api/v1/reports/recap?"+query, "", nil, &job); err != nil {
		return err
	}
	return s.Admin.AwaitJob(ctx, job, nil, func(int, int) {})
}

// besideRecaps measures check-ins without and with a recap of the school that starts again and again.
func (s *site) besideRecaps(ctx context.Context, days string) error {
	const rate, seconds = 25, 2
	for _, withJobs := range []bool{false, true} {
		var wg sync.WaitGroup
		var errJob error
		end := time.Now().Add(seconds * time.Second)
		wg.Go(func() {
			for withJobs && errJob == nil && time.Now().Before(end) {
				errJob = s.recapJob(ctx, days+"&view=totals")
			}
		})
		took, err := harness.OpenLoop(rate, rate*seconds, func(int) error {
			_, _, err := s.card(ctx)
			return err
		})
		wg.Wait()
		if err := errors.Join(err, errJob); err != nil {
			return err
		}
		row := map[bool]string{false: "slowest of 50 check-ins, ms", true: "  beside that recap"}[withJobs]
		s.report(row, harness.Millis(took[len(took)-1]))
	}
	return nil
}

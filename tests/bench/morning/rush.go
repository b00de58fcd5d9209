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

// rate returns the check-ins in a second: the whole school would come within five minutes.
func (s *site) rate() int { return max(s.options.pupils/300, 1) }

// rush measures check-ins and one note a second: with no page open, with the class pages, and with the overview and the
// front desk, too. It begins with new processes: they lack the memory of the restore, and in their first minute they do
// not scrub their state.
func (s *site) rush(ctx context.Context) error {
	if err := s.Reopen(ctx); err != nil {
		return err
	}
	classPages := func() (all []*page) {
		for i, teacher := range s.teachers {
			all = append(all, &page{client: teacher, path: fmt.Sprintf("/groups/%d/board", i+1), group: uint64(i + 1)})
		}
		return all
	}
	desks := []*page{{client: s.Admin, path: "/dashboard/board"}, {client: s.Admin, path: "/desk/board"}}
	if err := errors.Join(
		s.rushWith(ctx, "no page", nil), s.rushWith(ctx, "class pages", classPages()),
		s.rushWith(ctx, "class pages, overview, desk", append(classPages(), desks...)),
	); err != nil {
		return err
	}
	own, all, err := s.Nodes[0].Proc().Memory()
	s.report("memory of a node, MiB", own)
	s.report("  with mapped files", all)
	return err
}

// arrival is a card that was held to a gate.
type arrival struct {
	at           time.Time
	pupil, index uint64
}

func (s *site) rushWith(ctx context.Context, name string, pages []*page) (err error) {
	open, closePages := context.WithCancel(ctx)
	errs := make(chan error, len(pages))
	defer func() {
		closePages()
		for range pages {
			err = errors.Join(err, <-errs)
		}
	}()
	for _, p := range pages {
		go func() { errs <- p.run(open) }()
		time.Sleep(pulseEvery / time.Duration(len(pages))) // teachers do not open their pages at one moment
	}

	seconds := int(s.phase / time.Second)
	arrivals := make([]arrival, seconds*s.rate())
	used, err := s.cpu(func() error {
		var wg sync.WaitGroup
		var errNotes error
		wg.Go(func() { _, errNotes = harness.OpenLoop(1, seconds, func(int) error { return s.note(ctx) }) })
		_, err := harness.OpenLoop(s.rate(), len(arrivals), func(i int) (err error) {
			arrivals[i].at = time.Now()
			arrivals[i].pupil, arrivals[i].index, err = s.card(ctx)
			return err
		})
		wg.Wait()
		return errors.Join(err, errNotes)
	})
	if s.report("cores: "+name, used.Seconds()/s.phase.Seconds()); err != nil || len(pages) == 0 {
		return err
	}
	return s.reportDelays(ctx, arrivals, pages)
}

// note enters that a pupil is sick today.
func (s *site) note(ctx context.Context) error {
	pupil, _, err := s.nextPupil()
	if err != nil {
		return err
	}
	body := map[string]any{"user_id": pupil, "first": s.Today.String(), "code": "sick"}
	return s.Admin.Call(ctx, http.MethodPost, "/api/v1/notes", api.NewKey(), body, nil)
}

// reportDelays reports the time from a card to the page of its class.
func (s *site) reportDelays(ctx context.Context, arrivals []arrival, pages []*page) error {
	ctx, cancel := context.WithTimeout(ctx, 3*pollEvery)
	defer cancel()
	var delays []time.Duration
	for _, a := range arrivals {
		class := largeschool.ClassOf(a.pupil)
		if class > uint64(len(s.teachers)) {
			continue
		}
		var shown time.Time
		if err := api.Await(ctx, func() (err error) {
			shown, err = pages[class-1].shownAt(a.index)
			return err
		}); err != nil {
			return err
		}
		delays = append(delays, shown.Sub(a.at))
	}
	if len(delays) > 0 && len(pages) > len(s.teachers) {
		slices.Sort(delays)
		s.report("card to the teacher's page, ms", harness.Millis(harness.Median(delays)))
		s.report("  p99", harness.Millis(delays[len(delays)*99/100]))
	}
	return nil
}

package main

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// lessonRush measures the latency of check-ins while the teachers save one lesson a second, each with three missing
// pupils.
func (s *site) lessonRush(ctx context.Context) error {
	seconds := int(s.phase / time.Second)
	var wg sync.WaitGroup
	var saves []time.Duration
	var errSaves error
	first := s.saved
	s.saved += seconds
	wg.Go(func() {
		saves, errSaves = harness.OpenLoop(1, seconds, func(i int) error { return s.saveLesson(ctx, first+i) })
	})
	checkIns, err := harness.OpenLoop(s.rate(), seconds*s.rate(), func(int) error {
		_, _, err := s.card(ctx)
		return err
	})
	wg.Wait()

	s.report("save of a lesson, ms", harness.Millis(harness.Median(saves)))
	s.report("check-in beside lessons, ms", harness.Millis(harness.Median(checkIns)))
	s.report("  p99 beside lessons", harness.Millis(checkIns[len(checkIns)*99/100]))
	return errors.Join(err, errSaves)
}

// saveLesson saves lesson n of today. Each lasts a minute, early in the morning, so that it has begun.
func (s *site) saveLesson(ctx context.Context, n int) error {
	i, from := n%len(s.teachers), attendance.Minute(n/len(s.teachers))
	pupils := s.Members(uint64(i+1), s.Today)
	body := map[string]any{
		"group_id": i + 1, "date": s.Today.String(), "from": from.String(), "until": (from + 1).String(),
		"subject": "Matematika", "missing": pupils[:3], "present": pupils[3:],
	}
	return s.teachers[i].Call(ctx, http.MethodPost, "/api/v1/lessons", api.NewKey(), body, nil)
}

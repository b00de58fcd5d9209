package main

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// lessonsOf returns four lessons for each class, in which the sick and the absent pupils are missing. Each stores
// its misses, as a lesson does whose teacher has changed a row.
func (s *school) lessonsOf(day attendance.Day) (all []attendance.Body) {
	for class := uint64(1); class <= uint64(s.classes()); class++ {
		l := attendance.Lesson{Title: "Matematika", Topic: "Persamaan linear", State: attendance.LessonHeld}
		l.HasPeriods = true
		l.Present = slices.DeleteFunc(s.members(class, day), func(id uint64) bool {
			return isSick(id, day) || isAbsent(id, day)
		})
		l.Missing = attendance.Minus(s.members(class, day), l.Present)

		for from := attendance.Minute(7 * 60); from < 13*60; from += 90 {
			teacher := s.teacherID(int(class))
			l.Slot = attendance.Slot{GroupID: class, TeacherID: teacher, Day: day, From: from, Until: from + 90}
			l.First, l.Last = l.Last+1, l.Last+1
			look := attendance.Look{Session: attendance.DatedSession{Day: day, Number: 1}, At: s.zone.At(day, from+15)}
			l.Observations.Added = nil
			for _, id := range l.Missing {
				l.Observations.Added = append(l.Observations.Added, look.Observation(id, class, attendance.Absent))
			}
			all = append(all, attendance.PutFact{Content: l})
		}
	}
	return all
}

// setBells switches lessons on.
func (s *site) setBells(ctx context.Context) error {
	period := map[string]any{"number": 1, "from": "07:00", "until": "07:45"}
	bells := map[string]any{"week": slices.Repeat([]any{[]any{period}}, 7)}
	return s.write(ctx, http.MethodPut, "/api/v1/bells", bells, nil)
}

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
	pupils := s.members(uint64(i+1), s.today)
	body := map[string]any{
		"group_id": i + 1, "date": s.today.String(), "from": from.String(), "until": (from + 1).String(),
		"subject": "Matematika", "missing": pupils[:3], "present": pupils[3:],
	}
	return s.teachers[i].Call(ctx, http.MethodPost, "/api/v1/lessons", api.NewKey(), body, nil)
}

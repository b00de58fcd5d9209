package demo

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/node/sample"
)

// simulatedSchool decides the check-ins of crowds as a cluster does, in the virtual time of synctest.
type simulatedSchool struct {
	records    []api.Attendance
	accepted   map[passage]time.Time
	duplicates int
	longestGap time.Duration
}

// runMorning runs the morning of a demo that has just started, and so has an empty ledger.
func (s *simulatedSchool) runMorning(length time.Duration) {
	var people []uint64
	for id := range uint64(1000) {
		people = append(people, id+2)
	}
	l := newLedger()
	l.note(s.records)
	c := newCrowd(people, l)

	for began := time.Now(); time.Since(began) < length; {
		user, kind := c.Next()
		if p := (passage{user, kind}); time.Since(s.accepted[p]) < 5*time.Minute {
			s.duplicates++
		} else {
			s.accepted[p] = time.Now()
			s.records = append(s.records, api.Attendance{UserID: user, Type: kind, Timestamp: time.Now()})
		}
		pause := c.Pause()
		s.longestGap = max(s.longestGap, pause)
		time.Sleep(pause) // This advances the virtual time of synctest, and takes no real time.
	}
}

// wantSteady checks that check-ins never pause, and that only second presses are duplicates.
func (s *simulatedSchool) wantSteady(t *testing.T) {
	t.Helper()
	want := len(s.records) / twiceEvery
	if s.duplicates > want || s.duplicates < want*9/10 || s.longestGap > time.Second {
		t.Errorf("%d duplicates, want about %d; the longest pause is %s", s.duplicates, want, s.longestGap)
	}
}

func TestCrowdLeavesOnlyAfterSchoolHasBegun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := simulatedSchool{accepted: make(map[passage]time.Time)}
		began := time.Now()
		s.runMorning(morningLength)
		s.wantSteady(t)

		arrived, left := make(map[uint64]bool), make(map[uint64]bool)
		for _, r := range s.records {
			after := r.Timestamp.Sub(began)
			if r.Type == "in" {
				arrived[r.UserID] = true
				continue
			}
			left[r.UserID] = true
			if after < sample.MaxTimeToStart || !arrived[r.UserID] {
				t.Fatalf("person %d leaves after %s; has arrived: %t", r.UserID, after, arrived[r.UserID])
			}
		}
		if len(arrived) != 980 || len(left) != 245 {
			t.Errorf("%d people arrive and %d leave, want 980 and 245", len(arrived), len(left))
		}
	})
}

func TestMorningAfterARestartRepeatsNoCheckIn(t *testing.T) {
	for _, rehearsal := range []time.Duration{time.Minute, 10 * time.Minute, 20 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			s := simulatedSchool{accepted: make(map[passage]time.Time)}
			s.runMorning(rehearsal)
			s.runMorning(10 * time.Minute)
			s.wantSteady(t)
		})
	}
}

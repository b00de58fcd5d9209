package demo

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestCrowdArrivesThenLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var people []uint64
		for i := range uint64(1000) {
			people = append(people, i+2)
		}
		c := newCrowd(people, newLedger())
		type press struct {
			user uint64
			kind string
		}
		began, last := time.Now(), map[press]time.Time{}
		count := map[string]int{} // by type, and by minute of the first wave
		const (
			arriving, arrivingTwice = 980, 29 // in the first wave
			moving, movingTwice     = 735, 22 // in each later wave
			first, later            = arriving + arrivingTwice, moving + movingTwice
		)
		for range first + 3*later {
			user, kind := c.Next()
			p, now := press{user, kind}, time.Now()
			if before, known := last[p]; known && now.Sub(before) <= 5*time.Minute {
				count["duplicate"]++
			}
			last[p] = now
			count[kind]++
			if minute := now.Sub(began).Truncate(time.Minute); minute < waveLength {
				count[minute.String()]++
			}
			time.Sleep(c.Pause()) // takes no real time in synctest
		}
		if took := time.Since(began); took.Round(time.Minute) != 4*waveLength {
			t.Errorf("four waves took %s", took)
		}
		if count["in"] != first+later || count["out"] != 2*later || len(last) != arriving+moving ||
			count["duplicate"] != arrivingTwice+3*movingTwice {
			t.Errorf("%d people, %v", len(last)/2, count)
		}
		if middle := count["1m0s"]; middle < count["0s"]*4/3 || middle < count["2m0s"]*4/3 {
			t.Errorf("no bell curve: %v", count)
		}
	})
}

package demo

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hadir-school/hadir/node/sample"
)

const (
	// roundLength is the time in which each person has one turn to check in. It exceeds restTime (5.5 minutes), within
	// which a second check-in could be a duplicate. It also leaves about a fifth of the people free at any time, for
	// the check-ins that the presenter sends from a demo page.
	roundLength = 7 * time.Minute

	absentEvery = 50 // one person in 50 stays at home
	twiceEvery  = 33 // one person in 33 presses a second time, which is a duplicate
	leavesEvery = 4  // one person in 4 leaves and returns, once school has begun
)

// crowd simulates the people of a school. They check in one after another at a steady pace, in rounds. A demonstration
// needs check-ins at every moment, so people who are already at school check in again in later rounds.
//
// Each run of the simulation, called a morning, has a new crowd. The ledger outlasts it, and records recent check-ins.
// The crowd skips a person who is not free: who has just checked in, or whom a demo page has reserved.
type crowd struct {
	ledger    *ledger
	people    []uint64  // in the order of their turns
	leaveFrom time.Time // when school has certainly begun

	turn       int     // number of turns so far, including the skipped ones
	latest     passage // the person and direction of the latest check-in
	isRepeated bool    // the next check-in repeats the latest one
}

// newCrowd returns the crowd of a morning whose hours have just been set. The people who have arrived most recently
// come last, so a morning that follows another one starts without a pause.
func newCrowd(people []uint64, l *ledger) *crowd {
	people = slices.Clone(people)
	shuffle := rand.New(rand.NewPCG(1, 1)) // the same people stay at home each time
	shuffle.Shuffle(len(people), func(i, j int) { people[i], people[j] = people[j], people[i] })
	people = people[len(people)/absentEvery:]

	slices.SortStableFunc(people, func(a, b uint64) int {
		return l.usedAt(passage{a, "in"}).Compare(l.usedAt(passage{b, "in"}))
	})
	return &crowd{ledger: l, people: people, leaveFrom: time.Now().Add(sample.MaxTimeToStart)}
}

// passageAt returns the person and the direction of a turn, if the turn is taken at the given time.
func (c *crowd) passageAt(turn int, at time.Time) passage {
	i := turn % len(c.people)
	in, out := passage{c.people[i], "in"}, passage{c.people[i], "out"}
	// Every fourth person checks out if the latest check-in was an arrival, and so alternates between in and out.
	mayLeave := i%leavesEvery == 0 && !at.Before(c.leaveFrom)
	if mayLeave && c.ledger.usedAt(in).After(c.ledger.usedAt(out)) {
		return out
	}
	return in
}

// Next returns the next check-in. It returns a person who is not free only if no person is free.
func (c *crowd) Next() (user uint64, kind string) {
	if c.isRepeated {
		c.isRepeated = false
		return c.latest.user, c.latest.kind
	}

	for range c.people {
		c.latest = c.passageAt(c.turn, time.Now())
		c.turn++
		if c.ledger.use(c.latest) {
			c.isRepeated = c.turn%twiceEvery == 0
			break
		}
	}
	return c.latest.user, c.latest.kind
}

// Pause returns the time until the next check-in. It includes the turns that will be skipped, so that the crowd does
// not use up the people who are free for a page.
func (c *crowd) Pause() time.Duration {
	pace := roundLength / time.Duration(len(c.people))
	if c.isRepeated {
		return pace
	}

	pause := pace
	for ahead := range c.people {
		at := time.Now().Add(pause)
		if c.ledger.isFreeAt(c.passageAt(c.turn+ahead, at), at) {
			break
		}
		pause += pace
	}
	return pause
}

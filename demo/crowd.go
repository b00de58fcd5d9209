package demo

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

const (
	waveLength = 3 * time.Minute
	waveSpread = time.Minute // standard deviation of the times
	// One person of so many stays at home, or presses twice.
	absentEvery, twiceEvery = 50, 33
	secondPress             = 1500 * time.Millisecond
)

// tap is a check-in of a wave.
type tap struct {
	at   time.Duration // from the beginning of the wave
	user uint64
}

// crowd simulates the people of a school. They all arrive, then they all leave, and so on, most of them in the middle
// of a wave. Only second presses are duplicates.
type crowd struct {
	taps []tap
	turn int // number of check-ins so far
}

func newCrowd(people []uint64) *crowd {
	people = slices.Clone(people)
	shuffle := rand.New(rand.NewPCG(1, 1)) // the same order each time
	shuffle.Shuffle(len(people), func(i, j int) { people[i], people[j] = people[j], people[i] })
	people = people[len(people)/absentEvery:]
	c := &crowd{}
	within := math.Erf(float64(waveLength) / 2 / float64(waveSpread) / math.Sqrt2) // share of the bell curve in a wave
	for i, user := range people {
		share := (float64(i) + 0.5) / float64(len(people))
		at := waveLength/2 + time.Duration(float64(waveSpread)*math.Sqrt2*math.Erfinv((2*share-1)*within))
		c.taps = append(c.taps, tap{at: at, user: user})
		if i%twiceEvery == twiceEvery-1 {
			c.taps = append(c.taps, tap{at: at + secondPress, user: user})
		}
	}
	slices.SortStableFunc(c.taps, func(a, b tap) int { return cmp.Compare(a.at, b.at) })
	return c
}

// Next returns the next check-in.
func (c *crowd) Next() (user uint64, kind string) {
	wave, i := c.turn/len(c.taps), c.turn%len(c.taps)
	c.turn++
	return c.taps[i].user, []string{"in", "out"}[wave%2]
}

// upcoming returns the people of the next check-ins, for the length of one wave.
func (c *crowd) upcoming() (users []uint64) {
	for i := range c.taps {
		users = append(users, c.taps[(c.turn+i)%len(c.taps)].user)
	}
	return users
}

// Pause returns the time until the next check-in.
func (c *crowd) Pause() time.Duration {
	i := c.turn % len(c.taps)
	if i == 0 {
		return c.taps[0].at
	}
	return c.taps[i].at - c.taps[i-1].at
}

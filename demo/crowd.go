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
	// One person in staysEvery stays at school after the first wave, so a page always finds pupils to check in or out.
	staysEvery = 4
)

// tap is a check-in of a wave.
type tap struct {
	at    time.Duration // from the beginning of the wave
	user  uint64
	stays bool // the person takes part only in the first wave
}

func (t tap) isIn(wave int) bool { return wave == 0 || !t.stays }

// crowd simulates the people of a school. They all arrive, then most leave, and so on. A wave is busiest in its
// middle. Only second presses are duplicates. People whom a page has reserved miss their turn.
type crowd struct {
	ledger *ledger
	taps   []tap
	turn   int       // number of taps so far, including the skipped ones
	last   time.Time // of the latest check-in
}

func newCrowd(people []uint64, l *ledger) *crowd {
	people = slices.Clone(people)
	shuffle := rand.New(rand.NewPCG(1, 1)) // the same order each time
	shuffle.Shuffle(len(people), func(i, j int) { people[i], people[j] = people[j], people[i] })
	people = people[len(people)/absentEvery:]
	c := &crowd{ledger: l}
	within := math.Erf(float64(waveLength) / 2 / float64(waveSpread) / math.Sqrt2) // share of the bell curve in a wave
	for i, user := range people {
		share := (float64(i) + 0.5) / float64(len(people))
		at := waveLength/2 + time.Duration(float64(waveSpread)*math.Sqrt2*math.Erfinv((2*share-1)*within))
		stays := i%staysEvery == staysEvery-1
		c.taps = append(c.taps, tap{at: at, user: user, stays: stays})
		if i%twiceEvery == twiceEvery-1 {
			c.taps = append(c.taps, tap{at: at + secondPress, user: user, stays: stays})
		}
	}
	slices.SortStableFunc(c.taps, func(a, b tap) int { return cmp.Compare(a.at, b.at) })
	return c
}

// Next returns the next check-in. It returns a reserved person only if the whole crowd is reserved.
func (c *crowd) Next() (user uint64, kind string) {
	c.last = time.Now()
	for range c.taps {
		wave, i := c.turn/len(c.taps), c.turn%len(c.taps)
		c.turn++
		user, kind = c.taps[i].user, []string{"in", "out"}[wave%2]
		if c.taps[i].isIn(wave) && c.ledger.use(passage{user, kind}) {
			break
		}
	}
	return user, kind
}

// upcoming returns the people of the next check-ins, for the length of one wave.
func (c *crowd) upcoming() (users []uint64) {
	for i := range c.taps {
		users = append(users, c.taps[(c.turn+i)%len(c.taps)].user)
	}
	return users
}

// Pause returns the time until the next check-in. It includes the skipped turns, because shorter waves would bring
// people back within the duplicate window.
func (c *crowd) Pause() (pause time.Duration) {
	for ahead := range c.taps {
		wave, i := (c.turn+ahead)/len(c.taps), (c.turn+ahead)%len(c.taps)
		pause += c.taps[i].at
		if i > 0 {
			pause -= c.taps[i-1].at
		}
		if c.taps[i].isIn(wave) && !c.ledger.isReserved(c.taps[i].user) {
			break
		}
	}
	return pause
}

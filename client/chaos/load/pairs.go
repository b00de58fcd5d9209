package load

import "sync"

// Pairs chooses the pair for each check-in: a person, and the type "in" or "out". Seven of ten pairs are new, so that
// most check-ins are accepted. Two of ten repeat the newest pair, so that duplicates race each other on different
// nodes. One of ten repeats an older pair. Pairs may be used concurrently.
type Pairs struct {
	mu           sync.Mutex
	people       []uint64
	loads        int // Next uses people[:loads], and Fresh uses the rest
	turn         int // number of calls to Next
	fresh        int // number of new pairs that Next has returned
	reservedTurn int // number of calls to Fresh
}

// maxReserved bounds how many people are reserved for Fresh.
const maxReserved = 40

// NewPairs returns the pairs of people, given by id. The last people, at most half of them, are reserved for Fresh.
func NewPairs(people []uint64) *Pairs {
	return &Pairs{people: people, loads: len(people) - min(maxReserved, len(people)/2)}
}

// AllPairs returns the pairs of people, and reserves none for Fresh.
func AllPairs(people []uint64) *Pairs { return &Pairs{people: people, loads: len(people)} }

// Next returns the next pair for a load.
func (p *Pairs) Next() (user uint64, kind string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.turn++
	i := p.fresh
	switch {
	// Repeat an older pair on turn 9 of every ten, and always once the new pairs have run out.
	case p.fresh >= 2*p.loads, p.turn%10 == 9 && p.fresh > 0:
		i = p.turn * 7919 % p.fresh // The prime scatters the choice over the used pairs.
	// Repeat the newest pair on turns 3 and 8 of every ten.
	case p.turn%5 == 3 && p.fresh > 0:
		i = p.fresh - 1
	default:
		p.fresh++
	}
	return p.pair(i)
}

// Fresh returns a pair that has never been used. It may be called twice for each reserved person.
func (p *Pairs) Fresh() (user uint64, kind string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.reservedTurn++
	return p.pair(2*p.loads + p.reservedTurn - 1)
}

// pair returns pair number i. Pairs 0 and 1 are the first person's "in" and "out", and so on.
func (p *Pairs) pair(i int) (uint64, string) {
	kind := "in"
	if i%2 == 1 {
		kind = "out"
	}
	return p.people[i/2], kind
}

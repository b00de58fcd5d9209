package machines

import (
	"context"
	"errors"
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// A wall-mounted attendance machine identifies itself only by its serial number. This file checks that number, and
// keeps an attacker from guessing it. The request must also come from the confirmed address; see address.go.

var errUnknown = problem.Forbidden(problem.RuleDeviceScope,
	"This machine or its address is unknown. An administrator adds or confirms it under Devices.")

// Admit authenticates a machine by its serial number and its address, and records its request. Guessing serial numbers
// is rate limited. A machine at an unconfirmed address gets the same error as an unknown one.
func (m *Machines) Admit(ctx context.Context, serial string, from netip.Addr) (*access.Caller, error) {
	var machine Machine
	c, err := m.Machine(ctx, serial)
	if err == nil {
		machine, err = findCaller(ctx, c)
	}
	if err != nil && !errors.Is(err, access.ErrNoSignIn) {
		return nil, err
	}

	now := m.Clock.Now()
	contact := Contact{Serial: serial, Address: from, At: attendance.MillisOf(now)}
	isKnown := err == nil
	if isKnown && machine.Address.Contains(from) { // Other clients at this address cannot lock the machine out.
		m.known.add(contact)
		return c, nil
	}

	// The rate limit also applies to a correct serial number, or else the response would reveal a correct guess.
	isFirstCall := isKnown && machine.awaitsFirstCall(contact.At) && from.IsValid()
	if wait := m.guesses.take(now, from, serial, isFirstCall); wait > 0 {
		p := problem.New(problem.CodeRateLimited, "This address has sent too many unknown serial numbers.")
		p.Retry = wait
		return nil, p
	}
	if !isKnown {
		m.unknown.add(contact)
		return nil, errUnknown
	}

	if isFirstCall {
		if machine.Address, err = m.bindFirst(ctx, machine.ID, from); err != nil {
			return nil, err
		}
	}
	if !machine.Address.Contains(from) {
		m.noteRefusal(ctx, machine, from, contact.At)
		return nil, errUnknown
	}
	m.known.add(contact)
	return c, nil
}

// Limits of guesses at one node.
const (
	maxGuesses    = 20 // per network; a school may connect that many machines before it adds them
	guessLifetime = 10 * time.Minute
	maxGuessers   = 10_000 // networks
)

// guesses records the unknown serial numbers that each network has sent, and when they expire.
type guesses struct {
	mu        sync.Mutex
	byNetwork map[netip.Prefix]map[string]time.Time
}

// take returns how long the network of from must wait before it may try a serial number, or 0. It counts each wrong
// serial number once, however often a machine repeats it.
func (g *guesses) take(now time.Time, from netip.Addr, serial string, isRight bool) (wait time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	network := netip.PrefixFrom(from, min(from.BitLen(), 64)).Masked() // a household has 2^64 IPv6 addresses
	tried := g.byNetwork[network]
	maps.DeleteFunc(tried, func(_ string, expires time.Time) bool { return !expires.After(now) })
	_, isRepeated := tried[serial]

	switch {
	case !isRepeated && len(tried) >= maxGuesses: // The network must wait until its oldest guess expires.
		wait = guessLifetime
		for _, expires := range tried {
			wait = min(wait, expires.Sub(now))
		}
		return wait
	case isRight || isRepeated:
		return 0
	case tried == nil:
		// If too many networks are guessing, forget them all to bound the memory.
		if g.byNetwork == nil || len(g.byNetwork) >= maxGuessers {
			g.byNetwork = make(map[netip.Prefix]map[string]time.Time)
		}
		tried = make(map[string]time.Time)
		g.byNetwork[network] = tried
	}
	tried[serial] = now.Add(guessLifetime)
	return 0
}

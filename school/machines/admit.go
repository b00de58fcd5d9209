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
// keeps an attacker from guessing it. An administrator may also bind a machine to a network, such as 192.168.1.0/24.

var errUnknown = problem.Forbidden(problem.RuleDeviceScope,
	"This machine is unknown. An administrator adds it under Machines.")

// Admit authenticates a machine by its serial number, and records the time and address of its request. The serial
// number is the only credential, so guessing is rate limited. A machine outside the network to which it is bound gets
// the same error as an unknown one.
func (m *Machines) Admit(ctx context.Context, serial string, from netip.Addr) (*access.Caller, error) {
	var machine Machine
	c, err := m.Machine(ctx, serial)
	if err == nil {
		machine, err = findCaller(ctx, c)
	}
	if err != nil && !errors.Is(err, access.ErrNoSession) {
		return nil, err
	}

	now := m.Clock.Now()
	contact := Contact{Serial: serial, Address: from, At: attendance.MillisOf(now)}
	inBoundNetwork := machine.Address.Contains(from)
	// The serial number must be known, and the machine must be in its bound network or be bound to none.
	isValid := err == nil && (inBoundNetwork || !machine.Address.IsValid())

	// The rate limit also applies to a correct serial number, or else the response would reveal a correct guess. A
	// machine in its bound network, or at its last address, is exempt, so that other clients cannot lock it out.
	if !isValid || !inBoundNetwork && m.known.get(serial).Address != from {
		if wait := m.guesses.take(now, from, serial, isValid); wait > 0 {
			p := problem.New(problem.CodeRateLimited, "This address has sent too many unknown serial numbers.")
			p.Retry = wait
			return nil, p
		}
	}
	switch {
	case isValid:
		m.known.add(contact)
		return c, nil
	case err == nil: // The serial number is known, but comes from outside the bound network.
		m.known.add(Contact{Serial: serial, Stranger: Finding{At: contact.At, Text: from.String()}})
	default:
		m.unknown.add(contact)
	}
	return nil, errUnknown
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

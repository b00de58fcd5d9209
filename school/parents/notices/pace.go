package notices

import (
	"encoding/binary"
	"errors"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/store"
)

// This file decides when the next message may be sent. WhatsApp blocks accounts that send too fast, and a failing
// gateway needs time to recover. A response is "unclear" if it does not show whether the message was sent, as after a
// timeout. A notice is the stored state of one message, and a retraction is a message that corrects an earlier one.

const (
	maxBackoff = 30 * time.Second
	// maxRetractionPause bounds the pause before a retraction, which must be sent within a minute. A message at
	// 08:20:14 delays the retraction of 08:20:00 until 08:20:44 at most.
	maxRetractionPause = 30 * time.Second
	// worksFor is how long the gateway is assumed to work after it has accepted a message.
	worksFor = 10 * time.Minute
	// unsureRest is the pause before a notice is retried after an unclear response, while the gateway works for other
	// numbers.
	unsureRest = 10 * time.Second
)

// backoff returns the pause after so many failures: 1 s, 2 s, 4 s and so on, up to maxBackoff.
func backoff(failures int) time.Duration {
	return min(time.Second<<min(max(failures-1, 0), 10), maxBackoff)
}

// MeanPause returns the average time between two messages.
func (s Settings) MeanPause() time.Duration { return s.Pause + s.Pause/4 }

// varied returns the pause plus a random part of up to half of it.
func (s *Sender) varied(pause time.Duration) time.Duration {
	var random uint64
	if err := binary.Read(s.cfg.Rand, binary.BigEndian, &random); err != nil {
		s.cfg.Log.Warn("cannot read random bytes, pausing for the least time", "error", err)
		return pause
	}
	return pause + time.Duration(random%uint64(pause/2+1))
}

// pace tracks the leader's attempts: whether the gateway works, and when the next attempt may begin.
type pace struct {
	failures int                    // attempts in a row that have failed because of the gateway
	unclear  attendance.PhoneNumber // the recipient of the last attempt, if its response was lost or unclear
	takenAt  time.Time              // time of the last success

	// These are the earliest times for the next ordinary message, the next retraction, and the next passage (a message
	// about an arrival or a departure).
	notBefore, retractionNotBefore, passageNotBefore time.Time
}

// note records the result of an attempt in the count of the gateway's failures; failure is nil for a success.
//
// A single unclear response may be caused by the phone number rather than the gateway. It counts as a gateway failure
// only if the gateway is already failing, or if it is the message's first unclear response and the previous attempt, to
// another number, was also unclear.
func (p *pace) note(n store.Notice, failure *gateway.Error, now time.Time) {
	before := p.unclear
	p.unclear = ""

	switch {
	case failure == nil:
		p.failures, p.takenAt = 0, now
	case errors.Is(failure, gateway.ErrRefused), failure.Fault.IsAccepted(): // The gateway itself works.
		p.failures = 0
	case errors.Is(failure, gateway.ErrUnknown):
		p.unclear = n.Phone
		if p.failures > 0 || (n.Unsure == 0 && before != "" && before != n.Phone) {
			p.failures++
		}
	default:
		p.failures++
	}
}

// works reports whether the gateway has lately taken a message, and has not failed since.
func (p *pace) works(now time.Time) bool { return p.failures == 0 && now.Sub(p.takenAt) < worksFor }

// blame returns the failure of an attempt. It turns the last permitted unclear response (see maxUnsure) into
// WrongNumber if the gateway works for other numbers. The message may still have arrived.
func (p *pace) blame(n store.Notice, failure *gateway.Error, now time.Time) *gateway.Error {
	if failure == nil || failure.Fault != gateway.Unclear || n.Unsure+1 < maxUnsure || !p.works(now) {
		return failure
	}
	blamed := *failure
	blamed.Fault = gateway.WrongNumber
	return &blamed
}

// pause sets the earliest time of the next attempt: after the school's pause, or later if the gateway needs that. The
// pause after an arrival or a departure delays only the next such message.
func (p *pace) pause(n store.Notice, chosen time.Duration, failure *gateway.Error, now time.Time) {
	var needed time.Duration
	if failure != nil {
		needed = p.pauseAfter(failure)
	}

	p.passageNotBefore = now.Add(max(needed, chosen))
	if isPassage(n) {
		chosen = 0
	}
	p.notBefore = now.Add(max(needed, chosen))
	p.retractionNotBefore = now.Add(max(needed, min(chosen, maxRetractionPause)))
}

// pauseAfter returns the pause that the gateway needs after a failure.
func (p *pace) pauseAfter(failure *gateway.Error) time.Duration {
	if failure.Fault == gateway.Restricted { // Further attempts can prolong the restriction.
		return max(maxBackoff, failure.RetryAfter)
	}
	if p.failures > 0 {
		return max(backoff(p.failures), failure.RetryAfter)
	}
	return failure.RetryAfter
}

// turnOf returns the earliest time of an attempt for a notice.
func (p *pace) turnOf(n store.Notice) time.Time {
	switch {
	case n.Retracts:
		return p.retractionNotBefore
	case isPassage(n):
		return p.passageNotBefore
	}
	return p.notBefore
}

// isRested reports whether a notice has waited long enough after its last failure.
//
// After unclear responses, the three attempts should span a restart of the gateway, so they are made at, for example,
// 08:00:30, 08:01:00 and 08:02:00. If the gateway works for other numbers, they are ten seconds apart, so that staff
// learn sooner that the number may be wrong.
func (p *pace) isRested(n store.Notice, now time.Time) bool {
	rest := backoff(int(n.Tries))
	switch {
	case n.Fault == "":
		return true
	case n.Unsure > 0 && p.works(now):
		rest = unsureRest
	case n.Unsure > 0:
		rest = time.Duration(min(n.Unsure, maxUnsure)) * maxBackoff
	}

	// The distance is absolute, because n.At is by the replicated clock, which may be ahead of this node's.
	return now.Sub(n.At.Time()).Abs() >= rest
}

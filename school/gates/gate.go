package gates

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/store"
)

// caughtUpAfter is how long a kiosk must show no backlog before its next request proves that it has none.
const caughtUpAfter attendance.Millis = 10_000

// scopes are the kinds of token that gates have. CheckInScope is a card reader that uses the API.
var scopes = []attendance.TokenScope{attendance.KioskScope, attendance.MachineScope, attendance.CheckInScope}

// Gate is a device with its contacts.
type Gate struct {
	attendance.Token
	Heard   attendance.Millis // its last request
	Resumed attendance.Millis // its first request after its last silence
	Backlog attendance.Millis // when it last sent a delayed check-in, or reported unsent ones
	Fresh   attendance.Millis // when it last sent a check-in without delay
	Runs    activity.Runs

	Traffic      // its check-ins; set by the caller from a [Usage]
	held    held // set only by the Watcher
}

// Read returns the gates that are not revoked, in the order of their ids.
func Read(tx *store.ReadTx, contacts activity.Heartbeats) (all []Gate, _ error) {
	for id := uint64(1); id < tx.Meta().NextToken; id++ { // Tokens are never deleted.
		token, err := tx.Token(id)
		if err != nil {
			return nil, err
		}
		if token.Revoked || !slices.Contains(scopes, token.Scope) {
			continue
		}
		all = append(all, Gate{
			Token: token, Heard: contacts.Heard[id], Resumed: contacts.Resumed[id], Backlog: contacts.Backlog[id],
			Fresh: contacts.Fresh[id], Runs: contacts.Runs[id],
		})
	}
	return all, nil
}

// IsCaughtUp reports whether a kiosk or a machine had delivered everything when it was last heard.
//
// If a gate shows a backlog or ends a silence at 08:02:00, a kiosk is caught up with its first request from 08:02:10
// on, and a machine with its first from 08:03:15 on.
func (g Gate) IsCaughtUp() bool {
	pause := caughtUpAfter
	if g.Scope == attendance.MachineScope {
		pause = activity.UploadPause
	}
	return g.Heard >= max(g.Backlog, g.Resumed)+pause
}

// WasDownAt reports whether the gate was out of service at a time, as far as is known at now.
func (g Gate) WasDownAt(t, now attendance.Millis) bool {
	return slices.ContainsFunc(g.downtime(now), func(down attendance.Span) bool { return down.Has(t) })
}

// downtime returns the intervals in which the gate was out of service, as far as is known at now.
func (g Gate) downtime(now attendance.Millis) (all []attendance.Span) {
	if g.Scope == attendance.CheckInScope { // It calls only when it has a check-in.
		return nil
	}
	for i, run := range g.Runs {
		var down attendance.Span
		if i+1 < len(g.Runs) {
			next := g.Runs[i+1]
			down = g.downBetween(attendance.Span{From: run.Until, Until: next.From}, next.Cause)
		} else {
			down = g.downSince(attendance.Span{From: run.Until, Until: now})
		}
		if down.Until-down.From > activity.MaxGap {
			all = append(all, down)
		}
	}
	return append(all, g.held.downtime()...)
}

// downSince returns the part of a lasting silence in which the gate may have been out of service. A machine has worked
// if a file with arrivals from that silence was imported.
func (g Gate) downSince(silence attendance.Span) attendance.Span {
	arrivals := g.arrivalsIn(silence)
	if g.Filed > silence.From && slices.ContainsFunc(arrivals, Scan.isDelayed) {
		return attendance.Span{}
	}
	return afterLast(arrivals, silence)
}

// downBetween returns the part of an ended silence in which the gate was out of service.
func (g Gate) downBetween(silence attendance.Span, cause activity.Cause) attendance.Span {
	arrivals, isMachine := g.arrivalsIn(silence), g.Scope == attendance.MachineScope
	if cause == activity.DeviceWasOff && isMachine {
		// A machine reports its start when it first reaches a node, and may have worked for a while by then.
		return longestPause(arrivals, silence)
	}
	if cause == activity.DeviceWasOff {
		// The kiosk's clock dates a scan, so the first scan after its start may seem to precede that start.
		beforeStart := attendance.Span{From: silence.From, Until: silence.Until - activity.MaxDelay}
		return afterLast(within(arrivals, beforeStart), silence)
	}

	// The gate has reported no start. A machine always would. Otherwise stored check-ins show that the gate has worked.
	if isMachine || cause == activity.NodeWasOff || slices.ContainsFunc(arrivals, Scan.isDelayed) {
		return attendance.Span{}
	}
	return afterLast(arrivals, silence)
}

// afterLast returns the part of s that follows the arrivals, which are ascending and lie within s.
func afterLast(arrivals []Scan, s attendance.Span) attendance.Span {
	if len(arrivals) > 0 {
		s.From = arrivals[len(arrivals)-1].At
	}
	return s
}

// longestPause returns the longest part of s without one of the arrivals, which are ascending and lie within s.
func longestPause(arrivals []Scan, s attendance.Span) attendance.Span {
	return slices.MaxFunc(pauses(arrivals, s), func(a, b attendance.Span) int {
		return cmp.Compare(a.Until-a.From, b.Until-b.From)
	})
}

// pauses returns the parts into which the arrivals divide s. They must be ascending, and lie within s.
func pauses(arrivals []Scan, s attendance.Span) (all []attendance.Span) {
	for _, a := range arrivals {
		all = append(all, attendance.Span{From: s.From, Until: a.At})
		s.From = a.At
	}
	return append(all, s)
}

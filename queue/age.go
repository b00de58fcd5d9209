package queue

import (
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/store"
)

// behindMark ends the boot id of a receipt whose wall clock was behind the stored time, or may be behind that of
// another node. An older binary treats it as a different boot.
const behindMark = " behind"

// sameClock is the difference up to which two times are from clocks that agree.
const sameClock attendance.Millis = 60_000

// receipt returns the time of a request on every clock that may be needed later. While the time of the site is in
// doubt, the wall clock is that of the machine: it may be right after all.
func (q *Queue) receipt(received time.Time) store.Receipt {
	age := max(0, q.cfg.Clock.Now().Sub(received))
	id, since := q.cfg.Clock.Boot()
	wall, site := attendance.MillisOf(received), q.cfg.Time()
	if site.Doubt != "" {
		wall = site.Machine - attendance.Millis(age.Milliseconds())
	}
	if site.Doubt == siteclock.Behind || site.Doubt == siteclock.Split {
		id += behindMark
	}
	return store.Receipt{
		Wall: min(max(0, wall), attendance.MaxMillis),
		Boot: attendance.Millis((since - age).Milliseconds()), BootID: id, Origin: q.cfg.Origin,
	}
}

// bootAge returns the age of a receipt by the boot clock. That is known until the machine restarts.
func (q *Queue) bootAge(r store.Receipt) (age time.Duration, known bool) {
	id, since := q.cfg.Clock.Boot()
	return max(0, since-r.Boot.Duration()), id != "" && id == strings.TrimSuffix(r.BootID, behindMark)
}

// request returns the proposal of an entry with its present age. While the machine runs, the age comes from its boot
// clock, whatever the wall clock does; after a restart only the wall clock of the receipt is left.
func (q *Queue) request(e store.OutboxEntry) cluster.Request {
	received := q.cfg.Clock.Now()
	body, _ := e.Command.Body.(attendance.CheckIn) // the outbox has nothing else
	body.Age, body.Recorded = 0, true
	switch age, known := q.bootAge(e.Receipt); {
	case known:
		received = received.Add(-age)
		if followsWrongClock(body, e.Receipt.Wall, attendance.MillisOf(received)) {
			body.ClaimTrusted = false
		}
	default:
		body.WallClock, body.ReceivedAt = true, e.Receipt.Wall
		body.InDoubt = strings.HasSuffix(e.Receipt.BootID, behindMark)
	}
	command := e.Command
	command.Body = body
	return cluster.Request{Command: command, ReceivedAt: received}
}

// followsWrongClock reports whether a device has taken its time from a clock of this node that was corrected since. Its
// check-in then counts at its receipt.
func followsWrongClock(b attendance.CheckIn, wall, received attendance.Millis) bool {
	agree := func(a, b attendance.Millis) bool { return max(a-b, b-a) <= sameClock }
	return b.ClaimTrusted && !b.Offline && agree(b.ClientTime, wall) && !agree(wall, received)
}

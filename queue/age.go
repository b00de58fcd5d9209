package queue

import (
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/store"
)

// A queued check-in must count at the time when it was received, even if it is decided much later and the wall clock
// was set in between. Each entry therefore stores a receipt: the time of the request on both the wall clock and the
// boot clock, which measures the time since the machine started. For example, a check-in is queued, and 25 minutes
// later the wall clock is corrected and the entry is proposed. The boot clock still reports an age of 25 minutes.

// behindSuffix is appended to the boot id of a receipt if the wall clock was behind the time in the replicated state,
// or may have been behind another node's clock. After a reboot, the time of such a check-in needs a review. An older
// binary treats the longer id as that of a different boot.
const behindSuffix = " behind"

// sameClock is the largest difference at which two clocks count as showing the same time.
const sameClock attendance.Millis = 60_000

// receipt returns the receipt for a request. While this node cannot trust the cluster's time (Doubt is set), it stores
// the reading of the machine's own wall clock, because that clock may turn out to be right.
func (q *Queue) receipt(received time.Time) store.Receipt {
	age := max(0, q.cfg.Clock.Now().Sub(received))
	id, since := q.cfg.Clock.Boot()
	wall, site := attendance.MillisOf(received), q.cfg.Time()
	if site.Doubt != "" {
		wall = site.Machine - attendance.Millis(age.Milliseconds())
	}
	if site.Doubt == siteclock.Behind || site.Doubt == siteclock.Split { // Split: the nodes' clocks disagree.
		id += behindSuffix
	}
	return store.Receipt{
		Wall: min(max(0, wall), attendance.MaxMillis),
		Boot: attendance.Millis((since - age).Milliseconds()), BootID: id, Origin: q.cfg.Origin,
	}
}

// bootAge returns the age of a receipt by the boot clock. That is known until the machine restarts.
func (q *Queue) bootAge(r store.Receipt) (age time.Duration, known bool) {
	id, since := q.cfg.Clock.Boot()
	return max(0, since-r.Boot.Duration()), id != "" && id == strings.TrimSuffix(r.BootID, behindSuffix)
}

// request returns the proposal for an entry of the outbox, the queue on this node's disk. Until the machine restarts,
// the entry's age comes from the boot clock. After a restart, the proposal contains the receipt's wall-clock time
// instead.
func (q *Queue) request(e store.OutboxEntry) cluster.Request {
	received := q.cfg.Clock.Now()
	body, _ := e.Command.Body.(attendance.CheckIn) // The outbox contains only check-ins.
	body.Age, body.Recorded = 0, true              // Recorded marks a check-in that has been queued.
	switch age, known := q.bootAge(e.Receipt); {
	case known:
		received = received.Add(-age)
		if followsWrongClock(body, e.Receipt.Wall, attendance.MillisOf(received)) {
			body.ClaimTrusted = false
		}
	default:
		body.WallClock, body.ReceivedAt = true, e.Receipt.Wall
		body.InDoubt = strings.HasSuffix(e.Receipt.BootID, behindSuffix)
	}
	command := e.Command
	command.Body = body
	return cluster.Request{Command: command, ReceivedAt: received}
}

// followsWrongClock reports whether the time that a device claims for a check-in was copied from this node's wall clock
// while that clock was wrong. wall is the time of receipt as the clock showed it then, and received is the same moment
// by the corrected clock. For example, the device claims 13:45, wall is 13:45, and received is 06:45. The claim must
// then not be trusted.
func followsWrongClock(b attendance.CheckIn, wall, received attendance.Millis) bool {
	agree := func(a, b attendance.Millis) bool { return max(a-b, b-a) <= sameClock }
	return b.ClaimTrusted && !b.Offline && agree(b.ClientTime, wall) && !agree(wall, received)
}

package machines

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
)

// An old line in an upload is either part of a backlog, or was dated by a slow clock. This file distinguishes the two.
//
// A machine that keeps polling for [activity.UploadPause] without sending an old line has delivered all its lines. A
// new line with an earlier time is then misdated. For example, a machine was last caught up on Monday at 15:00, and
// sends one of these lines on Tuesday:
//
//	Monday 15:20   a backlog, because the machine was offline: it is checked in
//	Monday 06:45   misdated, because the machine would have sent it on Monday: it goes to the bundle
//
// The evidence is in the nodes' contacts, and each node keeps its last one on disk. Without evidence, every old line
// is a backlog.

// maxPollGap is the longest pause between two polls of a connected machine at one node. Machines poll every 10 seconds,
// but a load balancer may spread the polls over five nodes.
const maxPollGap = minute

// Connection is an interval in which a machine has polled one node without a pause.
type Connection struct {
	Since, Until attendance.Millis
	// Request is the number of the request for the machine's memory. A new request makes the machine send old lines.
	Request uint64
}

// notePoll records that a machine has polled for commands.
func (m *Machines) notePoll(machine Machine) {
	now, request := attendance.MillisOf(m.Clock.Now()), machine.Request.Request
	current := m.known.get(machine.Serial).current
	if current.Request != request || (now-current.Until).Abs() > maxPollGap {
		current = Connection{Since: now, Request: request}
	}
	current.Until = now

	c := Contact{Serial: machine.Serial, current: current}
	if now-current.Since >= activity.UploadPause {
		c.Steady = current
	}
	m.known.add(c)

	if known := m.known.get(machine.Serial); known.Steady == current && known.isCaughtUp() {
		m.Devices.NoteDelivery(machine.ID, activity.Delivery{At: now, Request: request})
	}
}

// recallDelivery restores the evidence about a machine that this node had before its restart.
func (m *Machines) recallDelivery(machine Machine, now attendance.Millis) {
	if last := m.Devices.Deliveries()[machine.ID]; last.At <= now { // The server's clock may have been ahead.
		m.known.add(Contact{Serial: machine.Serial, Steady: Connection{Until: last.At, Request: last.Request}})
	}
}

// NoteBacklog records that a machine may have old lines left to send.
func (m *Machines) NoteBacklog(serial string) {
	m.known.add(Contact{Serial: serial, Backlog: Finding{At: attendance.MillisOf(m.Clock.Now())}})
}

// deliveredUntil returns the time before which the machine has delivered every line, if that is known. request is the
// number of the current request for its memory.
func (c Contact) deliveredUntil(now attendance.Millis, request uint64) (_ attendance.Millis, ok bool) {
	wasSetBack := c.Steady.Until > now+activity.MaxDelay // the server's clock
	return c.Steady.Until - maxDelay, c.Steady.Request == request && c.isCaughtUp() && !wasSetBack
}

// isCaughtUp reports whether the machine's last steady connection has outlasted its last backlog.
func (c Contact) isCaughtUp() bool { return c.Steady.Until >= c.Backlog.At+activity.UploadPause }

// dated contains the lines of an upload, divided by whether their times can be right. Some of them may be known.
type dated struct {
	misdated, others []attendance.MachineLine
	hasBacklog       bool // others contains old lines
}

// checkDates finds the misdated lines of an upload.
func (m *Machines) checkDates(ctx context.Context, c *access.Caller, lines []attendance.MachineLine) (dated, error) {
	var machine Machine
	var zone attendance.Zone
	var now attendance.Millis
	if _, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) (err error) {
		zone, now = s.Params().Zone, s.Now()
		machine, err = Find(s, c.Device.ID)
		return err
	}); err != nil {
		return dated{}, err
	}
	isBefore := func(t attendance.Millis) func(attendance.MachineLine) bool {
		return func(l attendance.MachineLine) bool {
			_, isUnreadable := l.Unreadable()
			return !isUnreadable && zone.Instant(l.Wall) < t
		}
	}

	d := dated{others: lines}
	// Only a line this old can be misdated, so a live upload never waits for the other nodes.
	if slices.ContainsFunc(lines, isBefore(now-maxDelay)) {
		m.recallDelivery(machine, now)
		if until, ok := m.Contacts(ctx)[machine.Serial].deliveredUntil(now, machine.Request.Request); ok {
			d.misdated, d.others = partition(lines, isBefore(until))
		}
	}
	d.hasBacklog = slices.ContainsFunc(d.others, isBefore(now-activity.MaxDelay))
	return d, nil
}

// partition returns the elements of all that match, and the others.
func partition[T any](all []T, matches func(T) bool) (matching, others []T) {
	for _, v := range all {
		if matches(v) {
			matching = append(matching, v)
		} else {
			others = append(others, v)
		}
	}
	return matching, others
}

package notices

import (
	"maps"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/gates"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// A gate is a device at which pupils check in: a kiosk, an attendance machine or a card reader. A gate that is offline
// stores its check-ins and delivers them later, so a pupil who seems absent may be at school. This file determines
// whether each gate has delivered all its check-ins up to a given time. A gate is "heard" when a node receives a
// request from it.
//
// A doubt about a gate becomes a hold: a reason to delay the message about an absence. The due time of that message is
// normally the cut-off, at which missing pupils become absent. The examples use a session that accepts check-ins from
// 05:30 on (its opening), and has its cut-off at 08:00.

const (
	// heardDays is the number of school days after its last request for which a gate counts as in use.
	heardDays = 2
	// switchedOffAfter is the silence after which a gate may count as switched off. It outlasts a router's restart.
	switchedOffAfter = 15 * minute
)

// gate is a kiosk, a machine, or a reader that uses the API.
type gate struct {
	gates.Gate
	isForgotten bool // no node remembers its last request

	bundled map[uint64]attendance.Millis // for a machine, bundle.newest
}

// bundle summarises a machine's lines (the check-ins in its log) that await an administrator's decision. It records
// when each user's newest line was received.
type bundle struct {
	machine store.Machine
	newest  map[uint64]attendance.Millis // by user; 0 stands for the unreadable lines, which may be anyone's
	readAt  attendance.Millis
}

// readGates returns the devices at which pupils check in, in the order of their ids. It reuses and updates bundles,
// a cache, because a machine may have years of waiting lines.
func readGates(v *view, contacts activity.Heartbeats, bundles map[uint64]bundle) ([]gate, error) {
	known := maps.Clone(bundles)
	clear(bundles)
	if !settings.Gate.IsOn(v.ReadTx) { // No pupil's check-in waits in a device.
		return nil, nil
	}

	devices, err := gates.Read(v.ReadTx, contacts)
	if err != nil {
		return nil, err
	}
	all := make([]gate, len(devices))
	for i, g := range devices {
		if g.Scope == attendance.MachineScope {
			if bundles[g.ID], err = readBundle(v, g.ID, known[g.ID]); err != nil {
				return nil, err
			}
		}
		all[i] = gate{Gate: g, bundled: bundles[g.ID].newest}
	}
	return all, nil
}

// readBundle returns the known bundle if that is less than a minute old and the machine is unchanged. Otherwise it
// reads the bundle again.
func readBundle(v *view, machine uint64, known bundle) (b bundle, err error) {
	if b.machine, err = v.Machine(machine); err != nil || (b.machine == known.machine && v.now < known.readAt+minute) {
		return known, err
	}

	byPIN := make(map[string]attendance.Millis)
	b.readAt, b.newest = v.now, make(map[uint64]attendance.Millis)
	for line, err := range v.Bundle(machine, "") {
		switch _, isUnreadable := line.Unreadable(); {
		case err != nil:
			return b, err
		case isUnreadable:
			b.newest[0] = max(b.newest[0], line.Received)
		case line.Received > v.now-lookBack:
			byPIN[line.PIN] = max(byPIN[line.PIN], line.Received)
		}
	}

	for pin, received := range byPIN {
		holder, err := v.HolderID(attendance.MachineLine{PIN: pin}.Badge())
		if err != nil {
			return b, err
		}
		if holder != 0 {
			b.newest[holder] = max(b.newest[holder], received)
		}
	}
	return b, nil
}

// with returns the gate with t, its check-ins according to the events. The times of requests are kept only in the
// memory of the node that received them, and are lost if that node is removed. The gate's last check-in, or else the
// pairing of a kiosk, then counts as its last request.
func (g gate) with(t gates.Traffic) gate {
	last := t.Received
	// PairBy is 0 once the kiosk has been paired.
	if g.Heard == 0 && g.Scope == attendance.KioskScope && g.PairBy == 0 {
		last = max(last, g.UpdatedAt)
	}
	if last > g.Heard+activity.MaxGap {
		g.Heard, g.Resumed = last, last
		g.isForgotten = true
	}
	g.Traffic = t
	return g
}

// admits reports whether a pupil can check in at the gate. A gate may be limited to some groups, and a machine needs
// the pupil's PIN.
func (g gate) admits(tx *store.ReadTx, pupil attendance.User) bool {
	return (len(g.Groups) == 0 || tx.TakesPart(pupil.ID, g.Groups)) &&
		(g.Scope != attendance.MachineScope || pupil.MachinePIN != "")
}

// isUsedBy reports whether a class uses the gate. hasHabits means that the class has used any gate on an earlier day.
//
// A recent check-in by a pupil of the class proves it. Otherwise every gate that is in use counts, unless earlier days
// show that the class uses other gates and that other people use this one.
func (g gate) isUsedBy(t classCounts, hasHabits bool) bool {
	// The gate is open to all groups, and had check-ins before this day.
	isForOthers := hasHabits && len(g.Groups) == 0 && len(g.Users) > 0 && g.First < t.dayBegins
	isRecent := func(at attendance.Millis) bool { return at >= t.usedSince }
	// A machine at an unconfirmed address is not heard, but has a backlog.
	isInUse := max(g.Heard, g.Backlog) >= t.heardSince
	return t.hasCheckIn(g.Users, isRecent) || (isInUse && !isForOthers)
}

// doubts returns the reasons to doubt that the gate has delivered every check-in up to a due time.
//
// For the cut-off at 08:00, a kiosk must be heard at 08:00 or later without a backlog, or have been switched off. If it
// was last heard at 07:59:50, the hold is settling until 08:01:50, and GateSilent afterwards. A machine also counts as
// complete if a file from it was imported at 08:00 or later, and its newest check-in is from the session's opening or
// later.
func (g gate) doubts(t classCounts, due, now attendance.Millis) []Hold {
	switch {
	case g.Scope == attendance.CheckInScope:
		return g.readerDoubts(t, now)
	// The gate has delivered everything, over the network or in a file (g.Filed is the time of its import).
	case g.IsCaughtUp() && g.Heard >= due, due <= g.Filed && g.Filed <= now && g.Newest >= t.opens:
		return nil
	case g.isSwitchedOff(t, due, now):
		return nil
	case g.isForgotten, now-g.Heard > activity.MaxGap:
		return []Hold{{Reason: GateSilent, Name: g.Name, Since: max(g.Heard, g.Filed)}}
	case !g.IsCaughtUp():
		return []Hold{{Reason: GateDraining, Name: g.Name}}
	}
	return []Hold{{Reason: settling}}
}

// isSwitchedOff reports whether a silent gate has been switched off for the day, instead of being offline with the
// check-ins of latecomers. It must have delivered everything up to 07:11, when arrivals became late. It must also have
// been off at the due time on the previous school day, or be new.
func (g gate) isSwitchedOff(t classCounts, due, now attendance.Millis) bool {
	if g.isForgotten || !g.IsCaughtUp() || g.Heard < t.lateFrom || now-g.Heard < switchedOffAfter {
		return false
	}
	before := due - t.dayBegins + t.previousDayBegins
	if g.Runs.Knows(before) {
		return g.WasDownAt(before, now)
	}
	return g.First >= t.dayBegins
}

// readerDoubts returns the holds of a reader that is in use. A reader calls only when it has a check-in, so a pause
// proves nothing.
//
// The reader is silent only if it has not called since the session opened at 05:30, and was added before that day.
// After a delayed check-in at 08:00:00 it is draining until 08:01:15, or until it delivers a check-in without delay.
func (g gate) readerDoubts(t classCounts, now attendance.Millis) []Hold {
	switch {
	case g.Heard < t.opens && g.CreatedAt < t.dayBegins:
		return []Hold{{Reason: GateSilent, Name: g.Name, Since: g.Heard}}
	case g.Backlog >= g.Fresh && now < g.Backlog+activity.UploadPause:
		return []Hold{{Reason: GateDraining, Name: g.Name}}
	}
	return nil
}

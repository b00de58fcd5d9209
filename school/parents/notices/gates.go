package notices

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// A gate is a device at which pupils check in: a kiosk, an attendance machine or a card reader. A gate that is offline
// stores its check-ins and delivers them later, so a pupil who seems absent may be at school. This file determines
// whether each gate has delivered all its check-ins up to a given time. A gate is "heard" when a node receives a
// request from it.
//
// A doubt about a gate becomes a hold: a reason to delay the message about an absence. The due time of that message is
// normally the cut-off, at which missing pupils become absent. The examples use a school session that accepts check-ins
// from 05:30 on (its opening), and has its cut-off at 08:00.

const (
	// silentAfter is the time without a request after which a gate counts as silent. Kiosks call every 20 seconds, and
	// machines every 10.
	silentAfter = 2 * minute
	// caughtUpAfter is how long a kiosk must show no backlog before its next request proves that it has none.
	caughtUpAfter = 10 * second
	// heardDays is the number of school days after its last request for which a gate counts as in use.
	heardDays = 2
	// usedDays is the number of school days after a class's last check-in at a gate for which the class counts as using
	// that gate. It is long enough for a machine whose file is imported once a week.
	usedDays = 6
	// maxHoliday is the number of calendar days that are searched for those school days.
	maxHoliday = 60

	questionGates = "notices.gates"
	askTimeout    = time.Second
)

// heartbeats is a node's report of when each device last contacted it. The times are by that node's clock.
type heartbeats struct {
	Now attendance.Millis
	activity.Heartbeats
}

func (s *Sender) ownHeartbeats() heartbeats {
	own := s.cfg.Devices.Own(attendance.MillisOf(s.cfg.Clock.Now()))
	return heartbeats{attendance.MillisOf(s.cfg.Clock.Now()), own}
}

// gatherHeartbeats asks all nodes when each device has last called. It returns the latest times, converted to this
// node's clock, and the names of the nodes that did not answer.
func (s *Sender) gatherHeartbeats(ctx context.Context) (all heartbeats, away []string) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	all = s.ownHeartbeats()
	status := s.cfg.Node.Status()
	for _, n := range status.Nodes {
		if !n.Reachable {
			away = append(away, n.Name)
		}
	}

	var mu sync.Mutex
	status.EachPeer(func(name string) {
		var other heartbeats
		raw, err := s.cfg.Peers.Ask(ctx, name, questionGates, nil)
		if err == nil {
			err = json.Unmarshal(raw, &other)
		}
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			away = append(away, name)
			return
		}
		// The other node has read its clock later than this node, so the converted times err towards the past.
		all.Merge(other.Heartbeats, all.Now-other.Now)
	})
	slices.Sort(away)
	return all, away
}

// gate is a kiosk, a machine, or a reader that uses the API.
type gate struct {
	attendance.Token
	heard   attendance.Millis // its last request
	resumed attendance.Millis // its first request after its last silence
	backlog attendance.Millis // when it last sent a delayed check-in, or reported unsent ones
	fresh   attendance.Millis // when it last sent a check-in without delay

	traffic          // its check-ins, according to the event log
	isForgotten bool // no node remembers its last request

	bundled map[uint64]attendance.Millis // for a machine, bundle.newest
}

// gateScopes are the kinds of token that gates have. CheckInScope is a card reader that uses the API.
var gateScopes = []attendance.TokenScope{attendance.KioskScope, attendance.MachineScope, attendance.CheckInScope}

// bundle summarises a machine's lines (the check-ins in its log) that await an administrator's decision. It records
// when each user's newest line was received.
type bundle struct {
	machine store.Machine
	newest  map[uint64]attendance.Millis // by user; 0 stands for the unreadable lines, which may be anyone's
	readAt  attendance.Millis
}

// readGates returns the devices at which pupils check in, in the order of their ids. It reuses and updates bundles,
// a cache, because a machine may have years of waiting lines.
func readGates(v *view, all heartbeats, bundles map[uint64]bundle) (gates []gate, err error) {
	known := maps.Clone(bundles)
	clear(bundles)
	if !settings.Gate.IsOn(v.ReadTx) { // No pupil's check-in waits in a device.
		return nil, nil
	}

	for id := uint64(1); id < v.Meta().NextToken; id++ { // tokens are never deleted
		g := gate{heard: all.Heard[id], resumed: all.Resumed[id], backlog: all.Backlog[id], fresh: all.Fresh[id]}
		if g.Token, err = v.Token(id); err != nil {
			return nil, err
		}
		if g.Scope == attendance.MachineScope {
			if bundles[id], err = readBundle(v, id, known[id]); err != nil {
				return nil, err
			}
			g.bundled = bundles[id].newest
		}
		if !g.Revoked && slices.Contains(gateScopes, g.Scope) {
			gates = append(gates, g)
		}
	}
	return gates, nil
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
func (g gate) with(t traffic) gate {
	last := t.received
	// PairBy is 0 once the kiosk has been paired.
	if g.heard == 0 && g.Scope == attendance.KioskScope && g.PairBy == 0 {
		last = max(last, g.UpdatedAt)
	}
	if last > g.heard+silentAfter {
		g.heard, g.resumed = last, last
		g.isForgotten = true
	}
	g.traffic = t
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
	isForOthers := hasHabits && len(g.Groups) == 0 && len(g.users) > 0 && g.first < t.dayBegins
	isRecent := func(at attendance.Millis) bool { return at >= t.usedSince }
	return t.hasCheckIn(g.users, isRecent) || (g.heard >= t.heardSince && !isForOthers)
}

// doubts returns the reasons to doubt that the gate has delivered every check-in up to a due time.
//
// For the cut-off at 08:00, a kiosk must be heard at 08:00 or later, without a backlog. It may then be switched off. If
// it was last heard at 07:59:50, the hold is settling until 08:01:50, and GateSilent afterwards. A machine also counts
// as complete if a file from it was imported at 08:00 or later, and its newest check-in is from the session's opening
// or later.
func (g gate) doubts(t classCounts, due, now attendance.Millis) []Hold {
	switch {
	case g.Scope == attendance.CheckInScope:
		return g.readerDoubts(t, now)
	// The gate has delivered everything, over the network or in a file (g.filed is the time of its import).
	case g.isCaughtUp() && g.heard >= due, due <= g.filed && g.filed <= now && g.newest >= t.opens:
		return nil
	case g.isForgotten, now-g.heard > silentAfter:
		return []Hold{{Reason: GateSilent, Name: g.Name, Since: max(g.heard, g.filed)}}
	case !g.isCaughtUp():
		return []Hold{{Reason: GateDraining, Name: g.Name}}
	}
	return []Hold{{Reason: settling}}
}

// isCaughtUp reports whether a kiosk or a machine had delivered everything when it was last heard.
//
// If a gate shows a backlog or ends a silence at 08:02:00, a kiosk is caught up with its first request from 08:02:10
// on, and a machine with its first from 08:03:15 on.
func (g gate) isCaughtUp() bool {
	pause := caughtUpAfter
	if g.Scope == attendance.MachineScope {
		pause = activity.UploadPause
	}
	return g.heard >= max(g.backlog, g.resumed)+pause
}

// readerDoubts returns the holds of a reader that is in use. A reader calls only when it has a check-in, so a pause
// proves nothing.
//
// The reader is silent only if it has not called since the session opened at 05:30, and was added before that day.
// After a delayed check-in at 08:00:00 it is draining until 08:01:15, or until it delivers a check-in without delay.
func (g gate) readerDoubts(t classCounts, now attendance.Millis) []Hold {
	switch {
	case g.heard < t.opens && g.CreatedAt < t.dayBegins:
		return []Hold{{Reason: GateSilent, Name: g.Name, Since: g.heard}}
	case g.backlog >= g.fresh && now < g.backlog+activity.UploadPause:
		return []Hold{{Reason: GateDraining, Name: g.Name}}
	}
	return nil
}

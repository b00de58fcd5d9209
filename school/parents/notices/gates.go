package notices

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"hadir/attendance"
	"hadir/school/access/activity"
	"hadir/school/site/checklist"
	"hadir/store"
)

const (
	// silentAfter is several times the interval at which kiosks (20 s) and machines (10 s) call.
	silentAfter = 2 * minute
	// caughtUpAfter is how long a kiosk must show no backlog before its next request proves that it has none.
	caughtUpAfter = 10 * second
	// uploadPause is the same time for machines, which upload once a minute, and for readers.
	uploadPause = 75 * second
	// gateDays is the number of school days before a session on which a request shows that a gate is in use.
	gateDays = 2
	// maxHoliday bounds the search for those days.
	maxHoliday = 60

	questionGates = "notices.gates"
	askTimeout    = time.Second
)

// signs is the answer of a node about devices. Its times are by that node's clock.
type signs struct {
	Now attendance.Millis
	activity.Signs
}

func (s *Sender) ownSigns() signs {
	own := s.cfg.Devices.Own(attendance.MillisOf(s.cfg.Clock.Now()))
	return signs{attendance.MillisOf(s.cfg.Clock.Now()), own}
}

// gatherSigns returns the latest signs at any node by this node's clock, and the nodes that did not answer.
func (s *Sender) gatherSigns(ctx context.Context) (all signs, away []string) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	all = s.ownSigns()
	status := s.cfg.Node.Status()
	for _, n := range status.Nodes {
		if !n.Reachable {
			away = append(away, n.Name)
		}
	}

	var mu sync.Mutex
	status.EachPeer(func(name string) {
		var other signs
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
		all.Merge(other.Signs, all.Now-other.Now)
	})
	slices.Sort(away)
	return all, away
}

// gate is a kiosk, a machine, or a reader that uses the API.
type gate struct {
	attendance.Token
	heard, resumed, backlog, fresh attendance.Millis // see activity.Signs

	bundled attendance.Millis // when the newest line of its bundle was received; 0 for none
}

var gateScopes = []attendance.TokenScope{attendance.KioskScope, attendance.MachineScope, attendance.CheckInScope}

// bundle is the newest receipt in a bundle, with the state of the machine for which it was read.
type bundle struct {
	machine store.Machine
	newest  attendance.Millis
	readAt  attendance.Millis
}

// readGates returns the gates by id. bundles is a cache of what it has read, because a bundle may have years of lines.
func readGates(v *view, all signs, bundles map[uint64]bundle) (gates []gate, err error) {
	known := maps.Clone(bundles)
	clear(bundles)
	if !checklist.HasGate(v.ReadTx) { // No pupil's check-in waits in a device.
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
	b.readAt = v.now
	for line, err := range v.Bundle(machine, "") {
		if err != nil {
			return b, err
		}
		b.newest = max(b.newest, line.Received)
	}
	return b, nil
}

// serves reports whether the gate may check in a pupil of a class.
func (g gate) serves(tx *store.ReadTx, class uint64, pupils []uint64) bool {
	return len(g.Groups) == 0 || slices.Contains(g.Groups, class) ||
		slices.ContainsFunc(pupils, func(id uint64) bool { return tx.TakesPart(id, g.Groups) })
}

// holds returns the reasons to doubt that the gate has delivered every check-in up to a due time.
//
// For the cut-off at 08:00, a kiosk must be heard at 08:00 or later, without a backlog. It may then be switched off. If
// it was last heard at 07:59:50, the hold is settling until 08:01:50, and GateSilent afterwards.
func (g gate) holds(t tally, due, now attendance.Millis) (holds []Hold) {
	// A line that was bundled since the session opened may be an arrival with the time of a wrong clock.
	if g.bundled >= t.opens {
		holds = append(holds, Hold{Reason: Bundle, Name: g.Name})
	}
	switch {
	case g.heard < t.gatesSince: // The gate is out of use.
	case g.Scope == attendance.CheckInScope:
		holds = append(holds, g.readerHolds(t, now)...)
	case g.isCaughtUp() && g.heard >= due:
	case now-g.heard > silentAfter:
		holds = append(holds, Hold{Reason: GateSilent, Name: g.Name, Since: g.heard})
	case !g.isCaughtUp():
		holds = append(holds, Hold{Reason: GateDraining, Name: g.Name})
	default:
		holds = append(holds, Hold{Reason: settling})
	}
	return holds
}

// isCaughtUp reports whether a kiosk or a machine had delivered everything when it was last heard.
//
// If a gate shows a backlog or ends a silence at 08:02:00, a kiosk is caught up with its first request from 08:02:10
// on, and a machine with its first from 08:03:15 on.
func (g gate) isCaughtUp() bool {
	pause := caughtUpAfter
	if g.Scope == attendance.MachineScope {
		pause = uploadPause
	}
	return g.heard >= max(g.backlog, g.resumed)+pause
}

// readerHolds returns the holds of a reader that is in use. A reader calls only when it has a check-in, so a pause
// proves nothing.
//
// The reader is silent only if it has not called since the session opened at 05:30, and was added before that day.
// After a late check-in at 08:00:00 it is draining until 08:01:15, or until it delivers a check-in without delay.
func (g gate) readerHolds(t tally, now attendance.Millis) []Hold {
	switch {
	case g.heard < t.opens && g.CreatedAt < t.dayBegins:
		return []Hold{{Reason: GateSilent, Name: g.Name, Since: g.heard}}
	case g.backlog >= g.fresh && now < g.backlog+uploadPause:
		return []Hold{{Reason: GateDraining, Name: g.Name}}
	}
	return nil
}

// gatesSince returns the time from which a request shows that a gate is in use for a sitting: the start of the school
// day that lies gateDays school days earlier.
//
// For a Monday after a free weekend, that is Thursday at 00:00. So a gate that was switched off before a holiday still
// counts after the holiday.
func gatesSince(v *view, s sitting) (attendance.Millis, error) {
	days := attendance.Period{Since: s.day - maxHoliday, Until: s.day}
	f, err := v.SiteFacts(days)
	if err != nil {
		return 0, err
	}
	f.Groups = map[uint64]attendance.Periods{s.class: {days}}
	since, found := s.day-gateDays, 0
	for day := s.day - 1; day >= days.Since && found < gateDays; day-- {
		if len(f.Timetable(day)) > 0 {
			since = min(since, day)
			found++
		}
	}
	return f.Zone.Start(since), nil
}

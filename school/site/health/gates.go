package health

import (
	"context"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// This file warns when a device at the school's gate stops working. A gate device is a kiosk (a browser at which people
// scan their cards) or an attendance machine (such as a fingerprint reader). It is silent if it has contacted a node in
// the last week, but not in the last five minutes. That is reported only while people arrive: if school starts at
// 07:00, from 06:30 to 08:00.
const (
	beforeStart attendance.Minute = 30
	afterStart  attendance.Minute = 60

	silentAfter attendance.Millis = 5 * 60_000
	inUseFor                      = 7 * attendance.DayMillis
)

// Devices reports when devices last contacted a node; *activity.Devices implements it.
type Devices interface {
	Last(ctx context.Context) (last activity.Heard, complete bool)
}

// readHeard returns when each device last contacted a node. It returns nil while any node does not respond, because a
// device that seems silent may be talking to that node.
func (c *Checker) readHeard(ctx context.Context) activity.Heard {
	heard, complete := c.Devices.Last(ctx)
	if !complete {
		return nil
	}
	return heard
}

// addGates adds a warning that names the silent gate devices.
func (v *Verdict) addGates(tx *store.ReadTx, heard activity.Heard, now attendance.Millis) error {
	// Collect the names of the silent devices that the school still uses.
	var silent []string
	for id, at := range heard {
		// An id from NextToken on belongs to a token that this node's state does not contain.
		if age := now - at; age < silentAfter || age > inUseFor || id >= tx.Meta().NextToken {
			continue
		}
		token, err := tx.Token(id)
		if err != nil {
			return err
		}
		// A school without a gate may still have a machine for its staff.
		hasGate := settings.Gate.IsOn(tx)
		isKiosk := token.Scope == attendance.KioskScope && hasGate
		isMachine := token.Scope == attendance.MachineScope && (hasGate || settings.StaffAttendance.IsOn(tx))
		if !token.Revoked && (isKiosk || isMachine) {
			silent = append(silent, token.Name)
		}
	}
	if len(silent) == 0 {
		return nil
	}

	// Warn only around the start of one of today's sessions, such as the morning or the afternoon session.
	today := tx.DayAt(now)
	f, err := tx.SiteFacts(today.Only().Widen(1))
	if err != nil {
		return err
	}
	if slices.ContainsFunc(f.Sessions(today), func(h attendance.Hours) bool {
		return f.Zone.At(today, h.Start-beforeStart) <= now && now < f.Zone.At(today, h.Start+afterStart)
	}) {
		slices.Sort(silent)
		v.add("gate_silent", Warning, strings.Join(silent, ", "))
	}
	return nil
}

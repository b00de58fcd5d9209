package health

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// This file warns when a device at the school's gate stops working. A gate device is a kiosk (a browser at which people
// scan their cards) or an attendance machine (such as a fingerprint reader). It is silent if it has contacted a node in
// the last week, but not in the last five minutes. That is reported only while people arrive: if school starts at
// 07:00, from 06:30 to 08:00. A machine whose new address awaits confirmation is reported at any time.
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

// Machines reports the last requests of attendance machines, by serial number; *machines.Machines implements it.
type Machines interface {
	Contacts(ctx context.Context) map[string]machines.Contact
}

// gateContacts contains what the nodes have heard from gate devices.
type gateContacts struct {
	heard    activity.Heard
	machines map[string]machines.Contact
}

func (c *Checker) readGateContacts(ctx context.Context) gateContacts {
	return gateContacts{heard: c.readHeard(ctx), machines: c.Machines.Contacts(ctx)}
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

// addGates adds the warnings about gate devices. A machine that has moved is not also reported as silent.
func (v *Status) addGates(tx *store.ReadTx, contacts gateContacts, now attendance.Millis) error {
	all, err := machines.All(tx)
	if err != nil {
		return err
	}

	heard := maps.Clone(contacts.heard)
	var moved []string
	for _, m := range all {
		if m.LastRefusal(contacts.machines[m.Serial], now).HasMoved {
			moved = append(moved, m.Name)
			delete(heard, m.ID)
		}
	}
	if len(moved) > 0 {
		v.add("machine_moved", Warning, strings.Join(moved, ", "))
	}
	return v.addSilentGates(tx, heard, now)
}

// addSilentGates adds a warning that names the silent gate devices.
func (v *Status) addSilentGates(tx *store.ReadTx, heard activity.Heard, now attendance.Millis) error {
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

// addProof warns if a public server refuses every check-in on a person's own phone. Such a check-in needs a location in
// the school's area, or the code of a gate screen.
func (v *Status) addProof(tx *store.ReadTx) error {
	way, err := home.Stored(tx)
	if err != nil {
		return err
	}
	hasCheckIns := settings.Gate.IsOn(tx) || settings.StaffAttendance.IsOn(tx)
	if !way.IsDirect || !hasCheckIns || len(tx.Places()) > 0 {
		return nil
	}

	for id := uint64(1); id < tx.Meta().NextToken; id++ {
		token, err := tx.Token(id)
		if errors.Is(err, store.ErrNotFound) {
			continue
		} else if err != nil {
			return err
		}
		if token.Scope == attendance.GateScope && !token.Revoked {
			return nil
		}
	}
	v.add("no_proof", Warning)
	return nil
}

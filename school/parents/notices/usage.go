package notices

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// A gate is a device at which pupils check in: a kiosk, an attendance machine or a card reader. If a gate is offline,
// the messages about absences must wait, but only for the classes that use that gate. This file learns who uses which
// gate from the check-in events (attendance.Tap).

// usage follows the events to determine who checks in at which gate. It uses events instead of the gate's requests,
// because events outlast the node that received them, and include the files imported from machines. The zero value is
// ready for use.
type usage struct {
	events store.EventFollower

	gates   map[uint64]traffic                // by the id of the gate's token
	first   map[uint64]attendance.Millis      // time of each user's first check-in at any gate
	reading map[attendance.Principal][]uint64 // by administrator, the machines whose USB file is being imported
}

// traffic summarises the events of one gate.
type traffic struct {
	users         map[uint64]attendance.Millis // time of each user's last check-in
	first, newest attendance.Millis            // times of the earliest and the latest check-in
	received      attendance.Millis            // when the last check-in came over the network
	filed         attendance.Millis            // when the import of the last USB file began
}

// follow applies the events that have not been read yet.
func (u *usage) follow(v *view) error {
	return u.events.Follow(v.ReadTx, store.Indexer{
		Rebuild: func(*store.ReadTx) (uint64, error) { return u.rewind(v) },
		Apply:   u.note,
	})
}

// rewind resets u, and returns the seq after which the events must be read again. Those events cover today and the last
// usedDays days that had check-ins.
func (u *usage) rewind(v *view) (seq uint64, err error) {
	m, days := v.Meta(), make(map[attendance.Day]bool)
	for seq = m.Seq; seq >= m.FirstSeq; seq-- {
		e, err := v.Event(seq)
		if err != nil {
			return 0, fmt.Errorf("cannot read event %d: %w", seq, err)
		}
		day, _ := v.Params().Zone.Day(e.At)
		if _, isTap := e.Detail.(attendance.Tap); isTap && day < v.today {
			days[day] = true
		}
		if len(days) > usedDays || day < v.today-maxHoliday {
			break
		}
	}

	*u = usage{
		gates: make(map[uint64]traffic), first: make(map[uint64]attendance.Millis),
		reading: make(map[attendance.Principal][]uint64),
	}
	return seq, nil
}

// note records an event.
//
// A check-in that was imported from a machine's file does not identify the machine. It is attributed through the audit
// event of the upload, which precedes it and has the same principal.
func (u *usage) note(tx *store.ReadTx, e attendance.Event) (err error) {
	switch d := e.Detail.(type) {
	case attendance.AuditNote:
		// Any further action on a machine ends the administrator's import.
		if strings.HasPrefix(d.Action, "machine.") {
			delete(u.reading, e.Principal)
		}
		if d.Action == attendance.FileUploadedAction {
			return u.noteFile(tx, e, d.Subject)
		}
	case attendance.Tap:
		if d.ReviewOf != 0 { // This is a person's decision about an earlier check-in.
			return nil
		}
		switch {
		// d.Claim is the time at which a node received the check-in. If it comes from that node's wall clock, and is
		// later than the event, that clock was wrong.
		case e.Principal.Kind == attendance.DevicePrincipal && d.WallClock && d.Claim > e.At:
			u.noteCheckIn(e.Principal.ID, d, 0)
		case e.Principal.Kind == attendance.DevicePrincipal:
			u.noteCheckIn(e.Principal.ID, d, d.Claim)
		case d.Badge.Kind == attendance.MachinePIN: // An administrator has accepted a machine's check-in.
			for _, machine := range u.reading[e.Principal] {
				u.noteCheckIn(machine, d, 0)
			}
		}
	}
	return nil
}

// noteFile records that the import of a machine's file has begun. The audit event contains only the machine's name. If
// no machine has that name any more, the file's check-ins are attributed to all machines.
func (u *usage) noteFile(tx *store.ReadTx, e attendance.Event, name string) error {
	var all, named []uint64
	for id := uint64(1); id < tx.Meta().NextToken; id++ {
		t, err := tx.Token(id)
		if err != nil {
			return err
		}
		if t.Scope != attendance.MachineScope {
			continue
		}
		all = append(all, id)
		if t.Name == name {
			named = append(named, id)
		}
	}

	if len(named) == 0 {
		u.reading[e.Principal] = all
		return nil
	}
	u.reading[e.Principal] = named
	for _, id := range named {
		t := u.gates[id]
		t.filed = e.At
		u.gates[id] = t
	}
	return nil
}

// noteCheckIn records a check-in at a gate. received is 0 if the check-in comes from a file, or if a wrong clock has
// dated it.
func (u *usage) noteCheckIn(gate uint64, tap attendance.Tap, received attendance.Millis) {
	t := u.gates[gate]
	if t.users == nil {
		t.users, t.first = make(map[uint64]attendance.Millis), tap.At
	}
	t.users[tap.UserID] = max(t.users[tap.UserID], tap.At)
	t.first, t.newest = min(t.first, tap.At), max(t.newest, tap.At)
	t.received = cmp.Or(received, t.received)

	u.gates[gate] = t
	u.first[tap.UserID] = min(cmp.Or(u.first[tap.UserID], tap.At), tap.At)
}

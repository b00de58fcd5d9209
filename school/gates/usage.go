package gates

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/store"
)

const (
	// UsedDays is the number of school days for which a [Usage] knows the check-ins. It is long enough for a machine
	// whose file is imported once a week.
	UsedDays = 6
	// MaxHoliday is the number of calendar days that are searched for earlier school days.
	MaxHoliday = 60
)

// Usage follows the events to determine who checks in at which gate. It uses events instead of the gate's requests,
// because events outlast the node that received them, and include the files imported from machines. The zero value is
// ready for use.
type Usage struct {
	events store.EventFollower

	First   map[uint64]attendance.Millis      // time of each user's first check-in at any gate
	gates   map[uint64]Traffic                // by the id of the gate's token
	reading map[attendance.Principal][]uint64 // by administrator, the machines whose USB file is being imported

	accepted Traffic // the arrivals among all lines that an administrator has accepted
}

// Traffic summarises the events of one gate.
type Traffic struct {
	Users         map[uint64]attendance.Millis // time of each user's last check-in
	First, Newest attendance.Millis            // times of the earliest and the latest check-in
	Received      attendance.Millis            // when the last check-in came over the network
	Filed         attendance.Millis            // when the import of the last USB file began

	arrivals, departures scansByDay // the check-ins with the directions "in" and "out"
}

// Scan is a check-in at a gate.
type Scan struct {
	UserID   uint64
	At       attendance.Millis
	Received attendance.Millis // 0 if unknown, as for a file
}

// isDelayed reports whether the gate has stored the scan, and delivered it later.
func (a Scan) isDelayed() bool { return a.Received == 0 || a.Received-a.At > activity.MaxDelay }

// Of returns the traffic of a gate. It is valid until the next call of Follow.
func (u *Usage) Of(gate uint64) Traffic { return u.gates[gate] }

// arrivedFor returns the people who have arrived at any gate before a session's "absent from" time.
func (u *Usage) arrivedFor(s session, zone attendance.Zone) map[uint64]bool {
	people := make(map[uint64]bool)
	for _, t := range append(slices.Collect(maps.Values(u.gates)), u.accepted) {
		for _, a := range t.arrivalsIn(attendance.Span{From: s.onTime.From, Until: s.cutOff(zone)}) {
			people[a.UserID] = true
		}
	}
	return people
}

// hasArrivalOf reports whether one of the users has an arrival in the list.
func hasArrivalOf(list []Scan, users []uint64) bool {
	return slices.ContainsFunc(list, func(a Scan) bool { return slices.Contains(users, a.UserID) })
}

// arrivalsIn returns the arrivals within s, ascending.
func (t Traffic) arrivalsIn(s attendance.Span) []Scan { return t.arrivals.in(s) }

// scansByDay contains the scans of the last days that had any. Each list is ascending.
type scansByDay map[attendance.Day][]Scan

// in returns the scans within s, ascending.
func (m scansByDay) in(s attendance.Span) (all []Scan) {
	for _, day := range slices.Sorted(maps.Keys(m)) {
		all = append(all, within(m[day], s)...)
	}
	return all
}

// within returns the part of an ascending list that lies within s.
func within(list []Scan, s attendance.Span) []Scan {
	first := scansBefore(list, s.From)
	return list[first:max(first, scansBefore(list, s.Until))]
}

// scansBefore returns the number of scans before t in an ascending list.
func scansBefore(list []Scan, t attendance.Millis) int {
	n, _ := slices.BinarySearchFunc(list, t, func(a Scan, t attendance.Millis) int { return cmp.Compare(a.At, t) })
	return n
}

// add adds a scan of a day, and forgets the oldest day if there are too many.
func (m scansByDay) add(day attendance.Day, s Scan) {
	m[day] = slices.Insert(m[day], scansBefore(m[day], s.At+1), s)
	if len(m) > UsedDays+1 {
		delete(m, slices.Min(slices.Collect(maps.Keys(m))))
	}
}

// Follow applies the events that have not been read yet.
func (u *Usage) Follow(tx *store.ReadTx, today attendance.Day) error {
	return u.events.Follow(tx, store.Indexer{
		Rebuild: func(tx *store.ReadTx) (uint64, error) { return u.rewind(tx, today) },
		Apply:   u.note,
	})
}

// rewind resets u, and returns the seq after which the events must be read again. Those events cover today and the last
// UsedDays days that had check-ins.
func (u *Usage) rewind(tx *store.ReadTx, today attendance.Day) (seq uint64, err error) {
	m, days := tx.Meta(), make(map[attendance.Day]bool)
	for seq = m.Seq; seq >= m.FirstSeq; seq-- {
		e, err := tx.Event(seq)
		if err != nil {
			return 0, fmt.Errorf("cannot read event %d: %w", seq, err)
		}
		day := tx.DayAt(e.At)
		if _, isTap := e.Detail.(attendance.Tap); isTap && day < today {
			days[day] = true
		}
		if len(days) > UsedDays || day < today-MaxHoliday {
			break
		}
	}

	*u = Usage{
		gates: make(map[uint64]Traffic), First: make(map[uint64]attendance.Millis),
		reading:  make(map[attendance.Principal][]uint64),
		accepted: Traffic{arrivals: make(scansByDay)},
	}
	return seq, nil
}

// note records an event.
//
// A check-in that was imported from a machine's file does not identify the machine. It is attributed through the audit
// event of the upload, which precedes it and has the same principal.
func (u *Usage) note(tx *store.ReadTx, e attendance.Event) (err error) {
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
			if d.Kind == attendance.In {
				u.accepted.arrivals.add(d.Day, Scan{UserID: d.UserID, At: d.At})
			}
			for _, machine := range u.reading[e.Principal] {
				u.noteCheckIn(machine, d, 0)
			}
		}
	}
	return nil
}

// noteFile records that the import of a machine's file has begun. The audit event contains only the machine's name. If
// no machine has that name any more, the file's check-ins are attributed to all machines.
func (u *Usage) noteFile(tx *store.ReadTx, e attendance.Event, name string) error {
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
		t.Filed = e.At
		u.gates[id] = t
	}
	return nil
}

// noteCheckIn records a check-in at a gate. received is 0 if the check-in comes from a file, or if a wrong clock has
// dated it.
func (u *Usage) noteCheckIn(gate uint64, tap attendance.Tap, received attendance.Millis) {
	t := u.gates[gate]
	if t.Users == nil {
		t.Users, t.First = make(map[uint64]attendance.Millis), tap.At
		t.arrivals, t.departures = make(scansByDay), make(scansByDay)
	}
	scans := t.departures
	if tap.Kind == attendance.In {
		scans = t.arrivals
	}
	scans.add(tap.Day, Scan{tap.UserID, tap.At, received})
	t.Users[tap.UserID] = max(t.Users[tap.UserID], tap.At)
	t.First, t.Newest = min(t.First, tap.At), max(t.Newest, tap.At)
	t.Received = cmp.Or(received, t.Received)

	u.gates[gate] = t
	u.First[tap.UserID] = min(cmp.Or(u.First[tap.UserID], tap.At), tap.At)
}

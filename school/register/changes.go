package register

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// The live pages show class lists, with each member's current attendance. Computing them for every request would be
// slow, so they are cached. This file determines which cached members are outdated. A seq is the sequence number of an
// event.

// maxLag is the number of new events above which all class lists count as changed, and the events are not read.
const maxLag = 5_000

// cacheKey contains the parts of the state that class lists depend on, and that change without an event. If it changes,
// all cached class lists are discarded.
type cacheKey struct {
	firstSeq uint64            // the oldest event that has not been pruned
	floor    attendance.Millis // check-ins before this time may have been deleted
	inEffect attendance.Day    // the day whose memberships are in effect
	today    attendance.Day
	hasGate  bool // the school's pupils check in at a device
}

func cacheKeyOf(tx *store.ReadTx, today attendance.Day) cacheKey {
	m := tx.Meta()
	inEffect, _ := tx.Day()
	return cacheKey{m.FirstSeq, m.Floor, inEffect, today, settings.Gate.IsOn(tx)}
}

// changes contains the seq of the newest event that may have changed all class lists, and the seq of the newest event
// for each user. A cached member is valid if it is at least as new as both.
type changes struct {
	all   uint64
	users map[uint64]uint64

	// earlier is the seq of the newest event that may have changed anyone's attendance before today. It ignores today's
	// arrivals, which can change an earlier day only in a school with overnight sessions.
	earlier uint64
	today   attendance.Day
}

// add records what an event may have changed.
func (c *changes) add(tx *store.ReadTx, e attendance.Event) error {
	effect := e.Effect(tx.Params().Zone)
	note, _ := e.Detail.(attendance.AuditNote)
	// BellsItem stores the times of the lesson periods, which affect every class.
	if effect.Everyone || note.Subject == access.BellsItem {
		c.all = e.Seq
	}

	tap, _ := e.Detail.(attendance.Tap) // zero unless the event is a check-in
	isArrivalToday := tap.Kind == attendance.In && tap.Day == c.today && !tap.Offline
	mayChangeCodes := effect.Codes
	if mayChangeCodes && !isArrivalToday {
		c.earlier = e.Seq
	}

	users, err := tx.UsersOf(effect)
	if err != nil {
		return err
	}
	for _, id := range users {
		c.users[id] = e.Seq
	}
	return nil
}

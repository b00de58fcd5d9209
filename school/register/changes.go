package register

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// maxLag is the number of new events above which all rolls count as changed, and the events are not read.
const maxLag = 5_000

// era has the parts of the state that rolls depend on and that change without an event.
type era struct {
	firstSeq uint64
	floor    attendance.Millis
	inEffect attendance.Day // of the lists of groups
	today    attendance.Day
}

func eraOf(tx *store.ReadTx, today attendance.Day) era {
	m := tx.Meta()
	inEffect, _ := tx.Day()
	return era{m.FirstSeq, m.Floor, inEffect, today}
}

// changes has the newest event that may have changed all rolls, and that for each user.
type changes struct {
	all   uint64
	users map[uint64]uint64

	// earlier is the newest event that may have changed an earlier day of anyone. Without nights, an arrival of today
	// changes none.
	earlier uint64
	today   attendance.Day
}

// add records what an event may have changed. An event of a type that is not listed changes everything.
func (c *changes) add(tx *store.ReadTx, e attendance.Event) error {
	if tap, ok := e.Detail.(attendance.Tap); !ok || tap.Kind != attendance.In || tap.Day != c.today || tap.Offline {
		c.earlier = e.Seq
	}

	switch d := e.Detail.(type) {
	case attendance.AuditNote:
		if d.Subject == access.BellsItem {
			c.all = e.Seq
		}
	case attendance.Refusal, attendance.SecretChange, attendance.SessionEnd, attendance.SessionsChange,
		attendance.TokenChange:
	case attendance.Tap:
		c.users[d.UserID] = e.Seq
	case attendance.UserChange:
		c.users[d.User.ID] = e.Seq
	case attendance.Fact:
		call, isRollCall := d.Content.(attendance.RollCall)
		lesson, isLesson := d.Content.(attendance.Lesson)
		switch {
		case isLesson && e.Type == attendance.FactCreated:
			for _, id := range lesson.Pupils() {
				c.users[id] = e.Seq
			}
		case isLesson: // The event lacks the pupils that the lesson had before.
			c.all = e.Seq
		case isRollCall:
			members, err := tx.MembersDuring(call.GroupID, call.Days())
			for _, id := range members {
				c.users[id] = e.Seq
			}
			return err
		case !d.Kind().ChangesLetters():
		case d.Kind().IsPersonal():
			c.users[d.Subject()] = e.Seq
		default:
			c.all = e.Seq
		}
	default:
		c.all = e.Seq
	}
	return nil
}

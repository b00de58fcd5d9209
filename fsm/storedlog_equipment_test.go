package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestStoredLogRecordsNoTimeOfAFirstCard(t *testing.T) {
	wantRuleChange(t, attendance.EquipmentLevel, "true", "false", func(level uint32) any {
		c := newGateAt(t, level)
		c.done(identify(2, attendance.MachinePIN, "7"))
		c.raise(attendance.Level)
		return c.equippedSince(2) == 0
	})
}

func TestUserStaysEquippedFromTheFirstCardOrPassword(t *testing.T) {
	c := newGateAt(t, attendance.Level)
	if got := c.equippedSince(2); got != attendance.MaxMillis {
		t.Errorf("a new pupil is equipped since %d", got)
	}

	c.done(identify(2, attendance.MachinePIN, "7"))
	first := map[uint64]attendance.Millis{2: c.meta().Clock}
	c.done(attendance.SetPassword{UserID: 3, PasswordHash: "first"})
	first[3] = c.meta().Clock

	c.now += attendance.DayMillis
	c.done(identify(2, attendance.MachinePIN, ""))
	c.done(attendance.SetPassword{UserID: 3, PasswordHash: "second"})
	for user, want := range first {
		if got := c.equippedSince(user); got != want {
			t.Errorf("user %d is equipped since %d, want %d", user, got, want)
		}
	}
}

func (c *client) equippedSince(user uint64) attendance.Millis {
	return query(c, func(r *store.ReadTx) (attendance.Millis, error) {
		u, err := r.User(user)
		if err != nil {
			return 0, err
		}
		return r.EquippedSince(u), nil
	})
}

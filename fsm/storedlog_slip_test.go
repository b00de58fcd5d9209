package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// newSlipAt returns a state at a level in which pupil 2 has a link.
func newSlipAt(t *testing.T, level uint32) *client {
	c := newGateAt(t, level)
	c.done(attendance.PutFact{Content: firstLink})
	return c
}

func (c *client) link() attendance.Link {
	return query(c, func(r *store.ReadTx) (attendance.Link, error) { return OpenLink(r, 2) })
}

// slipDaysLeft returns on how many days the slip of pupil 2 still admits new devices, including today.
func (c *client) slipDaysLeft() attendance.Day {
	link := c.link()
	return query(c, func(r *store.ReadTx) (attendance.Day, error) {
		expiry, err := r.SlipExpiry(link, r.DayAt(c.now))
		return max(0, expiry-r.DayAt(c.now)), err
	})
}

func TestStoredLogRecordsNoExpiryOfASlip(t *testing.T) {
	wantRuleChange(t, attendance.SlipLevel, "true", "false", func(level uint32) any {
		return newSlipAt(t, level).link().Expires == 0
	})
}

func TestStoredLogNotesNoOlderSlipsAtAnEarlierUpgrade(t *testing.T) {
	c := newSlipAt(t, attendance.SlipLevel-2)
	c.raise(attendance.SlipLevel - 1)
	version := query(c, func(r *store.ReadTx) (uint64, error) { return r.ItemVersion(attendance.OlderSlipsItem), nil })
	if version != 0 {
		t.Errorf("the item about older slips has version %d, want none", version)
	}
}

func TestStoredLogSlipGetsItsTimeFromTheFirstEventAfterTheUpgrade(t *testing.T) {
	c := newSlipAt(t, attendance.SlipLevel-1)
	wantAfter := func(days attendance.Millis, want attendance.Day) {
		t.Helper()
		c.now += days * attendance.DayMillis
		if got := c.slipDaysLeft(); got != want {
			t.Errorf("%d days are left, want %d", got, want)
		}
	}
	wantAfter(100, 30)
	c.raise(attendance.SlipLevel)
	wantAfter(50, 30)

	c.done(attendance.PutFact{Content: attendance.Link{UserID: 2, Change: attendance.LinkUnlocked}})
	wantAfter(0, 30)
	c.raise(attendance.SlipLevel)
	wantAfter(29, 1)
	wantAfter(1, 0)
	c.wantValidBackup()
}

package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// restoreAfter records that the present state is restored some days later.
func (c *client) restoreAfter(days attendance.Millis) {
	c.t.Helper()
	c.now += days * attendance.DayMillis
	err := c.State().Update(func(tx *store.Tx) error { return tx.AddLoss(store.LossAfter(tx.Meta(), c.now)) })
	if err != nil {
		c.t.Fatal(err)
	}
}

// wantCard sends a card under a key, and checks the reason of the decision.
func (c *client) wantCard(key string, at attendance.Millis, want attendance.Reason) {
	c.t.Helper()
	if got := c.sendCardOf(key, at); got.Reason != want {
		c.t.Errorf("%s: %s %q, want the reason %q", key, got.Status, got.Reason, want)
	}
}

func TestLostTimeAgesNeitherCardsNorKeys(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	backup := c.now
	c.wantCard("in the backup", backup, attendance.NoReason)
	c.restoreAfter(20)

	c.wantCard("lost", backup+anHour, attendance.NoReason)
	c.wantCard("unsent at the backup", backup-6*attendance.DayMillis, attendance.NoReason)
	c.wantCard("old at the backup", backup-7*attendance.DayMillis, attendance.TooOld)
	if !c.sendCardOf("in the backup", backup).Replayed {
		t.Error("a key has expired in the lost interval")
	}

	c.now += 7*attendance.DayMillis - anHour
	c.wantCard("within a week of the restore", backup+2*anHour, attendance.NoReason)
	c.now += anHour
	c.wantCard("a week after the restore", backup+3*anHour, attendance.TooOld)
}

func TestKeyThatExpiredBeforeTheUpgradeToLostTimeStaysExpired(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	backup := c.now
	c.wantCard("in the backup", backup, attendance.NoReason)
	c.restoreAfter(20)

	c.level = attendance.LostTimeLevel - 1
	c.wantCard("before the upgrade", backup+anHour, attendance.TooOld)
	c.level = attendance.LostTimeLevel
	c.wantCard("after the upgrade", backup+2*anHour, attendance.NoReason)
	c.wantCard("in the backup", backup, attendance.TooOld) // Its key has expired.
}

func TestLostTimeDoesNotExpireAClaim(t *testing.T) {
	c := newGate(t)
	claim := attendance.CheckIn{UserID: 2, Kind: attendance.In, Offline: true, ClientTime: c.now + anHour}
	c.restoreAfter(2)
	for _, want := range []attendance.Reason{attendance.OfflineClaim, attendance.ClaimExpired} {
		own := attendance.Principal{Kind: attendance.UserPrincipal, ID: 2}
		got := c.send(attendance.Command{Principal: own, Key: want.String(), Node: "n1", Body: claim})
		if got.Reason != want {
			t.Errorf("got %s %q, want the reason %q", got.Status, got.Reason, want)
		}
		c.now += attendance.MaxClaimAge
	}
}

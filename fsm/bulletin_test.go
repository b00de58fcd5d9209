package fsm

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestOnlyTheGuardianChoosesAndTheChoiceEndsWithTheNumber(t *testing.T) {
	c, command := newFamily(t)
	c.done(guardianOf(2, "Paijo", "6285700007890"))
	stored := func(id uint64) (put attendance.PutFact, g attendance.Guardian) {
		view(t, c.Machine, func(tx *store.ReadTx) {
			f, err := tx.Fact(attendance.GuardianFact, id)
			if err != nil {
				t.Error(err)
			}
			put = attendance.PutFact(f)
		})
		g, _ = put.Content.(attendance.Guardian)
		return put, g
	}
	change := func(id uint64, name string, phone attendance.PhoneNumber, arrivals bool) attendance.PutFact {
		put, g := stored(id)
		g.Name, g.Phone = name, phone
		g.Choice = attendance.Choice{Arrivals: arrivals, Day: 20_000, Starts: 1}
		put.Content = g
		return put
	}
	choose := func(put attendance.PutFact, want attendance.Reason) {
		t.Helper()
		command.Body = put
		if o := c.send(command); o.Reason != want {
			t.Errorf("the outcome is %+v, want the reason %q", o, want)
		}
	}
	wantChoice := func(want bool) {
		t.Helper()
		if _, g := stored(1); g.Choice.Arrivals != want {
			t.Errorf("the guardian is %+v, want the choice %t", g, want)
		}
	}

	c.done(change(1, "Wagiyem", mothersPhone, true))
	wantChoice(false)
	choose(change(2, "Paijo", "6285700007890", true), attendance.FactChanged)
	choose(change(2, "Paijo", mothersPhone, true), attendance.FactChanged)
	choose(change(1, "Ani", mothersPhone, true), attendance.FactChanged)
	choose(change(1, "Wagiyem", mothersPhone, true), attendance.NoReason)

	c.done(change(1, "Ibu Wagiyem", mothersPhone, false))
	wantChoice(true)
	c.done(change(1, "Ibu Wagiyem", "6285700001111", true))
	wantChoice(false)
	c.done(change(1, "Ibu Wagiyem", mothersPhone, true))
	wantChoice(false)
}

func TestBulletinsAreApartAndFewAreKept(t *testing.T) {
	c, day := newClass(t)
	bulletin := func(topic attendance.Topic, day attendance.Day) attendance.PutFact {
		key := attendance.NoticeKey{UserID: 2, Day: day, Phone: mothersPhone, Topic: topic, Number: 1}
		return attendance.PutFact{Content: attendance.Notice{NoticeKey: key, State: attendance.NoticeSending}}
	}
	wantStored := func(want int) {
		t.Helper()
		view(t, c.Machine, func(tx *store.ReadTx) {
			notices, errNotices := tx.Notices(attendance.Always())
			bulletins, err := tx.Bulletins(2)
			if err := errors.Join(errNotices, err); err != nil || len(notices) != 0 || len(bulletins) != want {
				t.Errorf("%d notices and %d bulletins are stored, want 0 and %d: %v",
					len(notices), len(bulletins), want, err)
			}
		})
	}

	c.done(bulletin(attendance.RequestTopic, day))
	for i := range attendance.Day(10) {
		c.done(bulletin(attendance.ArrivalTopic, day+i))
		c.refused(bulletin(attendance.ArrivalTopic, day+i), attendance.FactChanged) // from a second leader
	}
	wantStored(3)
	c.wantValidBackup()

	c.done(attendance.DeactivateUser{UserID: 2})
	c.done(attendance.EraseUser{UserID: 2})
	wantStored(0)
}

func TestKeyIsUsedOnce(t *testing.T) {
	c, day := newClass(t)
	key := attendance.NoticeKey{UserID: 2, Day: day, Phone: mothersPhone, Topic: attendance.KeyTopic, Number: 1}
	change := func(state attendance.NoticeState) attendance.PutFact {
		n := store.Notice{Notice: attendance.Notice{NoticeKey: key}}
		view(t, c.Machine, func(tx *store.ReadTx) {
			all, err := tx.Bulletins(2)
			if err != nil {
				t.Error(err)
			}
			if len(all) > 0 {
				n = all[0]
			}
		})
		n.State = state
		return n.Put()
	}

	c.done(change(attendance.NoticeSending))
	c.done(change(attendance.NoticeSent))
	c.refused(change(attendance.NoticeWaiting), attendance.FactChanged)
	c.done(change(attendance.NoticeUsed))
	c.refused(change(attendance.NoticeUsed), attendance.FactChanged)
	c.refused(change(attendance.NoticeSent), attendance.FactChanged)
}

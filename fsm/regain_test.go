package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func (c *client) wantOpenReviews(n int) {
	c.t.Helper()
	if open := query(c, func(r *store.ReadTx) ([]uint64, error) { return r.Open(0, 99), nil }); len(open) != n {
		c.t.Errorf("the open reviews are %v, want %d", open, n)
	}
}

func TestRegainedDaysGetTheirScans(t *testing.T) {
	for _, isUndone := range []bool{true, false} {
		c := newWall(t)
		c.done(identify(2, attendance.Card, aCard))
		seq := c.inAct(aDeparture, attendance.DeactivateUser{UserID: 2})
		var scans []attendance.Millis
		for _, key := range []string{"Tuesday", "Wednesday"} {
			c.now += aDay
			scan := c.readCard(1, key, aCard)
			c.checkInLine(lineAt(aPIN, c.now)) // a duplicate
			c.now += anHour
			scans = append(scans, scan.At, c.checkInLine(lineAt(aPIN, c.now)).At)
		}
		c.now += aDay
		c.wantArrivals(2)

		if isUndone {
			c.wantUndo(seq, "")
			c.wantArrivals(2, scans...)
			c.wantOpenReviews(0)
		} else {
			wednesday, _ := attendance.DefaultParams().Zone.Day(scans[2])
			c.done(attendance.PutUser{UserID: 2, Active: new(true), ActiveSince: wednesday})
			c.wantArrivals(2, scans[2:]...)
			c.wantOpenReviews(2)
		}
		c.wantValidBackup()

		c.keep(1, 30)
		c.pruneAfter(3 * 365 * aDay)
		c.pruneAfter(noticeDays * aDay)
		c.pruneAfter(30 * aDay)
		if n := c.rowsIn("turned_away") + c.rowsIn("lockouts"); n != 0 {
			t.Errorf("%d rows outlast their events", n)
		}
	}
}

func TestRegainedScanAtAnotherGroupsGateNeedsAReview(t *testing.T) {
	c := newGate(t)
	c.done(identify(3, attendance.Card, aCard))
	seq := c.inAct(aDeparture, attendance.DeactivateUser{UserID: 3})
	c.readCard(2, "scan", aCard)

	c.wantUndo(seq, "")
	c.wantArrivals(3)
	c.wantOpenReviews(1)
}

func TestUndoOfARemovalAcceptsTheScansOfEachDay(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	c.done(identify(2, attendance.NIS, "2601"))
	seq := c.entered(attendance.RemoveUser{UserID: 2})
	card := c.readCard(1, "card", aCard)
	c.now += aDay
	number := c.fromDevice(1, "number", attendance.CheckIn{
		Badge: attendance.Identifier{Kind: attendance.Barcode, Value: "2601"}, Kind: attendance.In,
	})
	c.now += aDay

	c.wantUndo(seq, "")
	c.wantArrivals(2, card.At, number.At)
	c.wantOpenReviews(0)
}

// firstCode returns a user's code for the first session of a day.
func (w week) firstCode(user uint64, day attendance.Day) attendance.Code {
	w.t.Helper()
	evaluated := query(w.client, func(r *store.ReadTx) ([]store.UserCodes, error) {
		return r.Turnouts(day.Only(), w.now).Codes([]uint64{user})
	})
	return evaluated[0].Codes[0][0]
}

func TestRegainedDayIsUnknownIfItsScanIsLost(t *testing.T) {
	for name, level := range map[string]uint32{
		"rejected before the upgrade": attendance.UndoLevel - 1, "rejected by the office": attendance.UndoLevel,
	} {
		w := newWeekAt(t, 2, level)
		w.setClock(w.zone.At(w.monday, 6*60+50))
		w.do(arrivalOf(2))
		w.now += anHour
		w.done(attendance.DeactivateUser{UserID: 2})

		tuesday, wednesday := w.monday+1, w.monday+2
		w.setClock(w.zone.At(tuesday, 6*60+50))
		w.do(arrivalOf(1), arrivalOf(3))
		scan := arrivalOf(2)
		scan.Recorded = level == attendance.UndoLevel // A check-in that has waited in a queue opens a review.
		if seq := w.send(command(scan)).Seq; scan.Recorded {
			w.send(command(attendance.Resolve{Seq: seq}))
		}
		w.wantOpenReviews(0)
		w.now += anHour
		w.raise(attendance.Level)

		w.setClock(w.zone.At(wednesday, 6*60+50))
		w.do(arrivalOf(1), arrivalOf(3))
		w.now += aDay
		w.done(attendance.PutUser{UserID: 2, Active: new(true), ActiveSince: tuesday})
		came, stayedAway := w.firstCode(2, tuesday), w.firstCode(2, wednesday)
		if came != attendance.Unknown || stayedAway != attendance.Absent {
			t.Errorf("%s: the day of the scan has the code %v, and the next day %v", name, came, stayedAway)
		}
		w.wantValidBackup()
	}
}

func TestRegainedDayIsUnknownIfTheScanOfARemovedPupilWasRejected(t *testing.T) {
	for card, want := range map[string]attendance.Code{aCard: attendance.Unknown, "0000000099": attendance.Absent} {
		w := newWeek(t, 2)
		w.raise(attendance.Level)
		gate := w.done(attendance.PutToken{Name: "gate", Hash: make([]byte, 32)})
		w.done(identify(2, attendance.Card, aCard))
		w.setClock(w.zone.At(w.monday, 6*60+50))
		w.do(arrivalOf(2))
		w.now += anHour
		seq, tuesday := w.entered(attendance.RemoveUser{UserID: 2}), w.monday+1

		w.setClock(w.zone.At(tuesday, 6*60+50))
		w.do(arrivalOf(1), arrivalOf(3))
		w.send(command(attendance.Resolve{Seq: w.readCard(gate, "scan", card).Seq}))
		w.wantOpenReviews(0)
		w.now += aDay

		w.wantUndo(seq, "")
		w.done(identify(2, attendance.Card, "0000000077"))
		if got := w.firstCode(2, tuesday); got != want {
			t.Errorf("after a scan of %s, the code is %v, want %v", card, got, want)
		}
		w.wantValidBackup()
	}
}

func TestStoredLogIndexesNoCheckInsOfUnknownCards(t *testing.T) {
	wantRuleChange(t, attendance.RemovedScanLevel, "0", "1", func(level uint32) any {
		c := newGateAt(t, level)
		c.readCard(1, "scan", aCard)
		return c.rowsIn("turned_away")
	})
}

func TestSilenceIsNoAbsenceIfTheLockoutExplainsIt(t *testing.T) {
	for _, x := range []struct {
		hasPhone, hasRollCall bool
		want                  attendance.Code
	}{{false, false, attendance.Absent}, {true, false, attendance.Unknown}, {false, true, attendance.Unknown}} {
		w := newWeek(t, 2)
		w.setClock(w.zone.At(w.monday, 6*60+50))
		arrival := command(arrivalOf(2))
		if x.hasPhone {
			arrival.Principal.ID = 2
		}
		w.send(arrival)
		w.now += anHour
		seq, tuesday := w.inAct(aDeparture, attendance.DeactivateUser{UserID: 2}), w.monday+1
		w.setClock(w.zone.At(tuesday, 6*60+50))
		w.do(arrivalOf(1), arrivalOf(3))
		if x.hasRollCall {
			w.entered(w.observedRoll(tuesday, 3, attendance.Present))
		}
		w.now += aDay

		w.wantUndo(seq, "")
		if got := w.firstCode(2, tuesday); got != x.want {
			t.Errorf("%+v: the code is %v", x, got)
		}
	}
}

func TestStoredLogIndexesNoCheckInsOfInactiveUsers(t *testing.T) {
	wantRuleChange(t, attendance.UndoLevel, "0", "1", func(level uint32) any {
		c := newGateAt(t, level)
		c.done(attendance.DeactivateUser{UserID: 2})
		c.do(arrivalOf(2))
		return c.rowsIn("turned_away")
	})
}

func TestStoredLogNotesOnceWhenTheIndexOfInactiveUsersBegins(t *testing.T) {
	const level = attendance.UndoLevel
	rows := func(from, to uint32) int {
		c := newGateAt(t, from)
		c.done(attendance.DeactivateUser{UserID: 2})
		c.raise(to)
		return c.rowsIn("lockouts")
	}
	wantRuleChange(t, level, "0", "1", func(to uint32) any { return rows(level-2, to) })
	wantRuleChange(t, level, "1", "0", func(from uint32) any { return rows(from, level) })
}

package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestStoredLogIgnoresAnEarlierCopy(t *testing.T) {
	wantRuleChange(t, attendance.ReceiptLevel, "", "attendance.withdrawn attendance.accepted", func(level uint32) any {
		c := newGateAt(t, level)
		first := c.propose("n2", "k", arrivalOf(2), c.now)
		c.propose("n1", "k", arrivalOf(2), c.now-anHour)
		return c.eventsAfter(first.Seq)
	})
}

func TestStoredLogBindsAKeyToTheOfflineMark(t *testing.T) {
	wantRuleChange(t, attendance.ReceiptLevel, "rejected", "accepted", func(level uint32) any {
		c := newGateAt(t, level)
		body := attendance.CheckIn{UserID: 2, Kind: attendance.In, ClientTime: c.now}
		c.propose("n1", "k", body, c.now)
		body.Offline = true
		return c.propose("n2", "k", body, c.now).Status
	})
}

func TestStoredLogRepeatsTheDuplicateOfAWithdrawnRecord(t *testing.T) {
	wantRuleChange(t, attendance.ReceiptLevel, "duplicate", "accepted", func(level uint32) any {
		c := newGateAt(t, level)
		wrong := c.setClockWrong(-anHour / 2)
		c.propose("n1", "other", arrivalOf(2), c.now)
		wrong.correction.Last, wrong.correction.Until = c.meta().Seq, c.now+1
		c.propose("n1", "k", arrivalOf(2), c.now)
		c.now += anHour
		wrong.carryOut()
		return c.propose("n1", "k", arrivalOf(2), c.now).Status
	})
}

// The first correction cannot move the record into the future, so it decides the record again at the same time.
func TestStoredLogSkipsARecordThatWasDecidedAgain(t *testing.T) {
	wantRuleChange(t, attendance.ReceiptLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		wrong := c.setClockWrong(-aMinute)
		first := c.propose("n1", "k", arrivalOf(2), c.now+1_000)
		wrong.correction.Last, wrong.correction.Until = first.Seq, c.now+1
		c.now -= 1_000
		wrong.carryOut()

		c.now += anHour
		wrong.carryOut()
		return c.arrivals(2)[0] == first.At+aMinute
	})
}

// The result is the number of check-ins that attendance codes use, so that past days keep their codes.
func TestStoredLogIgnoresADuplicateAfterADeparture(t *testing.T) {
	wantRuleChange(t, attendance.ReversalLevel, "2", "3", func(level uint32) any {
		c := newGateAt(t, level)
		for _, kind := range []attendance.Kind{attendance.In, attendance.Out, attendance.In} {
			c.do(attendance.CheckIn{UserID: 2, Kind: kind})
		}
		c.raise(attendance.Level)
		return query(c, func(r *store.ReadTx) (int, error) {
			register, err := r.Register(r.DayAt(c.now).Only())
			if err != nil {
				return 0, err
			}
			_, facts, err := register.Read(2)
			if err != nil {
				return 0, err
			}
			return len(facts.Records), nil
		})
	})
}

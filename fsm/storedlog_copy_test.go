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

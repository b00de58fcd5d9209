package checkin

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
)

// Receipt is the decision about a card scan, as a kiosk (a browser with a card reader) stores it. Restoring a backup
// loses all check-ins since that backup. The kiosk then resends each lost scan with these values. A departure at 10:00
// thus stays a departure, even if the backup lacks that day's shortened hours.
type Receipt struct {
	History string // id of the event history that contains Seq; a restore begins a new history
	Seq     uint64 // sequence number of the decision's event
	At      attendance.Millis
	Holder  uint64          // id of the card's user; 0 for an unknown card
	Kind    attendance.Kind // in or out; 0 for an unknown card, whose direction depends on its future holder
}

// ReadReceipt returns the receipt for an outcome. ok is false if the card must not be resent: it was rejected, or its
// time was in the future, and would look valid by the time of a restore.
func ReadReceipt(tx structure.Reader, out attendance.Outcome) (_ Receipt, ok bool, _ error) {
	if out.Status == attendance.RejectedStatus || out.Reason == attendance.ClockSuspect {
		return Receipt{}, false, nil
	}
	e, err := unchecked.Tx(tx).Event(out.Seq)
	if err != nil {
		return Receipt{}, false, err
	}

	tap, ok := e.Detail.(attendance.Tap)
	receipt := Receipt{History: tx.Meta().History(), Seq: e.Seq, At: tap.At, Holder: tap.UserID}
	if tap.UserID != 0 {
		receipt.Kind = tap.Kind
	}
	return receipt, ok, nil
}

// answerResent returns the answer for a resent scan if that needs no new command. Otherwise ok is false.
//
// There are two such cases. If the state knows the idempotency key, the stored decision is the answer. A command would
// be refused for reusing the key, because the kiosk has added the receipt's values to the body. If the holder was
// erased, the scan is rejected. A command would store the card's number again, as an unknown card.
func answerResent(ctx context.Context, c *access.Caller, req Request) (answer queue.Answer, ok bool, err error) {
	_, err = c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		s.MarkChecked() // The key is the caller's own.
		isErased, err := unchecked.Tx(s).IsErased(req.Holder)
		if err != nil {
			return err
		}
		if isErased {
			rejected := attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.UnknownUser}
			answer.Result.Outcome, ok = rejected, true
			return nil
		}

		row, isKnown, err := unchecked.Tx(s).Key(c.Principal(), req.Key)
		if err != nil || !isKnown {
			return err
		}
		out, err := unchecked.Tx(s).KeyOutcome(row.Seq)
		if err != nil {
			return err
		}
		answer.Result.Outcome, ok = shownTo(c, c.Principal(), out), true
		return nil
	})
	return answer, ok, err
}

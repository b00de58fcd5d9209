package admin

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Timekeeper takes the time; *cluster.Node implements it.
type Timekeeper interface {
	SetTime(ctx context.Context, t attendance.Millis)
}

// A person cannot mean a time outside these years.
var (
	earliest = attendance.MillisOf(time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC))
	latest   = attendance.MillisOf(time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC))
)

// SetTime makes t the time of the site, also without a quorum. Then it adds that to the audit trail: unrecorded is the
// error of this step.
func SetTime(
	ctx context.Context, c *access.Caller, n Timekeeper, key string, t attendance.Millis,
) (unrecorded, err error) {
	if t < earliest || t >= latest {
		return nil, problem.InvalidField("now", invalid.Malformed)
	}
	n.SetTime(ctx, t)
	note := attendance.Audit{Action: "clock.confirmed", Subject: t.Time().UTC().Format(time.RFC3339)}
	_, unrecorded = c.AuditChange(ctx, key, note)
	return unrecorded, nil
}

// ShiftOffer is a shift that waits for a person, with what it would move.
type ShiftOffer struct {
	attendance.Shift
	CheckIns, Changes int               // Changes are those of class lists
	Earliest, Latest  attendance.Millis // of their wrong times; the span of the shift if there are none
}

// ID names the offer.
func (o ShiftOffer) ID() string { return fmt.Sprint(o.Last, "-", int64(o.From)) }

// ShiftOffers returns the shifts that wait for a person, and reports whether another one is running.
func ShiftOffers(tx *store.ReadTx) (offers []ShiftOffer, running bool, err error) {
	all, err := tx.Shifts()
	for _, s := range all {
		if s.State == attendance.ShiftRunning {
			running = true
			continue
		}
		o, err := readOffer(tx, s)
		if err != nil {
			return nil, false, err
		}
		offers = append(offers, o)
	}
	return offers, running, err
}

func readOffer(tx *store.ReadTx, s attendance.Shift) (ShiftOffer, error) {
	o := ShiftOffer{Shift: s, Earliest: s.Until}
	for e, err := range tx.Shifted(s) {
		if err != nil {
			return o, err
		}
		at := e.At
		if tap, ok := e.Detail.(attendance.Tap); ok {
			at = tap.At
			o.CheckIns++
		} else {
			o.Changes++
		}
		o.Earliest, o.Latest = min(o.Earliest, at), max(o.Latest, at)
	}
	if o.Latest == 0 {
		o.Earliest, o.Latest = s.From, s.Until
	}
	return o, nil
}

// ErrAnswered means that another request has answered an offer.
var ErrAnswered = problem.New(problem.CodeResolved, "Another request has answered this offer.")

// AnswerShift declines an offer if first is 0. Otherwise it carries it out, so that its earliest time falls into the
// minute that begins at first.
func AnswerShift(ctx context.Context, c *access.Caller, key, id string, first attendance.Millis) error {
	var s attendance.Shift
	_, err := c.Read(ctx, access.Strong, func(tx *access.Scope) error {
		offers, _, err := ShiftOffers(tx.ReadTx)
		for _, o := range offers {
			if o.ID() == id {
				s, err = o.answered(first, tx.Now())
				return err
			}
		}
		return cmp.Or(err, error(ErrAnswered))
	})
	if err != nil {
		return err
	}
	_, err = c.Change(ctx, key, attendance.PutShift{Shift: s})
	return err
}

const minute attendance.Millis = 60_000

func (o ShiftOffer) answered(first, now attendance.Millis) (attendance.Shift, error) {
	s := o.Shift
	if first == 0 {
		s.State = attendance.ShiftDeclined
		return s, nil
	}
	suggested := o.Earliest + o.By
	s.By += first - (suggested - suggested%minute)
	s.State = attendance.ShiftRunning
	if first < earliest || o.Latest+s.By > now+minute {
		return s, problem.InvalidField("really", invalid.Malformed)
	}
	return s, nil
}

// maxAge is how long ago the check-ins of Suggest may have been decided.
const maxAge = 31 * attendance.DayMillis

// SuggestShift offers to move the check-ins in a span of time, which AnswerShift then does. The span was decided in the
// last month.
func SuggestShift(ctx context.Context, c *access.Caller, key string, span attendance.Span) error {
	s := attendance.Shift{Span: span, State: attendance.ShiftOffered}
	_, err := c.Read(ctx, cluster.Read{}, func(tx *access.Scope) (err error) {
		s.Last = tx.Meta().Seq
		if s.First, err = tx.FirstSince(tx.Meta().Clock - maxAge); err != nil {
			return err
		}
		for e, err := range tx.Shifted(s) {
			s.First = e.Seq
			return err
		}
		return problem.InvalidField("dated_from", invalid.Malformed)
	})
	if err != nil {
		return err
	}
	_, err = c.Change(ctx, key, attendance.PutShift{Shift: s})
	return err
}

package people

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file cancels one [Plan]. All other plans stay. For example, Ani is to move from 7A to 7B in February, and to 7C
// in March. Without the first move, she stays in 7A until March.

// Cancellation names the plan to cancel.
type Cancellation struct {
	Seat Seat           // see [Plan.Seat]
	Day  attendance.Day // unused for a last day, because a person has only one

	// Teachers contains the answers to [SuccessorError]: by class, who is to have it.
	Teachers map[uint64]uint64
}

// SuccessorError asks who is to have a class, if the last day of its teacher is cancelled and another teacher was to
// take over. Nothing has changed. Repeat the call with the answer in [Cancellation.Teachers].
type SuccessorError struct {
	Handover Plan // from the teacher who stays to her successor
}

func (e SuccessorError) Error() string {
	return fmt.Sprintf("group %d has another teacher from %s", e.Handover.To.Group, e.Handover.Day)
}

var errNoPlan = problem.NotFound("That is no longer planned. It was cancelled or changed, or has taken effect.")

// Cancel takes back one plan, and returns the plans that its person has afterwards. They include those that a last day
// had displaced. After an error, a call with the same key continues.
func Cancel(ctx context.Context, c *access.Caller, key string, x Cancellation) (remaining []Plan, _ error) {
	if err := changeInSteps(ctx, c, key, []uint64{x.Seat.User}, func(s *access.Scope) ([]attendance.Body, error) {
		return x.commandsUnder(s, key)
	}); err != nil {
		return nil, err
	}

	_, err := c.Read(ctx, cluster.Read{MinIndex: c.Trace().Index}, func(s *access.Scope) (err error) {
		remaining, err = PlansOf(s, x.Seat.User)
		return err
	})
	return remaining, err
}

// commandsUnder returns the commands that cancel the plan, or none if an earlier request with the key was decided. A
// repetition must not cancel a last day that the first request has brought back.
func (x Cancellation) commandsUnder(s *access.Scope, key string) ([]attendance.Body, error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, err
	}
	tx := unchecked.Tx(s)
	row, isUsed, err := tx.Key(s.Principal(), key)
	if err != nil {
		return nil, err
	}
	if !isUsed {
		return x.commands(s)
	}

	first, err := tx.KeyOutcome(row.Seq)
	if err != nil {
		return nil, err
	}
	return nil, access.Refusal(first)
}

// commands returns the commands that cancel the plan.
func (x Cancellation) commands(s *access.Scope) ([]attendance.Body, error) {
	plans, err := PlansOf(s, x.Seat.User)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(plans, func(p Plan) bool { return p.Seat() == x.Seat && (p.Day == x.Day || p.IsLastDay()) })
	if i < 0 {
		return nil, errNoPlan
	}
	p, tx := plans[i], unchecked.Tx(s)
	if p.IsLastDay() {
		return x.lastDayCommands(tx)
	}

	wanted := seating{tx: tx}
	freed, err := wanted.withdraw(p.To, p.Day)
	if err != nil {
		return nil, err
	}
	if p.To == (Seat{}) {
		freed, err = untilNext(tx, p.From, p.Day)
	}
	if err := cmp.Or(err, wanted.extend(p.From, freed)); err != nil {
		return nil, err
	}
	return wanted.commands(), nil
}

// lastDayCommands returns the commands that cancel a last day. The account comes last, so that the plan is still
// offered after an interruption.
func (x Cancellation) lastDayCommands(tx *store.ReadTx) ([]attendance.Body, error) {
	now, err := tx.Person(x.Seat.User)
	if err != nil {
		return nil, err
	}
	resumption, err := tx.PlanResumption(now)
	if err != nil {
		return nil, err
	}

	wanted := seating{tx: tx}
	if err := wanted.set(resumption.Memberships...); err != nil {
		return nil, err
	}
	for _, m := range resumption.Memberships {
		if err := x.settleEntries(&wanted, m, now.User.LastDay); err != nil {
			return nil, err
		}
	}
	for _, m := range resumption.Withheld {
		if err := x.settleSuccessor(&wanted, m); err != nil {
			return nil, err
		}
	}
	return append(wanted.commands(), attendance.PutUser{UserID: now.User.ID, LastDay: &resumption.LastDay}), nil
}

// settleEntries decides about the classes that a teacher was to take over after her last day, and that another teacher
// has by then.
func (x Cancellation) settleEntries(wanted *seating, m store.Membership, lastDay attendance.Day) error {
	seat := seatOf(m)
	g, errGroup := wanted.tx.AnyGroup(m.Group)
	stored, err := wanted.tx.Membership(m.Group, m.Part, m.User)
	if err := cmp.Or(errGroup, err); err != nil || m.Part != store.Responsible || g.Kind != attendance.Class {
		return err
	}
	teachers, err := relatedTo(wanted.tx, seat)
	if err != nil {
		return err
	}

	for _, days := range m.Days {
		i := slices.IndexFunc(teachers, func(t store.Membership) bool { return t.Days.Overlaps(days.Since.Only()) })
		if i < 0 || days.Since <= lastDay || stored.Days.Overlaps(days) {
			continue
		}
		other := seatOf(teachers[i])
		switch x.Teachers[m.Group] {
		case seat.User:
			_, err = wanted.withdraw(other, days.Since)
		case other.User:
			_, err = wanted.withdraw(seat, days.Since)
		default:
			err = SuccessorError{Plan{Day: days.Since, From: seat, To: other}}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// settleSuccessor gives a teacher the days of a class that are withheld for a successor, if that is the answer.
func (x Cancellation) settleSuccessor(wanted *seating, withheld store.Membership) error {
	seat, days := seatOf(withheld), withheld.Days[0]
	if seat.Part != store.Responsible || wanted.tx.IsArchived(seat.Group) {
		return nil
	}
	successor, err := successorOn(wanted.tx, seat, days.Since)
	if err != nil || successor.User == 0 || successor.User == x.Teachers[seat.Group] {
		return err
	}
	if x.Teachers[seat.Group] != seat.User {
		return SuccessorError{Plan{Day: days.Since, From: seat, To: successor}}
	}

	free, err := untilNext(wanted.tx, seat, days.Since)
	if err != nil {
		return err
	}
	if _, err := wanted.withdraw(successor, days.Since); err != nil {
		return err
	}
	return wanted.add(seat, days.Within(free))
}

// successorOn returns the teacher who begins in the group of a seat on a day, or zero.
func successorOn(tx *store.ReadTx, seat Seat, day attendance.Day) (Seat, error) {
	teachers, err := relatedTo(tx, seat)
	if err != nil {
		return Seat{}, err
	}
	for _, m := range teachers {
		if days, ok := m.Days.Find(day.Only()); ok && days.Since == day {
			return seatOf(m), nil
		}
	}
	return Seat{}, nil
}

// untilNext returns the days from since until the seat begins again, or another takes its place in a class.
func untilNext(tx *store.ReadTx, seat Seat, since attendance.Day) (attendance.DayRange, error) {
	g, errGroup := tx.Group(seat.Group)
	related, err := relatedTo(tx, seat)
	if err := cmp.Or(errGroup, err); err != nil {
		return attendance.DayRange{}, err
	}

	free := since.Onwards()
	for _, m := range related {
		for _, days := range m.Days {
			if days.Since > since && (g.Kind == attendance.Class || seatOf(m) == seat) {
				free.Until = min(free.Until, days.Since)
			}
		}
	}
	return free, nil
}

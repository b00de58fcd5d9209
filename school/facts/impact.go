package facts

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// unsavedID stands for the id of a schedule that is yet to be created.
const unsavedID = math.MaxUint64

// errOutranked refuses hours that would have no effect beside an entry that replaces the week of a class.
var errOutranked = invalid.New("replaces_class", invalid.Missing)

// Impact is what a change of hours does to the days up to today: to their letters, or to minutes late or early.
type Impact struct {
	Days, People int // Days counts each person's
	attendance.Dates
	Closed bool // one of the days is in a closed month
}

// Error implements error.
func (i Impact) Error() string {
	return fmt.Sprintf("change of hours needs a confirmation: it changes %d days of %d people", i.Days, i.People)
}

// impactOf returns the impact of replacing the entries of an owner.
func impactOf(ctx context.Context, s *access.Scope, o Owner, old, changed Entries) (impact Impact, err error) {
	days := attendance.DayRange{Since: firstDifference(old, changed) - 1, Until: s.Today() + 1} // a night reaches back
	if days.IsEmpty() {
		return impact, nil
	}
	register, err := s.Register(days.Widen(2)) // the new hours may last over night
	people := []uint64{o.UserID}
	if err == nil && o.GroupID != 0 {
		people, err = s.MembersDuring(o.GroupID, days)
	}
	if err != nil {
		return impact, err
	}
	register.LettersOnly = true

	for _, id := range people {
		_, before, err := register.Read(id)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return impact, err
		}
		differing := differingDays(before, withEntries(before, old, changed), days, s.Now())
		if len(differing) == 0 {
			continue
		}
		span := attendance.Dates{First: differing[0], Last: differing[len(differing)-1]}
		closed, err := recap.ClosedMonths(s.ReadTx, id, span.Days())
		if err != nil {
			return impact, err
		}
		impact.Days += len(differing)
		impact.People++
		impact.First, impact.Last = min(cmp.Or(impact.First, span.First), span.First), max(impact.Last, span.Last)
		impact.Closed = impact.Closed || len(closed) > 0
	}
	return impact, nil
}

// firstDifference returns the first day on which another schedule applies; attendance.Forever for none.
func firstDifference(old, changed Entries) attendance.Day {
	first := attendance.Forever
	for _, e := range slices.Concat(old, changed) {
		days := []attendance.Day{e.Until}
		for _, v := range e.Versions() {
			days = append(days, v.Since)
		}
		for _, day := range days {
			before, _ := old.On(day)
			after, _ := changed.On(day)
			if before.ID != after.ID || before.ScheduleID != after.ScheduleID {
				first = min(first, day)
			}
		}
	}
	return first
}

// withEntries returns the facts of a person as they will be after a change of entries.
func withEntries(f attendance.JudgeInput, old, changed Entries) attendance.JudgeInput {
	f.Entered = slices.DeleteFunc(slices.Clone(f.Entered), func(x attendance.Fact) bool {
		isStored := func(e Entry) bool { return e.seq == x.Seq }
		return slices.ContainsFunc(old, isStored) && !slices.ContainsFunc(changed, isStored)
	})
	for _, e := range changed {
		if e.seq == 0 {
			f.Entered = append(f.Entered, e.facts()...)
		}
	}
	return f
}

// differingDays returns the days on which two sets of facts result in other letters or minutes.
func differingDays(
	a, b attendance.JudgeInput, days attendance.DayRange, now attendance.Millis,
) (differing []attendance.Day) {
	same := func(x, y attendance.Mark) bool {
		return x.Code == y.Code && x.Late == y.Late && x.LeftEarly == y.LeftEarly
	}
	for day := days.Since; day < days.Until; day++ {
		if !slices.EqualFunc(attendance.Judge(a, day, now).Marks, attendance.Judge(b, day, now).Marks, same) {
			differing = append(differing, day)
		}
	}
	return differing
}

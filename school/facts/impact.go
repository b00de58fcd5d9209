package facts

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// A change of facts (stored records such as schedules, holidays and leave) can alter attendance that is already
// recorded. For example, moving the start of school from 07:30 to 07:00 for last week makes some pupils late. This file
// computes that impact, so that the caller can confirm it first.

// replacement is a change of facts that is about to be proposed.
type replacement struct {
	days           attendance.DayRange // the days that the change can affect
	removed, added []attendance.Fact
}

// replace adds one fact to the replacement. old is zero for a new fact, and changed is nil for a deletion.
func (r *replacement) replace(s *access.Scope, old attendance.Fact, changed attendance.Content) {
	seq := s.Meta().Seq + 1 // the sequence number that the change would get, which makes it the newest fact
	// Where notes of leave overlap, their Rank decides. Compute it as the state machine would.
	before, wasNote := old.Content.(attendance.Note)
	if n, isNote := changed.(attendance.Note); wasNote && isNote {
		n.Rank = before.RankAfter(n.Entered(), old.Seq, seq)
		changed = n
	}
	if day, ok := changed.(attendance.SpecialDay); ok {
		day.Rank = old.Order()
		changed = day
	}

	if old.Content != nil {
		r.removed = append(r.removed, old)
		r.include(old.Days())
	}
	if changed != nil {
		r.added = append(r.added, attendance.Fact{ID: old.ID, Seq: seq, Content: changed})
		r.include(changed.Days())
	}
}

// include extends r.days to cover days.
func (r *replacement) include(days attendance.DayRange) {
	if r.days.IsEmpty() {
		r.days = days
	}
	r.days = attendance.DayRange{Since: min(r.days.Since, days.Since), Until: max(r.days.Until, days.Until)}
}

// replacementOf returns what a PutFact or a DeleteFact does to a stored fact.
func replacementOf(s *access.Scope, old attendance.Fact, b attendance.Body) (r replacement) {
	put, _ := b.(attendance.PutFact)
	schedule, isSchedule := old.Content.(attendance.Schedule)
	if !isSchedule {
		r.replace(s, old, put.Content)
		return r
	}

	// A command names one version of a schedule, and the days before that version stay as they are.
	deletion, _ := b.(attendance.DeleteFact)
	changed, since := schedule.Without(deletion.Since), deletion.Since
	if versions := as[attendance.Schedule](put.Content); len(versions.Versions) > 0 {
		changed, since = schedule.With(versions), versions.Versions[0].Since
	}
	r.replace(s, old, changed)
	r.days = since.Onwards()
	return r
}

// users returns the people whom the facts are about, or nil if one of the facts is about a group or the whole school.
func (r replacement) users() (users []uint64) {
	for _, f := range slices.Concat(r.removed, r.added) {
		// A schedule that is not stored yet applies only through its new assignment, which is also among the facts.
		if f.Kind() == attendance.ScheduleFact && f.Seq == 0 {
			continue
		}
		if f.Subject() == 0 {
			return nil
		}
		users = append(users, f.Subject())
	}
	return attendance.Union(users, nil)
}

// apply returns a person's facts as they will be after the replacement.
func (r replacement) apply(user uint64, f attendance.EvalInput) attendance.EvalInput {
	f.Entered = slices.DeleteFunc(slices.Clone(f.Entered), func(x attendance.Fact) bool {
		return slices.ContainsFunc(r.removed, func(old attendance.Fact) bool { return old.Seq == x.Seq })
	})
	for _, x := range r.added {
		if day, ok := x.Content.(attendance.SpecialDay); ok {
			// A holiday or a day with other hours may have different dates for this person.
			x.Content = day.For(user)
		}
		if x.Subject() == 0 || x.Subject() == user {
			f.Entered = withFact(f.Entered, x)
		}
	}
	return f
}

// check returns a [classlist.UnconfirmedError] if the replacement alters past days or closed months (whose reports are
// final) that the caller has not accepted. The leave and the corrections of one person need a confirmation only in a
// closed month.
func (r replacement) check(ctx context.Context, s *access.Scope, c *access.Caller) error {
	if c.Confirmation == nil {
		return nil
	}
	// A night session belongs to the day on which it begins.
	edit := classlist.Edit{Days: r.days.Widen(1), Users: r.users(), Apply: r.apply}
	impact, err := edit.Impact(ctx, unchecked.Tx(s), s.Now())
	if err != nil {
		return err
	}

	// IsAboutCodes matches notes and corrections.
	isLeave := slices.ContainsFunc(slices.Concat(r.removed, r.added), attendance.Fact.IsAboutCodes)
	if isLeave && len(edit.Users) == 1 && len(impact.Closed) == 0 {
		return nil
	}
	return c.Confirmation.Check(impact)
}

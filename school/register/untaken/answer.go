package untaken

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
)

// If no class has any attendance on a school day, that day may have been a holiday that is missing from the calendar.
// The administrator is then asked "was there school on these days?". This file stores the two possible answers.

// schoolDays stores the days for which an administrator has confirmed that there was school. No attendance code depends
// on it.
var schoolDays = items.Plain[attendance.DaySet]("school-days")

// ErrNotAsked refuses an answer to the question "was there school on these days?" for days that it was not asked about.
// [Index.EnterDayOff] requires the days to lie within one of [School.Questions]. [ConfirmSchool] requires only that
// they lie in the period that the administrator's list covers.
var ErrNotAsked = problem.New(problem.CodeNotNow,
	"Attendance was taken on one of these days, or they are already resolved.")

// ConfirmSchool records that there was school on some days of [School.Questions]. Their untaken sessions then appear in
// [School.Days], class by class. The caller must be an administrator.
func ConfirmSchool(ctx context.Context, c *access.Caller, dates attendance.Dates) error {
	var listed attendance.DayRange
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		listed = listedDays(s.Today())
		return nil
	}); err != nil {
		return err
	}
	if days := dates.Days(); days.IsEmpty() || days.Within(listed) != days {
		return ErrNotAsked
	}

	return schoolDays.Update(ctx, items.For(c), func(days *attendance.DaySet) error {
		// Also drop the days that are too old to be listed, so that the stored set stays small.
		*days = days.With(dates.Days()).Without(attendance.DayRange{Until: listed.Since})
		return nil
	})
}

// EnterDayOff enters some days of [School.Questions] into the calendar, as days off for the whole school. name is the
// title of the calendar entry, and key is the request's idempotency key. The caller must be an administrator.
//
// The page that asked the question may be hours old. If it was opened at 08:05 and a teacher took the roll call at
// 08:20, an answer at 09:00 is refused with ErrNotAsked.
func (x *Index) EnterDayOff(ctx context.Context, c *access.Caller, key, name string, dates attendance.Dates) error {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		// A retry skips the check, because its first attempt may already have resolved the question.
		_, isRetry, err := unchecked.Tx(s).Key(c.Principal(), key)
		if err != nil || isRetry {
			return err
		}
		school, err := x.School(s)
		if err != nil {
			return err
		}

		has := func(q attendance.Dates) bool { return q.First <= dates.First && dates.Last <= q.Last }
		if !slices.ContainsFunc(school.Questions, has) {
			return ErrNotAsked
		}
		return nil
	}); err != nil {
		return err
	}

	_, err := facts.Replace(ctx, c, key, 0, attendance.SpecialDay{Name: name, Dates: dates})
	return err
}

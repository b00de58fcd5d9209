package facts

import (
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// Earlier totals are a pupil's numbers of sick, excused and absent days from the part of a semester before hadir began
// to count that pupil's attendance. For example, a school that starts using hadir in October copies July to September
// from its paper register, so that report cards cover the whole semester.

var earlierTotals = Kind{
	Of:         attendance.EarlierTotalsFact,
	Collection: "earlier-totals",
	Permissions: Permissions{
		List:   access.SignedIn.About(access.People),
		Get:    access.SignedIn.About(access.Person),
		Create: access.Staff.About(access.Person),
		Change: access.Staff.About(access.Person),
		Delete: access.Staff.About(access.Person),
	},
	filters:  []string{"date", "from", "to", "user_id"},
	read:     readEarlierTotals,
	check:    func(s *access.Scope, c attendance.Content) error { return s.NeedToChangeEarlierTotals(c.Subject()) },
	complete: completeEarlierTotals,
}

var errSecondTotals = problem.New(
	problem.Code(attendance.TooMany.String()), "The pupil already has earlier totals in this semester. Change them.")

// readEarlierTotals reads totals, which always begin on the first day of their semester.
func readEarlierTotals(r reader, old attendance.Content) attendance.Content {
	x := as[attendance.EarlierTotals](old)
	r.subject(&x.UserID)
	r.Require("user_id", x.UserID != 0)
	r.requireIfNew("last", r.day("last", &x.Last))
	x.First = recap.Semester(x.Last).Since
	r.dayCount("sick", &x.Sick)
	r.dayCount("excused", &x.Excused)
	r.dayCount("absent", &x.Absent)
	return x
}

func (r reader) dayCount(field string, to *int32) {
	if n, ok := r.Int(field, 0, attendance.MaxDates); ok {
		*to = int32(n)
	}
}

// completeEarlierTotals adds nothing. It refuses totals that the pupil's calendar makes impossible.
func completeEarlierTotals(
	s *access.Scope, old attendance.Fact, changed attendance.Content,
) (attendance.Content, error) {
	x, isPut := changed.(attendance.EarlierTotals)
	if !isPut {
		return changed, nil
	}
	u, err := unchecked.Tx(s).User(x.UserID)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, refusal(attendance.UnknownUser)
	case err != nil:
		return nil, err
	case u.Role != attendance.Student:
		return nil, problem.InvalidField("user_id", invalid.Choice, "a pupil")
	}

	row, err := readEarlierRow(s, u, recap.Semester(x.Last))
	if err != nil {
		return nil, err
	}
	if row.stored.ID != 0 && row.stored.ID != old.ID {
		return nil, errSecondTotals
	}
	if err := row.check(x, s.Today()); err != nil {
		return nil, err
	}
	return x, nil
}

// EarlierRow is a pupil's row in the form for earlier totals.
type EarlierRow struct {
	attendance.User

	// Totals contains the stored numbers, and the days that the form asks about: the days that the stored totals cover,
	// and the days up to yesterday for which the report card has no data. Today is left out, because hadir may still
	// begin to count attendance today. Totals covers no days if there is nothing to enter.
	Totals attendance.EarlierTotals

	stored   attendance.Fact // zero if the pupil has no totals in the semester
	semester attendance.DayRange
	calendar *attendance.EvalInput // the pupil's schedule and holidays
}

func readEarlierRow(s *access.Scope, u attendance.User, semester attendance.DayRange) (EarlierRow, error) {
	f, err := unchecked.Tx(s).ScheduleOf(u, semester)
	if err != nil {
		return EarlierRow{}, err
	}
	stored, err := unchecked.Tx(s).EarlierTotals(u.ID, semester)
	if err != nil {
		return EarlierRow{}, err
	}

	row := EarlierRow{User: u, semester: semester, calendar: &f}
	if len(stored) > 0 {
		row.stored = stored[0]
	}
	x := as[attendance.EarlierTotals](row.stored.Content)
	// If the semester begins with days that have no data, extend the totals over them, but at most to yesterday.
	if lacking := f.Lacking(semester, x); !lacking.IsEmpty() {
		x.Last = max(x.Last, min(lacking.Until, s.Today())-1)
	}
	x.UserID, x.First = u.ID, semester.Since
	row.Totals = x
	return row, nil
}

// IsStored reports whether the pupil has earlier totals in the semester.
func (row EarlierRow) IsStored() bool { return row.stored.ID != 0 }

// StoredLast returns the last day of the stored totals, or 0. If it precedes Totals.Last, the teacher still has to
// enter the days in between.
func (row EarlierRow) StoredLast() attendance.Day {
	return as[attendance.EarlierTotals](row.stored.Content).Last
}

// SchoolDays returns the number of school days that the row covers, which is the highest possible sum of its totals.
func (row EarlierRow) SchoolDays() int {
	return row.calendar.PlannedDays(row.Totals.Days(), row.semester.Until-1)
}

// check returns an invalid.Field unless x can replace the row's totals. Totals cannot be extended to a day whose
// attendance hadir already counts. They may keep the days that they cover, even if the school has since moved its first
// counted day to an earlier date.
func (row EarlierRow) check(x attendance.EarlierTotals, today attendance.Day) error {
	switch {
	case x.Last > max(today-1, row.Totals.Last):
		return invalid.New("last", invalid.After, "yesterday")
	case x.Last > row.Totals.Last:
		return invalid.New("last", invalid.Counted, max(row.Totals.Last+1, x.First))
	}
	row.Totals = x
	return x.CheckSum(row.SchoolDays())
}

package schoolday

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// ReadMonth returns a person's attendance codes for the month that contains a day. link returns the URL of a day;
// without linkDays, only the adjacent months are links. The result contains only the days that the caller may see, and
// is nil if there are none.
func ReadMonth(tx *access.Scope, user uint64, current attendance.Day, link func(attendance.Day) string, linkDays bool) (*Month, error) {
	days := current.Month()
	visible, err := tx.ToView(days).DaysOf(user)
	if err != nil || !visible.Overlaps(days) {
		return nil, err
	}
	person, err := register.ReadPerson(tx, user, days)
	if err != nil {
		return nil, err
	}
	return DrawMonth(tx, person.AsShown(tx).Result, visible, current, link, linkDays), nil
}

// DrawMonth returns the calendar of a month, from a person's computed attendance and visible days.
func DrawMonth(
	tx *access.Scope, result func(attendance.Day) attendance.DayResult, visible attendance.DaySet,
	current attendance.Day, link func(attendance.Day) string, linkDays bool,
) *Month {
	days := current.Month()
	month := &Month{First: days.Since.Time()}
	// Link to the nearest visible day before and after this month.
	if earlier := visible.Without(days.Since.Onwards()); len(earlier) > 0 {
		month.Previous = link(earlier[len(earlier)-1].Until - 1)
	}
	if later, ok := visible.Find(days.Until.Onwards()); ok {
		month.Next = link(max(later.Since, days.Until))
	}
	// Fill one row for each week from Monday (weekday 0). A future day shows only what is already known, such as leave,
	// and does not count in the totals.
	var totals attendance.Totals
	for day := days.Since; day < days.Until; day++ {
		if day == days.Since || day.Weekday() == 0 {
			month.Weeks = append(month.Weeks, [7]*MonthDay{})
		}
		cell := &MonthDay{Date: day.Time(), Current: day == tx.Today()}
		month.Weeks[len(month.Weeks)-1][day.Weekday()] = cell
		if !visible.Overlaps(day.Only()) {
			continue
		}
		if linkDays {
			cell.Href, cell.Current = link(day), day == current
		}
		v := result(day)
		for _, m := range v.Marks {
			if m.Code != attendance.NotYet || day <= tx.Today() {
				cell.Marks = append(cell.Marks, MemberView(tx, "", m))
			}
		}
		if day <= tx.Today() {
			totals.Add(v.Codes())
			for _, m := range v.Marks {
				month.Late += int(m.Late)
			}
		}
	}
	// Totals are counted in half days.
	for code := attendance.Present; code <= attendance.Absent; code++ {
		month.Totals = append(month.Totals, Total{Code: ui.Code(code.String()), Halves: int(totals[code])})
	}
	if n := totals[attendance.Unknown]; n > 0 {
		month.Totals = append(month.Totals, Total{Code: ui.Unknown, Halves: int(n)})
	}
	return month
}

// ReadSemesterTotals returns a person's totals in the semester of day.
func ReadSemesterTotals(tx *access.Scope, user uint64, day attendance.Day) (Semester, error) {
	sum, err := recap.ReadPersonTotals(tx, user, day)
	if err != nil {
		return Semester{}, err
	}
	return SemesterView(sum, day, tx.Today()), nil
}

// SemesterView returns totals of the semester of day as a page shows them.
func SemesterView(sum recap.PersonTotals, day, today attendance.Day) Semester {
	days, coverage := recap.Semester(day), page.CoverageView(sum.Coverage)
	semester := Semester{
		Dates:       ui.Dates{First: days.Since.Time(), Last: (days.Until - 1).Time()},
		IsUncounted: coverage.NotYet && coverage.From.IsZero(),
		IsCurrent:   days == recap.Semester(today), IsExtract: sum.IsExtract,
	}
	for _, code := range []attendance.Code{attendance.Sick, attendance.Excused, attendance.Absent, attendance.Late} {
		if n := sum.Totals[code]; n > 0 {
			semester.Totals = append(semester.Totals, Total{Code: ui.Code(code.String()), Halves: int(n)})
		}
	}
	if n := sum.Totals[attendance.Unknown]; n > 0 {
		semester.Totals = append(semester.Totals, Total{Code: ui.Unknown, Halves: int(n)})
	}
	return semester
}

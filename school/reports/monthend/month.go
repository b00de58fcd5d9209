package monthend

import (
	"context"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/timesheet"
)

// Month contains the sheets of a month.
type Month struct {
	Days   attendance.DayRange
	Sheets []recap.Sheet // of all groups that had school or are closed, in the order of a school
	Staff  []recap.Sheet // those among them that have a timesheet
}

// Read returns a month. The caller must be one who may close it.
func Read(ctx context.Context, s *access.Scope, days attendance.DayRange) (Month, error) {
	sheets, err := recap.ReadEach(s, recap.Selection{Days: days, View: recap.Days}, ctx.Err)
	if err != nil {
		return Month{}, err
	}
	return monthOf(s, days, sheets)
}

func monthOf(s *access.Scope, days attendance.DayRange, sheets []recap.Sheet) (Month, error) {
	m := Month{Days: days, Sheets: slices.DeleteFunc(sheets, recap.Sheet.IsBlank)}
	departments, err := timesheet.Departments(s, days)
	if err != nil {
		return m, err
	}
	for _, group := range m.Sheets {
		if slices.ContainsFunc(departments, func(g attendance.Group) bool { return g.ID == group.GroupID }) {
			m.Staff = append(m.Staff, group)
		}
	}
	return m, nil
}

// ErrMoreOpen is the refusal of Close.
var ErrMoreOpen = errors.New("more is open than the caller has accepted")

// Shown describes the page on which the caller saw the month's outstanding tasks.
type Shown struct {
	Open int    // see [Open.Len]
	Seq  uint64 // the last event that it included
}

// Close closes a month for all groups; see [recap.Close]. If more is open than was shown, or a request is newer, it
// returns ErrMoreOpen and stores nothing.
func Close(ctx context.Context, c *access.Caller, days attendance.DayRange, shown Shown, reason string) error {
	var open Open
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		m, err := Read(ctx, s, days)
		if err != nil {
			return err
		}
		open, err = m.ReadOpen(s)
		return err
	}); err != nil {
		return err
	}
	isNewer := func(request attendance.Fact) bool { return request.Seq > shown.Seq }
	if open.Len() > shown.Open || slices.ContainsFunc(open.Requests, isNewer) {
		return ErrMoreOpen
	}

	_, err := recap.Close(ctx, c, recap.Selection{Days: days, View: recap.Days}, reason)
	return err
}

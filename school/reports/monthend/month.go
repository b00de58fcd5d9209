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

// Month contains the sheets of a month. A sheet is the attendance report of one group. At the end of the month, the
// school closes it: each sheet is stored as an immutable copy, which is then printed and signed.
type Month struct {
	Days   attendance.DayRange
	Sheets []recap.Sheet // of all groups that had school or are closed, sorted by grade and name
	Staff  []recap.Sheet // the subset of Sheets that belongs to departments with staff
}

// Read returns the sheets of the month that days spans. The caller must have permission to close the month.
func Read(ctx context.Context, s *access.Scope, days attendance.DayRange) (Month, error) {
	sheets, err := recap.ReadEach(s, recap.Selection{Days: days, View: recap.Days}, ctx.Err)
	if err != nil {
		return Month{}, err
	}
	return monthOf(s, days, sheets)
}

// monthOf returns the Month that consists of sheets, without the blank sheets.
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

// ErrMoreOpen means that a month was not closed, because it has outstanding tasks that the caller has not accepted.
var ErrMoreOpen = errors.New("more is open than the caller has accepted")

// Shown describes the page on which the caller saw the month's outstanding tasks.
type Shown struct {
	Open int    // the number of outstanding tasks on the page; see [Open.Len]
	Seq  uint64 // sequence number of the last event that the page reflects
}

// Close closes a month for all groups; see [recap.Close]. The caller may close it despite outstanding tasks, but must
// have seen them. Close returns ErrMoreOpen, and stores nothing, if there are more tasks than shown.Open, or if an
// undecided leave request is newer than shown.Seq.
func Close(ctx context.Context, c *access.Caller, days attendance.DayRange, shown Shown, reason string) error {
	var open Open
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		m, err := Read(ctx, s, days)
		if err != nil {
			return err
		}
		open, err = m.ReadOpen(ctx, s)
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

// CloseIfComplete closes the month of one group like [recap.Close]. It returns ErrMoreOpen, and stores nothing, if the
// revision would have an unknown attendance code or incomplete working time.
func CloseIfComplete(ctx context.Context, c *access.Caller, sel recap.Selection, reason string) error {
	var hours []Hours
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		if !s.MayCloseMonth() { // Package recap refuses the caller below.
			return nil
		}
		sheets, err := recap.ReadEach(s, sel, ctx.Err)
		if err != nil {
			return err
		}
		hours, err = ReadHours(ctx, s, sheets[0])
		return err
	}); err != nil {
		return err
	}
	if len(hours) > 0 {
		return ErrMoreOpen
	}

	_, err := recap.CloseIfTaken(ctx, c, sel, reason)
	if errors.Is(err, recap.ErrNotTaken) {
		return ErrMoreOpen
	}
	return err
}

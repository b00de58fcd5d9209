package monthend

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// This file finds the outstanding tasks that the attendance codes of a sheet do not reveal: hours that are incomplete,
// marks that contradict each other, and check-ins that do not count yet.

// Hours lists the sessions of a staff member whose working time is incomplete. Closing stores the month's hours.
type Hours struct {
	attendance.User
	NoCheckOut recap.NotTaken // an arrival has no departure, and so adds no time
	Doubtful   recap.NotTaken // a check-in has an inferred direction, or adds no time
}

// ReadHours returns the incomplete working time that closing one sheet would store. It returns nothing for a sheet that
// cannot be closed now, and for a group that is no department with staff.
func ReadHours(ctx context.Context, s *access.Scope, group recap.Sheet) ([]Hours, error) {
	if !group.NeedsClosing() || group.IsUnfinished() {
		return nil, nil
	}
	m, err := monthOf(s, group.Days, []recap.Sheet{group})
	if err != nil || len(m.Staff) == 0 {
		return nil, err
	}
	return m.appendHours(ctx, s, nil, group.GroupID)
}

// appendHours appends the staff of a department whose working time is incomplete, unless they are listed already. A
// department without a gate and without any hours keeps attendance by roll calls, and has no check-outs to miss.
func (m Month) appendHours(ctx context.Context, s *access.Scope, all []Hours, department uint64) ([]Hours, error) {
	sel := timesheet.Selection{GroupID: department, Days: m.Days, View: timesheet.TotalsView}
	report, err := timesheet.Read(ctx, s, sel)
	if err != nil || (report.Totals.Worked == 0 && !settings.Gate.IsOn(s)) {
		return all, err
	}

	for _, sheet := range report.Sheets {
		h := hoursOf(sheet)
		isListed := slices.ContainsFunc(all, func(other Hours) bool { return other.ID == h.ID })
		if sheet.Role != attendance.Student && !isListed && len(h.NoCheckOut)+len(h.Doubtful) > 0 {
			all = append(all, h)
		}
	}
	return all, nil
}

func hoursOf(sheet timesheet.Sheet) Hours {
	h := Hours{User: sheet.User}
	for _, day := range sheet.Days {
		for i, x := range day.Sessions {
			session := recap.Session{Day: day.Date, Number: uint8(i + 1)}
			if x.NoCheckOut {
				h.NoCheckOut.Insert(session)
			} else if x.IsDoubtful() && !x.Running && x.Flags&attendance.Corrected == 0 {
				h.Doubtful.Insert(session)
			}
		}
	}
	return h
}

// readDisputes returns the sessions in which two teachers contradict each other about a member of a group; see
// [attendance.Dispute].
func (m Month) readDisputes(s *access.Scope, register *store.Register, group recap.Sheet) (Roll, error) {
	disputed := Roll{GroupID: group.GroupID, Name: group.Name}
	for _, row := range group.Rows {
		marks, err := unchecked.Tx(s).Observations(row.ID, m.Days)
		if err != nil {
			return Roll{}, err
		}
		if !slices.ContainsFunc(marks, func(o attendance.Observed) bool { return o.Yields.IsBlind() }) {
			continue
		}

		_, facts, err := register.Read(row.ID)
		if err != nil {
			return Roll{}, err
		}
		for day := m.Days.Since; day < m.Days.Until; day++ {
			for i, mark := range attendance.Evaluate(facts, day, s.Now()).Marks {
				d, isOpen := facts.Dispute(attendance.DatedSession{Day: day, Number: uint8(i + 1)}, mark)
				if isOpen && d.Tick.GroupID == group.GroupID {
					disputed.Sessions.Insert(recap.Session{Day: day, Number: uint8(i + 1)})
				}
			}
		}
	}
	return disputed, nil
}

// countWaitingLines returns how many check-ins of the month have come from attendance machines, and wait for approval.
func (m Month) countWaitingLines(tx *store.ReadTx) (n int, _ error) {
	for device := uint64(1); device < tx.Meta().NextToken; device++ {
		for line, err := range tx.Bundle(device, "") {
			if err != nil {
				return 0, err
			}
			if m.Days.Has(attendance.UTCDay(line.Wall)) { // Wall is the local time, written as if it were UTC.
				n++
			}
		}
	}
	return n, nil
}

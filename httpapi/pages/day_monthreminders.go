package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/monthend"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// hintDays is for how many days of a month a homeroom teacher is reminded of the last one.
const hintDays = 10

func lastMonth(tx *access.Scope) attendance.DayRange { return (tx.Today().Month().Since - 1).Month() }

// readMonthCard returns the card of a first page, or nil unless the last month waits for the caller to close it.
func readMonthCard(tx *access.Scope) (*ui.MonthCard, error) {
	if !tx.MayCloseMonth() {
		return nil, nil
	}
	month := lastMonth(tx)
	p, err := monthend.ReadProgress(tx.ReadTx, month)
	if err != nil || p.Waiting == 0 {
		return nil, err
	}
	return &ui.MonthCard{
		Month: month.Since.Time(), Href: monthEndOf(month), Closed: p.Closed, Groups: p.Closed + p.Waiting,
	}, nil
}

// readMonthHints returns the caller's own classes with a ? or an A in the last month, as far as she can repair it.
func readMonthHints(r *request, tx *access.Scope) (hints []ui.MonthHint, err error) {
	month := lastMonth(tx)
	if tx.Today() >= month.Until+hintDays {
		return nil, nil
	}
	for _, id := range tx.GroupsOf(tx.Viewer.ID, store.Responsible) {
		may, err := tx.MayTakeRoll(id, month.Since)
		if err != nil {
			return nil, err
		}
		if !may {
			continue
		}

		sel := recap.Selection{GroupID: id, Days: month, View: recap.Days}
		sheets, err := recap.Read(r.Context(), tx, sel)
		if err != nil {
			return nil, err
		}
		if s := sheets[0]; s.HasRoll && s.Totals[attendance.Absent]+s.Totals[attendance.Unknown] > 0 {
			hints = append(hints, ui.MonthHint{
				Link: ui.Link{Name: s.Name, Href: recapOf(sel)}, Month: month.Since.Time(),
				NotTaken: s.NotTaken.Dates(langOf(r.Request)),
				Absent:   uiMiss(s.Totals, attendance.Absent, langOf(r.Request)),
			})
		}
	}
	return hints, nil
}

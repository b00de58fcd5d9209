package pages

import (
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// readNewRules reads the notice after an upgrade. It names the closed months that are drafts now, each with its groups.
func (s *Site) readNewRules(r *request, tx *access.Scope, d *ui.AdminHome) error {
	d.HasNewRules = recap.HasNewRules(tx.ReadTx)
	if !d.HasNewRules {
		return nil
	}

	drafts, err := s.oldDrafts.Read(r.Context(), tx)
	if err != nil {
		return err
	}

	grade.Sort(drafts, func(draft recap.Sheet) string { return draft.Name })
	groups := make(map[attendance.Day][]string)
	for _, draft := range drafts {
		groups[draft.Days.Since] = append(groups[draft.Days.Since], draft.Name)
	}

	for _, first := range slices.Sorted(maps.Keys(groups)) {
		month := recap.Selection{Days: first.Month(), View: recap.Days}
		link := ui.Link{Name: recap.PeriodName(month.Days, langOf(r.Request)), Href: recapOf(month)}
		d.OldDrafts = append(d.OldDrafts, ui.DraftMonth{Link: link, Groups: strings.Join(groups[first], ", ")})
	}
	return nil
}

func confirmNewRules(r *request, _ *form, _ *ui.AdminHome) (next, error) {
	return done(adminPath, "changed"), recap.ConfirmNewRules(r.Context(), r.Caller)
}

package recap

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// needsMinutes reports whether the minutes of a sheet must be computed: to compare them with its last revision, or to
// store them for a department with staff. A club of pupils has no timesheet.
func (r reader) needsMinutes(s Sheet, g attendance.Group) bool {
	if s.isStored || s.level < attendance.MinutesLevel {
		return false
	}
	if n := len(s.Revisions); n > 0 && s.Revisions[n-1].HasMinutes {
		return true
	}

	isStaff := func(row Row) bool { return row.Role != attendance.Student }
	return r.toClose && g.Kind == attendance.Department && slices.ContainsFunc(s.Rows, isStaff)
}

// addMinutes adds to each row the minutes of its days in the group, as its timesheet has them.
func (r reader) addMinutes(s *Sheet) error {
	register, err := r.Register(r.Days.Widen(2)) // See attendance.Worked.
	if err != nil {
		return err
	}

	now := r.Now()
	for i := range s.Rows {
		_, facts, err := register.Read(s.Rows[i].ID)
		if err != nil {
			return err
		}
		for day := r.Days.Since; day < min(r.Days.Until, s.today+1); day++ {
			if facts.InAny(day, s.GroupID) {
				s.Rows[i].Minutes.Add(attendance.MinutesOn(facts, day, now))
			}
		}
	}
	s.HasMinutes = true
	return nil
}

// minutesNote lists the minutes of each row. A printed month has no room for more columns.
func (s Sheet) minutesNote(l sheet.Language) string {
	all := make([]string, len(s.Rows))
	for i, row := range s.Rows {
		m := row.Minutes
		all[i] = fmt.Sprintf("%s %s / %d / %d", row.Name, sheet.Duration(int(m.Worked)).Text, m.Late, m.Early)
	}
	return l.Text("sheet.staff.minutes", strings.Join(all, " · "))
}

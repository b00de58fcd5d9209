package recap

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// This file adds the working time of staff to a sheet, a group's attendance report: the minutes worked, late and left
// early. Closing a month stores the sheet as a revision, an immutable copy. A department's revision includes these
// minutes, so that a later change to a signed timesheet is detected.

// needsMinutes reports whether the minutes of a sheet must be computed: to compare them with its last revision, or to
// store them for a department with staff. A club of pupils has no timesheet.
func (r reader) needsMinutes(s Sheet, g attendance.Group) bool {
	if s.isStored { // A sheet that is read from a revision has its minutes already.
		return false
	}
	if n := len(s.Revisions); n > 0 && s.Revisions[n-1].HasMinutes {
		return true
	}

	isStaff := func(row Row) bool { return row.Role != attendance.Student }
	return r.toClose && g.Kind == attendance.Department && slices.ContainsFunc(s.Rows, isStaff)
}

// addMinutes adds to each row the minutes of its days in the group, as its timesheet has them. The rows must be
// ascending by id.
func (r reader) addMinutes(s *Sheet) error {
	// A stay at work may cross midnight, so read two more days on each side; see attendance.Worked.
	register, err := unchecked.Tx(r).Register(r.Days.Widen(2))
	if err != nil {
		return err
	}

	users := make([]uint64, len(s.Rows))
	for i, row := range s.Rows {
		users[i] = row.ID
	}
	register.Prefetch(users)

	now := r.Now()
	for i, user := range users {
		_, facts, err := register.Read(user)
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

// rowsPerNote keeps a note below the 32,767 characters that a cell of a workbook can contain.
const rowsPerNote = 100

// minutesNotes returns lines for below the table that list the minutes of each row. A printed month has no room for
// more columns.
func (s Sheet) minutesNotes(l sheet.Language) (notes []string) {
	all := make([]string, len(s.Rows))
	for i, row := range s.Rows {
		all[i] = row.Name + " " + minutesText(row.Minutes)
	}
	for part := range slices.Chunk(all, rowsPerNote) {
		notes = append(notes, l.Text("sheet.staff.minutes", strings.Join(part, " · ")))
	}
	return notes
}

// minutesText returns the hours worked, the minutes late and the minutes left early, as in "8:10 / 20 / 15".
func minutesText(m attendance.WorkMinutes) string {
	return fmt.Sprintf("%s / %d / %d", sheet.Duration(int(m.Worked)).Text, m.Late, m.Early)
}

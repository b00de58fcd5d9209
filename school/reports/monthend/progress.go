package monthend

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Progress counts the closed groups of a past month, and those that still need closing. Closing stores a group's
// attendance report as a revision, an immutable copy for signing.
type Progress struct {
	Closed  int // groups with a revision of the month
	Waiting int // groups that had school in the month, and have no revision
}

// ReadProgress returns the progress of a month. It reads about one person for each group that is not closed, so it is
// cheap enough for a reminder on a page that is opened often. It checks no permissions.
func ReadProgress(state structure.Reader, month attendance.DayRange) (p Progress, err error) {
	tx := unchecked.Tx(state)
	if tx.Params().CountsFrom >= month.Until { // The school began to count attendance only after this month.
		return p, nil
	}
	groups, err := tx.GroupsDuring(month)
	if err != nil {
		return p, err
	}

	// Each revision is stored as a ClosingFact, whose days end with its month.
	closed := make(map[uint64]bool)
	for row := range tx.FactRows(attendance.ClosingFact, 0) {
		closed[row.Group] = closed[row.Group] || row.Until == month.Until
	}
	for _, g := range groups {
		if closed[g.ID] {
			p.Closed++
			continue
		}
		waits, err := hadSchool(tx, g.ID, month)
		if err != nil {
			return p, err
		}
		if waits {
			p.Waiting++
		}
	}
	return p, nil
}

// hadSchool reports whether a member of a group had school in a month. To stay cheap, it stops after the first person
// who was a member for the whole month.
func hadSchool(tx *store.ReadTx, group uint64, month attendance.DayRange) (bool, error) {
	members, err := classlist.Members(tx, group, month)
	if err != nil {
		return false, err
	}

	for _, id := range members {
		u, err := tx.User(id)
		if err != nil {
			return false, err
		}
		f, err := tx.ScheduleOf(u, month)
		if err != nil {
			return false, err
		}
		for day := month.Since; day < month.Until; day++ {
			if f.InAny(day, group) && len(f.Sessions(day)) > 0 {
				return true, nil
			}
		}
		if slices.Contains(f.Groups[group].Within(month), month) {
			break
		}
	}
	return false, nil
}

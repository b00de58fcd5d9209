package register

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
)

// NoteCountsFrom detects a note (a sick report or other leave) that begins before its user's attendance is counted, so
// that its first days have no effect. For such a note, it returns the first counted day. It returns
// attendance.Undecided while the school has not chosen its first counted day, and 0 for any other note. For example, if
// a pupil joins the school on 12 July, a sick note for 10 to 14 July returns 12 July.
func NoteCountsFrom(state structure.Reader, n attendance.Note) (attendance.Day, error) {
	tx := unchecked.Tx(state)
	if n.State != attendance.Requested && n.State != attendance.Approved {
		return 0, nil
	}
	if tx.Params().CountsFrom == attendance.Undecided {
		return attendance.Undecided, nil
	}
	u, err := tx.User(n.UserID)
	if err != nil {
		return 0, err
	}

	// The first day settles almost every note, and is much cheaper to read than the year that follows it.
	year := attendance.DayRange{Since: n.First, Until: n.First + attendance.MaxDates}
	for _, days := range []attendance.DayRange{n.First.Only(), year} {
		f, err := tx.ScheduleOf(u, days)
		if err != nil {
			return 0, err
		}
		f.Classless = nil // A note also counts on a day that a pupil spends only in clubs.
		// The coverage is the part of days in which the user's attendance counts.
		switch c := f.Coverage(days, 0); {
		case c.Since == n.First:
			return 0, nil
		case c.IsPartial() && !c.IsEmpty():
			return c.Since, nil
		}
	}
	return 0, nil
}

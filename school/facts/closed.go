package facts

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// This file protects closed months, whose reports are final. Only an administrator may change a note (a record of
// leave) or a correction (attendance that was set by hand) in such a month, and must give a new reason for each change.
//
// Notes and corrections are facts, that is, stored records. They set attendance codes, such as sick or absent, for
// sessions.

var (
	errClosed        = problem.New(problem.CodeMonthClosed, "Ask an administrator.")
	errClosedLongAgo = problem.Forbidden(problem.RuleClosedMonth,
		"Extended permissions end when a month is closed. Ask an administrator.")
	errClosedDeletion = problem.New(problem.CodeMonthClosed, "A deletion has no reason. Undo the entry instead.")
)

// closedMonths returns the closed months in which the given facts set attendance codes. All facts are about one user,
// and any of them may be nil.
func closedMonths(s *access.Scope, all ...attendance.Content) (user uint64, months []recap.Selection, err error) {
	for _, c := range all {
		if !attendance.SetsCodes(c) { // Only corrections and approved leave set attendance codes.
			continue
		}
		user = c.Subject()
		found, err := closedMonthsOf(s, c)
		if err != nil {
			return 0, nil, err
		}
		for _, month := range found {
			if !slices.Contains(months, month) {
				months = append(months, month)
			}
		}
	}
	return user, months, nil
}

// closedMonthsOf returns the closed months that a fact is about, whatever its state.
func closedMonthsOf(s *access.Scope, c attendance.Content) ([]recap.Selection, error) {
	days, err := daysOf(s, c)
	if err != nil {
		return nil, err
	}
	return recap.ClosedMonths(unchecked.Tx(s), c.Subject(), days)
}

// daysOf returns the days whose attendance codes a fact sets. A night session belongs to the day on which it begins, so
// continuous leave (one span over several days) from 1 December at 02:00 can also affect 30 November.
func daysOf(s *access.Scope, c attendance.Content) (attendance.DayRange, error) {
	days, n := c.Days(), as[attendance.Note](c)
	if !n.Continuous {
		return days, nil
	}

	eve := n.First - 1
	f, err := scheduleOf(s, n.UserID, eve.Only())
	if err != nil {
		return attendance.DayRange{}, err
	}
	if partsOn(&f, n, eve) != (noteParts{}) {
		days.Since = eve
	}
	return days, nil
}

// ChangedMonths returns the closed months that replacing a note or a correction affects. Either version may be nil.
//
// A note may reach into a closed month and still be changed, as long as its effect on that month stays the same.
// Its text explains that month's codes, so only an administrator may change the text.
func ChangedMonths(s *access.Scope, old, changed attendance.Content) ([]recap.Selection, error) {
	_, months, err := closedMonths(s, old, changed)
	after, isNote := changed.(attendance.Note)
	if err != nil || !isNote {
		return months, err
	}
	before := as[attendance.Note](old)
	if before.Text != after.Text && s.Viewer.Role != attendance.Admin {
		before = attendance.Note{} // For this caller, it is another note.
	}
	differs, err := differIn(s, months, before, after)
	if err != nil || !differs {
		return nil, err
	}
	return months, nil
}

// checkClosed returns a problem if a change affects a closed month, unless an administrator makes it and gives a new
// reason. A deletion cannot carry a reason, so it is refused.
func checkClosed(s *access.Scope, old, changed attendance.Content) error {
	months, err := ChangedMonths(s, old, changed)
	before := as[attendance.Note](old)
	after, isNote := changed.(attendance.Note)

	switch {
	case err != nil || len(months) == 0:
		return err
	case s.Viewer.Role != attendance.Admin && old == nil && needsWiderPermissions(s, changed):
		return errClosedLongAgo
	case s.Viewer.Role != attendance.Admin:
		return errClosed
	case changed == nil:
		return errClosedDeletion
	case isNote && (after.Text == "" || after.Text == before.Text):
		return problem.InvalidField("text", invalid.Missing)
	case !isNote && as[attendance.Correction](changed).Reason == as[attendance.Correction](old).Reason:
		return problem.InvalidField("reason", invalid.Missing)
	}
	return nil
}

// needsWiderPermissions reports whether a new fact begins before [access.Scope.RecentDays], so that a teacher needs
// extended permissions to enter it. In a closed month, such a fact is refused as forbidden rather than as month_closed,
// because API clients rely on that error code.
func needsWiderPermissions(s *access.Scope, c attendance.Content) bool {
	return c.Days().Since < s.RecentDays().Since
}

// differIn reports whether two versions of a note have a different effect on any session in the given months.
func differIn(s *access.Scope, months []recap.Selection, before, after attendance.Note) (bool, error) {
	for _, month := range months {
		f, err := scheduleOf(s, after.UserID, month.Days)
		if err != nil {
			return false, err
		}
		for day := month.Days.Since; day < month.Days.Until; day++ {
			if partsOn(&f, before, day) != partsOn(&f, after, day) {
				return true, nil
			}
		}
	}
	return false, nil
}

// noteParts contains the part of a note that applies to each session of a day, without its text. An element is zero if
// no part applies.
type noteParts [attendance.MaxSessions]attendance.Note

// partsOn returns the parts of a note that apply on a day. f contains the person's schedule.
func partsOn(f *attendance.EvalInput, n attendance.Note, day attendance.Day) (parts noteParts) {
	n.Text = ""
	for i := range parts {
		if part, ok := f.NoteOn(n, day, uint8(i+1)); ok {
			parts[i] = part.Entered()
		}
	}
	return parts
}

// scheduleOf returns the facts that determine a user's sessions. For an unknown user it returns no facts and no error,
// because the state machine will refuse the command.
func scheduleOf(s *access.Scope, user uint64, days attendance.DayRange) (attendance.EvalInput, error) {
	u, err := unchecked.Tx(s).User(user)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return attendance.EvalInput{}, nil
	case err != nil:
		return attendance.EvalInput{}, err
	}
	return unchecked.Tx(s).ScheduleOf(u, days)
}

package facts

import (
	"slices"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/access"
	"hadir/school/problem"
	"hadir/school/reports/recap"
)

var (
	errClosed         = problem.New(problem.CodeMonthClosed, "Ask an administrator.")
	errClosedDeletion = problem.New(problem.CodeMonthClosed, "A deletion has no reason. Enter a correction instead.")
)

// closedMonths returns the closed months whose letters some facts about one user set. A fact may be nil.
func closedMonths(s *access.Scope, all ...attendance.Content) (user uint64, months []recap.Selection, err error) {
	for _, c := range all {
		if !attendance.SetsLetters(c) {
			continue
		}
		user = c.Subject()
		found, err := recap.ClosedMonths(s.ReadTx, user, c.Days())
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

// checkClosed returns a problem if a change of a closed month lacks an administrator or a reason of its own.
func checkClosed(s *access.Scope, old, changed attendance.Content) error {
	_, months, err := closedMonths(s, old, changed)
	before, after := as[attendance.Note](old), as[attendance.Note](changed)
	isNote := after.UserID != 0
	affected := func(month recap.Selection) bool {
		return !isNote || effect(before, month.Days) != effect(after, month.Days)
	}
	switch {
	case err != nil || !slices.ContainsFunc(months, affected):
		return err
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

// effect returns the part of a note that matters for some days.
func effect(n attendance.Note, days attendance.Period) attendance.Note {
	n.Text = ""
	return n.During(days).Entered()
}

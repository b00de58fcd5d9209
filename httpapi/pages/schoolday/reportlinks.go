package schoolday

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/teaching"
)

// This file builds the URLs of reports, of a person's day and of roll calls. A recap is the attendance report of a
// group for a period. A summons is a letter that asks a pupil's parents to come to school.

// MonthEndOf returns the URL of the page on which the school makes a month's reports final.
func MonthEndOf(month attendance.DayRange) string {
	return paths.MonthEnd + "/" + month.Since.Time().Format(attendance.MonthLayout)
}

// RecapOf returns the URL of the recap that sel selects. more contains further query parameters, as pairs of name and
// value.
func RecapOf(sel recap.Selection, more ...string) string {
	return page.URL(paths.Recap, ParamsOf(sel, more...)...)
}

// ParamsOf returns more, followed by the query parameters of a selection, as name-value pairs. The day-by-day view is
// selected by its month, and the other views by their first and last day.
func ParamsOf(sel recap.Selection, more ...string) []string {
	more = append(more, "group_id", web.Cursor(sel.GroupID), "revision", web.Cursor(uint64(sel.Revision)))
	if sel.View == recap.Days {
		return append(more, "month", sel.Days.Since.Time().Format(attendance.MonthLayout))
	}
	return append(more, "view", string(sel.View), "from", sel.Days.Since.String(), "to", (sel.Days.Until - 1).String())
}

// DatesOf returns more, followed by the query parameters that select days, as name-value pairs.
func DatesOf(days attendance.DayRange, more ...string) []string {
	return append(more, "from", days.Since.String(), "to", (days.Until - 1).String())
}

// SummonsOf returns the path of the summons for a pupil's parents.
func SummonsOf(pupil uint64) string { return fmt.Sprintf("/people/%d/summons", pupil) }

// JournalOf returns the URL of the teaching journal for a list of lessons.
func JournalOf(l lessons.List) string {
	return page.URL(paths.TeachingJournal, JournalParams(teaching.Selection{List: l})...)
}

// JournalParams returns the query parameters of a selection as name-value pairs, including the date range.
func JournalParams(sel teaching.Selection) []string {
	return append(JournalFilters(sel), "from", sel.Days.Since.String(), "to", (sel.Days.Until - 1).String())
}

// JournalFilters returns the query parameters of a selection as name-value pairs, without the date range.
func JournalFilters(sel teaching.Selection) []string {
	params := []string{"teacher_id", web.Cursor(sel.TeacherID), "group_id", web.Cursor(sel.GroupID)}
	if sel.ByPupil {
		params = append(params, "view", "pupils")
	}
	return append(params, "subject", sel.Subject)
}

// DayOf returns the path of the page of a person's day.
func DayOf(user uint64, day attendance.Day) string {
	return fmt.Sprintf("/people/%d/days/%s", user, day)
}

// OpenDayOf returns the path of a person's day, or "" if the caller may not open that day. For example, the front desk
// handles messages about earlier days, but may open only today.
func OpenDayOf(tx *access.Scope, user uint64, day attendance.Day) (string, error) {
	days, err := tx.ToView(day.Only()).DaysOf(user)
	if err != nil || !days.Overlaps(day.Only()) {
		return "", err
	}
	return DayOf(user, day), nil
}

// SeesAny reports whether the caller may read the lessons of a list's teacher or group on the first or the last of some
// days. sees comes from [access.Scope.SeesLessons].
func SeesAny(sees func(attendance.Lesson) bool, l lessons.List, days attendance.DayRange) bool {
	return slices.ContainsFunc([]attendance.Day{days.Since, days.Until - 1}, func(day attendance.Day) bool {
		return sees(attendance.Lesson{Slot: attendance.Slot{GroupID: l.GroupID, TeacherID: l.TeacherID, Day: day}})
	})
}

// RollCallPath returns the URL of the roll call of a group in a session.
func RollCallPath(group uint64, day attendance.Day, session uint8) string {
	return page.URL(paths.Class(group)+"/roll-call", "date", day.String(), "session", fmt.Sprint(session))
}

package pages

import (
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/teaching"
)

// This file builds the URLs of reports. A recap is the attendance report of a group for a period. A summons is a letter
// that asks a pupil's parents to come to school.

// monthEndOf returns the URL of the page on which the school makes a month's reports final.
func monthEndOf(month attendance.DayRange) string {
	return monthEndPath + "/" + month.Since.Time().Format(attendance.MonthLayout)
}

func recapOf(sel recap.Selection, more ...string) string {
	return address(recapPath, paramsOf(sel, more...)...)
}

// paramsOf returns more, followed by the query parameters of a selection, as name-value pairs. The day-by-day view is
// selected by its month, and the other views by their first and last day.
func paramsOf(sel recap.Selection, more ...string) []string {
	more = append(more, "group_id", web.Cursor(sel.GroupID), "revision", web.Cursor(uint64(sel.Revision)))
	if sel.View == recap.Days {
		return append(more, "month", sel.Days.Since.Time().Format(attendance.MonthLayout))
	}
	return append(more, "view", string(sel.View), "from", sel.Days.Since.String(), "to", (sel.Days.Until - 1).String())
}

// datesOf returns more, followed by the query parameters that select days, as name-value pairs.
func datesOf(days attendance.DayRange, more ...string) []string {
	return append(more, "from", days.Since.String(), "to", (days.Until - 1).String())
}

func summonsOf(pupil uint64) string { return fmt.Sprintf("/people/%d/summons", pupil) }

// journalOf returns the URL of the teaching journal for a list of lessons.
func journalOf(l lessons.List) string {
	return address(teachingJournalPath, journalParams(teaching.Selection{List: l})...)
}

// journalParams returns the query parameters of a selection as name-value pairs, including the date range.
func journalParams(sel teaching.Selection) []string {
	return append(journalFilters(sel), "from", sel.Days.Since.String(), "to", (sel.Days.Until - 1).String())
}

// journalFilters returns the query parameters of a selection as name-value pairs, without the date range.
func journalFilters(sel teaching.Selection) []string {
	params := []string{"teacher_id", web.Cursor(sel.TeacherID), "group_id", web.Cursor(sel.GroupID)}
	if sel.ByPupil {
		params = append(params, "view", "pupils")
	}
	return append(params, "subject", sel.Subject)
}

package pages

import (
	"errors"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/ui"
)

// This file converts calendar entries for display. An entry (attendance.SpecialDay) replaces the weekly schedule on
// some dates, with days off or with other hours. For example, school may end at 11:00 during Ramadan.

// readSpecialDay returns the row of a calendar entry. The row also names those to whom the entry does not apply: groups
// and people with their own hours, and possibly its author. It names the entries that apply instead on some days.
func readSpecialDay(tx *access.Scope, entry attendance.Fact, groups []attendance.Group) (ui.SpecialDay, error) {
	day, _ := entry.Content.(attendance.SpecialDay)
	row := ui.SpecialDay{
		ID: entry.ID, Name: day.Name, Dates: uiDates(day.Dates), Hours: uiHours(day.Sessions),
		ForAll: len(day.Groups) == 0,
	}
	if day.First == day.Last {
		row.Hours = uiHours(day.SessionsOn(day.First.Weekday()))
	} else if day.Ends != (attendance.Ends{}) {
		row.Ends = uiEnds(day)
	}
	for _, g := range groups {
		if slices.Contains(day.Groups, g.ID) {
			row.Groups = append(row.Groups, g.Name)
			// A pupil may be in a class and in another group, such as a club. ClassWeek selects whether an entry for
			// that other group keeps the class's hours or replaces them.
			isDepartment := g.Kind != attendance.Class
			row.KeepsClass = row.KeepsClass || (isDepartment && day.ClassWeek == attendance.KeepClass)
			row.ReplacesClass = row.ReplacesClass || (isDepartment && day.ClassWeek != attendance.KeepClass)
		}
	}
	others, errOthers := tx.FactsBySeq(0, day.Days())
	keeping, errOwn := facts.OwnHours(tx, day)
	if err := errors.Join(errOthers, errOwn); err != nil {
		return ui.SpecialDay{}, err
	}
	for _, other := range facts.Overriding(others, entry) {
		shared := attendance.Dates{First: max(day.First, other.First), Last: min(day.Last, other.Last)}
		row.Overrides = append(row.Overrides, ui.OtherEntry{
			Dates: uiDates(shared), Name: other.Name, ForAll: len(other.Groups) == 0,
		})
	}
	row.OwnHours = namesOfOwners(keeping)
	// Except exempts the entry's author on the days before Except.Until.
	if day.Except.Until <= day.First {
		return row, nil
	}
	author, err := tx.User(day.Except.UserID)
	if err != nil {
		return ui.SpecialDay{}, err
	}
	row.Author, row.AuthorThrough = author.Name, min(day.Except.Until-1, day.Last).Time()
	return row, nil
}

// uiEnds returns the weekdays on which the entry ends school at a different time, such as an earlier end on Friday.
func uiEnds(day attendance.SpecialDay) (all []ui.WeekdayEnd) {
	for weekday, end := range day.Ends {
		if end != 0 {
			all = append(all, ui.WeekdayEnd{Weekday: weekday, At: wallTime(end)})
		}
	}
	return all
}

// detailsOfSpecialDay returns what a success message says about a special day.
func detailsOfSpecialDay(day attendance.SpecialDay) details {
	d := details{name: day.Name, groups: day.Groups, days: day.Days(), hours: day.Sessions}
	if day.First == day.Last {
		d.hours = day.SessionsOn(day.First.Weekday())
	}
	if len(day.Sessions) == 0 {
		d.label = "code.no_school"
	}
	return d
}

// askIfLonger handles the error from saving special hours. If the hours were refused because they would make a day
// longer, it fills q, and shows the form again with that question. Adjacent weekdays with the same change share a row.
// Any other error is returned.
func askIfLonger(q *ui.Longer, err error) (next, error) {
	all, asks := errors.AsType[facts.LongerDays](err)
	if !asks {
		return nil, err
	}

	q.Digest = all.Digest()
	for _, day := range all {
		row := ui.LongerDays{
			Names: day.Names, First: day.Weekday, Last: day.Weekday,
			Before: uiExtents(day.Before), After: uiExtents(day.After),
		}
		i := slices.IndexFunc(q.Days, func(x ui.LongerDays) bool {
			isSame := slices.Equal(x.Before, row.Before) && slices.Equal(x.After, row.After)
			return isSame && slices.Equal(x.Names, row.Names) && x.Last+1 == row.First
		})
		if i < 0 {
			q.Days = append(q.Days, row)
		} else {
			q.Days[i].Last = row.Last
		}
	}
	return stay(http.StatusConflict), nil
}

func uiExtents(sessions []attendance.Hours) (all []ui.Extent) {
	for _, h := range sessions {
		all = append(all, ui.Extent{Start: wallTime(h.Start), End: wallTime(h.End)})
	}
	return all
}

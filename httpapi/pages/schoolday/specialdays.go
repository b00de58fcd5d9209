package schoolday

import (
	"errors"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
)

// This file converts calendar entries for display. An entry (attendance.SpecialDay) replaces the weekly schedule on
// some dates, with days off or with other hours. For example, school may end at 11:00 during Ramadan.

// ReadSpecialDay returns the row of a calendar entry. The row also names those to whom the entry does not apply: groups
// and people with their own hours, and possibly its author. It names the entries that apply instead on some days.
func ReadSpecialDay(tx *access.Scope, entry attendance.Fact, groups []attendance.Group) (SpecialDay, error) {
	day, _ := entry.Content.(attendance.SpecialDay)
	row := SpecialDay{
		ID: entry.ID, Name: day.Name, Dates: DatesView(day.Dates), Hours: HoursView(day.Sessions),
		ForAll: len(day.Groups) == 0,
	}
	if day.First == day.Last {
		row.Hours = HoursView(day.SessionsOn(day.First.Weekday()))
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
	site, errSite := tx.SiteFacts(day.Days())
	keeping, errOwn := facts.OwnHours(tx, day)
	if err := errors.Join(errSite, errOwn); err != nil {
		return SpecialDay{}, err
	}
	for _, other := range facts.Overriding(site.Entered, entry) {
		shared := attendance.Dates{First: max(day.First, other.First), Last: min(day.Last, other.Last)}
		row.Overrides = append(row.Overrides, OtherEntry{
			Dates: DatesView(shared), Name: other.Name, ForAll: len(other.Groups) == 0,
		})
	}
	row.OwnHours = NamesOfOwners(keeping)
	// Except exempts the entry's author on the days before Except.Until.
	if day.Except.Until <= day.First {
		return row, nil
	}
	author, err := tx.Profile(day.Except.UserID)
	if err != nil {
		return SpecialDay{}, err
	}
	row.Author, row.AuthorThrough = author.Name, min(day.Except.Until-1, day.Last).Time()
	return row, nil
}

// uiEnds returns the weekdays on which the entry ends school at a different time, such as an earlier end on Friday.
func uiEnds(day attendance.SpecialDay) (all []WeekdayEnd) {
	for weekday, end := range day.Ends {
		if end != 0 {
			all = append(all, WeekdayEnd{Weekday: weekday, At: page.WallTime(end)})
		}
	}
	return all
}

// DetailsOfSpecialDay returns what a success message says about a special day.
func DetailsOfSpecialDay(day attendance.SpecialDay) page.Details {
	d := page.Details{Name: day.Name, Groups: day.Groups, Days: day.Days(), Hours: day.Sessions}
	if day.First == day.Last {
		d.Hours = day.SessionsOn(day.First.Weekday())
	}
	if len(day.Sessions) == 0 {
		d.Label = "code.no_school"
	}
	return d
}

// AskIfLonger handles the error from saving special hours. If the hours were refused because they would make a day
// longer, it fills q, and shows the form again with that question. Adjacent weekdays with the same change share a row.
// Any other error is returned.
func AskIfLonger(q *Longer, err error) (page.Next, error) {
	all, asks := errors.AsType[facts.LongerDays](err)
	if !asks {
		return nil, err
	}

	q.Digest = all.Digest()
	for _, day := range all {
		row := LongerDays{
			Names: day.Names, First: day.Weekday, Last: day.Weekday,
			Before: uiExtents(day.Before), After: uiExtents(day.After),
		}
		i := slices.IndexFunc(q.Days, func(x LongerDays) bool {
			isSame := slices.Equal(x.Before, row.Before) && slices.Equal(x.After, row.After)
			return isSame && slices.Equal(x.Names, row.Names) && x.Last+1 == row.First
		})
		if i < 0 {
			q.Days = append(q.Days, row)
		} else {
			q.Days[i].Last = row.Last
		}
	}
	return page.Stay(http.StatusConflict), nil
}

func uiExtents(sessions []attendance.Hours) (all []Extent) {
	for _, h := range sessions {
		all = append(all, Extent{Start: page.WallTime(h.Start), End: page.WallTime(h.End)})
	}
	return all
}

// NamesOfOwners returns the names of the groups and people that have their own hours.
func NamesOfOwners(owners []facts.ScheduleOwner) (names []string) {
	for _, s := range owners {
		names = append(names, s.Name)
	}
	return names
}

package pages

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/imports/calendar"
	"github.com/hadir-school/hadir/ui"
)

const (
	calendarPath       = "/admin/calendar"
	calendarImportPath = calendarPath + "/import"
)

func (s *Site) calendarRoutes() []auth.Route {
	p, picked := newPage(s, "admin", readCalendarPage), newPage(s, "admin", readPicked)
	file := newPage(s, "admin", func(r *request, _ *ui.CalendarFile) error { return r.query.Done() })
	return []auth.Route{
		get(calendarPath+"/new", access.Admins, p.show),
		post(calendarPath, access.Admins, p.form(addSpecialDay)),
		get(calendarImportPath, access.Admins, file.show),
		upload(calendarPath+"/preview", maxCalendarUpload, file.upload(s.previewCalendar)),
		upload(calendarImportPath, calendar.MaxBytes, picked.form(importCalendar)),
	}
}

func readCalendarPage(r *request, d *ui.Calendar) error {
	return r.readState(func(tx *access.Scope) error { return readCalendar(tx, d) })
}

func readCalendar(tx *access.Scope, d *ui.Calendar) error {
	groups, errGroups := tx.AllGroups()
	site, err := tx.SiteFacts(attendance.Always())
	if err := errors.Join(errGroups, err); err != nil {
		return err
	}
	today := tx.Today()
	usual := firstHours(cmp.Or(site.Version(today), new(attendance.Version)).Week)
	if d.Values == nil {
		d.Values = hoursValues(usual)
		d.Values.Set("keep_days_off", "on")
	}
	year := attendance.Dates{First: today, Last: today + attendance.MaxDates - 1}
	keeping, err := facts.OwnHours(tx, attendance.SpecialDay{Dates: year, Sessions: []attendance.Hours{usual}})
	if err != nil {
		return err
	}
	d.OwnHours = namesOfShifts(keeping)
	d.MayReplace = len(site.Departments) > 0 && tx.Meta().Level >= attendance.HoursLevel

	grade.Sort(groups, func(g attendance.Group) string { return g.Name })
	for _, g := range groups {
		d.Groups = append(d.Groups, ui.Choice{ID: g.ID, Name: g.Name, Picked: d.Values.Has(fmt.Sprint("pick.", g.ID))})
	}
	return nil
}

// listSpecialDays adds all entries of the calendar to a month.
func listSpecialDays(
	tx *access.Scope, site *attendance.JudgeInput, month attendance.DayRange, d *ui.SchoolMonth,
) error {
	groups, errGroups := tx.AllGroups()
	archived, errArchived := tx.ArchivedGroups()
	if err := errors.Join(errGroups, errArchived); err != nil {
		return err
	}
	grade.Sort(groups, func(g attendance.Group) string { return g.Name })
	groups = append(groups, archived...)

	byFirst := func(a, b attendance.Fact) int { return cmp.Compare(a.Days().Since, b.Days().Since) }
	for _, f := range slices.SortedStableFunc(slices.Values(site.Entered), byFirst) {
		day, ok := f.Content.(attendance.SpecialDay)
		if !ok {
			continue
		}
		row, err := readSpecialDay(tx, f.ID, day, groups)
		if err != nil {
			return err
		}
		d.HasComing = d.HasComing || day.Last >= tx.Today()
		switch {
		case day.Last < month.Since:
			d.Earlier = append(d.Earlier, row)
		case day.First >= month.Until:
			d.Later = append(d.Later, row)
		default:
			d.Entries = append(d.Entries, row)
		}
	}
	slices.Reverse(d.Earlier)
	return nil
}

// readSpecialDay returns the row of a special day, with those whom it leaves out.
func readSpecialDay(
	tx *access.Scope, id uint64, day attendance.SpecialDay, groups []attendance.Group,
) (ui.SpecialDay, error) {
	row := ui.SpecialDay{
		ID: id, Name: day.Name, Dates: uiDates(day.Dates), Hours: uiHours(day.Sessions), ForAll: len(day.Groups) == 0,
	}
	if day.First == day.Last {
		row.Hours = uiHours(day.SessionsOn(day.First.Weekday()))
	} else if day.Ends != (attendance.Ends{}) {
		row.Ends = uiEnds(day)
	}
	for _, g := range groups {
		if slices.Contains(day.Groups, g.ID) {
			row.Groups = append(row.Groups, g.Name)
			isDepartment := g.Kind != attendance.Class
			row.KeepsClass = row.KeepsClass || (isDepartment && day.ClassWeek == attendance.KeepClass)
			row.ReplacesClass = row.ReplacesClass || (isDepartment && day.ClassWeek != attendance.KeepClass)
		}
	}
	keeping, err := facts.OwnHours(tx, day)
	if err != nil {
		return ui.SpecialDay{}, err
	}
	row.OwnHours = namesOfShifts(keeping)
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

// uiEnds returns the weekdays that have an end of their own.
func uiEnds(day attendance.SpecialDay) (all []ui.WeekdayEnd) {
	for weekday, end := range day.Ends {
		if end != 0 {
			all = append(all, ui.WeekdayEnd{Weekday: weekday, At: wallTime(end)})
		}
	}
	return all
}

func uiDates(d attendance.Dates) ui.Dates {
	if d == (attendance.Dates{}) {
		return ui.Dates{}
	}
	return ui.Dates{First: d.First.Time(), Last: d.Last.Time()}
}

func addSpecialDay(r *request, in *form, d *ui.Calendar) (next, error) {
	day, groups := in.fact("name", "first", "last"), in.pickedIDs()
	day["kind"], day["groups"] = "off", groups
	if len(groups) > 0 && in.values.Has("replaces_class") {
		day["replaces_class"] = true
	}
	if in.text("kind") == "hours" {
		day["kind"], day["keep_days_off"] = "hours", in.values.Has("keep_days_off")
		day["sessions"], day["ends"] = []facts.Form{hoursForm(in.values, "end")}, sentEnds(in)
	}

	err := facts.AddSpecialDay(r.Context(), r.Caller, in.key, day, in.text("confirmed"))
	toItsMonth := func(r *request) error {
		first, err := attendance.ParseDay(in.text("first"))
		if err != nil {
			return err
		}
		return done(timePath, "fact_saved", "month", monthParam(first))(r)
	}
	return askIfLonger(&d.Longer, toItsMonth, err)
}

// sentEnds returns the ends of the weekdays as the API spells them. A text that is not understood stays, for the reader
// to refuse.
func sentEnds(in *form) (ends [7]*string) {
	for i := range ends {
		text := in.text(onWeekday("end", i))
		if end, ok := attendance.ParseTypedMinute(text); ok {
			text = end.String()
		}
		if text != "" {
			ends[i] = &text
		}
	}
	return ends
}

// askIfLonger returns the result of a form with special hours. If they lengthen a day, the form comes back with the
// question. It joins adjacent weekdays that differ in nothing else.
func askIfLonger(q *ui.Longer, saved next, err error) (next, error) {
	all, asks := errors.AsType[facts.LongerDays](err)
	if !asks {
		return saved, err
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

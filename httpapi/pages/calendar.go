package pages

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/imports/calendar"
	"github.com/hadir-school/hadir/ui"
)

const calendarPath = "/admin/calendar"

func (s *Site) calendarRoutes() []auth.Route {
	p, picked := newPage(s, "admin", readCalendarPage), newPage(s, "admin", readPicked)
	remove := p.deleteFact(attendance.SpecialDayFact, done(calendarPath, "fact_deleted"))
	return []auth.Route{
		get(calendarPath, access.Admins, p.show),
		post(calendarPath, access.Admins, p.form(addSpecialDay)),
		post(calendarPath+"/delete", access.Admins, remove),
		upload(calendarPath+"/preview", maxCalendarUpload, p.upload(s.previewCalendar)),
		upload(calendarPath+"/import", calendar.MaxBytes, picked.form(importCalendar)),
	}
}

func readCalendarPage(r *request, d *ui.Calendar) error {
	return r.readState(func(tx *access.Scope) error { return readCalendar(tx, d) })
}

func readCalendar(tx *access.Scope, d *ui.Calendar) error {
	groups, errGroups := tx.AllGroups()
	archived, errArchived := tx.ArchivedGroups()
	site, err := tx.SiteFacts(attendance.Always())
	if err := errors.Join(errGroups, errArchived, err); err != nil {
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
		row.MayDelete = true
		if day.Last < today {
			d.Past = append(d.Past, row)
		} else {
			d.Coming = append(d.Coming, row)
		}
	}
	slices.Reverse(d.Past)
	return nil
}

// readSpecialDay returns the row of a special day, with those whom it leaves out.
func readSpecialDay(
	tx *access.Scope, id uint64, day attendance.SpecialDay, groups []attendance.Group,
) (ui.SpecialDay, error) {
	row := ui.SpecialDay{
		ID: id, Name: day.Name, Dates: uiDates(day.Dates), Hours: uiHours(day.Sessions), ForAll: len(day.Groups) == 0,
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
	row.OwnHours = namesOfShifts(keeping)
	if err != nil || day.Except.Until <= day.First {
		return row, err
	}
	author, err := tx.User(day.Except.UserID)
	row.Author, row.AuthorThrough = author.Name, min(day.Except.Until-1, day.Last).Time()
	return row, err
}

func uiDates(d attendance.Dates) ui.Dates {
	if d == (attendance.Dates{}) {
		return ui.Dates{}
	}
	return ui.Dates{First: d.First.Time(), Last: d.Last.Time()}
}

func addSpecialDay(r *request, in *form, _ *ui.Calendar) (next, error) {
	day, groups := in.fact("name", "first", "last"), in.pickedIDs()
	day["kind"], day["groups"] = "off", groups
	if len(groups) > 0 && in.values.Has("replaces_class") {
		day["replaces_class"] = true
	}
	if in.text("kind") == "hours" {
		day["kind"], day["keep_days_off"] = "hours", in.values.Has("keep_days_off")
		day["sessions"] = []facts.Form{hoursForm(in.values, "end")}
	}
	return done(calendarPath, "fact_saved"), createFact(r, in.key, attendance.SpecialDayFact, day)
}

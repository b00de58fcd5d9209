package admin

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/imports/calendar"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the form for an entry in the school calendar. An entry (attendance.SpecialDay) declares days off
// or special hours, such as shorter days in Ramadan, for the whole school or for some groups.
//
// The variable site contains the whole school's hours and calendar entries. A department is any group that is not a
// class, such as the staff or a club.

func (s *Pages) calendarRoutes() []auth.Route {
	p, picked := page.New(s.Site, "admin", readCalendarPage), page.New(s.Site, "admin", readPicked)
	file := page.New(s.Site, "admin", func(r *page.Request, _ *CalendarFile) error { return r.Params.Done() })
	save := schoolday.MovingCutOff(saveSpecialDay)
	return []auth.Route{
		page.Get(paths.Calendar+"/new", access.Admins, p.Show),
		page.Post(paths.Calendar, access.Admins, p.Form(schoolday.AskingAboutPast(paths.Calendar+"/new", save))),
		page.Get(paths.CalendarEntry, access.Admins, p.Show),
		page.Post(paths.CalendarEntry, access.Admins, p.Form(schoolday.AskingAboutPast(paths.CalendarEntry, save))),
		page.Get(paths.CalendarImport, access.Admins, file.Show),
		page.Get(paths.Calendar+"/national", access.Admins, page.New(s.Site, "admin", readNationalHolidays).Show),
		page.Upload(paths.Calendar+"/preview", maxCalendarUpload, file.Upload(s.previewCalendar)),
		page.Upload(paths.CalendarImport, calendar.MaxBytes,
			picked.Form(schoolday.AskingAboutPast(paths.CalendarImport, importCalendar))),
	}
}

func calendarEntryOf(id uint64) string { return fmt.Sprint(paths.Calendar, "/entries/", id) }

// calendarEntryID returns the id of the entry that a request edits, or 0 if it adds one.
func calendarEntryID(r *page.Request) (uint64, error) {
	if r.Var("id") == "" {
		return 0, nil
	}
	return r.PathID()
}

func readCalendarPage(r *page.Request, d *Calendar) error {
	id, err := calendarEntryID(r)
	if err != nil {
		return err
	}
	return r.ReadState(func(tx *access.Scope) error { return readCalendar(tx, id, d) })
}

// readCalendar reads the form for the entry with the given id, or for a new entry if id is 0.
func readCalendar(tx *access.Scope, id uint64, d *Calendar) error {
	groups, errGroups := tx.AllGroups()
	site, err := tx.SiteFacts(attendance.Always())
	if err := errors.Join(errGroups, err); err != nil {
		return err
	}
	grade.Sort(groups, func(g attendance.Group) string { return g.Name })

	today := tx.Today()
	usual := firstHours(cmp.Or(site.Version(today), new(attendance.Version)).Week)
	d.Action = paths.Calendar
	if id != 0 {
		if groups, err = readCalendarEntry(tx, id, usual, groups, d); err != nil {
			return err
		}
	}
	if d.Values == nil {
		d.Values = calendarValues(attendance.SpecialDay{}, usual)
	}

	// Name the groups and people who would keep their own hours despite special hours for the whole school. An
	// imaginary entry of the maximum length finds all of them.
	year := attendance.Dates{First: today, Last: today + attendance.MaxDates - 1}
	keeping, err := facts.OwnHours(tx, attendance.SpecialDay{Dates: year, Sessions: []attendance.Hours{usual}})
	if err != nil {
		return err
	}
	d.OwnHours = schoolday.NamesOfOwners(keeping)
	d.MayReplace = len(site.Departments) > 0

	for _, g := range groups {
		d.Groups = append(d.Groups, ui.Choice{ID: g.ID, Name: g.Name, Picked: d.Values.Has(fmt.Sprint("pick.", g.ID))})
	}
	return nil
}

// readCalendarEntry reads the entry that the form edits. It returns groups with the entry's deleted groups added.
// Without their checkboxes, an entry for a deleted class would be saved for the whole school.
func readCalendarEntry(
	tx *access.Scope, id uint64, usual attendance.Hours, groups []attendance.Group, d *Calendar,
) ([]attendance.Group, error) {
	entry, errEntry := facts.Find(tx, facts.Ref{Kind: attendance.SpecialDayFact, ID: id})
	archived, err := tx.ArchivedGroups()
	if err := cmp.Or(errEntry, err); err != nil {
		return nil, err
	}
	day, _ := entry.Content.(attendance.SpecialDay)
	for _, g := range archived {
		if slices.Contains(day.Groups, g.ID) {
			groups = append(groups, g)
		}
	}

	stored, err := schoolday.ReadSpecialDay(tx, entry, groups)
	if err != nil {
		return nil, err
	}
	d.Action, d.Stored = calendarEntryOf(id), &stored
	if d.Values == nil {
		d.Values = calendarValues(day, usual)
	}
	// After a conflict, the page shows the other change, and the next save may replace it.
	if !d.Values.Has("seq") || d.Form.Problem == attendance.FactChanged.String() {
		d.Values.Set("seq", fmt.Sprint(entry.Seq))
	}
	return groups, nil
}

// calendarValues returns the fields of the form for a special day, which is zero for a new one. A day off offers the
// usual hours, in case the user chooses special hours.
func calendarValues(day attendance.SpecialDay, usual attendance.Hours) url.Values {
	v := schoolday.HoursValues(usual)
	if len(day.Sessions) > 0 {
		v = schoolday.HoursValues(day.Sessions[0])
	}
	if day.KeepDaysOff || len(day.Sessions) == 0 {
		v.Set("keep_days_off", "on")
	}
	if day.Name == "" {
		return v
	}

	v.Set("name", day.Name)
	v.Set("kind", day.Effect())
	v.Set("first", day.First.String())
	if day.Last != day.First {
		v.Set("last", day.Last.String())
	}
	for i, end := range day.Ends {
		if end != 0 {
			v.Set(schoolday.OnWeekday("end", i), end.OnClock().String())
		}
	}
	for _, group := range day.Groups {
		v.Set(fmt.Sprint("pick.", group), "on")
	}
	// ClassWeek is whether an entry for a department replaces the class's hours of its members. An entry from an older
	// release has no ClassWeek, and replaces them.
	if len(day.Groups) > 0 && day.ClassWeek != attendance.KeepClass {
		v.Set("replaces_class", "on")
	}
	return v
}

// listSpecialDays lists all calendar entries in d, split into those before, in and after the month.
func listSpecialDays(
	tx *access.Scope, site *attendance.EvalInput, month attendance.DayRange, d *SchoolMonth,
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
		row, err := schoolday.ReadSpecialDay(tx, f, groups)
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

// saveSpecialDay adds an entry to the calendar, or edits the entry in the path.
func saveSpecialDay(r *page.Request, in *page.Form, d *Calendar) (page.Next, error) {
	// seq identifies the version of the entry that the form showed, so that a concurrent change is detected.
	id, errID := calendarEntryID(r)
	seq, errSeq := in.Number("seq", 63)
	if err := cmp.Or(errID, errSeq); err != nil {
		return nil, err
	}

	day, groups := in.Fact("name", "first", "last"), in.PickedIDs()
	day["kind"], day["keep_days_off"] = "off", false
	day["groups"] = append([]uint64{}, groups...) // An empty list removes the groups of an entry.
	// A browser omits an unchecked box. The field may_replace shows that the form had the box.
	if replaces := in.Values.Has("replaces_class"); len(groups) > 0 && (replaces || in.Values.Has("may_replace")) {
		day["replaces_class"] = replaces
	}
	if in.Get("kind") == "hours" {
		day["kind"], day["keep_days_off"] = "hours", in.Values.Has("keep_days_off")
		day["sessions"], day["ends"] = []facts.Form{schoolday.HoursForm(in.Values, "end")}, sentEnds(in)
	}

	change := facts.CalendarChange{ID: id, Seq: seq, Form: day, Confirmed: in.Get("confirmed")}
	saved, err := facts.SaveSpecialDay(r.Context(), r.Caller, in.Key, change)
	if err != nil {
		return schoolday.AskIfLonger(&d.Longer, err)
	}
	return page.Done(paths.Time, "calendar_saved", "month", monthParam(saved.First)).
		Naming(schoolday.DetailsOfSpecialDay(saved)), nil
}

// sentEnds returns the form's end time for each weekday in the API's format, or nil for an empty field. It passes on
// invalid text unchanged, so that facts.SaveSpecialDay reports the error.
func sentEnds(in *page.Form) (ends [7]*string) {
	for i := range ends {
		text := in.Get(schoolday.OnWeekday("end", i))
		if end, ok := attendance.ParseTypedMinute(text); ok {
			text = end.String()
		}
		if text != "" {
			ends[i] = &text
		}
	}
	return ends
}

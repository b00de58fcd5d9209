package pages

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"hadir/attendance"
	"hadir/attendance/grade"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/facts"
	"hadir/school/facts/calendar"
	"hadir/school/input"
	"hadir/school/problem"
	"hadir/ui"
)

const calendarPath = "/admin/calendar"

var calendarPage = adminPage{key: "calendar", path: calendarPath, routes: (*Site).calendarRoutes}

func (s *Site) calendarRoutes() []auth.Route {
	remove := deleteFact(attendance.SpecialDayFact)
	apply := submit(calendarPath, "days_imported", s.showPicked, importCalendar)
	return []auth.Route{
		get(calendarPath, access.Admins, blank(s.showCalendar)),
		post(calendarPath, access.Admins, submit(calendarPath, "fact_saved", s.showCalendar, addSpecialDay)),
		post(calendarPath+"/delete", access.Admins, submit(calendarPath, "fact_deleted", s.showCalendar, remove)),
		upload(calendarPath+"/preview", calendar.MaxBytes, s.previewCalendar),
		upload(calendarPath+"/import", calendar.MaxBytes, apply),
	}
}

func (s *Site) showCalendar(r *auth.Request, status int, in ui.Inputs) error {
	d := ui.Calendar{Inputs: in}
	if err := readInputs(r, &d.Inputs, func(tx *access.Scope) error { return readCalendar(tx, &d) }); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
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

func addSpecialDay(r *auth.Request, in *form) (err error) {
	day := attendance.SpecialDay{Name: in.text("name"), Groups: in.pickedIDs()}
	if len(day.Groups) > 0 && in.values.Has("replaces_class") {
		day.ClassWeek = attendance.ReplaceClass
	}
	day.Dates, err = in.dates()
	if err == nil && in.text("kind") == "hours" {
		var h attendance.Hours
		h, err = readHours(in.values, "end")
		day.Sessions, day.KeepDaysOff = []attendance.Hours{h}, in.values.Has("keep_days_off")
	}
	if err == nil {
		_, err = facts.Replace(r.Context(), r.Caller, in.key, 0, day)
	}
	return err
}

// previewCalendar shows the entries of a file. The page has them in its form, so any node can apply them.
func (s *Site) previewCalendar(r *auth.Request) error {
	var entries []calendar.Entry
	fields, err := readUpload(r, "calendar")
	if err == nil {
		entries, err = calendar.Parse(fields["calendar"])
	}
	if err == nil {
		return s.showPreview(r, http.StatusOK, ui.Inputs{}, entries)
	}
	return retry(r, "", problem.InvalidField("calendar", invalid.Malformed).Because(err), func(f ui.Form, status int) error {
		return s.showCalendar(r, status, ui.Inputs{Form: f})
	})
}

func (s *Site) showPreview(r *auth.Request, status int, in ui.Inputs, entries []calendar.Entry) error {
	d := ui.CalendarPreview{Inputs: in}
	if err := readInputs(r, &d.Inputs, func(tx *access.Scope) error {
		off, err := facts.DaysOff(tx)
		for _, e := range entries {
			row := ui.Holiday{Name: input.Shorten(e.Name, attendance.MaxName), Dates: uiDates(e.Dates), Flaw: string(e.Flaw)}
			if e.Flaw != "" || off[e.Dates] {
				row.Flaw = cmp.Or(row.Flaw, "known")
				d.Skipped = append(d.Skipped, row)
				continue
			}
			row.Value = fmt.Sprint(e.First, " ", e.Last, " ", e.Name)
			row.Picked = e.Last >= tx.Today() || in.Values != nil // past days would change letters
			d.New = append(d.New, row)
		}
		return err
	}); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

// showPicked shows the preview again, with the entries that were sent.
func (s *Site) showPicked(r *auth.Request, status int, in ui.Inputs) error {
	return s.showPreview(r, status, in, pickedEntries(in.Values))
}

func pickedEntries(v url.Values) (entries []calendar.Entry) {
	for i := range calendar.MaxEntries {
		if first, rest, picked := strings.Cut(v.Get(fmt.Sprint("pick.", i)), " "); picked {
			last, name, _ := strings.Cut(rest, " ")
			entries = append(entries, calendar.NewEntry(name, first, last))
		}
	}
	return entries
}

func importCalendar(r *auth.Request, in *form) error {
	var days []attendance.SpecialDay
	for _, e := range pickedEntries(in.values) {
		if e.Flaw != "" {
			return invalid.New("", invalid.BadItem)
		}
		days = append(days, attendance.SpecialDay{Name: e.Name, Dates: e.Dates})
	}
	return facts.AddDaysOff(r.Context(), r.Caller, in.key, days)
}

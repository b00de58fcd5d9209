package admin

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/imports/calendar"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
	"github.com/hadir-school/hadir/ui/texts"
)

// This file imports days off into the school calendar, from an uploaded file or from the list of national holidays. The
// administrator first gets a preview with a checkbox for each entry, and then saves the selected entries.

// maxCalendarUpload is large enough for the base64 copy of a file; see previewCalendar.
const maxCalendarUpload = 2 * calendar.MaxBytes

// previewCalendar shows the days off in an uploaded file. The preview's form contains the entries, so any node can save
// them. If a date such as 01/02 could be 1 February or 2 January, the form also contains a copy of the file, and sends
// it again with the user's choice.
func (s *Pages) previewCalendar(r *page.Request, _ *page.Form, d *CalendarFile) (page.Next, error) {
	file, order, err := readCalendarUpload(r)
	if err != nil {
		return nil, refuseCalendar(err, d)
	}
	zone, err := page.ReadZone(r.Request)
	if err != nil {
		return page.ErrorPage(err), nil
	}
	c, err := calendar.Parse(file, calendar.Options{Order: order, Zone: attendance.Zone(zone)})
	if err != nil {
		return nil, refuseCalendar(err, d)
	}

	var preview CalendarPreview
	if c.Assumed != "" {
		preview.Order = &DateOrder{
			Assumed: string(c.Assumed), Example: c.Example, IsOpen: c.MustChoose,
			Copy: base64.StdEncoding.EncodeToString(file),
		}
	}
	read := func(r *page.Request, d *CalendarPreview) error { return readPreview(r, d, c) }
	return page.New(s.Site, "admin", read).ShowWith(http.StatusOK, preview), nil
}

// readCalendarUpload returns the uploaded file, or its copy from the preview's form. order is the user's choice between
// day first and month first, or "".
func readCalendarUpload(r *page.Request) (file []byte, order calendar.Order, err error) {
	fields, err := page.ReadUpload(r, "calendar", "copy", "order")
	if problem.IsCode(err, problem.CodeTooLarge) {
		return nil, "", calendar.ErrTooLarge
	}
	if err != nil {
		return nil, "", err
	}
	order = calendar.Order(fields["order"])
	if order != "" && order != calendar.DayFirst && order != calendar.MonthFirst {
		return nil, "", problem.InvalidField("order", invalid.Malformed)
	}
	if encoded, isCopy := fields["copy"]; isCopy {
		file, err = base64.StdEncoding.DecodeString(string(encoded))
		return file, order, err
	}
	return fields["calendar"], order, nil
}

// refuseCalendar shows on the page why the file cannot be read, and returns the error for the upload field.
func refuseCalendar(why error, d *CalendarFile) error {
	d.FileError = Remark{Code: "upload"}
	if n, ok := errors.AsType[calendar.Diagnostic](why); ok {
		d.FileError = uiRemark(n)
	}
	return problem.InvalidField("calendar", invalid.Malformed).Because(why)
}

func uiRemark(n calendar.Diagnostic) Remark {
	remark := Remark{Code: string(n.Code)}
	for _, arg := range n.Args {
		remark.Args = append(remark.Args, input.Shorten(fmt.Sprint(arg), 2*attendance.MaxName))
	}
	if f, ok := errors.AsType[invalid.Field](n.Cause); ok {
		remark.Reason = ui.Reason{Code: string(f.Code), Args: f.Args, Text: f.Error()}
	}
	return remark
}

// readPreview sorts the entries of c into those that can be imported (d.New), and those that are invalid or already in
// the calendar (d.Skipped).
func readPreview(r *page.Request, d *CalendarPreview, c calendar.Calendar) error {
	for _, n := range c.Diagnostics {
		d.Notes = append(d.Notes, uiRemark(n))
	}
	others := c.Others[:min(len(c.Others), calendar.MaxEntries)]
	d.Unlisted = len(c.Others) - len(others)
	return r.ReadState(func(tx *access.Scope) error {
		off, err := facts.DaysOff(tx)
		if err != nil {
			return err
		}
		for _, e := range slices.Concat(c.Entries, others) {
			row := Holiday{
				Name: input.Shorten(e.Name, attendance.MaxName), Dates: schoolday.DatesView(e.Dates), Sheet: e.Sheet,
				Line: e.Line,
			}
			switch {
			case e.Flaw.Code != "":
				row.Why = uiRemark(e.Flaw)
				d.Skipped = append(d.Skipped, row)
			case off[e.Dates]:
				row.Why.Code = "known"
				d.Skipped = append(d.Skipped, row)
			default:
				row.Value, row.Why = fmt.Sprint(e.First, " ", e.Last, " ", e.Name), uiRemark(e.Doubt)
				isPast := e.Last < tx.Today() // A past day off would change attendance codes.
				// Preselect a coming entry unless the parser has doubts about it. A submitted form lists only selected
				// entries.
				row.Picked = e.Doubt.Code == "" && !isPast || d.Values != nil
				d.New = append(d.New, row)
			}
		}
		return nil
	})
}

// readNationalHolidays previews the coming holidays with a fixed date, as if they were the entries of a file.
func readNationalHolidays(r *page.Request, d *CalendarPreview) error {
	zone, err := page.ReadZone(r.Request)
	if err != nil {
		return err
	}

	today, _ := attendance.Zone(zone).Day(attendance.MillisOf(r.Began))
	d.IsNational = true
	return readPreview(r, d, calendar.FixedHolidays(today, texts.Of(string(page.LangOf(r.Request)))))
}

// readPicked reads the preview for a submitted form. It lists only the entries that the user has selected.
func readPicked(r *page.Request, d *CalendarPreview) error {
	d.IsNational = d.Values.Has("national")
	return readPreview(r, d, calendar.Calendar{Entries: pickedEntries(d.Values)})
}

// pickedEntries returns the selected entries of a preview. The value of each checkbox is "FIRST LAST NAME", such as
// "2027-08-17 2027-08-17 Independence Day".
func pickedEntries(v url.Values) (entries []calendar.Entry) {
	for i := range calendar.MaxEntries {
		if first, rest, picked := strings.Cut(v.Get(fmt.Sprint("pick.", i)), " "); picked {
			last, name, _ := strings.Cut(rest, " ")
			entries = append(entries, calendar.NewEntry(name, first, last))
		}
	}
	return entries
}

// importCalendar saves the selected entries as days off.
func importCalendar(r *page.Request, in *page.Form, _ *CalendarPreview) (page.Next, error) {
	var days []attendance.SpecialDay
	var saved page.Details
	for _, e := range pickedEntries(in.Values) {
		if e.Flaw.Code != "" {
			return nil, invalid.New("", invalid.BadItem)
		}
		days = append(days, attendance.SpecialDay{Name: e.Name, Dates: e.Dates})
		saved.Runs = append(saved.Runs, e.Days())
	}

	then := page.Done(paths.Time, "days_imported")
	if in.Values.Has("national") {
		then = page.Done(paths.Time, "national_added")
	}
	return then.Naming(saved), facts.AddDaysOff(r.Context(), r.Caller, in.Key, days)
}

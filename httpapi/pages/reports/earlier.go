package reports

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// A school that starts to use hadir in October still needs report cards for the whole semester. In this form, a teacher
// copies each pupil's earlier totals from the paper register: the days sick, excused and absent before hadir began to
// count.

// earlierCodes are the columns of the form, in the order of facts.TypedDays.
var earlierCodes = [...]ui.Code{ui.Sick, ui.Excused, ui.Absent}

func (s *Pages) earlierTotalsRoutes() []auth.Route {
	p := page.New(s.Site, "recap", readEarlierTotals, "from")
	staff := access.Staff.About(access.OneGroup)
	return []auth.Route{
		page.Get(paths.EarlierTotals, staff, p.Show).FromHome(),
		page.Post(paths.EarlierTotals, staff, p.Form(saveEarlierTotals)).FromHome(),
		page.Post(paths.EarlierTotals+"/delete", staff, p.Form(deleteEarlierTotals)).FromHome(),
	}
}

// earlierFormOf returns the class and the semester that a request selects. The parameter from is any day of the
// semester, and defaults to today.
func earlierFormOf(r *page.Request) (f facts.EarlierForm, err error) {
	if f.GroupID, err = r.PathID(); err != nil {
		return f, err
	}
	_, err = r.Read(r.Latest(), func(tx *access.Scope) error {
		f.Semester = recap.Semester(recap.ReadDates(r.Params, tx.Today()).Since)
		return r.Params.Done()
	})
	return f, err
}

// earlierTotalsOf returns the URL of a form, with a suffix after its path.
func earlierTotalsOf(f facts.EarlierForm, suffix string) string {
	path := strings.Replace(paths.EarlierTotals, "{id}", web.Cursor(f.GroupID), 1)
	return page.URL(path+suffix, "from", f.Semester.Since.String())
}

func reportCardOf(f facts.EarlierForm) recap.Selection {
	return recap.Selection{GroupID: f.GroupID, Days: f.Semester, View: recap.ReportCard}
}

func readEarlierTotals(r *page.Request, d *EarlierTotals) error {
	f, err := earlierFormOf(r)
	if err != nil {
		return err
	}
	d.Action, d.ReportCard = earlierTotalsOf(f, ""), schoolday.RecapOf(reportCardOf(f))
	d.First = f.Semester.Since.Time()

	return r.ReadState(func(tx *access.Scope) error {
		rows, err := f.Rows(tx)
		if err != nil {
			return err
		}
		class, err := tx.AnyGroup(f.GroupID)
		if err != nil {
			return err
		}

		d.Class, d.Last = class.Name, usualLastDay(rows).Time()
		for _, row := range rows {
			row.User = schoolday.Labelled(tx, row.User)
			d.Rows = append(d.Rows, uiEarlierRow(row, d.Inputs))
		}
		if slices.ContainsFunc(rows, facts.EarlierRow.IsStored) {
			d.Delete = earlierTotalsOf(f, "/delete")
		}
		return nil
	})
}

// usualLastDay returns the most common end date of the rows' earlier totals.
func usualLastDay(rows []facts.EarlierRow) (usual attendance.Day) {
	counts := make(map[attendance.Day]int)
	for _, row := range rows {
		counts[row.Totals.Last]++
		if counts[row.Totals.Last] > counts[usual] {
			usual = row.Totals.Last
		}
	}
	return usual
}

// uiEarlierRow returns a row with its stored numbers or, after a refusal, with the texts that were sent. Each field
// also carries the value that the form first showed (Shown), so that a save can detect changes.
func uiEarlierRow(row facts.EarlierRow, in ui.Inputs) EarlierRow {
	out := EarlierRow{
		ID: row.ID, Name: row.Name, Last: row.Totals.Last.Time(), SchoolDays: row.SchoolDays(),
		IsWrong: slices.Contains(in.Form.Wrong, facts.EarlierField(row.ID)),
		IsOpen:  row.StoredLast() < row.Totals.Last, IsConfirmed: in.Values.Has(fmt.Sprint("confirmed.", row.ID)),
	}
	if row.IsStored() {
		out.StoredLast = row.StoredLast().Time()
	}
	for i, days := range []int32{row.Totals.Sick, row.Totals.Excused, row.Totals.Absent} {
		field := EarlierField{Code: earlierCodes[i]}
		if days > 0 {
			field.Value = fmt.Sprint(days)
		}
		field.Shown = field.Value
		if name := fmt.Sprint(field.Code, ".", row.ID); in.Values.Has(name) {
			field.Value, field.Shown = in.Values.Get(name), in.Values.Get("shown."+name)
		}
		out.Fields = append(out.Fields, field)
	}
	return out
}

// saveEarlierTotals stores the rows that the teacher has changed or confirmed. Each has the fields last.ID, CODE.ID and
// shown.CODE.ID, and may have confirmed.ID.
func saveEarlierTotals(r *page.Request, in *page.Form, _ *EarlierTotals) (page.Next, error) {
	f, err := earlierFormOf(r)
	if err != nil {
		return nil, err
	}

	var entries []facts.EarlierEntry
	covered := page.Details{Group: f.GroupID, Days: f.Semester.Since.Only()}
	for _, name := range slices.Sorted(maps.Keys(in.Values)) {
		id, isRow := strings.CutPrefix(name, "last.")
		if !isRow {
			continue
		}
		e := facts.EarlierEntry{IsConfirmed: in.Get("confirmed."+id) != ""}
		if e.UserID, err = strconv.ParseUint(id, 10, 63); err != nil {
			return nil, invalid.New(name, invalid.NotID)
		}
		if e.Last, err = page.ReadDay(in.Values, name); err != nil {
			return nil, err
		}
		for i, code := range earlierCodes {
			field := string(code) + "." + id
			e.Typed[i], e.Shown[i] = in.Get(field), in.Get("shown."+field)
		}
		entries = append(entries, e)
		covered.Days.Until = max(covered.Days.Until, e.Last+1)
	}

	saved := page.Done(paths.Recap, "earlier_saved", schoolday.ParamsOf(reportCardOf(f))...).Naming(covered)
	return saved, f.Save(r.Context(), r.Caller, in.Key, entries)
}

func deleteEarlierTotals(r *page.Request, in *page.Form, _ *EarlierTotals) (page.Next, error) {
	f, err := earlierFormOf(r)
	if err != nil {
		return nil, err
	}
	deleted := page.Done(paths.Recap, "earlier_deleted", schoolday.ParamsOf(reportCardOf(f))...)
	deleted = deleted.Naming(page.Details{Group: f.GroupID, Days: f.Semester})
	return deleted, f.Delete(r.Context(), r.Caller, in.KeyFor("delete"))
}

// readEarlierNotice returns what a sheet says about earlier totals. A report card also links to their form.
func readEarlierNotice(tx *access.Scope, s recap.Sheet, lang ui.Lang) (EarlierNotice, error) {
	if s.View != recap.ReportCard {
		return EarlierNotice{Included: s.EarlierNote(lang)}, nil
	}
	notice := EarlierNotice{Later: s.LaterNote(lang), Included: s.EarlierNote(lang)}
	// Link the form only for an existing class and a whole semester.
	if !s.HasRoll || s.Days != recap.Semester(s.Days.Since) {
		return notice, nil
	}

	for _, row := range s.Rows {
		// Skip a pupil whose whole semester hadir has counted, and who has no earlier totals.
		if !row.Coverage.IsPartial() && len(row.Earlier) == 0 {
			continue
		}
		may, err := tx.ChangesEarlierTotals(row.ID)
		if err != nil {
			return notice, err
		}
		if may && row.LastDay == 0 { // A pupil who has moved is listed in the new class's form.
			notice.Form = earlierTotalsOf(facts.EarlierForm{GroupID: s.GroupID, Semester: s.Days}, "")
			break
		}
	}
	return notice, nil
}

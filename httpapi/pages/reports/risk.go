package reports

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/risk"
	"github.com/hadir-school/hadir/ui"
)

// A pupil is at risk after reaching one of the school's limits, such as a number of days absent or late. This file
// serves the attendance by week, the search for a pupil, and the form that sets the limits.

func (s *Pages) riskRoutes() []auth.Route {
	lists, limits := access.Staff.About(access.People), page.New(s.Site, "admin", readLimits)
	return []auth.Route{
		page.Get(paths.Weeks, lists, page.New(s.Site, "risk", s.readWeeks, risk.Params()...).Show).FromHome(),
		page.Get(paths.Pupils, lists, page.New(s.Site, "risk", readFoundPupils, "q").Show).FromHome(),
		page.Get(paths.Limits, access.Admins, limits.Show),
		page.Post(paths.Limits, access.Admins, limits.Form(setLimits)),
	}
}

// typedDates returns the values of the fields that select a period. They keep the dates as they were typed.
func typedDates(r *page.Request, days attendance.DayRange) url.Values {
	return url.Values{
		"from": {cmp.Or(r.Params.Text("from"), days.Since.String())},
		"to":   {cmp.Or(r.Params.Text("to"), (days.Until - 1).String())},
	}
}

// showReportProgress responds with a progress page that requests the same report again.
func showReportProgress(r *page.Request, d ReportProgress) error {
	r.Header().Set("Refresh", "1")
	return page.New[ReportProgress](r.Site, r.Nav, nil).ShowWith(http.StatusOK, d)(r)
}

// readWeeks reads the attendance rate by week, in total and for each class.
func (s *Pages) readWeeks(r *page.Request, d *Weeks) error {
	q, lang := r.Params, page.LangOf(r.Request)
	// Valid with an error: after an invalid query, the form shows the selection as far as it was understood.
	w, err := schoolday.NewRiskReader(r, s.Past).Weeks(r.Context(), q)
	if progress := schoolday.ProgressOfReport(err); progress != nil {
		return showReportProgress(r, ReportProgress{Progress: *progress, IsWeeks: true})
	}

	r.Days = w.Evaluated
	*d = Weeks{
		Dates:   ui.Dates{First: w.Days.Since.Time(), Last: (w.Days.Until - 1).Time()},
		Class:   w.ClassName(lang),
		Pupils:  page.URL(paths.AtRisk, schoolday.DatesOf(w.Days, "group_id", web.Cursor(w.GroupID))...),
		Warning: recap.Warning(w.Incomplete, lang), Counting: page.CountingOn(w.Params, w.Today),
		NotTaken: w.NotTaken.Note(lang), Coverage: page.CoverageView(w.Coverage),
		Attended: schoolday.Attended(risk.Sum(w.Total...), lang),
	}
	d.Stale, d.Values = w.Fresh.Stale, typedDates(r, w.Days)
	for _, g := range w.Classes {
		d.Classes = append(d.Classes, ui.Choice{ID: g.ID, Name: g.Name, Picked: g.ID == w.GroupID})
	}
	firstWeek := schoolday.FirstWithSchool(w.Total)
	d.Chart = schoolday.WeekChart{Weeks: schoolday.WeeksView(&w.Survey, w.Total, firstWeek, lang)}

	d.ByClass = uiClassWeeks(w, lang)
	d.Partial = slices.ContainsFunc(w.ByClass, func(c risk.ClassWeeks) bool { return c.IsPartial })
	return r.RefuseQuery(err)
}

// uiClassWeeks returns the classes that had school, first the one that has missed the largest share.
func uiClassWeeks(w *risk.Weeks, lang ui.Lang) (rows []ClassWeeks) {
	for _, c := range w.ByClass {
		total := risk.Sum(c.Weeks...)
		if total.SchoolDays() == 0 {
			continue
		}
		href := page.URL(paths.Weeks, schoolday.DatesOf(w.Days, "group_id", web.Cursor(c.Class.ID))...)
		latest := schoolday.WeekChart{Weeks: schoolday.WeeksView(&w.Survey, c.Weeks, 0, lang)}.Latest()
		rows = append(rows, ClassWeeks{
			Link: ui.Link{Name: c.Class.Name, Href: href}, Attended: schoolday.Attended(total, lang),
			Latest: latest.Attended,
			Missed: total.Rate(1000),
		})
	}
	slices.SortStableFunc(rows, func(a, b ClassWeeks) int { return b.Missed - a.Missed })
	return rows
}

// readFoundPupils lists the pupils whose name or number matches the search, each with a link to the current month.
func readFoundPupils(r *page.Request, d *FindPupil) error {
	d.Query = r.Params.Text("q")
	return r.ReadState(func(tx *access.Scope) error {
		tx.MarkChecked() // A page without a search shows no person.
		if d.Query == "" {
			return nil
		}
		isPupil := func(u attendance.User) bool { return u.Role == attendance.Student }
		found, err := people.Search(tx.ToView(attendance.Always()), d.Query, isPupil)
		if err != nil {
			return err
		}
		d.More = found.More
		for _, u := range found.Users {
			class, err := schoolday.ClassOf(tx, u.ID)
			if err != nil {
				return err
			}
			link := ui.Link{Name: tx.NameInClass(u.ID, u.Name), Href: schoolday.DayOf(u.ID, tx.Today())}
			d.Pupils = append(d.Pupils, schoolday.RiskPupil{
				Link: link, ID: u.ID, Class: class, Summons: schoolday.SummonsOf(u.ID),
			})
		}
		return nil
	})
}

func readLimits(r *page.Request, d *Limits) error {
	return r.ReadState(func(tx *access.Scope) error {
		l, err := risk.ReadLimits(tx)
		if err != nil {
			return err
		}
		stored := make(url.Values)
		for _, f := range l.Fields() {
			stored.Set(f.Name, strconv.Itoa(*f.Value))
			d.Fields = append(d.Fields, f.Name)
		}
		if d.Values == nil {
			d.Values = stored
		}
		return nil
	})
}

func setLimits(r *page.Request, in *page.Form, _ *Limits) (page.Next, error) {
	var l risk.Limits
	for _, f := range l.Fields() {
		var err error
		if *f.Value, err = strconv.Atoi(in.Get(f.Name)); err != nil {
			return nil, invalid.New(f.Name, invalid.NotNumber)
		}
	}
	return page.Done(paths.Limits, "limits_saved"), risk.SetLimits(r.Context(), r.Caller, in.Key, l)
}

package pages

import (
	"cmp"
	"errors"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/school/access"
	"hadir/school/input"
	"hadir/school/parents/notices"
	"hadir/school/people"
	"hadir/school/problem"
	"hadir/school/reports/recap"
	"hadir/school/reports/risk"
	"hadir/school/site/items"
	"hadir/ui"
)

const (
	atRiskPath = "/at-risk"
	weeksPath  = "/weeks"
	pupilsPath = "/pupils"
	limitsPath = "/admin/limits"
)

var (
	atRiskPage = adminPage{key: "risk", path: atRiskPath, routes: (*Site).riskRoutes}
	limitsPage = adminPage{key: "limits", path: limitsPath, routes: (*Site).limitsRoutes}
)

func (s *Site) riskRoutes() []auth.Route {
	lists := access.Staff.About(access.People)
	return []auth.Route{
		get(atRiskPath, lists, s.atRisk),
		get(weeksPath, lists, s.weeks),
		get(pupilsPath, lists, s.findPupil),
		get(summonsPath, access.Staff.About(access.Person), s.summons),
	}
}

func (s *Site) limitsRoutes() []auth.Route {
	return []auth.Route{
		get(limitsPath, access.Admins, blank(s.showLimits)),
		post(limitsPath, access.Admins, submit(limitsPath, "changed", s.showLimits, setLimits)),
	}
}

// riskTabs links the pages about pupils. params are the pairs of parameters of a selection.
func riskTabs(r *auth.Request, current string, params ...string) ui.Tabs {
	return ui.Tabs{Current: current, Admin: r.Kind() == access.Admin, Items: []ui.NavItem{
		{Key: "risk", Href: address(atRiskPath, params...)}, {Key: "weeks", Href: address(weeksPath, params...)},
		{Key: "pupils", Href: pupilsPath},
	}}
}

// datesOf returns the pairs of parameters that select some days, and some more.
func datesOf(days attendance.Period, more ...string) []string {
	return append(more, "from", days.Since.String(), "to", (days.Until - 1).String())
}

// uiSurvey returns the head of a page. Its form keeps what was typed.
func uiSurvey(r *auth.Request, q *input.Query, tab string, v *risk.Survey) ui.Survey {
	d := ui.Survey{
		Tabs:    riskTabs(r, tab, datesOf(v.Days, "group_id", web.Cursor(v.GroupID))...),
		Dates:   ui.Dates{First: v.Days.Since.Time(), Last: (v.Days.Until - 1).Time()},
		Warning: recap.Warning(v.Incomplete, langOf(r)), Counting: countingOn(v.Params, v.Today),
	}
	d.Stale = v.Fresh.Stale
	d.Values = url.Values{
		"from": {cmp.Or(q.Text("from"), v.Days.Since.String())},
		"to":   {cmp.Or(q.Text("to"), (v.Days.Until - 1).String())},
	}
	for _, g := range v.Classes {
		d.Classes = append(d.Classes, ui.Choice{ID: g.ID, Name: g.Name, Picked: g.ID == v.GroupID})
		if g.ID == v.GroupID || len(v.Classes) == 1 {
			d.Class = g.Name
		}
	}
	return d
}

// showQueried shows a page whose form is its query. If err says that the query is invalid, the page marks the fields.
func (s *Site) showQueried(r *auth.Request, err error, page func(ui.Form) any) error {
	show := func(f ui.Form, status int) error { return s.screen(r, status, "risk", page(f)) }
	switch {
	case err == nil:
		return show(ui.Form{}, http.StatusOK)
	case problem.IsCode(err, problem.CodeInvalidQuery):
		return retry(r, "", err, show)
	}
	return err
}

// riskRows is the number of pupils on a page.
const riskRows = 100

func (s *Site) atRisk(r *auth.Request) error {
	q, lang := query(r, risk.ListParams("cursor")...), langOf(r)
	offset := q.ID("cursor")
	l, err := risk.Read(r.Context(), r.Caller, latest(r, q), q)
	d := ui.AtRisk{
		Survey: uiSurvey(r, q, "risk", &l.Survey), Order: string(l.Order), Orders: risk.Orders(), All: l.All,
		Count: l.AtRisk, Enrolled: l.Enrolled,
	}
	for _, f := range l.Limits.Fields() {
		d.Limits = append(d.Limits, ui.Tally{Name: f.Name, Count: *f.Value})
	}

	params := func(more ...string) []string {
		more = append(more, "group_id", web.Cursor(l.GroupID), "sort", q.Text("sort"), "all", q.Text("all"))
		return datesOf(l.Days, more...)
	}
	d.Downloads = reportDownloads(atRiskPath, lang, l.Fresh, params())
	page, next := l.Page(offset, riskRows)
	if next != 0 {
		d.Next = address(atRiskPath, params("cursor", web.Cursor(next))...)
	}
	if offset != 0 {
		d.Start = address(atRiskPath, params()...)
	}
	firstWeek := math.MaxInt // of all charts
	for _, p := range page {
		firstWeek = min(firstWeek, firstWithSchool(p.Weeks))
	}
	for _, p := range page {
		row := uiRiskPupil(l, p, lang)
		row.Chart = ui.WeekChart{Weeks: uiWeeks(&l.Survey, p.Weeks, firstWeek, lang), Max: ui.WholeWeek, WithLate: true}
		d.Pupils = append(d.Pupils, row)
	}
	if err == nil {
		_, err = r.Read(latest(r, q), func(tx *access.Scope) error { return s.addContacts(tx, d.Pupils) })
	}
	return s.showQueried(r, err, func(f ui.Form) any {
		d.Form = f
		return d
	})
}

// addContacts adds the button that contacts the guardians to each pupil who has not left.
func (s *Site) addContacts(tx *access.Scope, pupils []ui.RiskPupil) error {
	settings, err := notices.StoredSettings(tx.ReadTx, s.ItemKeys)
	if err != nil && !errors.Is(err, items.ErrSealed) { // the texts then have the default language
		return err
	}
	for i, p := range pupils {
		sees, err := tx.SeesGuardians(p.ID)
		if sees && !p.Left {
			about := notices.Case{Name: p.Name, Class: p.Class, School: tx.Params().School, Zone: tx.Params().Zone}
			pupils[i].Contact, err = readContact(tx, p.ID, p.Name, settings.Invitation(about))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func uiRiskPupil(l *risk.List, p *risk.Pupil, lang ui.Lang) ui.RiskPupil {
	row := ui.RiskPupil{
		Link: ui.Link{Name: p.Name, Href: dayOf(p.ID, p.LastDay)}, ID: p.ID, Class: p.Class.Name, Left: p.Left,
		Totals: uiMisses(p.Totals, lang),
	}
	if !p.Left {
		row.Summons = address(summonsOf(p.ID), datesOf(l.Days)...)
	}
	for _, phrase := range p.Phrases(lang) {
		row.Reasons = append(row.Reasons, ui.RiskReason(phrase))
	}
	return row
}

// uiMisses returns the days with S, I, A and T.
func uiMisses(t attendance.Totals, lang ui.Lang) (all []ui.Miss) {
	for _, code := range []attendance.Code{attendance.Sick, attendance.Excused, attendance.Absent, attendance.Late} {
		all = append(all, ui.Miss{Code: ui.Code(code.String()), Days: lang.Decimal(t[code].Days()), None: t[code] == 0})
	}
	return all
}

// attended returns the share of the school days that were not missed, in percent with one decimal.
func attended(t attendance.Totals, lang ui.Lang) string {
	if t.SchoolDays() == 0 {
		return ""
	}
	return lang.Decimal(input.Decimal(int64(1000-t.Rate(1000)), 1))
}

// firstWithSchool returns the index of the first week with a school day, or the number of weeks.
func firstWithSchool(weeks []risk.Week) (i int) {
	for i < len(weeks) && weeks[i] == (risk.Week{}) {
		i++
	}
	return i
}

// uiWeeks returns the weeks from an index on.
func uiWeeks(v *risk.Survey, weeks []risk.Week, first int, lang ui.Lang) []ui.Week {
	all := make([]ui.Week, len(weeks)-first)
	for i, w := range weeks[first:] {
		t := risk.Sum(w)
		share := func(n attendance.Halves) int { return ui.WholeWeek * int(n) / max(1, int(t.SchoolDays())) }
		all[i] = ui.Week{
			Monday: v.Monday(first + i).Time(), Attended: attended(t, lang), Totals: uiMisses(t, lang),
			Absent: share(t[attendance.Absent]), Late: share(t[attendance.Late]),
			Leave: share(t[attendance.Sick] + t[attendance.Excused]),
		}
	}
	return all
}

func (s *Site) weeks(r *auth.Request) error {
	q, lang := query(r, risk.Params()...), langOf(r)
	w, err := risk.ReadWeeks(r.Context(), r.Caller, latest(r, q), q)
	d := ui.Weeks{Survey: uiSurvey(r, q, "weeks", &w.Survey), Attended: attended(risk.Sum(w.Total...), lang)}
	firstWeek := firstWithSchool(w.Total)
	d.Chart = ui.NewWeekChart(uiWeeks(&w.Survey, w.Total, firstWeek, lang))

	// The charts of the classes share one scale.
	scale := 0
	for _, c := range w.ByClass {
		href := address(weeksPath, datesOf(w.Days, "group_id", web.Cursor(c.Class.ID))...)
		row := ui.ClassWeeks{
			Link: ui.Link{Name: c.Class.Name, Href: href}, Attended: attended(risk.Sum(c.Weeks...), lang),
			Chart: ui.NewWeekChart(uiWeeks(&w.Survey, c.Weeks, firstWeek, lang)),
		}
		if row.Attended != "" {
			scale = max(scale, row.Chart.Max)
			d.ByClass = append(d.ByClass, row)
		}
	}
	for i := range d.ByClass {
		d.ByClass[i].Chart.Max = scale
	}
	d.Partial = slices.ContainsFunc(w.ByClass, func(c risk.ClassWeeks) bool { return c.IsPartial })
	return s.showQueried(r, err, func(f ui.Form) any {
		d.Form = f
		return d
	})
}

// findPupil lists the pupils whom a name or a number fits, each with a link to the present month.
func (s *Site) findPupil(r *auth.Request) error {
	q := query(r, "q")
	d := ui.FindPupil{Tabs: riskTabs(r, "pupils"), Query: q.Text("q")}
	how := latest(r, q)
	if err := q.Done(); err != nil {
		return err
	}
	if _, err := r.Read(how, func(tx *access.Scope) error {
		tx.MarkChecked() // A page without a search shows no person.
		if d.Query == "" {
			return nil
		}
		isPupil := func(u attendance.User) bool { return u.Role == attendance.Student }
		found, err := people.Search(tx.ToView(attendance.Always()), d.Query, isPupil)
		d.More = found.More
		for _, u := range found.Users {
			class, err := classOf(tx.ReadTx, u.ID)
			if err != nil {
				return err
			}
			link := ui.Link{Name: u.Name, Href: dayOf(u.ID, tx.Today())}
			d.Pupils = append(d.Pupils, ui.RiskPupil{Link: link, ID: u.ID, Class: class, Summons: summonsOf(u.ID)})
		}
		return err
	}); err != nil {
		return err
	}
	return s.screen(r, http.StatusOK, "risk", d)
}

func (s *Site) showLimits(r *auth.Request, status int, in ui.Inputs) error {
	d := ui.Limits{Inputs: in}
	if err := readInputs(r, &d.Inputs, func(tx *access.Scope) error {
		l, err := risk.ReadLimits(tx.ReadTx)
		stored := make(url.Values)
		for _, f := range l.Fields() {
			stored.Set(f.Name, strconv.Itoa(*f.Value))
			d.Fields = append(d.Fields, f.Name)
		}
		if d.Values == nil {
			d.Values = stored
		}
		return err
	}); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func setLimits(r *auth.Request, in *form) error {
	var l risk.Limits
	for _, f := range l.Fields() {
		var err error
		if *f.Value, err = strconv.Atoi(in.text(f.Name)); err != nil {
			return invalid.New(f.Name, invalid.NotNumber)
		}
	}
	return risk.SetLimits(r.Context(), r.Caller, in.key, l)
}

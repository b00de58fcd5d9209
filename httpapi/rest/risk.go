package rest

import (
	"net/http"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/reports/risk"
)

// This file serves two reports: the pupils at risk, whose attendance has reached one of the school's warning limits,
// and the weekly totals of each class.

func (a *API) riskRoutes() []auth.Route {
	return []auth.Route{
		get("/at-risk", access.Staff.About(access.People), a.getAtRisk).FromHome(),
		get("/at-risk/limits", access.Staff, getRiskLimits),
		put("/at-risk/limits", access.Admins, putRiskLimits),
		get("/weeks", access.Staff.About(access.People), a.getWeeks),
	}
}

// reports returns a reader of the caller's reports, as fresh as the query requires.
func (a *API) reports(r *auth.Request, q *input.Query) risk.Reader {
	return risk.Reader{Caller: r.Caller, How: q.Fresh(), Past: a.Past}
}

// surveyJSON contains the fields that both reports share: the period, and the reasons why check-ins may be missing.
type surveyJSON struct {
	From       string             `json:"from"`
	To         string             `json:"to"`
	Incomplete incomplete.Reasons `json:"incomplete"`
}

func jsonSurvey(v *risk.Survey) surveyJSON {
	return surveyJSON{v.Days.Since.String(), (v.Days.Until - 1).String(), v.Incomplete}
}

type atRiskJSON struct {
	web.List[riskPupilJSON]
	surveyJSON
	AtRisk   int         `json:"at_risk"`
	Enrolled int         `json:"enrolled"`
	Limits   risk.Limits `json:"limits"`
}

// riskPupilJSON is one pupil. Streak is her longest run of absent school days, and RunningStreak the run that still
// goes on, or 0.
type riskPupilJSON struct {
	UserID        uint64          `json:"user_id"`
	Name          string          `json:"name"`
	GroupID       uint64          `json:"group_id"`
	GroupName     string          `json:"group_name"`
	Left          bool            `json:"left"`
	Reasons       []risk.Reason   `json:"reasons"`
	Totals        totalsJSON      `json:"totals"`
	ReportCard    *reportCardJSON `json:"report_card"`
	Streak        int             `json:"streak"`
	RunningStreak int             `json:"running_streak"`
	Trend         *trendJSON      `json:"trend"`
	Weeks         []weekJSON      `json:"weeks"`
}

type trendJSON struct {
	Earlier int `json:"earlier_percent"`
	Recent  int `json:"recent_percent"`
	Points  int `json:"points"`
}

type weekJSON struct {
	Monday string     `json:"monday"`
	Totals totalsJSON `json:"totals"`
}

func jsonWeeks(v *risk.Survey, weeks []risk.Week) []weekJSON {
	out := make([]weekJSON, len(weeks))
	for i, w := range weeks {
		out[i] = weekJSON{v.Monday(i).String(), jsonTotals(risk.Sum(w))}
	}
	return out
}

func jsonRiskPupil(v *risk.Survey, p *risk.Pupil) riskPupilJSON {
	out := riskPupilJSON{
		UserID: p.ID, Name: p.Name, GroupID: p.Class.ID, GroupName: p.Class.Name, Left: p.Left,
		Reasons: append([]risk.Reason{}, p.Reasons...), Totals: jsonTotals(p.Rated),
		ReportCard: jsonReportCard(p.CardRow()), Streak: p.Streak, RunningStreak: p.Running,
		Weeks: jsonWeeks(v, p.Weeks),
	}
	if p.Trend.Known {
		out.Trend = &trendJSON{p.Trend.Earlier, p.Trend.Recent, p.Trend.Points()}
	}
	return out
}

// maxRiskPupils is the maximum page size. It is large, because each page evaluates all pupils again.
const maxRiskPupils = 2_000

func (a *API) getAtRisk(r *auth.Request) error {
	q := r.FreshQuery(risk.ListParams("format", "lang", "spreadsheet", "limit", "cursor", "rule")...)
	form, isFile := fileForm(r, q)
	lang := fileLanguage(q)
	for _, name := range []string{"limit", "cursor"} {
		if isFile && q.Text(name) != "" {
			q.Wrong(name, invalid.Conflict, "a file")
		}
	}
	offset, limit := q.ID("cursor"), q.Number("limit", 1, maxRiskPupils, maxRiskPupils)
	reports := a.reports(r, q)
	reports.Rule = risk.ReadRule(q)
	l, err := reports.Pupils(r.Context(), q)
	if err != nil {
		return err
	}

	if isFile {
		return a.sendTables(r, l.Filename(form), form, l.Fresh, l.File(a.Language(lang)))
	}
	page, next := l.Page(offset, limit)
	items := make([]riskPupilJSON, len(page))
	for i, p := range page {
		items[i] = jsonRiskPupil(&l.Survey, p)
	}
	return r.SendJSON(http.StatusOK, atRiskJSON{
		web.NewList(items, web.Cursor(next), l.Fresh), jsonSurvey(&l.Survey), l.AtRisk, l.Enrolled, l.Limits,
	})
}

type weeksJSON struct {
	Items []classWeeksJSON `json:"items"`
	Weeks []weekJSON       `json:"weeks"`
	surveyJSON
	web.Freshness
}

type classWeeksJSON struct {
	GroupID uint64     `json:"group_id"`
	Name    string     `json:"name"`
	Partial bool       `json:"partial"`
	Totals  totalsJSON `json:"totals"`
	Weeks   []weekJSON `json:"weeks"`
}

func (a *API) getWeeks(r *auth.Request) error {
	q := r.FreshQuery(risk.Params()...)
	w, err := a.reports(r, q).Weeks(r.Context(), q)
	if err != nil {
		return err
	}
	items := make([]classWeeksJSON, len(w.ByClass))
	for i, c := range w.ByClass {
		totals := jsonTotals(risk.Sum(c.Weeks...))
		items[i] = classWeeksJSON{c.Class.ID, c.Class.Name, c.IsPartial, totals, jsonWeeks(&w.Survey, c.Weeks)}
	}
	return r.SendJSON(http.StatusOK, weeksJSON{
		items, jsonWeeks(&w.Survey, w.Total), jsonSurvey(&w.Survey), web.FreshnessOf(w.Fresh),
	})
}

func getRiskLimits(r *auth.Request) error {
	q := r.FreshQuery()
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}
	var l risk.Limits
	if _, err := r.Read(how, func(s *access.Scope) (err error) {
		l, err = risk.ReadLimits(s)
		return err
	}); err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, l)
}

func putRiskLimits(r *auth.Request) error {
	l, key, err := readBody(r, func(in *input.Body) (l risk.Limits, err error) {
		for _, f := range l.Fields() {
			in.Require(f.Name, in.Has(f.Name))
			*f.Value, _ = in.Int(f.Name, 0, f.Max)
		}
		return l, in.Done()
	})
	if err != nil {
		return err
	}
	if err := risk.SetLimits(r.Context(), r.Caller, key, l); err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, l)
}

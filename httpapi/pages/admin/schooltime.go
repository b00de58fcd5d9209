package admin

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page that shows the school's hours, its bell times, one month of its calendar, and the groups
// and people with their own hours. The variable site contains the whole school's hours and calendar entries. A special
// day is a calendar entry with a day off or other hours.

func (s *Pages) timeRoutes() []auth.Route {
	p := page.New(s.Site, "admin", readSchoolTime, "month", "q")
	deleted := func(r *page.Request) error {
		return page.Done(paths.Time, "calendar_deleted", "month", r.Params.Text("month"))(r)
	}
	remove := page.DeleteFact(p, attendance.SpecialDayFact, deleted)
	return []auth.Route{
		page.Get(paths.Time, access.Admins, p.Show),
		page.Get(paths.Calendar, access.Admins, toCalendarSection),
		page.Post(paths.Calendar+"/delete", access.Admins, p.Form(schoolday.AskingAboutPast(paths.Time, remove))),
	}
}

// toCalendarSection redirects to the calendar's section of this page, and keeps the query.
func toCalendarSection(r *auth.Request) error {
	to := url.URL{Path: paths.Time, RawQuery: r.HTTP.URL.RawQuery, Fragment: "days"}
	return r.Redirect(to.String())
}

// timeCondition returns the menu's status line for this page: the school's hours and the next day off.
func timeCondition(tx *access.Scope, lang ui.Lang) (ui.Condition, error) {
	site, err := tx.SiteFacts(attendance.Always())
	if err != nil {
		return ui.Condition{}, err
	}

	hours := schoolHours(&site, tx.Today())
	var off DayOff
	if day, ok := facts.NextDayOff(&site, tx.Today()); ok {
		off = DayOff{Date: day.Time(), IsToday: day == tx.Today()}
	}
	if !hours.IsSet && len(hours.Later) == 0 {
		return ui.Trouble(hours.Line(lang, off)), nil
	}
	return Fine(hours.Line(lang, off)), nil
}

func readSchoolTime(r *page.Request, d *SchoolTime) error {
	month, hasMonth := attendance.ParseMonth(r.Params.Text("month"))
	if r.Params.Text("month") != "" && (!hasMonth || monthParam(month.Since) == "") {
		r.Params.Wrong("month", invalid.Malformed)
	}
	filter := people.ReadUserFilter(r.Params)
	d.Others.Query, filter.Active = r.Params.Text("q"), new(true)

	return r.ReadState(func(tx *access.Scope) error {
		site, errSite := tx.SiteFacts(attendance.Always())
		bells, errBells := lessons.ReadBells(tx)
		if err := cmp.Or(errSite, errBells); err != nil {
			return err
		}
		if !hasMonth {
			month = tx.Today().Month()
		}

		d.Hours, d.Bells = schoolHours(&site, tx.Today()), bellChart(bells, site.Version(tx.Today()))
		d.Days = drawDays(&site, month, tx.Today())
		return cmp.Or(listSpecialDays(tx, &site, month, &d.Days), readOtherHours(tx, filter, &d.Others))
	})
}

// schoolHours summarises the school's weekly hours: the usual day, the weekdays that differ from it, later changes, and
// today's hours.
func schoolHours(site *attendance.EvalInput, today attendance.Day) SchoolHours {
	// terms[0] applies today, and the other elements are later changes.
	terms := facts.WeeklyHoursFrom(site, today)
	usual := terms[0].UsualDay()
	var open, others attendance.Week
	for i, sessions := range terms[0].Week {
		if len(sessions) > 0 {
			open[i] = usual
		}
		if !slices.Equal(sessions, usual) {
			others[i] = sessions
		}
	}

	h := SchoolHours{
		IsSet: terms[0].IsSet, Since: terms[0].Since.Time(), Usual: schoolday.HoursView(usual),
		Later: uiWeeklyHours(terms[1:], today),
		Days:  spansOf(attendance.Version{Week: open}), Others: spansOf(attendance.Version{Week: others}),
	}
	sessions, isSpecial := site.Planned(today)
	h.Today, h.IsTodaySpecial = schoolday.HoursView(sessions), isSpecial
	return h
}

func uiWeeklyHours(terms []facts.WeeklyHours, today attendance.Day) (all []WeeklyHours) {
	for _, t := range terms {
		term := WeeklyHours{IsSet: t.IsSet, ReplacesClass: t.ReplacesClass, Spans: spansOf(t.Version)}
		if t.Since > today {
			term.Since = t.Since.Time()
		}
		all = append(all, term)
	}
	return all
}

// bellChart returns a row for each day with periods, and for each school day without. The chart is empty if lessons
// are disabled.
func bellChart(bells lessons.Bells, hours *attendance.Version) BellChart {
	var rows []BellRow
	for i, periods := range bellDays(&bells) {
		row := BellRow{Weekday: i, IsSpecial: periods == &bells.Special}
		for _, p := range *periods {
			row.Periods = append(row.Periods, BellPeriod{Number: p.Number, Extent: schoolday.Extent{
				Start: page.WallTime(p.From), End: page.WallTime(p.Until),
			}})
		}
		isSchoolDay := !row.IsSpecial && hours != nil && len(hours.Week[i]) > 0
		if isSchoolDay || len(row.Periods) > 0 {
			rows = append(rows, row)
		}
	}
	return NewBellChart(rows)
}

// monthParam returns the value of the parameter "month" for a day, or "" if the day is outside the supported range.
func monthParam(day attendance.Day) string {
	if attendance.CheckDay("month", day) != nil {
		return ""
	}
	return day.Time().Format(attendance.MonthLayout)
}

// drawDays returns the calendar of a month, with one row for each week from Monday (weekday 0) to Sunday.
func drawDays(site *attendance.EvalInput, month attendance.DayRange, today attendance.Day) SchoolMonth {
	m := SchoolMonth{First: month.Since.Time(), Previous: monthParam(month.Since - 1), Next: monthParam(month.Until)}
	for day := month.Since; day < month.Until; day++ {
		if day == month.Since || day.Weekday() == 0 {
			m.Weeks = append(m.Weeks, [7]*SchoolDay{})
		}
		sessions, isSpecial := site.Planned(day)
		m.Weeks[len(m.Weeks)-1][day.Weekday()] = &SchoolDay{
			Number: day.Time().Day(), IsToday: day == today, IsSpecial: isSpecial,
			// A day without sessions is off, unless the school has no hours for that day at all.
			IsOff: len(sessions) == 0 && (isSpecial || site.Version(day) != nil), IsForSome: facts.IsForSome(site, day),
		}
	}
	return m
}

package admin

import (
	"cmp"
	"fmt"
	"net/url"
	"reflect"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
)

// This file contains the form for the school's weekly hours. Each change adds a version that applies from a given day,
// so earlier days keep their hours. Its cut-off is the time from which a missing person counts as absent.

func (s *Pages) scheduleRoutes() []auth.Route {
	p := page.New(s.Site, "admin", readSchedule)
	return []auth.Route{
		page.Get(paths.Schedule, access.Admins, p.Show),
		page.Post(paths.Schedule, access.Admins,
			p.Form(schoolday.AskingAboutPast(paths.Schedule, schoolday.MovingCutOff(setWeek)))),
		page.Post(paths.Schedule+"/{id}/delete", access.Admins,
			p.Form(schoolday.AskingAboutPast(paths.Schedule, deleteVersion))),
	}
}

func readSchedule(r *page.Request, d *Schedule) error {
	return r.ReadState(func(tx *access.Scope) error {
		id, schedule, err := facts.SiteSchedule(tx, tx.Today())
		if err != nil {
			return err
		}
		d.ID = id
		week, current := facts.UsualWeek(), schedule.On(tx.Today())
		for _, v := range slices.Backward(schedule.Versions) {
			row := Version{Since: v.Since.Time(), Spans: spansOf(v)}
			if days := schedule.DaysFrom(v.Since); days != v.Since.Onwards() {
				row.Last = (days.Until - 1).Time()
			}
			if current != nil && current.Since == v.Since {
				week, row.Current = v.Week, true
			}
			d.Versions = append(d.Versions, row)
		}
		values := weekValues(week)
		// The form cannot express every week. If reading it back yields another week, saving would drop details.
		same, wrong := readWeek(values)
		d.Simplifies = wrong != nil || !reflect.DeepEqual(same, week)
		if d.Values == nil {
			d.Values = values
			d.Values.Set("since", tx.Today().String())
			setBreaks(d.Values, *cmp.Or(current, new(attendance.Version)))
		}
		return nil
	})
}

func setWeek(r *page.Request, in *page.Form, _ *Schedule) (page.Next, error) {
	week, wrong := readWeek(in.Values)
	since, notDay := page.ReadDay(in.Values, "since")
	if err := cmp.Or(wrong, notDay); err != nil {
		return nil, err
	}
	// Refuse a cut-off at which an arrival would still be on time.
	if h, ok := facts.EarlyCutOff(week); ok {
		return nil, facts.CheckFormHours(h)
	}
	breaks, err := readBreaks(in.Values, week)
	if err != nil {
		return nil, err
	}

	version := attendance.Version{Since: since, Week: week, Breaks: breaks}
	days, err := facts.SetSiteWeek(r.Context(), r.Caller, in.Key, version)
	if err != nil {
		return nil, err
	}
	saved := page.Details{Days: days, Hours: facts.WeeklyHours{Version: version}.UsualDay(), Week: week}
	if days != since.Onwards() {
		return page.Done(paths.Time, "hours_end").Naming(saved), nil
	}
	return page.Done(paths.Time, "hours_saved").Naming(saved), nil
}

func deleteVersion(r *page.Request, in *page.Form, _ *Schedule) (page.Next, error) {
	id, err := r.PathID()
	since, notDay := page.ReadDay(in.Values, "delete")
	if err := cmp.Or(err, notDay); err != nil {
		return nil, err
	}
	ref := facts.Ref{Kind: attendance.ScheduleFact, ID: id}
	err = facts.Delete(r.Context(), r.Caller, in.KeyFor(since.String()), ref, since)
	return page.Done(paths.Time, "hours_deleted").Naming(page.Details{Days: since.Onwards()}), err
}

// firstHours returns the first session of a week, or facts.UsualHours if the week has no sessions.
func firstHours(week attendance.Week) attendance.Hours {
	return append(slices.Concat(week[:]...), facts.UsualHours())[0]
}

// weekValues returns the form's values for a week. The form has one session per day, and only its end can differ
// between days, so other details of the week are lost.
func weekValues(week attendance.Week) url.Values {
	first := firstHours(week)
	v := schoolday.HoursValues(first)
	for i, sessions := range week {
		v.Set(fmt.Sprint("end.", i), first.End.OnClock().String())
		for _, h := range sessions {
			v.Set(fmt.Sprint("pick.", i), "on")
			v.Set(fmt.Sprint("end.", i), h.End.OnClock().String())
		}
	}
	return v
}

// readWeek is the inverse of weekValues.
func readWeek(v url.Values) (week attendance.Week, err error) {
	for i := range week {
		if !v.Has(fmt.Sprint("pick.", i)) {
			continue
		}
		h, err := schoolday.HoursForm(v, fmt.Sprint("end.", i)).Hours()
		if err != nil {
			return week, err
		}
		if err := h.Check(); err != nil {
			return week, err
		}
		week[i] = []attendance.Hours{h}
	}
	if len(slices.Concat(week[:]...)) == 0 {
		return week, invalid.New("weekdays", invalid.Missing)
	}
	return week, nil
}

// spansOf joins adjacent weekdays with the same sessions and break, and omits those without sessions.
func spansOf(v attendance.Version) (spans []Weekdays) {
	for i, sessions := range v.Week {
		switch {
		case len(sessions) == 0:
		case i > 0 && slices.Equal(sessions, v.Week[i-1]) && v.Breaks[i] == v.Breaks[i-1]:
			spans[len(spans)-1].Last = i
		default:
			spans = append(spans, Weekdays{
				First: i, Last: i, Hours: schoolday.HoursView(sessions), Break: uiBreak(v.Breaks[i]),
			})
		}
	}
	return spans
}

func uiBreak(b attendance.Break) *Break {
	if b == (attendance.Break{}) {
		return nil
	}
	return &Break{Start: page.WallTime(b.Start), End: page.WallTime(b.End)}
}

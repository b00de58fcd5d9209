package pages

import (
	"cmp"
	"fmt"
	"net/url"
	"reflect"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the form for the school's weekly hours. Each change adds a version that applies from a given day,
// so earlier days keep their hours. Its cut-off is the time from which a missing person counts as absent.

func (s *Site) scheduleRoutes() []auth.Route {
	p := newPage(s, "admin", readSchedule)
	return []auth.Route{
		get(schedulePath, access.Admins, p.show),
		post(schedulePath, access.Admins, p.form(askingAboutPast(schedulePath, movingCutOff(setWeek)))),
		post(schedulePath+"/{id}/delete", access.Admins, p.form(askingAboutPast(schedulePath, deleteVersion))),
	}
}

func readSchedule(r *request, d *ui.Schedule) error {
	return r.readState(func(tx *access.Scope) error {
		id, schedule, err := facts.SiteSchedule(tx, tx.Today())
		if err != nil {
			return err
		}
		d.ID = id
		week, current := facts.UsualWeek(), schedule.On(tx.Today())
		for _, v := range slices.Backward(schedule.Versions) {
			row := ui.Version{Since: v.Since.Time(), Spans: spansOf(v)}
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

func setWeek(r *request, in *form, _ *ui.Schedule) (next, error) {
	week, wrong := readWeek(in.values)
	since, notDay := readDay(in.values, "since")
	if err := cmp.Or(wrong, notDay); err != nil {
		return nil, err
	}
	// Refuse a cut-off at which an arrival would still be on time.
	if h, ok := facts.EarlyCutOff(week); ok {
		return nil, facts.CheckFormHours(h)
	}
	breaks, err := readBreaks(in.values, week)
	if err != nil {
		return nil, err
	}

	version := attendance.Version{Since: since, Week: week, Breaks: breaks}
	days, err := facts.SetSiteWeek(r.Context(), r.Caller, in.key, version)
	if err != nil {
		return nil, err
	}
	saved := details{days: days, hours: facts.WeeklyHours{Version: version}.UsualDay(), week: week}
	if days != since.Onwards() {
		return done(timePath, "hours_end").naming(saved), nil
	}
	return done(timePath, "hours_saved").naming(saved), nil
}

func deleteVersion(r *request, in *form, _ *ui.Schedule) (next, error) {
	id, err := r.PathID()
	since, notDay := readDay(in.values, "delete")
	if err := cmp.Or(err, notDay); err != nil {
		return nil, err
	}
	ref := facts.Ref{Kind: attendance.ScheduleFact, ID: id}
	err = facts.Delete(r.Context(), r.Caller, in.keyFor(since.String()), ref, since)
	return done(timePath, "hours_deleted").naming(details{days: since.Onwards()}), err
}

// firstHours returns the first session of a week, or facts.UsualHours if the week has no sessions.
func firstHours(week attendance.Week) attendance.Hours {
	return append(slices.Concat(week[:]...), facts.UsualHours())[0]
}

// weekValues returns the form's values for a week. The form has one session per day, and only its end can differ
// between days, so other details of the week are lost.
func weekValues(week attendance.Week) url.Values {
	first := firstHours(week)
	v := hoursValues(first)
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
		h, err := hoursForm(v, fmt.Sprint("end.", i)).Hours()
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
func spansOf(v attendance.Version) (spans []ui.Weekdays) {
	for i, sessions := range v.Week {
		switch {
		case len(sessions) == 0:
		case i > 0 && slices.Equal(sessions, v.Week[i-1]) && v.Breaks[i] == v.Breaks[i-1]:
			spans[len(spans)-1].Last = i
		default:
			spans = append(spans, ui.Weekdays{First: i, Last: i, Hours: uiHours(sessions), Break: uiBreak(v.Breaks[i])})
		}
	}
	return spans
}

func uiBreak(b attendance.Break) *ui.Break {
	if b == (attendance.Break{}) {
		return nil
	}
	return &ui.Break{Start: wallTime(b.Start), End: wallTime(b.End)}
}

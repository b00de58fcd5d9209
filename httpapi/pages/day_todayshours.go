package pages

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/ui"
)

// This file lets staff change today's hours at short notice, for example to end school at 10:00 because of a flood. The
// change is stored as a calendar entry (attendance.SpecialDay) for one day. The site is the school as a whole. The
// front desk is the teacher on duty who receives late pupils.

// todaysHoursRoutes are the forms that change today's hours or close the school for today. The front desk's page
// contains them. They also have a page of their own, for the principal and for errors.
func (s *Site) todaysHoursRoutes() []auth.Route {
	p := newPage(s, todayTab.Key, readTodaysHours)
	remove := func(r *request, in *form, d *ui.TodaysHours) (next, error) {
		return deleteFact(p, attendance.SpecialDayFact, backFromTodaysHours(in, "calendar_deleted"))(r, in, d)
	}
	change := func(path string, act action[ui.TodaysHours]) auth.Route {
		return post(path, access.TodaysHours, p.form(askingAboutPast(deskPath, act))).FromHome()
	}
	return []auth.Route{
		get(deskHoursPath, access.TodaysHours, p.show).FromHome(),
		change(deskHoursPath, movingCutOff(setTodaysHours)),
		change(deskHoursPath+"/close", closeSchoolToday),
		change(deskHoursPath+"/delete", remove),
	}
}

func readTodaysHours(r *request, d *ui.TodaysHours) error {
	if r.HTTP.Method != http.MethodPost { // The principal cannot return to the front desk.
		d.Return = cmp.Or(d.Return, firstPath)
	}
	return r.readState(func(tx *access.Scope) error {
		site, err := tx.SiteFacts(tx.Today().Only().Widen(1))
		if err != nil {
			return err
		}

		// Fill the form with the current hours, unless a refused form has sent its own. Keep the typed reason for
		// closing.
		values := todaysHoursValues(site.Running(tx.Now()))
		if values != nil && d.Values.Has("closure") {
			values.Set("closure", d.Values.Get("closure"))
		}
		if _, err := readDay(d.Values, "date"); err != nil || !d.Values.Has("start") {
			d.Values = values
		}
		d.Day, err = readHoursOfDay(tx, site)
		return err
	})
}

// todaysHoursValues returns the fields of the form for the site's running session; nil on a day off.
func todaysHoursValues(running attendance.DatedSession) url.Values {
	if running.Number == 0 {
		return nil
	}
	v := hoursValues(running.Hours)
	v.Set("date", running.Day.String())
	v.Set("session", fmt.Sprint(running.Number))
	return v
}

// setTodaysHours replaces one of the school's sessions on the form's day. It keeps the other session, and the margins
// before and after the session in which check-ins count.
func setTodaysHours(r *request, in *form, d *ui.TodaysHours) (next, error) {
	day, errDay := readDay(in.values, "date")
	session, errSession := in.session()
	h, errHours := hoursForm(in.values, "end").Hours()
	if err := cmp.Or(errDay, errSession, errHours); err != nil {
		return nil, err
	}

	saved, err := facts.SetHours(r.Context(), r.Caller, in.key, facts.HoursChange{
		Name: in.text("name"), Day: day, Session: session, Hours: h, Confirmed: in.text("confirmed"),
	})
	if err != nil {
		return askIfLonger(&d.Longer, err)
	}
	return backFromTodaysHours(in, "calendar_saved").naming(detailsOfSpecialDay(saved)), nil
}

// closeSchoolToday makes the day that the form has shown a day off for everyone.
func closeSchoolToday(r *request, in *form, _ *ui.TodaysHours) (next, error) {
	day, err := readDay(in.values, "date")
	if err != nil {
		return nil, err
	}
	if attendance.CheckName(in.text("closure")) != nil {
		return nil, invalid.New("closure", invalid.Missing)
	}

	// Groups with their own calendar entry for today keep their hours. The success message then warns about that.
	var before ui.TodaysHours
	if err := readTodaysHours(r, &before); err != nil {
		return nil, err
	}
	what := "calendar_saved"
	if len(before.Day.StayOpen) > 0 {
		what = "closed_partly"
	}

	saved, err := facts.CloseSchool(r.Context(), r.Caller, in.keyFor("close"), in.text("closure"), day)
	if err != nil {
		return nil, err
	}
	return backFromTodaysHours(in, what).naming(detailsOfSpecialDay(saved)), nil
}

// backFromTodaysHours redirects to the page that has linked to the form, or else to the front desk.
func backFromTodaysHours(in *form, what string) next { return in.orReturn(what, done(deskPath, what)) }

// readHoursOfDay returns the exceptions to the school's weekly hours on the day of the running session: calendar
// entries, and groups and people with different hours.
func readHoursOfDay(tx *access.Scope, site attendance.EvalInput) (d ui.HoursOfDay, err error) {
	// The running session may have begun yesterday. A caller who may not see that day gets today instead.
	day := site.Running(tx.Now()).Day
	if !tx.ToView(day.Only()).Everyone() {
		day = tx.Today()
	}
	dates := attendance.Dates{First: day, Last: day}
	wholeSchool := attendance.SpecialDay{Dates: dates, Sessions: site.Timetable(day)}
	keeping, errKeeping := facts.OwnHours(tx, wholeSchool)
	others, errOthers := facts.OtherHours(tx, day)
	groups, err := tx.AllGroups()
	if err := errors.Join(errKeeping, errOthers, err); err != nil {
		return d, err
	}
	d.OwnHours, d.HasTwoSessions = namesOfOwners(keeping), len(wholeSchool.Sessions) > 1

	// List the groups and people with other hours. Those with equal hours share a row.
	for _, owner := range others {
		hours := uiHours(owner.Sessions)
		i := slices.IndexFunc(d.Shifts, func(s ui.SameHoursGroup) bool { return slices.Equal(s.Hours, hours) })
		if i < 0 {
			i, d.Shifts = len(d.Shifts), append(d.Shifts, ui.SameHoursGroup{Hours: hours})
		}
		d.Shifts[i].Names = append(d.Shifts[i].Names, owner.Name)
	}

	// List the day's calendar entries.
	for _, f := range site.Entered {
		special, ok := f.Content.(attendance.SpecialDay)
		if !ok || !special.Days().Has(day) {
			continue
		}
		special.First, special.Last = day, day // the front desk sees nothing of other days
		row, err := readSpecialDay(tx, attendance.Fact{ID: f.ID, Seq: f.Seq, Content: special}, groups)
		if err != nil {
			return d, err
		}
		row.MayDelete = f.Days() == day.Only() && facts.MayDeleteSpecialDay(tx, f)
		d.Special = append(d.Special, row)
		// This entry gives its groups hours even on a day off, so they would stay open if the school closed.
		if len(special.Sessions) > 0 && !special.KeepDaysOff {
			d.StayOpen = append(d.StayOpen, row.Groups...)
		}
	}
	return d, nil
}

func namesOfOwners(owners []facts.ScheduleOwner) (names []string) {
	for _, s := range owners {
		names = append(names, s.Name)
	}
	return names
}

package frontdesk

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
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
)

// This file lets staff change today's hours at short notice, for example to end school at 10:00 because of a flood. The
// change is stored as a calendar entry (attendance.SpecialDay) for one day. The site is the school as a whole. The
// front desk is the teacher on duty who receives late pupils.

// todaysHoursRoutes are the forms that change today's hours or close the school for today. The front desk's page
// contains them. They also have a page of their own, for the principal and for errors.
func (s *Pages) todaysHoursRoutes() []auth.Route {
	p := page.New(s.Site, page.TodayTab.Key, readTodaysHours)
	remove := func(r *page.Request, in *page.Form, d *TodaysHours) (page.Next, error) {
		return page.DeleteFact(p, attendance.SpecialDayFact, backFromTodaysHours(in, "calendar_deleted"))(r, in, d)
	}
	change := func(path string, act page.Action[TodaysHours]) auth.Route {
		return page.Post(path, access.TodaysHours, p.Form(schoolday.AskingAboutPast(paths.Desk, act))).FromHome()
	}
	return []auth.Route{
		page.Get(paths.DeskHours, access.TodaysHours, p.Show).FromHome(),
		change(paths.DeskHours, schoolday.MovingCutOff(setTodaysHours)),
		change(paths.DeskHours+"/close", closeSchoolToday),
		change(paths.DeskHours+"/delete", remove),
	}
}

func readTodaysHours(r *page.Request, d *TodaysHours) error {
	if r.HTTP.Method != http.MethodPost { // The principal cannot return to the front desk.
		d.Return = cmp.Or(d.Return, paths.First)
	}
	return r.ReadState(func(tx *access.Scope) error {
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
		if _, err := page.ReadDay(d.Values, "date"); err != nil || !d.Values.Has("start") {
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
	v := schoolday.HoursValues(running.Hours)
	v.Set("date", running.Day.String())
	v.Set("session", fmt.Sprint(running.Number))
	return v
}

// setTodaysHours replaces one of the school's sessions on the form's day. It keeps the other session, and the margins
// before and after the session in which check-ins count.
func setTodaysHours(r *page.Request, in *page.Form, d *TodaysHours) (page.Next, error) {
	day, errDay := page.ReadDay(in.Values, "date")
	session, errSession := in.Session()
	h, errHours := schoolday.HoursForm(in.Values, "end").Hours()
	if err := cmp.Or(errDay, errSession, errHours); err != nil {
		return nil, err
	}

	saved, err := facts.SetHours(r.Context(), r.Caller, in.Key, facts.HoursChange{
		Name: in.Get("name"), Day: day, Session: session, Hours: h, Confirmed: in.Get("confirmed"),
	})
	if err != nil {
		return schoolday.AskIfLonger(&d.Longer, err)
	}
	return backFromTodaysHours(in, "calendar_saved").Naming(schoolday.DetailsOfSpecialDay(saved)), nil
}

// closeSchoolToday makes the day that the form has shown a day off for everyone.
func closeSchoolToday(r *page.Request, in *page.Form, _ *TodaysHours) (page.Next, error) {
	day, err := page.ReadDay(in.Values, "date")
	if err != nil {
		return nil, err
	}
	if attendance.CheckName(in.Get("closure")) != nil {
		return nil, invalid.New("closure", invalid.Missing)
	}

	// Groups with their own calendar entry for today keep their hours. The success message then warns about that.
	var before TodaysHours
	if err := readTodaysHours(r, &before); err != nil {
		return nil, err
	}
	what := "calendar_saved"
	if len(before.Day.StayOpen) > 0 {
		what = "closed_partly"
	}

	saved, err := facts.CloseSchool(r.Context(), r.Caller, in.KeyFor("close"), in.Get("closure"), day)
	if err != nil {
		return nil, err
	}
	return backFromTodaysHours(in, what).Naming(schoolday.DetailsOfSpecialDay(saved)), nil
}

// backFromTodaysHours redirects to the page that has linked to the form, or else to the front desk.
func backFromTodaysHours(in *page.Form, what string) page.Next {
	return in.OrReturn(what, page.Done(paths.Desk, what))
}

// readHoursOfDay returns the exceptions to the school's weekly hours on the day of the running session: calendar
// entries, and groups and people with different hours.
func readHoursOfDay(tx *access.Scope, site attendance.EvalInput) (d HoursOfDay, err error) {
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
	d.OwnHours, d.HasTwoSessions = schoolday.NamesOfOwners(keeping), len(wholeSchool.Sessions) > 1

	// List the groups and people with other hours. Those with equal hours share a row.
	for _, owner := range others {
		hours := schoolday.HoursView(owner.Sessions)
		i := slices.IndexFunc(d.Shifts, func(s SameHoursGroup) bool { return slices.Equal(s.Hours, hours) })
		if i < 0 {
			i, d.Shifts = len(d.Shifts), append(d.Shifts, SameHoursGroup{Hours: hours})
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
		row, err := schoolday.ReadSpecialDay(tx, attendance.Fact{ID: f.ID, Seq: f.Seq, Content: special}, groups)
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

package admin

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
)

// This file contains the page on which an administrator enters the bell times: the start and end of each lesson period.
// One form computes the periods from a plan, such as "8 periods of 40 minutes from 07:00, with a break of 20 minutes
// after the fourth". Another form edits each day's periods as text. The page also selects which staff teach.

const (
	bellBreaks       = 3   // number of breaks in the form
	maxPeriodMinutes = 240 // maximum length of a period or a break
)

func (s *Pages) bellRoutes() []auth.Route {
	p := page.New(s.Site, "admin", readBellsPage)
	return []auth.Route{
		page.Get(paths.Bells, access.Admins, p.Show),
		page.Post(paths.Bells, access.Admins, p.Form(planBells)),
		page.Post(paths.Bells+"/periods", access.Admins, p.Form(editBells)),
		page.Post(paths.Bells+"/teachers", access.Admins, p.Form(setTeaching)),
		page.Post(paths.Bells+"/delete", access.Admins, p.Form(deleteBells)),
	}
}

// bellDays returns eight lists of periods: Monday to Sunday, and then the list for days with special hours.
func bellDays(b *lessons.Bells) (days []*lessons.Periods) {
	for i := range b.Week {
		days = append(days, &b.Week[i])
	}
	return append(days, &b.Special)
}

func periodsField(day int) string { return fmt.Sprint("periods.", day) }

// readBellsPage reads the staff, and the two forms that set the periods. A form that was not submitted gets its
// defaults.
func readBellsPage(r *page.Request, d *Bells) error {
	return r.ReadState(func(tx *access.Scope) error {
		bells, err := lessons.ReadBells(tx)
		if err != nil {
			return err
		}
		d.IsOn, d.Breaks = tx.HasLessons(), bellBreaks

		values := make(url.Values)
		if !d.Values.Has("bell_start") {
			_, schedule, err := facts.SiteSchedule(tx, tx.Today())
			if err != nil {
				return err
			}
			values = usualPlan(bells, schedule.On(attendance.Forever-1))
		}
		for i, periods := range bellDays(&bells) {
			day := BellDay{Count: len(*periods), IsSpecial: periods == &bells.Special}
			if day.Count > 0 {
				day.From, day.Until = page.WallTime((*periods)[0].From), page.WallTime((*periods)[day.Count-1].Until)
			}
			d.Days = append(d.Days, day)
			values.Set(periodsField(i), periods.String())
		}

		maps.Copy(values, d.Values)
		d.Values = values
		return readWhoTeaches(tx, d)
	})
}

// readWhoTeaches reads a checkbox for each staff member, in two lists: those who teach, and those who do not.
func readWhoTeaches(tx *access.Scope, d *Bells) error {
	teachers, others, err := people.Teaching(tx)
	if err != nil {
		return err
	}

	box := func(u attendance.User) StaffBox {
		return StaffBox{Person: page.PersonView(u), IsPicked: slices.Contains(d.Picked, u.ID)}
	}
	for _, u := range teachers {
		d.Teachers = append(d.Teachers, box(u))
	}
	for _, u := range others {
		d.NonTeaching = append(d.NonTeaching, box(u))
	}
	return nil
}

// setTeaching marks the selected people as teaching or non-teaching staff, depending on the button.
func setTeaching(r *page.Request, in *page.Form, d *Bells) (page.Next, error) {
	d.Form.Act, d.Values = "teachers", nil // The weekdays' checkboxes are also named pick.N.
	nonTeaching, err := strconv.ParseBool(in.Get(nonTeachingBox))
	if err != nil {
		return nil, invalid.New(nonTeachingBox, invalid.NotBoolean)
	}
	users := in.PickedIDs()
	d.Picked = users
	if len(users) == 0 {
		return nil, invalid.New("who_teaches", invalid.Missing)
	}

	key := in.KeyFor(fmt.Sprint(nonTeaching))
	then := page.Done(paths.Time, "teaching_set").Naming(page.Details{Users: users})
	return then, people.SetNonTeaching(r.Context(), r.Caller, key, users, nonTeaching)
}

// usualPlan returns the default values of the plan form, taken from the first weekday that has periods. If no weekday
// has periods, it proposes a typical day for the school days of hours, or for Monday to Friday if hours is nil.
func usualPlan(bells lessons.Bells, hours *attendance.Version) url.Values {
	v := make(url.Values)
	// The typical day has 8 periods of 40 minutes from 07:00, and a break of 20 minutes after the fourth.
	periods := lessons.Plan{Start: 7 * 60, Length: 40, Count: 8, Breaks: map[uint8]attendance.Minute{4: 20}}.Periods()
	if i := slices.IndexFunc(bells.Week[:], func(day lessons.Periods) bool { return len(day) > 0 }); i >= 0 {
		periods = bells.Week[i]
	} else {
		week := facts.UsualWeek()
		if hours != nil {
			week = hours.Week
		}
		for day, sessions := range week {
			if len(sessions) > 0 {
				v.Set(fmt.Sprint("pick.", day), "on")
			}
		}
	}

	v.Set("bell_start", periods[0].From.String())
	v.Set("bell_minutes", fmt.Sprint(int(periods[0].Until-periods[0].From)))
	v.Set("bell_count", fmt.Sprint(len(periods)))
	// Each gap between two periods is a break. later is the period after periods[i], whose number is i+1.
	breaks := 0
	for i, later := range periods[1:] {
		if gap := later.From - periods[i].Until; gap > 0 {
			v.Set(fmt.Sprint("after_", breaks), fmt.Sprint(i+1))
			v.Set(fmt.Sprint("break_", breaks), fmt.Sprint(int(gap)))
			breaks++
		}
	}
	return v
}

// planBells replaces the periods of the selected days.
func planBells(r *page.Request, in *page.Form, _ *Bells) (page.Next, error) {
	periods, err := sentPlan(in)
	if err != nil {
		return nil, err
	}

	var bells lessons.Bells
	if _, err := r.Read(access.Strong, func(tx *access.Scope) (err error) {
		bells, err = lessons.ReadBells(tx)
		return err
	}); err != nil {
		return nil, problem.NotDone(in.Key, err)
	}

	if len(in.Picked()) == 0 {
		return nil, invalid.New("week", invalid.Missing)
	}
	for i, day := range bellDays(&bells) {
		if in.Values.Has(fmt.Sprint("pick.", i)) {
			*day = periods
		}
	}
	times := []attendance.Minute{periods[0].From, periods[len(periods)-1].Until}
	then := page.Done(paths.Time, "bells_saved").Naming(page.Details{Times: times})
	return then, lessons.SetBells(r.Context(), r.Caller, in.KeyFor("plan"), bells)
}

// sentPlan returns the periods that follow from a start, a length, a count and the breaks.
func sentPlan(in *page.Form) (lessons.Periods, error) {
	var wrong []invalid.Field
	// number reads a field with a number from 1 to highest. An error is shown at the field shownAt.
	number := func(field, shownAt string, highest int) int {
		n, err := strconv.Atoi(in.Get(field))
		if err != nil || n < 1 || n > highest {
			wrong = append(wrong, invalid.New(shownAt, invalid.Range, 1, highest))
		}
		return n
	}

	start, ok := attendance.ParseTypedMinute(in.Get("bell_start"))
	if !ok || start >= attendance.DayMinutes {
		wrong = append(wrong, invalid.New("bell_start", invalid.NotMinute))
	}
	plan := lessons.Plan{
		Start:  start,
		Length: attendance.Minute(number("bell_minutes", "bell_minutes", maxPeriodMinutes)),
		Count:  uint8(number("bell_count", "bell_count", attendance.MaxPeriod)),
		Breaks: make(map[uint8]attendance.Minute),
	}
	for i := range bellBreaks {
		after, length := fmt.Sprint("after_", i), fmt.Sprint("break_", i)
		if cmp.Or(in.Get(after), in.Get(length)) != "" {
			period := uint8(number(after, "breaks", attendance.MaxPeriod))
			plan.Breaks[period] += attendance.Minute(number(length, "breaks", maxPeriodMinutes))
		}
	}
	if len(wrong) > 0 {
		return nil, problem.InvalidBody(wrong...)
	}

	periods := plan.Periods()
	if periods[len(periods)-1].Until > attendance.DayMinutes {
		return nil, invalid.New("bell_count", invalid.Range, 1, attendance.MaxPeriod)
	}
	return periods, nil
}

// editBells replaces the periods of all days by those that were typed.
func editBells(r *page.Request, in *page.Form, d *Bells) (page.Next, error) {
	d.Form.Act = "periods"
	var bells lessons.Bells
	for i, day := range bellDays(&bells) {
		periods, ok := lessons.ParsePeriods(in.Get(periodsField(i)))
		if !ok {
			return nil, invalid.New(periodsField(i), invalid.Malformed)
		}
		*day = periods
	}

	err := lessons.SetBells(r.Context(), r.Caller, in.KeyFor("periods"), bells)
	if problem.IsCode(err, problem.CodeInvalidBody) {
		err = atPeriodsField(problem.Of(err).Fields[0], len(bells.Week))
	}
	return page.Done(paths.Time, "bells_saved"), err
}

// atPeriodsField renames an invalid API field, such as "week[4][2].from", to the form field of that day, "periods.4".
// special is the index of the field for days with special hours.
func atPeriodsField(f invalid.Field, special int) error {
	if rest, ok := strings.CutPrefix(f.Name, "week["); ok {
		day, _, _ := strings.Cut(rest, "]")
		f.Name = "periods." + day
	} else if f.Name != "week" {
		f.Name = periodsField(special)
	}
	return f
}

func deleteBells(r *page.Request, in *page.Form, _ *Bells) (page.Next, error) {
	return page.Done(paths.Time, "bells_deleted"), lessons.DeleteBells(r.Context(), r.Caller, in.KeyFor("delete"))
}

package facts

import (
	"cmp"
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// A special day is an entry in the school's calendar: a holiday, or one or more days with other hours, as in Ramadan.
// This file saves special days from forms. A day has at most two sessions. Seq is the version of a stored entry.

// CalendarChange is the form that adds or edits a special day. The form has at most one session.
type CalendarChange struct {
	ID, Seq uint64 // of the special day that the form has shown; both are 0 for a new one
	Form    Form

	Confirmed string // the digest of the [LongerDays] that the user has accepted
}

// SaveSpecialDay stores a change with one command, and returns the special day. An edit keeps the values that the form
// does not show: the second session, and the margins of the first (Opens, Closes and EarlyTolerance), which determine
// when check-ins count. If the hours lengthen a day, the error is [LongerDays], unless the change confirms them.
func SaveSpecialDay(
	ctx context.Context, c *access.Caller, key string, change CalendarChange,
) (attendance.SpecialDay, error) {
	old, err := base(ctx, c, key, Ref{attendance.SpecialDayFact, change.ID})
	if err != nil {
		return attendance.SpecialDay{}, err
	}
	content, err := change.Form.content(specialDays, old.Content, c.User.ID)
	if err != nil {
		return attendance.SpecialDay{}, err
	}

	day := as[attendance.SpecialDay](content)
	if len(day.Sessions) > 0 {
		day.Sessions, err = withSession(as[attendance.SpecialDay](old.Content).Sessions, 0, day.Sessions[0])
		if err != nil {
			return attendance.SpecialDay{}, err
		}
	}
	return day, change.put(ctx, c, key, old, day)
}

// HoursChange sets new hours for one of the school's sessions on one day.
type HoursChange struct {
	Name    string
	Day     attendance.Day
	Session uint8 // number of the session, counted from 1
	Hours   attendance.Hours

	Confirmed string // see [CalendarChange]
}

// SetHours stores a change as a special day, and returns the special day. It keeps the day's other session, and the
// changed session's Opens, Closes and EarlyTolerance.
func SetHours(ctx context.Context, c *access.Caller, key string, change HoursChange) (attendance.SpecialDay, error) {
	var usual []attendance.Hours
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		site, err := s.SiteFacts(change.Day.Only())
		if err != nil {
			return err
		}
		usual = site.Timetable(change.Day)
		return nil
	})
	if err != nil {
		return attendance.SpecialDay{}, err
	}
	if change.Session == 0 || int(change.Session) > len(usual) {
		return attendance.SpecialDay{}, invalid.New("session", invalid.OutOfRange)
	}

	day := onOneDay(change.Name, change.Day)
	if day.Sessions, err = withSession(usual, int(change.Session)-1, change.Hours); err != nil {
		return attendance.SpecialDay{}, err
	}
	return day, CalendarChange{Confirmed: change.Confirmed}.put(ctx, c, key, attendance.Fact{}, day)
}

// CloseSchool stores a day off for everyone, and returns it.
func CloseSchool(
	ctx context.Context, c *access.Caller, key, name string, on attendance.Day,
) (attendance.SpecialDay, error) {
	day := onOneDay(name, on)
	return day, CalendarChange{}.put(ctx, c, key, attendance.Fact{}, day)
}

// onOneDay returns a special day for one date, without sessions. It has the form that the front desk (the teacher on
// duty) may store on that date: it gives no school to people who have the day off.
func onOneDay(name string, day attendance.Day) attendance.SpecialDay {
	return attendance.SpecialDay{Name: name, Dates: attendance.Dates{First: day, Last: day}, KeepDaysOff: true}
}

// withSession returns a copy of sessions in which h replaces the session at index i. The replaced session's Opens,
// Closes and EarlyTolerance are kept. If sessions is empty, the result contains only h.
func withSession(sessions []attendance.Hours, i int, h attendance.Hours) ([]attendance.Hours, error) {
	if err := CheckFormHours(h); err != nil {
		return nil, err
	}
	if len(sessions) == 0 {
		return []attendance.Hours{h}, nil
	}
	if i > 0 && h.Start < sessions[i-1].End {
		return nil, invalid.New("start", invalid.OutOfRange)
	}
	if i+1 < len(sessions) && h.End > sessions[i+1].Start {
		return nil, invalid.New("end", invalid.OutOfRange)
	}

	h.Opens, h.Closes = sessions[i].Opens, sessions[i].Closes
	h.EarlyTolerance = sessions[i].EarlyTolerance
	sessions = slices.Clone(sessions)
	sessions[i] = h
	return sessions, nil
}

// put stores day in place of old, which is zero for a new special day. It refuses the change if old has been edited
// since the form was shown.
func (change CalendarChange) put(
	ctx context.Context, c *access.Caller, key string, old attendance.Fact, day attendance.SpecialDay,
) error {
	if err := cmp.Or(attendance.CheckName(day.Name), day.CheckDates()); err != nil {
		return problem.Of(err)
	}

	// Unless the request is a retry, check the version and the permissions, and find the days that would get longer.
	var longer LongerDays
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		s.MarkChecked() // callers may repeat their own request
		_, isRetry, err := unchecked.Tx(s).Key(c.Principal(), key)
		if err != nil || isRetry {
			return err
		}
		if old.Seq != change.Seq {
			return refusal(attendance.FactChanged)
		}
		if err := checkChange(s, old.Content, day); err != nil {
			return err
		}
		if len(day.Sessions) == 0 {
			return change.checkRepeat(s, day)
		}
		people, err := distinctSchedules(s, day.Days())
		if err != nil {
			return err
		}
		special := day
		special.ClassWeek = cmp.Or(day.ClassWeek, defaultClassWeek(old.Content, day))
		if coversOnlyDaysOff(people, old, special) {
			return invalid.New("keep_days_off", invalid.NoChange)
		}
		longer, err = longerDays(s, people, old, special)
		return err
	})
	if err != nil {
		return problem.NotDone(key, err)
	}
	if len(longer) > 0 && longer.Digest() != change.Confirmed {
		return longer
	}

	_, err = decide(ctx, c, key, old, attendance.PutFact{ID: old.ID, Seq: old.Seq, Content: day})
	return err
}

// checkRepeat refuses a form that adds a day off which the calendar already has. It accepts one that would cancel
// special hours, because those were added after the first entry.
func (change CalendarChange) checkRepeat(s *access.Scope, day attendance.SpecialDay) error {
	if change.Form == nil || change.ID != 0 {
		return nil
	}
	all, err := unchecked.Tx(s).FactsAbout(0, day.Days())
	if err != nil {
		return err
	}
	day.ClassWeek = cmp.Or(day.ClassWeek, defaultClassWeek(nil, day))
	for _, f := range all {
		other, ok := f.Content.(attendance.SpecialDay)
		if ok && day.HasHoursOf(other) && len(Overriding(all, f)) == 0 {
			return invalid.New("day_off", invalid.Repeated)
		}
	}
	return nil
}

// coversOnlyDaysOff reports whether KeepDaysOff leaves special hours without effect, because all their days are free
// for all the people whom they concern. An example is an entry for one Saturday. special replaces the entry old.
func coversOnlyDaysOff(people []attendance.EvalInput, old attendance.Fact, special attendance.SpecialDay) bool {
	applies := func(special attendance.SpecialDay) bool {
		for _, f := range people {
			f.Entered = withSpecialDay(f.Entered, old, special)
			for day := special.First; day <= special.Last; day++ {
				// Only the unsaved entry has the id 0.
				if source, ok := f.SpecialDayOn(day); ok && source.ID == 0 {
					return true
				}
			}
		}
		return false
	}
	onAllDays := special
	onAllDays.KeepDaysOff = false
	return special.KeepDaysOff && !applies(special) && applies(onAllDays)
}

// Overriding returns the special days among the facts that replace the hours of entry on shared days. An entry for some
// groups takes precedence over one for the whole school. Otherwise, the one that was added last does.
func Overriding(facts []attendance.Fact, entry attendance.Fact) (all []attendance.SpecialDay) {
	day := as[attendance.SpecialDay](entry.Content)
	isShared := func(group uint64) bool { return slices.Contains(day.Groups, group) }
	for _, f := range facts {
		other, ok := f.Content.(attendance.SpecialDay)
		if !ok || other.Days().Within(day.Days()).IsEmpty() {
			continue
		}
		if len(day.Sessions) == 0 && (other.KeepDaysOff || len(other.Sessions) == 0) { // The day stays free.
			continue
		}

		isNarrower := len(day.Groups) == 0 && len(other.Groups) > 0
		sharesPeople := len(other.Groups)+len(day.Groups) == 0 || slices.ContainsFunc(other.Groups, isShared)
		if isNarrower || sharesPeople && f.Order() > entry.Order() {
			all = append(all, other)
		}
	}
	return all
}

package checklist

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// This file finds the posts that lack a teacher, or will soon. A post is a job with extra permissions: principal,
// counsellor or front desk. A duty assigns a teacher to a post for a range of dates, and optionally for one weekday.

// noticeDays is how many days before and after its end a duty without a successor causes a warning.
const noticeDays = 31

// maxHolidayDays bounds the search for the next school day.
const maxHolidayDays = 90

// Duty is a stored duty with its teacher.
type Duty struct {
	attendance.Duty
	ID     uint64
	Holder attendance.User
}

// isVoid reports whether the holder has left the school, or now has another role.
func (d Duty) isVoid() bool { return !d.Holder.Active || d.Holder.Role != attendance.Teacher }

// RecentDuties returns the duties that have not ended, or have ended within noticeDays. They are sorted by weekday and
// first day. It checks no permissions.
func RecentDuties(s *access.Scope) ([]Duty, error) { return dutiesSince(s, s.Today()-noticeDays) }

// dutiesSince is like [RecentDuties], for the duties whose last day is first or later.
func dutiesSince(s *access.Scope, first attendance.Day) (all []Duty, err error) {
	for row := range unchecked.Tx(s).FactRows(attendance.DutyFact, 0) {
		if row.Until <= first {
			continue
		}
		f, errFact := unchecked.Tx(s).Fact(attendance.DutyFact, row.ID)
		holder, err := unchecked.Tx(s).User(row.Subject)
		if err := errors.Join(errFact, err); err != nil {
			return nil, err
		}
		duty, _ := f.Content.(attendance.Duty)
		// A substitute's duty shrinks with the leave that it covers, and may have no days left.
		if duty, err = access.Remaining(unchecked.Tx(s), duty); err != nil {
			return nil, err
		}
		if duty.First <= duty.Last {
			all = append(all, Duty{Duty: duty, ID: f.ID, Holder: holder})
		}
	}

	slices.SortStableFunc(all, func(a, b Duty) int {
		return cmp.Or(cmp.Compare(a.Weekday, b.Weekday), cmp.Compare(a.First, b.First))
	})
	return all, nil
}

// Vacancy is a post that needs a teacher.
type Vacancy struct {
	Post    attendance.DutyKind
	Weekday uint8          // 1 for Monday … 7 for Sunday; 0 for every day
	From    attendance.Day // today or later

	// The remaining fields describe the duty that lapses: it ends without a successor. They are zero if the post has
	// had no teacher lately.
	Duty    uint64
	Holder  attendance.User
	Last    attendance.Day
	HasLeft bool // the duty goes on, and its holder has left the teaching staff
}

// Vacancies returns the duties that lapse, and the posts without any duty: the principal, the counsellor, and the front
// desk of each school day of the week. It checks no permissions.
//
// A duty needs a successor if it ends within 31 days of today, or if its holder has left. It lapses if no teacher has
// the post on the next school day on which the duty would have applied. For example, a duty for Monday's front desk
// ends on Wednesday 30 June, and the holidays last until 11 July. It lapses unless a teacher has the front desk on
// Monday 12 July. Substitutes need no successor: these are stand-in duties, and single days at the front desk.
func Vacancies(s *access.Scope) ([]Vacancy, error) {
	today := s.Today()
	duties, errDuties := RecentDuties(s)
	site, err := s.SiteFacts(attendance.DayRange{Since: today, Until: today + noticeDays + maxHolidayDays + 1})
	if err := errors.Join(errDuties, err); err != nil {
		return nil, err
	}

	for i, d := range duties {
		if d.Holder.Active && d.Holder.LastDay != 0 { // The duty ends with its holder's last day at school.
			duties[i].Last = min(d.Last, d.Holder.LastDay)
		}
	}
	r := roster{site: &site, today: today}
	r.duties = slices.DeleteFunc(duties, func(d Duty) bool {
		return d.Post == attendance.StandInDuty || (d.Post == attendance.FrontDeskDuty && d.First == d.Last)
	})
	lapses := r.lapses()
	all := slices.Concat(lapses, r.openPosts(lapses))
	slices.SortStableFunc(all, func(a, b Vacancy) int {
		return cmp.Or(slices.Index(posts, a.Post)-slices.Index(posts, b.Post), cmp.Compare(a.Weekday, b.Weekday))
	})
	return all, nil
}

// posts lists the posts in the order in which the pages show them.
var posts = []attendance.DutyKind{
	attendance.PrincipalDuty, attendance.VicePrincipalDuty, attendance.CounsellorDuty, attendance.FrontDeskDuty,
}

// roster contains a school's recent duties and its calendar.
type roster struct {
	duties []Duty
	site   *attendance.EvalInput // the school's hours and holidays
	today  attendance.Day
}

// lapses returns a Vacancy for each duty that has ended or ends soon, and has no successor; see Vacancies.
func (r roster) lapses() (all []Vacancy) {
	for _, d := range r.duties {
		v := Vacancy{Post: d.Post, Weekday: d.Weekday, Duty: d.ID, Holder: d.Holder, Last: d.Last, HasLeft: d.isVoid()}
		v.From = max(r.today, d.Last+1)
		if v.HasLeft {
			v.From = r.today
		}
		if v.From > r.today+noticeDays {
			continue
		}

		day := r.nextSchoolDay(v.From, d.Weekday)
		succeeds := func(next Duty) bool { return next.Post == d.Post && !next.isVoid() && next.AppliesOn(day) }
		if !slices.ContainsFunc(r.duties, succeeds) {
			all = append(all, v)
		}
	}
	return all
}

// nextSchoolDay returns the first school day from a day on that falls on the weekday of a duty. If the school has
// none, it returns the first day with that weekday.
func (r roster) nextSchoolDay(from attendance.Day, weekday uint8) attendance.Day {
	step := attendance.Day(1)
	if weekday != 0 {
		// Advance to that weekday. A duty counts Monday as 1, and Day.Weekday counts it as 0.
		from += attendance.Day((int(weekday) - 1 - from.Weekday() + 7) % 7)
		step = 7
	}

	for day := from; day < from+maxHolidayDays-step; day += step {
		if len(r.site.Sessions(day)) > 0 {
			return day
		}
	}
	return from
}

// openPosts returns the posts that have neither a duty from today on, nor one that lapses.
func (r roster) openPosts(lapses []Vacancy) []Vacancy {
	all := []Vacancy{{Post: attendance.PrincipalDuty, From: r.today}, {Post: attendance.CounsellorDuty, From: r.today}}
	// The front desk needs a teacher on each weekday that has school hours in today's schedule.
	for i, sessions := range cmp.Or(r.site.Version(r.today), new(attendance.Version)).Week {
		if len(sessions) > 0 {
			all = append(all, Vacancy{Post: attendance.FrontDeskDuty, Weekday: uint8(i + 1), From: r.today})
		}
	}

	return slices.DeleteFunc(all, func(v Vacancy) bool {
		return slices.ContainsFunc(r.duties, func(d Duty) bool {
			isRunning := d.Last >= r.today && !d.isVoid()
			isListed := slices.ContainsFunc(lapses, func(l Vacancy) bool { return l.Duty == d.ID })
			onItsDay := v.Weekday == 0 || d.Weekday == 0 || d.Weekday == v.Weekday
			return d.Post == v.Post && onItsDay && (isRunning || isListed)
		})
	})
}

package facts

import (
	"cmp"
	"context"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// This file sets the weekly hours and the holidays of the site, which is the school as a whole. A schedule contains the
// hours, in versions that each begin on a date. An assignment makes a schedule apply. A special day is a day off or a
// day with other hours.

// UsualHours returns the default school hours: 07:00 to 14:15.
func UsualHours() attendance.Hours { return attendance.NewHours(7*60, 14*60+15) }

// UsualWeek returns the default school week: UsualHours from Monday to Friday.
func UsualWeek() attendance.Week {
	day := []attendance.Hours{UsualHours()}
	return attendance.Week{day, day, day, day, day}
}

// NewSiteSchedule returns the first schedule of a site.
func NewSiteSchedule(v attendance.Version) attendance.Schedule {
	return attendance.Schedule{Name: "Reguler", Versions: []attendance.Version{v}}
}

// SiteAssignment returns the assignment of the first schedule. It begins long ago, so that the versions alone decide
// from when on it applies, and any other assignment takes precedence.
func SiteAssignment(schedule uint64) attendance.Assignment {
	const year2000 attendance.Day = 10_957 // 1 January 2000, in days since 1970
	return attendance.Assignment{ScheduleID: schedule, DayRange: year2000.Onwards()}
}

// SiteSchedule returns the site's schedule on a day. If the site has none on that day, it returns today's schedule, or
// else the schedule that is assigned without an end date. id is 0 if there is none of these.
func SiteSchedule(s *access.Scope, day attendance.Day) (id uint64, schedule attendance.Schedule, err error) {
	site, err := s.SiteFacts(attendance.Always())
	if err != nil {
		return 0, schedule, err
	}
	id = cmp.Or(site.Assigned(day), site.Assigned(s.Today()), site.Assigned(attendance.Forever-1))
	return id, site.Schedule(id), nil
}

// HasDefaultHours reports whether a schedule is still the one that the setup has created, which no person has saved. If
// its event is pruned, the school has used those hours for long, and they count as its own.
func HasDefaultHours(s *access.Scope, id uint64) (bool, error) {
	schedule, err := unchecked.Tx(s).Fact(attendance.ScheduleFact, id)
	if err != nil || schedule.Seq < s.Meta().FirstSeq {
		return false, err
	}
	saved, err := unchecked.Tx(s).Event(schedule.Seq)
	if err != nil {
		return false, err
	}
	return saved.Principal.Kind == attendance.SystemPrincipal, nil
}

// SetSiteWeek adds a version to the schedule of the site, which it creates if there is none. It returns the days on
// which the version applies. They end where a later version begins, but the setup's default hours give way.
func SetSiteWeek(ctx context.Context, c *access.Caller, key string, v attendance.Version) (attendance.DayRange, error) {
	var plan weekPlan
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		plan, err = planWeek(ctx, s, c, key, v)
		return err
	}); err != nil {
		return attendance.DayRange{}, problem.NotDone(key, err)
	}

	// The version is merged with the stored versions.
	change := attendance.Schedule{Name: plan.name, Versions: []attendance.Version{v}}
	switch {
	case plan.id == 0:
		return v.Since.Onwards(), createSiteSchedule(ctx, c, key, v)
	case plan.replacesDefault:
		return v.Since.Onwards(), plan.replaceDefault(ctx, c, key, change)
	}
	_, err := Replace(ctx, c, key, plan.id, change)
	return plan.days, err
}

// weekPlan describes how a version enters the schedule of the site.
type weekPlan struct {
	id              uint64 // of the schedule; 0 if there is none
	name            string
	days            attendance.DayRange // from the version's first day until the next stored version
	replacesDefault bool                // that next version contains the setup's default hours
}

// firstHoursStep is appended to the idempotency key of the command that stores the hours which replace the default.
const firstHoursStep = ".first"

// planWeek returns the plan for a version. If that needs two commands, it checks that the caller has confirmed their
// combined effect on past days.
func planWeek(
	ctx context.Context, s *access.Scope, c *access.Caller, key string, v attendance.Version,
) (weekPlan, error) {
	id, schedule, err := SiteSchedule(s, v.Since)
	if err != nil {
		return weekPlan{}, err
	}
	plan := weekPlan{id: id, name: schedule.Name, days: schedule.DaysFrom(v.Since)}
	if id == 0 {
		first := Entry{Assignment: SiteAssignment(unsavedID), Schedule: NewSiteSchedule(v)}
		return plan, replacement{days: v.Since.Onwards(), added: first.facts()}.check(ctx, s, c)
	}

	// A retry finds the schedule already changed by its first command.
	_, plan.replacesDefault, err = unchecked.Tx(s).Key(c.Principal(), key+firstHoursStep)
	if err != nil || plan.replacesDefault || len(schedule.Versions) != 1 || schedule.On(v.Since) != nil {
		return plan, err
	}
	plan.replacesDefault, err = HasDefaultHours(s, id)
	if err != nil || !plan.replacesDefault {
		return plan, err
	}

	old, err := unchecked.Tx(s).Fact(attendance.ScheduleFact, id)
	if err != nil {
		return weekPlan{}, err
	}
	var r replacement
	r.replace(s, old, attendance.Schedule{Name: schedule.Name, Versions: []attendance.Version{v}})
	r.days = v.Since.Onwards()
	return plan, r.check(ctx, s, c)
}

// replaceDefault stores the first hours of a school, and then deletes the default hours that follow them.
func (p weekPlan) replaceDefault(ctx context.Context, c *access.Caller, key string, change attendance.Schedule) error {
	stored, err := decideStep(ctx, c, key+firstHoursStep, Ref{attendance.ScheduleFact, p.id}, change)
	if err != nil {
		return err
	}
	// stored is the result of that command even in a retry, so its last version is the default.
	versions := as[attendance.Schedule](stored.Content).Versions
	var deletion attendance.Body = attendance.DeleteFact{
		Kind: attendance.ScheduleFact, ID: p.id, Seq: stored.Seq, Since: versions[len(versions)-1].Since,
	}
	_, err = decideWith(ctx, c, key, stored, deletion, func(*access.Scope) (attendance.Body, error) {
		return deletion, nil
	})
	return err
}

func createSiteSchedule(ctx context.Context, c *access.Caller, key string, v attendance.Version) error {
	created, err := decideStep(ctx, c, key+".create", Ref{Kind: attendance.ScheduleFact}, NewSiteSchedule(v))
	if err == nil {
		_, err = decideStep(ctx, c, key+".assign", Ref{Kind: attendance.AssignmentFact}, SiteAssignment(created.ID))
	}
	return err
}

// DaysOff returns the dates of all special days that are off for the whole site.
func DaysOff(s *access.Scope) (map[attendance.Dates]bool, error) {
	off := make(map[attendance.Dates]bool)
	all, err := unchecked.Tx(s).FactsAbout(0, attendance.Always()) // The user 0 stands for the site.
	if err != nil {
		return nil, err
	}
	for _, f := range all {
		if d, ok := f.Content.(attendance.SpecialDay); ok && closesSchool(d) {
			off[d.Dates] = true
		}
	}
	return off, nil
}

// AddDaysOff creates days off, and skips those whose dates are already a day off. After an error, repeating the call
// creates the rest.
func AddDaysOff(ctx context.Context, c *access.Caller, key string, days []attendance.SpecialDay) error {
	// Check first that the caller has confirmed the effect of all new days off on past attendance.
	var off map[attendance.Dates]bool
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		if off, err = DaysOff(s); err != nil {
			return err
		}
		var r replacement
		for _, d := range days {
			if !off[d.Dates] {
				r.replace(s, attendance.Fact{}, d)
			}
		}
		return r.check(ctx, s, c)
	}); err != nil {
		return problem.NotDone(key, err)
	}
	// Store each with a command of its own.
	changed := false
	for _, d := range days {
		if off[d.Dates] {
			continue
		}
		switch _, err := c.Change(ctx, fmt.Sprintf("%s.%d.%d", key, d.First, d.Last), attendance.PutFact{Content: d}); {
		case err != nil && changed:
			return problem.New(problem.CodePartlyDone, "Some of the days were added. Send them again to continue.").Because(err)
		case err != nil:
			return err
		}
		off[d.Dates], changed = true, true
	}
	return nil
}

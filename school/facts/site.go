package facts

import (
	"cmp"
	"context"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// This file sets the weekly hours and the holidays of the site, which is the school as a whole. A schedule contains the
// hours, in versions that each begin on a date. An assignment makes a schedule apply. A session is a block of school
// hours, and a special day is a day off or a day with other hours.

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

// SetSiteWeek adds a version to the schedule of the site, which it creates if there is none.
func SetSiteWeek(ctx context.Context, c *access.Caller, key string, v attendance.Version) error {
	var id uint64
	var schedule attendance.Schedule
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		id, schedule, err = SiteSchedule(s, v.Since)
		if err != nil || id != 0 {
			return err
		}
		// The site has no schedule yet. Check that the caller has confirmed the effect of a first schedule on past
		// days.
		first := Entry{Assignment: SiteAssignment(unsavedID), Schedule: NewSiteSchedule(v)}
		return replacement{days: v.Since.Onwards(), added: first.facts()}.check(ctx, s, c)
	}); err != nil {
		return problem.NotDone(key, err)
	}
	if id != 0 {
		schedule.Versions = []attendance.Version{v} // The version is merged with the stored versions.
		_, err := Replace(ctx, c, key, id, schedule)
		return err
	}
	created, err := decideStep(ctx, c, key+".create", Ref{Kind: attendance.ScheduleFact}, NewSiteSchedule(v))
	if err == nil {
		_, err = decideStep(ctx, c, key+".assign", Ref{Kind: attendance.AssignmentFact}, SiteAssignment(created.ID))
	}
	return err
}

// DaysOff returns the dates of all special days that are off for the whole site.
func DaysOff(s *access.Scope) (map[attendance.Dates]bool, error) {
	off := make(map[attendance.Dates]bool)
	all, err := s.FactsAbout(0, attendance.Always()) // The user 0 stands for the site.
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

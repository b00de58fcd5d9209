package attendance

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// A [Schedule] states when people must be at school on each weekday. A day has up to two sessions, such as a morning
// and an afternoon, and each session needs its own arrival. New hours are added as a [Version] with a first day, so
// that earlier days keep their hours. A schedule is stored as a [Fact].

// Minute is a wall-clock time in minutes since the start of a day, or a duration in minutes. Times on the following day
// exceed 24:00: 06:00 on the next morning is 30:00.
type Minute int32

// DayMinutes is the length of a day on the wall clock.
const DayMinutes Minute = 24 * 60

// String returns the time, such as "07:00" or "31:00".
func (m Minute) String() string { return fmt.Sprintf("%02d:%02d", m/60, m%60) }

// ParseMinute is the inverse of String for 00:00 … 47:59.
func ParseMinute(s string) (Minute, bool) {
	var hour, minute uint8
	_, err := fmt.Sscanf(s, "%d:%d", &hour, &minute)
	m := Minute(hour)*60 + Minute(minute)
	return m, err == nil && m.String() == s && m < 2*DayMinutes
}

// Limits of schedules and special days.
const (
	MaxSessions      = 2   // per day
	MaxVersions      = 200 // per schedule
	MaxSpecialGroups = 200

	maxMargin = DayMinutes / 2 // largest magnitude of Hours.Opens and Hours.Closes
)

// Hours are the times of one session of a school day. From AbsentFrom on, a person who has not arrived is absent. For
// example, a session from 07:00 to 14:15 with the defaults of [NewHours] opens at 05:30 and closes at 18:15. An arrival
// is late from 07:11, and AbsentFrom is 08:00.
type Hours struct {
	Start, AbsentFrom, End Minute

	Tolerance      Minute // an arrival up to Start + Tolerance is on time
	EarlyTolerance Minute // a departure from End − EarlyTolerance on is on time
	Opens          Minute // check-ins belong to the session from Start + Opens on; at most 0
	Closes         Minute // departures belong to it up to End + Closes
}

// NewHours returns a session with the usual tolerances.
func NewHours(start, end Minute) Hours {
	return Hours{Start: start, AbsentFrom: min(start+60, end), End: end, Tolerance: 10, Opens: -90, Closes: 240}
}

// LateFrom returns the first minute in which an arrival is late.
func (h Hours) LateFrom() Minute { return h.Start + h.Tolerance + 1 }

// HasEarlyCutOff reports whether a person becomes absent while an arrival would still be on time. With a start at 08:00
// and a tolerance of 10 minutes, that is so if AbsentFrom is before 08:11. Only the API accepts such hours.
func (h Hours) HasEarlyCutOff() bool { return h.AbsentFrom < min(h.LateFrom(), h.End) }

// LeavesFrom returns the first minute in which a departure is more likely than an arrival: 30 minutes before the end,
// but not before the middle of the session.
func (h Hours) LeavesFrom() Minute { return max(h.End-30, (h.Start+h.End)/2) }

// Check returns an invalid.Field for the first value that is out of range.
func (h Hours) Check() error {
	return cmp.Or(
		checkRange("start", h.Start, 0, DayMinutes-1),
		checkRange("end", h.End, h.Start+1, h.Start+DayMinutes),
		checkRange("absent_from", h.AbsentFrom, h.Start, h.End),
		checkRange("tolerance", int32(h.Tolerance), 0, int32(DayMinutes)),
		checkRange("early_tolerance", int32(h.EarlyTolerance), 0, int32(DayMinutes)),
		checkRange("opens", int32(h.Opens), -int32(maxMargin), 0),
		checkRange("closes", int32(h.Closes), 0, int32(maxMargin)),
	)
}

func (h *Hours) canon(c codec) {
	for _, m := range []*Minute{&h.Start, &h.AbsentFrom, &h.End, &h.Tolerance, &h.EarlyTolerance, &h.Opens, &h.Closes} {
		c.fields((*int32)(m))
	}
}

// checkSessions validates the sessions of one day, which must be in order and must not overlap.
func checkSessions(field string, sessions []Hours) error {
	if len(sessions) > MaxSessions {
		return invalid.New(field, invalid.TooMany, MaxSessions)
	}
	for i, h := range sessions {
		if err := h.Check(); err != nil {
			return err
		}
		if i > 0 && h.Start < sessions[i-1].End {
			return invalid.New(field, invalid.SessionOrder)
		}
	}
	return nil
}

// Week contains the sessions of each weekday, Monday first.
type Week [7][]Hours

// Weekday returns the index of the day in a Week. Day 0 is a Thursday, with index 3. Adding another 7 keeps the result
// positive for a negative day.
func (d Day) Weekday() int { return (int(d)%7 + 10) % 7 }

// Version is the weekly schedule that applies from Since until the next version begins.
type Version struct {
	Since  Day
	Week   Week
	Breaks Breaks
}

func (v *Version) canon(c codec) {
	c.fields((*int32)(&v.Since))
	for i := range v.Week {
		items(c, &v.Week[i], MaxSessions, (*Hours).canon)
	}
}

// Schedule is a named weekly schedule with all of its versions. It applies to people through an Assignment.
type Schedule struct {
	Name     string
	Versions []Version // ascending by Since
}

var scheduleDescriptor = descriptor{name: "schedule", empty: Schedule{}}

// Kind implements Content.
func (Schedule) Kind() FactKind { return ScheduleFact }

// Subject implements Content.
func (Schedule) Subject() uint64 { return 0 }

// Days implements Content.
func (Schedule) Days() DayRange { return Always() }

// NamedGroups implements Content.
func (Schedule) NamedGroups() []uint64 { return nil }

// On returns the version that applies on a day, or nil before the first.
func (s Schedule) On(day Day) *Version {
	for i := len(s.Versions) - 1; i >= 0; i-- {
		if s.Versions[i].Since <= day {
			return &s.Versions[i]
		}
	}
	return nil
}

// DaysFrom returns the days from since until the next version begins.
func (s Schedule) DaysFrom(since Day) DayRange {
	for _, v := range s.Versions {
		if v.Since > since {
			return DayRange{Since: since, Until: v.Since}
		}
	}
	return since.Onwards()
}

// With returns s with the name of change, and with the versions of change merged in. A new version replaces a version
// with the same Since.
func (s Schedule) With(change Schedule) Schedule {
	all := slices.Concat(change.Versions, s.Versions)
	slices.SortStableFunc(all, func(a, b Version) int { return cmp.Compare(a.Since, b.Since) })
	return Schedule{change.Name, slices.CompactFunc(all, func(a, b Version) bool { return a.Since == b.Since })}
}

// Without returns the schedule without the version that begins on a day.
func (s Schedule) Without(since Day) Schedule {
	return Schedule{s.Name, slices.DeleteFunc(slices.Clone(s.Versions), func(v Version) bool { return v.Since == since })}
}

func (s Schedule) check() error {
	if len(s.Versions) > 1 {
		return errors.New("a command has at most one version of a schedule")
	}
	err := CheckName(s.Name)
	for _, v := range s.Versions {
		err = cmp.Or(err, CheckDay("since", v.Since))
		for _, sessions := range v.Week {
			err = cmp.Or(err, checkSessions("week", sessions))
		}
		err = cmp.Or(err, v.checkBreaks())
	}
	return err
}

func (s Schedule) canon(c codec) Content {
	c.fields(&s.Name)
	items(c, &s.Versions, MaxVersions, (*Version).canon)
	return s
}

// hasAppended reports whether the stored form needs layout 2, which appends the breaks to the fields of canon.
func (s Schedule) hasAppended() bool {
	return slices.ContainsFunc(s.Versions, func(v Version) bool { return v.Breaks != Breaks{} })
}

func (s Schedule) canonAppended(c codec) Content {
	for i := range s.Versions {
		for day := range s.Versions[i].Breaks {
			b := &s.Versions[i].Breaks[day]
			c.fields((*int32)(&b.Start), (*int32)(&b.End))
		}
	}
	return s
}

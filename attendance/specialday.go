package attendance

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// SpecialDay overrides the weekly schedule for a range of dates, with days off or with different hours. Examples are a
// public holiday, and the shorter hours during Ramadan. A special day is stored as a [Fact].
type SpecialDay struct {
	Name string
	Dates
	Groups      []uint64 // the groups to which it applies, ascending; empty for the whole school
	Sessions    []Hours  // empty for days off
	KeepDaysOff bool     // weekends and holidays among the days stay free

	ClassWeek ClassWeek // whether it also applies to members who are in a class; 0 without groups
	Except    Exception

	Ends Ends

	// Rank is set by the state machine once the special day is edited; see [Fact.Order]. It is 0 in a command.
	Rank uint64
}

// Ends contains the end time of special hours for each weekday, Monday first. 0 keeps the end of SpecialDay.Sessions.
type Ends [7]Minute

// Exception keeps a user from changing their own attendance by entering a special day, such as a holiday on a day when
// they were absent. For that user, the special day applies only from Until on. The zero value exempts no one.
type Exception struct {
	UserID uint64
	Until  Day
}

var specialDayDescriptor = descriptor{name: "special_day", empty: SpecialDay{}}

// Kind implements Content.
func (SpecialDay) Kind() FactKind { return SpecialDayFact }

// Subject implements Content.
func (SpecialDay) Subject() uint64 { return 0 }

// NamedGroups implements Content.
func (s SpecialDay) NamedGroups() []uint64 { return s.Groups }

// Effect returns "off" or "hours", as in the API.
func (s SpecialDay) Effect() string {
	if len(s.Sessions) == 0 {
		return "off"
	}
	return "hours"
}

// SessionsOn returns the sessions of a weekday. With sessions from 07:30 to 11:30 and from 13:00 to 15:00, a Friday
// that ends at 11:00 has one session, and one that ends at 16:00 has a longer second one.
func (s SpecialDay) SessionsOn(weekday int) []Hours {
	end := s.Ends[weekday]
	if end == 0 {
		return s.Sessions
	}

	sessions := slices.DeleteFunc(slices.Clone(s.Sessions), func(h Hours) bool { return h.Start >= end })
	if len(sessions) > 0 {
		last := &sessions[len(sessions)-1]
		last.End, last.AbsentFrom = end, min(last.AbsentFrom, end)
	}
	return sessions
}

// Week returns the sessions of each weekday.
func (s SpecialDay) Week() (week Week) {
	for i := range week {
		week[i] = s.SessionsOn(i)
	}
	return week
}

// Admits reports whether a weekday can end at a time: after the first start, and at most a day later.
func (s SpecialDay) Admits(end Minute) bool {
	return len(s.Sessions) > 0 && s.Sessions[0].Start < end && end <= s.Sessions[0].Start+DayMinutes
}

// For returns the special day as it applies to a user. If s.Except names that user, the first day moves to
// s.Except.Until, and the resulting range may be empty.
func (s SpecialDay) For(user uint64) SpecialDay {
	if s.Except.UserID == user {
		s.First = max(s.First, s.Except.Until)
	}
	return s
}

// HasHoursOf reports whether both special days give the same people the same hours on the same days, apart from their
// exceptions.
func (s SpecialDay) HasHoursOf(other SpecialDay) bool {
	// KeepDaysOff has no effect on a day off, and the ClassWeek of an older release replaces the class's hours.
	return s.Dates == other.Dates && s.Ends == other.Ends &&
		slices.Equal(s.Groups, other.Groups) && slices.Equal(s.Sessions, other.Sessions) &&
		(s.KeepDaysOff == other.KeepDaysOff || len(s.Sessions) == 0) &&
		(s.ClassWeek == KeepClass) == (other.ClassWeek == KeepClass)
}

func (s SpecialDay) check() error {
	if s.Rank != 0 {
		return errors.New("only the state machine sets the rank of a special day")
	}
	if len(s.Groups) > MaxSpecialGroups {
		return invalid.New("groups", invalid.TooMany, MaxSpecialGroups)
	}
	err := cmp.Or(CheckName(s.Name), s.CheckDates(), checkIDs(s.Groups), checkSessions("sessions", s.Sessions))
	if s.Except != (Exception{}) {
		err = cmp.Or(err, need("user id", s.Except.UserID), CheckDay("except_until", s.Except.Until))
	}
	if slices.ContainsFunc(s.Ends[:], func(end Minute) bool { return end != 0 && !s.Admits(end) }) {
		err = cmp.Or(err, error(invalid.New("ends", invalid.OutOfRange)))
	}
	return cmp.Or(err, s.ClassWeek.check(s.Groups))
}

// canon writes or reads the fields of the stored form. Fields that were added later are appended in further layouts,
// each with a pair of methods: has… reports whether the layout is needed, and canon… encodes it.
func (s SpecialDay) canon(c codec) Content {
	c.fields(&s.Name, (*int32)(&s.First), (*int32)(&s.Last), &s.Groups, &s.KeepDaysOff)
	items(c, &s.Sessions, MaxSessions, (*Hours).canon)
	return s
}

func (s SpecialDay) hasAppended() bool { return s.ClassWeek != 0 || s.Except != Exception{} }

func (s SpecialDay) canonAppended(c codec) Content {
	c.fields((*uint8)(&s.ClassWeek), &s.Except.UserID, (*int32)(&s.Except.Until))
	return s
}

func (s SpecialDay) hasLayout3() bool { return s.Ends != Ends{} }

func (s SpecialDay) canonLayout3(c codec) Content {
	for i := range s.Ends {
		c.fields((*int32)(&s.Ends[i]))
	}
	return s
}

func (s SpecialDay) hasLayout4() bool { return s.Rank != 0 }

func (s SpecialDay) canonLayout4(c codec) Content {
	c.fields(&s.Rank)
	return s
}

// chosen returns the special day without what the receiving node fills in, so that a retry has the same
// [Command.BodyHash].
func (s SpecialDay) chosen() Content {
	s.ClassWeek, s.Except = s.ClassWeek.chosen(), Exception{}
	return s
}

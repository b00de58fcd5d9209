package attendance

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// SpecialDay replaces the sessions of the week on some days.
type SpecialDay struct {
	Name string
	Dates
	Groups      []uint64 // ascending; empty for all
	Sessions    []Hours  // empty for days off
	KeepDaysOff bool     // weekends and holidays among the days stay free

	ClassWeek ClassWeek // 0 without groups
	Except    Exception
}

// Exception is the author of a special day, for whom it must change no letter before a day. It is zero for none.
type Exception struct {
	UserID uint64
	Until  Day
}

var specialDayDescriptor = descriptor{name: "special_day", empty: SpecialDay{}, level: SchoolDayLevel}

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

// For returns the special day with only the dates on which it may apply to a user. They may be empty.
func (s SpecialDay) For(user uint64) SpecialDay {
	if s.Except.UserID == user {
		s.First = max(s.First, s.Except.Until)
	}
	return s
}

func (s SpecialDay) check() error {
	if len(s.Groups) > MaxSpecialGroups {
		return invalid.New("groups", invalid.TooMany, MaxSpecialGroups)
	}
	err := cmp.Or(CheckName(s.Name), s.CheckDates(), checkIDs(s.Groups), checkSessions("sessions", s.Sessions))
	if s.Except != (Exception{}) {
		err = cmp.Or(err, need("user id", s.Except.UserID), CheckDay("except_until", s.Except.Until))
	}
	return cmp.Or(err, s.ClassWeek.check(s.Groups))
}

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

func (s SpecialDay) chosen() Content {
	s.ClassWeek, s.Except = s.ClassWeek.chosen(), Exception{}
	return s
}

package attendance

import (
	"cmp"

	"hadir/attendance/invalid"
)

// SpecialDay replaces the sessions of the week on some days.
type SpecialDay struct {
	Name string
	Dates
	Groups      []uint64 // ascending; empty for all
	Sessions    []Hours  // empty for days off
	KeepDaysOff bool     // weekends and holidays among the days stay free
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

func (s SpecialDay) check() error {
	if len(s.Groups) > MaxSpecialGroups {
		return invalid.New("groups", invalid.TooMany, MaxSpecialGroups)
	}
	return cmp.Or(CheckName(s.Name), s.CheckDates(), checkIDs(s.Groups), checkSessions("sessions", s.Sessions))
}

func (s SpecialDay) canon(c codec) Content {
	c.fields(&s.Name, (*int32)(&s.First), (*int32)(&s.Last), &s.Groups, &s.KeepDaysOff)
	items(c, &s.Sessions, MaxSessions, (*Hours).canon)
	return s
}

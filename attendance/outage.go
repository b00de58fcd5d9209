package attendance

import (
	"cmp"
	"errors"
	"slices"
)

// Outage records that a gate, such as a kiosk or an attendance machine, was out of service while the members of some
// groups could still arrive on time. They may have walked past it, so their missing check-ins prove no absence.
//
// The leader stores an outage as a [Fact]. It deletes the outage if the gate turns out to have been merely offline.
type Outage struct {
	GateID uint64   // id of the gate's token
	Day    Day      // the day on which the session starts
	Span            // from when the gate was missed until an arrival would be late, such as 06:50 to 07:11
	Groups []uint64 // the groups that use the gate, ascending
	IsIdle bool     // the evidence is a pause in the gate's arrivals, instead of its silence
}

// MaxOutageGroups limits the groups of an outage, so that it fits in a command.
const MaxOutageGroups = 200

var outageDescriptor = descriptor{name: "outage", empty: Outage{}, immutable: true}

// Kind implements Content.
func (Outage) Kind() FactKind { return OutageFact }

// Subject implements Content.
func (Outage) Subject() uint64 { return 0 }

// Days implements Content.
func (o Outage) Days() DayRange { return o.Day.Only() }

// NamedGroups implements Content. An outage may name a group that has been deleted since.
func (Outage) NamedGroups() []uint64 { return nil }

// Explains reports whether the outage may be the cause of an absence.
func (o Outage) Explains(a Absence, z Zone) bool {
	isAffected := func(group uint64) bool { return slices.Contains(o.Groups, group) }
	return o.Overlaps(a.Session.OnTime(z)) && slices.ContainsFunc(a.AllGroups, isAffected)
}

// OnTime returns the time in which an arrival for a session is on time, such as 05:30 to 07:11.
func (s DatedSession) OnTime(z Zone) Span {
	return Span{From: z.At(s.Day, s.Start+s.Opens), Until: z.At(s.Day, min(s.LateFrom(), s.End))}
}

func (o Outage) check() error {
	if len(o.Groups) == 0 || len(o.Groups) > MaxOutageGroups {
		return errors.New("an outage has no groups, or too many")
	}
	return cmp.Or(
		need("gate id", o.GateID), CheckDay("date", o.Day), checkIDs(o.Groups),
		checkRange("from", o.From, 1, MaxMillis), checkRange("until", o.Until, o.From+1, MaxMillis),
	)
}

func (o Outage) canon(c codec) Content {
	c.fields(&o.GateID, (*int32)(&o.Day), &o.From, &o.Until, &o.Groups, &o.IsIdle)
	return o
}

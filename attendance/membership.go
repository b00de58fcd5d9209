package attendance

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// People join and leave groups on dates, and reports about the past must show who was a member then. This file defines
// ranges and sets of days, and the commands that change memberships from a day on. For example, at the start of the
// school year, a promotion moves the pupils of class VII-A to VIII-A.

// Forever is the day after the last valid day. It marks a range without an end.
const Forever = Day(MaxMillis/DayMillis + 1)

// DayRange is the half-open range of days [Since, Until).
type DayRange struct{ Since, Until Day }

// Only returns the range that contains only d.
func (d Day) Only() DayRange { return DayRange{d, d + 1} }

// Onwards returns the range that begins on this day and has no end.
func (d Day) Onwards() DayRange { return DayRange{d, Forever} }

// Always returns the range of all days.
func Always() DayRange { return DayRange{0, Forever} }

// Has reports whether a day is in the range.
func (p DayRange) Has(d Day) bool { return p.Since <= d && d < p.Until }

// Widen returns the range with n more days at each end.
func (p DayRange) Widen(n Day) DayRange { return DayRange{p.Since - n, p.Until + n} }

// Within returns the days that the range has in common with another one. The result may be empty.
func (p DayRange) Within(q DayRange) DayRange {
	return DayRange{max(p.Since, q.Since), min(p.Until, q.Until)}
}

// Len returns the number of days.
func (p DayRange) Len() int { return max(0, int(p.Until-p.Since)) }

// IsEmpty reports whether the range has no day.
func (p DayRange) IsEmpty() bool { return p.Since >= p.Until }

// DaySet is a set of days. Its ranges are ascending, non-empty and non-adjacent, so each set has exactly one
// representation. Methods leave the receiver unchanged.
type DaySet []DayRange

// Within returns the days that are also in p.
func (s DaySet) Within(p DayRange) (common DaySet) {
	for _, q := range s {
		if q = q.Within(p); !q.IsEmpty() {
			common = append(common, q)
		}
	}
	return common
}

// Find returns the first range that has a day in common with p.
func (s DaySet) Find(p DayRange) (found DayRange, ok bool) {
	for _, q := range s {
		if !p.Within(q).IsEmpty() {
			return q, true
		}
	}
	return DayRange{}, false
}

// Overlaps reports whether the set has a day of p.
func (s DaySet) Overlaps(p DayRange) bool {
	_, ok := s.Find(p)
	return ok
}

// With returns the set with the days of p.
func (s DaySet) With(p DayRange) DaySet { return merge(append(DaySet{p}, s...)) }

// Without returns the set without the days of p.
func (s DaySet) Without(p DayRange) (rest DaySet) {
	for _, q := range s {
		rest = append(rest, DayRange{q.Since, min(q.Until, p.Since)}, DayRange{max(q.Since, p.Until), q.Until})
	}
	return merge(rest)
}

// Plus returns the days that are in either set.
func (s DaySet) Plus(other DaySet) DaySet { return merge(slices.Concat(s, other)) }

// Minus returns the days that are not in the other set.
func (s DaySet) Minus(other DaySet) DaySet {
	for _, p := range other {
		s = s.Without(p)
	}
	return s
}

// Differences returns the days that are in exactly one of the sets.
func (s DaySet) Differences(other DaySet) DaySet { return s.Minus(other).Plus(other.Minus(s)) }

// FirstDifference returns the first of the Differences from a day on, or Forever.
func (s DaySet) FirstDifference(other DaySet, from Day) Day {
	if days := s.Differences(other).Within(from.Onwards()); len(days) > 0 {
		return days[0].Since
	}
	return Forever
}

// Replace returns the set with the days of p as they are in the other set.
func (s DaySet) Replace(p DayRange, other DaySet) DaySet {
	if p.IsEmpty() {
		return s
	}
	return s.Without(p).Plus(other.Within(p))
}

// merge returns the union of periods, which may overlap or be empty. It sorts periods in place.
func merge(periods []DayRange) (set DaySet) {
	slices.SortFunc(periods, func(a, b DayRange) int { return cmp.Compare(a.Since, b.Since) })
	for _, p := range periods {
		switch last := len(set) - 1; {
		case p.IsEmpty():
		case last >= 0 && p.Since <= set[last].Until:
			set[last].Until = max(set[last].Until, p.Until)
		default:
			set = append(set, p)
		}
	}
	return set
}

// Join is the command that replaces the users' membership in a group from Since on with the given range. Earlier days
// are unchanged, so an empty range makes the users leave on Since. Members who join a class leave all other classes for
// the same days.
type Join struct {
	GroupID    uint64
	Users      []uint64
	AsTeachers bool
	DayRange

	// KeepsClasses leaves the users in their other classes, too.
	KeepsClasses bool
}

// Change returns the detail of the command's event.
func (b Join) Change() MembershipChange {
	return MembershipChange{GroupID: b.GroupID, Users: b.Users, AsTeachers: b.AsTeachers, DayRange: b.DayRange}
}

// Promote is the command that moves the members of the class From to the class To, starting on the day On. Pupils who
// join From on that day stay there, so the classes of a school can be promoted in any order.
type Promote struct {
	From   uint64
	To     uint64 // 0 if the pupils leave the school
	On     Day
	Except []uint64 // users who stay

	// Once prevents a double promotion: it also excludes the users that a promotion on another day within NearDays has
	// moved. The receiving node already adds such users to Except, but cannot see a concurrent promotion.
	Once bool
}

// NearDays is how far apart two moves of a pupil may be, and still belong to one change of the school year.
const NearDays = 60

// UndoPromotion is the command that moves the users of the class From's last promotion back, as of the promotion's day.
// Their later moves stay. From [LeaverLevel] on, users who left the school before that day do not return.
type UndoPromotion struct{ From uint64 }

// BeginDay is the command that applies the membership changes and the last days that are due on the current local day.
type BeginDay struct{}

// Promotion is the result of a Promote.
type Promotion struct {
	From, To uint64
	On       Day
	Users    []uint64 // the users who were moved, ascending
}

func (b Join) check() error {
	switch {
	case len(b.Users) == 0:
		return invalid.New("users", invalid.Missing)
	case b.Since > b.Until:
		return invalid.New("since", invalid.After, "until")
	case b.Until > Forever:
		return invalid.New("until", invalid.OutOfRange)
	}
	return errors.Join(need("group id", b.GroupID), checkIDs(b.Users), CheckDay("since", b.Since))
}

func (b Promote) check() error {
	if b.From == b.To {
		return invalid.New("to", invalid.Conflict, "from")
	}
	return errors.Join(need("group id", b.From), checkIDs(b.Except), CheckDay("on", b.On))
}

func (b UndoPromotion) check() error { return need("group id", b.From) }

func (BeginDay) check() error { return nil }

// CheckDay returns an invalid.Field unless the day lies between 2 January 1970 and the end of the year 9999.
func CheckDay(field string, d Day) error {
	if d <= 0 || d >= Forever {
		return invalid.New(field, invalid.OutOfRange)
	}
	return nil
}

// Minus returns the ids that are not in others. Both are ascending.
func Minus(ids, others []uint64) (rest []uint64) {
	for _, id := range ids {
		for len(others) > 0 && others[0] < id {
			others = others[1:]
		}
		if len(others) == 0 || others[0] != id {
			rest = append(rest, id)
		}
	}
	return rest
}

// Union returns the ids of both lists, ascending.
func Union(ids, others []uint64) []uint64 {
	all := slices.Concat(ids, others)
	slices.Sort(all)
	return slices.Compact(all)
}

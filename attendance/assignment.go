package attendance

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// A school has several weekly schedules, and an assignment determines who follows which. For example, the whole school
// (the "site") starts at 07:00, class XII-1 at 06:30, and the night guard at 22:00. An assignment is stored as a
// [Fact].

// Target is whom a schedule is assigned to: the whole school, a group or a person. A higher value takes precedence.
type Target uint8

// Assignment targets.
const (
	ToSite Target = iota + 1
	ToGroup
	ToPerson
)

// String returns the name used in the API.
func (t Target) String() string { return nameOf(targetNames, t) }

var targetNames = map[Target]string{ToSite: "site", ToGroup: "group", ToPerson: "person"}

// ClassWeek specifies whether a department's schedule or special day overrides the class schedule of members who are
// also in a class. A department is any group that is not a class, such as the staff or a club. The values are
// append-only.
type ClassWeek uint8

// ClassWeek values. With the zero value, which all facts of 0.2.0 have, a department's fact applies in the
// same way as a class's fact.
const (
	KeepClass    ClassWeek = 1 // the fact applies only to members without a class, as for a club
	ReplaceClass ClassWeek = 2 // an assignment overrides the class's assignment, as for a work placement
)

func (w ClassWeek) check(groups []uint64) error {
	if w > ReplaceClass || (w != 0 && len(groups) == 0) {
		return invalid.New("replaces_class", invalid.OutOfRange)
	}
	return nil
}

// chosen returns the value as the client chose it, for the hash that recognizes a retry ([Command.BodyHash]). The
// receiving node fills in KeepClass as the default, so KeepClass is hashed like the zero value.
func (w ClassWeek) chosen() ClassWeek {
	if w == KeepClass {
		return 0
	}
	return w
}

// Assignment applies a schedule to a user or to the members of a group. If both ids are 0, it applies to the whole
// site.
type Assignment struct {
	ScheduleID, GroupID, UserID uint64
	DayRange
	ClassWeek ClassWeek // 0 without a group
}

var assignmentDescriptor = descriptor{name: "assignment", empty: Assignment{}}

// Kind implements Content.
func (Assignment) Kind() FactKind { return AssignmentFact }

// Subject implements Content.
func (a Assignment) Subject() uint64 { return a.UserID }

// Days implements Content.
func (a Assignment) Days() DayRange { return a.DayRange }

// NamedGroups implements Content.
func (a Assignment) NamedGroups() []uint64 {
	if a.GroupID == 0 {
		return nil
	}
	return []uint64{a.GroupID}
}

// To returns the target.
func (a Assignment) To() Target {
	switch {
	case a.UserID != 0:
		return ToPerson
	case a.GroupID != 0:
		return ToGroup
	}
	return ToSite
}

// rank orders assignments by precedence: site, group, group with ReplaceClass, person. The highest rank wins.
func (a Assignment) rank() int {
	if a.ClassWeek == ReplaceClass {
		// The ranks of the targets are doubled, which leaves room for this rank between a group and a person.
		return 2*int(ToGroup) + 1
	}
	return 2 * int(a.To())
}

func (a Assignment) check() error {
	switch {
	case a.ScheduleID == 0:
		return invalid.New("schedule_id", invalid.Missing)
	case a.GroupID != 0 && a.UserID != 0:
		return invalid.New("group_id", invalid.Conflict, "user_id")
	}
	return cmp.Or(
		CheckDay("since", a.Since),
		checkRange("until", a.Until, a.Since+1, Forever),
		a.ClassWeek.check(a.NamedGroups()),
	)
}

// canon writes or reads the fields of the stored form. Fields that were added later are appended in further layouts,
// each with a pair of methods: has… reports whether the layout is needed, and canon… encodes it.
func (a Assignment) canon(c codec) Content {
	c.fields(&a.ScheduleID, &a.GroupID, &a.UserID, (*int32)(&a.Since), (*int32)(&a.Until))
	return a
}

func (a Assignment) hasAppended() bool { return a.ClassWeek != 0 }

func (a Assignment) canonAppended(c codec) Content {
	c.fields((*uint8)(&a.ClassWeek))
	return a
}

func (a Assignment) chosen() Content {
	a.ClassWeek = a.ClassWeek.chosen()
	return a
}

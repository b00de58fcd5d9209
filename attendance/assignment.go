package attendance

import (
	"cmp"

	"hadir/attendance/invalid"
)

// Target is to whom a schedule is assigned. A higher one takes precedence.
type Target uint8

// The targets.
const (
	ToSite Target = iota + 1
	ToGroup
	ToPerson
)

// String returns the name used in the API.
func (t Target) String() string { return nameOf(targetNames, t) }

var targetNames = map[Target]string{ToSite: "site", ToGroup: "group", ToPerson: "person"}

// Assignment applies a schedule to a user, to the members of a group or, without either, to the site.
type Assignment struct {
	ScheduleID, GroupID, UserID uint64
	Period
}

var assignmentDescriptor = descriptor{name: "assignment", empty: Assignment{}, level: SchoolDayLevel}

// Kind implements Content.
func (Assignment) Kind() FactKind { return AssignmentFact }

// Subject implements Content.
func (a Assignment) Subject() uint64 { return a.UserID }

// Days implements Content.
func (a Assignment) Days() Period { return a.Period }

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

func (a Assignment) check() error {
	switch {
	case a.ScheduleID == 0:
		return invalid.New("schedule_id", invalid.Missing)
	case a.GroupID != 0 && a.UserID != 0:
		return invalid.New("group_id", invalid.Conflict, "user_id")
	}
	return cmp.Or(CheckDay("since", a.Since), checkRange("until", a.Until, a.Since+1, Forever))
}

func (a Assignment) canon(c codec) Content {
	c.fields(&a.ScheduleID, &a.GroupID, &a.UserID, (*int32)(&a.Since), (*int32)(&a.Until))
	return a
}

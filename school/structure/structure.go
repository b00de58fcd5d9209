// Package structure defines the part of the state that needs no permission beyond that of a route: the school's
// settings, groups, calendar and places, and who its people are. It contains no one's attendance, leave, identifiers
// or guardians.
//
// A function of school that takes a [Reader] returns only such data, counts, or details of a value that its caller has
// already read with permission. A function that looks up personal data takes an access.Scope, and checks it.
package structure

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Reader reads the structure of the school. [store.ReadTx] implements it, and documents its methods. So does
// access.Scope. No other type may implement it.
type Reader interface {
	Settings
	People
	Calendar
	History
}

// Settings reads what applies to the whole school.
type Settings interface {
	Params() attendance.Params
	ItemVersion(name string) uint64
	Places() []attendance.Place
	PlaceFacts() ([]attendance.Fact, error)
}

// People reads who the people are, and in which groups.
type People interface {
	Profile(user uint64) (store.Profile, error)
	Group(id uint64) (attendance.Group, error)
	AnyGroup(id uint64) (attendance.Group, error)
	AllGroups() ([]attendance.Group, error)
	ArchivedGroups() ([]attendance.Group, error)
	IsArchived(group uint64) bool
	HasHistory(group uint64, today attendance.Day) (bool, error)
	Club(group uint64, day attendance.Day) (store.Club, error)
	GroupsOf(user uint64, part store.Part) []uint64
	PeopleOf(group uint64, part store.Part) []uint64
	Belongs(group uint64, part store.Part, user uint64) bool
	Membership(group uint64, part store.Part, user uint64) (store.Membership, error)
	MembershipsOf(user uint64) ([]store.Membership, error)
}

// Calendar reads when there is school.
type Calendar interface {
	SiteFacts(p attendance.DayRange) (attendance.EvalInput, error)
	Running(user uint64, at attendance.Millis) (attendance.DatedSession, error)
	PresentSince(now attendance.Millis) (attendance.Millis, error)
	IsClosedFor(user uint64, day attendance.Day) (bool, error)
	StaffPauses() (attendance.DaySet, error)
}

// History reads the extent of the event history, without its events.
type History interface {
	Meta() store.Meta
	ChainAt(seq uint64) (attendance.Hash, bool)
	IsUndone(seq uint64) bool
	Losses() ([]store.Loss, error)
	LostIntervals() (attendance.LostIntervals, error)
	Retention() store.Retention
	IsHeld() bool
	NeedsRetentionChoice(today attendance.Day) (bool, error)
	OldestDay() (attendance.Day, error)
}

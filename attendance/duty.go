package attendance

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Some teachers need more permissions than their role has, for some time: for example, the teacher at the front desk on
// Mondays deals with the late pupils of every class. A duty grants them, and is stored as a [Fact].

// DutyKind is the kind of a duty. Package school/access defines the permissions of each kind. The values are
// append-only.
type DutyKind uint8

// The kinds of duty.
const (
	FrontDeskDuty     DutyKind = 1
	PrincipalDuty     DutyKind = 2
	CounsellorDuty    DutyKind = 3
	StandInDuty       DutyKind = 4 // substitutes for the teacher of one class
	VicePrincipalDuty DutyKind = 5 // has the principal's permissions, and does not sign as principal
)

// NoEnd is the last day of a duty without an end: 31 December 9999.
const NoEnd = Forever - 1

// String returns the name used in the API.
func (k DutyKind) String() string { return nameOf(dutyNames, k) }

// ParseDutyKind is the inverse of String.
func ParseDutyKind(s string) (DutyKind, bool) { return parseName(dutyNames, s) }

var dutyNames = map[DutyKind]string{
	FrontDeskDuty: "front_desk", PrincipalDuty: "principal", CounsellorDuty: "counsellor", StandInDuty: "stand_in",
	VicePrincipalDuty: "vice_principal",
}

// Duty grants a teacher additional permissions for a range of dates. Unlike other facts, it may exceed MaxDates days,
// unless it is a StandInDuty.
type Duty struct {
	UserID uint64
	Post   DutyKind // which duty the teacher has
	Dates
	Weekday uint8 // 1 for Monday … 7 for Sunday; 0 for every day
	Cover         // zero unless Post is StandInDuty
}

// Cover describes the assignment of a substitute teacher.
type Cover struct {
	GroupID uint64
	NoteID  uint64 // the leave note with which the duty ends; 0 for none
	NamedBy uint64 // the user who appointed the substitute

	// RunsClass makes the substitute the acting homeroom teacher, as during a long leave. The substitute then reads the
	// class's reports and its list of guardians, is shown to those guardians as the teacher, and signs the class's
	// sheets.
	RunsClass bool
}

var dutyDescriptor = descriptor{name: "duty", empty: Duty{}, changesNoCodes: true}

// Kind implements Content.
func (Duty) Kind() FactKind { return DutyFact }

// Subject implements Content.
func (d Duty) Subject() uint64 { return d.UserID }

// NamedGroups implements Content.
func (d Duty) NamedGroups() []uint64 {
	if d.GroupID == 0 {
		return nil
	}
	return []uint64{d.GroupID}
}

// AppliesOn reports whether the teacher has the duty on a day.
func (d Duty) AppliesOn(day Day) bool {
	return d.Days().Has(day) && (d.Weekday == 0 || int(d.Weekday) == day.Weekday()+1)
}

func (d Duty) check() error {
	if d.UserID == 0 {
		return invalid.New("user_id", invalid.Missing)
	}
	return cmp.Or(
		checkRange("kind", d.Post, FrontDeskDuty, VicePrincipalDuty),
		CheckDay("first", d.First), checkRange("last", d.Last, d.First, NoEnd),
		checkRange("weekday", d.Weekday, 0, 7), d.checkCover(),
	)
}

// checkCover validates d.Cover. A StandInDuty needs a group, and lasts at most MaxDates days. Any other duty must have
// a zero Cover.
func (d Duty) checkCover() error {
	switch {
	case d.Post != StandInDuty && d.Cover != Cover{}:
		return invalid.New("group_id", invalid.Conflict, "kind")
	case d.Post != StandInDuty:
		return nil
	case d.GroupID == 0:
		return invalid.New("group_id", invalid.Missing)
	}
	return d.CheckDates()
}

// canon writes or reads the fields of the stored form. Fields that were added later are appended in further layouts,
// each with a pair of methods: has… reports whether the layout is needed, and canon… encodes it.
func (d Duty) canon(c codec) Content {
	c.fields(&d.UserID, (*uint8)(&d.Post), (*int32)(&d.First), (*int32)(&d.Last), &d.Weekday)
	if d.Post == StandInDuty {
		c.fields(&d.GroupID, &d.NoteID, &d.NamedBy)
	}
	return d
}

func (d Duty) hasLayout5() bool { return d.RunsClass }

func (d Duty) canonLayout5(c codec) Content {
	c.fields(&d.RunsClass)
	return d
}

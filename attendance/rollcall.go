package attendance

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// MaxMissing limits each list of users in a roll call, so that it fits in a command.
const MaxMissing = 1_000

// RollCall lists the members of a group who were not in the room. It replaces the group's earlier roll call for the
// same session.
//
// An attendance code is the result for a session, such as present or absent. An [Observation] is a teacher's stored
// mark about one person. A time correction ([TimeCorrection]) moves data that a wrong server clock has dated. A roll
// call is stored as a [Fact].
type RollCall struct {
	GroupID uint64
	Day     Day
	Session uint8    // counted from 1
	At      Millis   // time of the decision; 0 in a command
	Missing []uint64 // ascending

	// Afterwards marks a roll call that was entered after its session had ended, for example from paper. At is then not
	// the time when attendance was taken, so the roll call cannot show that a pupil was at school but not in
	// class (the flag NotInClass).
	Afterwards bool

	// ByName marks a roll call that assigned an attendance code to each member in the room. It makes no statement about
	// members who were not on the form. Any other roll call applies to the whole group.
	ByName bool

	// IsObserved marks a roll call whose rows are stored as observations. Attendance codes then depend only on those
	// observations.
	IsObserved bool

	// Present lists the members who were marked present, ascending, if IsObserved. No observation is stored for a
	// member who is already known to be at school, so a time correction needs this list to move the roll call to
	// another day.
	//
	// A member can be in both Present and Missing. That happens if an earlier save marked the member absent, a later
	// form showed the member as present, and the teacher left that row unchanged. For example, after the session, the
	// form shows a member with the flag NotInClass as present. Such a member counts as missing, unless a time
	// correction moves the two saves to different days.
	Present []uint64

	// SavedAt is when the teacher saved the form on the phone, if IsObserved. It is 0 if unknown.
	SavedAt Millis

	// Unmentioned lists the members of Missing and Present about whom this save says nothing, ascending, if IsObserved.
	// They are listed because of an earlier save or other evidence, so a time correction does not move them. Examples
	// are the absent members of another part of a large group, and a member whose answer has lost a conflict.
	Unmentioned []uint64
}

// Observation derives a member's observation from an older roll call, which has no stored observations. Saw is Absent
// for a member in Missing. For any other member, Saw is 0: attendance was taken, so a missing check-in counts as an
// absence.
//
// ok is false if the roll call has stored observations, or if it makes no statement about the member (see ByName).
func (r RollCall) Observation(user uint64) (o Observation, ok bool) {
	o = Observation{UserID: user, Day: r.Day, Session: r.Session, At: r.At, Afterwards: r.Afterwards}
	o.GroupID = r.GroupID
	if _, isMissing := slices.BinarySearch(r.Missing, user); isMissing {
		o.Saw = Absent
	}
	return o, !r.IsObserved && (o.Saw == Absent || !r.ByName)
}

// WithRowsOf returns the roll call with some users listed as in an earlier version. users must be ascending.
func (r RollCall) WithRowsOf(earlier RollCall, users []uint64) RollCall {
	restore := func(now, before []uint64) []uint64 {
		return Union(Minus(now, users), Minus(before, Minus(before, users)))
	}
	r.Missing, r.Present = restore(r.Missing, earlier.Missing), restore(r.Present, earlier.Present)
	unlisted := Minus(r.Unmentioned, Union(r.Missing, r.Present))
	r.Unmentioned = Minus(r.Unmentioned, unlisted)
	return r
}

var rollCallDescriptor = descriptor{
	name: "roll_call", empty: RollCall{}, changesNoCodes: true, immutable: true,
}

// Kind implements Content.
func (RollCall) Kind() FactKind { return RollCallFact }

// Subject implements Content.
func (RollCall) Subject() uint64 { return 0 }

// Days implements Content.
func (r RollCall) Days() DayRange { return r.Day.Only() }

// NamedGroups implements Content.
func (r RollCall) NamedGroups() []uint64 { return []uint64{r.GroupID} }

// Group implements GroupContent.
func (r RollCall) Group() uint64 { return r.GroupID }

// Note returns the approved note for a member who is marked sick or excused in the roll call. Like a note entered on
// the class page, it covers the whole day, unless it begins with the second session.
func (r RollCall) Note(user uint64, code Code) Note {
	n := Note{UserID: user, Dates: Dates{r.Day, r.Day}, Code: code, State: Approved}
	if r.Session > 1 {
		n.Session = r.Session
	}
	return n
}

func (r RollCall) check() error {
	switch {
	case r.GroupID == 0:
		return invalid.New("group_id", invalid.Missing)
	case len(r.Missing) > MaxMissing:
		return invalid.New("missing", invalid.TooMany, MaxMissing)
	case len(r.Present) > MaxMissing || len(r.Present) > 0 && !r.IsObserved:
		return errors.New("the list of those present is too long, or the roll call is not observed")
	case r.SavedAt != 0 && !r.IsObserved:
		return errors.New("only an observed roll call has a time of saving")
	case r.hasLayout5() && (!r.IsObserved || len(Minus(r.Unmentioned, Union(r.Missing, r.Present))) > 0):
		return errors.New("an unmentioned member is not listed, or the roll call is not observed")
	case r.At != 0:
		return errors.New("the state machine sets the time of a roll call")
	}
	return cmp.Or(
		CheckDay("date", r.Day), checkRange("session", r.Session, 1, MaxSessions), checkIDs(r.Missing),
		checkIDs(r.Present), checkIDs(r.Unmentioned), checkRange("taken_at", r.SavedAt, 0, MaxMillis),
	)
}

// canon writes or reads the fields of the stored form. Fields that were added later are appended in further layouts,
// each with a pair of methods: has… reports whether the layout is needed, and canon… encodes it.
func (r RollCall) canon(c codec) Content {
	c.fields(&r.GroupID, (*int32)(&r.Day), &r.Session, &r.At, &r.Missing)
	return r
}

func (r RollCall) hasAppended() bool { return r.Afterwards || r.ByName }

func (r RollCall) canonAppended(c codec) Content {
	c.fields(&r.Afterwards, &r.ByName)
	return r
}

func (r RollCall) hasLayout3() bool { return r.IsObserved }

func (r RollCall) canonLayout3(c codec) Content {
	c.fields(&r.IsObserved, &r.Present)
	return r
}

func (r RollCall) hasLayout4() bool { return r.SavedAt != 0 }

func (r RollCall) canonLayout4(c codec) Content {
	c.fields(&r.SavedAt)
	return r
}

func (r RollCall) hasLayout5() bool { return len(r.Unmentioned) > 0 }

func (r RollCall) canonLayout5(c codec) Content {
	c.fields(&r.Unmentioned)
	return r
}

package attendance

import "slices"

// MinDue is the number of due pupils from which on a session speaks for itself. In a smaller one, it is likely enough
// that most are really absent, so it follows the school; see [IsSchoolNotTaken].
const MinDue = 5

// Turnout counts the pupils who are due in one session of a class. Those who stay away with S, I or D are not due.
type Turnout struct {
	Come    int // are present or late, or had arrived before they got another letter by a note
	Ticked  int // of those, have a corrected letter
	Missing int // are absent
	Awaited int // may still come: their hours start later, or they have leave for some hours
	Unknown int // are missing without a correction or a roll call that establishes it

	Called         bool // a teacher has taken the roll
	SchoolNotTaken bool // matters only if FollowsSchool
}

// Turnout returns what a pupil adds to the turnout of a session. It needs only the code and the arrival of the mark.
func (f *Facts) Turnout(day Day, session uint8, m Mark) Turnout {
	switch {
	case m.Code == NoSchool:
		return Turnout{}
	case m.Code == NotYet:
		return Turnout{Awaited: 1}
	case m.Code == Absent && f.Standing(day, session).statesAbsence():
		return Turnout{Missing: 1}
	case m.Code == Absent:
		return Turnout{Missing: 1, Unknown: 1}
	case (m.Code == Present || m.Code == Late) && f.Standing(day, session).Code != 0:
		return Turnout{Come: 1, Ticked: 1}
	case m.Code == Present || m.Code == Late || m.ArrivedAt != 0:
		return Turnout{Come: 1}
	}
	return Turnout{}
}

// statesAbsence reports whether the corrections explain an A: they name that letter, or discard an arrival.
func (s Standing) statesAbsence() bool {
	return s.Code == Absent || s.in.Set || slices.ContainsFunc(s.Discards, func(d Discard) bool { return d.Kind == In })
}

// Add counts further pupils.
func (t *Turnout) Add(more Turnout) {
	t.Come += more.Come
	t.Ticked += more.Ticked
	t.Missing += more.Missing
	t.Awaited += more.Awaited
	t.Unknown += more.Unknown
}

// AddPupil is Add for one pupil of a session with a roll call, which is zero for none.
func (t *Turnout) AddPupil(user uint64, one Turnout, call RollCall) {
	if call.Establishes(user) {
		one.Unknown = 0
	}
	t.Add(one)
}

// Due returns the number of pupils who are expected.
func (t Turnout) Due() int { return t.Come + t.Missing + t.Awaited }

// IsRecorded reports whether at least half have come by their check-ins, which shows that the gates worked.
func (t Turnout) IsRecorded() bool { return t.isHalf(t.Come - t.Ticked) }

// IsAttended reports whether at least half have come, so that a missing record means an absence. The ticks of a roll
// call do not count: they are evidence only about the pupils whom the teacher was shown.
func (t Turnout) IsAttended() bool { return t.IsRecorded() || (!t.Called && t.isHalf(t.Come)) }

// isHalf reports whether n pupils are at least half of the session. Those who may still come count for neither half: at
// 08:00, 9 of the 10 pupils of the morning are enough, although 22 others start at 13:00.
func (t Turnout) isHalf(n int) bool { return n > 0 && 2*n >= t.Come+t.Missing }

// IsTaken reports whether the absences are believable: the session is attended, or a roll call has left none unknown.
func (t Turnout) IsTaken() bool {
	return t.Missing == 0 || t.IsAttended() || (t.Called && t.Unknown == 0)
}

func (t Turnout) isInDoubt() bool { return !t.IsTaken() && t.Unknown > 0 }

// FollowsSchool reports whether IsNotTaken depends on SchoolNotTaken.
func (t Turnout) FollowsSchool() bool { return t.isInDoubt() && t.Due() < MinDue }

// IsNotTaken reports whether the session has absences that nobody has established. A session with fewer than MinDue
// pupils can be neither taken nor not taken.
func (t Turnout) IsNotTaken() bool { return t.isInDoubt() && (t.Due() >= MinDue || t.SchoolNotTaken) }

// IsSchoolNotTaken reports whether a day is not taken for the whole school: no session of a class is recorded, and at
// least MinDue pupils are due at once. turnout returns that of a session on that day. On a usual day, the first
// class decides.
func IsSchoolNotTaken(classes []uint64, turnout func(class uint64, session uint8) (Turnout, error)) (bool, error) {
	var due [MaxSessions]int
	for _, class := range classes {
		for i := range due {
			t, err := turnout(class, uint8(i+1))
			if err != nil || t.IsRecorded() {
				return false, err
			}
			due[i] += t.Due()
		}
	}
	return slices.Max(due[:]) >= MinDue, nil
}

// IsUnknown reports whether an absence that neither a correction nor a roll call establishes is unknown, from the
// turnouts of the pupil's classes. One class that is taken establishes it.
func IsUnknown(classes []Turnout) bool {
	return slices.ContainsFunc(classes, Turnout.IsNotTaken) && !slices.ContainsFunc(classes, Turnout.IsTaken)
}

// Classes returns the groups of the person on a day that are classes on that day, ascending.
func (f *Facts) Classes(day Day) []uint64 {
	return slices.DeleteFunc(f.groupsOn(day), func(g uint64) bool { return f.isDepartment(day, g) })
}

// MainGroups returns the classes of the person on a day, or all groups of a person without a class, ascending.
func (f *Facts) MainGroups(day Day) []uint64 {
	if classes := f.Classes(day); len(classes) > 0 {
		return classes
	}
	return f.groupsOn(day)
}

// InClass reports whether the person is a member of a group on a day on which that is a class.
func (f *Facts) InClass(day Day, group uint64) bool {
	return f.InAny(day, group) && !f.isDepartment(day, group)
}

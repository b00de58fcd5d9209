package attendance

import "slices"

// MinDue is the number of due pupils from which on a session can be not taken. In a smaller class, it is likely enough
// that most are really absent.
const MinDue = 5

// Turnout counts the pupils who are due in one session of a class. Those who stay away with S, I or D are not due.
type Turnout struct {
	Come    int // are present or late, or had arrived before they got another letter by a note
	Missing int // are absent
	Awaited int // may still come: their hours start later, or they have leave for some hours
	Unknown int // are missing without a correction that says so

	Called bool // a teacher has taken the roll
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
	t.Missing += more.Missing
	t.Awaited += more.Awaited
	t.Unknown += more.Unknown
}

// Due returns the number of pupils who are expected.
func (t Turnout) Due() int { return t.Come + t.Missing + t.Awaited }

// IsTaken reports whether the absences are believable: a teacher has taken the roll, or at least half have come.
//
// Those who may still come count for neither half. If 9 of 10 pupils of the morning have come at 08:00, the session is
// taken, although 22 others start at 13:00.
func (t Turnout) IsTaken() bool { return t.Called || t.Come >= t.Missing }

// IsNotTaken reports whether the session has absences that nobody has established. A session with fewer than MinDue
// pupils can be neither taken nor not taken.
func (t Turnout) IsNotTaken() bool { return !t.IsTaken() && t.Due() >= MinDue && t.Unknown > 0 }

// IsUnknown reports whether an absence without a correction is unknown, from the turnouts of the pupil's classes. One
// class that is taken establishes it.
func IsUnknown(classes []Turnout) bool {
	return slices.ContainsFunc(classes, Turnout.IsNotTaken) && !slices.ContainsFunc(classes, Turnout.IsTaken)
}

// Classes returns the groups of the person on a day that are classes on that day, ascending.
func (f *Facts) Classes(day Day) []uint64 {
	return slices.DeleteFunc(f.groupsOn(day), func(g uint64) bool { return f.isDepartment(day, g) })
}

// InClass reports whether the person is a member of a group on a day on which that is a class.
func (f *Facts) InClass(day Day, group uint64) bool {
	return f.InAny(day, group) && !f.isDepartment(day, group)
}

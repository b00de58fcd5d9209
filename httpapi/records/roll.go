package records

import (
	"slices"
	"strings"

	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/httpapi/grade"
	"hadir/store"
)

// Roll is a group with the attendance of its active members on one day.
type Roll struct {
	Group   attendance.Group
	Members []Member // by name
}

// Member is a person with the mark of the present session.
type Member struct {
	ID   uint64
	Name string
	attendance.Mark
}

// Arrived reports whether the person is present or late, or has come on a day without school.
func (m Member) Arrived() bool {
	return m.Code == attendance.Present || m.IsLate() || (m.Code == attendance.NoSchool && m.ArrivedAt != 0)
}

// IsLate reports whether the person has arrived late.
func (m Member) IsLate() bool { return m.Code == attendance.Late }

// Excused reports whether the person is sick, excused or on duty.
func (m Member) Excused() bool { return m.Code >= attendance.Sick && m.Code <= attendance.OnDuty }

// Missing reports whether the person is expected and has not come.
func (m Member) Missing() bool { return m.Code == attendance.NotYet || m.Code == attendance.Absent }

// Left reports whether the person has checked out.
func (m Member) Left() bool { return m.LeftAt != 0 }

// ReadRolls returns the rolls of all groups that the caller may see, in the order of a school.
func ReadRolls(s *auth.Scope, day attendance.Day) ([]Roll, error) {
	groups, err := s.VisibleGroups()
	if err != nil {
		return nil, err
	}
	grade.Sort(groups, func(g attendance.Group) string { return g.Name })
	return readRolls(s, day, groups...)
}

// ReadRoll returns the roll of a group, or a problem unless the caller may see it.
func ReadRoll(s *auth.Scope, group uint64, day attendance.Day) (roll Roll, err error) {
	if err := s.NeedGroup(group); err != nil {
		return roll, err
	}
	g, err := s.Group(group)
	if err != nil {
		return roll, err
	}
	rolls, err := readRolls(s, day, g)
	if err != nil {
		return roll, err
	}
	return rolls[0], nil
}

func readRolls(s *auth.Scope, day attendance.Day, groups ...attendance.Group) (rolls []Roll, err error) {
	register, err := s.Register(day.Only())
	if err != nil {
		return nil, err
	}
	now := s.Now()
	for _, g := range groups {
		members := make([]Member, 0, g.Members)
		for _, id := range s.PeopleOf(g.ID, store.Member) {
			u, facts, err := register.Read(id)
			if err != nil {
				return nil, err
			}
			if u.Active {
				members = append(members, Member{u.ID, u.Name, presentMark(facts, day, now)})
			}
		}
		slices.SortStableFunc(members, func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
		rolls = append(rolls, Roll{g, members})
	}
	return rolls, nil
}

// presentMark returns the mark of the first session that has yet to end, or of the last one. A person without a schedule
// is either present or not there yet.
func presentMark(f attendance.Facts, day attendance.Day, now attendance.Millis) attendance.Mark {
	marks := attendance.Judge(f, day, now).Marks
	if len(marks) == 0 { // the membership ended at midnight, and the leader has yet to begin the day
		return attendance.Mark{Code: attendance.NoSchool}
	}
	m := marks[0]
	switch {
	case len(marks) > 1 && now >= f.Zone.At(day, f.Sessions(day)[0].End):
		return marks[1]
	case m.Code != attendance.NoSchool || f.Version(day) != nil:
	case m.ArrivedAt != 0:
		m.Code = attendance.Present
	default:
		m.Code = attendance.NotYet
	}
	return m
}

package register

import (
	"cmp"
	"slices"

	"hadir/attendance"
	"hadir/attendance/grade"
	"hadir/attendance/names"
	"hadir/school/access"
	"hadir/store"
)

// Roll is a group with the attendance of its active members on one day.
type Roll struct {
	Group   attendance.Group
	Members []Member // by name
}

// Session returns the present session of the group, or 0 if no member has one.
func (r Roll) Session() (session uint8) {
	for _, m := range r.Members {
		session = cmp.Or(session, m.Session)
	}
	return session
}

// Member is a person with the mark of the present session. Without a group, the mark is zero.
type Member struct {
	ID   uint64
	Name string
	Role attendance.Role
	attendance.Mark
	Arrival    uint64            // event of the check-in at ArrivedAt; 0 for none
	Session    uint8             // counted from 1; 0 on a day without sessions
	NextChange attendance.Millis // when the mark may change without an event; 0 for never
	Notes      []attendance.Fact // about the session, ascending by seq

	last attendance.Sighting // see lastSighting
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

// Skipping reports whether the person was at school, and missing at the roll call.
func (m Member) Skipping() bool { return m.Flags&attendance.NotInClass != 0 }

// Left reports whether the person has checked out.
func (m Member) Left() bool { return m.LeftAt != 0 }

// HasLeave reports whether a note about leave in the session has one of the states.
func (m Member) HasLeave(states ...attendance.NoteState) bool {
	return slices.ContainsFunc(m.Notes, func(f attendance.Fact) bool {
		n, _ := f.Content.(attendance.Note)
		return n.Code != attendance.Late && slices.Contains(states, n.State)
	})
}

// ReadRolls returns the rolls of all groups that the caller may see, in the order of a school.
func ReadRolls(s *access.Scope, day attendance.Day) ([]Roll, error) {
	groups, err := s.ToView(day.Only()).VisibleGroups()
	if err != nil {
		return nil, err
	}
	grade.Sort(groups, func(g attendance.Group) string { return g.Name })
	register, err := s.Register(day.Only())
	if err != nil {
		return nil, err
	}
	rolls := make([]Roll, len(groups))
	for i, g := range groups {
		members, err := readMembers(s, register, day, s.PeopleOf(g.ID, store.Member))
		if err != nil {
			return nil, err
		}
		rolls[i] = Roll{g, members}
	}
	return rolls, nil
}

// ReadRoll returns the roll of a group, or a problem unless the caller may see it.
func ReadRoll(s *access.Scope, group uint64, day attendance.Day) (roll Roll, err error) {
	if err := s.ToView(day.Only()).NeedGroup(group); err != nil {
		return roll, err
	}
	if roll.Group, err = s.Group(group); err != nil {
		return roll, err
	}
	roll.Members, err = ReadMembers(s, day, s.PeopleOf(group, store.Member))
	return roll, err
}

// ReadMembers returns the active ones among some users by name, or a problem unless the caller may see all.
func ReadMembers(s *access.Scope, day attendance.Day, users []uint64) ([]Member, error) {
	s = s.ToView(day.Only())
	for _, id := range users {
		if err := s.Need(id); err != nil {
			return nil, err
		}
	}
	register, err := s.Register(day.Only())
	if err != nil {
		return nil, err
	}
	return readMembers(s, register, day, users)
}

func readMembers(s *access.Scope, register *store.Register, day attendance.Day, users []uint64) ([]Member, error) {
	members, now := make([]Member, 0, len(users)), s.Now()
	for _, id := range users {
		u, facts, err := register.Read(id)
		if err != nil {
			return nil, err
		}
		if !u.Active {
			continue
		}
		v := attendance.Judge(facts, day, now)
		m := Member{ID: id, Name: u.Name, Role: u.Role, NextChange: v.NextChange}
		m.Mark, m.Session = presentMark(facts, v.Marks, day, now)
		m.Arrival = facts.ArrivalAt(m.ArrivedAt)
		for _, f := range facts.Entered {
			if n, ok := f.Content.(attendance.Note); ok && n.Covers(day, m.Session) {
				m.Notes = append(m.Notes, f)
			}
		}
		if m.last, err = lastSighting(s.ReadTx, facts, v.Marks, day, now); err != nil {
			return nil, err
		}
		members = append(members, m)
	}
	names.Sort(members, func(m Member) string { return m.Name })
	return members, nil
}

// presentMark returns the mark and the number of the first session that has yet to end, or of the last one. A person
// without a schedule is either present or not there yet.
func presentMark(
	f attendance.Facts, marks []attendance.Mark, day attendance.Day, now attendance.Millis,
) (attendance.Mark, uint8) {
	if len(marks) == 0 {
		return attendance.Mark{}, 0
	}
	m := marks[0]
	switch {
	case len(marks) > 1 && now >= f.Zone.At(day, f.Sessions(day)[0].End):
		return marks[1], 2
	case m.Code != attendance.NoSchool:
		return m, 1
	case f.Version(day) != nil:
	case m.ArrivedAt != 0:
		m.Code = attendance.Present
	default:
		m.Code = attendance.NotYet
	}
	return m, 0
}

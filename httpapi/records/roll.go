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

// Member is a person with the first arrival and the last departure of a day.
type Member struct {
	attendance.User
	In, Out attendance.Millis // 0 for none
	Offline bool              // the phone had no connection at the arrival
}

// ReadRolls returns the rolls of all groups that the caller may see, in the order of a school.
func ReadRolls(s *auth.Scope, day attendance.Day) ([]Roll, error) {
	groups, err := s.VisibleGroups()
	if err != nil {
		return nil, err
	}
	grade.Sort(groups, func(g attendance.Group) string { return g.Name })
	rolls := make([]Roll, len(groups))
	for i, g := range groups {
		if rolls[i], err = readRoll(s.ReadTx, g, day); err != nil {
			return nil, err
		}
	}
	return rolls, nil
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
	return readRoll(s.ReadTx, g, day)
}

func readRoll(tx *store.ReadTx, g attendance.Group, day attendance.Day) (Roll, error) {
	roll := Roll{Group: g}
	for _, user := range tx.PeopleOf(g.ID, store.Member) {
		m, err := readMember(tx, user, day)
		if err != nil {
			return roll, err
		}
		if m.Active {
			roll.Members = append(roll.Members, m)
		}
	}
	slices.SortStableFunc(roll.Members, func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
	return roll, nil
}

func readMember(tx *store.ReadTx, user uint64, day attendance.Day) (m Member, err error) {
	if m.User, err = tx.User(user); err != nil {
		return m, err
	}
	page, _, err := tx.Attendances(store.Query{From: day, To: day, UserID: user, Limit: store.MaxPage})
	for _, record := range page { // newest first
		switch record.Kind {
		case attendance.In:
			m.In, m.Offline = record.FirstSeenAt, record.Offline
		case attendance.Out:
			m.Out = max(m.Out, record.FirstSeenAt)
		}
	}
	return m, err
}

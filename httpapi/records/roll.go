package records

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/httpapi/auth"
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

// ReadRolls returns the rolls of all groups that the caller may see, in the order of a school:
// VIII-2, VIII-10, IX-1.
func ReadRolls(s *auth.Scope, day attendance.Day) ([]Roll, error) {
	groups, err := s.VisibleGroups()
	if err != nil {
		return nil, err
	}
	sortGroups(groups)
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

var (
	// grades are the years of a school, as the names of classes have them.
	grades = []string{"I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X", "XI", "XII", "XIII"}
	// numerals matches numbers, and Roman ones only at the start: the I of VII-I is a letter.
	numerals = regexp.MustCompile(`^[IVX]+\b|\d+`)
)

// sortGroups sorts groups by name, and numbers in names by their value.
func sortGroups(groups []attendance.Group) {
	keys := make(map[string]string)
	for _, g := range groups {
		name := strings.TrimPrefix(strings.ToUpper(g.Name), "KELAS ")
		keys[g.Name] = numerals.ReplaceAllStringFunc(name, func(number string) string {
			if i := slices.Index(grades, number); i >= 0 {
				number = strconv.Itoa(i + 1)
			}
			return fmt.Sprintf("%08s", number)
		})
	}
	slices.SortStableFunc(groups, func(a, b attendance.Group) int { return strings.Compare(keys[a.Name], keys[b.Name]) })
}

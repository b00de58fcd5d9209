package people

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// Selection selects the people for whom cards, or the secret links for guardians, are made and printed.
type Selection struct {
	Group uint64                 // 0 for all groups
	User  uint64                 // only this current or planned member of Group; 0 for all members
	Keeps func(user uint64) bool // narrows the lists; nil keeps all

	// Picked contains the ids of the people whom an administrator has chosen; nil keeps all. Chosen people who are in
	// none of the selected groups are returned in a last list, whose Group is zero.
	Picked []uint64
}

// Read returns the selected people by group, and lists each person only once. An administrator gets the [Coming]
// people. If both Group and Keeps are set, an administrator also gets the current members who will leave the group.
// Other callers get the current members, because their permissions depend on the current class. Read does not check the
// permission for the group.
//
// The coming people are the group as it will be: its current and planned members, without those who move on.
func (sel Selection) Read(s *access.Scope) ([]Coming, error) {
	groups, err := sel.groups(s)
	if err != nil {
		return nil, err
	}

	lists := make([]Coming, len(groups))
	listed := make(map[uint64]bool)
	for i, g := range groups {
		if lists[i], err = sel.list(s, g); err != nil {
			return nil, err
		}
		lists[i].People = slices.DeleteFunc(lists[i].People, func(u attendance.User) bool {
			isRepeated := listed[u.ID]
			listed[u.ID] = true
			isPicked := sel.Picked == nil || slices.Contains(sel.Picked, u.ID)
			return isRepeated || !isPicked || sel.Keeps != nil && !sel.Keeps(u.ID)
		})
	}
	if sel.Picked == nil {
		return lists, nil
	}

	others, err := unlisted(s, sel.Picked, listed)
	return append(lists, others), err
}

// groups returns the selected groups. Classes come first, so a pupil who is also in a club is listed with the class.
func (sel Selection) groups(s *access.Scope) ([]attendance.Group, error) {
	if sel.Group != 0 {
		g, err := s.Group(sel.Group)
		return []attendance.Group{g}, err
	}

	classes, err := Classes(s)
	if err != nil {
		return nil, err
	}
	others, err := s.AllGroups()
	if err != nil {
		return nil, err
	}
	others = slices.DeleteFunc(others, func(g attendance.Group) bool { return g.Kind == attendance.Class })
	grade.Sort(others, func(g attendance.Group) string { return g.Name })
	return append(classes, others...), nil
}

// list returns the people of one group whom the caller gets, before Keeps and Picked are applied.
func (sel Selection) list(s *access.Scope, g attendance.Group) (Coming, error) {
	today := s.Today()
	switch {
	case sel.User != 0:
		return sel.single(s, g)
	case s.Viewer.Role == attendance.Admin && sel.Group != 0 && sel.Keeps != nil:
		return withPresent(s, g, today)
	case s.Viewer.Role == attendance.Admin:
		return ReadComing(s, g, today)
	}

	members, err := ActiveMembers(s, g.ID)
	return Coming{Group: g, Since: today, First: today, People: members}, err
}

// withPresent returns the coming people of a group, and also the present members who will leave it.
func withPresent(s *access.Scope, g attendance.Group, today attendance.Day) (Coming, error) {
	list, err := ReadComing(s, g, today)
	if err != nil {
		return Coming{}, err
	}
	present, err := ActiveMembers(s, g.ID)
	if err != nil {
		return Coming{}, err
	}

	for _, u := range present {
		if !slices.Contains(list.People, u) {
			list.People = append(list.People, u)
		}
	}
	names.Sort(list.People, func(u attendance.User) string { return u.Name })
	return list, nil
}

// single returns a list with only sel.User, or store.ErrNotFound. Only an administrator gets a planned member.
func (sel Selection) single(s *access.Scope, g attendance.Group) (Coming, error) {
	u, err := unchecked.Tx(s).User(sel.User)
	if err != nil {
		return Coming{}, err
	}
	m, err := s.Membership(g.ID, store.Member, u.ID)
	if err != nil {
		return Coming{}, err
	}

	today := s.Today()
	stay, ok := m.Days.Find(today.Onwards())
	isListed := stay.Has(today) || s.Viewer.Role == attendance.Admin
	if !ok || !isListed || !u.Active {
		return Coming{}, store.ErrNotFound
	}
	return Coming{Group: g, Since: today, First: max(today, stay.Since), People: []attendance.User{u}}, nil
}

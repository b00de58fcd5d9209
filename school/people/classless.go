package people

import (
	"slices"

	"hadir/attendance"
	"hadir/attendance/names"
	"hadir/store"
)

// WithoutClass returns the active pupils who are in no class, by name. It leaves out those whose class has graduated,
// and those who join one on a later day. A school whose classes have no members has none. It checks no rights.
func WithoutClass(tx *store.ReadTx, today attendance.Day) (pupils []attendance.User, err error) {
	placed, err := classMembers(tx, today.Onwards())
	if err != nil || len(placed) == 0 {
		return nil, err
	}
	promotions, err := tx.Promotions()
	if err != nil {
		return nil, err
	}
	for _, p := range promotions {
		if p.To == 0 {
			placed = attendance.Union(placed, p.Users)
		}
	}

	for id := uint64(1); id < tx.Meta().NextUser; id++ {
		if _, isPlaced := slices.BinarySearch(placed, id); isPlaced {
			continue
		}
		u, err := tx.User(id)
		if err != nil {
			return nil, err
		}
		if u.Active && u.Role == attendance.Student {
			pupils = append(pupils, u)
		}
	}
	names.Sort(pupils, func(u attendance.User) string { return u.Name })
	return pupils, nil
}

// classMembers returns the users who are in a class on one of some days, ascending.
func classMembers(tx *store.ReadTx, days attendance.Period) (all []uint64, err error) {
	groups, err := tx.AllGroups()
	if err != nil {
		return nil, err
	}

	for _, g := range groups {
		if g.Kind != attendance.Class {
			continue
		}
		people, err := tx.PeopleDuring(g.ID, days)
		if err != nil {
			return nil, err
		}
		all = attendance.Union(all, people[store.Member])
	}
	return all, nil
}

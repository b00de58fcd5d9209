package store

import (
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A promotion moves the pupils of one class to another on a given day, usually at the start of a school year. The last
// promotion out of each class is stored, so that it can be undone, and so that no pupil moves up twice. For example, if
// 7A is promoted to 8A, and 8A to 9A on the same day, the former pupils of 7A stay in 8A.

// Promotions returns the last promotion of each group, unless it was undone, by group.
func (r *ReadTx) Promotions() ([]attendance.Promotion, error) {
	if !r.dated() {
		return nil, nil
	}
	return list(r.tx, bucketPromotions, 0, math.MaxInt, attendance.DecodePromotion)
}

// GraduationDays returns, by user, the first day after the class that has graduated.
func (r *ReadTx) GraduationDays() (map[uint64]attendance.Day, error) {
	promotions, err := r.Promotions()
	if err != nil {
		return nil, err
	}

	days := make(map[uint64]attendance.Day)
	for _, p := range promotions {
		if p.To != 0 {
			continue
		}
		for _, id := range p.Users {
			days[id] = max(days[id], p.On)
		}
	}
	return days, nil
}

// PromotedUsers returns the users whom a command moves out of its class, or [ErrNotFound] if the class does not exist.
func (r *ReadTx) PromotedUsers(b attendance.Promote) ([]uint64, error) {
	earlier, err := r.Promotions()
	if err != nil {
		return nil, err
	}
	users, err := r.promotable(b, earlier)
	if err != nil {
		return nil, err
	}
	moved, err := r.movedUp(b, earlier)
	if err != nil {
		return nil, err
	}
	return r.withoutRemoved(attendance.Minus(users, attendance.Union(b.Except, moved))), nil
}

// promotable returns the members of the class on the day of the promotion, except those who join it on that day. If the
// class was created on that day, all its members are new, so it omits only those whom another promotion has moved into
// it.
func (r *ReadTx) promotable(b attendance.Promote, earlier []attendance.Promotion) (users []uint64, _ error) {
	class, err := r.Group(b.From)
	if err != nil {
		return nil, err
	}
	all, err := r.MembershipsIn(class.ID)
	if err != nil {
		return nil, err
	}

	created, _ := r.Params().Zone.Day(class.CreatedAt)
	for _, m := range all {
		if p, ok := m.Days.Find(b.On.Only()); ok && m.Part == Member && (p.Since < b.On || b.On == created) {
			users = append(users, m.User)
		}
	}
	// Omit those whom another promotion moves into the class on the same day.
	for _, e := range earlier {
		if e.To == class.ID && e.On == b.On {
			users = attendance.Minus(users, e.Users)
		}
	}
	return users, nil
}

// movedUp returns the users whom b.Once excludes, because they were promoted on a nearby day. An earlier promotion
// between the same classes excludes no user: repeating it only changes its day.
func (r *ReadTx) movedUp(b attendance.Promote, earlier []attendance.Promotion) (users []uint64, _ error) {
	near := b.On.Only().Widen(attendance.NearDays)
	for _, e := range earlier {
		// Only a promotion on another day nearby counts, and only if it was between other classes.
		if !b.Once || e.On == b.On || !near.Has(e.On) || (e.From == b.From && e.To == b.To) {
			continue
		}

		people, err := r.PeopleDuring(e.From, e.On.Only())
		if err != nil {
			return nil, err
		}
		gone := attendance.Minus(e.Users, people[Member]) // Some may have been moved back by hand.
		users = attendance.Union(users, gone)
	}
	return users, nil
}

// ReturningUsers returns the users whom undoing a promotion moves back at the given command level, the version of the
// cluster's rules. From [attendance.LeaverLevel] on, it omits those who left the old class before the promotion and do
// not enter the new one.
func (r *ReadTx) ReturningUsers(p attendance.Promotion, level uint32) (users []uint64, _ error) {
	if level < attendance.LeaverLevel {
		return p.Users, nil
	}
	p.Users = r.withoutRemoved(slices.Clone(p.Users))
	class, err := r.AnyGroup(p.From)
	if err != nil {
		return nil, err
	}
	if created, _ := r.params.Zone.Day(class.CreatedAt); created == p.On {
		return p.Users, nil // A class that is promoted on its first day needs no members on the day before.
	}

	for _, user := range p.Users {
		from, err := r.Membership(p.From, Member, user)
		if err != nil {
			return nil, err
		}
		to, err := r.Membership(p.To, Member, user)
		if err != nil {
			return nil, err
		}
		if from.Days.Overlaps((p.On - 1).Only()) || to.Days.Overlaps(p.On.Only()) {
			users = append(users, user)
		}
	}
	return users, nil
}

// PutPromotion replaces the last promotion of a group. SetDay must have been called.
func (t *Tx) PutPromotion(p attendance.Promotion) error {
	return t.tx.Bucket(bucketPromotions).Put(keySeq(p.From), p.Encode())
}

// DeletePromotion deletes the last promotion of a group. SetDay must have been called.
func (t *Tx) DeletePromotion(from uint64) error {
	return t.tx.Bucket(bucketPromotions).Delete(keySeq(from))
}

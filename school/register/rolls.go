package register

import (
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// Rolls reads class lists (each group's members with their current attendance), and caches them for all callers. It
// reevaluates a person only after an event that affects them, or when time reaches a boundary of their day, such as the
// cut-off after which a missing pupil is absent. Its results therefore equal those of a new Rolls.
//
// It runs no goroutine: each read first applies the new events in the caller's transaction. The zero value is ready for
// use, and its methods may be called concurrently. Callers share the members of a class list, and must not change them.
type Rolls struct {
	// mu is held while one group is evaluated. Concurrent callers thus evaluate it only once, and no caller waits for a
	// whole school.
	mu      sync.Mutex
	events  store.EventFollower
	key     cacheKey              // if it changes, the whole cache is discarded
	changes changes               // the newest event that has affected each user, or everyone
	kept    map[uint64]evaluated  // by group
	streaks map[uint64]keptStreak // by user: the consecutive days of absence

	groups, inOrder []attendance.Group // the cached argument and result of sorted
}

// evaluated is the computed attendance of a group's people, as of the event with the sequence number seq.
type evaluated struct {
	seq     uint64
	members []Member // by name
	others  []Member // not on the class list now, but may join it without a change of memberships
}

// All returns the class lists of all groups that the caller may see, sorted by [grade.Sort]; see [Roll.Counted].
func (r *Rolls) All(s *access.Scope) ([]Roll, error) {
	all := newAttendees(s, s.Now())
	view := s.ToView(all.today.Only())
	groups, err := view.VisibleGroups()
	if err != nil {
		return nil, err
	}

	rolls, unknowns := make([]Roll, 0, len(groups)), r.unknowns(all)
	for _, g := range r.sorted(groups) {
		roll, err := unknowns.roll(g)
		if err != nil {
			return nil, err
		}
		if counted, ok := roll.Counted(); ok {
			rolls = append(rolls, counted.shownTo(view))
		}
	}
	return rolls, nil
}

// Of returns a group's class list, or an error unless the caller may see it.
func (r *Rolls) Of(s *access.Scope, group uint64) (Roll, error) {
	all := newAttendees(s, s.Now())
	view := s.ToView(all.today.Only())
	if err := view.NeedGroup(group); err != nil {
		return Roll{}, err
	}
	g, err := s.Group(group)
	if err != nil {
		return Roll{}, err
	}
	roll, err := r.unknowns(all).roll(g)
	if err != nil {
		return Roll{}, err
	}
	return roll.shownTo(view), nil
}

// sorted returns groups in the order of [grade.Sort].
func (r *Rolls) sorted(groups []attendance.Group) []attendance.Group {
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.Equal(groups, r.groups) {
		return r.inOrder
	}
	inOrder := slices.Clone(groups)
	grade.Sort(inOrder, func(g attendance.Group) string { return g.Name })
	if 2*len(groups) > len(r.groups) { // A teacher's short list must not evict the whole school's list.
		r.groups, r.inOrder = groups, inOrder
	}
	return inOrder
}

// evaluated returns the people of a group, from the cache as far as that is valid. Each person is evaluated without the
// classmates, so no absence is marked as unknown yet. It checks no permissions.
func (r *Rolls) evaluated(all attendees, key cacheKey, group uint64) (evaluated, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.follow(unchecked.Tx(all.s), key); err != nil {
		return evaluated{}, err
	}

	// This caller's transaction may be older or newer than the cached result. A member is valid for both if no event
	// after the older of the two affects the member, and the clock has not left the member's period of validity.
	old, isKept := r.kept[group]
	seq := all.s.Meta().Seq
	common := min(old.seq, seq)
	isOutdated := func(m *Member) bool { return r.changes.users[m.ID] > common || !m.steady.Has(all.at) }

	// Reevaluate only the outdated members if possible, and otherwise the whole group.
	var j evaluated
	var ok bool
	var err error
	if isKept && r.changes.all <= common {
		j, ok, err = all.update(group, old, isOutdated)
	}
	if !ok && err == nil {
		j, err = all.evaluate(group)
	}
	if err != nil {
		return j, err
	}

	if seq >= old.seq {
		j.seq = seq
		r.kept[group] = j
	}
	return j, nil
}

// follow records which users the new events of a transaction affect. The caller holds r.mu.
func (r *Rolls) follow(tx *store.ReadTx, key cacheKey) error {
	if r.key != key {
		r.key = key
		r.events.Reset()
	}
	return r.events.Follow(tx, store.Indexer{Rebuild: r.forget, Apply: r.changes.add, MaxLag: maxLag})
}

// forget discards all results. The readers evaluate each group again when they need it.
func (r *Rolls) forget(tx *store.ReadTx) (seq uint64, _ error) {
	seq = tx.Meta().Seq
	r.changes = changes{today: r.key.today, all: seq, earlier: seq, users: make(map[uint64]uint64)}
	r.kept = make(map[uint64]evaluated)
	r.streaks = make(map[uint64]keptStreak)
	return seq, nil
}

// update returns j with its outdated members reevaluated. ok is false if the group must be evaluated from scratch,
// because it may have other people or another order now.
func (all attendees) update(
	group uint64, j evaluated, isOutdated func(*Member) bool,
) (_ evaluated, ok bool, err error) {
	for i := range j.others {
		if isOutdated(&j.others[i]) {
			return j, false, nil
		}
	}
	isShared := true // Other callers may be reading j.members, so it is copied before the first change.
	for i := range j.members {
		if !isOutdated(&j.members[i]) {
			continue
		}
		a, err := all.running(j.members[i].ID)
		if err != nil || a.User.Name != j.members[i].Name || !all.isOnRoll(a, group) {
			return j, false, err
		}
		if isShared {
			j.members, isShared = slices.Clone(j.members), false
		}
		if j.members[i], err = all.withLessons(a); err != nil {
			return j, false, err
		}
	}
	return j, true, nil
}

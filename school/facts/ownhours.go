package facts

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// A group or a person can have weekly hours that differ from those of the whole school (the site), such as a class that
// meets in the afternoon. Such hours are stored as two records, called facts: a schedule, and an assignment of that
// schedule for a range of days. This file reads and changes the pair as one Entry.

// unsavedID stands for the id of a schedule that is yet to be created.
const unsavedID = math.MaxUint64

// errOutranked refuses new hours that would have no effect without ReplaceClass: every member follows the hours of a
// class, or an overlapping entry has ReplaceClass set and so takes precedence. ReplaceClass means that the hours
// override those of the members' classes, as for a work placement.
var errOutranked = invalid.New("replaces_class", invalid.Missing)

// Owner is a group or a person that can have its own hours. One of the ids is 0.
type Owner struct{ GroupID, UserID uint64 }

// Entry is an assignment to an Owner, with its schedule.
type Entry struct {
	ID uint64
	attendance.Assignment
	Schedule attendance.Schedule

	seq uint64 // sequence number of the last change to the assignment; 0 marks an entry that is yet to be saved
}

// Owner returns the group or the person that the entry applies to.
func (e Entry) Owner() Owner { return Owner{e.GroupID, e.UserID} }

func (e Entry) facts() []attendance.Fact {
	return []attendance.Fact{{ID: e.ScheduleID, Content: e.Schedule}, {ID: e.ID, Content: e.Assignment}}
}

// Versions returns the versions of the schedule that apply during the entry's days. A version that began earlier is
// returned with the entry's first day as Since.
func (e Entry) Versions() (all []attendance.Version) {
	if v := e.Schedule.On(e.Since); v != nil {
		all = append(all, attendance.Version{Since: e.Since, Week: v.Week, Breaks: v.Breaks})
	}
	for _, v := range e.Schedule.Versions {
		if v.Since > e.Since && v.Since < e.Until {
			all = append(all, v)
		}
	}
	return all
}

// Entries is a list of entries, sorted by their last change, oldest first.
type Entries []Entry

// ReadEntries returns the hours of all groups and people. The caller must be an administrator.
func ReadEntries(s *access.Scope) (all Entries, err error) {
	if !s.Everyone() {
		return nil, errAdminsOnly
	}
	for row := range unchecked.Tx(s).FactRows(attendance.AssignmentFact, 0) {
		f, err := unchecked.Tx(s).Fact(attendance.AssignmentFact, row.ID)
		if err != nil {
			return nil, err
		}
		a := as[attendance.Assignment](f.Content)
		if a.To() == attendance.ToSite {
			continue
		}
		schedule, err := unchecked.Tx(s).Fact(attendance.ScheduleFact, a.ScheduleID)
		if err != nil {
			return nil, err
		}
		all = append(all, Entry{f.ID, a, as[attendance.Schedule](schedule.Content), f.Seq})
	}
	slices.SortFunc(all, func(a, b Entry) int { return cmp.Compare(a.seq, b.seq) })
	return all, nil
}

// Of returns the entries of one owner.
func (all Entries) Of(o Owner) Entries {
	return slices.DeleteFunc(slices.Clone(all), func(e Entry) bool { return e.Owner() != o })
}

// facts returns one owner's entries as the input of the attendance computation, for an imaginary person who follows
// them. That computation knows which of several overlapping entries takes precedence.
func (all Entries) facts() *attendance.EvalInput {
	f := attendance.EvalInput{Groups: make(map[uint64]attendance.DaySet)}
	for _, e := range all {
		f.Groups[e.GroupID] = attendance.DaySet{attendance.Always()}
		f.Entered = append(f.Entered, e.facts()...)
	}
	return &f
}

// WeeklyHoursFrom returns the weekly hours that these entries set for a day, followed by each later change.
func (all Entries) WeeklyHoursFrom(from attendance.Day) []WeeklyHours {
	return WeeklyHoursFrom(all.facts(), from)
}

// On returns the entry that applies on a day, among those of one owner.
func (all Entries) On(day attendance.Day) (e Entry, ok bool) {
	best := all.facts().Assignment(day)
	for _, e := range slices.Backward(all) {
		if e.Assignment == best {
			return e, true
		}
	}
	return e, false
}

// From returns the entries that apply on a day or later, among those of one owner.
func (all Entries) From(day attendance.Day) Entries {
	// The entry that applies can change only where an entry or a version begins, or where an entry ends. So it is
	// enough to look at those days.
	applies := make(map[uint64]bool)
	for _, e := range all {
		changes := []attendance.Day{e.Until}
		for _, v := range e.Versions() {
			changes = append(changes, v.Since)
		}
		for _, change := range changes {
			winner, _ := all.On(max(change, day))
			applies[winner.ID] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(e Entry) bool { return !applies[e.ID] })
}

// OwnerChange changes the hours of one owner. A change takes several commands. After an error, repeating the call with
// the same idempotency key, Key, performs the remaining commands.
type OwnerChange struct {
	Owner
	Key string
}

// Set adds hours for a range of days. It deletes the entries that begin on the same day and end no later.
func (h OwnerChange) Set(
	ctx context.Context, c *access.Caller, days attendance.DayRange, version attendance.Version, replacesClass bool,
) error {
	version.Since = days.Since
	schedule := attendance.Schedule{Name: nameOfWeek(version.Week), Versions: []attendance.Version{version}}
	a := attendance.Assignment{GroupID: h.GroupID, UserID: h.UserID, DayRange: days}
	if replacesClass {
		a.ClassWeek = attendance.ReplaceClass
	}
	// Work out the owner's entries after the change, and look for a stored schedule to reuse.
	var replaced Entries
	err := h.prepare(ctx, c, func(s *access.Scope, old Entries) (changed Entries, err error) {
		for _, e := range old {
			switch {
			case e.Since == days.Since && e.Until <= days.Until:
				replaced = append(replaced, e)
			case e.ClassWeek == attendance.ReplaceClass && !replacesClass && !e.Within(days).IsEmpty():
				// e overlaps the new days, and would take precedence on them.
				return nil, errOutranked
			default:
				changed = append(changed, e)
			}
		}
		added := Entry{Assignment: a, Schedule: schedule}
		added.ScheduleID, added.ClassWeek = unsavedID, cmp.Or(a.ClassWeek, defaultClassWeek(nil, a))
		if err := checkReachesMember(s, added); err != nil {
			return nil, err
		}
		a.ScheduleID, err = findSchedule(s, schedule)
		return append(changed, added), err
	})
	if err != nil {
		return err
	}

	// Store the schedule if it is new, then the assignment. Delete the replaced entries last.
	if a.ScheduleID == 0 {
		created, err := decideStep(ctx, c, h.Key+".schedule", Ref{Kind: attendance.ScheduleFact}, schedule)
		if err != nil {
			return err
		}
		a.ScheduleID = created.ID
	}
	created, err := decideStep(ctx, c, h.Key+".assign", Ref{Kind: attendance.AssignmentFact}, a)
	if err != nil {
		return err
	}
	// On a retry, replaced includes the entry that the first request created, and perhaps newer entries. Keep those.
	return h.remove(ctx, c, slices.DeleteFunc(replaced, func(e Entry) bool { return e.ID >= created.ID }))
}

// checkReachesMember returns errOutranked if a department has members, but all of them would keep their class hours.
func checkReachesMember(s *access.Scope, e Entry) error {
	if e.ClassWeek != attendance.KeepClass {
		return nil
	}
	inClass, others, err := e.Owner().CountMembers(s, e.DayRange)
	if err == nil && inClass > 0 && others == 0 {
		return errOutranked
	}
	return err
}

// CountMembers returns how many of a department's active members during days are now in a class, and how many are not.
// Both counts are 0 if the owner is a class or a person.
func (o Owner) CountMembers(s *access.Scope, days attendance.DayRange) (inClass, others int, _ error) {
	if o.GroupID == 0 {
		return 0, 0, nil
	}
	group, err := s.Group(o.GroupID)
	if err != nil || group.Kind != attendance.Department {
		return 0, 0, err
	}
	members, errMembers := unchecked.Tx(s).MembersDuring(o.GroupID, days)
	hasClass, err := unchecked.Tx(s).InClasses()
	if err := cmp.Or(errMembers, err); err != nil {
		return 0, 0, err
	}

	for _, id := range members {
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return 0, 0, err
		}
		if !u.Active { // A graduate stays on the list of a dormitory or a club.
			continue
		}
		if hasClass[id] {
			inClass++
		} else {
			others++
		}
	}
	return inClass, others, nil
}

// End returns the owner to the usual hours from a day on. It also deletes the entries that begin then or later.
func (h OwnerChange) End(ctx context.Context, c *access.Caller, since attendance.Day) error {
	var shortened, deleted Entries
	err := h.prepare(ctx, c, func(_ *access.Scope, old Entries) (changed Entries, _ error) {
		for _, e := range old {
			// If two entries begin on the same day, the one that was changed last wins. Shortening the loser would make
			// it win, so the winner is saved again after it.
			beatsShortened := slices.ContainsFunc(shortened, func(x Entry) bool { return x.Since == e.Since })
			switch {
			case e.Since >= since:
				deleted = append(deleted, e)
			case e.Until > since || beatsShortened:
				e.Until, e.seq = min(e.Until, since), 0
				shortened = append(shortened, e)
			default:
				changed = append(changed, e)
			}
		}
		return append(changed, shortened...), nil
	})
	if err != nil {
		return err
	}
	for _, e := range shortened {
		ref := Ref{attendance.AssignmentFact, e.ID}
		if _, err := decideStep(ctx, c, fmt.Sprint(h.Key, ".end.", e.ID), ref, e.Assignment); err != nil {
			return err
		}
	}
	return h.remove(ctx, c, deleted)
}

// Delete deletes an entry, if the owner has it.
func (h OwnerChange) Delete(ctx context.Context, c *access.Caller, id uint64) error {
	var deleted Entries
	err := h.prepare(ctx, c, func(_ *access.Scope, old Entries) (Entries, error) {
		i := slices.IndexFunc(old, func(e Entry) bool { return e.ID == id })
		if i < 0 {
			return old, nil
		}
		deleted = Entries{old[i]}
		return slices.Concat(old[:i], old[i+1:]), nil
	})
	if err != nil {
		return err
	}
	return h.remove(ctx, c, deleted)
}

// prepare calls plan, which returns the owner's entries after the change. It returns an error if the change would alter
// past attendance that the caller has yet to confirm. It stores nothing.
func (h OwnerChange) prepare(
	ctx context.Context, c *access.Caller, plan func(*access.Scope, Entries) (Entries, error),
) error {
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		all, errEntries := ReadEntries(s)
		_, err := h.Describe(s)
		if err := cmp.Or(errEntries, err); err != nil {
			return err
		}
		old := all.Of(h.Owner)
		changed, err := plan(s, old)
		if err != nil {
			return err
		}
		return old.replacedBy(changed).check(ctx, s, c)
	})
	if err != nil {
		return problem.NotDone(h.Key, err)
	}
	return nil
}

// replacedBy returns the facts to remove and to add so that one owner's entries, all, become changed.
func (all Entries) replacedBy(changed Entries) replacement {
	r := replacement{days: firstDifference(all, changed).Onwards()}
	for _, e := range all {
		if !slices.ContainsFunc(changed, func(kept Entry) bool { return kept.seq == e.seq }) {
			r.removed = append(r.removed, attendance.Fact{ID: e.ID, Seq: e.seq, Content: e.Assignment})
		}
	}
	for _, e := range changed {
		if e.seq == 0 {
			r.added = append(r.added, e.facts()...)
		}
	}
	return r
}

// firstDifference returns the first day on which old and changed select different entries or schedules. It returns
// attendance.Forever if they always agree.
func firstDifference(old, changed Entries) attendance.Day {
	first := attendance.Forever
	for _, e := range slices.Concat(old, changed) {
		days := []attendance.Day{e.Until}
		for _, v := range e.Versions() {
			days = append(days, v.Since)
		}
		for _, day := range days {
			before, _ := old.On(day)
			after, _ := changed.On(day)
			if before.ID != after.ID || before.ScheduleID != after.ScheduleID {
				first = min(first, day)
			}
		}
	}
	return first
}

// Describe returns the owner's name and kind, or store.ErrNotFound.
func (o Owner) Describe(s *access.Scope) (ScheduleOwner, error) {
	return targetOf(unchecked.Tx(s), attendance.Assignment{GroupID: o.GroupID, UserID: o.UserID})
}

// remove deletes entries, and each schedule that Set has created and that is no longer assigned.
func (h OwnerChange) remove(ctx context.Context, c *access.Caller, entries Entries) error {
	inUse := problem.Code(attendance.ScheduleInUse.String())
	for _, e := range entries {
		_, err := decideStep(ctx, c, fmt.Sprint(h.Key, ".delete.", e.ID), Ref{attendance.AssignmentFact, e.ID}, nil)
		if err != nil {
			return err
		}
		if v := e.Schedule.Versions; len(v) != 1 || e.Schedule.Name != nameOfWeek(v[0].Week) {
			continue // Set creates only schedules with one version and this name.
		}
		_, err = decideStep(ctx, c, fmt.Sprint(h.Key, ".drop.", e.ID), Ref{attendance.ScheduleFact, e.ScheduleID}, nil)
		if err != nil && !problem.IsCode(err, inUse) {
			return err
		}
	}
	return nil
}

// nameOfWeek returns a name for a schedule: the times of its first school day, such as "07:00–14:15". The name must not
// identify a person, because every user can read schedules.
func nameOfWeek(week attendance.Week) string {
	var times []string
	for _, sessions := range week {
		for _, h := range sessions {
			times = append(times, fmt.Sprint(h.Start, "–", h.End.OnClock()))
		}
		if len(times) > 0 {
			break
		}
	}
	return strings.Join(times, ", ")
}

// findSchedule returns the id of an equal schedule, or 0. Owners with equal hours share one schedule, because every
// stored schedule slows down the computation of attendance codes.
func findSchedule(s *access.Scope, schedule attendance.Schedule) (uint64, error) {
	for row := range unchecked.Tx(s).FactRows(attendance.ScheduleFact, 0) {
		f, err := unchecked.Tx(s).Fact(attendance.ScheduleFact, row.ID)
		if err != nil {
			return 0, err
		}
		if reflect.DeepEqual(f.Content, schedule) {
			return f.ID, nil
		}
	}
	return 0, nil
}

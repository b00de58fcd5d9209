package store

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file decides which groups a person has if her departure does not happen. The rule is the same whether the
// departure is undone, or its last day is cancelled or postponed. A track (revertgroups.go) gets the days back that the
// departure took, including the moves that were planned. If the track has changed since, the change continues instead.
//
// For example, Ani is to move from 7A to 7B on 1 February, and then gets the last day 22 January. Without that day, she
// moves as planned. If an import has meanwhile put her into 7C, she stays in 7C.

// Resumption describes a person whose planned last day is taken back.
type Resumption struct {
	Memberships []Membership
	// Withheld contains the days that she does not get back, because the group is deleted or full, or has a successor
	// for its teacher.
	Withheld []Membership
	// LastDay is a later last day that the departure had replaced, such as that of a graduation, or 0.
	LastDay attendance.Day
}

// PlanResumption returns the person now without her planned last day. If that day was saved several times, it takes
// back one save after the other, so that the plans between them return, too.
func (r *ReadTx) PlanResumption(now Person) (result Resumption, _ error) {
	earlier, err := r.beforeDepartures(now.User)
	if err != nil {
		return Resumption{}, err
	}
	// An unknown departure, such as a graduation, has set the first last day. It returns if it was later.
	if n := len(earlier); n > 0 && earlier[n-1].User.PlannedLastDay() > now.User.LastDay {
		result.LastDay = earlier[n-1].User.PlannedLastDay()
	} else {
		earlier = append(earlier, Person{})
	}

	p, x := r.newPlanner(Act{}), personPlan{Person: now}
	x.Memberships = slices.Clone(now.Memberships)
	firstWithheld := make(map[seat]attendance.Day)
	end := now.User.LastDay + 1
	for _, before := range earlier {
		days := daysAtSchool(end, before.User)
		if days.IsEmpty() {
			continue
		}
		tracks, err := p.tracksOf(before, x.Person)
		if err != nil {
			return Resumption{}, err
		}
		for _, track := range tracks {
			withheld, err := p.resume(&x, track, before, end.Onwards())
			if err != nil {
				return Resumption{}, err
			}
			for _, m := range withheld { // The next save continues these days. They are set apart below.
				s := seat{m.Group, m.Part}
				firstWithheld[s] = cmp.Or(firstWithheld[s], m.Days[0].Since)
				x.addDays(m)
			}
		}
		end = days.Until
	}

	for _, m := range x.Memberships {
		if first, ok := firstWithheld[seat{m.Group, m.Part}]; ok {
			lost := m.Days.Within(first.Onwards()).Minus(now.daysIn(m.Group, m.Part))
			result.Withheld = append(result.Withheld, Membership{m.Group, m.Part, m.User, lost})
			m.Days = m.Days.Minus(lost)
		}
		result.Memberships = append(result.Memberships, m)
	}
	return result, nil
}

// addDays adds the days of m to the person's memberships.
func (x *personPlan) addDays(m Membership) {
	m.Days = m.Days.Plus(x.daysIn(m.Group, m.Part))
	isOld := func(old Membership) bool { return old.Group == m.Group && old.Part == m.Part }
	x.Memberships = append(slices.DeleteFunc(x.Memberships, isOld), m)
}

// daysAtSchool returns the days from since up to the planned last day of u, if she has one.
func daysAtSchool(since attendance.Day, u attendance.User) attendance.DayRange {
	if last := u.PlannedLastDay(); last != 0 {
		return attendance.DayRange{Since: since, Until: last + 1}
	}
	return since.Onwards()
}

// beforeDepartures returns u as she was before each command of the departures that have led to her last day, the latest
// first.
func (r *ReadTx) beforeDepartures(u attendance.User) (all []Person, _ error) {
	day := u.LastDay
	for _, seq := range slices.Backward(r.personChangeSeqs(u.ID)) {
		act, err := r.ActOf(seq)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return nil, err
		}
		if act.Kind != attendance.DepartureAct || act.IsUndone() {
			continue
		}
		c, err := get(r.tx, bucketReplaced, keyReplaced(u.ID, seq, replacedPerson), decodePersonChange)
		if err != nil {
			return nil, err
		}
		if day == 0 || c.after.User.PlannedLastDay() != day {
			break
		}
		before, err := r.withoutUndonePromotions(c.before, seq, day)
		if err != nil {
			return nil, err
		}
		all, day = append(all, before), c.before.User.PlannedLastDay()
	}
	return all, nil
}

// withoutUndonePromotions returns a person as she was before her departure in the event seq, but without the promotions
// that were undone since. Those undos have skipped her, because they came after her last day.
func (r *ReadTx) withoutUndonePromotions(before Person, seq uint64, lastDay attendance.Day) (_ Person, err error) {
	endsLater := func(m Membership) bool {
		return slices.ContainsFunc(m.Days, func(p attendance.DayRange) bool {
			return lastDay < p.Until && p.Until < attendance.Forever
		})
	}
	if !slices.ContainsFunc(before.Memberships, endsLater) { // Most people have no plan, and need no search.
		return before, nil
	}

	x := personPlan{Person: before}
	x.Memberships = slices.Clone(before.Memberships)
	r.Events(seq, math.MaxInt, func(seq uint64, stored []byte) bool {
		var typ attendance.EventType
		typ, err = attendance.TypeOfEvent(stored)
		if err != nil || typ != attendance.PromotionUndone {
			return err == nil
		}
		var e attendance.Event
		e, err = decodeEvent(seq, stored)
		if p, ok := e.Detail.(attendance.Promotion); ok {
			x.moveBack(p)
		}
		return err == nil
	})
	return x.Person, err
}

// moveBack takes back a promotion or a graduation, if it has moved the person.
func (x *personPlan) moveBack(p attendance.Promotion) {
	former, ok := x.daysIn(p.From, Member).Find((p.On - 1).Only())
	if !ok || former.Until != p.On {
		return
	}
	stay, isMoved := x.daysIn(p.To, Member).Find(p.On.Only())
	if p.To == 0 && x.User.LastDay == p.On-1 {
		x.User.LastDay = 0
		stay, isMoved = p.On.Onwards(), true
	}
	if !isMoved {
		return
	}

	for i, m := range x.Memberships {
		if m.Group == p.To && m.Part == Member {
			x.Memberships[i].Days = m.Days.Without(stay)
		}
	}
	x.addDays(Membership{p.From, Member, x.User.ID, attendance.DaySet{stay}})
}

// resume gives x the days of a track back that follow her departure. before is the person before it, or zero. resume
// returns the days that x cannot get.
func (p *planner) resume(
	x *personPlan, track []seat, before Person, days attendance.DayRange,
) (withheld []Membership, _ error) {
	if differOn(days.Since-1, track, x.Person, before) {
		before = x.continued(daysAtSchool(days.Since, before.User))
	}
	// The departure has left no day in the track, so any day that x has there is a later change, and stays. The
	// exception is a whole period that an interrupted request has already given back.
	c := personChange{before: before, after: Person{lists: x.lists}}
	for _, m := range x.Memberships {
		wanted := before.daysIn(m.Group, m.Part).Within(days)
		isLater := func(period attendance.DayRange) bool { return !slices.Contains(wanted, period) }
		m.Days = slices.DeleteFunc(m.Days.Within(days), isLater)
		c.after.Memberships = append(c.after.Memberships, m)
	}
	unchanged := days.Within(attendance.DayRange{Until: firstChange(track, x.Person, c.after, days.Since)})
	possible, err := p.revertibleDays(x.Person, track, c, days.Since)
	if err != nil {
		return nil, err
	}
	if err := x.revertTrack(track, c, possible.Within(days)); err != nil {
		return nil, err
	}

	for _, s := range track {
		if lost := before.daysIn(s.group, s.part).Within(unchanged).Minus(x.daysIn(s.group, s.part)); len(lost) > 0 {
			withheld = append(withheld, Membership{s.group, s.part, x.User.ID, lost})
		}
	}
	return withheld, nil
}

// differOn reports whether two people differ in a track on a day.
func differOn(day attendance.Day, track []seat, a, b Person) bool {
	return firstChange(track, a, b, day) == day
}

// continued returns a person with the memberships that p has just before some days, and keeps them for those days.
func (p Person) continued(days attendance.DayRange) (next Person) {
	for _, m := range p.Memberships {
		if m.Days.Overlaps((days.Since - 1).Only()) {
			m.Days = attendance.DaySet{days}
			next.Memberships = append(next.Memberships, m)
		}
	}
	return next
}

// revertDeparture is revertChanges for the changes of a departure. It resumes the tracks that have changed since.
func (p *planner) revertDeparture(now Person, changes []personChange) (personPlan, error) {
	before, after := changes[0].before, changes[len(changes)-1].after
	end := firstChange(seatsOf(before, after), before, after, 0)
	if after.User.LastDay != 0 {
		end = after.User.LastDay + 1
	}
	days := daysAtSchool(end, before.User)
	if days.IsEmpty() { // The act has taken no day, as when it has only locked the account or postponed its end.
		return p.revertChanges(now, changes)
	}

	tracks, err := p.tracksOf(before, now)
	if err != nil {
		return personPlan{}, err
	}
	changed := slices.DeleteFunc(tracks, func(track []seat) bool { return !differOn(end-1, track, now, after) })
	x, err := p.revertChanges(now, withoutSeats(changes, slices.Concat(changed...)))
	if err != nil {
		return personPlan{}, err
	}
	for _, track := range changed {
		if _, err := p.resume(&x, track, before, days.Within(daysAtSchool(end, x.User))); err != nil {
			return personPlan{}, err
		}
		isEnded := firstChange(track, before, after, end) != attendance.Forever
		isRestored := firstChange(track, before, x.Person, end) == attendance.Forever
		x.keepsMemberships = x.keepsMemberships || isEnded && !isRestored
	}
	return x, nil
}

// withoutSeats returns the changes without some memberships.
func withoutSeats(changes []personChange, seats []seat) (rest []personChange) {
	isOmitted := func(m Membership) bool { return slices.Contains(seats, seat{m.Group, m.Part}) }
	for _, c := range changes {
		c.before.Memberships = slices.DeleteFunc(slices.Clone(c.before.Memberships), isOmitted)
		c.after.Memberships = slices.DeleteFunc(slices.Clone(c.after.Memberships), isOmitted)
		rest = append(rest, c)
	}
	return rest
}

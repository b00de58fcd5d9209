package register

import (
	"errors"
	"slices"

	"hadir/attendance"
	"hadir/store"
)

// unknowns finds the absences on rolls that are unknown. Its results equal those of [store.Turnouts], but it adds up
// members that Rolls has kept, so that a check-in does not make a page judge a class again.
type unknowns struct {
	rolls *Rolls
	all   attendees
	era   era
	sums  map[classSession]attendance.Turnout
}

type classSession struct {
	class  uint64
	day    attendance.Day
	number uint8
}

func (r *Rolls) unknowns(all attendees) unknowns {
	return unknowns{r, all, eraOf(all.s.ReadTx, all.today), make(map[classSession]attendance.Turnout)}
}

// members returns the members of a group, with the flag NotTaken. They are a copy only if one has it.
func (u unknowns) members(group uint64) ([]Member, error) {
	j, err := u.rolls.judged(u.all, u.era, group)
	if err != nil {
		return nil, err
	}

	members, isShared := slices.Clip(j.members), true
	for i := range j.members {
		unknown, err := u.isUnknown(&j.members[i])
		if err != nil {
			return nil, err
		}
		if !unknown {
			continue
		}
		if isShared {
			members, isShared = slices.Clone(members), false
		}
		members[i].Flags |= attendance.NotTaken
	}
	return members, nil
}

func (u unknowns) isUnknown(m *Member) (bool, error) {
	s := &m.Session
	if m.Code != attendance.Absent || s.Number == 0 || m.turnouts[s.Number-1].Unknown == 0 {
		return false, nil
	}

	var turnouts []attendance.Turnout
	for _, class := range m.classes {
		turnout, err := u.turnout(classSession{class, s.Day, s.Number})
		if err != nil {
			return false, err
		}
		turnouts = append(turnouts, turnout)
	}
	return attendance.IsUnknown(turnouts), nil
}

// turnout returns the turnout of a session. It looks for a roll call only if fewer than half have come.
func (u unknowns) turnout(s classSession) (attendance.Turnout, error) {
	if sum, ok := u.sums[s]; ok {
		return sum, nil
	}

	sum, err := u.count(s)
	if err != nil {
		return sum, err
	}
	if !sum.IsTaken() {
		_, err := u.all.s.RollCall(s.class, s.day, s.number)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return sum, err
		}
		sum.Called = err == nil
	}
	u.sums[s] = sum
	return sum, nil
}

// count adds up the pupils of a session.
func (u unknowns) count(s classSession) (sum attendance.Turnout, err error) {
	j, err := u.rolls.judged(u.all, u.era, s.class)
	if err != nil {
		return sum, err
	}

	for _, people := range [][]Member{j.members, j.others} {
		for i := range people {
			m := &people[i]
			if m.Session.Day != s.day { // At 02:00, some may be in the night of Monday, and others in Tuesday.
				a, err := u.all.named(m.ID, s.day, s.number)
				if err != nil {
					return sum, err
				}
				m = new(u.all.member(a))
			}
			if slices.Contains(m.classes, s.class) {
				sum.Add(m.turnouts[s.number-1])
			}
		}
	}
	return sum, nil
}

// findUnknown makes the verdict of the session's day have the flag NotTaken.
func (a *Attendee) findUnknown(t *store.Turnouts) error {
	v, err := t.Judge(a.User, a.Facts, a.Session.Day)
	a.since, a.letters = a.Session.Day, []attendance.Letters{v.Letters()}
	return err
}

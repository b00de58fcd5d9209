package register

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// unknowns finds the absences on rolls that are unknown. Its results equal those of [store.Turnouts], but it adds up
// members that Rolls has kept, so that a check-in does not make a page judge a class again.
type unknowns struct {
	rolls  *Rolls
	all    attendees
	era    era
	sums   map[classSession]counted
	signed *store.SignedAbsences // The last night of a month may still run when that is closed.
}

// counted is the turnout of a session, without SchoolNotTaken, and its roll call; zero for none.
type counted struct {
	attendance.Turnout
	call attendance.RollCall
}

type classSession struct {
	class  uint64
	day    attendance.Day
	number uint8
}

func (r *Rolls) unknowns(all attendees) unknowns {
	return unknowns{r, all, eraOf(all.s.ReadTx, all.today), make(map[classSession]counted), all.s.SignedAbsences()}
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
		c, err := u.counted(classSession{class, s.Day, s.Number})
		if err != nil || c.call.Establishes(m.ID) {
			return false, err
		}
		if c.FollowsSchool() {
			if c.SchoolNotTaken, err = u.isSchoolNotTaken(s.Day); err != nil {
				return false, err
			}
		}
		turnouts = append(turnouts, c.Turnout)
	}

	signed, err := u.signed.Letter(m.ID, m.groups, s.Day, s.Number)
	if err != nil || signed != 0 {
		return signed == attendance.Unknown, err
	}
	return attendance.IsUnknown(turnouts), nil
}

func (u unknowns) isSchoolNotTaken(day attendance.Day) (bool, error) {
	classes, err := u.all.s.ClassesDuring(day.Only())
	if err != nil {
		return false, err
	}
	return attendance.IsSchoolNotTaken(classes, func(class uint64, number uint8) (attendance.Turnout, error) {
		c, err := u.counted(classSession{class, day, number})
		return c.Turnout, err
	})
}

// counted returns the turnout of a session. It looks for a roll call only if one could change the result.
func (u unknowns) counted(s classSession) (c counted, err error) {
	if c, ok := u.sums[s]; ok {
		return c, nil
	}

	if c.Turnout, err = u.count(s, c.call); err != nil {
		return c, err
	}
	if !c.IsRecorded() {
		stored, err := u.all.s.RollCall(s.class, s.day, s.number)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return c, err
		}
		c.call, _ = stored.Content.(attendance.RollCall)
		if c.Turnout, err = u.count(s, c.call); err != nil {
			return c, err
		}
	}
	u.sums[s] = c
	return c, nil
}

// count adds up the pupils of a session with a roll call, which is zero for none.
func (u unknowns) count(s classSession, call attendance.RollCall) (sum attendance.Turnout, err error) {
	sum.Called = call.GroupID != 0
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
				sum.AddPupil(m.ID, m.turnouts[s.number-1], call)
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

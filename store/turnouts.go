package store

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Turnouts finds the sessions of classes that are not taken; see [attendance.Turnout]. It is valid as long as its
// transaction, and reads a class and a session at most once, when an absence needs it. In a closed month, it follows
// what was signed; see [SignedAbsences].
//
// It checks no rights. About the classmates of a pupil, it returns only what follows for that pupil.
type Turnouts struct {
	// Sheet is the group whose sheet is being read, or 0. A club may have signed another letter than the pupil's class.
	// The club's letter holds on its own sheet, and that of the class everywhere else.
	Sheet uint64

	tx     *ReadTx
	period attendance.Period
	asOf   attendance.Millis
	signed *SignedAbsences

	registers map[attendance.Period]*Register
	classes   map[during]class
	sessions  map[classSession]attendance.Turnout // see count
	school    map[attendance.Day]bool             // see IsSchoolNotTaken
	entered   map[during]Judged                   // see readDay
	judged    map[uint64]*Judged                  // the last result of Letters
}

// Judged is a user with the letters of each day of a period.
type Judged struct {
	User    attendance.User
	Facts   attendance.Facts
	Letters []attendance.Letters
}

// class has the members and the roll calls of a group during some days.
type class struct {
	members []uint64
	calls   map[classSession]attendance.RollCall
}

// during is a group or a user on some days.
type during struct {
	id   uint64
	days attendance.Period
}

type classSession struct {
	class  uint64
	day    attendance.Day
	number uint8
}

// Turnouts returns the turnouts of a period, with the letters as of a time.
func (r *ReadTx) Turnouts(p attendance.Period, asOf attendance.Millis) *Turnouts {
	return &Turnouts{
		tx: r, period: p, asOf: asOf, signed: r.SignedAbsences(), registers: make(map[attendance.Period]*Register),
		classes: make(map[during]class), sessions: make(map[classSession]attendance.Turnout),
		school: make(map[attendance.Day]bool), entered: make(map[during]Judged),
	}
}

// Judge is [attendance.Judge] with the flag NotTaken. The day may be outside the period.
func (t *Turnouts) Judge(u attendance.User, f attendance.Facts, day attendance.Day) (attendance.Verdict, error) {
	v := attendance.Judge(f, day, t.asOf)
	for i, m := range v.Marks {
		if m.Code != attendance.Absent {
			continue
		}

		unknown, err := t.isUnknown(u, &f, day, uint8(i+1))
		if err != nil {
			return v, err
		}
		if unknown {
			v.Marks[i].Flags |= attendance.NotTaken
		}
	}
	return v, nil
}

// Letters returns some users, whose ids must ascend, with the letters that Judge returns for the period. The facts are
// those of [Register.LettersOnly]. If the users are whole classes, nobody is judged twice.
func (t *Turnouts) Letters(users []uint64) ([]Judged, error) {
	kept, err := t.judgeAll(users)
	if err != nil {
		return nil, err
	}

	all := slices.Clone(kept)
	for i := range all {
		all[i].Letters = slices.Clone(all[i].Letters) // The turnouts need the letters as they were judged.
		if err := t.markUnknown(&all[i]); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Of returns the turnouts of a class on each day of the period, without SchoolNotTaken. Their numbers are complete only
// for a session that is not attended. Those of a department are zero.
func (t *Turnouts) Of(group uint64) ([][attendance.MaxSessions]attendance.Turnout, error) {
	c, err := t.class(group, t.period)
	if err != nil {
		return nil, err
	}
	if _, err := t.judgeAll(c.members); err != nil {
		return nil, err
	}

	all := make([][attendance.MaxSessions]attendance.Turnout, t.period.Len())
	for i := range all {
		for j := range all[i] {
			s := classSession{group, t.period.Since + attendance.Day(i), uint8(j + 1)}
			if all[i][j], err = t.count(s, t.period); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

// IsSchoolNotTaken is [attendance.IsSchoolNotTaken] for a day, which may be outside the period.
func (t *Turnouts) IsSchoolNotTaken(day attendance.Day) (bool, error) {
	if is, ok := t.school[day]; ok {
		return is, nil
	}

	classes, err := t.tx.ClassesDuring(day.Only())
	if err != nil {
		return false, err
	}
	is, err := attendance.IsSchoolNotTaken(classes, func(class uint64, number uint8) (attendance.Turnout, error) {
		return t.count(classSession{class, day, number}, day.Only())
	})
	if err == nil {
		t.school[day] = is
	}
	return is, err
}

// ClassesDuring returns the ids of the groups that are classes on one of some days, ascending.
func (r *ReadTx) ClassesDuring(days attendance.Period) (ids []uint64, err error) {
	groups, errGroups := r.GroupsDuring(days)
	site, err := r.SiteFacts(days.Widen(1))
	for _, g := range groups {
		if len(site.DaysAsClass(g.ID, attendance.Periods{days})) > 0 {
			ids = append(ids, g.ID)
		}
	}
	return ids, cmp.Or(errGroups, err)
}

// judgeAll judges the period for some users, and keeps the result for the turnouts of their classes.
func (t *Turnouts) judgeAll(users []uint64) ([]Judged, error) {
	register, err := t.register(t.period)
	if err != nil {
		return nil, err
	}
	register.Prefetch(users)

	all := make([]Judged, len(users))
	t.judged = make(map[uint64]*Judged, len(users))
	for i, id := range users {
		j := &all[i]
		if j.User, j.Facts, err = register.Read(id); err != nil {
			return nil, err
		}
		j.Letters = make([]attendance.Letters, t.period.Len())
		attendance.JudgeDays(j.Facts, t.period.Since, t.asOf, j.Letters)
		t.judged[id] = j
	}
	return all, nil
}

// markUnknown replaces the absences of a user that are unknown.
func (t *Turnouts) markUnknown(j *Judged) error {
	for i, letters := range j.Letters {
		for session, code := range letters {
			if code != attendance.Absent {
				continue
			}

			unknown, err := t.isUnknown(j.User, &j.Facts, t.period.Since+attendance.Day(i), uint8(session+1))
			if err != nil {
				return err
			}
			if unknown {
				j.Letters[i][session] = attendance.Unknown
			}
		}
	}
	return nil
}

// isUnknown reports whether the absence of a user in a session is unknown. The first that applies decides: an entry
// that establishes the absence, the last revision of a closed month, and the turnouts of the user's classes.
func (t *Turnouts) isUnknown(u attendance.User, f *attendance.Facts, day attendance.Day, number uint8) (bool, error) {
	if f.Turnout(day, number, attendance.Mark{Code: attendance.Absent}).Unknown == 0 {
		return false, nil
	}

	days, classes := t.around(day), f.Classes(day)
	for _, id := range classes {
		c, err := t.class(id, days)
		if err != nil || c.calls[classSession{id, day, number}].Establishes(u.ID) {
			return false, err
		}
	}

	groups := f.MainGroups(day)
	if t.Sheet != 0 {
		groups = slices.Insert(groups, 0, t.Sheet)
	}
	signed, err := t.signed.Letter(u.ID, groups, day, number)
	if err != nil || signed != 0 || u.Role != attendance.Student {
		return signed == attendance.Unknown, err
	}

	var turnouts []attendance.Turnout
	for _, id := range classes {
		turnout, err := t.count(classSession{id, day, number}, days)
		if err == nil && turnout.FollowsSchool() {
			turnout.SchoolNotTaken, err = t.IsSchoolNotTaken(day)
		}
		if err != nil {
			return false, err
		}
		turnouts = append(turnouts, turnout)
	}
	return attendance.IsUnknown(turnouts), nil
}

// count returns the turnout of a session, without SchoolNotTaken. It stops once the session is recorded whatever the
// other members did, so the numbers are complete only for a session that is not. It reads the class for some days
// that include the session.
func (t *Turnouts) count(s classSession, days attendance.Period) (attendance.Turnout, error) {
	if sum, ok := t.sessions[s]; ok {
		return sum, nil
	}

	c, err := t.class(s.class, days)
	if err != nil {
		return attendance.Turnout{}, err
	}

	call, isCalled := c.calls[s]
	sum := attendance.Turnout{Called: isCalled}
	for i, id := range c.members {
		worst := sum
		worst.Missing += len(c.members) - i
		if worst.IsRecorded() {
			break
		}

		one, err := t.turnoutOf(id, s)
		if err != nil {
			return sum, err
		}
		sum.AddPupil(id, one, call)
	}
	t.sessions[s] = sum
	return sum, nil
}

// turnoutOf returns what a user adds to the turnout of a session.
func (t *Turnouts) turnoutOf(user uint64, s classSession) (none attendance.Turnout, err error) {
	j := t.judged[user]
	if j == nil || !t.period.Has(s.day) {
		if j, err = t.readDay(user, s.day); err != nil {
			return none, err
		}
	}
	if j.User.Role != attendance.Student || !j.Facts.InClass(s.day, s.class) {
		return none, nil
	}

	if j.Letters != nil {
		code := j.Letters[s.day-t.period.Since][s.number-1]
		if code < attendance.Sick || code > attendance.OnDuty { // These three do not show whether the pupil had come.
			return j.Facts.Turnout(s.day, s.number, attendance.Mark{Code: code}), nil
		}
	}
	marks := attendance.Judge(j.Facts, s.day, t.asOf).Marks
	if int(s.number) > len(marks) {
		return none, nil
	}
	return j.Facts.Turnout(s.day, s.number, marks[s.number-1]), nil
}

// readDay returns a user with the facts of one day, and without letters. It reads what was entered once for the period,
// because the same classmates decide the absences of all its days.
func (t *Turnouts) readDay(user uint64, day attendance.Day) (*Judged, error) {
	key := during{user, t.around(day)}
	register, err := t.register(key.days)
	if err != nil {
		return nil, err
	}

	j, isKept := t.entered[key]
	if !isKept {
		if j.User, err = t.tx.User(user); err != nil {
			return nil, err
		}
		if j.Facts, err = register.entered(j.User); err != nil {
			return nil, err
		}
		t.entered[key] = j
	}

	j.Facts, err = register.withCheckIns(user, j.Facts, day.Only())
	return &j, err
}

// around returns the period if it has a day, or else that day.
func (t *Turnouts) around(day attendance.Day) attendance.Period {
	if t.period.Has(day) {
		return t.period
	}
	return day.Only()
}

func (t *Turnouts) register(days attendance.Period) (*Register, error) {
	if g := t.registers[days]; g != nil {
		return g, nil
	}

	g, err := t.tx.Register(days)
	if err != nil {
		return nil, err
	}
	g.LettersOnly = true
	t.registers[days] = g
	return g, nil
}

func (t *Turnouts) class(id uint64, days attendance.Period) (c class, err error) {
	if c, ok := t.classes[during{id, days}]; ok {
		return c, nil
	}

	if c.members, err = t.tx.MembersDuring(id, days); err != nil {
		return c, err
	}
	calls, err := t.tx.RollCalls(id, days)
	if err != nil {
		return c, err
	}

	c.calls = make(map[classSession]attendance.RollCall, len(calls))
	for _, f := range calls {
		call, _ := f.Content.(attendance.RollCall)
		c.calls[classSession{id, call.Day, call.Session}] = call
	}
	t.classes[during{id, days}] = c
	return c, nil
}

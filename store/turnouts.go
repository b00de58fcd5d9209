package store

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Turnouts determines whether a missing person is Absent or Unknown; see [attendance.Absence]. A missing check-in
// proves an absence only if the school's check-in devices ("the gate") were working. The evidence for that is the
// group's turnout: how many of its members checked in. For example, if none of a class's 30 pupils checked in during a
// power cut, they are Unknown instead of Absent. In a closed month, the signed report decides.
//
// An attendance code, also called a letter, is a result such as Present or Absent. Each session of a day, such as the
// morning, has its own code.
//
// A Turnouts computes a group's turnout on demand, at most once per day, and is valid as long as its transaction. It
// checks no permissions. A pupil's result reveals nothing about classmates beyond their effect on that pupil's code.
type Turnouts struct {
	// Sheet is the group whose report is being read, or 0. A club and a class may have signed different codes for the
	// same pupil. The club's code applies in the club's report, and the class's code everywhere else.
	Sheet uint64

	// Unsigned contains, by user, the days on which the code of a signed report does not apply. The next revision uses
	// it to drop an absence whose evidence was undone.
	Unsigned map[uint64]attendance.DaySet

	// OmitsEvidence makes Codes return UserCodes.Facts without check-ins and observations, which take most of its memory.
	OmitsEvidence bool

	// Kept optionally returns a group's turnouts from the caller's cache. It may be nil.
	Kept func(group uint64, day attendance.Day) (_ attendance.Turnouts, ok bool, _ error)

	tx     *ReadTx
	period attendance.DayRange
	asOf   attendance.Millis

	registers map[attendance.DayRange]*Register    // loaders of people's data, by range
	members   map[during][]uint64                  // by group
	entered   map[during]attendance.EvalInput      // schedules by user; see ownTurnouts
	evaluated map[uint64]evaluatedUser             // the users of the last call of Codes
	counted   map[during]attendance.Turnouts       // results of Of
	inAny     map[attendance.Day]bool              // results of workedInAnyClass
	closings  map[during]attendance.Closing        // last signed report, by group and month; zero for an open month
	outages   map[attendance.Day][]attendance.Fact // see isInOutage
	equipped  map[uint64]attendance.Millis         // results of equippedSince
	waiting   map[uint64][]attendance.Tap          // by user; see IsWaitingFor; nil until they are read
}

// UserCodes contains a user, the user's attendance code for each day of a range, and the data they were computed from.
type UserCodes struct {
	User  attendance.User
	Facts attendance.EvalInput
	Codes []attendance.DayCodes
}

// evaluatedUser contains what the turnouts need about a user whose attendance codes were computed for the whole period.
type evaluatedUser struct {
	facts *attendance.EvalInput
	own   []attendance.OwnTurnouts
}

// during is a cache key: the id of a group or a user, and a range of days.
type during struct {
	id   uint64
	days attendance.DayRange
}

// Turnouts returns a Turnouts that computes attendance codes for the days in p, as of asOf.
func (r *ReadTx) Turnouts(p attendance.DayRange, asOf attendance.Millis) *Turnouts {
	return &Turnouts{
		tx: r, period: p, asOf: asOf, registers: make(map[attendance.DayRange]*Register),
		members: make(map[during][]uint64), entered: make(map[during]attendance.EvalInput),
		counted: make(map[during]attendance.Turnouts), inAny: make(map[attendance.Day]bool),
		closings: make(map[during]attendance.Closing), outages: make(map[attendance.Day][]attendance.Fact),
		equipped: make(map[uint64]attendance.Millis),
	}
}

// Evaluate computes a person's attendance on a day like [attendance.Evaluate], and replaces Absent by Unknown where
// [Turnouts.IsUnknown] says so. The day may be outside t's range.
func (t *Turnouts) Evaluate(
	u attendance.User, f attendance.EvalInput, day attendance.Day,
) (attendance.DayResult, error) {
	v := attendance.Evaluate(f, day, t.asOf)
	for i, m := range v.Marks {
		if m.Code != attendance.Absent {
			continue
		}

		unknown, err := t.IsUnknown(u.ID, f.Absence(day, uint8(i+1)))
		if err != nil {
			return v, err
		}
		if unknown {
			v.Marks[i].Code = attendance.Unknown
		}
	}
	return v, nil
}

// Codes computes the users' attendance codes for each day in t's range, as [Turnouts.Evaluate] does. The ids must be
// ascending. The data is read with [Register.CodesOnly]. If users consists of whole classes, each user is evaluated
// only once.
func (t *Turnouts) Codes(users []uint64) ([]UserCodes, error) {
	register, err := t.register(t.period)
	if err != nil {
		return nil, err
	}

	all := make([]UserCodes, len(users))
	t.evaluated = make(map[uint64]evaluatedUser, len(users))
	var absences []absentCode
	for i, id := range users {
		if i%usersPerPrefetch == 0 {
			register.Prefetch(users[i:min(i+usersPerPrefetch, len(users))])
		}
		j := &all[i]
		if j.User, j.Facts, err = register.Read(id); err != nil {
			return nil, err
		}
		codes, own := attendance.EvaluateDays(j.Facts, t.period, t.asOf)
		j.Codes, t.evaluated[id] = codes, evaluatedUser{&j.Facts, own}
		absences = t.appendAbsences(absences, j)
		if t.OmitsEvidence {
			register.recycle(&j.Facts)
		}
	}

	// An absence depends on the turnout of the class, so all users had to be evaluated first.
	for _, x := range absences {
		unknown, err := t.IsUnknown(x.user, x.Absence)
		if err != nil {
			return nil, err
		}
		if unknown {
			*x.code = attendance.Unknown
		}
	}
	return all, nil
}

// usersPerPrefetch bounds the memory for the index rows that Codes reads in advance. It exceeds a usual class.
const usersPerPrefetch = 64

// absentCode is a code Absent in UserCodes.Codes, with its evidence.
type absentCode struct {
	attendance.Absence
	user uint64
	code *attendance.Code
}

// appendAbsences appends each session in which a user is Absent.
func (t *Turnouts) appendAbsences(all []absentCode, j *UserCodes) []absentCode {
	for i, codes := range j.Codes {
		for session, code := range codes {
			if code == attendance.Absent {
				a := j.Facts.Absence(t.period.Since+attendance.Day(i), uint8(session+1))
				all = append(all, absentCode{a, j.User.ID, &j.Codes[i][session]})
			}
		}
	}
	return all
}

// IsUnknown reports whether a user's absence is reported as Unknown instead of Absent. The first matching rule applies:
//
//   - A correction that states the absence makes it Absent.
//   - In a closed month, the code in the last revision applies.
//   - A teacher's statement of the absence makes it Absent, or Unknown if a restore may have lost what followed.
//   - A trace of the user, such as a lone check-out, makes it Unknown.
//   - A restore that may have lost the arrival makes it Unknown. For example, after a backup from 06:45 is restored at
//     09:00, a missing check-in proves nothing about that morning.
//   - It is Absent only if the gate worked, the user was able to check in, and none of the user's check-ins awaits a
//     review.
func (t *Turnouts) IsUnknown(user uint64, a attendance.Absence) (bool, error) {
	if a.IsCorrected {
		return false, nil
	}

	signed, err := t.signedCode(user, a)
	if err != nil {
		return false, err
	}
	if signed != 0 {
		return signed == attendance.Unknown, nil
	}
	if a.IsStated {
		return a.DoubtedAt != 0, nil
	}
	if a.HasTrace {
		return true, nil
	}

	lost, err := t.tx.LostIntervals()
	if err != nil {
		return false, err
	}
	if lost.Overlap(a.Session.Arrivals(t.tx.params.Zone)) {
		return true, nil
	}

	worked, err := t.GateWorked(a)
	if err != nil {
		return false, err
	}
	if !worked {
		return true, nil
	}

	isUnable, err := t.couldNotCheckIn(user, a)
	if err != nil || isUnable {
		return isUnable, err
	}
	wasLockedOut, err := t.tx.wasLockedOut(user, a)
	if err != nil || wasLockedOut {
		return wasLockedOut, err
	}
	return t.IsWaitingFor(user, a.Session)
}

// GateWorked reports whether the gates worked for the session of an absence: none had an [attendance.Outage], and
// enough people checked in; see [attendance.Turnout.GateWorked].
func (t *Turnouts) GateWorked(a attendance.Absence) (bool, error) {
	isInOutage, err := t.isInOutage(a)
	if err != nil || isInOutage {
		return false, err
	}

	for _, group := range a.Groups {
		all, err := t.Of(group, a.Session.Day)
		if err != nil {
			return false, err
		}
		if all.Of(a.Session).GateWorked() {
			return true, nil
		}
	}
	if a.InClass {
		return false, nil
	}
	// A person in no class, such as a teacher, may have too few colleagues to tell. The pupils' check-ins then decide.
	return t.workedInAnyClass(a.Session.Day)
}

// workedInAnyClass reports whether enough pupils of any class checked in for a session of the day. On a normal day, it
// needs to count only the first class.
func (t *Turnouts) workedInAnyClass(day attendance.Day) (bool, error) {
	if worked, ok := t.inAny[day]; ok {
		return worked, nil
	}

	classes, err := t.tx.ClassesDuring(day.Only())
	if err != nil {
		return false, err
	}
	for _, class := range classes {
		all, err := t.Of(class, day)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(all, attendance.Turnout.GateWorked) {
			t.inAny[day] = true
			return true, nil
		}
	}
	t.inAny[day] = false
	return false, nil
}

// IsWaitingFor reports whether one of a user's check-ins for a session awaits a review. It considers check-ins from
// midnight, or from the session's opening if that is earlier, until the session's end. It ignores claims (check-ins
// from offline phones), which are part of the user's [attendance.EvalInput].
func (t *Turnouts) IsWaitingFor(user uint64, s attendance.DatedSession) (bool, error) {
	if t.waiting == nil {
		waiting, err := t.tx.waitingCheckIns(0)
		if err != nil {
			return false, err
		}
		t.waiting = waiting
	}

	zone := t.tx.params.Zone
	from, until := zone.At(s.Day, min(0, s.Start+s.Opens)), zone.At(s.Day, s.End)
	isFor := func(tap attendance.Tap) bool { return from <= tap.At && tap.At <= until }
	return slices.ContainsFunc(t.waiting[user], isFor), nil
}

// ClassesDuring returns the ids of the groups that are classes on any of the days, ascending.
func (r *ReadTx) ClassesDuring(days attendance.DayRange) (ids []uint64, _ error) {
	groups, err := r.GroupsDuring(days)
	if err != nil {
		return nil, err
	}
	site, err := r.SiteFacts(days.Widen(1))
	if err != nil {
		return nil, err
	}

	for _, g := range groups {
		if len(site.DaysAsClass(g.ID, attendance.DaySet{days})) > 0 {
			ids = append(ids, g.ID)
		}
	}
	return ids, nil
}

// Of returns a group's turnouts on a day, which may be outside t's range.
func (t *Turnouts) Of(group uint64, day attendance.Day) (attendance.Turnouts, error) {
	key := during{group, day.Only()}
	if all, ok := t.counted[key]; ok {
		return all, nil
	}

	all, err := t.count(group, day)
	if err != nil {
		return nil, err
	}
	t.counted[key] = all
	return all, nil
}

// count returns a group's turnouts on a day from t.Kept, or else sums the contributions of the group's members.
func (t *Turnouts) count(group uint64, day attendance.Day) (all attendance.Turnouts, err error) {
	if t.Kept != nil {
		if kept, ok, err := t.Kept(group, day); ok || err != nil {
			return kept, err
		}
	}

	members, err := t.membersDuring(group, t.around(day))
	if err != nil {
		return nil, err
	}
	for _, user := range members {
		own, err := t.ownTurnouts(user, group, day)
		if err != nil {
			return nil, err
		}
		all.Add(own)
	}
	return all, nil
}

// membersDuring is a cached [ReadTx.MembersDuring].
func (t *Turnouts) membersDuring(group uint64, days attendance.DayRange) (_ []uint64, err error) {
	key := during{group, days}
	if t.members[key] == nil {
		t.members[key], err = t.tx.MembersDuring(group, days)
	}
	return t.members[key], err
}

// ownTurnouts returns a user's contribution to a group's turnouts on a day. It caches the user's schedule for t's whole
// range, because the same classmates are counted for each of its days.
func (t *Turnouts) ownTurnouts(user, group uint64, day attendance.Day) (none attendance.OwnTurnouts, _ error) {
	if j, ok := t.evaluated[user]; ok && t.period.Has(day) {
		if !j.facts.InAny(day, group) {
			return none, nil
		}
		return j.own[day-t.period.Since], nil
	}

	key := during{user, t.around(day)}
	register, err := t.register(key.days)
	if err != nil {
		return none, err
	}
	f, isKept := t.entered[key]
	if !isKept {
		if f, err = register.Schedule(user); err != nil {
			return none, err
		}
		f.Entered = slices.DeleteFunc(f.Entered, attendance.Fact.IsAboutCodes) // Drop leave notes and corrections.
		t.entered[key] = f
	}
	if !f.InAny(day, group) {
		return none, nil
	}

	from, until := f.Zone.Bounds(f.Reach(day.Only()))
	if f.Records, err = register.sightings(user, from, until); err != nil {
		return none, err
	}
	return f.OwnTurnouts(day), nil
}

// around returns t's range if that includes day, and otherwise just that day.
func (t *Turnouts) around(day attendance.Day) attendance.DayRange {
	if t.period.Has(day) {
		return t.period
	}
	return day.Only()
}

// register returns the Register that loads people's data for a range of days. It creates one Register per range.
func (t *Turnouts) register(days attendance.DayRange) (*Register, error) {
	if g := t.registers[days]; g != nil {
		return g, nil
	}

	g, err := t.tx.Register(days)
	if err != nil {
		return nil, err
	}
	g.CodesOnly = true
	t.registers[days] = g
	return g, nil
}

package attendance

import "slices"

// A missing check-in does not prove an absence: the card reader may have been broken. This file collects the evidence
// with which a caller decides between [Absent] and [Unknown]. There are three kinds:
//
//   - A statement comes from staff, and says that the person was absent. It is a correction, a teacher's answer
//     "absent" (a miss), or a roll call of the person's whole group.
//   - A trace comes from the person, and suggests that the person was at school after all. An example is a check-out
//     without an arrival.
//   - The turnout is the share of the person's group that checked in. It shows whether the gate worked.
//
// An evaluator, j, computes one person's attendance for one day. "Session i" is j.near[i], and its field fix contains
// the corrections that staff have entered. A step is an arrival or a departure, and an observation is a teacher's
// stored answer.

// Absence contains the evidence about a session for which [Evaluate] returned Absent. It determines whether the person
// is reported as [Absent] or as [Unknown].
//
// A statement takes precedence over a trace: if IsStated is set, the person is Absent, except as described at
// DoubtedAt. Without a statement, the person is Absent only if the gate worked (see [Turnout.GateWorked] and [Outage]),
// she was able to check in, there is no trace, and the session overlaps none of the [LostIntervals], in which check-ins
// may have been lost. For example, if the card reader is broken and no roll call is taken, the whole class is Unknown.
// In a closed month, the code in the closing applies instead, unless IsCorrected is set.
type Absence struct {
	Session   DatedSession
	Groups    []uint64 // the groups whose turnout counts; see [EvalInput.MainGroups]
	AllGroups []uint64 // also the departments that set the person's hours
	InClass   bool     // Groups are classes; otherwise, the turnout of any class also counts

	IsCorrected bool // a correction sets Absent, or discards the arrival
	IsStated    bool // there is a statement: a correction, a miss, or a roll call of the person's whole group
	IsConfirmed bool // corrected, or missed at AbsentFrom or later; delayed check-ins cannot disprove it
	IsUnlisted  bool // not confirmed, and last stated by a roll call of 0.8.0 or earlier that omits the person
	HasTrace    bool // the person used the gate (see hasTrace), or is a teacher and saved a form (see hasSaved)

	// DoubtedAt is the time at which a backup was restored, if that lost a part of the session's data, and all
	// observations of the absence are older. Otherwise it is 0. A pupil who was marked absent at 07:20 may have come at
	// 08:00, or been reported sick. If a restore at 10:00 has lost those hours, the pupil is Unknown until staff record
	// the absence again.
	DoubtedAt Millis
}

// Absence returns the evidence about the person's absence from a session. The session must exist for that person.
func (f *EvalInput) Absence(day Day, number uint8) Absence {
	a := Absence{Groups: f.MainGroups(day), InClass: f.hasClass(day)}
	a.AllGroups = slices.DeleteFunc(f.GroupsOn(day), func(group uint64) bool { return f.IsClub(day, group) })
	var near [maxNear]session
	j := newEvaluator(f, day, 0, near[:0])
	i := j.first + int(number) - 1
	a.Session = j.dated(i)

	leave := f.Leave(a.Session)
	a.IsCorrected = j.near[i].fix.statesAbsence()
	a.IsConfirmed = a.IsCorrected
	for _, o := range j.observed(i) {
		isMiss := j.isMiss(o, &leave)
		// Two kinds of observation state an absence. The first is a miss. The second has Saw == 0: a roll call of the
		// whole group was taken, and does not list the person as missing; see [RollCall.Observation]. All others are
		// skipped, such as "present", or "absent" during leave.
		if !isMiss && o.Saw != 0 {
			continue
		}
		// The first statement sets DoubtedAt, and any statement that is not in doubt clears it.
		if !a.IsStated || o.DoubtedAt == 0 {
			a.DoubtedAt = o.DoubtedAt
		}
		a.IsStated, a.IsUnlisted = true, !isMiss
		if isMiss {
			// With AbsentFrom at 08:00, a miss at 08:05 confirms the absence. A miss at 07:20 does not, because the
			// person may have checked in at 07:30 on a device that is still offline.
			a.IsConfirmed = a.IsConfirmed || j.minute(o.At) >= leave.AbsentFrom()
		}
	}
	if a.IsConfirmed {
		a.IsStated, a.IsUnlisted = true, false
	}

	var buffer [usualSteps]step
	steps := j.sequence(j.withClaims(), buffer[:0])
	a.HasTrace = j.hasTrace(i, steps) || j.hasSaved(i, steps)
	return a
}

// statesAbsence reports whether the corrections explain an absence: they set the code Absent, or discard an arrival.
func (s Corrections) statesAbsence() bool {
	return s.Code == Absent || s.in.Set || slices.ContainsFunc(s.Discards, func(d Discard) bool { return d.Kind == In })
}

// hasTrace reports whether a person without an arrival for session i has left another trace at the gate, and so may
// have been at school. Take sessions from 07:00 to 12:00 and from 13:00 to 16:00:
//
//   - A check-out at 06:52 or 12:05 is a trace for the morning.
//   - An arrival at 06:55 is a trace for the afternoon, unless a check-out at 12:05 ends that stay.
//   - A second check-out at 12:50 is a trace for the afternoon: the person may have returned and pressed the wrong
//     button.
//   - An arrival at 12:50, and any step after it, is not a trace for the morning.
//   - An offline arrival at 06:55 that still awaits a review (a [Claim]) is a trace for the morning.
func (j *evaluator) hasTrace(i int, steps []step) bool {
	s := &j.near[i]
	// Find the last step that could concern session i, and the step before it. The search ends when the session closes,
	// or at an arrival after its end.
	var before, last step
	for _, x := range steps {
		if x.minute > s.closes() || (x.Kind == In && x.minute > s.ends()) {
			break
		}
		// Ignore a step that counts only for the previous day, or for no session.
		if x.of.last() >= j.first {
			before, last = last, x
		}
	}

	// For the first session of the day (i == j.first), any step is a trace. For the afternoon, the last step must be an
	// arrival, or suggest that the person came back (isBack). That is a step after 13:10, when the afternoon's
	// tolerance ends, or a step that follows a check-out, from 11:30 on, when the afternoon opens.
	isBack := last.minute > s.starts()+s.Tolerance || (before.Kind == Out && last.minute >= s.opens())
	return last.At != 0 && (i == j.first || last.Kind == In || isBack)
}

// Turnout counts how many of a group's members checked in for a session. AbsentFrom is the time from which a member who
// has not come is absent, such as 08:00. Members with a different AbsentFrom are counted separately.
//
// It uses only the check-ins as they were recorded, and members on leave count as not checked in. A note, an
// observation, a correction or an arrival after AbsentFrom therefore never changes a classmate's attendance code.
type Turnout struct {
	Session    uint8 // counted from 1; 0 in the zero value
	AbsentFrom Minute
	Members    int32
	CheckedIn  int32 // members who arrived by AbsentFrom
}

// GateWorked reports whether enough members checked in for a missing check-in to imply an absence. At least one member
// must have checked in, and at most a quarter, rounded up, may be missing. A class of 30 needs 22 check-ins.
func (t Turnout) GateWorked() bool {
	return t.CheckedIn > 0 && !ExceedsQuarter(int(t.Members-t.CheckedIn), int(t.Members))
}

// ExceedsQuarter reports whether a part is more than a quarter of all, rounded up.
func ExceedsQuarter(part, all int) bool { return part > (all+3)/4 }

// OwnTurnouts is one person's contribution to the turnouts of a day, by session.
type OwnTurnouts [MaxSessions]Turnout

// OwnTurnouts returns what the person adds to the turnouts of a day.
func (f *EvalInput) OwnTurnouts(day Day) OwnTurnouts {
	if !f.IsMember(day) {
		return OwnTurnouts{}
	}
	var near [maxNear]session
	j := newEvaluator(f, day, 0, near[:0])
	// A turnout ignores corrections and claims; see [Turnout].
	for i := range j.near {
		j.near[i].fix = Corrections{}
	}

	var records [usualSteps]Sighting
	var buffer [usualSteps]step
	seen, _ := j.withinReach(records[:0])
	return j.turnouts(j.sequence(seen, buffer[:0]))
}

// turnouts is like [EvalInput.OwnTurnouts], for a caller that already has the steps. They must include neither claims
// nor corrections.
func (j *evaluator) turnouts(steps []step) (own OwnTurnouts) {
	for i, h := range j.today {
		own[i] = Turnout{Session: uint8(i + 1), AbsentFrom: h.AbsentFrom, Members: 1}
		first := slices.IndexFunc(steps, func(x step) bool { return j.arrives(x, j.first+i) })
		if first < 0 {
			continue
		}
		// With AbsentFrom at 08:00, an arrival counts up to exactly 08:00:00.
		if x := steps[first]; x.minute < h.AbsentFrom || x.At == j.Zone.At(j.day, h.AbsentFrom) {
			own[i].CheckedIn = 1
		}
	}
	return own
}

// Turnouts contains the turnouts of one group on one day.
type Turnouts []Turnout

// Add counts a member.
func (all *Turnouts) Add(own OwnTurnouts) {
	for _, one := range own {
		if one.Members == 0 {
			continue
		}
		i := all.index(one.Session, one.AbsentFrom)
		if i < 0 {
			*all = append(*all, one)
			continue
		}
		(*all)[i].Members += one.Members
		(*all)[i].CheckedIn += one.CheckedIn
	}
}

// Of returns the turnout of a session, or zero.
func (all Turnouts) Of(s DatedSession) Turnout {
	if i := all.index(s.Number, s.AbsentFrom); i >= 0 {
		return all[i]
	}
	return Turnout{}
}

func (all Turnouts) index(session uint8, absentFrom Minute) int {
	return slices.IndexFunc(all, func(t Turnout) bool { return t.Session == session && t.AbsentFrom == absentFrom })
}

// Classes returns the groups of the person on a day that are classes on that day, ascending.
func (f *EvalInput) Classes(day Day) []uint64 {
	return slices.DeleteFunc(f.GroupsOn(day), func(g uint64) bool { return f.isDepartment(day, g) })
}

// MainGroups returns the classes of the person on a day, or all groups of a person without a class, ascending.
func (f *EvalInput) MainGroups(day Day) []uint64 {
	if classes := f.Classes(day); len(classes) > 0 {
		return classes
	}
	return f.GroupsOn(day)
}

// InClass reports whether, on the given day, the group is a class and the person is a member of it.
func (f *EvalInput) InClass(day Day, group uint64) bool {
	return f.InAny(day, group) && !f.isDepartment(day, group)
}

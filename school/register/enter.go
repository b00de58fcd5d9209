package register

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file converts a teacher's answer for one member, a row of the roll call's form, into the records that are
// stored. An observation states that the member was present or late (a tick), or missing (a miss). A note is leave,
// such as a sick note. A correction sets the attendance code by hand.
//
// In a Row, own contains this roll call's earlier observations of the member, and look is the time to which the answers
// refer. The answer Away means "not in the room", and Never means "did not come, despite any check-in".

// enter adds to roll the smallest change that gives the member the attendance code of an answer. It tries an
// observation first, then withdrawing a mistaken note, then a new note, and only then a correction. A correction comes
// last because it overrides later evidence: without one, a pupil who is marked absent still becomes late by checking in
// at 07:30, or sick through a note on the next day.
func (s Row) enter(roll *attendance.PutRoll, answer Answer, c Change) {
	if answer == Never {
		answer = Absent
	}
	// First an observation.
	want, hasCode := attendance.ParseCode(string(answer))
	s.observe(roll, answer, c)

	// letter collects the note or correction for the member, and is empty so far.
	code := attendance.RollCode{UserID: s.ID}
	if !hasCode || s.gets(want, *roll, code) {
		return
	}

	// Then withdraw the mistaken notes.
	for _, f := range s.Notes {
		if s.isMistake(f, want, roll.Call) {
			roll.Withdrawn = append(roll.Withdrawn, f.ID)
		}
	}
	if s.gets(want, *roll, code) {
		return
	}

	// Then revert an earlier correction, add a note, and as the last resort replace both with a new correction.
	code.Clears = s.HasCorrectedCode
	if answer.isLeave() && !s.gets(want, *roll, code) {
		code.Note = want
	}
	if !s.gets(want, *roll, code) {
		code = attendance.RollCode{UserID: s.ID, Corrected: want}
	}
	code = s.withoutOutdated(code)
	if code != (attendance.RollCode{UserID: s.ID}) {
		roll.Codes = append(roll.Codes, code)
	}
}

// observe adds the observation of an answer. Leave for a member whom the form showed as present needs none, because it
// overrides the present mark. Withdrawing that leave then makes the member present again.
func (s Row) observe(roll *attendance.PutRoll, answer Answer, c Change) {
	if answer.isThere() {
		saw, _ := attendance.ParseCode(string(answer))
		s.tick(roll, saw, c)
		return
	}
	if answer.isLeave() && c.Was.isThere() && !s.wasBlank && !s.IsDisputed {
		return
	}
	s.miss(roll, answer == Away, c)
}

// newObservation returns the observation with which a change marks the member.
func (s Row) newObservation(group uint64, saw attendance.Code, c Change) attendance.Observation {
	o := s.look.Observation(s.ID, group, saw)
	o.Yields = c.yielding()
	if s.wasBlank {
		o.Yields |= attendance.Blind
	}
	return o
}

// tick marks the member present or late, replacing this roll call's earlier observations. If it replaces a present or
// late mark, it keeps that mark's time. It stores nothing for a member who is known to be inside. An absent mark from
// before the member arrived was correct, and stays.
func (s Row) tick(roll *attendance.PutRoll, saw attendance.Code, c Change) {
	x, tick := &roll.Observations, s.newObservation(roll.Call.GroupID, saw, c)
	// The answer Late is also stored after a late check-in, so that the row shows it again.
	mustStore := s.Expected != attendance.ExpectInside || (saw == attendance.Late && s.IsLate())
	for _, o := range slices.Backward(s.own) {
		if o.IsTick() {
			// Store an individual answer even if "all are present" has already marked the member. Otherwise an absent
			// mark that arrives late would replace that weaker mark.
			mustStore = o.Saw != saw || (c.isFirstAnswer() && tick.Yields.Rule() < o.Yields.Rule())
		}
		if o.IsTick() && o.Saw != saw {
			tick.At, tick.Afterwards = o.At, o.Afterwards
		}
		isOtherTick := o.IsTick() && o.Saw != saw
		// A miss is wrong if the member had no arrival, if it is disputed, or if it shows the member as at school but
		// not in class.
		isWrongMiss := !o.IsTick() && (!s.Arrived() || s.IsDisputed || o.At == s.NotInClassAt || isAwayAfterwards(o))
		if isOtherTick || isWrongMiss {
			x.Deleted = append(x.Deleted, o.ID)
		}
	}
	if mustStore {
		x.Added = append(x.Added, tick)
	}
}

// miss marks the member absent, unless the roll call already has an equal observation. With keepsTick, for the answer
// Away, it keeps the roll call's present or late mark, which was correct at its time.
func (s Row) miss(roll *attendance.PutRoll, keepsTick bool, c Change) {
	x, miss := &roll.Observations, s.newObservation(roll.Call.GroupID, attendance.Absent, c)
	// Store a miss if there is none yet, if the member was marked present, if a new miss adds evidence, or if the row
	// was blank on the form. The loop cancels that if a miss with the same time exists.
	mustStore := !s.hasOwn(attendance.Absent) || s.Answer.isThere() || s.lacksMiss() || c.isFirstAnswer()
	for _, o := range s.own {
		if o.IsTick() && !keepsTick {
			x.Deleted = append(x.Deleted, o.ID)
		}
		mustStore = mustStore && (o.IsTick() || o.At != s.look.At)
	}
	// An absence from before a restore is in doubt until it is stated again.
	if mustStore || s.resolvesDoubt() {
		x.Added = append(x.Added, miss)
	}
}

// isAwayAfterwards reports whether o is the answer Away from after the session's end. It sets no flag, because its time
// is unknown, but the form shows it again.
func isAwayAfterwards(o attendance.Observed) bool {
	return o.Afterwards && !o.IsTick() && o.Yields == attendance.YieldsToAll
}

// lacksMiss reports whether the roll call must store an absent mark for a member who is not marked present. Saving a
// roll call again stores a new absent mark only if that states or confirms an absence: after leave until 10:00, a mark
// at 07:19 is void, and a mark at 11:00 counts.
func (s Row) lacksMiss() bool {
	if len(s.own) == 0 || s.resolvesDoubt() {
		return true
	}
	f := &s.person.Facts
	return s.Missing() && !s.onLeave && (!f.Absence(s.Session.Day, s.Session.Number).IsStated || f.Confirms(s.look))
}

// isMistake reports whether f is a sick or excused note that should be withdrawn, because a roll call or a button
// entered it for this session and its code differs from want. Any other note contains more information than the roll
// call, and stays. A note for the whole day also stays once the second session has begun, because it may be right for
// that session.
func (s Row) isMistake(f attendance.Fact, want attendance.Code, call attendance.RollCall) bool {
	n, _ := f.Content.(attendance.Note)
	sessions := s.person.Facts.Sessions(call.Day)
	if n.Session == 0 && len(sessions) > 1 && s.person.now >= s.person.Facts.Zone.At(call.Day, sessions[1].Start) {
		return false
	}
	// The note was not entered for several people at once, and equals the note that this roll call would create.
	isPlain := n.Batch == 0 && n.Entered() == call.Note(s.ID, n.Code)
	return isPlain && n.Code != want && (n.Code == attendance.Sick || n.Code == attendance.Excused)
}

// gets reports whether the member would have the attendance code want after the roll call is stored with the facts of
// l. Late also counts as Present, unless a correction has set it.
func (s Row) gets(want attendance.Code, roll attendance.PutRoll, l attendance.RollCode) bool {
	if s.overrulesMissingEvidence(want) {
		return false
	}

	// Apply the command to a copy of the member's data, and compute the code from that.
	f := s.person.Facts
	f.Observations = roll.Observations.Apply(s.ID, f.Observations)
	f.Entered = slices.DeleteFunc(slices.Clone(f.Entered), func(x attendance.Fact) bool {
		return x.Kind() == attendance.NoteFact && slices.Contains(roll.Withdrawn, x.ID)
	})
	for i, content := range roll.Facts(l, roll.Seq) {
		f.Entered = append(f.Entered, attendance.Fact{Seq: roll.Seq + uint64(i) + 1, Content: content})
	}

	day, number := s.Session.Day, s.Session.Number
	switch got := attendance.Evaluate(f, day, s.person.now).Marks[number-1].Code; got {
	case attendance.NotYet, attendance.NoSchool: // A pupil who is only in clubs has NoSchool.
		return want == attendance.Absent
	case attendance.Late:
		return want == got || (want == attendance.Present && f.Corrections(day, number).Code == 0)
	default:
		return want == got
	}
}

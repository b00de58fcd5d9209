package register

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file converts a teacher's answers into one PutRoll command. A stored roll call lists its members as Missing or
// Present. The command also contains the observations, notes and corrections that give each member the intended
// attendance code; see enter.go.
//
// An observation is a teacher's statement that a member was present (a tick) or missing (a miss). A note is stored
// leave, and a correction is a code that staff have set by hand. The answer Unknown means no answer, and Away means
// "not in the room". A time correction may later move a roll call that a wrong clock has dated, but moves only the
// members whom the teacher has really answered for, or "mentioned".

// Derive returns the command that stores the answers, given the state that s reads.
func (t Answers) Derive(s *access.Scope) (attendance.PutRoll, error) {
	// Read the roll call as it is, and check that the answers can be stored.
	isFormerStandIn, err := t.admitStandIn(s)
	if err != nil {
		return attendance.PutRoll{}, err
	}
	r, err := t.Read(s)
	if errors.Is(err, store.ErrNotFound) {
		err = access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.UnknownGroup})
	}
	if err := cmp.Or(err, obstacleProblems[r.Obstacle], t.checkMembers(r)); err != nil {
		return attendance.PutRoll{}, err
	}

	roll := attendance.PutRoll{Seq: s.Meta().Seq, Reason: cmp.Or(t.Reason, "roll call")}
	roll.Call = attendance.RollCall{GroupID: t.GroupID, Day: t.Day, Session: r.Session.Number, Afterwards: r.IsOver}
	roll.Call.ByName, roll.Call.IsObserved = true, true
	slices.SortFunc(r.Rows, func(a, b Row) int { return cmp.Compare(a.ID, b.ID) })

	// Convert each row that the answers cover.
	var handled, mentioned []uint64
	for _, row := range r.Rows {
		c, ok := t.changeOf(row)
		if !ok {
			row.keepImpliedMark(&roll, r.stored)
			continue
		}
		// A caller who may not approve a guardian's leave request enters its code as her own answer instead.
		if isFormerStandIn || !row.shown.mayApprove {
			c.Answer = cmp.Or(c.Answer, t.acceptedReport(row))
		}
		if t.TakenAt != 0 {
			roll.Call.SavedAt = min(cmp.Or(roll.Call.SavedAt, row.person.now), row.person.now)
		}

		observed := len(roll.Observations.Added)
		isMissing, isDecided := t.deriveRow(&roll, row, c)
		row.repeatTick(&roll, c)
		if !isDecided {
			isMissing = slices.Contains(r.stored.Missing, row.ID)
		}
		// The member is mentioned if this save stores the first observation, or if the teacher's answer agrees with
		// what is stored. row.own contains this roll call's earlier observations of the member.
		isFirstMark := len(row.own) == 0 && len(roll.Observations.Added) > observed
		if isFirstMark || c.says(!isMissing || row.isLeftPresent(c)) {
			mentioned = append(mentioned, row.ID)
		}

		row.list(&roll, isMissing)
		if isMissing && row.isLeftPresent(c) {
			listPresent(&roll.Call, row.ID) // A time correction needs to know what the form showed.
		}
		handled = append(handled, row.ID)
	}

	// Members whom the answers do not cover stay missing if they were. Then normalize the lists.
	roll.Call.Missing = attendance.Union(roll.Call.Missing, attendance.Minus(r.stored.Missing, handled))
	roll.Call.Unmentioned = attendance.Minus(attendance.Union(roll.Call.Missing, roll.Call.Present), mentioned)
	slices.Sort(roll.Withdrawn)
	roll.Observations.Deleted = attendance.Union(roll.Observations.Deleted, nil)
	// Taking the roll call also shows that the teacher is at work.
	err = facts.ObserveCaller(s, &roll.Observations, r.Session.Slot(t.GroupID), t.TakenAt)
	return roll, err
}

// admitStandIn handles a form that a stand-in (a substitute teacher) saved on the day of the roll call, but that the
// phone sent only after the stand-in's duty had ended. It grants s the permission to store such a form, and reports
// whether t is one.
func (t Answers) admitStandIn(s *access.Scope) (bool, error) {
	if savedOn, _ := s.Params().Zone.Day(t.TakenAt); savedOn != t.Day {
		return false, nil
	}
	return s.AdmitLateRoll(t.GroupID, t.Day)
}

// checkMembers returns a problem if an API client or a button has answered for a person who is not in the roll call. A
// form may name such people, who are skipped, but at least one of its people must still be in the roll call.
func (t Answers) checkMembers(r RollCall) error {
	isEmpty := t.Shown != nil && !slices.ContainsFunc(t.Shown, r.hasRow)
	for user, c := range t.Changes {
		isStranger := !c.Shown && !c.ByAll && !r.hasRow(user)
		if isStranger && c.Answer == Away {
			return problem.InvalidField("missing", invalid.BadItem)
		}
		if isStranger || isEmpty {
			return problem.InvalidField("marks", invalid.BadItem)
		}
	}
	return nil
}

// deriveRow adds the facts of one row to roll, and reports whether the member is missing. If isDecided is false, the
// row does not determine that, and the stored roll call's value stays.
func (t Answers) deriveRow(roll *attendance.PutRoll, s Row, c Change) (isMissing, isDecided bool) {
	answer := c.answerFor(s)
	isMissing = !answer.isThere()
	// "All are present" never overrides leave, but it disputes a colleague's answer "sick" or "excused".
	if c.ByAll && s.Excused() && hasChosenMark(s.earlierRivals) {
		roll.Observations.Added = append(roll.Observations.Added, s.newObservation(t.GroupID, attendance.Present, c))
		return true, true
	}
	if answer == Unknown { // There is no answer to store, but a missing member may still need a miss.
		if s.lacksWhatWasShown(c) {
			return false, false
		}
		isMissing = !s.Answer.isThere() || s.Skipping()
		if !isMissing || !s.needsMiss(c) {
			return isMissing, len(s.laterAnswers(t.GroupID)) == 0
		}
		answer, c.Answer = Away, Unknown
	}

	// The form may arrive late. If a later save has replaced its answer, store only what that save leaves valid.
	if later, isReplaced := s.replacement(t.GroupID, answer); isReplaced {
		if rest := remainder(answer, later); rest != Unknown {
			s.shown.enter(roll, rest, c)
		}
		return false, false
	}
	if answer.isLeave() && hasChosenMark(s.laterRivals) {
		s.shown.observe(roll, answer, c) // A colleague's later present mark would have withdrawn the note.
	} else {
		s.shown.enter(roll, answer, c)
	}
	roll.Observations.Deleted = append(roll.Observations.Deleted, s.yieldingTo(t.GroupID, answer)...)
	return isMissing, len(s.laterRivals) == 0
}

// needsMiss reports whether an absent mark must be stored for a missing member, although answerFor returned no answer
// for the row.
func (s Row) needsMiss(c Change) bool {
	if c.ByAll && c.Shown {
		return len(s.own) == 0
	}
	return s.lacksMiss() || (c.isFirstAnswer() && s.Missing())
}

// list adds the member to one of the lists of a roll call.
func (s Row) list(roll *attendance.PutRoll, isMissing bool) {
	if isMissing {
		roll.Call.Missing = append(roll.Call.Missing, s.ID)
		return
	}

	// An older release stored no ticks. Store the tick that its roll call implied.
	if s.oldTick.IsTick() {
		roll.Observations.Added = append(roll.Observations.Added, s.oldTick)
	}
	listPresent(&roll.Call, s.ID)
}

// keepImpliedMark adds the observation that the stored roll call only implies about a member whom the answers omit. An
// older release stored roll calls without observations, and replacing one must not change the member's day.
func (s Row) keepImpliedMark(roll *attendance.PutRoll, stored attendance.RollCall) {
	o, isImplied := stored.Observation(s.ID)
	if s.oldTick.IsTick() {
		roll.Observations.Added = append(roll.Observations.Added, s.oldTick)
	} else if stored.At != 0 && isImplied && (o.Saw == attendance.Absent || s.Missing()) {
		o.Saw = attendance.Absent
		roll.Observations.Added = append(roll.Observations.Added, o)
	}
}

// listPresent adds a user to the list Present, unless that list is full.
func listPresent(call *attendance.RollCall, user uint64) {
	if len(call.Present) < attendance.MaxMissing {
		call.Present = append(call.Present, user)
	}
}

// isLeftPresent reports whether the form showed the member as present or late, and the teacher has not contradicted it.
func (s Row) isLeftPresent(c Change) bool {
	return s.Answer.isThere() && cmp.Or(c.Answer, c.Was, s.Answer).isThere()
}

// says reports whether the teacher's answer agrees with isThere about whether the member is in the room. If the teacher
// left the row unchanged, the answer that the form showed counts.
func (c Change) says(isThere bool) bool {
	answer := cmp.Or(c.Answer, c.Was)
	return isThere == (answer.isThere() || answer == Came)
}

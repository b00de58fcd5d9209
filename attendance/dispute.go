package attendance

// Dispute is a pair of marks in one roll call that contradict each other: one teacher has marked a person absent,
// another has marked the person present, and the later form did not show the earlier mark (see [Blind]).
//
// Both marks count until a teacher decides, as if one came from a lesson. A pupil who is marked absent at 07:22 and
// present at 07:40 is late. In the opposite order, the pupil is present and not in class. So a disputed person is never
// absent, and the guardians get no absence message.
type Dispute struct {
	Tick, Miss Observed
}

// Dispute returns the open dispute about the person in a session, and reports whether there is one. m is the person's
// result for that session.
//
// Other evidence settles a dispute: a check-in at school, a present mark from another source, a corrected attendance
// code, or leave that the absent mark did not come with.
func (f *EvalInput) Dispute(s DatedSession, m Mark) (d Dispute, ok bool) {
	all := f.Observations.In(s.Day, s.Number)
	for i, later := range all {
		if !later.Yields.IsBlind() {
			continue
		}
		for _, earlier := range all[:i] {
			if earlier.IsOfRoll() && earlier.GroupID == later.GroupID && earlier.IsTick() != later.IsTick() {
				d, ok = newDispute(earlier, later), true
			}
		}
	}
	if !ok || d.isSettled(all, m) || f.Corrections(s.Day, s.Number).Code != 0 {
		return Dispute{}, false
	}
	return d, true
}

func newDispute(a, b Observed) Dispute {
	if a.IsTick() {
		return Dispute{Tick: a, Miss: b}
	}
	return Dispute{Tick: b, Miss: a}
}

// isSettled reports whether a check-in, leave, or one of the session's observations decides the dispute.
func (d Dispute) isSettled(all Observations, m Mark) bool {
	if m.ArrivedAt != 0 && m.Remote.In == 0 {
		return true
	}
	// The answers "sick" and "excused" yield to nothing. Any other absent mark says nothing about leave.
	if !m.Code.IsAttending() && d.Miss.Yields.Rule() != YieldsToNothing {
		return true
	}
	for _, o := range all {
		if o.IsTick() && (!o.IsOfRoll() || o.GroupID != d.Tick.GroupID) {
			return true
		}
	}
	return false
}

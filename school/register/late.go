package register

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// A roll call that was saved offline waits on the teacher's phone, so later roll calls, lessons and check-ins may reach
// the server before it. Three rules make the attendance codes independent of the order of arrival:
//
//  1. An answer is evaluated against the facts up to the time at which the teacher saved it.
//  2. An answer overrules only the evidence that its form has shown. Other evidence may still be on its way.
//  3. An answer yields to a later one exactly if the later one would have replaced it. A colleague's opposite answer
//     on a blank row replaces nothing; see dispute.go.
//
// A teacher marks Ani absent at 07:19, and her phone sends that at 13:00. If a lesson has marked Ani present at 08:49,
// Ani is late. If the principal has marked her sick in the same roll call, she is sick.
//
// An answer is what the teacher enters for one member of the group, and the server stores it as an observation. The
// facts are all the data about that member. They include notes (reports of sickness or leave) and corrections (codes or
// times that staff set by hand).

// Evidence identifies what shows that a member has come, apart from the roll call itself. The values appear in the
// form.
type Evidence string

// The kinds of evidence. A form that hadir 0.5.0 rendered sends none of them.
const (
	NoEvidence      Evidence = "none"
	SeenByTeacher   Evidence = "teacher"
	CheckedInOnTime Evidence = "on_time"
	CheckedInLate   Evidence = "late"
	CheckedInThere  Evidence = "check_in" // on time or late; only in a form from hadir 0.6.0
)

func (e Evidence) isCheckIn() bool {
	return e == CheckedInOnTime || e == CheckedInLate || e == CheckedInThere
}

// Evidence returns the strongest evidence that the member has come.
func (s Row) Evidence() Evidence {
	if s.checkedInAt != 0 && s.IsLate() {
		return CheckedInLate
	}
	if s.checkedInAt != 0 {
		return CheckedInOnTime
	}
	if s.IsVouchedFor {
		return SeenByTeacher
	}
	return NoEvidence
}

// Read returns the roll call that the answers are about. Each row is as of the time at which the teacher answered it.
func (t Answers) Read(s *access.Scope) (RollCall, error) {
	r, err := ReadRollCall(s, t.GroupID, t.Day, t.Session)
	if err != nil || r.Obstacle != "" {
		return r, err
	}

	for i, row := range r.Rows {
		c, isAnswered := t.changeOf(row)
		if row, err = r.rewind(s, row, cmp.Or(c.At, t.TakenAt)); err != nil {
			return RollCall{}, err
		}
		row.wasBlank, row.shownEvidence = t.wasBlank(row, c), t.Opened[row.ID].Evidence
		if row.wasBlank {
			row.shownEvidence = NoEvidence
		}
		if isAnswered {
			if row, err = r.withoutRivals(s, row, c); err != nil {
				return RollCall{}, err
			}
		}

		shown, err := r.withShownEvidence(s, row)
		if err != nil {
			return RollCall{}, err
		}
		row.shown = &shown
		r.Rows[i] = row
	}
	return r, nil
}

// wasBlank reports whether the form has shown neither an answer nor evidence in a row. If the teacher changed the row
// on her phone later, c.Was is her own earlier answer, and only a row that opened with an answer has evidence.
func (t Answers) wasBlank(s Row, c Change) bool {
	return c.isFirstAnswer() || (c.At != 0 && t.Opened[s.ID].Evidence == "")
}

// rewind returns the row as it was at the time to; 0 means now. The time comes from a phone, so it is clamped: it is no
// earlier than the opening of the session, and no later than now.
func (r RollCall) rewind(s *access.Scope, row Row, to attendance.Millis) (Row, error) {
	p := row.person
	p.now = max(to, p.Facts.Zone.At(row.Session.Day, row.Session.Start+row.Session.Opens))
	if to == 0 || p.now >= row.person.now {
		return row, nil
	}

	then, later, err := unchecked.Tx(s).Rewind(p.Facts, p.now)
	if err != nil {
		return Row{}, err
	}
	p.Facts = then
	row.later = later
	return r.reread(s, row, p)
}

// withShownEvidence returns the row as computed without the check-ins and lessons that the teacher's form did not show.
// An API client and a form from 0.5.0 are assumed to know all of them.
func (r RollCall) withShownEvidence(s *access.Scope, row Row) (_ Row, err error) {
	shown := row.shownEvidence
	if shown != NoEvidence && shown != SeenByTeacher {
		return row, nil
	}

	p := row.person
	// Hide the check-ins, unless the only arrival is remote: sent over the internet, without proof that the member was
	// at school. A teacher overrules a remote check-in whether or not the form has shown it.
	if row.checkedInAt != 0 || row.Remote.In == 0 {
		p.Facts.Records = nil
	}
	// If the form has shown no evidence at all, also hide the marks from lessons and from other groups' roll calls.
	p.Facts.Observations = slices.DeleteFunc(slices.Clone(p.Facts.Observations), func(o attendance.Observed) bool {
		return shown == NoEvidence && !r.isOwn(o)
	})
	if p.Facts.Entered, err = unchecked.Tx(s).WithoutLessonReports(p.Facts.Entered); err != nil {
		return Row{}, err
	}
	return r.reread(s, row, p)
}

// reread computes the row old again from p, which has other facts or another time.
func (r RollCall) reread(s *access.Scope, old Row, p Person) (Row, error) {
	a := Attendee{Person: p, Session: old.Session}
	r.IsOver = r.IsOver && a.isOver()
	row, err := r.readRow(newAttendees(s, p.now), a)
	if err != nil {
		return Row{}, err
	}
	row.answered, row.oldTick = old.answered, old.oldTick
	return row, nil
}

// lacksWhatWasShown reports whether the form showed an answer that the server does not have, for example because a
// backup was restored. A row that the teacher left unchanged only repeats that answer, so nothing is stored for it,
// unless it states or confirms an absence.
func (s Row) lacksWhatWasShown(c Change) bool {
	// The form showed an absence. The server lacks it if this roll call has stored no mark about the member, and
	// nothing else shows where the member is. That does not apply if a new absent mark could state or confirm the
	// absence.
	if c.Was == Absent {
		mayBeNews := s.person.Facts.IsOverdue(s.look) || s.Leave != 0 // See lacksMiss.
		return len(s.own) == 0 && s.shown.Expected == attendance.ExpectUnknown && !mayBeNews
	}
	if c.Was == Unknown || !s.Missing() {
		return false
	}
	// The server counts the member as missing. It lacks a shown "present" or "late", and it lacks shown leave if it has
	// no note about the session.
	return c.Was.isThere() || len(s.Notes)+len(s.laterNotes()) == 0
}

// overrulesMissingEvidence reports whether an attendance code contradicts evidence that the form has shown and the
// server lacks. After a restore, a roll call may arrive before the kiosk has resent the card that it overrules.
func (s Row) overrulesMissingEvidence(want attendance.Code) bool {
	if s.shownEvidence.isCheckIn() {
		return s.checkedInAt == 0 && want != attendance.Present
	}
	return s.shownEvidence == SeenByTeacher && !s.IsVouchedFor && (want == attendance.Absent || want == attendance.Late)
}

// laterAnswers returns the observations that later saves of a group's roll call have stored.
func (s Row) laterAnswers(group uint64) attendance.Observations {
	all := slices.Clone(s.later.Observations.In(s.Session.Day, s.Session.Number))
	return slices.DeleteFunc(all, func(o attendance.Observed) bool { return !isOfRollCall(o, group) })
}

// replacement returns the latest observation from a later save that would have replaced answer if the saves had arrived
// in order. It reports whether there is such an observation. Each observation stores which earlier answers it yields
// to. For example, a mark from "all are present" yields to an answer with a reason, such as Sick or Late.
func (s Row) replacement(group uint64, answer Answer) (attendance.Observed, bool) {
	for _, o := range slices.Backward(s.laterAnswers(group)) {
		yields := o.Yields.Rule()
		if yields == attendance.YieldsToNothing || (yields == attendance.YieldsToReasons && !answer.hasReason()) {
			return o, true
		}
	}
	return attendance.Observed{}, false
}

// yieldingTo returns the ids of the observations from later saves that answer takes precedence over, and that must
// therefore be deleted. Call it only if replacement finds nothing.
func (s Row) yieldingTo(group uint64, answer Answer) (ids []uint64) {
	// A later present or late mark yields only to an answer that counts. An absent mark during leave does not count.
	counts := answer.isThere() || s.person.Facts.IsMiss(s.Session, s.look.Observation(s.ID, group, attendance.Absent))
	for _, o := range s.laterAnswers(group) {
		if o.Yields.Rule() == attendance.YieldsToReasons || (o.IsTick() && counts) {
			ids = append(ids, o.ID)
		}
	}
	return ids
}

// remainder returns the answer that must still be stored when a later observation has replaced answer, or Unknown. For
// example, a member who is marked present at 07:19 and late at 08:00 is late, but the first mark still shows that the
// member was at school by 07:19.
func remainder(answer Answer, later attendance.Observed) Answer {
	if answer.isThere() != later.IsTick() {
		return Unknown
	}
	if !later.IsTick() {
		return Away
	}
	return Answer(later.Saw.String())
}

// laterNotes returns the notes about leave in the session that were entered or decided after the teacher's answer.
func (s Row) laterNotes() (all []attendance.Note) {
	for _, f := range s.later.Entered {
		n, isNote := f.Content.(attendance.Note)
		if part, covers := n.In(s.Session); isNote && covers && n.Code != attendance.Late {
			all = append(all, part)
		}
	}
	return all
}

// hasLaterDecision reports whether a note with the given code is superseded by a later note for the whole session. The
// later note must be approved, or have the same code and be refused.
func (s Row) hasLaterDecision(code attendance.Code) bool {
	return slices.ContainsFunc(s.laterNotes(), func(n attendance.Note) bool {
		// A note that has hours covers only a part of the session. A note with Yields gives way to other notes.
		isDecided := n.State == attendance.Approved || (n.State == attendance.Refused && n.Code == code)
		return isDecided && !n.HasHours() && !n.Yields
	})
}

// withoutOutdated returns l, the note or correction that the answer would store, without the parts that a later note or
// correction supersedes. Among several notes or corrections, the one that is stored last wins, so a delayed roll call
// must not store its own after a newer one.
func (s Row) withoutOutdated(l attendance.RollCode) attendance.RollCode {
	// A later correction for this session supersedes the answer if it sets the code or the arrival, or clears the code.
	isCorrected := slices.ContainsFunc(s.later.Entered, func(f attendance.Fact) bool {
		c, ok := f.Content.(attendance.Correction)
		return ok && s.Session.Is(c.Day, c.Session) && (c.Code != 0 || c.In.Set || c.Clears&attendance.CodePart != 0)
	})
	if isCorrected {
		l.Corrected, l.Clears = 0, false
	}
	if s.hasLaterDecision(l.Note) {
		l.Note = 0
	}
	return l
}

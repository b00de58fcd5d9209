package register

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// Besides the roll call, a school may take attendance in each lesson. This file combines a pupil's marks from those
// lessons, so that a class list can show, for example, that Ani came at 07:00 and skipped mathematics at 10:00. An
// observation is a teacher's stored mark about one pupil. Identifiers call a present or late mark a tick, and an absent
// mark a miss.

// InLesson is a pupil's mark in one entry. An entry is what a teacher has stored about one lesson or activity.
type InLesson struct {
	ID     uint64
	Lesson *attendance.Lesson
	Mark   attendance.LessonMark
}

// AtOneTime reports whether two entries count as simultaneous: they overlap by at least half of the shorter entry.
// Periods 1–2 and 2–3 are simultaneous, but 07:00–08:25 and 08:20–09:40 are not. An activity and a lesson must overlap
// by half of the longer entry, so that a short prayer during a double period is counted separately.
func AtOneTime(a, b *attendance.Lesson) bool {
	length := min(a.Until-a.From, b.Until-b.From)
	if a.HasPeriods != b.HasPeriods {
		length = max(a.Until-a.From, b.Until-b.From)
	}
	return a.Day == b.Day && 2*(min(a.Until, b.Until)-max(a.From, b.From)) >= length
}

// CountOnce returns one pupil's marks with only one mark for entries that are [AtOneTime], as when two teachers share a
// lesson. It reorders all, and the result shares its memory.
//
// [attendance.EvaluateLesson] has already applied a present or late mark to any entry of which it covers half. Among
// the marks that remain, CountOnce prefers a skipped lesson ([attendance.LessonMark.HasSkipped]), then the longest
// entry, then the lower code (Present before Late), and then the mark that comes first in all.
func CountOnce(all []InLesson) []InLesson {
	rank := func(x InLesson) int {
		if x.Mark.HasSkipped() {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(all, func(a, b InLesson) int {
		longer := cmp.Compare(b.Lesson.Until-b.Lesson.From, a.Lesson.Until-a.Lesson.From)
		return cmp.Or(rank(a)-rank(b), longer, cmp.Compare(a.Mark.Code, b.Mark.Code))
	})

	counted := all[:0]
	for _, x := range all {
		if !slices.ContainsFunc(counted, func(y InLesson) bool { return AtOneTime(x.Lesson, y.Lesson) }) {
			counted = append(counted, x)
		}
	}
	return counted
}

// InLessons summarises what the lessons of a session show about a pupil.
type InLessons struct {
	SkippedAt attendance.Millis // the start of the last lesson that was surely skipped; 0 for none
	TickedAt  attendance.Millis // when the last lesson with Present or Late was saved, at most at its end; 0 for none
}

// Add counts the mark of a lesson.
func (in *InLessons) Add(l attendance.Lesson, mark attendance.LessonMark, zone attendance.Zone) {
	if mark.HasSkipped() {
		in.SkippedAt = max(in.SkippedAt, zone.At(l.Day, l.From))
	}
	if mark.Code.IsAttending() {
		in.TickedAt = max(in.TickedAt, min(l.At, zone.At(l.Day, l.Until)))
	}
}

// Flag returns m as pages show it. If the pupil has skipped a lesson, it sets the flag NotInClass, just as an absent
// mark in a roll call would.
func (in InLessons) Flag(m attendance.Mark) attendance.Mark {
	if in.SkippedAt != 0 {
		m.Flags |= attendance.NotInClass
		m.NotInClassAt = max(m.NotInClassAt, in.SkippedAt)
	}
	return m
}

// IsDoubtful reports whether the homeroom teacher should look for the pupil: the pupil was seen, was then marked absent
// twice, half an hour apart, and has not been marked present since. The cause may be a lent card, a careless mark, or a
// pupil who has run away.
func (m Member) IsDoubtful() bool { return m.lostSince != 0 && m.Lessons.TickedAt <= m.lostSince }

// OwesLesson reports whether the member is a pupil who should be in a lesson at a given minute of a day. It is false
// for a pupil who is on leave at that time, for example on a trip, or who has gone home.
func (m Member) OwesLesson(day attendance.Day, minute attendance.Minute) bool {
	if m.Role != attendance.Student || m.Excused() || m.Left() {
		return false
	}
	// A session counts its minutes from the midnight that begins its first day, so 01:00 on the next day is 25:00.
	at := minute + attendance.Minute(day-m.Session.Day)*attendance.DayMinutes
	if m.Session.Number == 0 || at < m.Session.Start || at >= m.Session.End {
		return false
	}
	// Look for an approved note whose hours include that minute. A note with the code Late grants no leave.
	hasLeave := slices.ContainsFunc(m.Notes, func(f attendance.Fact) bool {
		n, _ := f.Content.(attendance.Note)
		n, _ = n.In(m.Session)
		isRunning := (!n.From.Set || n.From.At <= at) && (!n.Until.Set || at < n.Until.At)
		return isRunning && n.State == attendance.Approved && n.Code != attendance.Late
	})
	return !hasLeave
}

// repeatTick adds the roll call's own present mark for a pupil whose row another teacher's mark had prefilled, so that
// she stays present if that lesson is deleted. Only the roll call's first answer about her does so: saving it again
// for a classmate says nothing new.
func (s Row) repeatTick(roll *attendance.PutRoll, c Change) {
	isPrefilled := c.Was == Present && s.shown.shownEvidence == SeenByTeacher
	if !c.Shown { // An API client has no form.
		isPrefilled = s.Answer == Present && c.Answer == Present
	}
	isFirst := len(s.own) == 0 && len(s.laterAnswers(roll.Call.GroupID)) == 0
	isKept := cmp.Or(c.Answer, Present) == Present
	if s.Role != attendance.Student || !isPrefilled || !isKept || !isFirst {
		return
	}

	isMarked := slices.ContainsFunc(roll.Observations.Added, func(o attendance.Observation) bool {
		return o.UserID == s.ID
	})
	if !isMarked && s.person.Facts.NeedsRepeatedTick(s.look) {
		tick := s.look.Observation(s.ID, roll.Call.GroupID, attendance.Present)
		tick.Yields = c.yielding()
		roll.Observations.Added = append(roll.Observations.Added, tick)
	}
}

// forgetIfFound clears m.lostSince, the time at which the member was first missed after being seen, if a later roll
// call does not list the member as missing; see [Member.IsDoubtful].
func (all attendees) forgetIfFound(m *Member) error {
	for _, group := range m.groups {
		f, err := unchecked.Tx(all.s).RollCall(group, m.Session.Day, m.Session.Number)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		call, _ := f.Content.(attendance.RollCall)
		if cmp.Or(call.SavedAt, call.At) > m.lostSince && !slices.Contains(call.Missing, m.ID) {
			m.lostSince = 0
		}
	}
	return nil
}

// withLessons returns a person as a member of a class list, with the marks in the lessons of the session.
func (all attendees) withLessons(a Attendee) (Member, error) {
	m := all.member(a)
	if m.Role == attendance.Student && m.Session.Number != 0 && all.lessons != nil {
		marks, err := all.lessonsOf(a)
		if err != nil {
			return m, err
		}
		m.addLessons(a.Facts, marks)
	}

	if m.lostSince == 0 {
		return m, nil
	}
	err := all.forgetIfFound(&m)
	return m, err
}

// addLessons counts the marks of the session. If two teachers mark the pupil absent in the same lesson, at 07:05 and at
// 07:50, that counts as one absent mark. It counts as none if one of them has marked the pupil present.
func (m *Member) addLessons(f attendance.EvalInput, marks []InLesson) {
	for _, x := range marks {
		m.Lessons.Add(*x.Lesson, x.Mark, f.Zone)
		// A present mark in an elective changes no code, but the pupil must be looked for in an evacuation.
		isFound := x.Mark.Code.IsAttending() && f.IsClub(m.Session.Day, x.Lesson.GroupID)
		if isFound && !m.presence.AtSchool && m.presence.Since < f.Zone.At(x.Lesson.Day, x.Lesson.From) {
			m.presence.MayHaveLeft = true
		}
	}
	if m.lostSince == 0 {
		return
	}

	// Compute lostSince again, without the absent marks from lessons that CountOnce drops or that count as attended.
	// The codes above Late are those of a pupil who did not attend.
	counted := CountOnce(marks)
	f.Observations = slices.DeleteFunc(slices.Clone(f.Observations), func(o attendance.Observed) bool {
		isMiss := func(x InLesson) bool { return x.ID == o.LessonID && x.Mark.Code > attendance.Late }
		return o.LessonID != 0 && !o.IsTick() && !slices.ContainsFunc(counted, isMiss)
	})
	m.lostSince = f.LostSince(m.Session, m.Mark)
}

// lessonsOf returns the marks of a pupil in the lessons of the session. The lessons of an overnight session may be on
// the next day, so it reads two days. It caches the stored lessons for the next pupil.
func (all attendees) lessonsOf(a Attendee) (marks []InLesson, _ error) {
	day := a.Session.Day
	stored, isRead := all.lessons[day]
	if !isRead {
		days := attendance.DayRange{Since: day, Until: day + 2}
		for f, err := range unchecked.Tx(all.s).Lessons(days, func(attendance.Slot) bool { return true }) {
			if err != nil {
				return nil, err
			}
			l, _ := f.Content.(attendance.Lesson)
			stored = append(stored, InLesson{ID: f.ID, Lesson: &l})
		}
		all.lessons[day] = stored
	}

	// Select the lessons of the session. Evaluating a mark needs all lessons that list the pupil, because the pupil may
	// have attended another lesson at the same time.
	var own []attendance.Lesson
	for _, x := range stored {
		if x.Lesson.Listed(a.User.ID) == 0 {
			continue
		}
		own = append(own, *x.Lesson)
		if s, isDuring := a.Facts.SchoolSessionOf(*x.Lesson); isDuring && s.Is(day, a.Session.Number) {
			marks = append(marks, x)
		}
	}
	for i, x := range marks {
		marks[i].Mark = attendance.EvaluateLesson(a.Facts, a.User.ID, *x.Lesson, own)
	}
	return marks, nil
}

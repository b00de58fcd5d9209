package facts

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// An observation records that a teacher saw, or did not see, a person at a certain time. This file derives observations
// from a lesson form. For example, a pupil who forgot to check in but is marked present in the 08:45 lesson gets an
// observation, and so counts as having come to school.

// Only roll calls and lessons store this kind, so it has no routes.
var observations = Kind{Of: attendance.ObservationFact}

// observeLesson returns the changes of the observations for a lesson that replaces a stored one. old is zero for a new
// lesson.
//
// The form is prefilled from what is already known, and a prefilled value is not new evidence. So a pupil who was
// prefilled as present gets no observation. If that pupil's card was scanned by a friend and the check-in is later
// discarded, the pupil is absent. A new lesson that is saved exactly as prefilled normally stores only the absences in
// confirmed. Editing a lesson replaces only the observations of the changed rows.
//
// A row is compared with what the form showed. The server's state is used instead only if there is no form, as for an
// API client. So the result is the same even if later forms and check-ins reach the server first.
func observeLesson(
	s *access.Scope, old attendance.Fact, l attendance.Lesson, form LessonForm,
) (attendance.ObservationChanges, error) {
	register, err := s.Register(l.Days())
	if err != nil {
		return attendance.ObservationChanges{}, err
	}

	x := lessonObserver{s: s, register: register, id: old.ID, before: as[attendance.Lesson](old.Content), lesson: l}
	x.form = form
	for _, user := range attendance.Union(x.before.Pupils(), l.Pupils()) {
		if err := x.observe(user); err != nil {
			return attendance.ObservationChanges{}, err
		}
	}
	if !x.mustStore && !x.rows.MissesMany() {
		x.changes.Added = x.confirmed
	}
	return x.changes.AtLevel(s.Meta().Level), nil
}

// lessonObserver collects the result of observeLesson.
type lessonObserver struct {
	s              *access.Scope
	register       *store.Register
	id             uint64
	before, lesson attendance.Lesson
	form           LessonForm

	changes   attendance.ObservationChanges
	rows      attendance.Rows
	mustStore bool
	confirmed []attendance.Observation // absent marks that are always stored; see [attendance.JudgeInput.Confirms]
}

// observe replaces the lesson's observation of a user, if the row or the hours have changed.
func (x *lessonObserver) observe(user uint64) error {
	earlier, err := x.earlier(user)
	if err != nil {
		return err
	}

	before, l := &x.before, &x.lesson
	isSameRow := before.Listed(user) == l.Listed(user)
	isSameClass := before.Day == l.Day && before.GroupID == l.GroupID && before.HasPeriods == l.HasPeriods
	isSameHours := before.From == l.From && before.Until == l.Until
	if isSameRow && isSameClass && (isSameHours || earlier.ID == 0) {
		return nil
	}

	x.mustStore = x.mustStore || (x.id != 0 && isSameClass)
	if earlier.ID != 0 {
		x.changes.Deleted = attendance.Union(x.changes.Deleted, []uint64{earlier.ID})
	}
	savedAt := x.form.savedAt(x.s, l.Slot, user)
	if isSameRow {
		savedAt = max(before.At, earlier.At)
	}
	return x.add(user, savedAt)
}

// add adds the observation of a row that was saved at a time, unless it repeats what is known.
func (x *lessonObserver) add(user uint64, savedAt attendance.Millis) error {
	u, f, err := x.register.Read(user)
	if err != nil {
		return err
	}
	f.Observations = attendance.ObservationChanges{Deleted: x.changes.Deleted}.Apply(user, f.Observations)
	l, saw := &x.lesson, x.lesson.Listed(user)
	look, isDuring := f.LookAtLesson(l.Slot, savedAt)
	if saw == 0 || u.Erased || !isDuring {
		return nil
	}

	then, err := x.form.rewind(x.s, l.Slot, user, f)
	if err != nil {
		return err
	}

	o := l.Observation(user, look)
	if o.IsTick() {
		x.addTick(o, then, look)
	} else {
		x.addMiss(o, then, look)
	}
	return nil
}

// addMiss adds the observation of an absent pupil. f has the facts up to the time of saving.
func (x *lessonObserver) addMiss(o attendance.Observation, f attendance.JudgeInput, look attendance.Look) {
	known := f.Expect(look)
	shown, isOnForm := x.form.Shown[o.UserID]
	if !isOnForm {
		shown = known
	}
	x.rows.Add(shown, true)
	x.mustStore = x.mustStore || shown == attendance.ExpectInside
	if !x.lesson.HasPeriods {
		return
	}

	x.changes.Added = append(x.changes.Added, o)
	// After a restore, the absence that the form has shown may still be on another phone.
	mayConfirm := f.Confirms(look) || (known == attendance.ExpectUnknown && f.IsOverdue(look))
	if shown == attendance.ExpectAway && (mayConfirm || f.ResolvesDoubt(look.Session, look.At)) {
		x.confirmed = append(x.confirmed, o)
	}
}

// addTick adds the observation of a pupil who is present or late. f has the facts up to the time of saving.
func (x *lessonObserver) addTick(o attendance.Observation, f attendance.JudgeInput, look attendance.Look) {
	shown, isOnForm := x.form.Shown[o.UserID]
	if isOnForm && shown == attendance.ExpectUnknown { // Another teacher may take back what this form has not shown.
		f.Observations = nil
	}

	// The form may have been open since the lesson began. Its present mark does not override a later departure.
	start, _ := f.LookAtLesson(x.lesson.Slot, 0)
	wasInside := f.Expect(look) == attendance.ExpectInside || f.Expect(start) == attendance.ExpectInside
	isNews := !wasInside
	if isOnForm {
		isNews = shown != attendance.ExpectInside
	}

	x.rows.Add(shown, false)
	x.mustStore = x.mustStore || isNews || o.Saw == attendance.Late
	if isNews && !wasInside {
		x.changes.Added = append(x.changes.Added, o)
	}
}

// earlier returns the stored lesson's observation of a user, or zero.
func (x *lessonObserver) earlier(user uint64) (none attendance.Observed, _ error) {
	if x.id == 0 {
		return none, nil
	}
	all, err := x.s.Observations(user, x.before.Days().Widen(1))
	if err != nil {
		return none, err
	}

	if i := slices.IndexFunc(all, func(o attendance.Observed) bool { return o.LessonID == x.id }); i >= 0 {
		return all[i], nil
	}
	return none, nil
}

// ObserveCaller adds to x the observation about the teacher who saved a roll call or a lesson for the slot of, at the
// time at; see [attendance.JudgeInput.AtWork]. The time 0 and a future time both mean now.
func ObserveCaller(s *access.Scope, x *attendance.ObservationChanges, of attendance.Slot, at attendance.Millis) error {
	if !s.IsInPerson() || s.Meta().Level < attendance.ObservationLevel {
		return nil
	}
	at = min(cmp.Or(at, s.Now()), s.Now())
	f, err := ownFacts(s, of.Day)
	if err != nil {
		return err
	}
	save := attendance.Save{UserID: s.Viewer.ID, Of: of, At: at, AtSchool: s.IsAtSchool()}
	o, ok := f.AtWork(save, s.Now())
	if !ok {
		return nil
	}

	isClosed, err := s.IsClosedFor(o.UserID, o.Day)
	if err != nil || isClosed {
		return err
	}
	x.Added = append(slices.Clip(x.Added), o)
	return nil
}

// MakesCallerPresent reports whether the caller becomes present by saving the roll call of a session now.
func MakesCallerPresent(s *access.Scope, session attendance.DatedSession) (bool, error) {
	var x attendance.ObservationChanges
	if err := ObserveCaller(s, &x, session.Slot(0), s.Now()); err != nil || x.IsZero() {
		return false, err
	}
	f, err := ownFacts(s, session.Day)
	if err != nil {
		return false, err
	}

	o := x.Added[0]
	before := attendance.Judge(f, o.Day, s.Now()).Marks[o.Session-1]
	f.Observations = x.Apply(o.UserID, f.Observations)
	return !hasCome(before) && hasCome(attendance.Judge(f, o.Day, s.Now()).Marks[o.Session-1]), nil
}

// ownFacts returns the caller's facts for a day and the two adjacent ones.
func ownFacts(s *access.Scope, day attendance.Day) (attendance.JudgeInput, error) {
	register, err := s.Register(day.Only().Widen(1))
	if err != nil {
		return attendance.JudgeInput{}, err
	}
	_, f, err := register.Read(s.Viewer.ID)
	return f, err
}

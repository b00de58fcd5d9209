package facts

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// An observation records that a teacher saw, or did not see, a person at a certain time. This file derives observations
// from a lesson form. For example, a pupil who forgot to check in but is marked present in the 08:45 lesson gets an
// observation, and so counts as having come to school.
//
// The form has one row per pupil. A tick is a row that is marked present or late, and a miss is one that is marked
// absent. A look (attendance.Look) is the moment for which the teacher takes attendance. An expectation is what was
// known about the pupil at that moment: inside the school, away, or unknown. An attendance.EvalInput, usually f,
// contains one person's schedule, check-ins, leave and observations, and a store.Register loads it.

// observations are stored only by roll calls and lessons, so this Kind has no API routes.
var observations = Kind{Of: attendance.ObservationFact}

// observeLesson returns the changes of the observations for a lesson that replaces a stored one. old is zero for a new
// lesson.
//
// Each row stores its own observation, so deleting or changing one lesson keeps what the others saw. Two kinds of row
// only repeat the gate, and store nothing:
//
//   - A tick for a pupil who has checked in. If a friend scanned the card and the check-in is later discarded, the
//     pupil is absent.
//   - A miss in a row that opened blank, if the teacher has saved the whole form as it was prefilled.
//
// Editing a lesson replaces only the observations of the changed rows.
//
// A row is compared with what the form showed. The server's state is used instead only if there is no form, as for an
// API client. So the result is the same even if later forms and check-ins reach the server first.
func observeLesson(
	s *access.Scope, old attendance.Fact, l attendance.Lesson, form LessonForm,
) (attendance.ObservationChanges, error) {
	register, err := unchecked.Tx(s).Register(l.Days())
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
	// A form that newly marks many pupils absent is deliberate, because the page asks about it first.
	if x.isDeliberate || x.rows.MissesMany() {
		x.changes.Added = append(x.changes.Added, x.blank...)
	}
	return x.changes, nil
}

// lessonObserver collects the result of observeLesson.
type lessonObserver struct {
	s              *access.Scope
	register       *store.Register
	id             uint64            // id of the stored lesson; 0 for a new one
	before, lesson attendance.Lesson // the stored version, and the new one
	form           LessonForm

	changes      attendance.ObservationChanges
	blank        []attendance.Observation // the misses of the rows that opened blank
	rows         attendance.Rows          // counts the rows, for MissesMany
	isDeliberate bool                     // the teacher has changed a row, so she has checked the blank rows too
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
	// An unchanged row needs nothing, unless the lesson's hours have changed and the row has an observation to move.
	if isSameRow && isSameClass && (isSameHours || earlier.ID == 0) {
		return nil
	}

	// Editing a stored lesson is always deliberate.
	x.isDeliberate = x.isDeliberate || (x.id != 0 && isSameClass)
	if earlier.ID != 0 {
		x.changes.Deleted = attendance.Union(x.changes.Deleted, []uint64{earlier.ID})
	}
	savedAt := x.form.savedAt(x.s, l.Slot, user)
	if isSameRow { // The teacher has not looked again, so the row keeps its time.
		savedAt = max(before.At, earlier.At)
	}
	return x.add(user, savedAt)
}

// add adds the observation of a row that was saved at a time, unless it only repeats the gate.
func (x *lessonObserver) add(user uint64, savedAt attendance.Millis) error {
	u, f, err := x.register.Read(user)
	if err != nil {
		return err
	}
	// Ignore the observations that this change deletes.
	f.Observations = attendance.ObservationChanges{Deleted: x.changes.Deleted}.Apply(user, f.Observations)
	l, saw := &x.lesson, x.lesson.Listed(user)
	look, isDuring := f.LookAtLesson(l.Slot, savedAt)
	// Add nothing for a pupil who was removed from the lesson or erased, or who has no school at that time. A club's
	// lesson does not affect the school day either, even of a pupil who is between two classes.
	day := look.Session.Day
	if saw == 0 || u.Erased || !isDuring || f.IsClub(day, l.GroupID) || f.Classless.Overlaps(day.Only()) {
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
func (x *lessonObserver) addMiss(o attendance.Observation, f attendance.EvalInput, look attendance.Look) {
	shown, isOnForm := x.form.Shown[o.UserID]
	if !isOnForm {
		shown = f.Expect(look)
	}
	x.rows.Add(shown, true)
	x.isDeliberate = x.isDeliberate || shown == attendance.ExpectInside
	if !x.lesson.HasPeriods { // Missing an activity outside the timetable, such as a prayer, is no absence.
		return
	}

	if shown == attendance.ExpectUnknown {
		x.blank = append(x.blank, o)
		return
	}
	x.changes.Added = append(x.changes.Added, o)
}

// addTick adds the observation of a pupil who is present or late. f has the facts up to the time of saving.
func (x *lessonObserver) addTick(o attendance.Observation, f attendance.EvalInput, look attendance.Look) {
	// The form may have been open since the lesson began. Its present mark does not override a later departure.
	start, _ := f.LookAtLesson(x.lesson.Slot, 0)
	isInside := func(expect func(attendance.Look) attendance.Expectation) bool {
		return expect(look) == attendance.ExpectInside || expect(start) == attendance.ExpectInside
	}

	shown, isOnForm := x.form.Shown[o.UserID]
	isPrefilled := shown == attendance.ExpectInside || (!isOnForm && isInside(f.Expect))
	x.rows.Add(shown, false)
	x.isDeliberate = x.isDeliberate || !isPrefilled || o.Saw == attendance.Late
	if isInside(f.ExpectFromRecords) || (isPrefilled && !f.NeedsRepeatedTick(look)) {
		return
	}
	x.changes.Added = append(x.changes.Added, o)
}

// earlier returns the stored lesson's observation of a user, or zero.
func (x *lessonObserver) earlier(user uint64) (none attendance.Observed, _ error) {
	if x.id == 0 {
		return none, nil
	}
	all, err := unchecked.Tx(x.s).Observations(user, x.before.Days().Widen(1))
	if err != nil {
		return none, err
	}

	if i := slices.IndexFunc(all, func(o attendance.Observed) bool { return o.LessonID == x.id }); i >= 0 {
		return all[i], nil
	}
	return none, nil
}

// ObserveCaller adds to x an observation about the caller, because a teacher who takes attendance is probably at work;
// see [attendance.EvalInput.AtWork]. of is the group and time of the roll call or lesson, and at is when it was saved.
// The time 0 and a future time both mean now. It adds nothing for an API client, or in a closed month.
func ObserveCaller(s *access.Scope, x *attendance.ObservationChanges, of attendance.Slot, at attendance.Millis) error {
	if !s.IsInPerson() {
		return nil
	}
	at = min(cmp.Or(at, s.Now()), s.Now())
	f, err := ownFacts(s, of.Day)
	if err != nil {
		return err
	}
	mayBeAway, err := home.MayBeStranger(unchecked.Tx(s), s.Hosting(), s.ThroughTunnel())
	if err != nil {
		return err
	}
	save := attendance.Save{UserID: s.Viewer.ID, Of: of, At: at, AtSchool: !mayBeAway}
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
	before := attendance.Evaluate(f, o.Day, s.Now()).Marks[o.Session-1]
	f.Observations = x.Apply(o.UserID, f.Observations)
	return !hasCome(before) && hasCome(attendance.Evaluate(f, o.Day, s.Now()).Marks[o.Session-1]), nil
}

// ownFacts returns the caller's facts for a day and the two adjacent ones.
func ownFacts(s *access.Scope, day attendance.Day) (attendance.EvalInput, error) {
	register, err := unchecked.Tx(s).Register(day.Only().Widen(1))
	if err != nil {
		return attendance.EvalInput{}, err
	}
	_, f, err := register.Read(s.Viewer.ID)
	return f, err
}

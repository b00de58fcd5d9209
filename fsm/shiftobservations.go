package fsm

import (
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file rebuilds observations after a time correction, which moves the events that a wrong clock has dated. A save
// is one version of a roll call or a lesson as a teacher stored it, and the correction may move it to another session
// (a part of a school day, such as Tuesday morning). An observation is a teacher's mark for one person in one session:
// present, late or absent. The marks are rebuilt by replaying the saves of the correct session in order.
//
// Moving the stored observations is not enough, because a save stores a mark only if it adds to what is known. For
// example, on Tuesday the clock shows Monday. A teacher marks Ani present, but no observation is stored, because Ani
// scanned her card on Monday. Tuesday needs that mark, so it is taken from the save's lists of present and missing
// people.
//
// A save's field "dated" contains its time and session by the wrong clock, and "right" contains those by the correct
// clock. A "tick" is a mark of presence.

// observer contains the rules by which a roll call or a lesson produces observations.
type observer interface {
	// owns reports whether o belongs to this version of the roll call or lesson f.
	owns(f attendance.Fact, o attendance.Observation) bool
	// listed returns the mark of each person in the lists of s, by user id.
	listed(s save) map[uint64]attendance.Code
	// isAboutAll reports whether s also makes a statement about the people whom it does not list.
	isAboutAll(s save) bool
	// observe returns the observation for a user whom s marked as saw at the given time. ok is false if the mark yields
	// no observation, for example because the user has no such session.
	observe(s save, user uint64, saw attendance.Code, at attendance.Millis) (_ attendance.Observation, ok bool, _ error)
	// isAlike reports whether two marks count as the same.
	isAlike(a, b attendance.Code) bool
	// keepsEarlier reports whether an observation stays when a later save has a different mark.
	keepsEarlier() bool
}

// form is a save together with its marks, and with the events about single people that its command stored.
type form struct {
	save
	listed  map[uint64]attendance.Code
	changes map[uint64][]attendance.Event // events of observations and corrections, by user
}

// replay derives the observations of a roll call or a lesson from its saves.
type replay struct {
	*applier
	observer
	history
	forms  []form
	people []uint64 // ids of all people whom a save lists or changes, ascending
	first  uint64   // sequence number of the first event of the first save
}

// deriveObservations replaces the stored observations of a roll call or a lesson with those that result from replaying
// the saves in h at their correct times. f is the new version of the fact, and has no content if it is being deleted.
func (a *applier) deriveObservations(h history, f attendance.Fact, by observer) error {
	if f.Content == nil {
		f = h.stored
	}
	r := replay{applier: a, observer: by, history: h, first: h.saves[0].Seq}
	for _, s := range h.saves {
		if err := r.addForm(s); err != nil {
			return err
		}
	}
	for _, user := range r.people {
		if err := r.updateUser(f, user); err != nil {
			return err
		}
	}
	return nil
}

// addForm adds s to r.forms. A command stores its observations and corrections directly before the event of the save,
// at the same time and without an idempotency key, so addForm finds them by reading backwards.
func (r *replay) addForm(s save) error {
	x := form{s, r.listed(s), make(map[uint64][]attendance.Event)}
	for seq := s.Seq - 1; seq >= r.Meta().FirstSeq; seq-- {
		e, err := r.Event(seq)
		if err != nil {
			return err
		}
		f, isFact := e.Detail.(attendance.Fact)
		// An event that is not such a side effect about one person belongs to an earlier command.
		if !isFact || f.Subject() == 0 || e.Key != "" || e.At != s.event.At {
			break
		}
		x.changes[f.Subject()] = slices.Insert(x.changes[f.Subject()], 0, e)
		r.first = min(r.first, seq)
	}

	r.people = slices.AppendSeq(slices.AppendSeq(r.people, maps.Keys(x.listed)), maps.Keys(x.changes))
	slices.Sort(r.people)
	r.people = slices.Compact(r.people)
	r.forms = append(r.forms, x)
	return nil
}

// updateUser derives a user's observations for f, and stores the difference from the existing observations.
func (r *replay) updateUser(f attendance.Fact, user uint64) error {
	u, err := r.User(user)
	if err != nil || u.Erased {
		return err
	}
	stored, err := r.Observations(user, f.Days().Widen(1))
	if err != nil {
		return err
	}
	stored = slices.DeleteFunc(stored, func(o attendance.Observed) bool { return !r.owns(f, o.Observation) })
	want, err := r.derive(user, r.initial(f, user, stored))
	if err != nil {
		return err
	}

	// Add the wanted observations that are missing, and delete the stored observations that remain unmatched.
	var changes attendance.ObservationChanges
	lesson := uint64(0)
	if f.Kind() == attendance.LessonFact {
		lesson = f.ID
	}
	for _, o := range want {
		o.LessonID = lesson
		i := slices.IndexFunc(stored, func(old attendance.Observed) bool { return old.Observation == o.Observation })
		if i < 0 {
			changes.Added = append(changes.Added, o.Observation)
		} else {
			stored = slices.Delete(stored, i, i+1)
		}
	}
	for _, o := range stored {
		changes.Deleted = append(changes.Deleted, o.ID)
	}
	return r.changeObservations(changes, lesson)
}

// initial returns the observations for f that a user had before the first known save, including those that a save has
// since deleted. The replay starts from them.
func (r *replay) initial(f attendance.Fact, user uint64, stored attendance.Observations) attendance.Observations {
	all := slices.Clone(stored)
	for _, x := range r.forms {
		for _, e := range x.changes[user] {
			changed, _ := e.Detail.(attendance.Fact)
			if o, ok := changed.Content.(attendance.Observation); ok && r.owns(f, o) {
				all = append(all, attendance.Observed{ID: changed.ID, Seq: changed.Seq, Observation: o})
			}
		}
	}
	return slices.DeleteFunc(all, func(o attendance.Observed) bool { return o.Seq >= r.first })
}

// derive replays all saves on rows, a user's initial observations, and returns the result.
//
// A save is misled if it was made for the wrong session, or after a save that belongs to another session. Its form then
// showed the wrong evidence, so it may have stored too few observations. derive adds those from the save's lists,
// unless the save does not mention the user.
func (r *replay) derive(user uint64, rows attendance.Observations) (_ attendance.Observations, err error) {
	days, followsOther := r.session.Day.Only(), false
	for _, x := range r.forms {
		// days grows to cover each day for which a save was made or to which it has moved.
		days.Since = min(days.Since, x.dated.Day, x.right.Day)
		days.Until = max(days.Until, x.dated.Day+1, x.right.Day+1)
		followsOther = followsOther || !r.holds(x.save)
		isMisled := followsOther || x.hasMoved()
		if !r.countsFor(x, user) || (x.omits(user) && !x.renewsMarks(rows, isMisled)) {
			continue
		}

		if rows, err = r.applyChanges(x, user, rows); err != nil {
			return nil, err
		}
		if !isMisled || x.omits(user) {
			continue
		}
		if rows, err = r.complete(x, user, rows, days); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// renewsMarks reports whether the events that x stored about a user apply although x does not mention that user. rows
// contains the user's marks so far.
//
// Such events only renew marks that the save found. For a misled save (see derive), they therefore apply only if the
// correct session has marks, too. They never apply for the save that created a roll call. That save found no marks, and
// stored default marks that an earlier save overrules; see withDefaultMarks.
func (x form) renewsMarks(rows attendance.Observations, isMisled bool) bool {
	return !x.isCreation() && (!isMisled || len(rows) > 0)
}

// countsFor reports whether a save counts for a user. A save that has moved yields to a later save only for the people
// whom that save mentions.
//
// For example, part 1 of Tuesday's roll call is saved under Monday. The clock is fixed, and the teacher saves part 2.
// After the time correction, Tuesday has both parts.
func (r *replay) countsFor(x form, user uint64) bool {
	if r.level < attendance.MentionLevel {
		return r.counts(x.save)
	}
	return r.holds(x.save) && !slices.ContainsFunc(r.forms, func(later form) bool {
		isAbout := r.isAboutAll(later.save) || later.listed[user] != 0 || len(later.changes[user]) > 0
		return r.yields(x.save, later.save) && isAbout && !later.omits(user)
	})
}

// applyChanges returns a copy of a user's observations with the additions and deletions that the save x made.
func (r *replay) applyChanges(x form, user uint64, before attendance.Observations) (attendance.Observations, error) {
	rows := slices.Clone(before)
	for _, e := range x.changes[user] {
		f, _ := e.Detail.(attendance.Fact)
		// A teacher's override to Absent removes the marks of presence.
		if c, ok := f.Content.(attendance.Correction); ok && c.Code == attendance.Absent {
			rows = slices.DeleteFunc(rows, attendance.Observed.IsTick)
		}
		o, ok := f.Content.(attendance.Observation)
		if !ok || !r.owns(x.Fact, o) {
			continue
		}

		isAlike := func(old attendance.Observed) bool { return r.isAlike(old.Saw, o.Saw) }
		if e.Type == attendance.FactDeleted {
			isSame := func(old attendance.Observed) bool { return old.ID == f.ID }
			// The deleted observation is not in this session, so delete the equivalent mark instead.
			if !slices.ContainsFunc(rows, isSame) {
				isSame = isAlike
			}
			rows = slices.DeleteFunc(rows, isSame)
			continue
		}

		at := x.rightTime(o)
		// A repeated mark of presence keeps the time of the first mark.
		if i := slices.IndexFunc(before, isAlike); i >= 0 && o.IsTick() {
			at, rows = before[i].At, slices.DeleteFunc(rows, isAlike)
		}
		o, ok, err := r.retime(x.save, o, at)
		if err != nil {
			return nil, err
		}
		if ok {
			rows = append(rows, attendance.Observed{ID: f.ID, Observation: o})
		}
	}
	return rows, nil
}

// rightTime returns the corrected time of an observation that s stored. An observation that was dated less than a
// minute before the save's event keeps that distance. Any other gets the corrected time of the save, because its own
// time came from an earlier mark or from the session's hours.
func (s save) rightTime(o attendance.Observation) attendance.Millis {
	if lag := s.dated.At - o.At; !o.Afterwards && 0 < lag && lag < attendance.MinuteMillis {
		return s.right.At - lag
	}
	return s.right.At
}

// retime returns o, which s stored, as it would be at the corrected time at. ok is false if s has moved to another
// session in which the mark yields no observation.
func (r *replay) retime(
	s save, o attendance.Observation, at attendance.Millis,
) (_ attendance.Observation, ok bool, _ error) {
	if at == s.dated.At && !s.hasMoved() {
		return o, true, nil
	}
	right, ok, err := r.observe(s, o.UserID, o.Saw, at)
	if err != nil || ok || s.hasMoved() {
		right.Origin = o.Origin
		return right, ok, err
	}
	o.At = at
	return o, true, nil
}

// complete adds the mark that the lists of x have for a user, unless rows contains an equivalent mark. It adds no
// absent mark for a user with approved leave on any of the days, because the teacher may have listed the user as
// missing only because of that leave.
func (r *replay) complete(
	x form, user uint64, rows attendance.Observations, days attendance.DayRange,
) (attendance.Observations, error) {
	saw := x.listed[user]
	isAlike := func(o attendance.Observed) bool { return r.isAlike(o.Saw, saw) }
	if !r.keepsEarlier() {
		rows = slices.DeleteFunc(rows, func(o attendance.Observed) bool { return !isAlike(o) })
	}
	if saw == 0 || slices.ContainsFunc(rows, isAlike) || r.leavesMark(x, user, rows) {
		return rows, nil
	}
	if saw == attendance.Absent {
		if hadLeave, err := r.hasLeave(user, days); err != nil || hadLeave {
			return rows, err
		}
	}

	o, ok, err := r.observe(x.save, user, saw, x.right.At)
	if err != nil || !ok {
		return rows, err
	}
	return append(rows, attendance.Observed{Observation: o}), nil
}

// leavesMark reports whether a user's existing mark stands: the user is already marked in the session, and the teacher
// did not change the user's row in x. If x lists another mark, its form preselected that mark from other evidence,
// which may be from the wrong day.
//
// For example, on Tuesday the clock shows Monday evening. The teacher marks Ani absent, and then saves again for Budi.
// The second form shows Ani as present, because she scanned her card on Monday. She stays absent on Tuesday.
func (r *replay) leavesMark(x form, user uint64, rows attendance.Observations) bool {
	if r.level < attendance.UnchangedRowLevel || len(x.changes[user]) > 0 {
		return false
	}
	if r.level < attendance.MentionLevel {
		return slices.ContainsFunc(rows, func(o attendance.Observed) bool { return o.Saw == attendance.Absent })
	}
	return len(rows) > 0
}

// hasLeave reports whether a user has an approved leave note on any of the days.
func (a *applier) hasLeave(user uint64, days attendance.DayRange) (bool, error) {
	entered, err := a.FactsAbout(user, days)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(entered, func(f attendance.Fact) bool {
		n, isNote := f.Content.(attendance.Note)
		return isNote && n.State == attendance.Approved
	}), nil
}

// shiftAtWork moves the observation that shows that a teacher was at work, because the teacher saved a roll call or a
// lesson. Observations about other people move with their roll call or lesson.
func (a *applier) shiftAtWork(x misdated, o attendance.Observation) error {
	if !o.IsOwn() {
		return nil
	}
	stored, ok, err := found(a.Fact(attendance.ObservationFact, x.ID))
	if err != nil || !ok {
		return err
	}
	look, ok, err := a.rightLook(x, o.UserID, o.Day, o.Session)
	if err != nil || !ok {
		return err
	}
	if look.Session.Is(o.Day, o.Session) && o.At < x.correction.From { // It is already corrected.
		return nil
	}
	moved := look.Observation(o.UserID, 0, o.Saw)
	moved.SavedFor = o.SavedFor
	stored.Content = moved
	return a.changeObservation(attendance.FactUpdated, stored)
}

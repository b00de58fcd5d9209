package fsm

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file applies a time correction, which moves the events that a wrong clock has dated, to lessons. Each version of
// a lesson that a teacher stores is a save, and a lesson with all its saves is a history. For example, on Tuesday the
// clock shows Monday, so a teacher's entry for 07:00 overwrites Monday's lesson. The correction moves that save to a
// lesson on Tuesday, and derives Monday's lesson again from its remaining saves.
//
// In names, "right" means by the correct clock. A lesson's slot is its teacher, group and time. An observation is the
// teacher's mark for one pupil, such as present or absent.

// shiftLesson moves a save of a lesson to its correct time and day. The lesson's start and end times stay unchanged.
func (a *applier) shiftLesson(x misdated, l attendance.Lesson) error {
	from, err := a.historyOf(x, x.ID)
	if err != nil {
		return err
	}
	i := from.find(x)
	if i < 0 {
		return nil
	}
	// Such a save changes its day only together with the save that it amends; see dependentSaves.
	if from.saves[i].omitsAllPupils() {
		x.right = from.session.Day
	}
	from.saves[i].right = store.Dating{At: x.rightTimeOf(from.saves[i]), Day: x.right}
	moved := append([]save{from.saves[i]}, a.dependentSaves(from, from.saves[i])...)

	// Find the lesson on the correct day, move the saves there, and rebuild both lessons.
	l.Day = x.right
	id, hasRoom, err := a.targetLesson(from, l.Slot)
	if err != nil || !hasRoom {
		return err
	}
	to, err := a.otherHistory(x, from, id)
	if err != nil {
		return err
	}
	to.session = store.Dating{Day: x.right}
	return a.redate(from, to, moved, a.deriveLesson)
}

// omitsAllPupils reports whether a save changes a lesson without naming any of its pupils. On its own, such a save
// would become a lesson without pupils.
func (s save) omitsAllPupils() bool {
	l, _ := s.Content.(attendance.Lesson)
	return len(l.Unmentioned) > 0 && len(l.Unmentioned) == len(l.Pupils())
}

// dependentSaves returns the saves that directly follow the moved save and only amend it, so that they must move to the
// same day. These are:
//
//   - a save that names no pupil;
//   - a save made on another day than the lesson's, if no earlier save stays in the lesson. For example, Tuesday's
//     lesson was stored under Monday. A teacher who edits its topic on Wednesday means Tuesday's lesson.
func (a *applier) dependentSaves(h history, moved save) (all []save) {
	keepsEarlierSave := false
	for _, s := range h.saves {
		if !h.holds(s) {
			continue
		}
		if s.Seq < moved.Seq {
			keepsEarlierSave = true
			continue
		}

		day, _ := a.Params().Zone.Day(s.right.At)
		follows := s.omitsAllPupils() || (day != s.right.Day && !keepsEarlierSave)
		if s.Seq == moved.Seq || !follows {
			break
		}
		s.right.Day = moved.right.Day
		all = append(all, s)
	}
	return all
}

// targetLesson returns the id of the lesson to which a save for slot moves, or 0 if a lesson must be created. It
// prefers a lesson on that day to which another save of the same history has already moved, and then the lesson that
// has the slot. hasRoom is false if the group already has too many lessons on that day.
func (a *applier) targetLesson(from history, slot attendance.Slot) (id uint64, hasRoom bool, _ error) {
	if slot.Day == from.session.Day {
		return from.stored.ID, true, nil
	}
	for _, s := range from.saves {
		if s.replacedBy == 0 || s.right.Day != slot.Day {
			continue
		}
		e, err := a.Event(s.replacedBy)
		if err != nil {
			return 0, false, err
		}
		derived, _ := e.Detail.(attendance.Fact)
		f, ok, err := found(a.Fact(attendance.LessonFact, derived.ID))
		if err != nil || ok && f.Days() == slot.Day.Only() {
			return f.ID, true, err
		}
	}

	reason, id, err := a.checkSlot(0, slot)
	return id, reason != attendance.TooMany, err
}

// deriveLesson rebuilds a lesson from its history. A save counts if it belongs to the lesson's day, and no later save
// overrides it. The content comes from the last save that counts, and the observations follow from all saves. If no
// save counts, the lesson is deleted.
func (a *applier) deriveLesson(h history) (err error) {
	f := attendance.Fact{ID: h.stored.ID}
	var first attendance.Millis
	var previous attendance.Lesson
	for i, s := range h.saves {
		if !h.holds(s) {
			continue
		}
		l, _ := s.Content.(attendance.Lesson)
		if h.isRearranged(i) { // This save, or an earlier save, has left or joined the lesson.
			l = rebaseLesson(l, previous)
		}
		previous = l
		if !h.counts(s) {
			continue
		}

		// The lesson's time is when its first save that counts was made. An uncorrected save that waited on a phone
		// keeps the phone's time.
		if s.replacedBy == 0 {
			first = cmp.Or(first, s.takenAt())
		}
		first = cmp.Or(first, s.right.At)
		l.Day, l.At = s.right.Day, first
		f.Content = l
	}
	if f.ID == 0 {
		if f.ID, err = a.NewFactID(attendance.LessonFact); err != nil {
			return err
		}
	}

	if err := a.deriveObservations(h, f, lessons{a}); err != nil {
		return err
	}
	return a.saveDerived(h, f)
}

// rebaseLesson returns l as if it had been saved on top of previous, the preceding save on the correct day. Each pupil
// whom l does not mention is present, late or missing as in previous, or is unlisted if previous omits the pupil.
func rebaseLesson(l, previous attendance.Lesson) attendance.Lesson {
	rebase := func(list, before []uint64) []uint64 {
		kept := attendance.Minus(before, attendance.Minus(before, l.Unmentioned))
		return attendance.Union(attendance.Minus(list, l.Unmentioned), kept)
	}
	l.Present, l.Late = rebase(l.Present, previous.Present), rebase(l.Late, previous.Late)
	l.Missing, l.Unmentioned = rebase(l.Missing, previous.Missing), nil
	return l
}

// lessons is the observer for lessons. A pupil has at most one observation per lesson.
type lessons struct{ *applier }

func (lessons) owns(f attendance.Fact, o attendance.Observation) bool { return o.LessonID == f.ID }

func (lessons) listed(s save) map[uint64]attendance.Code {
	l, _ := s.Content.(attendance.Lesson)
	all := make(map[uint64]attendance.Code)
	for _, user := range l.Pupils() {
		all[user] = l.Listed(user)
	}
	return all
}

// isAboutAll is true, because a pupil whom a lesson does not list is not part of it.
func (lessons) isAboutAll(save) bool { return true }

func (x lessons) observe(
	s save, user uint64, saw attendance.Code, at attendance.Millis,
) (_ attendance.Observation, ok bool, _ error) {
	l, _ := s.Content.(attendance.Lesson)
	l.Day = s.right.Day
	f, err := x.scheduleOn(user, l.Day)
	if err != nil {
		return attendance.Observation{}, false, err
	}
	look, isDuring := f.LookAtLesson(l.Slot, at)
	o := look.Observation(user, l.GroupID, saw)
	if x.level >= attendance.SavedAtLevel {
		o.Origin = l.Observation(user, look).Origin
	}
	// A mark needs a lesson within the pupil's session. An activity, which has no bell periods, yields no absent mark.
	return o, isDuring && (o.IsTick() || l.HasPeriods), nil
}

func (lessons) isAlike(a, b attendance.Code) bool { return a == b }

func (lessons) keepsEarlier() bool { return false }

package fsm

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A lesson is a teacher's journal entry for one group, with the pupils who were present, late or missing. It is stored
// as a fact, the general form of everything that people enter. Two other kinds of fact come with it. An observation is
// the teacher's mark for one pupil. A report says that a missing pupil is sick or excused. It is stored as a leave
// request: a note that the homeroom teacher has yet to approve.

// putLesson stores a lesson, its observations and its leave requests, or refuses all of them. Each gets its own event.
// The lesson's event comes last, and is the decision.
func (a *applier) putLesson(b attendance.PutFact, l attendance.Lesson) (attendance.Outcome, error) {
	var before attendance.Lesson
	typ := attendance.FactCreated
	// A new lesson cannot be dated in the future. An update keeps the original time.
	l.At = min(cmp.Or(l.At, a.Meta().Clock), a.Meta().Clock)
	if b.ID != 0 {
		old, reason, err := a.changeableFact(attendance.LessonFact, b.ID, b.Seq)
		if err != nil || reason != attendance.NoReason {
			return a.refuseOrFail(reason, b.ID, err)
		}
		before, _ = old.Content.(attendance.Lesson)
		typ, l.At = attendance.FactUpdated, before.At
	}

	// Check everything first, because a refusal must change nothing.
	if reason, err := a.checkLesson(before, l); err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, b.ID, err)
	}
	if reason, subject, err := a.checkSlot(b.ID, l.Slot); err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, subject, err)
	}
	outdated, err := a.outdatedRequests(b.ID, before, l)
	if err != nil {
		return attendance.Outcome{}, err
	}
	requests, reason, err := a.requestsOf(l, outdated)
	if err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, b.ID, err)
	}

	// Store the leave requests, then the observations, and then the lesson itself.
	if err := a.withdrawRequests(outdated); err != nil {
		return attendance.Outcome{}, err
	}
	for _, f := range requests {
		if _, err := a.withoutKey().saveFact(attendance.FactCreated, f); err != nil {
			return attendance.Outcome{}, err
		}
	}

	id := b.ID
	if id == 0 {
		if id, err = a.NewFactID(attendance.LessonFact); err != nil {
			return attendance.Outcome{}, err
		}
	}
	if err := a.changeObservations(l.Observations, id); err != nil {
		return attendance.Outcome{}, err
	}
	l.Reports, l.Observations = nil, attendance.ObservationChanges{} // They were stored as separate facts.
	return a.saveFact(typ, attendance.Fact{ID: id, Content: l})
}

// deleteLesson deletes a lesson with its observations, and withdraws its pending leave requests.
func (a *applier) deleteLesson(f attendance.Fact, l attendance.Lesson) (attendance.Outcome, error) {
	outdated, err := a.outdatedRequests(f.ID, l, attendance.Lesson{})
	if err != nil {
		return attendance.Outcome{}, err
	}

	// The search includes the adjacent days, because a night session may count for another day than its lesson.
	isOfLesson := func(o attendance.Observed) bool { return o.LessonID == f.ID }
	if err := a.deleteObservations(l.Pupils(), l.Days().Widen(1), isOfLesson); err != nil {
		return attendance.Outcome{}, err
	}
	if err := a.withdrawRequests(outdated); err != nil {
		return attendance.Outcome{}, err
	}
	return a.saveFact(attendance.FactDeleted, f)
}

// checkLesson returns UnknownGroup or UnknownUser if l refers to a group or a user that does not exist, and otherwise
// NoReason. before is the stored version, or zero for a new lesson.
func (a *applier) checkLesson(before, l attendance.Lesson) (attendance.Reason, error) {
	if l.GroupID != before.GroupID || !a.IsArchived(l.GroupID) { // The lessons of a deleted group can be corrected.
		_, ok, err := found(a.Group(l.GroupID))
		if err != nil {
			return attendance.NoReason, err
		}
		if !ok {
			return attendance.UnknownGroup, nil
		}
	}

	// ForID is the teacher for whom this teacher substituted, or 0.
	people := append(l.Pupils(), l.TeacherID, l.ForID)
	if slices.Max(people) >= a.Meta().NextUser || a.namesUnknownUser(l.Observations) { // Users are never deleted.
		return attendance.UnknownUser, nil
	}
	return attendance.NoReason, nil
}

// checkSlot returns the reason why the lesson id cannot have a slot (a group, a teacher and hours on a day), or
// NoReason. The reason is LessonExists if another lesson has the slot, and subject is then that lesson's id. It is
// TooMany if the group's day is full. Except with LessonExists, subject is id.
func (a *applier) checkSlot(id uint64, slot attendance.Slot) (_ attendance.Reason, subject uint64, _ error) {
	others := 0
	for f, err := range a.LessonsOfGroup(slot.GroupID, slot.Day.Only()) {
		other, _ := f.Content.(attendance.Lesson)
		switch {
		case err != nil:
			return attendance.NoReason, id, err
		case f.ID == id:
		case other.Repeats(slot):
			return attendance.LessonExists, f.ID, nil
		default:
			others++
		}
	}

	if others >= attendance.MaxLessons {
		return attendance.TooMany, id, nil
	}
	return attendance.NoReason, id, nil
}

// requestsOf returns the leave requests to create for the reports in l, or the reason to refuse the lesson. It skips a
// report that an existing note covers, unless that note is in outdated. For example, if the teachers at 07:00 and at
// 08:45 both report a pupil sick for the day, the homeroom teacher gets one request.
func (a *applier) requestsOf(
	l attendance.Lesson, outdated []attendance.Fact,
) (requests []attendance.Fact, _ attendance.Reason, _ error) {
	for _, r := range l.Reports {
		if r.IsRetraction() {
			continue
		}
		request := attendance.Fact{Content: l.Request(r)}
		entered, err := a.FactsAbout(r.UserID, request.Days())
		if err != nil {
			return nil, attendance.NoReason, err
		}
		isKnown := slices.ContainsFunc(entered, func(f attendance.Fact) bool {
			n, isNote := f.Content.(attendance.Note)
			isOutdated := slices.ContainsFunc(outdated, func(old attendance.Fact) bool { return old.ID == f.ID })
			return isNote && !isOutdated && l.IsKnownFrom(a.level, n, r)
		})
		if isKnown {
			continue
		}

		if reason, err := a.checkFact(request); err != nil || reason != attendance.NoReason {
			return nil, reason, err
		}
		requests = append(requests, request)
	}
	return requests, attendance.NoReason, nil
}

// outdatedRequests returns the pending leave requests of lesson id that its next version contradicts. after is zero for
// a deletion.
//
// For example, a teacher reports a pupil sick at 07:20. If she changes that to excused, missing or late at 07:30, the
// request is outdated. After a change to late, the request stays as long as another lesson of the group marks the pupil
// absent, because that lesson's report may have been dropped as a duplicate.
func (a *applier) outdatedRequests(id uint64, before, after attendance.Lesson) (all []attendance.Fact, _ error) {
	for _, user := range before.Missing {
		entered, err := a.FactsAbout(user, before.Days().Widen(1))
		if err != nil {
			return nil, err
		}

		for _, f := range entered {
			n, isNote := f.Content.(attendance.Note)
			if !isNote || !before.HasRequested(n) {
				continue
			}

			// If the pupil is still missing, only a report with another code outdates the request.
			isOutdated := slices.ContainsFunc(after.Reports, func(r attendance.LeaveReport) bool {
				return r.UserID == user && r.Code != n.Code
			})
			// The lesson no longer lists the pupil as missing on that day.
			if after.Day != before.Day || after.Listed(user) != attendance.Absent {
				isShared, err := a.isMissedElsewhere(id, before.Slot, n)
				if err != nil {
					return nil, err
				}
				isOutdated = !isShared
			}
			if isOutdated {
				all = append(all, f)
			}
		}
	}
	return all, nil
}

// isMissedElsewhere reports whether the leave request n covers another lesson of slot's group and day that marks the
// pupil absent.
func (a *applier) isMissedElsewhere(id uint64, slot attendance.Slot, n attendance.Note) (bool, error) {
	for f, err := range a.LessonsOfGroup(slot.GroupID, slot.Day.Only()) {
		if err != nil {
			return false, err
		}
		other, _ := f.Content.(attendance.Lesson)
		isMissed := f.ID != id && other.Listed(n.UserID) == attendance.Absent
		if isMissed && other.IsKnownFrom(a.level, n, other.ReportOf(n)) {
			return true, nil
		}
	}
	return false, nil
}

// withdrawRequests withdraws leave requests, each with its own event.
func (a *applier) withdrawRequests(requests []attendance.Fact) error {
	for _, f := range requests {
		n, _ := f.Content.(attendance.Note)
		n.State = attendance.Withdrawn
		f.Content = n
		if _, err := a.withoutKey().saveFact(attendance.FactUpdated, f); err != nil {
			return err
		}
	}
	return nil
}

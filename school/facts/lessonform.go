package facts

import (
	"cmp"
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// LessonForm describes the form on which a teacher has entered a lesson. That form may have waited on her phone. The
// zero value represents an API request.
type LessonForm struct {
	// TakenAt is when the teacher saved the form, by the clock of the site; 0 for now.
	TakenAt attendance.Millis
	// ChangedAt has the times of the rows that she has changed while the form waited, by user.
	ChangedAt map[uint64]attendance.Millis
	// Shown has the rows of a new lesson as they began, by user.
	Shown map[uint64]attendance.Expectation
	// SkipsLeavers leaves out the pupils who are no longer in the group, instead of refusing the lesson.
	SkipsLeavers bool
}

// savedAt returns when the teacher saved the row of a user, or the whole form for the user 0. The time comes from a
// phone, so it is kept between the earliest time for that lesson and the present.
func (f LessonForm) savedAt(s *access.Scope, slot attendance.Slot, user uint64) attendance.Millis {
	now, earliest := s.Now(), s.Params().Zone.At(slot.Day, slot.From-LessonLead)
	return min(max(cmp.Or(f.ChangedAt[user], f.TakenAt, now), earliest), now)
}

// checkMonth returns a problem if the month of a lesson was closed while its form waited. The journal was printed
// without that lesson, and no person has chosen to change it.
func (f LessonForm) checkMonth(s *access.Scope, l attendance.Lesson) error {
	if f.TakenAt == 0 {
		return nil
	}
	closings, err := s.Closings(l.GroupID, l.Days())
	if err != nil || len(closings) == 0 {
		return err
	}
	if closings[0].At <= f.TakenAt {
		return nil
	}
	return problem.New(problem.CodeMonthClosed, "The month was closed while this lesson waited. Ask an administrator.")
}

// rewind returns the facts of a user up to the time at which the teacher saved that user's row.
func (f LessonForm) rewind(
	s *access.Scope, slot attendance.Slot, user uint64, all attendance.JudgeInput,
) (attendance.JudgeInput, error) {
	if f.TakenAt == 0 {
		return all, nil
	}
	then, _, err := s.Rewind(all, f.savedAt(s, slot, user))
	return then, err
}

// skipLeavers returns a lesson without the pupils who are not in its group. A retry skips the same pupils as the first
// request, because the key belongs to that command. A lesson that would have no pupil left stays whole, and is refused.
func skipLeavers(
	ctx context.Context, c *access.Caller, key string, before, l attendance.Lesson,
) (attendance.Lesson, error) {
	var skipped []uint64
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		s.MarkChecked() // The caller learns the result only if the lesson is stored.
		first, err := firstEvent(s, c.Principal(), key)
		if err != nil {
			return err
		}
		if stored, ok := first.Detail.(attendance.Fact); ok {
			skipped = attendance.Minus(l.Pupils(), as[attendance.Lesson](stored.Content).Pupils())
			return nil
		}
		skipped, err = leavers(s, before, l)
		return err
	})
	if err != nil {
		return l, problem.NotDone(key, err)
	}
	if len(skipped) == len(l.Pupils()) {
		return l, nil
	}
	return l.Without(skipped), nil
}

// leavers returns the added pupils of a lesson whom a new form would no longer show.
func leavers(s *access.Scope, before, l attendance.Lesson) (users []uint64, _ error) {
	register, err := s.Register(l.Days())
	if err != nil {
		return nil, err
	}

	for _, id := range addedPupils(before, l) {
		u, f, err := register.Read(id)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		if u.Role != attendance.Student || u.Erased || !f.InAny(l.Day, l.GroupID) {
			users = append(users, id)
		}
	}
	return users, nil
}

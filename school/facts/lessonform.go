package facts

import (
	"cmp"
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// LessonForm describes the form on which a teacher entered a lesson. A form that was saved offline waits on the
// teacher's phone, and may reach the server much later. The zero value represents an API request.
type LessonForm struct {
	// TakenAt is when the teacher saved the form, by the school's clock; 0 for now.
	TakenAt attendance.Millis
	// ChangedAt contains, by user, the time at which the teacher edited that user's row while the form waited.
	ChangedAt map[uint64]attendance.Millis
	// Shown contains, by user, what the form of a new lesson showed before the teacher changed anything: at school,
	// away, or unknown.
	Shown map[uint64]attendance.Expectation
	// Retracted contains the pupils whom the teacher has changed from sick or excused to missing.
	Retracted []uint64
	// SkipsLeavers leaves out the pupils who are no longer in the group, instead of refusing the lesson.
	SkipsLeavers bool
}

// savedAt returns when the teacher saved the row of a user, or the whole form if user is 0. The time comes from a
// phone, so it is clamped: it is no earlier than [LessonLead] before the lesson, and no later than now.
func (f LessonForm) savedAt(s *access.Scope, slot attendance.Slot, user uint64) attendance.Millis {
	now, earliest := s.Now(), s.Params().Zone.At(slot.Day, slot.From-LessonLead)
	return min(max(cmp.Or(f.ChangedAt[user], f.TakenAt, now), earliest), now)
}

// checkMonth returns a problem if the month of a lesson was closed while its form waited. Closing made the month's list
// of lessons final without that lesson, and a delayed upload must not change it silently.
func (f LessonForm) checkMonth(s *access.Scope, l attendance.Lesson) error {
	if f.TakenAt == 0 {
		return nil
	}
	closings, err := unchecked.Tx(s).Closings(l.GroupID, l.Days())
	if err != nil || len(closings) == 0 {
		return err
	}
	if closings[0].At <= f.TakenAt {
		return nil
	}
	return problem.New(problem.CodeMonthClosed, "The month was closed while this lesson waited. Ask an administrator.")
}

// rewind returns a user's attendance data (all) as it was when the teacher saved that user's row. Check-ins and leave
// from later times are left out.
func (f LessonForm) rewind(
	s *access.Scope, slot attendance.Slot, user uint64, all attendance.EvalInput,
) (attendance.EvalInput, error) {
	if f.TakenAt == 0 {
		return all, nil
	}
	then, _, err := unchecked.Tx(s).Rewind(all, f.savedAt(s, slot, user))
	return then, err
}

// skipLeavers returns l without the added pupils who are no longer in its group. A retry skips the same pupils as the
// first request, because its idempotency key requires the same command. If no pupil would remain, l is returned
// unchanged, and is refused later.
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
		// For a retry, skip the pupils whom the stored lesson lacks.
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
	register, err := unchecked.Tx(s).Register(l.Days())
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

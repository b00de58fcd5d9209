package facts

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// Users must not change their own attendance codes (such as present or late). A special day, which is a day off or a
// day with other hours, could do so indirectly. For example, a teacher at the front desk who arrived at 07:20 could
// move today's start from 07:00 to 07:30, and no longer be late. Such a special day is stored with an exception: on the
// days that have begun, it does not apply to its author.

// keepOwnCodes returns changed, with an exception for the caller if the special day would otherwise alter the
// caller's attendance codes on a day that has begun. changed is nil for a deletion. It returns a problem if no
// exception prevents that.
//
// A school may have only one administrator, so an administrator can always give everyone a day off, and delete a
// mistake. The front desk and the principal can also close the school for everyone, and undo that.
func keepOwnCodes(s *access.Scope, old attendance.Fact, changed attendance.Content) (attendance.Content, error) {
	if (old.Content == nil || closesSchool(old.Content)) && (changed == nil || closesSchool(changed)) {
		return changed, nil // The change only closes the whole school, or undoes that.
	}

	// List the exceptions to try, from the weakest to the strongest. s.Viewer is the caller.
	day, isAdmin := as[attendance.SpecialDay](changed), s.Viewer.Role == attendance.Admin
	exceptions := []attendance.Exception{{}} // The zero value stands for no exception.
	switch {
	case isAdmin && len(day.Groups)+len(day.Sessions) == 0:
		// An administrator may delete any special day and give everyone a day off.
		return changed, nil
	case changed != nil && (isAdmin || len(day.Groups) == 0):
		// A caller who is not an administrator gets an exception only from a special day for the whole school. The
		// caller's earlier exception is tried first, and then an exception that covers all days that have begun.
		if earlier := as[attendance.SpecialDay](old.Content).Except; earlier.UserID == s.Viewer.ID {
			exceptions = append(exceptions, earlier)
		}
		until := min(begunDays(s).Until, day.Last+1)
		exceptions = append(exceptions, attendance.Exception{UserID: s.Viewer.ID, Until: until})
	}

	// Use the first exception that leaves the caller's codes as they are.
	for _, except := range exceptions {
		if changed != nil {
			day.Except = except
			changed = day
		}
		if changes, err := changesOwnCodes(s, old, changed); err != nil || !changes {
			return changed, err
		}
	}
	return nil, refusal(attendance.OwnCase)
}

// begunDays returns the days that may have begun: all days up to and including today (Until is exclusive). For callers
// other than administrators it includes tomorrow, because they can change tomorrow's hours only after the check-in for
// one of tomorrow's sessions has opened.
func begunDays(s *access.Scope) attendance.DayRange {
	if s.Viewer.Role == attendance.Admin {
		return attendance.DayRange{Until: s.Today() + 1}
	}
	return attendance.DayRange{Until: s.Today() + 2}
}

// changesOwnCodes reports whether replacing a special day could change one of the caller's attendance codes on a day
// that has begun. old has no content for a new special day, and changed is nil for a deletion.
func changesOwnCodes(s *access.Scope, old attendance.Fact, changed attendance.Content) (bool, error) {
	for _, c := range []attendance.Content{old.Content, changed} {
		if c == nil || c.Days().Within(begunDays(s)).IsEmpty() {
			continue
		}
		days := c.Days().Within(begunDays(s))
		// Read the caller's attendance data. Add a day on each side, because the new hours may last overnight.
		register, err := unchecked.Tx(s).Register(days.Widen(1))
		if err != nil {
			return false, err
		}
		_, before, err := register.Read(s.Viewer.ID)
		if err != nil {
			return false, err
		}

		// Compare it with a copy in which the special day is replaced.
		after := before
		after.Entered = withoutSpecialDay(before.Entered, old.ID)
		if day, ok := changed.(attendance.SpecialDay); ok {
			after.Entered = withSpecialDay(before.Entered, old, day.For(s.Viewer.ID))
		}
		for day := days.Since; day < days.Until; day++ {
			if mayDiffer(before, after, day, s.Now()) {
				return true, nil
			}
		}
	}
	return false, nil
}

// mayDiffer reports whether the data a and b give a person different attendance codes on a day, either now or after a
// check-in that is still to come.
func mayDiffer(a, b attendance.EvalInput, day attendance.Day, now attendance.Millis) bool {
	// Evaluate computes one mark, with the attendance code, for each session of the day.
	marks := attendance.Evaluate(a, day, now).Marks
	same := func(x, y attendance.Mark) bool { return x.Code == y.Code && x.Late == y.Late }
	if !slices.EqualFunc(marks, attendance.Evaluate(b, day, now).Marks, same) {
		return true
	}
	if len(marks) == 0 {
		return false
	}
	// The codes agree so far. They can still come to differ in a session whose hours differ, if the person has yet to
	// arrive and the later of the two end times has not passed.
	others := b.Sessions(day)
	for i, h := range a.Sessions(day) {
		if h != others[i] && marks[i].ArrivedAt == 0 && now < a.Zone.At(day, max(h.End, others[i].End)+1) {
			return true
		}
	}
	return false
}

// MayDeleteSpecialDay reports whether the caller may delete a special day.
func MayDeleteSpecialDay(s *access.Scope, f attendance.Fact) bool {
	_, err := keepOwnCodes(s, f, nil)
	return err == nil && MayChange(s, f.Content, nil)
}

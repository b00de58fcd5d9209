package lessons

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// A course is what one teacher, its owner, teaches to a group in one subject. It includes the lessons of her
// substitutes. The school enters no timetable, so courses are not stored. This file infers them from earlier lessons,
// so that a new lesson's form can suggest the subject and the pupils.

const (
	week        = 7                     // days
	recentWeeks = 2                     // number of past school weeks that show which lessons are usual
	lookBack    = access.LessonLookBack // days in which earlier lessons are searched
)

// ownerOf returns the teacher to whose course a lesson belongs. ForID is set if a substitute held it for that teacher.
func ownerOf(l attendance.Lesson) uint64 { return cmp.Or(l.ForID, l.TeacherID) }

// isByOwner reports whether the owner of the course has held the lesson, rather than a substitute.
func isByOwner(l attendance.Lesson) bool { return ownerOf(l) == l.TeacherID }

// courseTitle returns the subject of the course to which a stored lesson belongs. It prefers the owner's lessons. If a
// substitute enters "Science" during the owner's mathematics period, the course is still mathematics.
func courseTitle(s *access.Scope, l attendance.Lesson) (string, error) {
	if isByOwner(l) {
		return l.Title, nil
	}
	days := attendance.DayRange{Since: l.Day - lookBack, Until: l.Day + 1}
	held, _, err := List{Days: days, GroupID: l.GroupID, TeacherID: l.ForID}.read(s, isByOwner)
	if err != nil {
		return "", err
	}

	var earlier []attendance.Lesson
	for _, m := range slices.Backward(held) {
		earlier = append(earlier, m.Lesson)
	}
	return cmp.Or(usualTitle(earlier, l), l.Title), nil
}

// usualTitle returns the subject of the first lesson in all that has the same weekday and time as l. If there is none,
// it returns the subject of all[0], or "" for an empty list.
func usualTitle(all []attendance.Lesson, l attendance.Lesson) string {
	if len(all) == 0 {
		return ""
	}
	weekly := slices.IndexFunc(all, func(x attendance.Lesson) bool { return inOneSlot(x, l) })
	return all[max(weekly, 0)].Title
}

// inOneSlot reports whether two lessons are on the same weekday at the same time. Periods are compared by number,
// because special hours change their times.
func inOneSlot(a, b attendance.Lesson) bool {
	if a.Day.Weekday() != b.Day.Weekday() {
		return false
	}
	if a.HasPeriods && b.HasPeriods {
		return a.First <= b.Last && b.First <= a.Last
	}
	return a.From < b.Until && b.From < a.Until
}

// recentSince returns the day that lies recentWeeks school weeks before a lesson. It skips a week in which the lesson
// could not take place: on a holiday, or for period 8 on the short days of Ramadan. If l has no group, it skips every
// week with a special day on that weekday. That result is early enough for all lessons of l's day.
func recentSince(s *access.Scope, l attendance.Lesson) (attendance.Day, error) {
	day := l.Day
	for weeks := 0; weeks < recentWeeks && day-week >= l.Day-lookBack; {
		day -= week
		isLost, err := isLostOn(s, l, day)
		if err != nil {
			return 0, err
		}
		if !isLost {
			weeks++
		}
	}
	return day, nil
}

// isLostOn reports whether a special day (a holiday, or a day with other hours) leaves no room on day for the weekly
// lesson l. If l has no group, any special day counts.
func isLostOn(s *access.Scope, l attendance.Lesson, day attendance.Day) (bool, error) {
	site, err := s.SiteFacts(day.Only().Widen(1))
	if err != nil {
		return false, err
	}
	isSpecial := slices.ContainsFunc(site.Entered, func(f attendance.Fact) bool {
		return f.Kind() == attendance.SpecialDayFact && f.Days().Has(day)
	})
	if !isSpecial || l.GroupID == 0 {
		return isSpecial, nil
	}

	periods, err := PeriodsOn(unchecked.Tx(s), l.GroupID, day)
	if err != nil {
		return false, err
	}
	_, _, hasTimes := periods.Times(l.First, l.Last)
	return len(periods) == 0 || (l.HasPeriods && !hasTimes), nil
}

// leftOut returns the members of the group who probably do not take part in the new lesson l, and whom its form shows
// as NotPart. For example, a religion lesson has only some pupils of a class. course contains the earlier lessons with
// pupils, the latest first.
//
// The form copies its pupils from earlier lessons:
//
//   - It normally copies the last lesson on the same weekday and time. So a remedial period at another time changes
//     nothing.
//   - If that lesson had under half of the pupils of the one before it, the form copies the earlier one. Either two
//     halves of the class take turns, or the last lesson was a remedial period.
//   - If the course has no lesson at that time, the form includes all pupils of the course.
//   - A member who has joined the group since is always included.
func leftOut(s *access.Scope, l attendance.Lesson, course []attendance.Lesson) ([]uint64, error) {
	// skippedPupils contains the pupils of a last lesson that is passed over. They count as members, so they are left
	// out unless the copied lesson lists them.
	var skippedPupils []uint64
	weekly := slices.DeleteFunc(slices.Clone(course), func(x attendance.Lesson) bool {
		return x.Day == l.Day || !inOneSlot(x, l)
	})
	switch {
	case len(weekly) > 1 && interrupts(weekly[0], weekly[1]):
		course, skippedPupils = weekly[1:2], weekly[0].Pupils()
	case len(weekly) > 0:
		course = weekly[:1]
	case len(course) == 0:
		return nil, nil
	}

	members, err := unchecked.Tx(s).MembersDuring(l.GroupID, course[0].Days())
	if err != nil {
		return nil, err
	}
	members = attendance.Union(members, skippedPupils)
	for _, x := range course {
		members = attendance.Minus(members, x.Pupils())
	}
	return members, nil
}

// interrupts reports whether the later of two lessons includes under half of the pupils of the earlier one. It is false
// for two lessons on the same day.
func interrupts(last, before attendance.Lesson) bool {
	later, earlier := last.Pupils(), before.Pupils()
	shared := len(later) + len(earlier) - len(attendance.Union(later, earlier))
	return last.Day != before.Day && 2*shared < len(earlier)
}

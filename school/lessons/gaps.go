package lessons

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/register"
)

// This file finds the classes whose teacher seems not to have come, so that the front desk can send a substitute. The
// school enters no timetable, so the only sign is that no lesson has been entered for the current period. Earlier weeks
// show who usually teaches then. A register.Roll is a class list with today's attendance.

const gapAfter attendance.Minute = 10 // how long after the start of a period a missing lesson becomes a gap

// Gap is a running period in which pupils of a class have no lesson. It only alerts the front desk. It is never stored
// or counted, because the teacher may be in the room without a network connection.
type Gap struct {
	Group           attendance.Group
	Waiting, Pupils int // the pupils without a lesson, and all of the class

	// Lesson is the entry that is missing. Its group, subject and teacher are those that the waiting pupils usually
	// have in that period. Without a usual lesson, it has the class and the period only.
	Lesson  attendance.Lesson
	Teacher register.Member // the usual teacher, with today's attendance; zero if unknown
}

// Gaps returns the current gaps of those classes whose lessons the caller may see. next is the time at which the result
// may change even without a new event, or 0.
//
// In a period from 08:45 to 09:30, a pupil who should be in a lesson counts as waiting from 08:55 on. The pupil is
// served, and stops waiting, when a teacher of any group enters a lesson for that period that lists the pupil. An entry
// without pupils, such as a cancelled lesson, serves all members of its group.
//
// A class has a gap if over a quarter of its pupils wait. So two pupils who are not in the religion lesson cause no
// gap. Fewer pupils suffice if a small elective seems to lack its entry: a waiting pupil is at school, and most pupils
// of that pupil's usual lesson are not served. A class without any lesson in the last two school weeks has no gaps.
func Gaps(s *access.Scope, classes []register.Roll) (gaps []Gap, next attendance.Millis, _ error) {
	if !s.HasLessons() {
		return nil, 0, nil
	}
	bells, errBells := ReadBells(s)
	sees, err := s.SeesLessons()
	if err := cmp.Or(errBells, err); err != nil {
		return nil, 0, err
	}

	zone := s.Params().Zone
	today, minute := zone.Day(s.Now())
	w := gapFinder{s, attendance.Minute(minute), make(map[attendance.Day][]Marked), make(map[Period]map[uint64]bool)}
	for _, class := range classes {
		l := attendance.Lesson{Slot: attendance.Slot{GroupID: class.Group.ID, Day: today}}
		if class.Group.Kind != attendance.Class || !sees(l) {
			continue
		}
		periods, err := bells.On(unchecked.Tx(s), l.GroupID, today)
		if err != nil {
			return nil, 0, err
		}
		if change, ok := periods.nextGapChange(w.now); ok {
			next = min(cmp.Or(next, attendance.MaxMillis), zone.At(today, change))
		}

		p, isRunning := periods.At(w.now)
		if !isRunning || w.now < p.From+gapAfter {
			continue
		}
		l.From, l.Until = p.From, p.Until
		l.First, l.Last = p.Number, p.Number
		l.HasPeriods = true
		gap, isOpen, err := w.gapOf(class, l)
		if err != nil {
			return nil, 0, err
		}
		if isOpen {
			gaps = append(gaps, gap)
		}
	}

	// A gap may also open when a lesson ends; see fills.
	for _, m := range w.lessons[today] {
		if m.Until > w.now {
			next = min(cmp.Or(next, attendance.MaxMillis), zone.At(today, m.Until))
		}
	}
	return gaps, next, nil
}

// nextGapChange returns the next minute at which a gap may begin or end, and reports whether the day has one.
func (all Periods) nextGapChange(now attendance.Minute) (attendance.Minute, bool) {
	for _, p := range all {
		for _, change := range []attendance.Minute{min(p.From+gapAfter, p.Until), p.Until} {
			if change > now {
				return change, true
			}
		}
	}
	return 0, false
}

// gapFinder caches the data that all classes share during one call of Gaps.
type gapFinder struct {
	*access.Scope
	now     attendance.Minute
	lessons map[attendance.Day][]Marked // see lessonsOn
	served  map[Period]map[uint64]bool  // see servedDuring
}

// gapOf returns the gap of a class in the period of l, and reports whether there is one.
func (w gapFinder) gapOf(class register.Roll, l attendance.Lesson) (_ Gap, isOpen bool, _ error) {
	served, err := w.servedDuring(l.Slot)
	if err != nil {
		return Gap{}, false, err
	}
	pupils := class.Only(func(m register.Member) bool { return m.Role == attendance.Student })
	// A pupil waits who has no lesson, although the pupil should be in one both now and gapAfter ago.
	waiting := pupils.Only(func(m register.Member) bool {
		return !served[m.ID] && m.OwesLesson(l.Day, w.now) && m.OwesLesson(l.Day, w.now-gapAfter)
	}).Members
	if len(waiting) == 0 {
		return Gap{}, false, nil
	}

	since, err := recentSince(w.Scope, l)
	if err != nil {
		return Gap{}, false, err
	}
	usual, err := w.usual(l, since, waiting)
	if err != nil {
		return Gap{}, false, err
	}

	gap := Gap{Group: class.Group, Waiting: len(waiting), Pupils: len(pupils.Members), Lesson: l}
	isOpen = gap.Waiting == gap.Pupils || attendance.ExceedsQuarter(gap.Waiting, gap.Pupils)
	// Without a usual lesson, report the gap only if the class has recorded any lesson recently.
	if usual.GroupID == 0 {
		isInUse, err := w.hasLesson(l.GroupID, attendance.DayRange{Since: since, Until: l.Day + 1})
		return gap, isOpen && isInUse, err
	}

	// A small elective has a gap if one of its waiting pupils is at school, and most of its pupils have no lesson.
	unserved := slices.DeleteFunc(usual.Pupils(), func(id uint64) bool { return served[id] })
	isAwaited := slices.ContainsFunc(waiting, func(m register.Member) bool {
		return m.Arrived() && usual.Listed(m.ID) != 0
	})
	isOpen = isOpen || (isAwaited && 2*len(unserved) > len(usual.Pupils()))

	teachers, err := register.ReadMembers(w.Scope, []uint64{ownerOf(usual)})
	if err != nil {
		return Gap{}, false, err
	}
	if len(teachers) > 0 {
		gap.Teacher = teachers[0]
	}
	gap.Lesson.GroupID, gap.Lesson.TeacherID = usual.GroupID, gap.Teacher.ID
	gap.Lesson.Title, err = courseTitle(w.Scope, usual)
	return gap, isOpen, err
}

// fills reports whether one of today's entries counts as the lesson of a period. It must cover at least half of the
// period, or cover a part of it and not have ended yet. After 07:05, a reading activity from 06:45 to 07:05 does not
// fill the period from 07:00 to 07:40.
func (w gapFinder) fills(entry, period attendance.Slot) bool {
	shared := min(entry.Until, period.Until) - max(entry.From, period.From)
	return 2*shared >= period.Until-period.From || (shared > 0 && w.now < entry.Until)
}

// lessonsOn returns all lessons of a day.
func (w gapFinder) lessonsOn(day attendance.Day) ([]Marked, error) {
	if all, isKept := w.lessons[day]; isKept {
		return all, nil
	}
	all, _, err := List{Days: day.Only()}.read(w.Scope, anyLesson)
	if err != nil {
		return nil, err
	}
	w.lessons[day] = all
	return all, nil
}

// servedDuring returns the pupils who have an entry that fills a slot of today.
func (w gapFinder) servedDuring(slot attendance.Slot) (map[uint64]bool, error) {
	key := Period{From: slot.From, Until: slot.Until}
	if served, isKept := w.served[key]; isKept {
		return served, nil
	}
	all, err := w.lessonsOn(slot.Day)
	if err != nil {
		return nil, err
	}

	served := make(map[uint64]bool)
	for _, m := range all {
		if !w.fills(m.Slot, slot) {
			continue
		}
		pupils := m.Pupils()
		if len(pupils) == 0 {
			if pupils, err = unchecked.Tx(w).MembersDuring(m.GroupID, m.Days()); err != nil {
				return nil, err
			}
		}
		for _, id := range pupils {
			served[id] = true
		}
	}
	w.served[key] = served
	return served, nil
}

// usual returns the lesson that the waiting pupils usually have in the period of l, or zero. It goes back week by week,
// as far as since, until it finds a lesson of their class or one that lists any of them. In that week, it picks the
// lesson that lists most of them. It skips a course whose lesson is already entered for today.
func (w gapFinder) usual(
	l attendance.Lesson, since attendance.Day, waiting []register.Member,
) (usual attendance.Lesson, _ error) {
	today, err := w.lessonsOn(l.Day)
	if err != nil {
		return usual, err
	}

	most := -1
	for day := l.Day - week; day >= since && most < 0; day -= week {
		earlier, err := w.lessonsOn(day)
		if err != nil {
			return usual, err
		}
		for _, m := range earlier {
			if !m.HasPeriod(l.First) || slices.ContainsFunc(today, func(x Marked) bool {
				return x.GroupID == m.GroupID && ownerOf(x.Lesson) == ownerOf(m.Lesson) && w.fills(x.Slot, l.Slot)
			}) {
				continue
			}
			listed := register.Roll{Members: waiting}.Only(func(p register.Member) bool { return m.Listed(p.ID) != 0 })
			// A lesson of the class itself qualifies even if it lists none of them. That is why most starts at -1.
			if n := len(listed.Members); n > most && (n > 0 || m.GroupID == l.GroupID) {
				usual, most = m.Lesson, n
			}
		}
	}
	return usual, nil
}

// hasLesson reports whether a group has a lesson on some days.
func (w gapFinder) hasLesson(group uint64, days attendance.DayRange) (bool, error) {
	for _, err := range unchecked.Tx(w).LessonsOfGroup(group, days) {
		return err == nil, err
	}
	return false, nil
}

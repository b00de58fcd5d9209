package lessons

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
)

const (
	gapAfter attendance.Minute = 10 // from the start of a period
	gapDays  attendance.Day    = 14 // a class without a lesson in these days has no gaps
)

// Gap is a running period for which a class has no lesson. It only prompts the front desk, and is never stored or
// counted: the teacher may be in the room without a signal.
type Gap struct {
	Group  attendance.Group
	Period Period

	// These are of that period in the last week that had a lesson then; zero for none.
	Title   string
	Teacher register.Member // in today's session
}

// Gaps returns the gaps of some classes whose lessons the caller may see, and the time at which they may change without
// an event; 0 for never.
//
// With a period from 08:45 to 09:30, a class has a gap from 08:55 until any lesson overlaps that period, also a
// cancelled one. A class whose session starts at 13:00 has none, and neither has one on a day off.
func Gaps(s *access.Scope, classes []register.Roll) (gaps []Gap, next attendance.Millis, _ error) {
	if !s.HasLessons() {
		return nil, 0, nil
	}
	bells, errBells := ReadBells(s.ReadTx)
	sees, errSees := s.SeesLessons()
	slots, err := recentSlots(s)
	if err := cmp.Or(errBells, errSees, err); err != nil {
		return nil, 0, err
	}

	zone := s.Params().Zone
	today, minute := zone.Day(s.Now())
	now := attendance.Minute(minute)
	for _, class := range classes {
		slot := attendance.Slot{GroupID: class.Group.ID, Day: today}
		ofToday, isInUse := slots[slot.GroupID]
		if !isInUse || class.Group.Kind != attendance.Class || !sees(slot) {
			continue
		}
		periods, err := bells.On(s.ReadTx, slot.GroupID, today)
		if err != nil {
			return nil, 0, err
		}
		if change, ok := periods.nextGapChange(now); ok {
			next = min(cmp.Or(next, attendance.MaxMillis), zone.At(today, change))
		}

		p, isRunning := periods.At(now)
		slot.From, slot.Until = p.From, p.Until
		session := class.Session()
		onSessionDay := now + attendance.Minute(today-session.Day)*attendance.DayMinutes
		isInSession := session.Number != 0 && session.Start+gapAfter <= onSessionDay && onSessionDay < session.End
		if !isRunning || now < p.From+gapAfter || !isInSession || slices.ContainsFunc(ofToday, slot.Overlaps) {
			continue
		}

		gap := Gap{Group: class.Group, Period: p}
		if err := gap.readUsual(s); err != nil {
			return nil, 0, err
		}
		gaps = append(gaps, gap)
	}
	return gaps, next, nil
}

// recentSlots returns today's slots by group. It has a key for each group with a lesson in the last gapDays.
func recentSlots(s *access.Scope) (map[uint64][]attendance.Slot, error) {
	slots, today := make(map[uint64][]attendance.Slot), s.Today()
	collect := func(slot attendance.Slot) bool {
		if slot.Day == today {
			slots[slot.GroupID] = append(slots[slot.GroupID], slot)
		} else {
			slots[slot.GroupID] = nil // Today's lessons come last.
		}
		return false
	}

	_, _, err := List{Days: attendance.Period{Since: today - gapDays, Until: today + 1}}.read(s, collect)
	return slots, err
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

// readUsual sets the subject and the teacher. If a substitute had the period, it takes the teacher who was replaced.
func (g *Gap) readUsual(s *access.Scope) error {
	for day := s.Today() - week; day >= s.Today()-gapDays; day -= week {
		earlier, _, err := List{Days: day.Only(), GroupID: g.Group.ID}.read(s, anySlot)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(earlier, func(m Marked) bool { return m.HasPeriod(g.Period.Number) })
		if i < 0 {
			continue
		}

		g.Title = earlier[i].Title
		teachers, err := register.ReadMembers(s, []uint64{cmp.Or(earlier[i].ForID, earlier[i].TeacherID)})
		if len(teachers) > 0 {
			g.Teacher = teachers[0]
		}
		return err
	}
	return nil
}

func anySlot(attendance.Slot) bool { return true }

// Truant is a pupil with skipped lessons.
type Truant struct {
	UserID  uint64
	Skipped int
	Last    Marked // the last of those lessons, without marks
}

// Truants returns the pupils with a sure B in the lessons of some days that the caller may read: those with the most
// first, and then the latest.
func Truants(s *access.Scope, days attendance.Period) ([]Truant, error) {
	all, err := List{Days: days}.Unmarked(s)
	marker, byUser := NewMarker(s, days), make(map[uint64]Truant)
	for _, m := range all {
		users, err := marker.skipped(m.Lesson)
		if err != nil {
			return nil, err
		}
		for _, id := range users {
			byUser[id] = Truant{id, byUser[id].Skipped + 1, m}
		}
	}

	return slices.SortedFunc(maps.Values(byUser), func(a, b Truant) int {
		return cmp.Or(
			b.Skipped-a.Skipped, cmp.Compare(b.Last.position(), a.Last.position()), cmp.Compare(a.UserID, b.UserID))
	}), err
}

// SkippedBy is OfPupil for the lessons in which the pupil has a sure B. It reads only the lessons of the groups
// that the pupil was ever in, so a semester takes a few milliseconds.
func SkippedBy(s *access.Scope, user uint64, days attendance.Period) ([]Marked, error) {
	memberships, err := s.MembershipsOf(user)
	if err != nil {
		return nil, err
	}

	groups := []uint64{}
	for _, m := range memberships {
		groups = append(groups, m.Group)
	}
	slices.Sort(groups)

	all, err := ofPupil(s, user, days, slices.Compact(groups))
	return slices.DeleteFunc(all, func(m Marked) bool { return !m.Marks[0].HasSkipped() }), err
}

package lessons

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A club or a dormitory keeps its attendance in meetings. A meeting is an activity that is named after its group, and
// changes no school day; see [attendance.EvalInput.IsClub]. This file chooses the meeting that a teacher means.

// The hours of a group's first meeting begin at the last half hour, and last an hour.
const (
	meetingStep   attendance.Minute = 30
	meetingLength attendance.Minute = 60
)

// CurrentMeeting returns the meeting that the caller probably wants to enter now. That is her stored meeting if it is
// still running, and otherwise a new one, whose ID is 0.
//
// A new meeting takes the hours of an earlier one that has begun by now and is not entered today, preferably from the
// same weekday. So a dormitory that checks at 05:30 and 21:00 gets the right hours at both times.
func CurrentMeeting(s *access.Scope, group uint64) (Marked, error) {
	day, minute := s.Params().Zone.Day(s.Now())
	now := attendance.Minute(minute)
	days := attendance.DayRange{Since: day - lookBack, Until: day + 1}
	begun, _, err := List{Days: days, GroupID: group}.read(s, func(l attendance.Lesson) bool {
		return IsMeeting(l) && l.From-facts.LessonLead <= now
	})
	if err != nil {
		return Marked{}, err
	}

	var entered, usual []attendance.Slot // Both have today's date, and the latest comes first.
	var weekly attendance.Slot
	for _, m := range slices.Backward(begun) {
		slot := attendance.Slot{GroupID: group, Day: day, From: m.From, Until: m.Until}
		if m.Day == day && m.TeacherID == s.Viewer.ID && now < m.Until {
			return m, nil
		}
		if m.Day == day {
			entered = append(entered, slot)
		}
		if slices.ContainsFunc(entered, slot.Overlaps) {
			continue
		}
		usual = append(usual, slot)
		if m.Day.Weekday() == day.Weekday() {
			weekly = cmp.Or(weekly, slot)
		}
	}

	// A new meeting begins after those of today, so that saving it never meets one of them.
	from := now / meetingStep * meetingStep
	for _, slot := range entered {
		if slot.Until <= now {
			from = max(from, slot.Until)
		}
	}
	until := min(from+meetingLength, attendance.DayMinutes)
	first := attendance.Slot{GroupID: group, Day: day, From: from, Until: until}
	return Marked{Lesson: attendance.Lesson{Slot: cmp.Or(weekly, cmp.Or(usual...), first)}}, nil
}

// IsMeeting reports whether the form of a meeting can show a lesson: it is an activity that was held.
func IsMeeting(l attendance.Lesson) bool { return !l.HasPeriods && l.State == attendance.LessonHeld }

// MeetingTitle returns the subject under which a group's meetings are stored: its name, cut to fit.
func MeetingTitle(group string) string {
	name := []rune(group)
	return string(name[:min(len(name), attendance.MaxSubject)])
}

// ClassOn returns the name of a pupil's class on a day, or "" if she has none. A club mixes classes, so its lists show
// it beside each member.
func ClassOn(state structure.Reader, pupil uint64, day attendance.Day) (string, error) {
	all, err := state.MembershipsOf(pupil)
	if err != nil {
		return "", err
	}

	var classes []string
	for _, m := range all {
		if m.Part != store.Member || !m.Days.Overlaps(day.Only()) {
			continue
		}
		g, err := state.AnyGroup(m.Group)
		if err != nil {
			return "", err
		}
		if g.Kind == attendance.Class {
			classes = append(classes, g.Name)
		}
	}
	return strings.Join(classes, ", "), nil
}

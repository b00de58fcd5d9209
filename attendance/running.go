package attendance

import "slices"

// DatedSession is one session of one day.
type DatedSession struct {
	Day    Day   // on which it starts
	Number uint8 // counted from 1; 0 on a day without sessions
	Hours
}

// Is reports whether the session is the one with a day and a number.
func (s DatedSession) Is(day Day, number uint8) bool { return s.Day == day && s.Number == number }

// Slot returns the hours of the session as those of a group's roll. For a night, they reach beyond the day.
func (s DatedSession) Slot(group uint64) Slot {
	return Slot{GroupID: group, Day: s.Day, From: s.Start, Until: s.End}
}

// Running returns the session that pages, buttons and rights mean at a time. It is the first of these that exists:
//
//  1. the session that has started and not ended; of two, the later one
//  2. the next session, once it is open for arrivals
//  3. the last session of the day before, until it closes or a session of the day has started
//  4. the next session of the day, or else its last
//
// On a day without sessions the result has only that day. f must cover the two adjacent days, too. Days on which a
// member of groups is in none of them have no sessions.
func (f *JudgeInput) Running(t Millis) DatedSession {
	today, _ := f.Zone.Day(t)
	var current, ended, next DatedSession
	for day := today - 1; day <= today+1; day++ {
		if len(f.Groups) > 0 && !f.IsMember(day) {
			continue
		}
		for i, h := range f.Sessions(day) {
			switch s := (DatedSession{day, uint8(i + 1), h}); {
			case t >= f.Zone.At(day, h.End):
				ended = s
			case t >= f.Zone.At(day, h.Start):
				current = s
			case next.Number == 0:
				next = s
			}
		}
	}

	switch {
	case current.Number != 0:
		return current
	case next.Number != 0 && t >= f.Zone.At(next.Day, next.Start+next.Opens):
		return next
	case ended.Number != 0 && ended.Day < today && t < f.Zone.At(ended.Day, ended.End+ended.Closes+1):
		return ended
	case next.Number != 0 && next.Day == today:
		return next
	case ended.Number != 0 && ended.Day == today:
		return ended
	}
	return DatedSession{Day: today}
}

// HasNights reports whether a schedule or a special day has a session that is open at midnight. Without one, each
// running session is of its calendar day.
func (f *JudgeInput) HasNights() bool {
	for _, fact := range f.Entered {
		switch c := fact.Content.(type) {
		case SpecialDay:
			if c.Week().hasNights() {
				return true
			}
		case Schedule:
			for _, v := range c.Versions {
				if v.Week.hasNights() {
					return true
				}
			}
		}
	}
	return false
}

func (w Week) hasNights() bool {
	return slices.ContainsFunc(w[:], func(day []Hours) bool { return slices.ContainsFunc(day, Hours.openAtMidnight) })
}

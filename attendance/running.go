package attendance

import "slices"

// It opens for arrivals some time before its start, and closes for departures some time after its end. "The current
// session" is not always today's: at 02:00, a night guard is still in the session that began yesterday. A [EvalInput]
// holds all the data from which one person's attendance is computed.

// DatedSession is one session of one day.
type DatedSession struct {
	Day    Day   // the day on which the session starts
	Number uint8 // counted from 1; 0 on a day without sessions
	Hours
}

// Is reports whether s has the given day and number.
func (s DatedSession) Is(day Day, number uint8) bool { return s.Day == day && s.Number == number }

// Slot returns the slot for a group's roll call in this session. For a night session, Until exceeds 24:00.
func (s DatedSession) Slot(group uint64) Slot {
	return Slot{GroupID: group, Day: s.Day, From: s.Start, Until: s.End}
}

// Running returns the session that pages, buttons and permission checks treat as current at t. It is the first of the
// following that exists:
//
//   - the session that has started and not ended; if there are two, the later one
//   - the next session, once it is open for arrivals
//   - the previous day's last session, until it closes or one of today's sessions starts
//   - today's next session, or else today's last session
//
// On a day without sessions, only the result's Day is set. If f.Groups is not empty, days on which the person is in no
// group have no sessions. f must also cover the two adjacent days.
func (f *EvalInput) Running(t Millis) DatedSession {
	today, _ := f.Zone.Day(t)
	// Find the session that is in progress, the last that has ended, and the first that is still to start.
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
	// The cases follow the list above. Number is 0 if no such session was found.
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

// HasNights reports whether any schedule or [SpecialDay] has a session that is open at midnight. If not, the running
// session always belongs to the current calendar day.
func (f *EvalInput) HasNights() bool {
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

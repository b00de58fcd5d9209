package attendance

import "slices"

// A card reader at a gate has no buttons for "in" and "out". This file infers the direction of a scan from the
// schedule. exit.go adds the scans of people who leave early.
//
// It opens for arrivals some time before its start, and closes for departures some time after its end. A [EvalInput]
// holds all the data from which one person's attendance is computed.

// dawn is the time of day from which a scan can be an early arrival for the new day, instead of a late departure.
const dawn Minute = 3 * 60

// Direction returns whether the person's card scan at t is an arrival or a departure. It is a departure from shortly
// before the end of a session until the next session approaches, and an arrival otherwise. For example, with school
// from 07:00 to 14:15, scans are departures from 13:45. Earlier check-ins do not affect the result.
//
// f must also cover the two adjacent days. The state machine uses the result, so changing this rule requires a new
// command level (see [Level]), or a replay of the log would decide differently.
func (f *EvalInput) Direction(t Millis) Kind {
	day, _ := f.Zone.Day(t)
	all := slices.Concat(f.gateSessions(day-1), f.gateSessions(day), f.gateSessions(day+1))
	for i, s := range all {
		// Without a later session, scans stay departures until s closes, and at least until the next dawn.
		until := max(s.closes, s.dawn+DayMillis)
		if i+1 < len(all) {
			until = s.turn(all[i+1])
		}
		if s.leaves <= t && t < until {
			return Out
		}
	}
	return In
}

// gateSession contains the instants of one session at which the direction of scans may change. dawn is 03:00 on the
// session's day. leaves is when a departure becomes more likely than an arrival; see [Hours.LeavesFrom].
type gateSession struct {
	dawn, opens, starts, leaves, ends, closes Millis

	dayOff bool // the session does not take place
}

// gateSessions returns the sessions of a day. People also come and go on a day off. Such a day gets the usual hours of
// its weekday or, if that weekday is always free, those of the next school day in the weekly schedule.
func (f *EvalInput) gateSessions(day Day) (all []gateSession) {
	hours := f.Timetable(day)
	dayOff := len(hours) == 0
	if v := f.Version(day); v != nil {
		for i := 0; i < len(v.Week) && len(hours) == 0; i++ {
			hours = v.Week[(day + Day(i)).Weekday()]
		}
	}
	at := func(m Minute) Millis { return f.Zone.At(day, m) }
	for _, h := range hours {
		all = append(all, gateSession{
			dawn: at(dawn), opens: at(h.Start + h.Opens), starts: at(h.Start), leaves: at(h.LeavesFrom()),
			ends: at(h.End), closes: at(h.End + h.Closes + 1), dayOff: dayOff,
		})
	}
	return all
}

// turn returns the instant at which scans stop being departures from s, and become arrivals for next. For example, with
// the usual margins, a morning until 12:00 and an afternoon from 13:00, that is 12:30.
func (s gateSession) turn(next gateSession) Millis {
	halfway := (s.ends + next.starts) / 2
	// Arrivals begin halfway through the gap, but not before dawn, unless next opens earlier.
	earliest := min(next.opens, max(halfway, next.dawn))
	switch {
	case s.dayOff && !next.dayOff:
		// Between a day off and a school day, the school day gets as much of the gap as possible. The next case does
		// the same in the opposite order.
		return earliest
	case next.dayOff && !s.dayOff:
		return max(earliest, s.closes)
	}
	// Until s closes, scans are departures in the first half of the gap, and at any time before next opens.
	return max(earliest, min(s.closes, max(halfway, next.opens)))
}

// Departures returns the intervals within p in which most card scans are departures, for a kiosk (a browser with a
// card reader) that must choose a direction before it knows the card's holder. They are half-open and ascending.
//
// The gap between two sessions is split between them. The arrival times of the given classes are excluded, because an
// arrival mistaken for a departure would cause an absence.
func (f *EvalInput) Departures(p DayRange, classes ...uint64) (spans [][2]Millis) {
	// Add an interval for the end of each session. It shortens the previous interval, which lasts at most until halfway
	// through the gap or until this session opens, whichever is later.
	var ended Millis
	for day := p.Since; day < p.Until; day++ {
		for _, h := range f.Timetable(day) {
			if len(spans) > 0 {
				last := &spans[len(spans)-1]
				last[1] = min(last[1], max(f.Zone.At(day, h.Start+h.Opens), (ended+f.Zone.At(day, h.Start))/2))
			}
			spans = append(spans, [2]Millis{f.Zone.At(day, h.LeavesFrom()), f.Zone.At(day, h.End+h.Closes+1)})
			ended = f.Zone.At(day, h.End)
		}
	}

	// Remove the time in which each class arrives for its first session. member is a person in only that class.
	member := *f
	for _, class := range classes {
		member.Groups = map[uint64]DaySet{class: {p}}
		for day := p.Since; day < p.Until; day++ {
			if hours := member.Timetable(day); len(hours) > 0 {
				h := hours[0]
				opens, closes := h.Start+h.Opens, min(h.AbsentFrom, h.LeavesFrom())
				spans = without(spans, f.Zone.At(day, opens), f.Zone.At(day, closes))
			}
		}
	}
	return spans
}

// without returns the parts of spans that lie outside [from, until).
func without(spans [][2]Millis, from, until Millis) (left [][2]Millis) {
	for _, s := range spans {
		if s[0] < from {
			left = append(left, [2]Millis{s[0], min(s[1], from)})
		}
		if s[1] > until {
			left = append(left, [2]Millis{max(s[0], until), s[1]})
		}
	}
	return left
}

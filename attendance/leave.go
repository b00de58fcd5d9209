package attendance

import (
	"cmp"
	"slices"
)

// This file computes how leave notes ([Note]) affect a session. A note without hours covers the whole session, and a
// note with hours covers a part, such as a visit to the doctor until 09:00. Where notes overlap, the note with the
// higher rank, normally the one changed last, takes precedence; see byPrecedence.
//
// A rank is a seq: that of the event that entered or changed the note; see [Note.RankAfter]. It can therefore be
// compared with the seq of a check-in or a correction, to find which was stored first.
//
// Its attendance code is the result, such as Sick or Absent. A seq is the sequence number of an event. An evaluator, j,
// computes one person's codes for one day, and fix contains the corrections that staff have entered for a session.

// interval is the half-open range of minutes [from, until).
type interval struct{ from, until Minute }

// contains reports whether i includes every minute of other.
func (i interval) contains(other interval) bool {
	return i.from <= other.from && other.until <= i.until
}

// openEnd stands for infinity in an interval without a start or an end.
const openEnd = 100 * DayMinutes

// hours returns the minutes that the note covers on one day. A missing bound becomes ±openEnd.
func (n *Note) hours() interval {
	hours := interval{-openEnd, openEnd}
	if n.From.Set {
		hours.from = n.From.At
	}
	if n.Until.Set {
		hours.until = n.Until.At
	}
	return hours
}

// isOnNextMorning reports whether the note's hours mean the morning after the sessions' day. For example, in a session
// from 22:00 to 06:00, a note for 02:00–04:00 means 26:00–28:00. sessions must include a session that the note covers.
func (n *Note) isOnNextMorning(sessions []Hours) bool {
	if n.Session != 0 {
		sessions = sessions[n.Session-1 : n.Session]
	}
	first, last := sessions[0], sessions[len(sessions)-1]
	earliest := cmp.Or(n.From, n.Until).At
	// Taken literally, the hours begin before the first session opens, and end by its start. Moved by one day, they
	// begin by the end of the last session.
	return earliest < first.Start+first.Opens && earliest+DayMinutes <= last.End && n.Until.At <= first.Start
}

// NoteOn returns the part of n that applies to a session of a day, and reports whether any part does. Its times are
// counted from the start of that day. If the day has no such session, only a part without hours applies.
func (f *EvalInput) NoteOn(n Note, day Day, number uint8) (Note, bool) {
	// The day before n.First may have a night session that reaches into the note. Returning early for all other days
	// saves finding the sessions.
	if day < n.First-1 || day > n.Last {
		return Note{}, false
	}

	s, sessions := DatedSession{Day: day, Number: number}, f.Sessions(day)
	hasSession := number != 0 && int(number) <= len(sessions)
	if hasSession {
		s.Hours = sessions[number-1]
	}
	part, ok := n.In(s)
	switch {
	// A part without hours needs no adjustment.
	case !ok || !part.HasHours():
	case !hasSession:
		return Note{}, false
	case !n.Continuous && part.isOnNextMorning(sessions):
		part.From, part.Until = part.From.later(1), part.Until.later(1)
	}
	return part, ok
}

// Spans reports whether n covers the time at in a session, regardless of the note's state. The note's end time is
// inclusive.
func (f *EvalInput) Spans(n Note, day Day, session uint8, at Millis) bool {
	n, ok := f.NoteOn(n, day, session)
	if !ok || session == 0 || int(session) > len(f.Sessions(day)) {
		return false
	}
	hours := n.hours()
	return !n.HasHours() || (f.Zone.At(day, hours.from) <= at && at <= f.Zone.At(day, hours.until))
}

// Leave is a person's approved leave in one session. Minutes of leave do not count towards lateness, absence or an
// early departure.
//
// Leave "fills" a session if a person who never arrives is excused instead of absent; see fillsSession. A note without
// hours always fills it. Such leave also excuses the whole session for a person who does arrive. For example, with
// leave until 13:15 in a session that ends at 14:15, an arrival at 14:00 is not late.
type Leave struct {
	Excuse Note // supplies the code of a person who stays away; zero unless the leave fills the session

	session    Hours
	parts      []interval // what notes with hours cover within the session; ascending and disjoint
	begins     Minute     // earliest start of those notes, even if it precedes the session
	wholeRank  uint64     // lowest rank among the notes without hours
	hasWhole   bool       // a note without hours applies
	excusesAll bool       // the person need not attend any part of the session
	home       sentHome   // the note that sent the person home
}

// sentHome is the note that sent a person home before the end of a session; zero for none.
type sentHome struct {
	code   Code   // the note's attendance code
	at     Minute // when the person left
	rank   uint64
	yields bool // see Note.Yields
}

// excusal is an approved note as it applies to one session, with its Rank set.
type excusal struct {
	Note
	hours interval
}

// excusals returns the approved leave notes that apply to a session, sorted by precedence. If several notes cover a
// minute, the first of them determines its code.
func (f *EvalInput) excusals(day Day, number uint8) (all []excusal) {
	for i := len(f.Entered) - 1; i >= 0; i-- {
		n, ok := f.Entered[i].Content.(Note)
		if !ok || !n.excuses() {
			continue
		}
		n, ok = f.NoteOn(n, day, number)
		if !ok {
			continue
		}

		x := excusal{n, n.hours()}
		x.Rank = n.Precedence(f.Entered[i].Seq)
		if x.HasHours() {
			// Skip a note whose hours lie entirely outside the session.
			if s := f.Sessions(day)[number-1]; x.hours.from >= s.End || x.hours.until <= s.Start {
				continue
			}
		}
		all = append(all, x)
	}
	slices.SortStableFunc(all, byPrecedence)
	return all
}

// byPrecedence orders notes from the strongest to the weakest:
//
//   - notes without hours, the highest rank first
//   - notes with hours, the highest rank first
//   - notes with Yields, which yield to all others (such as a class trip), the lowest rank first
func byPrecedence(a, b excusal) int {
	switch {
	case a.Yields && b.Yields:
		return cmp.Compare(a.Rank, b.Rank)
	case a.Yields == b.Yields && a.HasHours() == b.HasHours():
		return cmp.Compare(b.Rank, a.Rank)
	case a.Yields || (!b.Yields && a.HasHours()):
		return 1
	}
	return -1
}

// Leave returns the leave of the person in a session.
func (f *EvalInput) Leave(s DatedSession) Leave {
	l := Leave{session: s.Hours, begins: openEnd}
	all := f.excusals(s.Day, s.Number)
	if len(all) == 0 {
		return l
	}

	for _, x := range slices.Backward(all) {
		l.add(x)
	}
	l.parts = merged(l.parts)

	switch {
	// If the leave does not fill the session, a person who stays away is absent, so Excuse remains zero. With
	// f.settles, an older rule applies: the strongest note supplies the code, and leave excuses only its own hours; see
	// [EvalInput.Settle].
	case !l.fillsSession():
	case f.settles:
		l.Excuse = all[0].Note
	default:
		l.Excuse, l.excusesAll = longest(all, s.Hours), true
	}
	// A sent-home note with [Note.Yields] is dropped if another note supplies the code.
	if l.home.yields && l.Excuse.Code != 0 && l.Excuse.Rank != l.home.rank {
		l.home = sentHome{}
	}
	return l
}

// add adds a note. It leaves the parts unsorted.
func (l *Leave) add(x excusal) {
	if !x.HasHours() {
		if !l.hasWhole || x.Rank < l.wholeRank {
			l.hasWhole, l.wholeRank = true, x.Rank
		}
		return
	}

	l.parts = append(l.parts, interval{max(x.hours.from, l.session.Start), min(x.hours.until, l.session.End)})
	l.begins = min(l.begins, x.hours.from)
	if x.Reason == SentHome {
		l.home = sentHome{x.Code, x.hours.from, x.Rank, x.Yields}
	}
}

// longest returns the first note with the attendance code and reason that cover the most minutes of a session. For
// example, sick until 13:30, and annual leave from then until 14:15, counts as sick.
func longest(all []excusal, session Hours) Note {
	if len(all) == 1 {
		return all[0].Note
	}

	// Each minute belongs to the strongest note that covers it, and is credited to the first note of the same code and
	// reason.
	minutes := make([]Minute, len(all))
	for at := session.Start; at < session.End; at++ {
		owner := slices.IndexFunc(all, func(x excusal) bool { return x.hours.from <= at && at < x.hours.until })
		if owner < 0 {
			continue
		}
		isAlike := func(x excusal) bool { return x.Code == all[owner].Code && x.Reason == all[owner].Reason }
		minutes[slices.IndexFunc(all, isAlike)]++
	}
	return all[slices.Index(minutes, slices.Max(minutes))].Note
}

// merged returns the union of the intervals, ascending and disjoint. It overwrites all.
func merged(all []interval) []interval {
	slices.SortFunc(all, func(a, b interval) int { return cmp.Compare(a.from, b.from) })
	union := all[:0]
	for _, x := range all {
		if last := len(union) - 1; last >= 0 && x.from <= union[last].until {
			union[last].until = max(union[last].until, x.until)
		} else {
			union = append(union, x)
		}
	}
	return union
}

// Between returns the number of minutes in [from, until) that notes with hours cover.
func (l *Leave) Between(from, until Minute) (sum Minute) {
	for _, part := range l.parts {
		sum += max(0, min(part.until, until)-max(part.from, from))
	}
	return sum
}

// covers reports whether the person has leave in the minute at. A minute outside the session is treated as the
// session's first or last minute.
func (l *Leave) covers(at Minute) bool {
	at = min(max(at, l.session.Start), l.session.End-1)
	return l.excusesAll || l.Between(at, at+1) > 0
}

// postponed moves a deadline later by the leave that begins up to that deadline. With leave from 07:00 to 09:00, a
// deadline at 08:00 moves to 10:00.
func (l *Leave) postponed(at Minute) Minute {
	for _, part := range l.parts {
		if part.from <= at {
			at += part.until - part.from
		}
	}
	return at
}

// LateFrom returns the first minute in which an arrival is late, unless the leave fills the session.
func (l *Leave) LateFrom() Minute { return l.postponed(l.session.LateFrom()-1) + 1 }

// AbsentFrom returns when a person who has not come becomes absent, unless the leave fills the session.
func (l *Leave) AbsentFrom() Minute { return min(l.postponed(l.session.AbsentFrom), l.session.End) }

// fillsSession reports whether the leave excuses a person who never arrives. A note without hours does. Notes with
// hours do if they cover more than half of the session, and postpone AbsentFrom to its end or beyond.
func (l *Leave) fillsSession() bool {
	h := &l.session
	return l.hasWhole || (2*l.Between(h.Start, h.End) > h.End-h.Start && l.postponed(h.AbsentFrom) >= h.End)
}

// isWhole reports whether the leave covers every minute of the session.
func (l *Leave) isWhole() bool {
	h := &l.session
	return l.hasWhole || l.Between(h.Start, h.End) == h.End-h.Start
}

// reachesEnd reports whether the leave excuses the end of the session, so that the person need not check out.
func (l *Leave) reachesEnd() bool { return l.excusesAll || l.hoursReachEnd() }

// hoursReachEnd reports whether notes with hours last until the end of the session, or to within its EarlyTolerance.
func (l *Leave) hoursReachEnd() bool {
	n := len(l.parts)
	return n > 0 && l.session.End-l.parts[n-1].until <= l.session.EarlyTolerance
}

// departure returns when the leave for the rest of the session begins, which may be before the session starts. ok is
// false without such leave.
func (l *Leave) departure() (at Minute, ok bool) {
	switch {
	case !l.hoursReachEnd():
		return 0, false
	case len(l.parts) == 1:
		return l.begins, true
	}
	return l.parts[len(l.parts)-1].from, true
}

// isSentHome reports whether a note that sent the person home determines the attendance code. A check-in on the way out
// changes nothing, but an arrival for a session that starts later does. The note also ends an earlier correction to
// present or late.
func (j *evaluator) isSentHome(l *Leave, fix *Corrections, arrived Millis) bool {
	switch home := l.home; {
	case home.code == 0:
		return false
	case home.at < l.session.Start && (arrived == 0 || j.minute(arrived) > home.at):
		// The person was sent home before this session started, for example at 10:00 with an afternoon from 13:00.
		// Without an arrival, the note counts as ordinary leave. An arrival at 12:55 shows that the person is back.
		return false
	}
	// A corrected code takes precedence, unless it is Present or Late and was entered before the note.
	return fix.Code == 0 || (fix.Code <= Late && l.home.rank > fix.codeAfter)
}

// Illness records when a person was sent home ill. The zero value means that the person was not sent home.
type Illness struct {
	At         Millis
	Session    uint8 // the first session affected
	ByGuardian bool  // a guardian has requested it
}

// SentHomeIll returns when the person was sent home ill on a day. marks must be the person's results for that day. The
// note is ignored unless the code is still Sick, so a correction to Present cancels it.
func (f *EvalInput) SentHomeIll(day Day, marks []Mark) Illness {
	for _, fact := range slices.Backward(f.Entered) {
		n, ok := fact.Content.(Note)
		if !ok || n.Reason != SentHome || n.Code != Sick || n.State != Approved || n.First != day {
			continue
		}
		for i, m := range marks {
			number := uint8(i + 1)
			part, covers := f.NoteOn(n, day, number)
			if covers && m.Code == Sick && part.From.At < f.Sessions(day)[i].End {
				return Illness{f.Zone.At(day, part.From.At), number, n.ByGuardian}
			}
		}
	}
	return Illness{}
}

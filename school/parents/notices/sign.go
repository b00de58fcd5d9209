package notices

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// SignKind is what shows that a pupil is at school.
type SignKind string

// The kinds of signs.
const (
	AtGate  SignKind = "gate"    // a check-in that leaves the letter, such as one with the wrong button
	Pending SignKind = "pending" // a check-in that waits for a decision
	Stay    SignKind = "stay"    // the pupil came for an earlier session, and has not left
	Tick    SignKind = "tick"    // a roll has found the pupil in the room
	InClass SignKind = "lesson"  // a lesson has found the pupil in the room
)

// Sign is a reason to believe that a pupil without an arrival is at school. It stops the message about the absence. The
// zero value means none.
type Sign struct {
	Kind SignKind
	At   attendance.Millis
}

// SignOf returns the sign that stops the message about a pupil in a session; zero for none, and for a pupil who is not
// missing. It checks no rights. The pupil may have gone all the same, so a page must show the sign to a person.
func SignOf(s *access.Scope, pupil uint64, day attendance.Day, session uint8) (Sign, error) {
	v := newView(s.ReadTx, Settings{}, s.Now())
	l, err := v.letters(pupil, day)
	if err != nil {
		return Sign{}, err
	}
	return v.sign(l, session)
}

const (
	// earlyLines is how long before the opening of the first session a check-in belongs to the day.
	earlyLines = hour
	// samePassing is how long after a check-out another one is the same way through the gate.
	samePassing = 2 * minute
)

// finding is what a clue says. Of clues with the same time, the greater finding counts.
type finding uint8

const (
	isThere    finding = iota
	checksOut          // or has pressed the wrong button
	isNotThere         // by a teacher's word
)

// clue is one observation of a pupil.
type clue struct {
	Sign
	finding finding
}

// sign returns the sign of a missing pupil in a session. The last clue decides:
//
//   - Any check-in is a sign, also the "out" of 06:50, and so is a tick.
//   - A teacher who misses the pupil at 08:20 overrules the signs up to then, and none of 08:30.
//   - With sessions from 07:00 and from 13:00, a check-out at 12:05 ends the stay of the morning. Another one at 12:50
//     is a sign again. Midnight ends that stay, too, as it does on the evacuation list.
func (v *view) sign(l letters, session uint8) (sign Sign, err error) {
	if !l.isMissing(session) {
		return sign, nil
	}
	clues, err := v.clues(l, session)
	if err != nil {
		return sign, err
	}

	first, own := l.hours[0], l.hours[session-1]
	isBetween := func(at attendance.Millis) bool {
		return l.at(first.Start+first.Tolerance) < at && at < l.at(own.Start+own.Tolerance+1) && session > 1
	}
	var left attendance.Millis
	for _, c := range clues {
		switch {
		case c.At > l.at(own.End):
		case c.finding == isNotThere:
			sign = Sign{}
		case c.finding == checksOut && c.At < left+samePassing:
		case c.finding == checksOut && sign.Kind != "" && isBetween(c.At):
			sign, left = Sign{}, c.At
		default:
			sign = c.Sign
		}
	}

	switch {
	case session == 1 || sign.Kind == "" || sign.At >= l.at(own.Start+own.Opens):
		return sign, nil
	case own.AbsentFrom > max(attendance.DayMinutes, first.End+first.Closes):
		return Sign{}, nil
	}
	return Sign{Stay, sign.At}, nil
}

// clues returns the observations of a pupil from the first session of the day up to another one, in order.
func (v *view) clues(l letters, last uint8) ([]clue, error) {
	all, err := v.checkIns(l)
	if err != nil {
		return nil, err
	}

	for session := uint8(1); session <= last; session++ {
		rolls, errRolls := v.rolls(l, session)
		corrections, err := v.corrections(l, session)
		ticks, errTicks := v.lessonTicks(l, session)
		if err := errors.Join(errRolls, err, errTicks); err != nil {
			return nil, err
		}

		// A word about the morning that is entered at 15:00 says nothing about the time after that morning.
		for _, c := range slices.Concat(rolls, corrections, ticks) {
			switch h := l.hours[session-1]; {
			case c.At <= l.at(h.End):
			case c.finding == isThere:
				c.At = l.at(h.Start)
			default:
				c.At = l.at(h.End)
			}
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(a, b clue) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.finding, b.finding))
	})
	return all, nil
}

// checkIns returns the check-ins of a pupil on the day, with the duplicates and those that wait for a decision. It
// leaves out those that a correction discards.
func (v *view) checkIns(l letters) (all []clue, err error) {
	from := l.at(l.hours[0].Start+l.hours[0].Opens) - earlyLines
	add := func(kind SignKind, button attendance.Kind, at attendance.Millis) {
		c := clue{Sign{kind, at}, isThere}
		if button == attendance.Out {
			c.finding = checksOut
		}
		if at >= from && !l.isDiscarded(button, at) {
			all = append(all, c)
		}
	}

	for _, r := range l.facts.Records {
		if l.isDiscarded(r.Kind, r.At) {
			continue
		}
		add(AtGate, r.Kind, r.At)
		for _, seq := range v.Trail(r.Seq, 0, store.MaxPage) {
			e, err := v.Event(seq)
			if err != nil {
				return nil, err
			}
			if tap, _ := e.Detail.(attendance.Tap); e.Type.IsDuplicate() && !v.WasShifted(e) {
				add(AtGate, tap.Kind, tap.At)
			}
		}
	}

	for _, c := range l.facts.Claims {
		add(Pending, c.Kind, c.At)
	}
	reviews, err := v.openReviews()
	for _, tap := range reviews[l.user.ID] {
		add(Pending, tap.Kind, tap.At)
	}
	return all, err
}

// isDiscarded reports whether a correction of the day discards a check-in.
func (l letters) isDiscarded(kind attendance.Kind, at attendance.Millis) bool {
	for i := range l.hours {
		if slices.Contains(l.facts.Standing(l.day, uint8(i+1)).Discards, attendance.Discard{Kind: kind, At: at}) {
			return true
		}
	}
	return false
}

// openReviews returns the check-ins that wait for a person, by user. It omits the claims of phones, which are among the
// facts of a pupil.
func (v *view) openReviews() (map[uint64][]attendance.Tap, error) {
	if v.reviews != nil {
		return v.reviews, nil
	}

	reviews := make(map[uint64][]attendance.Tap)
	for seq := range v.OpenSince(0, v.today+2) { // omits claims and unknown cards
		e, err := v.Event(seq)
		if err != nil {
			return nil, err
		}
		tap, _ := e.Detail.(attendance.Tap)
		reviews[tap.UserID] = append(reviews[tap.UserID], tap)
	}
	v.reviews = reviews
	return reviews, nil
}

// rolls returns what the roll calls of a pupil's groups say about a session. A tick counts from the opening at 05:30,
// but a pupil can be missed only from the start at 07:00.
//
// A roll by name sets letters for those it ticks. So that of 07:10 says nothing about a pupil who joins the class
// at 07:30, and has no letter.
func (v *view) rolls(l letters, session uint8) (all []clue, err error) {
	h, code := l.hours[session-1], l.mark(session).Code
	hasCome := code == attendance.Present || code == attendance.Late
	for group := range l.facts.Groups {
		f, err := v.RollCall(group, l.day, session)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}

		roll, isTaken := f.Content.(attendance.RollCall)
		switch isMissed := slices.Contains(roll.Missing, l.user.ID); {
		case !isTaken || !l.facts.InAny(l.day, group) || roll.At < l.user.CreatedAt:
		case isMissed && roll.At >= l.at(h.Start):
			all = append(all, clue{Sign{At: roll.At}, isNotThere})
		case !isMissed && (hasCome || !roll.ByName) && roll.At >= l.at(h.Start+h.Opens):
			all = append(all, clue{Sign{Tick, roll.At}, isThere})
		}
	}
	return all, nil
}

// lessonTicks returns the lessons of a session that have a pupil present or late. A tick counts from the last change of
// its lesson, or from the end of the lesson if that is earlier: one for 07:00 to 07:45 that is entered at 09:00 counts
// from 07:45. A lesson that misses the pupil overrules no sign, so it never causes a message.
func (v *view) lessonTicks(l letters, session uint8) (all []clue, _ error) {
	isOfSession := func(slot attendance.Slot) bool {
		if !l.facts.InAny(l.day, slot.GroupID) {
			return false
		}
		during, isDuring := l.facts.SessionOf(slot)
		return isDuring && during.Is(l.day, session)
	}

	groups := slices.Sorted(maps.Keys(l.facts.Groups))
	for f, err := range v.LessonsOf(groups, attendance.Period{Since: l.day, Until: l.day + 2}, isOfSession) {
		if err != nil {
			return nil, err
		}
		lesson, _ := f.Content.(attendance.Lesson)
		if code := lesson.Listed(l.user.ID); code != attendance.Present && code != attendance.Late {
			continue
		}

		change, err := v.Event(f.Seq)
		if err != nil && !errors.Is(err, store.ErrNotFound) { // The event may be pruned.
			return nil, err
		}
		at := min(max(lesson.At, change.At), l.facts.Zone.At(lesson.Day, lesson.Until))
		all = append(all, clue{Sign{InClass, at}, isThere})
	}
	return all, nil
}

// missedAt returns the time of the last roll call that has missed a pupil in a session; 0 for none.
func (v *view) missedAt(l letters, session uint8) (at attendance.Millis, err error) {
	rolls, err := v.rolls(l, session)
	for _, c := range rolls {
		if c.finding == isNotThere {
			at = max(at, c.At)
		}
	}
	return at, err
}

// corrections returns what the corrections of a session say: a letter as of its entry, and a departure as of its time.
func (v *view) corrections(l letters, session uint8) (all []clue, err error) {
	var seq uint64
	for _, f := range l.facts.Entered {
		if c, ok := f.Content.(attendance.Correction); ok && c.Day == l.day && c.Session == session {
			seq = f.Seq
		}
	}
	if seq < v.Meta().FirstSeq {
		return nil, nil
	}
	e, err := v.Event(seq)
	if err != nil {
		return nil, err
	}

	m, standing := l.mark(session), l.facts.Standing(l.day, session)
	switch turnout := l.facts.Turnout(l.day, session, m); {
	case turnout.Missing > turnout.Unknown:
		all = append(all, clue{Sign{At: e.At}, isNotThere})
	case m.Code == attendance.Present || m.Code == attendance.Late:
		all = append(all, clue{Sign{Tick, cmp.Or(m.ArrivedAt, e.At)}, isThere})
	}
	if out := standing.Out(); out.Set && out.At != attendance.NoTime {
		all = append(all, clue{Sign{At: l.at(out.At)}, isNotThere})
	}
	return all, nil
}

package acts

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// This file writes the activity log's lines about facts, as in "Sri took the roll call of 7A". A deed is the name of a
// translated sentence, and an act is the work of one request. A note records a person's leave, a correction overrides
// attendance by hand, and an observation is a teacher's mark about one pupil. An attendance code is a result such as
// present, sick or absent. Where w.nameOf returns "", the person was erased, and the line omits personal details.

// fact describes the creation, change or deletion of a fact, which is a stored record such as a note, a schedule or a
// duty.
func (w *writer) fact(c command, f attendance.Fact) (l Line) {
	// The event type fact.created, for example, becomes the deed schedule.created.
	_, change, _ := strings.Cut(c.Type.String(), ".")
	deed := f.Kind().String() + "." + change
	var values []phrase

	switch x := f.Content.(type) {
	case attendance.Note:
		return w.note(c, deed, x)
	case attendance.Correction:
		return w.correction(c.Event, deed, x)
	case attendance.Schedule:
		values = []phrase{name(x.Name)}
		if c.Type == attendance.FactUpdated {
			l.add(w.scheduleChange(c.Event, x)...)
		}
	case attendance.Assignment:
		values = []phrase{w.target(x)}
		l.add(w.days(x.DayRange))
	case attendance.SpecialDay:
		values = []phrase{name(x.Name)}
		l.add(w.days(x.Days()), w.hours(x.Sessions))
	case attendance.Place:
		values = []phrase{name(x.Name)}
	case attendance.Duty:
		values = []phrase{w.user(x.UserID), plain(w.lang.Text("duty." + x.Post.String()))}
		if x.GroupID != 0 {
			l.add(w.group(x.GroupID).String())
		}
		l.add(w.lang.Text(fmt.Sprintf("every.%d", x.Weekday)), w.days(x.Days()))
		if x.RunsClass {
			l.add(w.lang.Text("cover.runs"))
		}
	case attendance.Guardian:
		values = []phrase{w.pupil(x.UserID, w.dayOf(c.Event))}
		l.add(w.lang.Text("relation." + x.Relation.String()))
	case attendance.EarlierTotals:
		values = []phrase{w.pupil(x.UserID, w.dayOf(c.Event))}
		l.add(w.days(x.Days()))
		if w.nameOf(x.UserID) != "" {
			l.add(w.lang.Text("log.missed", x.Sick, x.Excused, x.Absent))
		}
	case attendance.Link:
		values = []phrase{w.pupil(x.UserID, w.dayOf(c.Event))}
		if c.Type != attendance.FactDeleted {
			deed = f.Kind().String() + "." + x.Change.String()
		}
	case attendance.Notice:
		values, l.Day = []phrase{w.pupil(x.UserID, x.Day)}, x.Day
		l.add(w.lang.Text("lognotice."+x.Type()), w.lang.Text("noticestate."+x.State.String()))
	case attendance.Observation:
		values, l.Day = []phrase{w.pupil(x.UserID, x.Day)}, x.Day
	case attendance.Outage:
		values, l.Day = []phrase{w.token(x.GateID)}, x.Day
		for _, group := range x.Groups {
			l.add(w.group(group).String())
		}
	case attendance.Closing:
		values, l.Group = []phrase{w.group(x.GroupID), plain(w.lang.Month(x.Month.Time()))}, x.GroupID
		l.add(w.lang.Text("log.revision", x.Revision), quoted(x.OwnReason()))
	case attendance.RollCall:
		values, l.Group = []phrase{w.group(x.GroupID)}, x.GroupID
		l.add(w.otherDay(c.Event, x.Day))
	case attendance.Lesson:
		values, l.Group = []phrase{w.group(x.GroupID)}, x.GroupID
		l.add(x.Title, w.otherDay(c.Event, x.Day), w.clock(x.From)+"–"+w.clock(x.Until), w.lessonCounts(x))
	}
	l.Sentence = w.sentence(c.Event, deed, values...)
	return l
}

// otherDay formats a day, or returns "" if the event happened on that day.
func (w *writer) otherDay(e attendance.Event, day attendance.Day) string {
	if day == w.dayOf(e) {
		return ""
	}
	return w.days(day.Only())
}

// target returns to whom a schedule is assigned: a person, a group or the whole school.
func (w *writer) target(a attendance.Assignment) phrase {
	switch a.To() {
	case attendance.ToPerson:
		return w.user(a.UserID)
	case attendance.ToGroup:
		return w.group(a.GroupID)
	default:
		return name(w.lang.Text("log.school"))
	}
}

// note describes a note about a person's absence, or the notes that one command has stored for several people.
func (w *writer) note(c command, deed string, n attendance.Note) Line {
	l, whom := Line{Day: n.First}, w.pupil(n.UserID, n.First)
	// The command's other events are the notes of the other people, newest first.
	if c.isAboutOthers() {
		users := []uint64{n.UserID}
		for _, part := range c.parts {
			users = append(users, contentOf(part).Subject())
		}
		slices.Reverse(users)
		whom = w.users(users)
	}
	for _, run := range n.Runs() {
		l.add(w.days(run))
	}
	if n.From.Set {
		l.add(w.lang.Text("log.since", w.clock(n.From.At)))
	}
	if n.Until.Set {
		l.add(w.lang.Text("log.until", w.clock(n.Until.At)))
	}
	if n.Reason != 0 {
		l.add(w.lang.Text("leavereason." + n.Reason.String()))
	}

	// An approved note may have been approved before. Only its earlier version proves a decision.
	earlier, _ := w.earlier[c.Seq].(attendance.Fact)
	before, isKnown := earlier.Content.(attendance.Note)
	isDecided := isKnown && before.State != n.State
	switch {
	case isDecided, c.Type == attendance.FactCreated && n.State != attendance.Approved:
		deed = n.Kind().String() + "." + n.State.String()
	case c.Type == attendance.FactUpdated:
		l.add(w.lang.Text("notestate." + n.State.String()))
		if isKnown && before.Dates != n.Dates {
			for _, run := range before.Runs() {
				l.add(w.lang.Text("log.before", w.days(run)))
			}
		}
	}
	if w.nameOf(n.UserID) != "" {
		l.add(quoted(n.Text))
	}

	// Only an approved note sets an attendance code. Show the old code, too, if it has changed.
	if n.State == attendance.Approved && c.Type != attendance.FactDeleted {
		l.After = n.Code
		if before.State == attendance.Approved && before.Code != n.Code {
			l.Before = before.Code
		}
	}
	l.Sentence = w.sentence(c.Event, deed, whom, plain(w.lower("code."+n.Code.String())))
	return l
}

// photo describes a change to the photo of the letter that belongs to a note. The note may have been deleted since.
func (w *writer) photo(e attendance.Event, deed string, note uint64) Line {
	f, err := unchecked.Tx(w.tx).Fact(attendance.NoteFact, note)
	if !w.ok(err) {
		return Line{Sentence: w.sentence(e, deed, w.user(0))}
	}
	n, _ := f.Content.(attendance.Note)
	l := Line{Day: n.First, Sentence: w.sentence(e, deed, w.pupil(n.UserID, n.First))}
	for _, run := range n.Runs() {
		l.add(w.days(run))
	}
	return l
}

// correction describes a manual change to a person's times or attendance code.
func (w *writer) correction(e attendance.Event, deed string, x attendance.Correction) Line {
	l := Line{Sentence: w.sentence(e, deed, w.pupil(x.UserID, x.Day)), Day: x.Day}
	l.add(w.days(x.Day.Only()))
	override := func(kind attendance.Kind, o attendance.Override) {
		if o.Set && o.At == attendance.NoTime {
			l.add(w.passage(kind, w.lang.Text("log.discarded")))
		} else if o.Set {
			l.add(w.passage(kind, w.clock(o.At)))
		}
	}
	override(attendance.In, x.In)
	override(attendance.Out, x.Out)
	if x.Clears != 0 {
		l.add(w.lang.Text("log.cleared"))
	}
	if w.nameOf(x.UserID) != "" {
		l.add(quoted(x.Reason), quoted(x.Text))
	}

	if e.Type != attendance.FactDeleted {
		l.After = x.Code
	}
	earlier, _ := w.earlier[e.Seq].(attendance.Fact)
	if before, _ := earlier.Content.(attendance.Correction); before.Code != x.Code && x.Code != 0 {
		l.Before = before.Code
	}
	return l
}

// codes formats the number of people with each attendance code, as in "32 present, 1 sick". The code 0 counts the
// people who were not in the room, and whose code is unknown.
func (w *writer) codes(counts map[attendance.Code]int) string {
	var l Line
	for code := attendance.Present; code <= attendance.Absent; code++ {
		if n := counts[code]; n > 0 {
			l.add(fmt.Sprint(n, " ", w.lower("code."+code.String())))
		}
	}
	l.add(w.count("log.missing", counts[0]))
	return strings.Join(l.Details, ", ")
}

// lessonCounts formats how many pupils attended a lesson, or that it was cancelled.
func (w *writer) lessonCounts(x attendance.Lesson) string {
	if x.State == attendance.LessonCancelled {
		return w.lang.Text("log.cancelled")
	}
	return w.codes(map[attendance.Code]int{
		attendance.Present: len(x.Present), attendance.Late: len(x.Late), 0: len(x.Missing),
	})
}

// rollCounts formats the number of people with each mark in a roll call.
func (w *writer) rollCounts(call attendance.RollCall, a *act) string {
	// Collect the codes that the teacher entered together with the roll call.
	entered := make(map[uint64]attendance.Code)
	for e := range a.events() {
		switch x := contentOf(e).(type) {
		case attendance.Note:
			if x.State == attendance.Approved {
				entered[x.UserID] = x.Code
			}
		case attendance.Correction:
			entered[x.UserID] = x.Code
		case attendance.Observation:
			if x.Saw == attendance.Late && e.Type == attendance.FactCreated {
				entered[x.UserID] = x.Saw
			}
		}
	}

	// Count the pupils who were marked present, and then the missing ones.
	counts := make(map[attendance.Code]int)
	for _, user := range attendance.Minus(call.Present, call.Missing) {
		if entered[user] == attendance.Late {
			counts[attendance.Late]++
		} else {
			counts[attendance.Present]++
		}
	}
	for _, user := range call.Missing {
		code := entered[user]
		if code == 0 {
			code = w.codeOfMissing(user, call, a.lead().Seq)
		}
		counts[code]++
	}
	return w.codes(counts)
}

// codeOfMissing returns the attendance code that a pupil marked absent had at the roll call with the given seq, or 0
// if that is uncertain.
//
// For example, a roll call at 07:15 marks Ani, Budi and Citra absent. Ani has a note from 06:20, so she is sick. Budi
// checked in at 06:50, so he is only not in the room. Nothing else is known about Citra, so she is absent.
func (w *writer) codeOfMissing(user uint64, call attendance.RollCall, seq uint64) attendance.Code {
	facts, errFacts := unchecked.Tx(w.tx).FactsAbout(user, call.Days())
	seen, err := unchecked.Tx(w.tx).Observations(user, call.Days())
	if !w.ok(errFacts) || !w.ok(err) {
		return 0
	}
	// A pupil who had checked in that day, or whom a teacher had marked present, may be elsewhere in the school.
	midnight := w.tx.Params().Zone.At(call.Day, 0)
	_, arrival := unchecked.Tx(w.tx).Neighbours(user, attendance.In, midnight, attendance.DayMillis)
	wasTicked := slices.ContainsFunc(seen, func(o attendance.Observed) bool { return o.IsTick() && o.Seq < seq })
	if arrival != nil && arrival.Seq < seq || wasTicked {
		return 0
	}

	// Ignore the corrections that were entered after the roll call. Only a partial correction records when it was
	// entered (After). Any other fact may be older than its seq, which is that of its last change.
	facts = slices.DeleteFunc(facts, func(f attendance.Fact) bool {
		x, _ := f.Content.(attendance.Correction)
		return x.After >= seq
	})
	if len(facts) == 0 {
		return attendance.Absent
	}
	// The code is certain only if the pupil's single fact is an earlier, approved leave for the whole session.
	n, _ := facts[0].Content.(attendance.Note)
	isWhole := n.State == attendance.Approved && n.Covers(call.Day, call.Session) && !n.HasHours()
	if len(facts) == 1 && facts[0].Seq < seq && isWhole && n.Code != attendance.Late {
		return n.Code
	}
	return 0
}

// messages describes a batch of messages to guardians. It counts each message by its last state within the act. first
// is the oldest message.
func (w *writer) messages(first attendance.Notice, a *act) Line {
	last := make(map[uint64]attendance.Notice)
	for e := range a.events() {
		f, _ := e.Detail.(attendance.Fact)
		last[f.ID], _ = f.Content.(attendance.Notice)
	}
	// all contains the pupils whom the messages are about, and told those whose guardians were sent one.
	var all, told []uint64
	states := make(map[attendance.NoticeState]int)
	for _, n := range last {
		states[n.State]++
		all = attendance.Union(all, []uint64{n.UserID})
		if n.State == attendance.NoticeSent || n.State == attendance.NoticeUsed {
			told = attendance.Union(told, []uint64{n.UserID})
		}
	}

	deed, pupils := "messages_sent", told
	if len(told) == 0 {
		deed, pupils = "messages_unsent", all
	}
	var l Line
	whom := name(w.lang.Text("log.pupils", len(pupils)))
	if len(pupils) == 1 {
		whom = w.pupil(pupils[0], first.Day)
		l.User, l.Day = pupils[0], first.Day
	}
	l.Sentence = w.sentence(a.oldest().Event, deed, whom)

	l.add(w.lang.Text("lognotice."+first.Type()), w.otherDay(a.newest().Event, first.Day))
	l.Warning = w.count("log.unsent", take(states, attendance.NoticeFailed)+take(states, attendance.NoticeExpired))
	for _, state := range slices.Sorted(maps.Keys(states)) {
		l.add(fmt.Sprint(states[state], " ", w.lower("noticestate."+state.String())))
	}
	return l
}

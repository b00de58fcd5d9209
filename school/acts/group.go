package acts

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// This file groups events into acts. An act is the work of one request or job, and is one row of the activity log. One
// request can produce many events: an import of 300 pupils has at least 300 commands, with other people's check-ins
// between them. Commands that can be undone together carry the name of their act. For all others, the grouping relies
// on the sender, the idempotency key, and the distance between events.
//
// Events are read newest first. An event's seq is its sequence number, and a command's decision event is its last one.
// An act grows backwards in time, and its oldest command is the one added last.

// maxSeqGap is the greatest distance, in events, between two consecutive commands of one act.
const maxSeqGap = 5_000

// The longest pauses between two commands of an act.
const (
	requestPause attendance.Millis = 10_000 // The forms of a page share a key, so a later command is another act.
	// longPause applies to background work and to the steps of a large change.
	longPause = 15 * attendance.MinuteMillis
	// anyPause applies to commands that name their act.
	anyPause = attendance.MaxMillis
)

// command is a decision event with the earlier events that the same command produced.
type command struct {
	attendance.Event
	parts  []attendance.Event // newest first
	stored store.Command
}

// act contains the commands of one request, job or batch of messages.
type act struct {
	commands []command // newest first
	series   series    // zero if the act is complete, so that no older command can join
}

func (a *act) newest() *command { return &a.commands[0] }
func (a *act) oldest() *command { return &a.commands[len(a.commands)-1] }

// events returns all events, oldest first.
func (a *act) events() iter.Seq[attendance.Event] {
	return func(yield func(attendance.Event) bool) {
		for _, c := range slices.Backward(a.commands) {
			for _, part := range slices.Backward(c.parts) {
				if !yield(part) {
					return
				}
			}
			if !yield(c.Event) {
				return
			}
		}
	}
}

// has reports whether an event of the act matches.
func (a *act) has(matches func(attendance.Event) bool) bool {
	for e := range a.events() {
		if matches(e) {
			return true
		}
	}
	return false
}

// hasSeq reports whether an event is part of the act.
func (a *act) hasSeq(seq uint64) bool {
	return a.has(func(e attendance.Event) bool { return e.Seq == seq })
}

// sender is the origin of a command.
type sender struct {
	principal attendance.Principal
	token     uint64
	node      string
}

func senderOf(e attendance.Event) sender { return sender{e.Principal, e.Via.ID, e.Node} }

// series identifies the commands that may form one act. They have equal series, and follow each other within pause.
type series struct {
	sender
	name  string
	pause attendance.Millis
}

// seriesOf returns the series of a command, or zero if the command always forms an act of its own.
func seriesOf(c command) series {
	// A named act and the steps of an undo may continue on another node, and at any later time.
	e := c.Event
	if c.stored.Act != 0 {
		return series{name: fmt.Sprint("act ", c.stored.Act), pause: anyPause}
	}
	if step, isUndo := e.Detail.(attendance.UndoStep); isUndo {
		return series{sender{principal: e.Principal}, fmt.Sprint("undo ", step.Act), anyPause}
	}

	// The messages to guardians about one session form one act. So do the steps that correct the times of a wrong
	// clock, and the old check-ins that a person accepts from an attendance machine's log.
	if n, ok := contentOf(e).(attendance.Notice); ok && e.Principal.Kind == attendance.SystemPrincipal {
		return series{name: fmt.Sprint("messages ", n.Day, n.Session, n.Type()), pause: longPause}
	}
	if e.IsOfTimeCorrection() {
		return series{name: "shift", pause: longPause}
	}
	if isAcceptedLine(e) {
		return series{senderOf(e), "lines", requestPause}
	}
	if _, isUse := access.UseFromHome(e); isUse || isCheckIn(e) {
		return series{}
	}

	// For all other commands, the idempotency key shows which of them belong together.
	request, part, _ := strings.Cut(e.Key, ".")
	family := familyOf(e, part)

	// The steps of one request share a prefix of their keys; see access.StepsOf. A client may choose keys that look the
	// same. Hours and roll calls are never real steps, so they are excluded: a row about them describes only one
	// command, and would hide the others.
	if steps := access.StepsOf(e.Key); steps != "" && family != hoursFamily && family != rollFamily {
		return series{senderOf(e), steps, longPause}
	}
	if request == importKey {
		return series{senderOf(e), importKey, requestPause}
	}
	if family != "" && request != "" {
		return series{senderOf(e), request + " " + family, requestPause}
	}
	return series{}
}

// importKey begins the keys under which an import creates groups and guardians. Its other commands are steps.
const importKey = "import"

// An act of these families is described by the sentence of just one of its commands.
const (
	hoursFamily = "hours" // schedules and their assignments
	rollFamily  = "roll"  // a roll call and the reports that it approves
)

// familyOf returns the name of a family: the kinds of command that one request sends together, under the keys KEY and
// KEY.PART. part is the PART of e's key. It returns "" if e is in no family.
func familyOf(e attendance.Event, part string) string {
	// A request numbers its keys when it repeats a command, as in KEY.12. An empty PART also counts.
	isOneOfMany := strings.Trim(part, "0123456789.") == ""
	switch c := contentOf(e).(type) {
	case attendance.Schedule, attendance.Assignment:
		return hoursFamily
	case attendance.RollCall:
		return rollFamily
	case attendance.Note:
		// A roll call approves the leave that was reported for single pupils. Leave for a group has a Batch.
		if e.Type == attendance.FactUpdated && c.State == attendance.Approved && c.Batch == 0 && isOneOfMany {
			return rollFamily
		}
	case attendance.SpecialDay, attendance.Duty:
		if e.Type == attendance.FactCreated {
			return c.Kind().String()
		}
	case attendance.EarlierTotals:
		return c.Kind().String()
	case attendance.Guardian:
		if e.Type == attendance.FactCreated {
			return "people"
		}
	}

	switch e.Type {
	case attendance.Promoted, attendance.PromotionUndone:
		return e.Type.String()
	case attendance.UserCreated, attendance.GroupCreated, attendance.MembershipSet:
		return "people"
	case attendance.UserUpdated, attendance.UserDeactivated, attendance.GroupUpdated:
		if isOneOfMany {
			return "people"
		}
	}
	return ""
}

// announces reports whether e is the audit note that a request has written before step. For example, "accept all
// reviews" precedes the decision of each review, which is a check-in that needs a person's approval. The step may be a
// refusal, if another request was faster.
func announces(e, step attendance.Event) bool {
	topic := topicOf(noteOf(e))
	_, isNotice := contentOf(step).(attendance.Notice)
	_, isReview := step.Detail.(attendance.Tap)
	refused, _ := step.Detail.(attendance.Refusal)
	return topic == "notices" && (isNotice || refused.Op == attendance.OpPutFact) ||
		topic == "reviews" && (isReview || refused.Op == attendance.OpResolve)
}

// mayBeImported reports whether a decision event is of a type that an import produces.
func mayBeImported(e attendance.Event) bool {
	switch e.Type {
	case attendance.UserCreated, attendance.UserUpdated, attendance.UserDeactivated, attendance.GroupCreated,
		attendance.GroupUpdated, attendance.MembershipSet:
		return true
	case attendance.CommandRefused:
		return kindOf(e) == People
	}
	_, isGuardian := contentOf(e).(attendance.Guardian)
	return isGuardian
}

// grouper groups events into acts. It receives the events newest first.
type grouper struct {
	waiting []*act          // acts that take has not returned yet, newest first
	current *act            // act of the event that was added last
	open    map[series]*act // for each series, the act that received its last added command
	stepped map[sender]*act // for each sender, the last added act that has steps or the keys of an import
}

// add adds the next older event: as a part of the last command, as a command of an existing act, or as a new act.
func (g *grouper) add(tx *store.ReadTx, seq uint64) error {
	e, err := tx.Event(seq)
	if err != nil {
		return err
	}
	if g.current != nil && g.current.oldest().stored.HasPart(e) {
		c := g.current.oldest()
		c.parts = append(c.parts, e)
		return nil
	}

	stored, err := tx.CommandEndingWith(e)
	if err != nil {
		return err
	}
	g.addCommand(command{Event: e, stored: stored})
	return nil
}

// addCommand adds the next older command to its act, which may be new.
func (g *grouper) addCommand(c command) {
	e, s := c.Event, seriesOf(c)
	g.current = g.find(e, s)
	if g.current == nil {
		g.current = &act{series: s}
		g.waiting = append(g.waiting, g.current)
	}
	g.current.commands = append(g.current.commands, c)

	if s == (series{}) || e.StartsTimeCorrection() { // The act begins here.
		g.current.series = series{}
		return
	}
	g.open[s] = g.current
	if s.pause != anyPause && (s.name == importKey || access.StepsOf(e.Key) != "") {
		g.stepped[s.sender] = g.current
	}
}

// find returns the act that a decision belongs to, or nil.
func (g *grouper) find(e attendance.Event, s series) *act {
	if a := g.open[s]; s.name != importKey && a.follows(e, s.pause) {
		return a
	}

	// The event continues no act of its own series. It may still belong to the sender's last act: as the audit note
	// that announces it, or as part of an import, whose commands have two kinds of key.
	a := g.stepped[senderOf(e)]
	if s.pause == anyPause || !a.follows(e, requestPause) {
		return nil
	}
	next := a.oldest().Event
	switch {
	case announces(e, next):
		return a
	case !mayBeImported(e) || !mayBeImported(next):
		return nil
	case s.name == importKey:
		return a
	case a.series.name == importKey && access.StepsOf(e.Key) != "": // The import's steps precede its own keys.
		a.series = s
		return a
	}
	return nil
}

// follows reports whether the earlier event e may join the act: the act is incomplete, and its oldest command follows e
// closely enough.
func (a *act) follows(e attendance.Event, pause attendance.Millis) bool {
	if a == nil || a.series == (series{}) {
		return false
	}
	return a.oldest().Seq-e.Seq <= maxSeqGap && a.oldest().Elapsed()-e.Elapsed() <= pause
}

// take removes and returns the newest waiting act. It returns nil if there is none, or if an unread event may still
// join that act. unread is the seq of the next event to read.
func (g *grouper) take(unread uint64) *act {
	if len(g.waiting) == 0 {
		return nil
	}
	a := g.waiting[0]
	// The next event may be a part of the current act, or a command of an incomplete act that is close enough.
	mayGrow := a == g.current || a.series != series{} && a.oldest().Seq-unread <= maxSeqGap
	if mayGrow {
		return nil
	}
	g.waiting = g.waiting[1:]
	return a
}

// actsUpTo yields the acts whose newest event has a seq of at most last, newest first. It also reads some events after
// last, so that an act which continues there is omitted as a whole.
func actsUpTo(tx *store.ReadTx, last uint64) iter.Seq2[*act, error] {
	return func(yield func(*act, error) bool) {
		g := grouper{open: make(map[series]*act), stepped: make(map[sender]*act)}
		m := tx.Meta()
		for seq := min(last+maxSeqGap, m.Seq); seq >= max(m.FirstSeq, 1); seq-- {
			if err := g.add(tx, seq); err != nil {
				yield(nil, err)
				return
			}

			for a := g.take(seq - 1); a != nil; a = g.take(seq - 1) {
				if a.newest().Seq <= last && !yield(a, nil) {
					return
				}
			}
		}

		for _, a := range g.waiting {
			if a.newest().Seq <= last && !yield(a, nil) {
				return
			}
		}
	}
}

// endOf returns the seq of the newest event in the act of an event.
func endOf(tx *store.ReadTx, seq uint64) (uint64, error) {
	// Each round looks further ahead, until the act ends early enough for all its commands to be known.
	for last := seq + maxSeqGap; ; last += maxSeqGap {
		for a, err := range actsUpTo(tx, last) {
			if err != nil {
				return 0, err
			}
			if a.hasSeq(seq) {
				return a.newest().Seq, nil
			}
			if a.newest().Seq < seq {
				break
			}
		}
		if last >= tx.Meta().Seq || seq < tx.Meta().FirstSeq { // The event does not exist.
			return seq, nil
		}
	}
}

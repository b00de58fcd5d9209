package store

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file decides which events belong to one command, for undo, the activity log and forms that arrive late. It needs
// only the events, so it also works for those of earlier releases. The events of a command are adjacent. The last one
// is its decision, and the others are its parts. A seq is an event's sequence number.
//
// Only the time corrections keep a search of their own (fsm/shiftobservations.go), which stored log entries need.

// Command identifies the events that one command has stored.
type Command struct {
	Decision attendance.Event
	Act      uint64 // id of the named act that the command belongs to; 0 for none

	first     uint64 // seq of the first event, if the command has recorded it; otherwise 0
	isDerived bool   // a time correction has derived the decision from earlier saves
}

// CommandEndingWith returns the command whose last event is decision.
func (r *ReadTx) CommandEndingWith(decision attendance.Event) (Command, error) {
	c := Command{Decision: decision}
	switch d := decision.Detail.(type) {
	case attendance.UndoStep:
		c.first = d.First
	case attendance.Fact:
		c.isDerived = d.Kind() == attendance.RollCallFact && r.isDerived(decision.Seq)
	}

	row, isNamed, err := r.actCommandAt(decision.Seq)
	if isNamed {
		c.Act, c.first = row.act, row.first
	}
	return c, err
}

// HasPart reports whether e is a part of the command. e must directly precede its decision, or one of its parts.
//
// The state machine plans an undo with this rule, so the result for stored roll calls and notes must never change.
func (c Command) HasPart(e attendance.Event) bool {
	if c.first != 0 {
		return e.Seq >= c.first
	}
	if !mayPrecede(e, c.Decision) {
		return false
	}
	// A time correction decides check-ins again, and their events keep the original sender.
	if c.Decision.IsOfTimeCorrection() {
		return e.Type != attendance.AuditNoted
	}
	if e.Principal != c.Decision.Principal {
		return false
	}

	part, _ := e.Detail.(attendance.Fact)
	switch d := c.Decision.Detail.(type) {
	case attendance.Fact:
		if part.Content != nil {
			return c.storesWith(d, e.Type, part)
		}
	case attendance.AuditNote:
		if d.Action == attendance.PhotoAddedAction { // The photo has turned a refused note back into a request.
			_, isNote := part.Content.(attendance.Note)
			return isNote && e.Type == attendance.FactUpdated
		}
		// The replacement of a group's links or cards ends with an audit note.
		_, isLink := part.Content.(attendance.Link)
		return d.Holders().Group != 0 && (isLink || e.Type == attendance.UserUpdated)
	case attendance.MembershipChange, attendance.Promotion:
		_, isLastDay := e.Detail.(attendance.UserChange)
		return e.Type == attendance.GroupUpdated || isLastDay
	default: // The end of an administrator's sessions revokes the API tokens.
		return e.Type == attendance.TokenRevoked
	}
	return false
}

// mayPrecede reports whether e may be a part of the same command as a later event. A part has no idempotency key, and
// comes from the same Raft entry as its decision.
func mayPrecede(e, next attendance.Event) bool { return e.Key == "" && e.Index == next.Index }

// storesWith reports whether the command stores the fact part, in an event of the type typ, with the fact decided.
func (c Command) storesWith(decided attendance.Fact, typ attendance.EventType, part attendance.Fact) bool {
	mark, isMark := part.Content.(attendance.Observation)
	switch content := decided.Content.(type) {
	case attendance.RollCall:
		if c.isDerived { // One step of a time correction changes many facts.
			return mark.IsOfRoll() && mark.GroupID == content.GroupID
		}
		return isMark || part.IsAboutCodes()
	case attendance.Lesson:
		return isMark || part.IsAboutCodes()
	case attendance.Note:
		// Leave for a group stores one note for each person. A decision about some days of a request stores its other
		// days.
		n, _ := part.Content.(attendance.Note)
		isRest := n.PartOf != 0 && typ == attendance.FactCreated && c.Decision.Type == attendance.FactUpdated
		return isRest || n.Batch != 0 && n.Batch == content.Batch
	}
	return false
}

// EventsOf returns the events of the command whose decision is the event seq, in order.
func (r *ReadTx) EventsOf(seq uint64) ([]attendance.Event, error) {
	decision, err := r.Event(seq)
	if err != nil {
		return nil, err
	}
	c, err := r.CommandEndingWith(decision)
	if err != nil {
		return nil, err
	}

	all := []attendance.Event{decision}
	for seq--; seq >= max(r.meta.FirstSeq, 1); seq-- {
		e, err := r.Event(seq)
		if err != nil {
			return nil, err
		}
		if !c.HasPart(e) {
			break
		}
		all = append(all, e)
	}
	slices.Reverse(all)
	return all, nil
}

// DecisionOf returns the decision of the command that stored the event seq.
//
// The transaction caches the result for long commands. For example, a note for 1,000 people has 1,000 events, and each
// lookup would otherwise read all that follow.
func (r *ReadTx) DecisionOf(seq uint64) (attendance.Event, error) {
	if i := slices.IndexFunc(r.decided, func(run eventRun) bool { return run.has(seq) }); i >= 0 {
		return r.decided[i].last, nil
	}
	end, err := r.Event(seq)
	if err != nil {
		return end, err
	}

	// Find an event that is certainly a decision.
	for end.Key == "" && end.Seq < r.meta.Seq {
		next, err := r.Event(end.Seq + 1)
		if err != nil {
			return end, err
		}
		if !mayPrecede(end, next) {
			break
		}
		end = next
	}

	// Go back from there, one command at a time.
	for last := end.Seq; last > seq; {
		events, err := r.EventsOf(last)
		if err != nil {
			return end, err
		}
		run := eventRun{events[0].Seq, events[len(events)-1]}
		if !run.has(seq) {
			last = run.first - 1
			continue
		}
		if len(events) >= minRememberedRun && last < r.meta.Seq { // A writer may still add to the last command.
			r.decided = append(r.decided, run)
		}
		return run.last, nil
	}
	return r.Event(seq)
}

// minRememberedRun is the number of events from which remembering a command is cheaper than reading it again.
const minRememberedRun = 16

// eventRun is the events of one command.
type eventRun struct {
	first uint64
	last  attendance.Event
}

func (r eventRun) has(seq uint64) bool { return r.first <= seq && seq <= r.last.Seq }

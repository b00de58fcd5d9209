package acts

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/undo"
)

// This file writes the activity log's lines about an undo, as in "Sri undid an import", and finds the rows that offer
// one.

// undo describes the steps of one undo, newest first.
func (w *writer) undo(steps ...command) Line {
	var sum attendance.UndoStep
	for _, c := range steps {
		d, _ := c.Detail.(attendance.UndoStep)
		d.Reason = cmp.Or(sum.Reason, d.Reason)
		d.Reverted, d.Stayed = sum.Reverted+d.Reverted, sum.Stayed+d.Stayed
		sum = d
	}

	e := steps[0].Event
	l := Line{Sentence: w.sentence(e, e.Type.String(), name(w.lang.Text("log.act."+sum.Kind.String())))}
	if first, err := unchecked.Tx(w.tx).Event(sum.Act); w.ok(err) {
		if call, isRollCall := contentOf(first).(attendance.RollCall); isRollCall {
			l.Group = call.GroupID
			l.add(w.group(call.GroupID).String(), w.days(call.Days()))
		}
		if sum.UserID != 0 {
			l.User = sum.UserID
			l.add(w.user(sum.UserID).String())
		}
		l.add(w.lang.Text("log.act_by", w.actor(first), w.lang.Date(w.dayOf(first).Time())))
	}
	l.add(w.count("log.reverted", int(sum.Reverted)), w.count("log.stayed", int(sum.Stayed)), quoted(sum.Reason))
	return l
}

// undoState returns seq if the reader can undo the act of that event, and reports whether the act was undone.
func (w *writer) undoState(seq uint64) (offered uint64, isUndone bool) {
	act, err := unchecked.Tx(w.tx).ActOf(seq)
	if !w.ok(err) {
		return 0, false
	}
	if isOffered, err := undo.Offered(w.tx, undo.Press(seq)); w.ok(err) && isOffered {
		return seq, false
	}
	return 0, act.IsUndone()
}

// namedKind returns the kind of act that a command names, or 0.
func (w *writer) namedKind(c command) attendance.ActKind {
	if c.stored.Act == 0 {
		return 0
	}
	act, err := unchecked.Tx(w.tx).ActOf(c.Seq)
	if !w.ok(err) {
		return 0
	}
	return act.Kind
}

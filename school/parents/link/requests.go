package link

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file reads what has become of the guardians' requests for leave.

// Request is a note that a guardian has requested.
type Request struct {
	ID, Seq uint64
	attendance.Note

	// The following fields are set by [Requests]. A time is 0 if its event is pruned.
	Changed  attendance.Millis // time of the last change
	SentAt   attendance.Millis // set only while the request is open
	Progress facts.Progress
}

// Waits reports whether the request awaits a decision.
func (r Request) Waits() bool { return r.State == attendance.Requested && r.Progress.IsOpen() }

// requestsOf returns the requests of the viewer's guardians that overlap days, the newest first.
func requestsOf(s *access.Scope, days attendance.DayRange) (all []Request, err error) {
	stored, err := unchecked.Tx(s).FactsAbout(s.Viewer.ID, days)
	if err != nil {
		return nil, err
	}
	for _, f := range stored {
		if n, _ := f.Content.(attendance.Note); n.ByGuardian {
			all = append(all, Request{ID: f.ID, Seq: f.Seq, Note: n})
		}
	}
	// The parts of a divided request stay together, the latest days first.
	slices.SortFunc(all, func(a, b Request) int {
		return cmp.Or(cmp.Compare(b.Origin(b.ID), a.Origin(a.ID)), cmp.Compare(b.First, a.First))
	})
	return all, nil
}

// Requests returns the guardians' requests for the caller's child that overlap days or await a decision, newest first.
// Text is cleared unless the request is still open and has the text that the guardian sent, because a teacher may have
// rewritten it.
func Requests(s *access.Scope, days attendance.DayRange) (listed []Request, _ error) {
	all, err := requestsOf(s, attendance.Always())
	if err != nil {
		return nil, err
	}

	for _, r := range all {
		isDuring := !r.Days().Within(days).IsEmpty()
		if !isDuring && r.State != attendance.Requested {
			continue
		}
		if err := r.read(s); err != nil {
			return nil, err
		}
		// A decision may have left over only days without school, which concern no one.
		isEmpty := r.State == attendance.Requested && len(r.Progress.Spans) == 0
		if !isEmpty && (isDuring || r.Waits()) {
			listed = append(listed, r)
		}
	}
	return listed, nil
}

// read sets the fields that [Requests] adds, and clears a text that the guardian may not read.
func (r *Request) read(s *access.Scope) (err error) {
	r.Progress, err = facts.ReadProgress(s, attendance.Fact{ID: r.ID, Seq: r.Seq, Content: r.Note})
	if err != nil {
		return err
	}
	change, err := unchecked.Tx(s).Event(r.Seq)
	if err != nil && !errors.Is(err, store.ErrNotFound) { // The event may be pruned.
		return err
	}
	r.Changed = change.At

	var sending attendance.Event
	if r.State == attendance.Requested {
		sending, err = r.findSending(s, change)
		if err != nil {
			return err
		}
	}
	f, _ := sending.Detail.(attendance.Fact)
	sent, _ := f.Content.(attendance.Note)
	r.SentAt = sending.At
	if sending.Principal.Kind != attendance.GuardianPrincipal || sent.Text != r.Text {
		r.Text = ""
	}
	return nil
}

// findSending returns the event that created the request, or zero if it is pruned. change is the request's last event.
func (r *Request) findSending(s *access.Scope, change attendance.Event) (attendance.Event, error) {
	isSending := func(e attendance.Event) bool {
		f, _ := e.Detail.(attendance.Fact)
		_, isNote := f.Content.(attendance.Note)
		return e.Type == attendance.FactCreated && isNote && f.ID == r.Origin(r.ID)
	}
	if isSending(change) {
		return change, nil
	}

	ended, err := unchecked.Tx(s).EndedEntries(r.UserID, r.Days())
	if err != nil {
		return attendance.Event{}, err
	}
	for _, x := range ended {
		if isSending(x.Entry) {
			return x.Entry, nil
		}
	}
	return attendance.Event{}, nil
}

package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
)

// This file lets a guardian request leave for a child, such as two days of sickness, and withdraw the request. A
// request is stored as an attendance.Note in the state Requested, until a teacher decides it. A note is one kind of
// fact: a stored record with an id, and with the sequence number (seq) of its last change. The caller is a guardian who
// has opened the child's secret link, so c.Child and s.Viewer are the pupil.

// Limits of requests for leave.
const (
	MaxDaysAhead = 60 // from today to the first day
	MaxLeaveDays = 30 // of one request

	maxOpen   = 5  // requests that await a decision
	maxRecent = 20 // requests in any state about recent and future days
)

// The problems of a request or a withdrawal.
var (
	ErrTooMany = problem.New(problem.Code(attendance.TooMany.String()),
		fmt.Sprintf("A pupil has at most %d open and %d recent requests from guardians.", maxOpen, maxRecent))
	ErrDecided = problem.New(problem.CodeNotNow, "A teacher has decided this request.")
)

// Leave contains the details of a guardian's leave request.
type Leave struct {
	attendance.Dates
	Gaps attendance.Gaps
	Code attendance.Code // Sick or Excused
	Text string

	From, Until attendance.Bound // the times of day at which the leave begins and ends; zero for whole days
	Continuous  bool             // From applies only to the first day, and Until only to the last
}

// FirstDays returns the days on which a leave may begin.
func FirstDays(s *access.Scope) (attendance.Dates, error) {
	today := s.Today()
	first, err := s.FirstRecentDay(today)
	if err != nil {
		return attendance.Dates{}, err
	}
	return attendance.Dates{First: first, Last: today + MaxDaysAhead}, nil
}

// checkLeave validates a request. Each run of its days must begin on one of the allowed days.
func checkLeave(n attendance.Note, allowed attendance.Dates) error {
	if n.Code != attendance.Sick && n.Code != attendance.Excused {
		return invalid.New("code", invalid.Choice, "sick, excused")
	}

	days := 0
	for _, run := range n.Runs().With(n.First.Only()) {
		if !allowed.Days().Has(run.Since) {
			return invalid.New("first", invalid.Range, allowed.First, allowed.Last)
		}
		days += run.Len()
	}
	if n.Last < n.First || days > MaxLeaveDays {
		return invalid.New("last", invalid.Range, n.First, n.First+MaxLeaveDays-1)
	}
	return attendance.CheckText("text", n.Text, attendance.MaxText)
}

// RequestLeave sends the request of a guardian to the child's teachers; package notices confirms it to the guardians'
// numbers. A repetition has no effect, under the same key or while the same request is open. The request must pass
// [register.CheckLeave], which receives confirmed.
func RequestLeave(ctx context.Context, c *access.Caller, key string, l Leave, confirmed string) error {
	note := attendance.Note{
		UserID: c.Child, Dates: l.Dates, Gaps: l.Gaps, Code: l.Code, Text: l.Text, State: attendance.Requested,
		From: l.From, Until: l.Until, Continuous: l.Continuous, ByGuardian: true,
		Announced: true, // The guardians get a confirmation message.
	}
	var isRepeated bool
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		isRepeated, err = checkRequest(s, c, key, note)
		if err != nil || isRepeated {
			return err
		}
		return register.CheckLeave(s, note, confirmed)
	})
	if err != nil || isRepeated {
		return err
	}

	_, err = c.Change(ctx, key, attendance.PutFact{Content: note})
	return err
}

// checkRequest checks a request against the limits, and reports whether it is a retry or is already open.
func checkRequest(s *access.Scope, c *access.Caller, key string, note attendance.Note) (isRepeated bool, err error) {
	isRepeated, err = isAnswered(s, c, key, note)
	if err != nil || isRepeated {
		return isRepeated, err
	}

	allowed, err := FirstDays(s)
	if err != nil {
		return false, err
	}
	if err := checkLeave(note, allowed); err != nil {
		return false, err
	}
	recent, err := requestsOf(s, allowed.First.Onwards())
	if err != nil {
		return false, err
	}
	return checkRoom(recent, note)
}

// isAnswered reports whether a request was already processed under an idempotency key, and returns its problem if it
// was refused. It refuses a reused key on this node, because a refusal by the state machine would add an event to the
// log.
func isAnswered(s *access.Scope, c *access.Caller, key string, note attendance.Note) (bool, error) {
	put := attendance.PutFact{Content: note}
	first, known, err := s.Answered(attendance.Command{Principal: c.Principal(), Key: key, Body: put})
	if errors.Is(err, store.ErrKeyReused) {
		return true, access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.KeyReused})
	}
	if err != nil || !known {
		return false, err
	}
	return true, access.Refusal(first)
}

// checkRoom reports whether recent already contains an open request that equals note. Otherwise it returns ErrTooMany
// if the limits leave no room for another request.
func checkRoom(recent []Request, note attendance.Note) (isOpen bool, _ error) {
	open := 0
	for _, r := range recent {
		note.Announced = r.Announced // A request that release 0.3.0 or earlier has stored is not announced.
		if r.Note == note {
			return true, nil
		}
		if r.State == attendance.Requested {
			open++
		}
	}
	if open >= maxOpen || len(recent) >= maxRecent {
		return false, ErrTooMany
	}
	return false, nil
}

// Withdraw withdraws an open request of the child's guardians. A repetition has no effect.
func Withdraw(ctx context.Context, c *access.Caller, id uint64) error {
	var f attendance.Fact
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		f, err = s.Fact(attendance.NoteFact, id)
		return err
	}); err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	note, _ := f.Content.(attendance.Note)
	switch {
	case note.UserID != c.Child || !note.ByGuardian:
		return access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.UnknownFact})
	case note.State == attendance.Withdrawn:
		return nil
	case note.State != attendance.Requested:
		return ErrDecided
	}

	// The idempotency key contains the note's seq, so a double tap results in one change.
	note.State = attendance.Withdrawn
	_, err := c.Change(ctx, fmt.Sprint("withdraw-", f.Seq), attendance.PutFact{ID: id, Seq: f.Seq, Content: note})
	return err
}

// Request is a note that a guardian has requested.
type Request struct {
	ID, Seq uint64
	attendance.Note
	Changed attendance.Millis // time of the last change; 0 if its event is pruned
}

// requestsOf returns the requests of the viewer's guardians that overlap days, the newest first.
func requestsOf(s *access.Scope, days attendance.DayRange) (all []Request, err error) {
	facts, err := s.FactsAbout(s.Viewer.ID, days)
	if err != nil {
		return nil, err
	}
	for _, f := range facts {
		if n, _ := f.Content.(attendance.Note); n.ByGuardian {
			all = append(all, Request{ID: f.ID, Seq: f.Seq, Note: n})
		}
	}
	slices.SortFunc(all, func(a, b Request) int { return cmp.Compare(b.ID, a.ID) })
	return all, nil
}

// Requests returns the guardians' requests for the caller's child that overlap days or await a decision, newest first.
// Text is cleared unless the request is still open and a guardian made the last change, because a teacher may have
// rewritten it.
func Requests(s *access.Scope, days attendance.DayRange) ([]Request, error) {
	all, err := requestsOf(s, attendance.Always())
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(r Request) bool {
		return r.State != attendance.Requested && r.Days().Within(days).IsEmpty()
	})

	for i, r := range all {
		change, err := s.Event(r.Seq)
		if err != nil && !errors.Is(err, store.ErrNotFound) { // the event may be pruned
			return nil, err
		}
		all[i].Changed = change.At
		if change.Principal.Kind != attendance.GuardianPrincipal || r.State != attendance.Requested {
			all[i].Text = ""
		}
	}
	return all, nil
}

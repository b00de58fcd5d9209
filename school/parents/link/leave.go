package link

import (
	"context"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
)

// This file lets a guardian request leave for a child, such as two days of sickness; see also withdraw.go. A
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

// ErrTooMany is the problem of a request beyond the limits.
var ErrTooMany = problem.New(problem.Code(attendance.TooMany.String()),
	fmt.Sprintf("A pupil has at most %d open and %d recent requests from guardians.", maxOpen, maxRecent))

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
	first, err := unchecked.Tx(s).FirstRecentDay(today)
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
// [register.CheckLeave], which receives confirmed. RequestLeave returns the stored note; see
// [register.JoinOverDaysOff].
func RequestLeave(
	ctx context.Context, c *access.Caller, key string, l Leave, confirmed string,
) (note attendance.Note, _ error) {
	sent := attendance.Note{
		UserID: c.Child, Dates: l.Dates, Gaps: l.Gaps, Code: l.Code, Text: l.Text, State: attendance.Requested,
		From: l.From, Until: l.Until, Continuous: l.Continuous, ByGuardian: true,
		Announced: true, // The guardians get a confirmation message.
	}
	var isRepeated bool
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		note, err = register.JoinOverDaysOff(s, sent)
		if err != nil {
			return err
		}
		isRepeated, err = checkRequest(s, c, key, sent, note)
		if err != nil || isRepeated {
			return err
		}
		return register.CheckLeave(s, note, confirmed)
	})
	if err != nil || isRepeated {
		return note, err
	}

	_, err = c.Change(ctx, key, attendance.PutFact{Content: note})
	return note, err
}

// checkRequest checks a request against the limits, and reports whether it is a retry or is already open. The limits
// count the days that were sent, and not the days off that note adds between them.
func checkRequest(
	s *access.Scope, c *access.Caller, key string, sent, note attendance.Note,
) (isRepeated bool, err error) {
	isRepeated, err = isAnswered(s, c, key, note)
	if err != nil || isRepeated {
		return isRepeated, err
	}

	allowed, err := FirstDays(s)
	if err != nil {
		return false, err
	}
	if err := checkLeave(sent, allowed); err != nil {
		return false, err
	}
	recent, err := recentRequests(s, allowed.First)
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
	first, known, err := unchecked.Tx(s).Answered(attendance.Command{Principal: c.Principal(), Key: key, Body: put})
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

// recentRequests returns the requests about the days from first on. A request whose days staff have recorded by hand
// counts as approved, because it waits no longer.
func recentRequests(s *access.Scope, first attendance.Day) ([]Request, error) {
	all, err := requestsOf(s, first.Onwards())
	if err != nil {
		return nil, err
	}
	for i, r := range all {
		waits, err := facts.Waits(s, attendance.Fact{ID: r.ID, Seq: r.Seq, Content: r.Note}, r.Days())
		if err != nil {
			return nil, err
		}
		if r.State == attendance.Requested && !waits {
			all[i].State = attendance.Approved
		}
	}
	return all, nil
}

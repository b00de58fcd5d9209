package link

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// This file lets a guardian withdraw a request for leave. An open request sets no attendance code, and is withdrawn as
// a whole. Of an approved request, only the coming days are withdrawn, so that a guardian never changes what the school
// has recorded.

// ErrDecided is the problem of a withdrawal that comes too late.
var ErrDecided = problem.New(problem.CodeNotNow, "A teacher has decided this request, and none of its days is to come.")

// Withdraw withdraws a request of the child's guardians as far as [Withdrawable] allows, and returns the withdrawn
// part. A repetition has no effect.
func Withdraw(ctx context.Context, c *access.Caller, id uint64) (withdrawn attendance.Note, _ error) {
	var put attendance.PutFact
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		withdrawn, put, err = planWithdrawal(s, id)
		return err
	})
	if err != nil || put.Content == nil {
		return withdrawn, err
	}
	// The idempotency key contains the note's seq, so a double tap results in one change.
	_, err = c.Change(ctx, fmt.Sprint("withdraw-", put.Seq), put)
	return withdrawn, err
}

// planWithdrawal returns the part of a request that is withdrawn, and the command that withdraws it. The command is
// zero if that has already happened.
func planWithdrawal(s *access.Scope, id uint64) (withdrawn attendance.Note, put attendance.PutFact, _ error) {
	f, err := unchecked.Tx(s).Fact(attendance.NoteFact, id)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return withdrawn, put, err
	}
	n, _ := f.Content.(attendance.Note)
	if n.UserID != s.Viewer.ID || !n.ByGuardian {
		unknown := attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.UnknownFact}
		return withdrawn, put, access.Refusal(unknown)
	}
	withdrawn, ok, err := Withdrawable(s, n)
	if err != nil {
		return withdrawn, put, err
	}
	if !ok {
		withdrawn, err = findWithdrawn(s, id, n)
		return withdrawn, put, err
	}

	changed, staysInPart := n.Within(attendance.DayRange{Since: n.First, Until: withdrawn.First})
	changed.Rest = attendance.Withdrawn
	if !staysInPart {
		changed = n
		changed.State = attendance.Withdrawn
	}
	return withdrawn, attendance.PutFact{ID: id, Seq: f.Seq, Content: changed}, nil
}

// findWithdrawn returns the days that were withdrawn from the request n, or ErrDecided.
func findWithdrawn(s *access.Scope, id uint64, n attendance.Note) (attendance.Note, error) {
	if n.State == attendance.Withdrawn {
		return n, nil
	}
	later, err := requestsOf(s, (n.Last + 1).Onwards())
	if err != nil {
		return attendance.Note{}, err
	}
	i := slices.IndexFunc(later, func(r Request) bool {
		return r.State == attendance.Withdrawn && r.PartOf == n.Origin(id)
	})
	if i < 0 || n.State != attendance.Approved {
		return attendance.Note{}, ErrDecided
	}
	return later[i].Note, nil
}

// Withdrawable returns the part of a request that a guardian may withdraw now, and reports whether there is one. Of an
// approved request, that is the days that have not begun, provided that one of them has school. A day in a closed month
// stays, as do the days before it.
func Withdrawable(s *access.Scope, n attendance.Note) (attendance.Note, bool, error) {
	if n.State == attendance.Requested {
		return n, true, nil
	}
	// A teacher may have turned the request into another kind of leave.
	isAsSent := (n.Code == attendance.Sick || n.Code == attendance.Excused) && n.Reason == 0
	if n.State != attendance.Approved || !isAsSent || n.Last < s.Today() {
		return attendance.Note{}, false, nil
	}

	days := n.Days().Within(s.Today().Onwards())
	child, err := unchecked.Tx(s).ScheduleOf(s.Viewer, days)
	if err != nil {
		return attendance.Note{}, false, err
	}
	isUnderWay, err := hasBegunToday(s, &child, n)
	if err != nil {
		return attendance.Note{}, false, err
	}
	if isUnderWay {
		days.Since = s.Today() + 1
	}
	closed, err := recap.ClosedMonths(unchecked.Tx(s), n.UserID, n.Days())
	if err != nil {
		return attendance.Note{}, false, err
	}
	for _, month := range closed {
		days.Since = max(days.Since, month.Days.Until)
	}

	for day := days.Since; day < days.Until; day++ {
		if n.Includes(day) && len(child.Timetable(day)) > 0 {
			part, _ := n.Within(days)
			return part, true, nil
		}
	}
	return attendance.Note{}, false, nil
}

// hasBegunToday reports whether today's part of a leave has begun. Leave begins with its first session, or earlier if
// the roll is taken earlier. Leave from a later time begins at that time.
//
// If school starts at 07:00, a sick report can be withdrawn at 06:30 but not at 07:00. A visit to the dentist from
// 11:00 can be withdrawn until 10:59.
func hasBegunToday(s *access.Scope, child *attendance.EvalInput, n attendance.Note) (bool, error) {
	today, zone := s.Today(), s.Params().Zone
	// Continuous leave from today can begin in last night's session.
	for _, day := range []attendance.Day{today - 1, today} {
		for i, hours := range child.Timetable(day) {
			part, applies := child.NoteOn(n, day, uint8(i+1))
			if !applies || (day < today && n.First < today) {
				continue
			}
			if part.From.Set && part.From.At > hours.Start {
				return s.Now() >= zone.At(day, part.From.At), nil
			}
			if s.Now() >= zone.At(day, hours.Start) {
				return true, nil
			}
			return hasRollCall(s, child.GroupsOn(day), day)
		}
	}
	return false, nil
}

// hasRollCall reports whether the roll of one of the groups was taken on a day.
func hasRollCall(s *access.Scope, groups []uint64, day attendance.Day) (bool, error) {
	for _, group := range groups {
		calls, err := unchecked.Tx(s).RollCalls(group, day.Only())
		if err != nil || len(calls) > 0 {
			return len(calls) > 0, err
		}
	}
	return false, nil
}

package bulk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/reports/monthend"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/undo"
	"github.com/hadir-school/hadir/store"
)

// Kind identifies the operation that a task performs.
type Kind string

// The kinds of task. Jobs store these values.
const (
	IssueCards     Kind = "cards"     // create a printed card for each user
	IssueLinks     Kind = "links"     // create the secret URL at which each pupil's guardians view attendance
	UnlockLinks    Kind = "unlock"    // make the expired slips with those URLs admit new devices again
	Promote        Kind = "promotion" // move classes up at the end of the school year
	UndoPromotions Kind = "undo"      // move them back
	SettleLeavers  Kind = "leavers"   // end the accounts of the people who left before an upgrade
	CloseMonth     Kind = "closing"   // make a month's reports final
	UndoAct        Kind = "act"       // take back what one press did, such as an import
)

// Task is a change for many people. Its kind selects the fields that apply. Jobs store it as JSON.
type Task struct {
	Kind       Kind
	Key        string            // idempotency key; used by Promote, UndoPromotions and UndoAct
	Users      []uint64          // used by IssueCards, IssueLinks and UnlockLinks; for SettleLeavers, those who stay
	Promotions people.Promotions // used by Promote
	Classes    []uint64          // used by UndoPromotions
	Closing    Closing           // used by CloseMonth
	Undo       undo.Request      // used by UndoAct; Users contains the people of its plan
}

// UndoTask returns the task that carries out a request, whose plan is p.
func UndoTask(key string, r undo.Request, p undo.Plan) Task {
	t := Task{Kind: UndoAct, Key: key, Undo: r}
	if p.Kind != attendance.SaveAct { // A save is undone in one step, and so needs no job.
		t.Users = p.Users()
	}
	return t
}

// Closing contains the arguments of [monthend.Close].
type Closing struct {
	Month  attendance.DayRange
	Shown  monthend.Shown // the month's outstanding tasks that the caller has seen
	Reason string
	Anyway bool // the caller accepts that check-ins may be missing
}

// Outcome is the result of a task.
type Outcome struct {
	Kind Kind
	Err  error `json:"-"`

	// Undone is the plan that an UndoAct has carried out within a request. It is zero after a job.
	Undone undo.Plan `json:"-"`

	Act       uint64 // the seq that an UndoAct has named
	AllStayed bool   // an undo has reverted nothing
	// SomeStayed means that an undo has left later changes, or that a promotion has left out pupils who move up on
	// another day. For a promotion, it is also valid with Err.
	SomeStayed bool

	// In these two cases, nothing was closed, and Err is nil.
	IsIncomplete bool // check-ins may be missing
	HasMoreOpen  bool // the month has outstanding tasks that the caller has not seen
}

// run makes the change. random is the source of cards and links.
func (t Task) run(ctx context.Context, c *access.Caller, random io.Reader) (o Outcome) {
	switch t.Kind {
	case IssueCards:
		o.Err = people.IssueCards(ctx, c, random, t.Users)
	case IssueLinks:
		o.Err = people.IssueLinks(ctx, c, random, t.Users)
	case UnlockLinks:
		o.Err = link.UnlockExpired(ctx, c, t.Users)
	case Promote:
		// Valid with an error: the page that reports it also shows that some pupils stay.
		stayed, err := people.PromoteClasses(ctx, c, t.Key, t.Promotions)
		o = Outcome{Err: err, SomeStayed: len(stayed) > 0}
	case UndoPromotions:
		o.Err = people.UndoPromotions(ctx, c, t.Key, t.Classes)
	case SettleLeavers:
		o.Err = people.SettleLeavers(ctx, c, t.Users)
	case CloseMonth:
		o = t.Closing.run(ctx, c)
	case UndoAct:
		done, err := undo.Run(ctx, c, t.Key, t.Undo)
		o = Outcome{Err: err, Undone: done, Act: t.Undo.Seq}
		o.SomeStayed, o.AllStayed = done.HasLaterChanges(), !done.IsUndone()
	default:
		o.Err = fmt.Errorf("%w: unknown kind of task %q", jobs.ErrPermanent, t.Kind)
	}
	o.Kind = t.Kind
	return o
}

// checkPast returns an error if the task changes past days that the caller has not confirmed. run makes the same check,
// but a job has no confirmation, so the check must precede the job.
func (t Task) checkPast(ctx context.Context, c *access.Caller) error {
	switch t.Kind {
	case Promote:
		return people.CheckPast(ctx, c, t.Key, t.Promotions)
	case UndoPromotions:
		return people.CheckPast(ctx, c, t.Key, people.Undos(t.Classes))
	}
	return nil
}

// run closes the month, unless check-ins may be missing from it and the caller has not accepted that.
func (x Closing) run(ctx context.Context, c *access.Caller) Outcome {
	if !x.Anyway && c.Incomplete().On(x.Month) != 0 {
		return Outcome{IsIncomplete: true}
	}
	err := monthend.Close(ctx, c, x.Month, x.Shown, x.Reason)
	if errors.Is(err, monthend.ErrMoreOpen) {
		return Outcome{HasMoreOpen: true}
	}
	return Outcome{Err: err}
}

// size estimates how many people the task concerns.
func (t Task) size(s *access.Scope) (int, error) {
	switch t.Kind {
	case Promote:
		return countMembers(unchecked.Tx(s), slices.Collect(maps.Keys(t.Promotions.Targets))), nil
	case UndoPromotions:
		return countMembers(unchecked.Tx(s), t.Classes), nil
	case SettleLeavers:
		leavers, err := people.OtherLeavers(s)
		return len(leavers), err
	case CloseMonth:
		groups, err := recap.ReadContents(s, recap.Selection{Days: t.Closing.Month, View: recap.Days})
		if err != nil {
			return 0, err
		}
		return groups.People(), nil
	}
	return len(t.Users), nil
}

func countMembers(tx *store.ReadTx, groups []uint64) (n int) {
	for _, id := range groups {
		n += len(tx.PeopleOf(id, store.Member))
	}
	return n
}

package facts

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// A person who has requested leave should learn whether it was approved. This file selects the recent decisions that
// the person's start page shows. The request is stored as a note, which is one kind of fact (stored record).

// decisionDays is the number of days for which a decision on a leave request stays recent. A decision on Friday is
// still recent on Monday.
const decisionDays = 3

// IsRecentDecision reports whether a person's start page should show that a note was approved or refused at decidedAt.
// A decision is shown for decisionDays. An approval that was given by the last day of the leave disappears when the
// leave ends: a sick note for Monday that was approved on Monday is not shown on Tuesday.
func IsRecentDecision(s *access.Scope, n attendance.Note, decidedAt attendance.Millis) bool {
	day, _ := s.Params().Zone.Day(decidedAt)
	if s.Today() > day+decisionDays {
		return false
	}
	if n.State == attendance.Approved {
		return n.Last >= s.Today() || day > n.Last // The leave has not ended, or was approved after its end.
	}
	return n.State == attendance.Refused
}

// OwnDecisions returns the caller's requests for leave that another person has recently decided, the latest first.
func OwnDecisions(s *access.Scope) (decided []attendance.Fact, _ error) {
	all, err := unchecked.Tx(s).FactsAbout(s.Viewer.ID, attendance.Always())
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, func(a, b attendance.Fact) int { return cmp.Compare(b.Seq, a.Seq) })

	for _, f := range all {
		n, ok := f.Content.(attendance.Note)
		// Skip what the caller cannot have requested, such as a note about a late arrival, and what the caller may not
		// see.
		if !ok || n.Code == attendance.Late || !mayHaveBeenRequested(n) || !Sees(s, f) {
			continue
		}
		change, err := unchecked.Tx(s).Event(f.Seq)
		if errors.Is(err, store.ErrNotFound) { // This event and all earlier ones are pruned.
			break
		}
		if err != nil {
			return nil, err
		}
		if day, _ := s.Params().Zone.Day(change.At); s.Today() > day+decisionDays {
			break
		}

		// A decision is an update of the note by another person.
		isByOther := change.Principal.Kind != attendance.UserPrincipal || change.Principal.ID != s.Viewer.ID
		if change.Type == attendance.FactUpdated && isByOther && IsRecentDecision(s, n, change.At) {
			decided = append(decided, f)
		}
	}
	return decided, nil
}

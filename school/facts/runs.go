package facts

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// A note records leave for one unbroken range of days. A request for Monday, Tuesday and Thursday therefore needs two
// notes. This file splits the days into such runs, and stores the notes of one request so that a retry is safe.

// Runs splits days into runs of consecutive days, in ascending order.
func Runs(days []attendance.Day) (runs []attendance.Dates) {
	for _, day := range slices.Sorted(slices.Values(days)) {
		if n := len(runs); n > 0 && day <= runs[n-1].Last+1 {
			runs[n-1].Last = day
			continue
		}
		runs = append(runs, attendance.Dates{First: day, Last: day})
	}
	return runs
}

// RunKey returns the idempotency key for note i of a request: key for the first note, then key.2, key.3 and so on.
func RunKey(key string, i int) string {
	if i == 0 {
		return key
	}
	return fmt.Sprint(key, ".", i+1)
}

// RunError returns the error for a request that failed at note i. If earlier notes are stored (i > 0), the error has
// the code partly_done.
func RunError(key string, i int, err error) error {
	if i == 0 {
		return err
	}
	const detail = "Only some of the days are stored. Send the request again under the same idempotency key."
	return problem.NotDone(key, problem.New(problem.CodePartlyDone, detail).Because(err))
}

// CreateNotes stores notes that differ only in their days. It first checks that the caller may store each note, and has
// confirmed any effect on a signed monthly report. So a refusal stores nothing.
//
// Each note is one command. If the cluster fails between two of them, the problem has the code partly_done, and a retry
// under the same key stores the remaining notes.
func CreateNotes(ctx context.Context, c *access.Caller, key string, all []attendance.Note) error {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		return checkNewNotes(ctx, s, c, key, all)
	}); err != nil {
		return problem.NotDone(key, err)
	}

	for i, n := range all {
		if _, err := decideStep(ctx, c, RunKey(key, i), Ref{Kind: attendance.NoteFact}, n); err != nil {
			return RunError(key, i, err)
		}
	}
	return nil
}

// checkNewNotes returns a problem unless the caller may create all notes. It skips the notes that an earlier attempt
// with the same key has stored.
func checkNewNotes(ctx context.Context, s *access.Scope, c *access.Caller, key string, all []attendance.Note) error {
	s.MarkChecked() // Callers may see their own earlier decision.
	var change replacement
	for i, n := range all {
		first, err := Answered(s, c, RunKey(key, i), attendance.PutFact{Content: n})
		if err != nil {
			return err
		}
		if first.Replayed {
			continue
		}
		if err := cmp.Or(n.CheckDates(), checkChange(s, nil, n)); err != nil {
			return err
		}
		change.replace(s, attendance.Fact{}, n)
	}

	if len(change.added) == 0 {
		return nil
	}
	return change.check(ctx, s, c)
}

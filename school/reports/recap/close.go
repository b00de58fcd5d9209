package recap

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file closes months. Closing stores a group's sheet (its attendance report) as revision 1, an immutable copy for
// signing. If the results change later, for example because a sick note arrives, an administrator closes the month
// again with a reason, which stores revision 2.

var (
	errUnfinished = problem.New(problem.CodeNotNow, "A month can be closed after its last school day.")
	errEmpty      = problem.New(problem.CodeNotNow, "The month has no school days to close.")
)

var (
	errMayNotClose = problem.Forbidden(problem.RulePrincipalOnly,
		"Administrators close a month, and the principal if the school allows it.")
	errRevision = problem.New(problem.CodeMonthClosed, "Only an administrator closes it again.")
	errTooLong  = problem.New(problem.CodeNotNow,
		fmt.Sprintf("A group with more than %d people cannot be closed.", attendance.MaxLines))
)

// ErrNotTaken is returned by [CloseIfTaken] if attendance was not taken in some session.
var ErrNotTaken = errors.New("the month has sessions that are not taken")

// IsTooLong reports whether the sheet has more rows than a revision can store.
func (s Sheet) IsTooLong() bool { return len(s.Rows) > attendance.MaxLines }

// IsUnfinished reports whether the sheet includes a school day that is today or later.
func (s Sheet) IsUnfinished() bool {
	// past is the number of the sheet's days before today.
	past := min(attendance.DayRange{Since: s.Days.Since, Until: s.today}.Len(), s.Days.Len())
	return slices.ContainsFunc(s.Rows, func(r Row) bool {
		return slices.ContainsFunc(r.Days[past:], IsSchoolDay)
	})
}

// IsBlank reports whether the group has neither a school day nor a revision in the month.
func (s Sheet) IsBlank() bool {
	return len(s.Revisions) == 0 && s.Totals.SchoolDays() == 0 && len(s.NotTaken) == 0 && !s.IsUnfinished()
}

// NeedsClosing reports whether the sheet has results that no revision stores yet, and is short enough to be stored. It
// does not check whether the month is finished.
func (s Sheet) NeedsClosing() bool { return s.Revision == 0 && !s.IsTooLong() && !s.IsBlank() }

// Close stores a revision for each selected group whose results are new. It returns the last revision of every selected
// group. Each revision after the first requires a reason and an administrator. If the principal closes all groups, the
// groups that are already closed stay as they are. After an error, repeating the call closes the remaining groups.
func Close(ctx context.Context, c *access.Caller, sel Selection, reason string) ([]attendance.Closing, error) {
	return closeMonth(ctx, c, sel, reason, false)
}

// CloseIfTaken closes a month like [Close], unless attendance was not taken on some day. It returns ErrNotTaken, and
// stores nothing, if a new revision would have an unknown attendance code.
func CloseIfTaken(ctx context.Context, c *access.Caller, sel Selection, reason string) ([]attendance.Closing, error) {
	return closeMonth(ctx, c, sel, reason, true)
}

// closeRequest contains what the caller has asked for when closing a month.
type closeRequest struct {
	reason      string
	onlyIfTaken bool // see [CloseIfTaken]
	mayRevise   bool // the caller is an administrator
	isOneGroup  bool
}

// isDue reports whether the request stores a revision of a sheet, or returns the problem that refuses the request.
func (q closeRequest) isDue(s Sheet) (bool, error) {
	if s.HasChanged() && !q.mayRevise {
		if q.isOneGroup {
			return false, errRevision
		}
		return false, nil // A principal who closes all groups skips those that would need another revision.
	}
	switch {
	case q.isOneGroup && s.IsTooLong():
		return false, errTooLong
	case !s.NeedsClosing():
		return false, nil
	case s.IsUnfinished():
		return false, errUnfinished
	case s.HasChanged() && q.reason == "":
		return false, problem.InvalidField("reason", invalid.Missing)
	case q.onlyIfTaken && len(s.NotTaken) > 0:
		return false, ErrNotTaken
	}
	return true, nil
}

// closeMonth implements Close and CloseIfTaken.
func closeMonth(
	ctx context.Context, c *access.Caller, sel Selection, reason string, onlyIfTaken bool,
) ([]attendance.Closing, error) {
	if err := attendance.CheckText("reason", reason, attendance.MaxName); err != nil {
		return nil, err
	}
	sheets, err := readDecided(ctx, c, reader{Selection: sel, toClose: true})
	if err != nil {
		return nil, err
	}
	q := closeRequest{reason, onlyIfTaken, c.Kind() == access.Admin, sel.GroupID != 0}
	return q.closeSheets(ctx, c, sheets)
}

// closeSheets stores a revision for each sheet that needs one, in batches. It returns the last revision of every sheet
// that has one. It checks all sheets first, so that a refusal stores nothing.
func (q closeRequest) closeSheets(ctx context.Context, c *access.Caller, sheets []Sheet) ([]attendance.Closing, error) {
	last := make([]attendance.Closing, len(sheets))
	var due []int
	for i, s := range sheets {
		last[i], _ = s.Closing()
		isDue, err := q.isDue(s)
		if err != nil {
			return nil, err
		}
		if isDue {
			due = append(due, i)
		}
	}

	stored, err := access.Batch(ctx, c, access.GroupsAtOnce, due, func(i int) (err error) {
		last[i], err = q.closeSheet(ctx, c, sheets[i])
		return err
	})
	if err != nil && stored > 0 {
		const detail = "Some groups are closed. Send it again to close the rest."
		return nil, problem.New(problem.CodePartlyDone, detail).Because(err)
	}
	if err != nil {
		return nil, err
	}

	last = slices.DeleteFunc(last, func(x attendance.Closing) bool { return x.Revision == 0 })
	if len(last) == 0 {
		return nil, errEmpty
	}
	return last, nil
}

// readDecided returns the sheets that r selects, without a limit on their size. It uses a strong read, so the sheets
// reflect every command that was decided before the call. The caller must have permission to close a month.
func readDecided(ctx context.Context, c *access.Caller, r reader) (sheets []Sheet, err error) {
	r.before = ctx.Err
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		if !s.MayCloseMonth() {
			return errMayNotClose
		}
		sheets, err = r.read(s)
		if err != nil {
			return err
		}
		typedFor, err := typedPrincipal(unchecked.Tx(s))
		if err != nil {
			return err
		}
		for i := range sheets {
			sheets[i].imprint = sheets[i].present.imprint(typedFor)
			sheets[i].basis = s.Basis(sheets[i].Days).With(nil, []uint64{sheets[i].GroupID})
			sheets[i].basis.CheckIns = true
		}
		return nil
	})
	return sheets, err
}

// closeSheet stores a revision of a sheet that is due. If the sheet changes first, it is read and checked again. So
// closeSheet also succeeds if a faster request has stored the current results, as when a button is pressed twice.
func (q closeRequest) closeSheet(ctx context.Context, c *access.Caller, s Sheet) (x attendance.Closing, err error) {
	isCurrent := true
	err = c.RetryStale(ctx, func() (err error) {
		if !isCurrent {
			sheets, err := readDecided(ctx, c, reader{Selection: s.Selection, toClose: true})
			if err != nil {
				return err
			}
			s = sheets[0]
			if isDue, err := q.isDue(s); !isDue {
				x, _ = s.Closing()
				return err
			}
		}
		isCurrent = false
		x, err = storeRevision(ctx, c, s, Cause{Reason: q.reason})
		return err
	})
	return x, err
}

// storeRevision stores a sheet as the next revision, unless the sheet has changed since [readDecided] has read it.
func storeRevision(ctx context.Context, c *access.Caller, s Sheet, cause Cause) (attendance.Closing, error) {
	x := s.next()
	if s.HasChanged() {
		x.Reason, x.Cause = cause.Reason, cause.Seq
	}
	result, err := c.StepIf(ctx, attendance.PutFact{Content: x}, &s.basis)
	if err != nil {
		return attendance.Closing{}, err
	}
	x.At = result.Outcome.DecidedAt
	return x, nil
}

// ClosedMonths returns the closed months that overlap days, for each group in which the user was a member then.
func ClosedMonths(tx *store.ReadTx, user uint64, days attendance.DayRange) (months []Selection, err error) {
	groups, err := tx.DaysIn(user, days)
	if err != nil {
		return nil, err
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		months = append(months, ClosedMonthsOfGroup(tx, group, groups[group])...)
	}
	return months, nil
}

// ClosedMonthsOfGroup returns a group's closed months that overlap days, which must have an end.
func ClosedMonthsOfGroup(tx *store.ReadTx, group uint64, days attendance.DaySet) (months []Selection) {
	if len(days) == 0 {
		return nil
	}
	for month := days[0].Since.Month(); month.Since < days[len(days)-1].Until; month = month.Until.Month() {
		if days.Overlaps(month) && tx.CountClosings(group, month) > 0 {
			months = append(months, Selection{GroupID: group, Days: month, View: Days})
		}
	}
	return months
}

// Cause is the change for which closed months are revised.
type Cause struct {
	Users  []uint64 // the people whose results it may have changed
	Reason string   // "" for a note, a correction or an undo, whose event has the reason
	Seq    uint64   // the event of that note or correction, or the last event of an undo
	IsUndo bool

	// Unsigned contains, by user, the days whose evidence was taken back; see [store.Turnouts].
	Unsigned map[uint64]attendance.DaySet
}

// Revise closes months again after a change. It skips an unfinished month, and a sheet on which the results of other
// people have changed too. An undo cannot wait for the next closing, which would keep the absences that it has taken
// back. It revises such a sheet for its own people only, and the sheet remains a draft.
//
// If the last revision has no minutes worked, the new revision has none either: minutes that are computed today may
// differ from those on the signed paper.
func Revise(ctx context.Context, c *access.Caller, cause Cause, months []Selection) error {
	for _, sel := range months {
		if err := c.RetryStale(ctx, func() error { return reviseMonth(ctx, c, cause, sel) }); err != nil {
			return err
		}
	}
	return nil
}

// reviseMonth is one attempt of [Revise] for one sheet.
func reviseMonth(ctx context.Context, c *access.Caller, cause Cause, sel Selection) error {
	sheets, err := readDecided(ctx, c, reader{Selection: sel, unsigned: cause.Unsigned})
	if err != nil {
		return err
	}
	s, isDue := sheets[0].revisedFor(cause)
	if !isDue {
		return nil
	}
	_, err = storeRevision(ctx, c, s, cause)
	return err
}

// revisedFor returns the sheet to store after a change, and reports whether there is one; see [Revise].
func (s Sheet) revisedFor(cause Cause) (_ Sheet, isDue bool) {
	if !s.HasChanged() || s.IsUnfinished() {
		return s, false
	}
	if !s.differsBeyond(cause.Users) {
		return s, true
	}
	n := len(s.Revisions)
	if !cause.IsUndo || s.seqs[n-1] > cause.Seq { // A revision that follows the undo contains it.
		return s, false
	}

	isOther := func(row Row) bool { return !slices.Contains(cause.Users, row.ID) }
	s.Rows = slices.DeleteFunc(slices.Clone(s.Rows), isOther)
	for _, l := range s.Revisions[n-1].Lines {
		signed := Row{User: attendance.User{ID: l.UserID}, Days: l.Days, Minutes: l.Minutes}
		if isOther(signed) {
			s.Rows = append(s.Rows, signed)
		}
	}
	return s, s.differsBeyond(nil)
}

// HaveChangedBeyond reports whether the results of people other than the users have changed in one of the finished
// months.
func HaveChangedBeyond(s *access.Scope, months []Selection, users []uint64) (bool, error) {
	for _, sel := range months {
		sheets, err := ReadEach(s, sel, func() error { return nil })
		if err != nil {
			return false, err
		}
		if x := sheets[0]; x.HasChanged() && !x.IsUnfinished() && x.differsBeyond(users) {
			return true, nil
		}
	}
	return false, nil
}

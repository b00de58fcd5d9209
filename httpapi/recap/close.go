package recap

import (
	"context"
	"errors"
	"fmt"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/store"
)

var (
	errUnfinished = web.NewProblem(web.CodeNotNow, "The month has letters that are not decided yet. Close it after its last school day.")
	errEmpty      = web.NewProblem(web.CodeNotNow, "The month has no school days to close.")
	errManyLines  = web.NewProblem(web.CodeNotNow, fmt.Sprintf("A group with more than %d people cannot be closed.", attendance.MaxLines))
)

// IsTooLong reports whether the sheet has more rows than a revision can store.
func (s Sheet) IsTooLong() bool { return len(s.Rows) > attendance.MaxLines }

// IsUnfinished reports whether a school day has no letter yet.
func (s Sheet) IsUnfinished() bool { return s.Totals[attendance.NotYet] > 0 }

// NeedsClosing reports whether the letters are new, and can be stored once the month is finished.
func (s Sheet) NeedsClosing() bool {
	return s.Revision == 0 && !s.IsTooLong() && (s.HasChanged() || s.Totals.SchoolDays() > 0 || s.IsUnfinished())
}

// Close stores a revision for each selected group whose letters are new, and returns the last revisions of all. Every
// revision after the first needs a reason. After an error, the same call continues.
func Close(ctx context.Context, c *auth.Caller, sel Selection, reason string) (last []attendance.Closing, err error) {
	if err := attendance.CheckText("reason", reason, attendance.MaxName); err != nil {
		return nil, err
	}
	sheets, err := readDecided(ctx, c, sel)
	if err != nil {
		return nil, err
	}
	for _, s := range sheets {
		switch {
		case sel.GroupID != 0 && s.IsTooLong():
			return nil, errManyLines
		case !s.NeedsClosing():
		case s.IsUnfinished():
			return nil, errUnfinished
		case s.HasChanged() && reason == "":
			return nil, web.InvalidField("reason", invalid.Missing)
		}
	}
	stored := false
	for _, s := range sheets {
		x, closed := s.Closing()
		if s.NeedsClosing() {
			switch x, err = storeRevision(ctx, c, s, reason); {
			case err != nil && stored:
				return nil, web.NewProblem(web.CodePartlyDone, "Some groups are closed. Send it again to close the rest.").Because(err)
			case err != nil:
				return nil, err
			}
			closed, stored = true, true
		}
		if closed {
			last = append(last, x)
		}
	}
	if len(last) == 0 {
		return nil, errEmpty
	}
	return last, nil
}

// readDecided returns the sheets after all earlier decisions.
func readDecided(ctx context.Context, c *auth.Caller, sel Selection) (sheets []Sheet, err error) {
	_, err = c.Read(ctx, auth.Strong, func(s *auth.Scope) (err error) {
		sheets, err = Read(ctx, s, sel)
		return err
	})
	return sheets, err
}

// maxAttempts bounds how often a revision is proposed while other requests store theirs first.
const maxAttempts = 3

// storeRevision stores a sheet as the next revision. If another request is faster, it reads the sheet again.
func storeRevision(ctx context.Context, c *auth.Caller, s Sheet, reason string) (attendance.Closing, error) {
	for attempt := 1; ; attempt++ {
		x := s.next()
		x.Reason = reason
		result, err := c.Step(ctx, attendance.PutFact{Content: x})
		if result.Outcome.Reason != attendance.FactChanged || attempt == maxAttempts {
			x.At = result.Outcome.DecidedAt
			return x, err
		}
		sheets, err := readDecided(ctx, c, s.Selection)
		if err != nil {
			return x, err
		}
		s = sheets[0]
		if x, same := s.Closing(); same {
			return x, nil
		}
	}
}

// ClosedMonths returns the closed months in which a person has one of some days.
func ClosedMonths(tx *store.ReadTx, user uint64, days attendance.Period) (months []Selection, err error) {
	memberships, err := tx.MembershipsOf(user)
	for _, m := range memberships {
		if m.Part != store.Member || !m.Periods.Overlaps(days) {
			continue
		}
		all, err := tx.Closings(m.Group, days)
		if err != nil {
			return nil, err
		}
		for _, x := range all {
			if x.Revision == 1 && m.Periods.Overlaps(days.Within(x.Days())) {
				months = append(months, Selection{GroupID: m.Group, Days: x.Days(), View: Days})
			}
		}
	}
	return months, err
}

// Revise stores a revision of each closed month whose letters have changed. It follows a fact that has its own reason.
func Revise(ctx context.Context, c *auth.Caller, months []Selection) (err error) {
	for _, sel := range months {
		sheets, errMonth := readDecided(ctx, c, sel)
		if errMonth == nil && sheets[0].NeedsClosing() {
			_, errMonth = storeRevision(ctx, c, sheets[0], "")
		}
		err = errors.Join(err, errMonth)
	}
	return err
}

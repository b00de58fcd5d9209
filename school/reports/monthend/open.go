package monthend

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// Open contains the outstanding tasks that should be resolved before a month is closed, which freezes its attendance
// reports for signing. An example is a day on which 7A had no roll call.
type Open struct {
	Rolls    []Roll
	Requests []attendance.Fact // leave requests that wait for a decision
	Gaps     []Gap
	Hours    []Hours
	Disputes []Roll // the roll calls in which two teachers contradict each other
	Reviews  int    // number of check-ins that wait for a decision
	Lines    int    // number of check-ins from attendance machines that wait for approval
}

// Roll lists the missing roll calls of a class or a department: the sessions in which attendance was not taken.
type Roll struct {
	GroupID  uint64
	Name     string
	Sessions recap.NotTaken
}

// Gap lists the sessions in which a staff member is absent (code A), and no correction (a code that is set by hand)
// confirms the absence. If the staff member is the caller, it also lists the sessions in which her attendance was not
// taken. A roll call cannot resolve those sessions, because it does not list the person who takes it.
type Gap struct {
	attendance.User
	Sessions recap.NotTaken
}

// Len returns the number of outstanding tasks. Each session in a Roll, a Gap or Hours counts as one task.
func (o Open) Len() int {
	n := len(o.Requests) + o.Reviews + o.Lines
	for _, h := range o.Hours {
		n += len(h.NoCheckOut) + len(h.Doubtful)
	}
	for _, roll := range slices.Concat(o.Rolls, o.Disputes) {
		n += len(roll.Sessions)
	}
	for _, gap := range o.Gaps {
		n += len(gap.Sessions)
	}
	return n
}

// ReadOpen returns the outstanding tasks of the classes and departments that are not closed yet. s must be the scope
// with which m was read.
func (m Month) ReadOpen(ctx context.Context, s *access.Scope) (o Open, err error) {
	register, err := unchecked.Tx(s).Register(m.Days)
	if err != nil {
		return o, err
	}

	people := make(map[uint64]bool)
	for _, group := range slices.Concat(recap.SchoolOf(m.Sheets).Classes, m.Staff) {
		if len(group.Revisions) > 0 { // The group's month is already closed.
			continue
		}

		roll := Roll{GroupID: group.GroupID, Name: group.Name}
		isDepartment := slices.ContainsFunc(m.Staff, func(x recap.Sheet) bool { return x.GroupID == group.GroupID })
		for _, row := range group.Rows {
			people[row.ID] = true
			// A pupil's missing roll call is that of her class, even if she shares a club with staff.
			if row.ID != s.Viewer.ID && (!isDepartment || row.Role != attendance.Student) {
				roll.Sessions.Add(m.Days.Since, row.Days...)
			}
			gap, err := m.readGap(s, register, row)
			if err != nil {
				return o, err
			}
			if len(gap.Sessions) > 0 {
				o.Gaps = append(o.Gaps, gap)
			}
		}
		if len(roll.Sessions) > 0 {
			o.Rolls = append(o.Rolls, roll)
		}

		disputed, err := m.readDisputes(s, register, group)
		if err != nil {
			return o, err
		}
		if len(disputed.Sessions) > 0 {
			o.Disputes = append(o.Disputes, disputed)
		}
		if isDepartment {
			o.Hours, err = m.appendHours(ctx, s, o.Hours, group.GroupID)
			if err != nil {
				return o, err
			}
		}
	}
	if len(people) == 0 {
		return o, nil
	}

	o.Lines, err = m.countWaitingLines(unchecked.Tx(s))
	if err != nil {
		return o, err
	}
	if o.Requests, err = m.readRequests(s, people); err != nil {
		return o, err
	}
	o.Reviews, err = m.countReviews(s, people)
	return o, err
}

// readGap returns the Gap of the person in a row. For a pupil, it has no sessions.
func (m Month) readGap(s *access.Scope, register *store.Register, row recap.Row) (Gap, error) {
	gap := Gap{User: row.User}
	if row.Role == attendance.Student || row.Totals[attendance.Absent]+row.Totals[attendance.Unknown] == 0 {
		return gap, nil
	}
	_, facts, err := register.Read(row.ID)
	if err != nil {
		return gap, err
	}

	for i, codes := range row.Days {
		for index, code := range codes {
			x := recap.Session{Day: m.Days.Since + attendance.Day(i), Number: uint8(index + 1)}
			isUnexplained := code == attendance.Absent && !facts.Absence(x.Day, x.Number).IsCorrected
			if isUnexplained || (code == attendance.Unknown && row.ID == s.Viewer.ID) {
				gap.Sessions = append(gap.Sessions, x)
			}
		}
	}
	return gap, nil
}

// readRequests returns the undecided leave requests of the given people that overlap the month.
func (m Month) readRequests(s *access.Scope, people map[uint64]bool) (open []attendance.Fact, err error) {
	// Leave requests are stored as notes. Filter them by their index rows first, so that few must be decoded.
	for row := range unchecked.Tx(s).FactRows(attendance.NoteFact, 0) {
		if row.Until <= m.Days.Since || !people[row.Subject] {
			continue
		}
		f, err := unchecked.Tx(s).Fact(attendance.NoteFact, row.ID)
		if err != nil {
			return nil, err
		}
		waits, err := facts.Waits(s, f, m.Days)
		if err != nil {
			return nil, err
		}
		if waits {
			open = append(open, f)
		}
	}
	return open, nil
}

// countReviews returns how many check-ins in the month, of some people or of unknown cards, wait for a decision.
func (m Month) countReviews(s *access.Scope, people map[uint64]bool) (n int, err error) {
	all, err := checkin.AllReviews(s.ToView(m.Days), 0)
	if err != nil {
		return 0, err
	}
	for _, review := range all {
		// A check-in belongs to the month by the day that the server has assigned, or by the day on the client's clock.
		claimed, _ := s.Params().Zone.Day(review.Tap.ClientTime)
		mayCount := people[review.Tap.UserID] || review.Tap.UserID == 0
		if mayCount && (m.Days.Has(review.Tap.Day) || m.Days.Has(claimed)) {
			n++
		}
	}
	return n, nil
}

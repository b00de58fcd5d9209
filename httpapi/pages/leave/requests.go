package leave

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/reports/timesheet"
)

// This file lists leave requests for those who decide them, and the decisions for those who made them. A request is a
// note (attendance.Note) in the state Requested.

// ReadRequests returns the leave requests that the caller decides, those that wait first. back is the path to which
// their buttons return.
func (s *Pages) ReadRequests(tx *access.Scope, back string) (rows []LeaveRequest, err error) {
	all, err := s.Requests.List(tx)
	if err != nil {
		return nil, err
	}
	for _, x := range all {
		row, err := RequestView(tx, x.Fact, back)
		if err != nil {
			return nil, err
		}
		row.Name, row.Href = tx.NameInClass(x.User.ID, x.User.Name), schoolday.DayOf(x.User.ID, x.Note.First)
		if x.User.Role == attendance.Student {
			row.Class, err = schoolday.ClassOf(tx, x.User.ID)
			if err != nil {
				return nil, err
			}
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// ReadRequestsWithTeachers returns the pupils' leave requests that other staff must decide, oldest first.
func (s *Pages) ReadRequestsWithTeachers(tx *access.Scope) (rows []LeaveRequest, _ error) {
	all, err := s.Requests.WithTeachers(tx)
	if err != nil {
		return nil, err
	}
	for _, x := range all {
		row := LeaveRequest{Note: schoolday.PlainNote(tx, x.Fact), Name: tx.NameInClass(x.User.ID, x.User.Name)}
		row.Href = schoolday.DayOf(x.User.ID, x.Note.First)
		if row.Class, err = schoolday.ClassOf(tx, x.User.ID); err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// RequestEntry returns the short form of a request, for a list that is too long for full rows.
func RequestEntry(x LeaveRequest) page.ListEntry { return page.ListEntry{Class: x.Class, Name: x.Name} }

// RequestView returns the row of a request for leave. back is the path to which its buttons return.
func RequestView(tx *access.Scope, f attendance.Fact, back string) (row LeaveRequest, err error) {
	n, _ := facts.Shown(tx, f).Content.(attendance.Note)
	row.Kind = timesheet.KindOf(n.Code, n.Reason).String()
	row.Note, err = listedNote(tx, f, back)
	return row, err
}

// addProgress adds to a request which of its days the caller decides, and where the other days stand.
func addProgress(tx *access.Scope, n attendance.Note, p facts.Progress, note *schoolday.Note) {
	isUndecided := n.State == attendance.Requested || n.State == attendance.Refused
	note.IsRecorded = isUndecided && !p.IsOpen()
	if p.HasOffer() && (p.Offer != n.Dates || p.NeedsReason) {
		note.Offer = &schoolday.NoteOffer{
			Dates: schoolday.DatesView(p.Offer), Runs: uiRunsWithin(n, p.Offer), NeedsReason: p.NeedsReason,
		}
	}
	if note.IsRecorded {
		return
	}

	for _, x := range p.Spans {
		// A user's own request names its decider in another place.
		isWithOther := n.State == attendance.Requested && !x.IsOffered && n.UserID != tx.Viewer.ID
		if x.Recorded != 0 || isWithOther {
			note.Others = append(note.Others, schoolday.NoteDays{
				Dates: schoolday.DatesView(x.Dates), Runs: uiRunsWithin(n, x.Dates),
				IsRecorded: x.Recorded != 0, IsWithTeacher: x.IsWithTeacher,
			})
		}
	}
}

// Decision returns the decision of a form about some days of a request.
func Decision(f *page.Form) (facts.Decision, error) {
	first, errFirst := page.ReadDay(f.Values, "first")
	last, errLast := page.ReadDay(f.Values, "last")
	if err := cmp.Or(errFirst, errLast); err != nil {
		return facts.Decision{}, err
	}
	d := facts.Decision{Dates: attendance.Dates{First: first, Last: last}, Reason: f.Get("text")}
	d.Approves = f.Get("state") == attendance.Approved.String()
	if !d.Approves && f.Get("state") != attendance.Refused.String() {
		return d, invalid.New("state", invalid.Choice, "approved, refused")
	}
	return d, nil
}

// ReadDecisions returns the recent decisions on the caller's own requests, except those that the page lists already.
func ReadDecisions(tx *access.Scope, listed []LeaveRequest) (rows []LeaveRequest, _ error) {
	decided, err := facts.OwnDecisions(tx)
	if err != nil {
		return nil, err
	}
	for _, f := range decided {
		if slices.ContainsFunc(listed, func(x LeaveRequest) bool { return x.ID == f.ID }) {
			continue
		}
		n, _ := f.Content.(attendance.Note)
		rows = append(rows, LeaveRequest{
			Note: schoolday.PlainNote(tx, f), Kind: timesheet.KindOf(n.Code, n.Reason).String(),
		})
	}
	return rows, nil
}

// MayRequest reports whether the caller may request own leave for a day.
func MayRequest(tx *access.Scope, day attendance.Day) bool {
	return facts.MayChange(tx, nil, attendance.Note{
		UserID: tx.Viewer.ID, Dates: attendance.Dates{First: day, Last: day}, Code: attendance.Sick,
		State: attendance.Requested,
	})
}

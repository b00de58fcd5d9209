package pages

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/ui"
)

// readRequests returns the requests that the caller decides, the oldest first. back is the page.
func (s *Site) readRequests(tx *access.Scope, back string) (rows []ui.LeaveRequest, err error) {
	all, err := s.Requests.List(tx)
	if err != nil {
		return nil, err
	}
	for _, x := range all {
		row, err := uiRequest(tx, x.Fact, back)
		if err != nil {
			return nil, err
		}
		row.Name, row.Href = tx.NameInClass(x.User.ID, x.User.Name), dayOf(x.User.ID, x.Note.First)
		if x.User.Role == attendance.Student {
			row.Class, err = classOf(tx.ReadTx, x.User.ID)
			if err != nil {
				return nil, err
			}
		}
		mayApprove := slices.ContainsFunc(row.Acts, func(a ui.NoteAct) bool { return a.Key == "approve" })
		row.IsClosed = x.Note.State == attendance.Requested && !mayApprove
		rows = append(rows, row)
	}
	return rows, nil
}

// readRequestsWithTeachers returns the pupils' requests that wait for others than the caller, the oldest first.
func (s *Site) readRequestsWithTeachers(tx *access.Scope) (rows []ui.LeaveRequest, _ error) {
	all, err := s.Requests.WithTeachers(tx)
	if err != nil {
		return nil, err
	}
	for _, x := range all {
		row := ui.LeaveRequest{Note: plainNote(x.Fact), Name: tx.NameInClass(x.User.ID, x.User.Name)}
		row.Href = dayOf(x.User.ID, x.Note.First)
		if row.Class, err = classOf(tx.ReadTx, x.User.ID); err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}

func requestEntry(x ui.LeaveRequest) entry { return entry{x.Class, x.Name} }

func uiRequest(tx *access.Scope, f attendance.Fact, back string) (row ui.LeaveRequest, err error) {
	n, _ := f.Content.(attendance.Note)
	row.Kind = timesheet.KindOf(n.Code, n.Reason).String()
	row.Note, err = listedNote(tx, f, back)
	return row, err
}

// readOwnLeave reads the form and the notes of a teacher or an administrator, who need no department for them. The
// notes are those of the month of a day; the present month also has all that are recent, open or yet to come.
func readOwnLeave(tx *access.Scope, day attendance.Day, d *ui.History) error {
	today, days := tx.Today(), day.Month()
	isPresent := days.Has(today)
	if isPresent {
		days = min(days.Since, tx.RecentDays().Since).Onwards()
	}
	all, err := tx.FactsAbout(tx.Viewer.ID, attendance.Always())
	if err != nil {
		return err
	}
	slices.SortFunc(all, func(a, b attendance.Fact) int { return cmp.Compare(b.ID, a.ID) })

	d.Staff = &ui.OwnLeave{}
	if tx.Viewer.Role != attendance.Admin {
		d.Earliest = tx.RecentDays().Since.String()
	}
	if d.Values == nil {
		d.Values = url.Values{"first": {today.String()}}
	}
	for _, f := range all {
		n, ok := f.Content.(attendance.Note)
		isOpen := n.State == attendance.Requested
		if !ok || (n.Days().Within(days).IsEmpty() && !(isOpen && isPresent)) {
			continue
		}
		row, err := uiRequest(tx, f, historyPath)
		if err != nil {
			return err
		}
		if isOpen {
			decider, err := facts.DeciderOf(tx, n)
			if err != nil {
				return err
			}
			row.Decider = string(decider)
		}
		d.Staff.Requests = append(d.Staff.Requests, row)
	}
	if d.Form.Done == "requested" {
		d.Form.Done = d.Staff.Answer()
	}
	return nil
}

// requestStaffLeave creates the request of a teacher or an administrator. The field code may also name a reason.
func requestStaffLeave(r *request, in *form) error {
	note := in.note()
	note["state"] = attendance.Requested.String()
	if reason, _ := attendance.ParseNoteReason(in.text("code")); reason != 0 {
		note["reason"] = reason.String()
	} else {
		note["code"] = in.text("code")
	}
	return createFact(r, in.keyFor("note"), attendance.NoteFact, note)
}

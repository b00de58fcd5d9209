package pages

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/ui"
)

// This file lists leave requests for those who decide them, and lets users request their own leave. A request is a note
// (attendance.Note) in the state Requested. The sheet is the dialog in which a user enters leave.

// readRequests returns the leave requests that the caller decides, those that wait first. back is the path to which
// their buttons return.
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
		rows = append(rows, row)
	}
	return rows, nil
}

// readRequestsWithTeachers returns the pupils' leave requests that other staff must decide, oldest first.
func (s *Site) readRequestsWithTeachers(tx *access.Scope) (rows []ui.LeaveRequest, _ error) {
	all, err := s.Requests.WithTeachers(tx)
	if err != nil {
		return nil, err
	}
	for _, x := range all {
		row := ui.LeaveRequest{Note: plainNote(tx, x.Fact), Name: tx.NameInClass(x.User.ID, x.User.Name)}
		row.Href = dayOf(x.User.ID, x.Note.First)
		if row.Class, err = classOf(tx.ReadTx, x.User.ID); err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// requestEntry returns the short form of a request, for a list that is too long for full rows.
func requestEntry(x ui.LeaveRequest) entry { return entry{x.Class, x.Name} }

func uiRequest(tx *access.Scope, f attendance.Fact, back string) (row ui.LeaveRequest, err error) {
	n, _ := facts.Shown(tx, f).Content.(attendance.Note)
	row.Kind = timesheet.KindOf(n.Code, n.Reason).String()
	row.Note, err = listedNote(tx, f, back)
	return row, err
}

// addProgress adds to a request which of its days the caller decides, and where the other days stand.
func addProgress(tx *access.Scope, n attendance.Note, p facts.Progress, note *ui.Note) {
	isUndecided := n.State == attendance.Requested || n.State == attendance.Refused
	note.IsRecorded = isUndecided && !p.IsOpen()
	if p.HasOffer() && (p.Offer != n.Dates || p.NeedsReason) {
		note.Offer = &ui.NoteOffer{Dates: uiDates(p.Offer), Runs: uiRunsWithin(n, p.Offer), NeedsReason: p.NeedsReason}
	}
	if note.IsRecorded {
		return
	}

	for _, x := range p.Spans {
		// A user's own request names its decider in another place.
		isWithOther := n.State == attendance.Requested && !x.IsOffered && n.UserID != tx.Viewer.ID
		if x.Recorded != 0 || isWithOther {
			note.Others = append(note.Others, ui.NoteDays{
				Dates: uiDates(x.Dates), Runs: uiRunsWithin(n, x.Dates),
				IsRecorded: x.Recorded != 0, IsWithTeacher: x.IsWithTeacher,
			})
		}
	}
}

// decision returns the decision of a form about some days of a request.
func (f *form) decision() (facts.Decision, error) {
	first, errFirst := readDay(f.values, "first")
	last, errLast := readDay(f.values, "last")
	if err := cmp.Or(errFirst, errLast); err != nil {
		return facts.Decision{}, err
	}
	d := facts.Decision{Dates: attendance.Dates{First: first, Last: last}, Reason: f.text("text")}
	d.Approves = f.text("state") == attendance.Approved.String()
	if !d.Approves && f.text("state") != attendance.Refused.String() {
		return d, invalid.New("state", invalid.Choice, "approved, refused")
	}
	return d, nil
}

// readDecisions returns the recent decisions on the caller's own requests, except those that the page lists already.
func readDecisions(tx *access.Scope, listed []ui.LeaveRequest) (rows []ui.LeaveRequest, _ error) {
	decided, err := facts.OwnDecisions(tx)
	if err != nil {
		return nil, err
	}
	for _, f := range decided {
		if slices.ContainsFunc(listed, func(x ui.LeaveRequest) bool { return x.ID == f.ID }) {
			continue
		}
		n, _ := f.Content.(attendance.Note)
		rows = append(rows, ui.LeaveRequest{Note: plainNote(tx, f), Kind: timesheet.KindOf(n.Code, n.Reason).String()})
	}
	return rows, nil
}

// readOwnLeave reads the own notes of a teacher or an administrator, even one without a department. It lists the notes
// in the month of day. The current month also lists all recent, undecided and future notes.
func readOwnLeave(tx *access.Scope, day attendance.Day, d *ui.History) error {
	today, days := tx.Today(), day.Month()
	isCurrentMonth := days.Has(today)
	if isCurrentMonth {
		days = min(days.Since, tx.RecentDays().Since).Onwards()
	}
	all, err := tx.FactsAbout(tx.Viewer.ID, attendance.Always())
	if err != nil {
		return err
	}
	slices.SortFunc(all, func(a, b attendance.Fact) int { return cmp.Compare(b.ID, a.ID) })

	d.Staff, d.MayRequest = &ui.OwnLeave{}, true
	for _, f := range all {
		n, ok := f.Content.(attendance.Note)
		isOpen, err := facts.Waits(tx, f, attendance.Always())
		if err != nil {
			return err
		}
		// Skip a note outside the listed days, except an undecided one in the current month.
		if !ok || (n.Days().Within(days).IsEmpty() && !(isOpen && isCurrentMonth)) {
			continue
		}
		row, err := uiRequest(tx, f, historyPath)
		if err != nil {
			return err
		}
		if row.Letter, err = readLetter(tx, f); err != nil {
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
	// Replace the general success message with one that fits the new request.
	if d.Form.Done == "requested" {
		d.Form.Done = d.Staff.Answer()
	}
	return nil
}

// mayRequestLeave reports whether the caller may request own leave for a day.
func mayRequestLeave(tx *access.Scope, day attendance.Day) bool {
	return facts.MayChange(tx, nil, attendance.Note{
		UserID: tx.Viewer.ID, Dates: attendance.Dates{First: day, Last: day}, Code: attendance.Sick,
		State: attendance.Requested,
	})
}

// readOwnSheet opens the sheet for the caller's own leave, if code (sick or excused) is set, or if its form was
// refused.
func readOwnSheet(tx *access.Scope, code string, d *ui.History) error {
	if d.Values == nil && (code == "" || !d.MayRequest) {
		return nil
	}
	days, err := register.ReadLeaveDays(tx, tx.Viewer.ID, func(day attendance.Day) bool {
		return mayRequestLeave(tx, day)
	})
	if err != nil {
		return err
	}

	in := takeLeaveForm(&d.Inputs)
	sheet := newLeaveSheet(tx, in, cmp.Or(in.Values.Get("code"), code))
	sheet.Action, sheet.Close = historyPath, historyPath
	sheet.IsRequest = true
	if tx.Viewer.Role != attendance.Admin {
		sheet.Earliest = tx.RecentDays().Since.String()
	}
	if tx.Viewer.Role != attendance.Student {
		addKinds(sheet, timesheet.AnnualLeave, timesheet.OfficialTravel)
	}
	offerLeaveDays(tx, days, sheet)
	d.Sheet = sheet
	return offerPhoto(tx, tx.Viewer.ID, sheet)
}

// requestLeave creates the caller's own request.
func requestLeave(r *request, in *form, _ *ui.History) (next, error) {
	saved, err := createLeave(r, in, r.User.ID, attendance.Requested)
	if err != nil {
		return askAboutOverlap(r, in, err)
	}
	return done(historyPath, "requested").naming(saved), nil
}

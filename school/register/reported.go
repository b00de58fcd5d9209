package register

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
)

// A report is a guardian's request for leave, such as "my child is sick today". The roll call's form shows these
// reports, and saving it approves those that the teacher has accepted. The teacher may lack that permission: a stand-in
// for Monday may not approve a report for Monday and Tuesday. The roll call then enters its own note for Monday, and
// the report waits for the homeroom teacher.
//
// A guardian is a pupil's parent or carer, and a stand-in is a teacher who takes over a class for some days. A report
// is stored as a note in the state Requested.

// guardianReport returns a guardian's open request that covers the member's whole session, or zero if there is none or
// the member has come. It prefers a request that the caller may approve. Any other request is returned without its
// text, and reduced to the day of the session.
func guardianReport(s *access.Scope, m Member) (report attendance.Fact, mayApprove bool) {
	if !m.Missing() || m.HasCorrectedCode {
		return report, false
	}

	for _, f := range m.Notes {
		n, _ := f.Content.(attendance.Note)
		isLeave := n.Code == attendance.Sick || n.Code == attendance.Excused
		if n.State != attendance.Requested || !n.ByGuardian || !isLeave || n.HasHours() {
			continue
		}

		approved := n
		approved.State = attendance.Approved
		if facts.MayChange(s, n, approved) {
			return f, true
		}
		n = n.WithDates(attendance.Dates{First: m.Session.Day, Last: m.Session.Day})
		n.Text = ""
		report = attendance.Fact{ID: f.ID, Seq: f.Seq, Content: n}
	}
	return report, false
}

// acceptedReport returns the answer that a guardian has reported, if the teacher has accepted the report and it has not
// changed since. Otherwise it returns Unknown.
func (t Answers) acceptedReport(s Row) Answer {
	n, ok := s.shown.Report.Content.(attendance.Note)
	if !ok || s.shown.Report.Seq != t.Reports[s.ID] {
		return Unknown
	}
	return Answer(n.Code.String())
}

// approveReports approves the reports that the teacher has accepted. It skips a report if it has changed since the form
// showed it, if the pupil checked in before the form was saved, or if a later answer or note supersedes it.
func (t Answers) approveReports(ctx context.Context, c *access.Caller, key string) error {
	if len(t.Reports) == 0 {
		return nil
	}
	var r RollCall
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		r, err = t.Read(s)
		return err
	})
	if problem.IsCode(err, problem.CodeForbidden) { // The requests wait, because the days of a stand-in are over.
		return nil
	}
	if err != nil || r.Obstacle != "" {
		return err
	}

	approved := facts.Form{"state": attendance.Approved.String()}
	for _, row := range r.Rows {
		answer, report := t.acceptedReport(row), row.shown.Report
		note, _ := report.Content.(attendance.Note)
		_, isReplaced := row.replacement(t.GroupID, answer)
		hasCome := row.checkedInAt != 0 && row.checkedInAt <= row.person.now
		// The answer is Unknown if the teacher has not accepted the report, or if the report has changed since.
		if answer == Unknown || !row.shown.mayApprove || hasCome || isReplaced || row.hasLaterDecision(note.Code) {
			continue
		}
		err := facts.ChangeNote(ctx, c, attendance.ApprovalKey(key, report.ID), report.ID, report.Seq, approved)
		if err != nil {
			return err
		}
	}
	return nil
}

package register

import (
	"context"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
)

// This file is about the guardians' reports on the roll of a school without a gate. Saving the roll approves those that
// its form has shown.

// guardianReport returns the request of a guardian that explains why a member is missing in the whole session. It is
// zero in a school with a gate, and if the caller may not approve it.
func guardianReport(s *access.Scope, m Member) attendance.Fact {
	if !m.Missing() || m.HasCorrectedLetter || settings.Gate.IsOn(s.ReadTx) {
		return attendance.Fact{}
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
			return f
		}
	}
	return attendance.Fact{}
}

// approveReports approves the reports that the teacher has accepted. It leaves one that has changed since her form
// showed it, and that of a pupil who has come.
func (t Answers) approveReports(ctx context.Context, c *access.Caller, key string) error {
	if len(t.Reports) == 0 {
		return nil
	}
	var r RollCall
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		r, err = ReadRollCall(s, t.GroupID, t.Day, t.Session)
		return err
	})
	if problem.IsCode(err, problem.CodeForbidden) { // The requests wait, because the days of a stand-in are over.
		return nil
	}
	if err != nil {
		return err
	}

	approved := facts.Form{"state": attendance.Approved.String()}
	for _, row := range r.Rows {
		report := row.Report
		if report.Seq == 0 || report.Seq != t.Reports[row.ID] {
			continue
		}
		err := facts.ChangeNote(ctx, c, fmt.Sprint(key, ".", report.ID), report.ID, report.Seq, approved)
		if err != nil {
			return err
		}
	}
	return nil
}

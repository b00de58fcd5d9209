package family

import (
	"cmp"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/ui"
)

// This file shows guardians what has become of their requests for leave, day by day, and withdraws a request.

// familyRequests returns requests for display, each with the photo of its letter.
func familyRequests(tx *access.Scope, child link.Child, requests []link.Request) (all []FamilyRequest, _ error) {
	for _, r := range requests {
		shown, err := familyRequest(tx, child, r)
		if err != nil {
			return nil, err
		}
		all = append(all, shown)
	}
	return all, nil
}

func familyRequest(tx *access.Scope, child link.Child, r link.Request) (shown FamilyRequest, err error) {
	f := attendance.Fact{ID: r.ID, Seq: r.Seq, Content: r.Note}
	shown = FamilyRequest{Note: schoolday.PlainNote(tx, f), SentAt: page.Zone(tx.Params().Zone).Local(r.SentAt)}
	shown.Letter, err = leave.ReadLetter(tx, f)
	if err != nil {
		return shown, err
	}

	spans := r.Progress.Spans
	if len(spans) == 0 {
		spans = []facts.Span{{Dates: r.Dates}}
	}
	for _, x := range spans {
		part, _ := r.Within(x.Days())
		days := FamilyDays{Note: schoolday.PlainNote(tx, attendance.Fact{ID: r.ID, Seq: r.Seq, Content: part})}
		days.IsWithTeacher = x.IsWithTeacher
		if x.Recorded != 0 {
			days.Code, days.IsRecorded = ui.Code(x.Recorded.String()), true
		}
		if x.Recorded != 0 || r.State == attendance.Approved {
			days.Overruled = overruledDays(child, part, cmp.Or(x.Recorded, r.Code))
		}
		days.Counting, err = page.NoteCounting(tx, part)
		if err != nil {
			return shown, err
		}
		shown.Parts = append(shown.Parts, days)
	}

	coming, ok, err := link.Withdrawable(tx, r.Note)
	if err != nil {
		return shown, err
	}
	if ok && (r.Waits() || r.State == attendance.Approved) {
		shown.Withdraws = &schoolday.NoteDays{
			Dates: schoolday.DatesView(coming.Dates), Runs: schoolday.RunsView(coming),
		}
	}
	return shown, nil
}

// overruledDays returns the days of granted leave on which another code counts, each with the codes of its sessions.
func overruledDays(child link.Child, n attendance.Note, granted attendance.Code) (all []FamilyDay) {
	for _, day := range child.Overruled(n, granted) {
		shown := FamilyDay{Date: day.Time()}
		for _, m := range child.Result(day).Marks {
			shown.Codes = append(shown.Codes, schoolday.CodeOf(m))
		}
		all = append(all, shown)
	}
	return all
}

// isOnCard reports whether a child's card shows a leave request. It does if the request waits, its days are not over,
// or its decision is recent, unless the request was withdrawn.
func isOnCard(tx *access.Scope, child link.Child, r link.Request) bool {
	if r.State == attendance.Withdrawn {
		return false
	}
	if r.Waits() || r.Last >= child.Session.Day {
		return true
	}
	if r.State == attendance.Requested { // Staff have recorded its days by hand, which is as good as an approval.
		r.State = attendance.Approved
	}
	return facts.IsRecentDecision(tx, r.Note, r.Changed)
}

// withdrawRequest withdraws a guardian's leave request, or its coming days. The success message names those days.
func withdrawRequest(r *page.Request, in *page.Form, _ *FamilyChild) (page.Next, error) {
	id, err := strconv.ParseUint(in.Get("delete"), 10, 63)
	if err != nil {
		return nil, invalid.New("delete", invalid.NotID)
	}
	withdrawn, err := link.Withdraw(r.Context(), r.Caller, id)
	if err != nil {
		return nil, err
	}
	return in.OrReturn("withdrawn", page.Done(paths.Child, "withdrawn")).Naming(leave.NoteDetails(withdrawn)), nil
}

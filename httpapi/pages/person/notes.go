package person

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/ui"
)

// A note records a person's sickness or leave. This file handles the forms for notes on a person's page: the leave
// sheet (the dialog for entering leave; see package leave), departures, and changes to a note's end. A departure is a
// note for leaving during the school day, either sent home ill or with a permit.

// excuse stores the note from the leave sheet on a person's page, and redirects to its first day. The note is approved,
// unless the caller may only request it.
func excuse(r *page.Request, in *page.Form, _ *PersonPage) (page.Next, error) {
	user, err := r.PathID()
	if err != nil {
		return nil, err
	}
	// Remove the unused date fields, which the question about changing past days would otherwise name.
	if in.Get("when") != leave.OtherDates {
		in.Values.Del("first")
		in.Values.Del("last")
	}
	state, done := attendance.Approved, "note_saved"
	err = r.Find(r.Context(), func(tx *access.Scope) error {
		if onlyRequests(tx, user) {
			state, done = attendance.Requested, "requested"
		}
		return nil
	})
	if err != nil {
		return nil, problem.NotDone(in.Key, err)
	}

	saved, err := leave.Create(r, in, user, state)
	if err != nil {
		return leave.AskAboutOverlap(r, in, aboutOtherDays(err))
	}
	then := in.OrReturn(done, page.Done(schoolday.DayOf(user, saved.Days.Since), done))
	return then.Naming(saved).Undoable(in.KeyFor("note")), nil
}

// onlyRequests reports whether the caller may request leave for another person, but not approve it, as the head of a
// dormitory may.
func onlyRequests(tx *access.Scope, user uint64) bool {
	return user != tx.Viewer.ID && mayRequest(tx, user, tx.Today()) && !schoolday.MayExcuse(tx, user, tx.Today())
}

// mayRequest reports whether the caller may request leave for a person on a day.
func mayRequest(tx *access.Scope, user uint64, day attendance.Day) bool {
	dates := attendance.Dates{First: day, Last: day}
	request := attendance.Note{UserID: user, Dates: dates, Code: attendance.Sick, State: attendance.Requested}
	return facts.MayChange(tx, nil, request)
}

// aboutOtherDays turns the refusal of a stand-in, which names no day, into a refusal of the days of her note. Other
// days may be permitted, so the sheet then stays open with its input.
func aboutOtherDays(err error) error {
	if rule := problem.Of(err).Rule; rule != problem.RuleStandIn && rule != problem.RuleActingTeacher {
		return err
	}
	return problem.Forbidden(problem.RuleOwnDays, "The note includes days outside your duty.").Because(err)
}

// depart stores a departure: the person is sent home ill, or leaves with a permit. For a permit, it redirects to the
// printable slip.
func depart(r *page.Request, in *page.Form, _ *PersonPage) (page.Next, error) {
	user, day, err := schoolday.PathDay(r)
	if err != nil {
		return nil, err
	}
	reason, _ := attendance.ParseNoteReason(in.Get("form"))
	if !reason.IsDeparture() {
		return nil, invalid.New("form", invalid.Unknown)
	}
	fields := in.Fact("from", "until", "text")
	fields["first"] = day.String()
	if code := in.Get("code"); code != "" { // Otherwise the note gets its reason's default code.
		fields["code"] = code
	}

	key := in.KeyFor(reason.String())
	f, err := frontdesk.EnterDeparture(r, key, user, reason, fields)
	if err != nil {
		return nil, err
	}
	to := schoolday.DayOf(user, day)
	if reason == attendance.Permit {
		to = fmt.Sprintf("/notes/%d/slip", f.ID)
	}
	note, _ := f.Content.(attendance.Note)
	return page.Done(to, "note_saved").Naming(leave.NoteDetails(note)).Undoable(key), nil
}

// moveEnd sets the last day or the time until which a note applies. If that replaces a teacher's present mark, the form
// first stays open with a notice.
func moveEnd(r *page.Request, in *page.Form, _ *PersonPage) (page.Next, error) {
	id, errID := in.Number("id", 63)
	seq, errSeq := in.Number("seq", 63)
	if err := cmp.Or(errID, errSeq); err != nil {
		return nil, err
	}
	if id == 0 {
		return nil, invalid.New("id", invalid.NotID)
	}
	end := in.Fact("last", "from", "until", "continuous")
	key := in.KeyFor(fmt.Sprint(id))
	err := register.MoveLeaveEnd(r.Context(), r.Caller, key, id, seq, end, in.Get("confirmed"))
	if question, ok := errors.AsType[register.OverruleError](err); ok {
		r.Inputs.Form.Key, r.Inputs.Form.Overruling = in.Key, uiOverruling(question)
		return page.Stay(http.StatusOK), nil
	}
	return page.Done(paths.Day, "note_end_saved").Naming(page.Details{Key: key}).Undoable(key), err
}

// uiOverruling converts the question for display. It joins consecutive days with the same code.
func uiOverruling(e register.OverruleError) *ui.Overruling {
	shown := &ui.Overruling{Code: ui.Code(e.Code.String()), Confirmation: e.Confirmation()}
	var previous register.AttendedSession
	for _, s := range e.Sessions {
		if s.Day > previous.Day+1 || s.Code != previous.Code {
			shown.Days = append(shown.Days, ui.CoveredDays{Code: ui.Code(s.Code.String()), First: s.Day.Time()})
		}
		shown.Days[len(shown.Days)-1].Last = s.Day.Time()
		previous = s
	}
	return shown
}

// leaveForms passes the submitted values to one of the forms on a person's day. The field "form" names that form.
type leaveForms struct{ sent ui.Inputs }

// newLeaveForms takes the values and errors of those forms out of the inputs of the page.
func newLeaveForms(page *ui.Inputs) leaveForms {
	forms := leaveForms{*page}
	if page.Values.Has("form") {
		page.Values, page.Form.Wrong = nil, nil
	}
	return forms
}

// form returns the form with the given id: open with the submitted values if it was refused, and otherwise closed with
// its defaults.
func (all leaveForms) form(id string, defaults url.Values) ui.LeaveForm {
	if all.sent.Values.Get("form") == id {
		return ui.LeaveForm{Inputs: all.sent, ID: id, Open: true}
	}
	return ui.LeaveForm{Inputs: ui.Inputs{Form: ui.Form{Key: all.sent.Form.Key}, Values: defaults}, ID: id}
}

// mayEnterLeave reports whether the caller may enter leave for the page's day or for a recent day. A report opens a
// person on the first day of its period, which the caller may be unable to change. A stand-in is offered
// leave only on the days of her duty.
func (p personDay) mayEnterLeave(tx *access.Scope) bool {
	if tx.StandsInFor(p.user.ID) {
		return schoolday.MayExcuse(tx, p.user.ID, p.day)
	}
	for day := tx.Today(); day >= tx.Today()-attendance.NoteDaysBack; day-- {
		if schoolday.MayExcuse(tx, p.user.ID, day) {
			return true
		}
	}
	return schoolday.MayExcuse(tx, p.user.ID, p.day)
}

// addSheet opens the sheet for sickness and leave, if code (sick or excused) is set, or if one of the sheet's forms was
// refused.
func (all leaveForms) addSheet(tx *access.Scope, p personDay, code string, d *PersonDay) error {
	sent := all.sent.Values.Get("form")
	switch sent {
	case leave.LeaveSheetID:
		code = all.sent.Values.Get("code")
	case attendance.SentHome.String():
		code = attendance.Sick.String()
	case attendance.Permit.String():
		code = attendance.Excused.String()
	default:
		if code == "" || !(d.MayExcuse || d.MayRequest) {
			return nil
		}
	}

	user := p.user.ID
	// Find the days to offer. Likely is the day to preselect.
	may := schoolday.MayExcuse
	if d.MayRequest {
		may = mayRequest
	}
	isAllowed := func(day attendance.Day) bool { return may(tx, user, day) }
	days, err := register.ReadLeaveDays(tx, user, isAllowed)
	if err != nil {
		return err
	}
	days.OpenOn(tx, p.day)

	// Fill the main form. Other dates are hidden from a caller who sees only this day (d.Month is nil), or who may
	// change only today, such as a counsellor at the front desk.
	hasOtherDays := d.Month != nil && (isAllowed(tx.Today()-1) || isAllowed(tx.Today()+1))
	sheet := leave.NewSheet(tx, all.form(leave.LeaveSheetID, nil), code)
	sheet.Form.Problem, d.Form.Problem = d.Form.Problem, ""
	sheet.Name, sheet.Return = d.Name, d.Return
	sheet.Action, sheet.Close = d.Back+"/notes", d.Back
	if d.Return != "" {
		sheet.Close = page.Returning(d.Back, d.Return)
	}
	sheet.HasOtherDates = hasOtherDays || len(days.Coming) == 0 || sheet.IsOtherDates()
	sheet.HasSessions = len(p.marks) > 1 || slices.ContainsFunc(days.Coming, days.HasTwoSessions)
	if p.user.Role != attendance.Student {
		leave.AddKinds(sheet, timesheet.AnnualLeave, timesheet.OfficialTravel)
	}
	sheet.IsRequest = d.MayRequest
	if !sheet.IsRequest {
		leave.AddKinds(sheet, timesheet.OnDuty)
	}
	leave.OfferDays(tx, days, sheet)
	if !sheet.Open && isAllowed(p.day) {
		sheet.Values.Set("first", p.day.String())
	}
	if tx.StandsInFor(user) {
		sheet.Earliest = firstAllowed(tx.Today(), isAllowed).String()
	}
	if err := leave.OfferPhoto(tx, user, sheet); err != nil {
		return err
	}

	// Add the form for a departure: being sent home in a sheet for sickness, and otherwise leaving with a permit.
	reason := attendance.Permit
	if sheet.Code == ui.Sick {
		reason = attendance.SentHome
	}
	if form := all.form(reason.String(), nil); form.Open || p.mayHaveDeparted(tx) {
		sheet.Departure = &leave.Departure{
			LeaveForm: form, Action: d.Back + "/departures", Day: d.Day, IsRunning: d.IsRunning,
		}
	}
	d.Sheet = sheet
	return nil
}

// firstAllowed returns the earliest allowed day of the past year, or today if no earlier day is allowed.
func firstAllowed(today attendance.Day, isAllowed func(attendance.Day) bool) attendance.Day {
	day := today - attendance.MaxDates
	for day < today && !isAllowed(day) {
		day++
	}
	return day
}

// mayHaveDeparted reports whether the caller may enter a departure on the page's day. Only a person who has come, or
// whose attendance is unknown, can leave.
func (p personDay) mayHaveDeparted(tx *access.Scope) bool {
	mayHaveCome := func(m attendance.Mark) bool { return m.Code.IsAttending() || m.ShowsUnknown() }
	return p.day <= tx.Today() && slices.ContainsFunc(p.marks, mayHaveCome) && schoolday.MayExcuse(tx, p.user.ID, p.day)
}

// addEnds adds the forms that move the ends of the notes on a person's day.
func (all leaveForms) addEnds(tx *access.Scope, day attendance.Day, d *PersonDay) error {
	view := tx.ToView(day.Only())
	for _, note := range d.Notes() {
		f, err := facts.FindStored(view, facts.Ref{Kind: attendance.NoteFact, ID: note.ID})
		if err != nil {
			return err
		}
		n, _ := f.Content.(attendance.Note)
		note.MayPrint = n.Reason.IsDeparture() && n.State == attendance.Approved
		note.MayOpenBatch = n.Batch != 0
		if values := movableEnd(tx, n); len(values) > 0 {
			form := all.form(fmt.Sprint("end-", note.ID), values)
			note.End = &schoolday.NoteEnd{LeaveForm: form, Action: d.Back + "/notes/end"}
		}
	}
	return nil
}

// movableEnd returns the fields last, until and continuous of an approved note, each if the caller may change it.
func movableEnd(tx *access.Scope, n attendance.Note) url.Values {
	values := make(url.Values)
	// Only approved leave, which sets attendance codes, has an end to move.
	if !attendance.SetsCodes(n) {
		return values
	}
	mayEnd := func(last attendance.Day) bool {
		return last >= n.First && facts.MayChange(tx, n, n.WithDates(attendance.Dates{First: n.First, Last: last}))
	}
	// A permit is for one day, and a pupil who is sent home has no time of return.
	if n.Reason != attendance.Permit && (mayEnd(n.Last+1) || mayEnd(n.Last-1)) {
		values.Set("last", n.Last.String())
	}
	if n.HasHours() && n.Reason != attendance.SentHome && facts.MayChange(tx, n, n) {
		values.Set("until", leave.OnClock(n.Until))
		if values.Has("last") {
			values.Set("continuous", leave.ContinuousValue(n))
		}
	}
	return values
}

// readPermit reads the printable slip of a departure. The slip is valid only while its note is approved.
func readPermit(r *page.Request, d *PermitSlip) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	return r.ReadState(func(tx *access.Scope) error {
		f, err := facts.Find(tx, facts.Ref{Kind: attendance.NoteFact, ID: id})
		if err != nil {
			return err
		}
		n, _ := f.Content.(attendance.Note)
		person, err := register.ReadPerson(tx, n.UserID, n.First.Only())
		if err != nil {
			return err
		}
		d.Note, d.Valid = schoolday.PlainNote(tx, f), n.Reason.IsDeparture() && n.State == attendance.Approved
		d.Name = person.User.Name
		d.Day, d.Back = n.First.Time(), schoolday.DayOf(n.UserID, n.First)
		d.Form.Undo.Return = d.Back
		d.Class, err = schoolday.ClassOn(tx, person.Facts, n.First)
		return err
	})
}

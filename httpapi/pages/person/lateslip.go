package person

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
)

// A late slip is the paper with which the front desk sends a late pupil to class. This file contains the form that
// records the arrival and its reason, and the slip to print. The front desk is the teacher on duty at the entrance. The
// reason is stored as a note, like leave. The running session is the one that counts now.

// readLateSlip reads the slip of a late person, or the form for a pupil who arrives at the desk now.
func (s *Pages) readLateSlip(r *page.Request, d *LateSlip) error {
	d.Prints = r.Params.Text("print") == "true"
	return r.ReadState(func(tx *access.Scope) error {
		p, err := readPersonDay(r, tx)
		if err != nil {
			return err
		}
		d.Subject, d.Class, d.Day = p.subject(), p.class, p.day.Time()
		d.Name, d.Form.Undo.Return = p.user.Name, cmp.Or(d.Return, d.Back)
		if err := s.readArrival(tx, p, d); err != nil {
			return err
		}
		session := p.lateSession()
		if d.Arrives || session == 0 {
			return nil
		}

		note := facts.LateNote(tx, p.facts, p.user.ID, p.day, session)
		d.Member = schoolday.MemberView(tx, p.user.Name, p.marks[session-1])
		d.Reason, d.May = note.Text, facts.MayChange(tx, nil, note)
		d.IsLocked, err = schoolday.IsLocked(tx, p.user.ID, p.day)
		if err != nil {
			return err
		}
		d.Nth, err = lateDaysUntil(tx, p.user.ID, p.day)
		return err
	})
}

// readArrival fills the form for an arrival, if the pupil is missing in the running session.
func (s *Pages) readArrival(tx *access.Scope, p personDay, d *LateSlip) error {
	isRunning, err := tx.IsRunning(p.day, p.user.ID)
	if err != nil || !isRunning || tx.NeedNow(p.user.ID) != nil {
		return err
	}
	members, err := register.ReadMembers(tx, []uint64{p.user.ID})
	if err != nil || len(members) == 0 {
		return err
	}
	b, err := s.DeskPages.NewRows(tx, tx.Today(), cmp.Or(d.Return, d.Back))
	if err != nil {
		return err
	}
	m := members[0]
	if m.Session.Day != p.day || !b.MayArrive(m) {
		return nil
	}

	zone := tx.Params().Zone
	d.Arrives, d.In = true, page.Zone(zone).Local(tx.Now())
	note := facts.LateNote(tx, p.facts, m.ID, p.day, m.Session.Number)
	d.Reason = note.Text
	d.IsCorrected = m.HasCorrectedCode
	// Ask for a reason only if the arrival will count as late. A manually corrected attendance code would not change.
	d.May = !d.IsCorrected && tx.Now() >= zone.At(p.day, m.Session.LateFrom()) && facts.MayChange(tx, nil, note)
	row, err := b.DeskRow(m, p.class)
	if err != nil {
		return err
	}
	d.Missing = &row
	return nil
}

// lateDaysUntil returns the number of days on which a user was late, from the start of the month through day. It
// returns 0 if the caller may not see all those days, or if the count is not a whole number: on a day with two
// sessions, each counts as half a day.
func lateDaysUntil(tx *access.Scope, user uint64, day attendance.Day) (int, error) {
	days := attendance.DayRange{Since: day.Month().Since, Until: day + 1}
	visible, err := tx.ToView(days).DaysOf(user)
	if err != nil {
		return 0, err
	}
	person, err := register.ReadPerson(tx, user, days)
	if err != nil {
		return 0, err
	}

	var totals attendance.Totals
	shown := person.AsShown(tx)
	for day := days.Since; day < days.Until; day++ {
		// The count would reveal a day that the caller may not see.
		if !visible.Overlaps(day.Only()) {
			return 0, nil
		}
		totals.Add(shown.Result(day).Codes()) // the day's attendance codes
	}
	if halves := int(totals[attendance.Late]); halves%2 == 0 {
		return halves / 2, nil
	}
	return 0, nil
}

// lateReason returns the predefined reason that the user has chosen, or else the typed text.
func lateReason(f *page.Form) string { return cmp.Or(f.Get("reason"), f.Get("text")) }

// arrive checks a pupil in, and then acts like setLateReason. The check-in comes first, because it needs no quorum.
func (s *Pages) arrive(r *page.Request, in *page.Form, d *LateSlip) (page.Next, error) {
	user, day, err := schoolday.PathDay(r)
	if err != nil {
		return nil, err
	}
	_, err = r.Read(r.Latest(), func(tx *access.Scope) error {
		if err := tx.NeedNow(user); err != nil {
			return err
		}
		isRunning, err := tx.IsRunning(day, user)
		if err == nil && !isRunning {
			return problem.New(problem.CodeNotNow, "An arrival can be recorded only on its day.")
		}
		return err
	})
	if err != nil {
		return nil, err
	}

	key := in.KeyFor("arrival")
	r.BeginAct(attendance.EntryAct, key) // One undo takes back the arrival and its reason.
	what, err := s.DeskPages.RecordByHand(r, key, user, attendance.In)
	if err != nil && !errors.Is(err, page.ErrDuplicate) { // The pupil may have found the card meanwhile.
		return nil, err
	}
	arrival := page.Details{User: user, At: attendance.MillisOf(r.Began)}
	if err != nil { // The earlier check-in counts, with its own time.
		arrival = page.Details{User: user, Days: day.Only()}
	}
	then, err := afterArrival(r, in, d, what, arrival)
	if err != nil {
		return nil, err
	}
	return then.Undoable(key), nil
}

// afterArrival stores the reason of an arrival if the pupil is late, and returns the next step. what is the key of the
// check-in's success message.
func afterArrival(r *page.Request, in *page.Form, d *LateSlip, what string, arrival page.Details) (page.Next, error) {
	// The check-in is queued or needs a review, so it is not yet known to be late. There is no slip, and no reason is
	// saved.
	if what == "received" {
		if lateReason(in) != "" || in.Get("then") == "print" {
			what = "received_without_slip"
		}
		return in.OrReturn(what, page.Done(paths.Day, what)).Naming(arrival), nil
	}
	if lateReason(in) == "" && in.Get("then") != "print" {
		return in.OrReturn("checked_in", page.Done(paths.Day, "checked_in")).Naming(arrival), nil
	}

	// Save the reason only if the pupil is late in the running session. If a correction has set another code, the
	// reason would otherwise be attached to an earlier session of the day.
	var members []register.Member
	if _, err := r.Read(access.Strong, func(tx *access.Scope) (err error) {
		members, err = register.ReadMembers(tx, []uint64{arrival.User})
		return err
	}); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(members, register.Member.IsLate) {
		return in.OrReturn("checked_in_not_late", page.Done(paths.Day, "checked_in_not_late")).Naming(arrival), nil
	}
	return setLateReason(r, in, d)
}

// setLateReason stores the reason for a late arrival, and then leads to the print if the form asks for that. A later
// reason takes the place of an earlier one.
func setLateReason(r *page.Request, in *page.Form, _ *LateSlip) (page.Next, error) {
	var note attendance.Note
	var mayWrite bool
	if _, err := r.Read(access.Strong, func(tx *access.Scope) error {
		p, err := readPersonDay(r, tx)
		if err != nil {
			return err
		}
		note = facts.LateNote(tx, p.facts, p.user.ID, p.day, p.lateSession())
		mayWrite = facts.MayChange(tx, nil, note)
		return nil
	}); err != nil {
		return nil, err
	}
	saved := page.Details{User: note.UserID, Days: note.Days()}
	if note.Session == 0 && mayWrite { // The pupil no longer counts as late.
		return in.OrReturn("not_late", page.Done(paths.Day, "not_late")).Naming(saved), nil
	}

	then := in.OrReturn("late_saved", page.Done(paths.Day+"/slip", "late_saved"))
	if in.Get("then") == "print" {
		then = page.Done(paths.Day+"/slip", "late_saved", "print", "true", "return", page.IfLocal(in.Get("return")))
	}
	then = then.Naming(saved)
	if lateReason(in) == note.Text {
		return then, nil
	}
	reason := facts.Form{
		"user_id": note.UserID, "first": note.First.String(), "session": note.Session,
		"code": note.Code.String(), "state": note.State.String(), "text": lateReason(in),
	}
	return then, page.CreateFact(r, in.Key, attendance.NoteFact, reason)
}

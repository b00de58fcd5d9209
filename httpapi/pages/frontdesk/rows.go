package frontdesk

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/undo"
)

// This file builds a pupil's row in the staff's lists, and handles the row's buttons, such as "sick" or "check in". A
// note is a stored leave, a request for leave, or the reason for being late. It is one kind of fact, which is any
// entered input to attendance. A fact's seq is the number of its last event.

// Rows builds the rows of the lists of pupils that staff see, such as the front desk's. It is valid only within the
// read transaction tx.
type Rows struct {
	Tx     *access.Scope
	day    attendance.Day                 // today
	since  attendance.Millis              // check-ins from this time on count as current
	back   string                         // path of the page to which the buttons return
	queued map[uint64]attendance.Sighting // check-ins that this node has yet to commit, by user

	messages notices.Settings // selects the language of a prepared chat with a guardian
	tooMany  bool             // more than maxContacts pupils are missing, so contact buttons omit the numbers
}

// NewRows returns a builder for the rows of day, which is today. back is the path to which their buttons return.
func (s *Pages) NewRows(tx *access.Scope, day attendance.Day, back string) (Rows, error) {
	since, err := tx.PresentSince(tx.Now())
	if err != nil {
		return Rows{}, err
	}
	settings, err := notices.StoredSettings(tx, s.ItemKeys)
	// If this node cannot decrypt the settings, the default language applies.
	if err != nil && !errors.Is(err, items.ErrSealed) {
		return Rows{}, err
	}
	queued, err := s.CheckIns.Waiting(tx, since, tx.Params().Zone.Start(day+1))
	return Rows{Tx: tx, day: day, since: since, back: back, queued: queued, messages: settings}, err
}

// Pupil returns the row of a member. entered are the facts in which to look for notes, ascending by seq.
func (b Rows) Pupil(m register.Member, entered []attendance.Fact) (p Pupil, err error) {
	zone := page.Zone(b.Tx.Params().Zone)
	day, number := m.Session.Day, m.Session.Number
	p = Pupil{
		Member: schoolday.TodayView(b.Tx, m), Queued: zone.Local(b.queued[m.ID].At),
		Subject: Subject{User: m.ID, Date: day.String(), Back: b.back},
	}
	if p.Evidence, err = schoolday.EvidenceAt(b.Tx, m.Arrival); err != nil {
		return p, err
	}
	if m.SentHomeAt != 0 {
		if p.IsHomeUntold, err = notices.HasFailedSentHome(b.Tx, m.ID, day); err != nil {
			return p, err
		}
	}
	if number > 1 { // Leave entered in the first session covers the whole day.
		p.Session = number
	}
	// Offer leave for a missing member who has a session. A note has no effect on a manually corrected attendance code.
	p.MayExcuse = m.Missing() && number != 0 && !m.HasCorrectedCode && schoolday.MayExcuse(b.Tx, m.ID, day)
	for _, f := range entered {
		n, ok := f.Content.(attendance.Note)
		if !ok {
			continue
		}
		note, err := leave.NoteView(b.Tx, f, b.back)
		if err != nil {
			return p, err
		}
		// Request is a request for this session, or else the first request for another time on which the caller can
		// act. A note with the code Late stores the reason for a late arrival. Excuse is leave that was approved today,
		// and can be undone. A note that yields to other notes, as for a class trip, is the Excuse only if it has the
		// member's code.
		today, covers := n.In(m.Session)
		applies := covers && n.State == attendance.Approved
		waits := n.State == attendance.Requested && !note.IsRecorded
		switch {
		case waits && (covers || (p.Request == nil && len(note.Acts) > 0)):
			p.Request = &note
		case applies && n.Code == attendance.Late:
			p.Reason = note.Text
		case applies && m.Excused() && !note.Changed.IsZero() && (!n.Yields || n.Code == m.Code):
			p.Excuse = &note
		}
		// List approved leave that covers only some hours of the session.
		if m.Leave != 0 && today.HasHours() && applies {
			note := note
			note.From, note.Until = schoolday.BoundView(today.From), schoolday.BoundView(today.Until)
			p.Leave = append(p.Leave, note)
		}
	}

	where := b.Where(m)
	if len(p.Leave) > 0 { // The row shows the notes, so these flags would repeat them.
		m.Flags &^= attendance.OnLeave | attendance.WasSentHome
		p.Flags = schoolday.TodayView(b.Tx, m).Flags
	}
	p.Exit, p.MayBeInside = ExitView(b.Tx, where.Exit), where.MayHaveLeft
	p.MayReturn = b.mayReturn(m)
	return p, nil
}

// OfferArrival adds the button "has come" to the row of a member who was marked absent in the roll call. If the school
// has a gate (a check-in point at its entrance), the member checks in there instead.
func OfferArrival(tx *access.Scope, roll register.Roll, m register.Member, p *Pupil) {
	if roll.NoGate && roll.CalledAt != 0 && m.Missing() && !m.IsLater && roll.Calls(m) && schoolday.MayCall(tx, roll) {
		p.ArrivesIn = roll.Group.ID
	}
}

// buttonRoutes returns the routes of the buttons in a pupil's row. Several pages show such rows.
func (s *Pages) buttonRoutes() []auth.Route {
	p, pupil := s.NoPage(), access.Staff.About(access.Person)
	return []auth.Route{
		page.Post("/notes/{id}", access.SignedIn.About(access.Person), p.Form(setNoteState)).FromHome(),
		page.Post("/people/{id}/notes", pupil, p.Form(excuseButton)).FromHome(),
		page.Post("/people/{id}/sent-home", pupil, p.Form(sendHomeButton)).FromHome(),
		page.Post("/people/{id}/check-in", pupil, p.Form(s.checkInByHand)).ForCheckIn().FromHome(),
	}
}

// excuseButton enters an approved note for the day of a row.
func excuseButton(r *page.Request, in *page.Form, _ *page.NoView) (page.Next, error) {
	back, errBack := schoolday.Back(in)
	user, err := r.PathID()
	if err := cmp.Or(errBack, err); err != nil {
		return nil, err
	}
	fields := leave.Note(in, "session", "code")
	fields["user_id"], fields["state"] = user, attendance.Approved.String()
	note, err := fields.Note()
	if err != nil {
		return nil, err
	}
	_, err = facts.Replace(r.Context(), r.Caller, in.KeyFor("note"), 0, note)
	return schoolday.AfterButton(back, "note_saved").Naming(leave.NoteDetails(note)), err
}

// setNoteState changes the state of the note in the path, for example to approve a request. The field seq identifies
// the version of the note that the user has seen. A decision about only some days of a request names them.
func setNoteState(r *page.Request, in *page.Form, _ *page.NoView) (page.Next, error) {
	back, errBack := schoolday.Back(in)
	id, errID := r.PathID()
	seq, errSeq := in.Number("seq", 63)
	if err := cmp.Or(errBack, errID, errSeq); err != nil {
		return nil, err
	}
	if in.Get("state") == schoolday.UndoNote.State {
		p, err := undo.RunAtOnce(r.Context(), r.Caller, in.Key, seq)
		return schoolday.AfterButton(back, "undone").Naming(page.Details{User: p.UserID, Days: p.Days}), err
	}
	then := schoolday.AfterButton(back, "note_"+in.Get("state")).Naming(page.Details{Key: in.Key})
	if !in.Values.Has("first") {
		return then, facts.ChangeNote(r.Context(), r.Caller, in.Key, id, seq, facts.Form{"state": in.Get("state")})
	}
	decision, err := leave.Decision(in)
	if err != nil {
		return nil, err
	}
	return then, facts.DecideDays(r.Context(), r.Caller, in.Key, id, seq, decision)
}

// checkInByHand checks the person in the path in or out now. Like any check-in, it needs no quorum.
func (s *Pages) checkInByHand(r *page.Request, in *page.Form, _ *page.NoView) (page.Next, error) {
	back, errBack := schoolday.Back(in)
	user, err := r.PathID()
	if err := cmp.Or(errBack, err); err != nil {
		return nil, err
	}
	kind, ok := attendance.ParseKind(in.Get("type"))
	if !ok {
		return nil, problem.InvalidField("type", invalid.Choice, "in, out")
	}
	if err := refuseOtherDay(r, in, user); err != nil {
		return nil, err
	}
	what, err := s.RecordByHand(r, in.Key, user, kind)
	if err != nil {
		return nil, err
	}
	return schoolday.AfterButton(back, what).Naming(page.Details{User: user, At: attendance.MillisOf(r.Began)}).
		Undoable(in.Key), nil
}

// refuseOtherDay refuses a check-in from a page that shows another day, as a page does that was left open overnight.
func refuseOtherDay(r *page.Request, in *page.Form, user uint64) error {
	day, err := page.ReadDay(in.Values, "date")
	if err != nil {
		return err
	}
	_, err = r.Read(r.Latest(), func(tx *access.Scope) error {
		if err := tx.NeedNow(user); err != nil {
			return err
		}
		isRunning, err := tx.IsRunning(day, user)
		if err != nil || isRunning || day == tx.Today() {
			return err
		}
		return problem.New(problem.CodeNotNow, "A check-in can be recorded only on its day.")
	})
	return err
}

// RecordByHand records a check-in, and returns the key of its success message: "checked_in", or "received" if the
// check-in is queued or needs a review.
func (s *Pages) RecordByHand(r *page.Request, key string, user uint64, kind attendance.Kind) (string, error) {
	req := checkin.Request{Body: attendance.CheckIn{UserID: user, Kind: kind}, Key: key, Received: r.Began}
	answer, err := s.CheckIns.CheckIn(r.Context(), r.Caller, req)
	if err != nil {
		return "", err
	}
	switch out := answer.Result.Outcome; {
	case answer.Queued != nil || out.Status == attendance.ReviewStatus:
		return "received", nil
	case out.IsRepeat():
		return "", problem.New(problem.CodeNotNow, "").Because(page.ErrDuplicate)
	case out.Status == attendance.RejectedStatus:
		return "", problem.New(problem.CodeNotNow, fmt.Sprintf("The check-in was rejected: %s.", out.Reason))
	}
	return "checked_in", nil
}

// EnterDeparture stores the approved note of a person who leaves school. fields must contain the day.
func EnterDeparture(
	r *page.Request, key string, user uint64, reason attendance.NoteReason, fields facts.Form,
) (attendance.Fact, error) {
	fields["user_id"], fields["reason"] = user, reason.String()
	fields["state"] = attendance.Approved.String()
	note, err := fields.Note()
	if err != nil {
		return attendance.Fact{}, err
	}
	return facts.Depart(r.Context(), r.Caller, key, note)
}

// sendHomeButton sends the person in the path home ill, now.
func sendHomeButton(r *page.Request, in *page.Form, _ *page.NoView) (page.Next, error) {
	back, errBack := schoolday.Back(in)
	user, err := r.PathID()
	if err := cmp.Or(errBack, err); err != nil {
		return nil, err
	}
	_, err = EnterDeparture(r, in.Key, user, attendance.SentHome, in.Fact("first"))
	return schoolday.AfterButton(back, "note_saved").Naming(page.Details{Key: in.Key}).Undoable(in.Key), err
}

package pages

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file builds a pupil's row in the staff's lists, and handles the row's buttons, such as "sick" or "check in". A
// note is a stored leave, a request for leave, or the reason for being late. It is one kind of fact, which is any
// entered input to attendance. A fact's seq is the number of its last event.

// rows builds the rows of the lists of pupils that staff see, such as the front desk's. It is valid only within the
// read transaction tx.
type rows struct {
	tx     *access.Scope
	day    attendance.Day                 // today
	since  attendance.Millis              // check-ins from this time on count as current
	back   string                         // path of the page to which the buttons return
	queued map[uint64]attendance.Sighting // check-ins that this node has yet to commit, by user

	messages notices.Settings // selects the language of a prepared chat with a guardian
	tooMany  bool             // more than maxContacts pupils are missing, so contact buttons omit the numbers
}

func (s *Site) newRows(tx *access.Scope, day attendance.Day, back string) (rows, error) {
	since, err := tx.PresentSince(tx.Now())
	if err != nil {
		return rows{}, err
	}
	settings, err := notices.StoredSettings(tx.ReadTx, s.ItemKeys)
	// If this node cannot decrypt the settings, the default language applies.
	if err != nil && !errors.Is(err, items.ErrSealed) {
		return rows{}, err
	}
	queued, err := s.CheckIns.Waiting(tx.ReadTx, since, tx.Params().Zone.Start(day+1))
	return rows{tx: tx, day: day, since: since, back: back, queued: queued, messages: settings}, err
}

// pupil returns the row of a member. entered are the facts in which to look for notes, ascending by seq.
func (b rows) pupil(m register.Member, entered []attendance.Fact) (p ui.Pupil, err error) {
	zone := siteZone(b.tx.Params().Zone)
	day, number := m.Session.Day, m.Session.Number
	p = ui.Pupil{
		Member: uiToday(b.tx, m), Queued: zone.local(b.queued[m.ID].At),
		Subject: ui.Subject{User: m.ID, Date: day.String(), Back: b.back},
	}
	if p.Evidence, err = evidenceAt(b.tx.ReadTx, m.Arrival); err != nil {
		return p, err
	}
	if m.SentHomeAt != 0 {
		if p.IsHomeUntold, err = notices.HasFailedSentHome(b.tx.ReadTx, m.ID, day); err != nil {
			return p, err
		}
	}
	if number > 1 { // Leave entered in the first session covers the whole day.
		p.Session = number
	}
	// Offer leave for a missing member who has a session. A note has no effect on a manually corrected attendance code.
	p.MayExcuse = m.Missing() && number != 0 && !m.HasCorrectedCode && mayExcuse(b.tx, m.ID, day)
	for _, f := range entered {
		n, ok := f.Content.(attendance.Note)
		if !ok {
			continue
		}
		note, err := uiNote(b.tx, f, b.back)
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
			note.From, note.Until = uiBound(today.From), uiBound(today.Until)
			p.Leave = append(p.Leave, note)
		}
	}

	where := b.where(m)
	if len(p.Leave) > 0 { // The row shows the notes, so these flags would repeat them.
		m.Flags &^= attendance.OnLeave | attendance.WasSentHome
		p.Flags = uiToday(b.tx, m).Flags
	}
	p.Exit, p.MayBeInside = uiExit(b.tx, where.Exit), where.MayHaveLeft
	p.MayReturn = b.mayReturn(m)
	return p, nil
}

// offerArrival adds the button "has come" to the row of a member who was marked absent in the roll call. If the school
// has a gate (a check-in point at its entrance), the member checks in there instead.
func offerArrival(tx *access.Scope, roll register.Roll, m register.Member, p *ui.Pupil) {
	if roll.NoGate && roll.CalledAt != 0 && m.Missing() && !m.IsLater && roll.Calls(m) && mayCall(tx, roll) {
		p.ArrivesIn = roll.Group.ID
	}
}

// anyReason is a placeholder for the reason that the user has yet to type, for permission checks.
const anyReason = "reason"

// mayExcuse reports whether the caller may enter approved leave for a user on a day.
func mayExcuse(tx *access.Scope, user uint64, day attendance.Day) bool {
	dates := attendance.Dates{First: day, Last: day}
	note := attendance.Note{UserID: user, Dates: dates, Code: attendance.Sick, State: attendance.Approved, Text: anyReason}
	return facts.MayChange(tx, nil, note)
}

// plainNote returns a note as the caller may see it, without actions.
func plainNote(tx *access.Scope, f attendance.Fact) ui.Note {
	n, _ := facts.Shown(tx, f).Content.(attendance.Note)
	return ui.Note{
		Dates: uiDates(n.Dates), ID: f.ID, Seq: f.Seq, Code: ui.Code(n.Code.String()), State: n.State.String(),
		Text: n.Text, Session: n.Session, From: uiBound(n.From), Until: uiBound(n.Until), Reason: n.Reason.String(),
		Batch: n.Batch, ByGuardian: n.ByGuardian, IsOneSpan: n.IsOneSpan(), Runs: uiRuns(n),
	}
}

// uiNote returns a note with the changes of its state that the caller may make.
func uiNote(tx *access.Scope, f attendance.Fact, back string) (ui.Note, error) {
	n, _ := f.Content.(attendance.Note)
	note := plainNote(tx, f)
	note.Back = back
	change, err := tx.Event(f.Seq)
	if err != nil && !errors.Is(err, store.ErrNotFound) { // the event may be pruned
		return note, err
	}
	isRecent, err := isOfPresent(tx, n.UserID, change.At)
	if err != nil {
		return note, err
	}
	if isRecent {
		note.Changed = siteZone(tx.Params().Zone).local(change.At)
	}
	// The guardians were to get a confirmation of their request. Warn if that message has failed.
	if n.Announced && (n.State == attendance.Requested || n.State == attendance.Approved) {
		if note.Unconfirmed, err = notices.HasFailedConfirmation(tx.ReadTx, n.UserID, n.Origin(f.ID)); err != nil {
			return note, err
		}
	}
	// Letter is the photo of a written excuse, such as a doctor's note.
	if note.Letter, err = readSentLetter(tx, f); err != nil {
		return note, err
	}
	progress, err := facts.ReadProgress(tx, f)
	if err != nil {
		return note, err
	}
	addProgress(tx, n, progress, &note)
	for _, act := range facts.NoteActs(tx, n, progress, change) {
		note.Acts = append(note.Acts, ui.NoteAct{Key: act.Name, State: act.State.String()})
	}
	// If a teacher's leave is approved or can be as a whole, link to the page that chooses a substitute.
	if (progress.HasOffer() && note.Offer == nil) || attendance.SetsCodes(n) {
		note.StandIn, err = standInPathFor(tx, f, back)
	}
	return note, err
}

// listedNote is like uiNote, for a list that may contain notes of any day. If the note begins before attendance is
// counted, it also states the first day that counts.
func listedNote(tx *access.Scope, f attendance.Fact, back string) (ui.Note, error) {
	note, err := uiNote(tx, f, back)
	if err != nil {
		return note, err
	}
	n, _ := f.Content.(attendance.Note)
	note.Counting, err = noteCounting(tx, n)
	return note, err
}

// noteWithLetter is like listedNote, and also offers to add the photo of a letter.
func noteWithLetter(tx *access.Scope, f attendance.Fact, back string) (ui.Note, error) {
	note, err := listedNote(tx, f, back)
	if err != nil {
		return note, err
	}
	note.Letter, err = readLetter(tx, f)
	return note, err
}

// isOfPresent reports whether a time lies on today's date, or on the date on which the user's current night session
// began.
func isOfPresent(tx *access.Scope, user uint64, at attendance.Millis) (bool, error) {
	day, _ := tx.Params().Zone.Day(at)
	if day == tx.Today()-1 {
		return tx.IsRunning(day, user)
	}
	return day >= tx.Today(), nil
}

// uiNotes returns a person's notes that have a day of a period or wait for a decision, the latest first.
func uiNotes(tx *access.Scope, user uint64, days attendance.DayRange, back string) (notes []ui.Note, err error) {
	all, err := tx.FactsAbout(user, attendance.Always())
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, func(a, b attendance.Fact) int {
		return cmp.Or(cmp.Compare(b.Days().Since, a.Days().Since), cmp.Compare(b.ID, a.ID))
	})
	for _, f := range all {
		n, isNote := f.Content.(attendance.Note)
		isDuring := !n.Days().Within(days).IsEmpty()
		if !isNote || !(isDuring || n.State == attendance.Requested) || !facts.Sees(tx, f) {
			continue
		}
		note, err := noteWithLetter(tx, f, back)
		if err != nil {
			return nil, err
		}
		if isDuring || !note.IsRecorded {
			notes = append(notes, note)
		}
	}
	return notes, nil
}

// buttonRoutes returns the routes of the buttons in a pupil's row. Several pages show such rows.
func (s *Site) buttonRoutes() []auth.Route {
	p, pupil := s.noPage(), access.Staff.About(access.Person)
	return []auth.Route{
		post("/notes/{id}", access.SignedIn.About(access.Person), p.form(setNoteState)).FromHome(),
		post("/people/{id}/notes", pupil, p.form(excuseButton)).FromHome(),
		post("/people/{id}/sent-home", pupil, p.form(sendHomeButton)).FromHome(),
		post("/people/{id}/check-in", pupil, p.form(s.checkInByHand)).ForCheckIn().FromHome(),
	}
}

// back returns the path of the page that contains the button. JavaScript omits this field.
func (f *form) back() (string, error) {
	path := f.text("back")
	if path != "" && !localPath.MatchString(path) {
		return "", problem.InvalidField("back", invalid.Malformed)
	}
	return path, nil
}

// afterButton redirects to the button's page, or responds 204 to a request from JavaScript.
func afterButton(back, what string) next {
	if back == "" {
		return func(r *request) error { return r.SendNothing() }
	}
	return done(back, what)
}

// excuseButton enters an approved note for the day of a row.
func excuseButton(r *request, in *form, _ *noView) (next, error) {
	back, errBack := in.back()
	user, err := r.PathID()
	if err := cmp.Or(errBack, err); err != nil {
		return nil, err
	}
	fields := in.note("session", "code")
	fields["user_id"], fields["state"] = user, attendance.Approved.String()
	note, err := fields.Note()
	if err != nil {
		return nil, err
	}
	_, err = facts.Replace(r.Context(), r.Caller, in.keyFor("note"), 0, note)
	return afterButton(back, "note_saved").naming(noteDetails(note)), err
}

// setNoteState changes the state of the note in the path, for example to approve a request. The field seq identifies
// the version of the note that the user has seen. A decision about only some days of a request names them.
func setNoteState(r *request, in *form, _ *noView) (next, error) {
	back, errBack := in.back()
	id, errID := r.PathID()
	seq, errSeq := in.number("seq", 63)
	if err := cmp.Or(errBack, errID, errSeq); err != nil {
		return nil, err
	}
	then := afterButton(back, "note_"+in.text("state")).naming(details{key: in.key})
	if !in.values.Has("first") {
		return then, facts.ChangeNote(r.Context(), r.Caller, in.key, id, seq, facts.Form{"state": in.text("state")})
	}
	decision, err := in.decision()
	if err != nil {
		return nil, err
	}
	return then, facts.DecideDays(r.Context(), r.Caller, in.key, id, seq, decision)
}

// checkInByHand checks the person in the path in or out now. Like any check-in, it needs no quorum.
func (s *Site) checkInByHand(r *request, in *form, _ *noView) (next, error) {
	back, errBack := in.back()
	user, err := r.PathID()
	if err := cmp.Or(errBack, err); err != nil {
		return nil, err
	}
	kind, ok := attendance.ParseKind(in.text("type"))
	if !ok {
		return nil, problem.InvalidField("type", invalid.Choice, "in, out")
	}
	if err := refuseOtherDay(r, in, user); err != nil {
		return nil, err
	}
	what, err := s.recordByHand(r, in.key, user, kind)
	if err != nil {
		return nil, err
	}
	return afterButton(back, what).naming(details{user: user, at: attendance.MillisOf(r.Began)}).undoable(in.key), nil
}

// refuseOtherDay refuses a check-in from a page that shows another day, as a page does that was left open overnight.
func refuseOtherDay(r *request, in *form, user uint64) error {
	day, err := readDay(in.values, "date")
	if err != nil {
		return err
	}
	_, err = r.Read(r.latest(), func(tx *access.Scope) error {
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

// recordByHand records a check-in, and returns the key of its success message: "checked_in", or "received" if the
// check-in is queued or needs a review.
func (s *Site) recordByHand(r *request, key string, user uint64, kind attendance.Kind) (string, error) {
	req := checkin.Request{Body: attendance.CheckIn{UserID: user, Kind: kind}, Key: key, Received: r.Began}
	answer, err := s.CheckIns.CheckIn(r.Context(), r.Caller, req)
	if err != nil {
		return "", err
	}
	switch out := answer.Result.Outcome; {
	case answer.Queued != nil || out.Status == attendance.ReviewStatus:
		return "received", nil
	case out.IsRepeat():
		return "", problem.New(problem.CodeNotNow, "").Because(errDuplicate)
	case out.Status == attendance.RejectedStatus:
		return "", problem.New(problem.CodeNotNow, fmt.Sprintf("The check-in was rejected: %s.", out.Reason))
	}
	return "checked_in", nil
}

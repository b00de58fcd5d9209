package pages

import (
	"cmp"
	"fmt"
	"net/url"
	"time"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/access"
	"hadir/school/facts"
	"hadir/school/register"
	"hadir/ui"
)

// hours reads the fields from and until that the form has into a note.
func (f *form) hours(n *attendance.Note) error {
	err := cmp.Or(f.bound("from", &n.From), f.bound("until", &n.Until))
	n.PlaceUntil()
	return err
}

// bound reads a time as on a clock. A time of the next morning stays if the field still shows it.
func (f *form) bound(field string, b *attendance.Bound) error {
	text := f.text(field)
	at, ok := attendance.ParseTypedMinute(text)
	switch {
	case !f.values.Has(field) || text == onClock(*b):
	case text == "":
		*b = attendance.Bound{}
	case !ok:
		return invalid.New(field, invalid.NotMinute)
	default:
		*b = attendance.Bound{Set: true, At: at}
	}
	return nil
}

// onClock returns a bound as the value of a field.
func onClock(b attendance.Bound) string {
	b.At = b.At.OnClock()
	return b.String()
}

// uiBound returns nil for an open side.
func uiBound(b attendance.Bound) *time.Time {
	if !b.Set {
		return nil
	}
	return new(wallTime(b.At))
}

// departure returns an approved note with the usual letter of a reason, and without a time.
func departure(user uint64, day attendance.Day, reason attendance.NoteReason) attendance.Note {
	return attendance.Note{
		UserID: user, Dates: attendance.Dates{First: day, Last: day}, Code: reason.Code(), State: attendance.Approved,
		Reason: reason,
	}
}

// sendHomeButton sends the person in the path home ill, now.
func sendHomeButton(r *request, in *form, _ *noData) (next, error) {
	back, errBack := in.back()
	user, errUser := r.PathID()
	day, errDay := readDay(in.values, "first")
	if err := cmp.Or(errBack, errUser, errDay); err != nil {
		return nil, err
	}
	_, err := facts.Depart(r.Context(), r.Caller, in.key, departure(user, day, attendance.SentHome))
	return pressed(back, "fact_saved"), err
}

// depart enters the note of one of the two forms for a departure. A permit leads to its slip.
func depart(r *request, in *form, _ *ui.PersonDay) (next, error) {
	user, day, err := pathDay(r)
	if err != nil {
		return nil, err
	}
	reason, _ := attendance.ParseNoteReason(in.text("form"))
	if !reason.IsDeparture() {
		return nil, invalid.New("form", invalid.Unknown)
	}
	note := departure(user, day, reason)
	code, errCode := in.code()
	if err := cmp.Or(errCode, in.hours(&note)); err != nil {
		return nil, err
	}
	note.Code, note.Text = cmp.Or(code, note.Code), in.text("text")

	f, err := facts.Depart(r.Context(), r.Caller, in.keyFor(reason.String()), note)
	if reason == attendance.Permit {
		return done(fmt.Sprintf("/notes/%d/slip", f.ID), "fact_saved"), err
	}
	return done(dayOf(user, day), "fact_saved"), err
}

// moveEnd sets the last day or the time until which a note applies.
func moveEnd(r *request, in *form, _ *ui.PersonDay) (next, error) {
	id, errID := in.number("id", 63)
	seq, errSeq := in.number("seq", 63)
	var last attendance.Day
	var errLast error
	if in.values.Has("last") {
		last, errLast = readDay(in.values, "last")
	}
	if err := cmp.Or(errID, errSeq, errLast); err != nil || id == 0 {
		return nil, cmp.Or(err, error(invalid.New("id", invalid.NotID)))
	}
	key := in.keyFor(fmt.Sprint(id))
	return done(dayPath, "fact_saved"), facts.ChangeNote(r.Context(), r.Caller, key, id, seq, func(n *attendance.Note) error {
		n.Last = cmp.Or(last, n.Last)
		return in.hours(n)
	})
}

// leaveForms hands what a browser has sent to the one form of a person's day that it names in the field form.
type leaveForms struct{ sent ui.Inputs }

// newLeaveForms takes the values and errors of those forms out of the inputs of the page.
func newLeaveForms(page *ui.Inputs) leaveForms {
	forms := leaveForms{*page}
	if page.Values.Has("form") {
		page.Values, page.Form.Wrong = nil, nil
	}
	return forms
}

func (all leaveForms) form(id string, defaults url.Values) ui.LeaveForm {
	if all.sent.Values.Get("form") == id {
		return ui.LeaveForm{Inputs: all.sent, ID: id, Open: true}
	}
	return ui.LeaveForm{Inputs: ui.Inputs{Form: ui.Form{Key: all.sent.Form.Key}, Values: defaults}, ID: id}
}

// add adds the forms that the caller may send to a person's day, which has its notes.
func (all leaveForms) add(tx *access.Scope, p personDay, d *ui.PersonDay) error {
	if d.MayExcuse && len(p.facts.Sessions(p.day)) > 0 && (d.MayCheckIn || p.day <= tx.Today()) {
		d.SendHome = new(all.form(attendance.SentHome.String(), nil))
		d.Permit = new(all.form(attendance.Permit.String(), nil))
	}
	for i, note := range d.Notes {
		f, err := tx.Fact(attendance.NoteFact, note.ID)
		if err != nil {
			return err
		}
		n, _ := f.Content.(attendance.Note)
		d.Notes[i].MayPrint = n.Reason.IsDeparture() && n.State == attendance.Approved
		d.Notes[i].MayOpenBatch = n.Batch != 0
		if values := movableEnd(tx, n); len(values) > 0 {
			form := all.form(fmt.Sprint("end-", note.ID), values)
			d.Notes[i].End = &ui.NoteEnd{LeaveForm: form, Action: d.Back + "/notes/end"}
		}
	}
	return nil
}

// movableEnd returns the fields last and until of an approved note, each if the caller may change it.
func movableEnd(tx *access.Scope, n attendance.Note) url.Values {
	values := make(url.Values)
	if !attendance.SetsLetters(n) {
		return values
	}
	mayEnd := func(last attendance.Day) bool {
		changed := n
		changed.Last = last
		return last >= n.First && facts.MayChange(tx, n, changed)
	}
	if n.Reason != attendance.Permit && (mayEnd(n.Last+1) || mayEnd(n.Last-1)) {
		values.Set("last", n.Last.String())
	}
	if n.HasHours() && n.Reason != attendance.SentHome && facts.MayChange(tx, n, n) {
		values.Set("until", onClock(n.Until))
	}
	return values
}

func readPermit(r *request, d *ui.PermitSlip) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	return r.readState(func(tx *access.Scope) error {
		f, err := facts.Find(tx, facts.Ref{Kind: attendance.NoteFact, ID: id})
		if err != nil {
			return err
		}
		n, _ := f.Content.(attendance.Note)
		person, err := register.ReadPerson(tx, n.UserID, n.First.Only())
		if err != nil {
			return err
		}
		d.Note, d.Valid = plainNote(f), n.Reason.IsDeparture() && n.State == attendance.Approved
		d.Name, d.Day, d.Back = person.User.Name, n.First.Time(), dayOf(n.UserID, n.First)
		d.Class, err = classOn(tx, person.Facts, n.First)
		return err
	})
}

package pages

import (
	"cmp"
	"fmt"
	"net/url"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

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

// note returns the days, hours and text of a form about leave, and further fields.
func (f *form) note(more ...string) facts.Form {
	return f.fact(append(more, "first", "last", "from", "until", "continuous", "text")...)
}

// continuousValue returns the value of the field continuous for a note. It is "false" only if the note has hours on
// each of several days, so that a note of one day grows into one span.
func continuousValue(n attendance.Note) string {
	return strconv.FormatBool(n.Continuous || n.First == n.Last || !n.HasHours())
}

// enterDeparture stores the approved note of a person who leaves school. fields have its day, and may have more.
func enterDeparture(
	r *request, key string, user uint64, reason attendance.NoteReason, fields facts.Form,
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
func sendHomeButton(r *request, in *form, _ *noData) (next, error) {
	back, errBack := in.back()
	user, err := r.PathID()
	if err := cmp.Or(errBack, err); err != nil {
		return nil, err
	}
	_, err = enterDeparture(r, in.key, user, attendance.SentHome, in.fact("first"))
	return afterButton(back, "fact_saved"), err
}

// depart enters the note of one of the two forms for a departure. A permit leads to its slip.
func depart(r *request, in *form, _ *ui.PersonPage) (next, error) {
	user, day, err := pathDay(r)
	if err != nil {
		return nil, err
	}
	reason, _ := attendance.ParseNoteReason(in.text("form"))
	if !reason.IsDeparture() {
		return nil, invalid.New("form", invalid.Unknown)
	}
	fields := in.fact("from", "until", "text")
	fields["first"] = day.String()
	if code := in.text("code"); code != "" { // Otherwise the note gets its reason's default code.
		fields["code"] = code
	}

	f, err := enterDeparture(r, in.keyFor(reason.String()), user, reason, fields)
	if err != nil {
		return nil, err
	}
	if reason == attendance.Permit {
		return done(fmt.Sprintf("/notes/%d/slip", f.ID), "fact_saved"), nil
	}
	return done(dayOf(user, day), "fact_saved"), nil
}

// moveEnd sets the last day or the time until which a note applies.
func moveEnd(r *request, in *form, _ *ui.PersonPage) (next, error) {
	id, errID := in.number("id", 63)
	seq, errSeq := in.number("seq", 63)
	if err := cmp.Or(errID, errSeq); err != nil {
		return nil, err
	}
	if id == 0 {
		return nil, invalid.New("id", invalid.NotID)
	}
	end := in.fact("last", "from", "until", "continuous")
	return done(dayPath, "fact_saved"), facts.ChangeNote(r.Context(), r.Caller, in.keyFor(fmt.Sprint(id)), id, seq, end)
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

// movableEnd returns the fields last, until and continuous of an approved note, each if the caller may change it.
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
		if values.Has("last") {
			values.Set("continuous", continuousValue(n))
		}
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
		d.Name = person.User.Name
		d.Day, d.Back = n.First.Time(), dayOf(n.UserID, n.First)
		d.Class, err = classOn(tx, person.Facts, n.First)
		return err
	})
}

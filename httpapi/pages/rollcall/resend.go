package rollcall

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/resend"
)

// Restoring a backup loses everything that was saved after the backup. For example, a backup from 02:00 that is
// restored at 10:00 lacks the morning's roll calls. So teachers' phones keep their saved forms, and resend them after a
// restore.
//
// A restore starts a new history, in which the ids in such a form may be missing or belong to other objects. The form
// therefore carries its origin (the history, user and time of its page), and is adapted before it is saved. Each saved
// form gets a receipt, the number of the event that stored it, by which a resent form is recognised as already stored.

// keptForm is a form that a phone has stored, and resends after a restore; see ui/src/lib/resend.ts.
type keptForm struct {
	*page.Form
	origin  resend.Origin
	receipt uint64   // from the last time that the form was saved; 0 for none
	skipped []string // ids of the pupils whose rows were removed, because the restore has lost them
}

// formKind describes the forms of one route.
type formKind struct {
	act string // what the action passes to page.Form.KeyFor; "" if it uses the key itself

	// adapt rewrites a form from another history to fit the current state. It returns resend.ErrLost if that is
	// impossible.
	adapt func(r *page.Request, tx *access.Scope, f *keptForm) error
}

// Resendable wraps save, so that it also accepts forms from before a restore, and responds with a receipt. A form
// without an origin comes from a browser without JavaScript, and goes straight to save.
func Resendable[T any](kind formKind, save page.Action[T]) page.Action[T] {
	return func(r *page.Request, in *page.Form, d *T) (page.Next, error) {
		if !in.Values.Has("origin_epoch") {
			return save(r, in, d)
		}
		f, err := readKeptForm(in)
		if err != nil {
			return nil, err
		}
		if f.origin.User != r.User.ID { // Another user has signed in while an open tab retried.
			return nil, access.ErrNoSignIn
		}

		isStored, err := kind.prepare(r, f)
		if errors.Is(err, access.ErrNoSignIn) {
			return nil, err
		}
		if err != nil {
			return page.ErrorPage(err), nil
		}
		then := page.Done(paths.First, "saved_before")
		if !isStored {
			if then, err = save(r, in, d); err != nil {
				return nil, err
			}
		}
		return then, kind.confirm(r, f)
	}
}

func readKeptForm(in *page.Form) (*keptForm, error) {
	user, errUser := in.Number("origin_user", 63)
	readAt, errTime := in.Number("origin_time", schoolday.DeviceTimeBits)
	receipt, err := in.Number("receipt", 63)
	if err := cmp.Or(errUser, errTime, err); err != nil {
		return nil, err
	}

	origin := resend.Origin{User: user, Epoch: in.Get("origin_epoch"), ReadAt: attendance.Millis(readAt)}
	return &keptForm{Form: in, origin: origin, receipt: receipt}, nil
}

// prepare adapts a form from another history, unless the state contains it already.
func (k formKind) prepare(r *page.Request, f *keptForm) (isStored bool, _ error) {
	_, err := r.Read(access.Strong, func(tx *access.Scope) error {
		if school := f.Get("origin_school"); school != "" && school != resend.SchoolOf(tx) {
			return access.ErrNoSignIn // The form waits for a session in its own school.
		}
		// A form from the current history that was never saved needs no adaptation.
		if f.receipt == 0 && f.origin.IsCurrent(tx) {
			return nil
		}
		if err := f.skipLostPupils(tx); err != nil {
			return err
		}

		seq, err := k.findDecision(r, tx, f)
		if err != nil {
			return err
		}
		if seq != 0 {
			tx.MarkChecked() // Callers may see their own earlier decision.
			isStored = true
			return nil
		}

		if err := f.origin.CheckUsers(tx, r.User.ID); err != nil {
			return err
		}
		return k.adapt(r, tx, f)
	})
	return isStored, err
}

// confirm sets the receipt of the response, if the form is stored.
func (k formKind) confirm(r *page.Request, f *keptForm) error {
	_, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		seq, err := k.findDecision(r, tx, f)
		if err != nil || seq == 0 {
			return err
		}
		r.Receipt = []string{"receipt", fmt.Sprint(seq), "lost_rows", strings.Join(f.skipped, ",")}
		r.Header().Set("X-Hadir-Receipt", fmt.Sprint(seq)) // A button gets no redirect.
		return nil
	})
	return err
}

// findDecision returns the number of the event that stored the form, or 0 if the state does not contain the form.
func (k formKind) findDecision(r *page.Request, tx *access.Scope, f *keptForm) (uint64, error) {
	key := f.Key
	if k.act != "" {
		key = f.KeyFor(k.act)
	}
	return resend.FindDecision(tx, r.Principal(), key, f.receipt)
}

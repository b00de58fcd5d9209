package pages

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/attendance"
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
	*form
	origin  resend.Origin
	receipt uint64   // from the last time that the form was saved; 0 for none
	skipped []string // ids of the pupils whose rows were removed, because the restore has lost them
}

// formKind describes the forms of one route.
type formKind struct {
	act string // what the action passes to form.keyFor; "" if it uses the key itself

	// adapt rewrites a form from another history to fit the current state. It returns resend.ErrLost if that is
	// impossible.
	adapt func(r *request, tx *access.Scope, f *keptForm) error
}

// resendable wraps save, so that it also accepts forms from before a restore, and responds with a receipt. A form
// without an origin comes from a browser without JavaScript, and goes straight to save.
func resendable[T any](kind formKind, save action[T]) action[T] {
	return func(r *request, in *form, d *T) (next, error) {
		if !in.values.Has("origin_epoch") {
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
			return errorPage(err), nil
		}
		then := done(firstPath, "saved_before")
		if !isStored {
			if then, err = save(r, in, d); err != nil {
				return nil, err
			}
		}
		return then, kind.confirm(r, f)
	}
}

func readKeptForm(in *form) (*keptForm, error) {
	user, errUser := in.number("origin_user", 63)
	readAt, errTime := in.number("origin_time", deviceTimeBits)
	receipt, err := in.number("receipt", 63)
	if err := cmp.Or(errUser, errTime, err); err != nil {
		return nil, err
	}

	origin := resend.Origin{User: user, Epoch: in.text("origin_epoch"), ReadAt: attendance.Millis(readAt)}
	return &keptForm{form: in, origin: origin, receipt: receipt}, nil
}

// prepare adapts a form from another history, unless the state contains it already.
func (k formKind) prepare(r *request, f *keptForm) (isStored bool, _ error) {
	_, err := r.Read(access.Strong, func(tx *access.Scope) error {
		if school := f.text("origin_school"); school != "" && school != resend.SchoolOf(tx.ReadTx) {
			return access.ErrNoSignIn // The form waits for a session in its own school.
		}
		// A form from the current history that was never saved needs no adaptation.
		if f.receipt == 0 && f.origin.IsCurrent(tx.ReadTx) {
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

		if err := f.origin.CheckUsers(tx.ReadTx, r.User.ID); err != nil {
			return err
		}
		return k.adapt(r, tx, f)
	})
	return isStored, err
}

// confirm sets the receipt of the response, if the form is stored.
func (k formKind) confirm(r *request, f *keptForm) error {
	_, err := r.Read(r.latest(), func(tx *access.Scope) error {
		seq, err := k.findDecision(r, tx, f)
		if err != nil || seq == 0 {
			return err
		}
		r.receipt = []string{"receipt", fmt.Sprint(seq), "lost_rows", strings.Join(f.skipped, ",")}
		r.Header().Set("X-Hadir-Receipt", fmt.Sprint(seq)) // A button gets no redirect.
		return nil
	})
	return err
}

// findDecision returns the number of the event that stored the form, or 0 if the state does not contain the form.
func (k formKind) findDecision(r *request, tx *access.Scope, f *keptForm) (uint64, error) {
	key := f.key
	if k.act != "" {
		key = f.keyFor(k.act)
	}
	return resend.FindDecision(tx.ReadTx, r.Principal(), key, f.receipt)
}

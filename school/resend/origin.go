package resend

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// After a backup is restored, teachers' phones resend their saved forms. The restored cluster reuses the ids that were
// lost, so an id in such a form may now mean another user or group. This file checks whether it still means the same.

// ErrLost means that the restored state lacks the group, the teacher or the version of a lesson that a form is about.
var ErrLost = problem.New(problem.CodeNotNow, "The form is about something that was lost or changed since a restore.")

// Epoch returns the value by which browsers detect a restore. It is a hash of the id of the event history, because that
// id contains the cluster's id, and guests receive the value too.
func Epoch(history string) string { return digest(history) }

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// Origin describes the page on which a form was filled in.
type Origin struct {
	User   uint64            // the id of the user who was signed in
	Epoch  string            // the result of the function Epoch when the page was read
	ReadAt attendance.Millis // when the page was read, by the cluster's clock
}

// IsCurrent reports whether the page and the state have the same history, so that their ids agree.
func (o Origin) IsCurrent(tx structure.Reader) bool { return o.Epoch == Epoch(tx.Meta().History()) }

// HasUser reports whether an id still names the user whom it named on the page.
//
// Ani gets the id 40 at 07:00, after the backup, and a form shows her at 07:20. After the restore, Budi gets the id 40
// at 09:00. He is newer than the form, so its row 40 is not about him.
func (o Origin) HasUser(state structure.Reader, id uint64) (bool, error) {
	tx := unchecked.Tx(state)
	u, err := tx.User(id)
	if err != nil {
		return false, ignoreNotFound(err)
	}
	return o.follows(tx, u.CreatedAt), nil
}

// HasRequest reports whether an event is still the request for leave that the page has shown for a pupil.
func (o Origin) HasRequest(state structure.Reader, seq, pupil uint64) (bool, error) {
	tx := unchecked.Tx(state)
	e, err := tx.Event(seq)
	if err != nil {
		return false, ignoreNotFound(err)
	}
	f, isFact := e.Detail.(attendance.Fact)
	return isFact && f.Subject() == pupil && o.follows(tx, e.At), nil
}

// CheckUsers returns ErrLost unless each id still names the same user. It ignores the id 0.
func (o Origin) CheckUsers(tx structure.Reader, ids ...uint64) error {
	for _, id := range ids {
		isSame, err := o.HasUser(tx, id)
		if err != nil {
			return err
		}
		if id != 0 && !isSame {
			return ErrLost
		}
	}
	return nil
}

// CheckGroup returns ErrLost unless an id still names the same group.
func (o Origin) CheckGroup(tx structure.Reader, id uint64) error {
	g, err := tx.AnyGroup(id)
	if errors.Is(err, store.ErrNotFound) || (err == nil && !o.follows(unchecked.Tx(tx), g.CreatedAt)) {
		return ErrLost
	}
	return err
}

// follows reports whether the page was read at or after t, a time of the cluster's clock. It also returns true if t is
// in the future. Such a time comes from a wrong clock that has been set back since, and so counts as old.
func (o Origin) follows(tx *store.ReadTx, t attendance.Millis) bool {
	return t <= o.ReadAt || t > tx.Meta().Clock
}

func ignoreNotFound(err error) error {
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}

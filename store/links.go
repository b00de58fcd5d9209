package store

import (
	"errors"

	"github.com/hadir-school/hadir/attendance"
)

// Link returns a pupil's link and the id of its fact, or ErrNotFound. A link is the secret URL at which guardians view
// the pupil's attendance.
func (r *ReadTx) Link(pupil uint64) (link attendance.Link, id uint64, err error) {
	all, err := r.FactsAbout(linkBit|pupil, attendance.Always())
	if err != nil {
		return attendance.Link{}, 0, err
	}
	if len(all) == 0 {
		return link, 0, ErrNotFound
	}
	link, _ = all[0].Content.(attendance.Link)
	return link, all[0].ID, nil
}

// deleteLink deletes the link of a pupil, if there is one.
func (t *Tx) deleteLink(pupil uint64) error {
	link, id, err := t.Link(pupil)
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	return t.DeleteFact(attendance.Fact{ID: id, Content: link})
}

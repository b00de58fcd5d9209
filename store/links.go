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

// HasLinks reports whether any pupil has a link.
func (r *ReadTx) HasLinks() bool {
	for range r.FactRows(attendance.LinkFact, 0) {
		return true
	}
	return false
}

// SlipExpiry returns the first day on which the printed slip of a link admits no new device, as far as is known today.
//
// Every slip gets [attendance.SlipDays] from the end of the upgrade that has brought this rule. It also gets them from
// a restore, which signs all devices out.
func (r *ReadTx) SlipExpiry(link attendance.Link, today attendance.Day) (attendance.Day, error) {
	upgraded, err := r.olderSlipsSince(today)
	if err != nil {
		return 0, err
	}
	restores, err := r.restoresSince(r.params.Zone.Start(today - attendance.SlipDays))
	if err != nil {
		return 0, err
	}

	expiry := max(link.Expires, upgraded+attendance.SlipDays)
	for _, interval := range restores {
		restored, _ := r.params.Zone.Day(min(interval.Until, r.params.Zone.Start(today)))
		expiry = max(expiry, restored+attendance.SlipDays)
	}
	return expiry, nil
}

// olderSlipsSince returns the day from which the slips without a date count their time, or 0 if there are none or that
// time is long over. It is the day of the first event after the upgrade, because the upgrade itself may carry the time
// at which the server was switched off.
func (r *ReadTx) olderSlipsSince(today attendance.Day) (attendance.Day, error) {
	last := r.ItemVersion(attendance.OlderSlipsItem)
	switch {
	case r.meta.Level < attendance.SlipLevel || last == r.meta.Seq:
		return today, nil
	case last == 0 || last+1 < r.meta.FirstSeq:
		return 0, nil
	}

	first, err := r.Event(last + 1)
	if err != nil {
		return 0, err
	}
	day, _ := r.params.Zone.Day(first.At)
	return day, nil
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

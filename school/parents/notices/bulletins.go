package notices

import (
	"cmp"
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/store"
)

// Each message to a guardian's phone is stored as a notice. A bulletin is a message that does not report an attendance
// code: a confirmation of a leave request, a message that a pupil was sent home ill, an arrival or a departure (a
// "passage"), or a one-time sign-in link (a "key"). This file collects the bulletins that are due, and fits them in
// between the messages about absences.

// dueBulletins returns the bulletins that a pupil's day requires. A bulletin exists only in the leader's memory until
// the sender reserves it for an attempt, by storing it in the state "sending". So a bulletin that is dropped leaves no
// event, and a new leader computes the same bulletins again.
func (v *view) dueBulletins(p plan) ([]store.Notice, error) {
	if !p.isPupil() {
		return nil, nil
	}

	passages, err := v.passages(p)
	if err != nil {
		return nil, err
	}
	illnesses, err := v.illnesses(p)
	if err != nil {
		return nil, err
	}

	all := slices.Concat(passages, illnesses)
	if p.day != v.today { // A pupil may have a plan for several days.
		return all, nil
	}
	confirmations, err := v.confirmations(p)
	return append(all, confirmations...), err
}

// bulletinsTo returns the stored bulletins to a phone.
func (p plan) bulletinsTo(phone attendance.PhoneNumber) []store.Notice {
	return slices.DeleteFunc(slices.Clone(p.bulletins), func(n store.Notice) bool { return n.Phone != phone })
}

// newBulletin returns a bulletin that has not been stored yet.
func (p plan) newBulletin(key attendance.NoticeKey) store.Notice {
	key.UserID, key.Day = p.user.ID, p.day
	return store.Notice{Notice: attendance.Notice{NoticeKey: key, GroupID: p.class(), State: attendance.NoticeWaiting}}
}

// withBulletins returns ready plus the bulletins that may be sent now. One-time keys, and after them arrivals and
// departures, have the lowest priority: one is returned only if nothing else is ready, and no urgent message is
// expected soon.
func (s *Sender) withBulletins(ctx context.Context, ready []store.Notice) ([]store.Notice, error) {
	t := s.leading
	now := attendance.MillisOf(s.cfg.Clock.Now())

	// Collect the bulletins that are due and need not wait for a retry or for the morning, the oldest first.
	var due []store.Notice
	for _, all := range t.bulletins {
		for _, n := range all {
			if t.isDue(n, now) && t.isRested(n, now.Time()) {
				due = append(due, n)
			}
		}
	}
	due, err := s.withoutNight(ctx, due)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(due, func(a, b store.Notice) int {
		return cmp.Or(cmp.Compare(a.Due, b.Due), cmp.Compare(a.UserID, b.UserID), cmp.Compare(a.Number, b.Number),
			cmp.Compare(a.Phone, b.Phone))
	})

	// Confirmations and illnesses are ready at once.
	ready = append(ready, slices.DeleteFunc(slices.Clone(due), isPassage)...)
	if len(ready) > 0 || t.expectsUrgent(now) {
		return ready, nil
	}

	// The sender is idle, so it may send one key, or else the oldest passage.
	var key store.Notice
	if _, err := s.cfg.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		key, err = s.nextKey(s.view(tx))
		return err
	}); err != nil {
		return nil, err
	}
	if key.IsBulletin() { // The zero notice, for no key, is not a bulletin.
		return []store.Notice{key}, nil
	}
	return due[:min(len(due), 1)], nil
}

// isDue reports whether a bulletin may be sent at the time now. A passage or an illness from before a restore is never
// due: after a restore at 07:10, the old server may already have reported the arrival at 07:00.
func (w *watcher) isDue(n store.Notice, now attendance.Millis) bool {
	if isPassage(n) || isAboutIllness(n) {
		return n.Due+passageWait <= now && now < n.Expires && n.Due > w.restored
	}
	return n.Due <= now
}

// expectsUrgent reports whether an attempt that begins now could delay a message about an absence, or a retraction,
// which corrects an earlier message. The cut-off is the time at which missing pupils become absent. For a cut-off at
// 08:00, that is so from 07:59:40, because an attempt may take until the gateway's timeout, to about 08:00:30, when the
// first absence is ready to be sent.
func (w *watcher) expectsUrgent(now attendance.Millis) bool {
	isNear := func(n store.Notice) bool {
		isUrgent := n.Retracts || n.About == attendance.Absent
		return isUrgent && n.State == attendance.NoticeWaiting && now.Time().Sub(n.Due.Time()) < grace+tick
	}
	return w.next.Time().Sub(now.Time()) < gateway.Timeout || slices.ContainsFunc(w.open, isNear)
}

// haveFailed reports whether one of the bulletins has a delivery error, and none of them was sent.
func haveFailed(all []store.Notice) bool {
	return slices.ContainsFunc(all, func(n store.Notice) bool { return n.Fault != "" }) &&
		!slices.ContainsFunc(all, func(n store.Notice) bool { return n.State == attendance.NoticeSent })
}

// isBulletinRight reevaluates a reserved bulletin, and reports whether its message would still be correct.
func (v *view) isBulletinRight(p plan, reserved store.Notice) (bool, error) {
	i := slices.IndexFunc(p.bulletins, func(n store.Notice) bool { return n.Seq == reserved.Seq })
	if i < 0 {
		return false, nil
	}
	// Compute the due bulletins as if this one had not been reserved, and see whether it is among them.
	p.bulletins[i].State = attendance.NoticeWaiting

	computeDue := v.confirmations
	if isPassage(reserved) {
		computeDue = v.passages
	} else if isAboutIllness(reserved) {
		computeDue = v.illnesses
	}
	due, err := computeDue(p)
	if err != nil {
		return false, err
	}
	isSame := func(n store.Notice) bool { return n.ID == reserved.ID && n.Due == reserved.Due }
	return p.isPupil() && slices.ContainsFunc(due, isSame), nil
}

package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/store"
)

// This file has the administrator. She knows the true time of everything, and can do only what /admin/clock allows.

const minute attendance.Millis = 60_000

// typeTime sets the nodes to a time that is ahead of the true one, and confirms it if the page asks again.
func (w *world) typeTime(ahead time.Duration) error {
	c, p, err := w.signIn(head, access.Admins)
	if err != nil {
		return err
	}
	given := admin.Given{Time: attendance.MillisOf(w.now().Add(ahead)), IsTyped: true, IsConfirmed: true}
	unrecorded, err := admin.SetTime(w.ctx, c, p.node, w.history.newKey(), given)
	w.log.Info("TYPED", "shown", local(given.Time), "unrecorded", unrecorded, "error", err)
	return err
}

// dated is a check-in or a part of a roll call, with the time that the state has for it.
type dated struct {
	seq    uint64
	stored attendance.Millis
	ahead  attendance.Millis // of the true time
	waits  bool              // in review
}

func (d dated) String() string {
	return fmt.Sprintf("event %d of %s is dated %s", d.seq, local(d.stored-d.ahead), local(d.stored))
}

// offer is a proposed time correction as the administrator understands it.
type offer struct {
	admin.TimeCorrectionOffer
	earliest dated   // has the earliest time on the page; without such an event, it is the first that counts
	moved    []dated // by the true answer, and counts
}

// readOffer compares a proposed correction with the truth. What it moves depends on the answer: a device with its own
// clock stays if that confirms the answer.
func (w *world) readOffer(tx *store.ReadTx, shown admin.TimeCorrectionOffer) (offer, error) {
	o := offer{TimeCorrectionOffer: shown}
	listed, err := w.covered(tx, o.TimeCorrection)
	if err != nil {
		return o, err
	}
	i := slices.IndexFunc(listed, func(d dated) bool { // The truth has a roll call's time only to the second.
		return d.stored == o.Earliest || !d.waits && (d.stored-o.Earliest).Abs() < 1000
	})
	if i < 0 {
		i = slices.IndexFunc(listed, func(d dated) bool { return !d.waits })
	}
	if i >= 0 {
		o.earliest = listed[i]
	}

	answered := o.TimeCorrection
	answered.By = -attendance.Millis(o.earliest.ahead.Duration().Round(time.Minute).Milliseconds()) // as the page does
	moved, err := w.covered(tx, answered)
	if err != nil {
		return o, err
	}
	o.moved = slices.DeleteFunc(moved, func(d dated) bool { return d.waits })
	return o, nil
}

// checkUniform returns an error unless the answer for the earliest time is right for all others.
func (o offer) checkUniform() error {
	for _, d := range o.moved {
		if !isNear(d.ahead, o.earliest.ahead) {
			return fmt.Errorf("%w: offer %+v: %s, and %s", errMixedOffer, o.TimeCorrection, o.earliest, d)
		}
	}
	return nil
}

// trueEarliest returns the minute in which the earliest time of the proposed correction really was, or 0 if its times
// are right.
func (o offer) trueEarliest() attendance.Millis {
	isWrong := func(d dated) bool { return !isRight(d.ahead) }
	if !isWrong(o.earliest) && !slices.ContainsFunc(o.moved, isWrong) {
		return 0
	}
	t := o.Earliest - o.earliest.ahead
	return t - t%minute
}

// readOffers waits until no time correction is running, and returns the proposed corrections.
func (w *world) readOffers() (all []offer, err error) {
	var running bool
	read := func(tx *store.ReadTx) error {
		var offers []admin.TimeCorrectionOffer
		if offers, running, err = admin.TimeCorrectionOffers(tx); err != nil {
			return err
		}
		all = nil
		for _, shown := range offers {
			o, err := w.readOffer(tx, shown)
			if err != nil {
				return err
			}
			all = append(all, o)
		}
		return nil
	}
	waited := w.await("no shift runs", func() bool {
		err = w.inspect(read)
		return err != nil || !running
	})
	return all, errors.Join(waited, err)
}

// covered returns the check-ins and the parts of roll calls that a time correction would move, the earliest first.
func (w *world) covered(tx *store.ReadTx, s attendance.TimeCorrection) (all []dated, _ error) {
	checkIns, err := w.checkIns(tx)
	if err != nil {
		return nil, err
	}
	for e, err := range tx.Shifted(s) {
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(checkIns, func(c checkIn) bool { return c.seq == e.Seq }); i >= 0 {
			all = append(all, checkIns[i].dated)
		} else if r := w.truth.rollOf(e.Seq); r != nil {
			all = append(all, dated{seq: e.Seq, stored: r.at + r.ahead, ahead: r.ahead})
		}
	}
	slices.SortStableFunc(all, func(a, b dated) int { return cmp.Compare(a.stored, b.stored) })
	return all, nil
}

// answerIfTimeIsRight answers the proposed corrections, unless the page shows that the time is still wrong.
func (w *world) answerIfTimeIsRight() error {
	if !w.timeIsRight() {
		return nil
	}
	w.truth.site.answered = w.millis()
	return w.answerOffers()
}

// answerOffers answers all proposed corrections, in any order.
func (w *world) answerOffers() error {
	for range 4 * attendance.MaxTimeCorrections {
		offers, err := w.readOffers()
		if err != nil || len(offers) == 0 {
			return err
		}
		o := oneOf(w.rand, offers)
		if err := o.checkUniform(); err != nil {
			return err
		}
		if err := w.answer(o, o.trueEarliest()); err != nil {
			return err
		}
	}
	return fmt.Errorf("%w: each answer brings another offer", errNoProgress)
}

// answer declines a proposed correction if earliest is 0. Otherwise it accepts the correction, and waits until it has
// ended.
func (w *world) answer(o offer, earliest attendance.Millis) error {
	if err := w.checkUnmoved(); err != nil {
		return err
	}
	c, _, err := w.signIn(head, access.Admins)
	if err != nil {
		return err
	}
	w.log.Info(
		"ANSWER", "offer", fmt.Sprintf("%+v", o.TimeCorrection), "earliest", o.earliest, "accepted", earliest != 0,
	)
	if _, err := admin.AnswerTimeCorrection(w.ctx, c, w.history.newKey(), o.ID(), earliest); err != nil {
		return fmt.Errorf("%w: the true answer to %+v is refused: %w", errWrongResponse, o.TimeCorrection, err)
	}
	if earliest == 0 {
		w.coverage.reach(offerDeclined)
		return nil
	}

	w.coverage.reach(offerAccepted)
	if _, err := w.readOffers(); err != nil {
		return err
	}
	_, err = w.noteMoves()
	return err
}

// moveUnnoticed uses "Move other check-ins" for the wrong times that no node could notice, a minute at a time.
func (w *world) moveUnnoticed() error {
	var all []checkIn
	read := func(tx *store.ReadTx) (err error) {
		all, err = w.checkIns(tx)
		return err
	}
	for tried := map[*request]bool{}; ; {
		if err := w.inspect(read); err != nil {
			return err
		}
		i := slices.IndexFunc(all, func(c checkIn) bool {
			timeFrom := cmp.Or(w.truth.synced[c.command.Key], c.sent)
			return c.isWrong() && !tried[c.request] && w.truth.site.isUnnoticed(timeFrom)
		})
		if i < 0 {
			break
		}
		tried[all[i].request] = true
		isSeparate, err := w.moveMinute(all[i].stored)
		if err != nil {
			return fmt.Errorf("%w: %s, and cannot be moved: %w", errWrongTime, all[i].dated, err)
		}
		all[i].beyondRepair = !isSeparate
	}

	for _, d := range w.truth.days {
		if r := d.roll; r != nil && !isNear(r.ahead, 0) && w.truth.site.isUnnoticed(r.at) {
			if err := w.moveRoll(r); err != nil {
				return err
			}
		}
	}
	return nil
}

// moveRoll moves the time of a roll call, unless a time correction has nothing of it left to move.
func (w *world) moveRoll(r *roll) error {
	var left []dated
	if err := w.inspect(func(tx *store.ReadTx) (err error) {
		span := attendance.Span{From: r.at + r.ahead - minute, Until: r.at + r.ahead + minute}
		left, err = w.covered(tx, attendance.TimeCorrection{First: r.first, Last: r.last, Span: span})
		return err
	}); err != nil || len(left) == 0 {
		return err
	}
	isSeparate, err := w.moveMinute(left[0].stored)
	if err != nil {
		return fmt.Errorf("%w: %s, and cannot be moved: %w", errWrongTime, left[0], err)
	}
	r.beyondRepair = !isSeparate
	return nil
}

// moveMinute moves what is dated in the minute of t. It reports false, and moves nothing, if that minute was passed
// twice and has right times, too.
func (w *world) moveMinute(t attendance.Millis) (isSeparate bool, _ error) {
	c, _, err := w.signIn(head, access.Admins)
	if err != nil {
		return false, err
	}
	span := attendance.Span{From: t - t%minute, Until: t - t%minute + minute}
	if err := admin.SuggestTimeCorrection(w.ctx, c, w.history.newKey(), span); err != nil {
		return false, err
	}
	offers, err := w.readOffers()
	if err != nil {
		return false, err
	}
	if len(offers) != 1 {
		return false, fmt.Errorf("%w: one suggestion has made %d offers", errWrongResponse, len(offers))
	}
	if offers[0].checkUniform() != nil {
		return false, w.answer(offers[0], 0)
	}
	w.coverage.reach(movedByHand)
	return true, w.answer(offers[0], offers[0].trueEarliest())
}

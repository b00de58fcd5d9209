package local

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/store"
)

// This file serves the command hadir host clock, which reaches a running node through its data directory. If a node's
// clock was wrong for a while, the check-ins of that period have wrong times. The cluster then proposes a time
// correction, called an offer, which a person accepts or declines. For example, an offer may suggest that the check-ins
// that begin at 13:45 really began at 06:45.

// MinuteLayout is the format of the times in a Clock and an Offer. They are in the school's time zone.
const MinuteLayout = "2006-01-02T15:04"

// Clock describes a node's time and its pending time corrections.
type Clock struct {
	Zone      string  `json:"zone"`
	Now       string  `json:"now"`        // the time that the cluster uses
	Machine   string  `json:"machine"`    // what the machine's clock shows
	IsUnknown bool    `json:"is_unknown"` // the node has a reason to doubt its time
	Offers    []Offer `json:"offers"`
}

// Offer is a proposed time correction that awaits a decision.
type Offer struct {
	ID       string `json:"id"`
	CheckIns int    `json:"check_ins"`
	Others   int    `json:"others"`   // roll calls, lessons and other changes
	Earliest string `json:"earliest"` // stored time of the first affected entry
	Really   string `json:"really"`   // suggested true time of that entry; "" if there is no suggestion
}

// ReadClock returns the clock of the node that runs on a data directory.
func ReadClock(ctx context.Context, dir string) (Clock, error) {
	return ask[Clock](ctx, dir, "clock", nil)
}

// ConfirmTime sets the cluster time to the machine's time, as if an administrator had entered it on the Clock page.
func ConfirmTime(ctx context.Context, dir string) error {
	_, err := ask[any](ctx, dir, "confirm-time", nil)
	return err
}

// AnswerOffer applies a proposed time correction, so that its earliest entry moves to the time really. If really is
// empty, it rejects the correction.
func AnswerOffer(ctx context.Context, dir, id, really string) error {
	_, err := ask[any](ctx, dir, "answer-offer", url.Values{"offer": {id}, "really": {really}})
	return err
}

func (h handler) readClock(ctx context.Context) (Clock, error) {
	var c Clock
	state := h.upkeep.Time.Status().Time
	_, err := h.node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		offers, _, err := admin.TimeCorrectionOffers(tx)
		if err != nil {
			return err
		}

		zone := tx.Params().Zone
		format := func(t attendance.Millis) string { return (t + zone.Offset(t)).Time().UTC().Format(MinuteLayout) }
		c = Clock{Zone: zone.Name, Now: format(state.Time), Machine: format(state.Machine)}
		c.IsUnknown = state.Doubt != ""
		for _, o := range offers {
			offer := Offer{
				ID: o.ID(), CheckIns: o.CheckIns, Others: len(o.Rolls) + len(o.Lessons) + o.Changes,
				Earliest: format(o.Earliest),
			}
			if o.By != 0 { // The cluster can estimate by how much the clock was wrong.
				offer.Really = format(o.Suggested())
			}
			c.Offers = append(c.Offers, offer)
		}
		return nil
	})
	return c, err
}

// confirmTime sets the cluster time to the machine's time, and records that in the activity log.
func (h handler) confirmTime(ctx context.Context) error {
	now := h.upkeep.Time.Status().Time.Machine
	if !admin.IsPossibleTime(now) {
		return fmt.Errorf("the machine's clock shows the year %d: set it first", now.Time().Year())
	}
	h.upkeep.Time.SetTime(ctx, now)
	if err := h.propose(ctx, "", admin.TimeNote(now)); err != nil {
		return fmt.Errorf("the time is set, but the activity log lacks that: %w", err)
	}
	return nil
}

// answerOffer implements AnswerOffer on the node. An attendance.TimeCorrection is a time correction.
func (h handler) answerOffer(ctx context.Context, id, really string) error {
	var correction attendance.TimeCorrection
	_, err := h.node.Read(ctx, access.Strong, func(tx *store.ReadTx) error {
		offers, _, err := admin.TimeCorrectionOffers(tx)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(offers, func(o admin.TimeCorrectionOffer) bool { return o.ID() == id })
		if i < 0 {
			return fmt.Errorf("there is no proposed time correction %s", id)
		}

		// first is the true time of the earliest entry. Zero declines the offer, so a typed year must be after 1970.
		var first attendance.Millis
		if really != "" {
			wall, err := time.Parse(MinuteLayout, really)
			if err != nil || wall.Year() <= 1970 {
				return fmt.Errorf("%q is not a time: give it as 2027-01-04T07:05", really)
			}
			first = tx.Params().Zone.Instant(attendance.MillisOf(wall))
		}
		if correction, err = offers[i].Answer(first, h.upkeep.Time.Status().Time.Time); err != nil {
			return errors.New("this time would move a check-in into the future, or before 2025")
		}
		return nil
	})
	if err != nil {
		return err
	}
	// The state machine treats a system command with an idempotency key as a person's decision.
	return h.propose(ctx, rand.Text(), attendance.PutTimeCorrection{TimeCorrection: correction})
}

package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// This file lets an administrator answer proposed time corrections; see attendance.TimeCorrection. For example, a
// server's clock was seven hours ahead, and the first check-in is dated 13:42. The administrator states when that
// check-in really happened, say at 06:42. All affected data then moves by the same amount.
//
// Identifiers call a time correction a shift, and a proposed one an offer. Its field By is the amount to move by.

// TimeCorrectionOffer is a proposed time correction that awaits a person's decision, with the data that it would move.
type TimeCorrectionOffer struct {
	attendance.TimeCorrection
	CheckIns         int
	Rolls, Lessons   []string          // the group of each roll call; the group and subject of each lesson
	Changes          int               // number of other entries, such as class lists and sick notes
	Earliest, Latest attendance.Millis // the range of the wrong times; the correction's span if there are none
	BeforeRestart    bool              // the servers have started again since

	// earliestOfServer is the earliest time that came from the server's clock, or agrees with it; 0 for none. It
	// replaces Earliest, about which the person is asked, because a device such as a fingerprint terminal dates
	// check-ins by its own clock, which may have been right.
	earliestOfServer attendance.Millis
}

// ID identifies the proposed correction. It stays the same when further check-ins are added.
func (o TimeCorrectionOffer) ID() string { return fmt.Sprint(o.First, "-", int64(o.From)) }

// TimeCorrectionOffers returns the proposed time corrections, and reports whether another time correction is running.
// Proposals without a suggested amount come last, newest first, because declining one drops the older ones.
func TimeCorrectionOffers(state structure.Reader) (offers []TimeCorrectionOffer, running bool, err error) {
	tx := unchecked.Tx(state)
	all, err := tx.TimeCorrections()
	if err != nil {
		return nil, false, err
	}

	var unknown []TimeCorrectionOffer
	for _, s := range all {
		if s.State == attendance.TimeCorrectionRunning {
			running = true
			continue
		}
		o, err := readOffer(tx, s)
		if err != nil {
			return nil, false, err
		}
		if o.By == 0 {
			unknown = append(unknown, o)
		} else {
			offers = append(offers, o)
		}
	}
	slices.Reverse(unknown)
	offers = append(offers, unknown...)
	return offers, running, nil
}

// readOffer returns a proposed correction with a summary of the data that it would move.
func readOffer(tx *store.ReadTx, s attendance.TimeCorrection) (TimeCorrectionOffer, error) {
	o := TimeCorrectionOffer{TimeCorrection: s, Earliest: s.Until}
	for e, err := range tx.Shifted(s) {
		if err != nil {
			return o, err
		}
		if err := o.add(tx, e); err != nil {
			return o, err
		}
	}
	if o.Latest == 0 {
		o.Earliest, o.Latest = s.From, s.Until
	}
	o.Earliest = cmp.Or(o.earliestOfServer, o.Earliest)
	slices.Sort(o.Rolls)
	o.Rolls = slices.Compact(o.Rolls)

	// A run is a stretch of time without a jump of the clock. Check whether the next run began with a restart.
	runs, err := tx.ClockRuns()
	if err != nil {
		return o, err
	}
	next := runs.After(s)
	o.BeforeRestart = next >= 0 && runs[next].IsStart
	return o, nil
}

// add counts an event that the proposed correction covers.
func (o *TimeCorrectionOffer) add(tx *store.ReadTx, e attendance.Event) error {
	tap, isTap := e.Detail.(attendance.Tap)
	at := cmp.Or(tap.At, e.At)
	// A check-in that was found too old may have a correct time of its own. Then only Claim, the time at which the
	// server received it, was misdated.
	if tap.Reason == attendance.TooOld && (at < o.From || at >= o.Until) {
		at = tap.Claim
	}
	// A check-in that awaits a review because a restart has lost its age has no reliable time, and widens no range.
	if hasLostTime := tap.WallClock && e.Type == attendance.TapReview; !hasLostTime {
		o.Earliest, o.Latest = min(o.Earliest, at), max(o.Latest, at)
		// The time came from the server's clock, or the device's own time is less than a minute behind it.
		if !tap.OwnTime || at > tap.Claim-minute {
			o.earliestOfServer = min(cmp.Or(o.earliestOfServer, at), at)
		}
	}
	if isTap {
		o.CheckIns++
		return nil
	}

	f, _ := e.Detail.(attendance.Fact)
	switch c := f.Content.(type) {
	case attendance.Observation: // Its roll call or lesson is listed.
	case attendance.RollCall:
		g, err := tx.AnyGroup(c.GroupID)
		if err != nil {
			return ignoreMissing(err)
		}
		o.Rolls = append(o.Rolls, g.Name)
	case attendance.Lesson:
		g, err := tx.AnyGroup(c.GroupID)
		if err != nil {
			return ignoreMissing(err)
		}
		o.Lessons = append(o.Lessons, g.Name+" "+c.Title)
	default:
		o.Changes++
	}
	return nil
}

func ignoreMissing(err error) error {
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}

// ErrAnswered means that another request has decided a proposed correction.
var ErrAnswered = problem.New(problem.CodeResolved, "Another request has decided this time correction.")

// FindOffer returns the proposed correction with an ID, or ErrAnswered.
func FindOffer(tx structure.Reader, id string) (TimeCorrectionOffer, error) {
	offers, _, err := TimeCorrectionOffers(tx)
	if err != nil {
		return TimeCorrectionOffer{}, err
	}
	i := slices.IndexFunc(offers, func(o TimeCorrectionOffer) bool { return o.ID() == id })
	if i < 0 {
		return TimeCorrectionOffer{}, ErrAnswered
	}
	return offers[i], nil
}

// AnswerTimeCorrection answers the proposed time correction with an id. first is the minute in which its earliest event
// really happened. It declines the proposal if first is 0, or if the event is already dated in that minute. Otherwise
// it accepts the proposal, and reports true.
func AnswerTimeCorrection(
	ctx context.Context, c *access.Caller, key, id string, first attendance.Millis,
) (moves bool, _ error) {
	var s attendance.TimeCorrection
	_, err := c.Read(ctx, access.Strong, func(tx *access.Scope) error {
		offer, err := FindOffer(tx, id)
		if err != nil {
			return err
		}
		s, err = offer.Answer(first, tx.Now())
		return err
	})
	if err != nil {
		return false, err
	}

	if _, err := c.Change(ctx, key, attendance.PutTimeCorrection{TimeCorrection: s}); err != nil {
		return false, err
	}
	return s.State == attendance.TimeCorrectionRunning, nil
}

const minute = attendance.MinuteMillis

// Suggested returns the minute into which the proposed correction would move its earliest time.
func (o TimeCorrectionOffer) Suggested() attendance.Millis {
	at := o.Earliest + o.By
	return at - at%minute
}

// Answer returns the time correction that results from a decision. first has the same meaning as in
// [AnswerTimeCorrection].
func (o TimeCorrectionOffer) Answer(first, now attendance.Millis) (attendance.TimeCorrection, error) {
	s := o.TimeCorrection
	if first == 0 || first == o.Earliest-o.Earliest%minute {
		s.State = attendance.TimeCorrectionDeclined
		return s, nil
	}
	s.By += first - o.Suggested()
	s.State = attendance.TimeCorrectionRunning
	// Refuse an implausibly early date, and a correction that would move data into the future.
	if first < earliest || o.Latest+s.By > now+minute {
		return s, problem.InvalidField("really", invalid.Malformed)
	}
	return s, nil
}

// searchedEvents is the number of recent events that SuggestTimeCorrection searches: two months of a school of 1,500
// pupils.
const searchedEvents = 200_000

// searchStart returns the seq at which a search of the last n events begins. While the event at that seq lies within
// span, it goes back n more events, because the correction would otherwise cover only a part of the span.
func searchStart(tx *store.ReadTx, span attendance.Span, n uint64) (uint64, error) {
	meta := tx.Meta()
	for seq := meta.Seq; seq > meta.FirstSeq+n; {
		seq -= n
		e, err := tx.Event(seq)
		if err != nil {
			return 0, err
		}
		if !span.Has(e.At) {
			return seq, nil
		}
	}
	return meta.FirstSeq, nil
}

// SuggestTimeCorrection proposes a time correction for the data dated within span. [AnswerTimeCorrection] then accepts
// or declines it. It searches the events in sequence order, so the span may be in any year.
func SuggestTimeCorrection(ctx context.Context, c *access.Caller, key string, span attendance.Span) error {
	s := attendance.TimeCorrection{Span: span, State: attendance.TimeCorrectionOffered}
	_, err := c.Read(ctx, cluster.Read{}, func(tx *access.Scope) error {
		start, err := searchStart(unchecked.Tx(tx), span, searchedEvents)
		if err != nil {
			return err
		}
		s.First, s.Last = start, tx.Meta().Seq
		first, ok, err := unchecked.Tx(tx).FirstShifted(s)
		if err != nil {
			return err
		}
		if !ok {
			return problem.InvalidField("dated_from", invalid.Malformed)
		}
		s.First = first.Seq
		return nil
	})
	if err != nil {
		return err
	}
	_, err = c.Change(ctx, key, attendance.PutTimeCorrection{TimeCorrection: s})
	return err
}

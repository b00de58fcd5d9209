package fsm

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file takes back the scans of a badge that was linked to the wrong user; see [attendance.CardLinkAct].

// returnScans makes each scan the check-in of an unknown badge again, so that the next link accepts it at its own time.
// The user's other check-ins count as if the scans had never been hers.
func (a *applier) returnScans(scans []store.Revert) error {
	var displaced []attendance.Event
	for _, x := range scans {
		more, err := a.withdrawScan(x.After.CheckIn)
		if err != nil {
			return err
		}
		displaced = append(displaced, more...)
	}
	for _, x := range scans {
		if err := a.reopenScan(x.After.CheckIn, x.Before.Badge); err != nil {
			return err
		}
	}

	for _, e := range displaced {
		if _, isReturned := a.ResolvedBy(e.Seq); isReturned {
			continue
		}
		tap, _ := e.Detail.(attendance.Tap)
		if err := a.decideAgain(attendance.TimeCorrection{}, e, tap); err != nil {
			return err
		}
	}
	return nil
}

// withdrawScan withdraws the record whose time comes from a scan, and returns the check-ins that this leaves without a
// decision. The record is the scan's own, or one whose first_seen_at the scan has lowered as a duplicate.
func (a *applier) withdrawScan(e attendance.Event) ([]attendance.Event, error) {
	if err := a.EndEntry(e.Seq); err != nil {
		return nil, err
	}
	if e.Type.MakesRecord() {
		return a.withdrawRecord(e, 0)
	}

	tap, _ := e.Detail.(attendance.Tap)
	if tap.Winner == 0 || tap.Delta >= 0 || a.IsWithdrawn(tap.Winner) {
		return nil, nil
	}
	record, err := a.Event(tap.Winner)
	if err != nil {
		return nil, err
	}
	duplicates, err := a.withdrawRecord(record, 0)
	if err != nil {
		return nil, err
	}
	return append([]attendance.Event{record}, duplicates...), nil
}

// reopenScan replaces the decision e with the review of an unknown badge, on behalf of the device that read it.
func (a *applier) reopenScan(e attendance.Event, badge attendance.Identifier) error {
	tap, _ := e.Detail.(attendance.Tap)
	tap.UserID, tap.Badge = 0, badge
	tap, err := a.undecided(tap)
	if err != nil {
		return err
	}
	tap.Reason = attendance.UnknownCard
	out, err := a.asSender(e).decide(attendance.TapReview, tap)
	if err != nil {
		return err
	}
	return a.CloseReview(e.Seq, out.Seq)
}

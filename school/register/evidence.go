package register

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// People may check in with their own phones, and so may cheat by checking in from home. This file lists the check-ins
// that staff should look at. The evidence of a check-in is how it was made: by whom, where, and with which phone.

// Sender returns who made the check-in of a record, as the API names it: "self", "device" or the id of another user.
func Sender(r attendance.Record) any {
	if other := r.Evidence.OtherUser(r.UserID); other != 0 {
		return other
	}
	if r.Evidence.By.Kind == attendance.UserPrincipal {
		return "self"
	}
	return "device"
}

// Doubts contains the check-ins that may be fraudulent, newest first.
type Doubts struct {
	Flagged []attendance.Record // made outside the school's area, or with a new or shared phone
	Early   []attendance.Record // arrivals long before the session, with nothing to show that the person was there
	Remote  []attendance.Record // arrivals and departures that may have been sent from outside the school
}

// maxEarly is how long before the start of its session an arrival is plausible without evidence.
const maxEarly attendance.Minute = 90

// Doubtful returns the doubtful check-ins of today, and of an overnight session that is still running. It includes
// check-ins that a phone has stored offline, and rejected duplicates, because these can also set the time of an
// arrival. It omits the people whom the caller may not see.
func (x *Suspects) Doubtful(s *access.Scope) (d Doubts, err error) {
	s.MarkChecked() // An empty list also counts as checked.
	start, err := s.PresentSince(s.Now())
	if err != nil {
		return d, err
	}
	today := s.Today()
	hours, errHours := unchecked.Tx(s).Register(today.Only().Widen(1))
	suspects, err := x.visible(s, start)
	if err := cmp.Or(errHours, err); err != nil {
		return d, err
	}

	for _, seq := range suspects {
		e, err := unchecked.Tx(s).Event(seq)
		if err != nil {
			return d, err
		}
		// Skip a check-in of a future day, and one that a time correction has replaced with another event.
		if tap, _ := e.Detail.(attendance.Tap); tap.Day > today || unchecked.Tx(s).WasShifted(e) {
			continue
		}
		row := RowOf(e)
		if row.Evidence.IsDoubtful() {
			d.Flagged = append(d.Flagged, row)
		}
		if row.Evidence.IsRemote() {
			d.Remote = append(d.Remote, row)
		}
		if early, err := isEarly(hours, row); err != nil {
			return d, err
		} else if early {
			d.Early = append(d.Early, row)
		}
	}

	newestFirst := func(a, b attendance.Record) int { return cmp.Compare(b.At, a.At) }
	slices.SortStableFunc(d.Flagged, newestFirst)
	slices.SortStableFunc(d.Early, newestFirst)
	slices.SortStableFunc(d.Remote, newestFirst)
	return d, nil
}

// isUnproven reports whether a check-in is a person's own arrival with neither a position nor the changing code from
// the screen at the school gate.
func isUnproven(r attendance.Record) bool {
	e := r.Evidence
	isOwn := e.By == attendance.Principal{Kind: attendance.UserPrincipal, ID: r.UserID}
	isLocated := e.Place == attendance.Inside || e.Place == attendance.Outside
	return r.Kind == attendance.In && isOwn && !e.GateCode && !isLocated
}

// isEarly reports whether a check-in is unproven, and more than maxEarly before the start.
func isEarly(hours *store.Register, r attendance.Record) (bool, error) {
	if !isUnproven(r) {
		return false, nil
	}
	f, err := hours.Schedule(r.UserID)
	if err != nil {
		return false, err
	}
	session := f.Running(r.At)
	return session.Number != 0 && r.At < f.Zone.At(session.Day, session.Start-maxEarly), nil
}

// RowOf converts the event of any check-in, accepted or not, to a Record for display in a list. The record's ID is 0.
func RowOf(e attendance.Event) attendance.Record {
	tap, _ := e.Detail.(attendance.Tap)
	return attendance.Record{
		UserID: tap.UserID, Kind: tap.Kind, At: tap.At, FirstSeenAt: tap.At, Offline: tap.WasOffline(), Evidence: e.Evidence(),
	}
}

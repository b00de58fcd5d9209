package register

import (
	"cmp"
	"slices"

	"hadir/attendance"
	"hadir/school/access"
)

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

// Doubtful returns the check-ins of today and of a running night that look like cheating, newest first. It includes
// claims and duplicates, which can also set the time of an arrival. It omits the people whom s does not see.
func Doubtful(s *access.Scope) (found []attendance.Record, err error) {
	s.MarkChecked() // An empty list also counts as checked.
	start, err := s.PresentSince(s.Now())
	if err != nil {
		return nil, err
	}
	m, today := s.Meta(), s.Today()
	for seq := m.Seq; seq >= m.FirstSeq; seq-- {
		e, err := s.Event(seq)
		if err != nil {
			return nil, err
		}
		if e.At < start {
			break
		}
		tap, _ := e.Detail.(attendance.Tap)
		mayCount := tap.UserID != 0 && tap.ReviewOf == 0 && e.Type != attendance.TapRejected
		if e.Evidence().IsDoubtful() && tap.At >= start && tap.Day <= today && mayCount && s.Sees(tap.UserID) {
			found = append(found, RowOf(e))
		}
	}
	slices.SortStableFunc(found, func(a, b attendance.Record) int { return cmp.Compare(b.At, a.At) })
	return found, nil
}

// RowOf returns the event of any check-in as a row for lists of records. It has the id 0.
func RowOf(e attendance.Event) attendance.Record {
	tap, _ := e.Detail.(attendance.Tap)
	return attendance.Record{
		UserID: tap.UserID, Kind: tap.Kind, At: tap.At, FirstSeenAt: tap.At, Offline: tap.WasOffline(), Evidence: e.Evidence(),
	}
}

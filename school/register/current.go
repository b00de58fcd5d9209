package register

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// CurrentRecords returns a person's check-ins of today and of the running session, newest first: the records, the
// duplicates that count, and the check-ins that wait for review.
func CurrentRecords(scope *access.Scope, me Attendee, today attendance.Day, limit int) ([]attendance.Record, error) {
	tx := unchecked.Tx(scope)
	zone, s := tx.Params().Zone, me.Session
	from, until := zone.Bounds(today.Only())
	// A night session may have opened yesterday. Opens is the offset from the start at which check-ins begin to count.
	if s.Number != 0 {
		from = min(from, zone.At(s.Day, s.Start+s.Opens), cmp.Or(me.Mark().ArrivedAt, from))
	}
	first, _ := zone.Day(from)
	page, _, err := tx.Attendances(store.Query{From: first, To: today, UserID: me.User.ID, Limit: limit})
	if err != nil {
		return nil, err
	}
	duplicates, err := me.CountedDuplicates(tx, from, until)
	if err != nil {
		return nil, err
	}
	page = slices.DeleteFunc(page, func(r attendance.Record) bool { return r.At < from })
	return WithClaims(scope, me.User.ID, append(page, duplicates...), from, until)
}

// WithClaims adds a user's open claims in [from, until) to page, and sorts it newest first. A claim is a check-in
// that waits for review, such as one made offline. It is omitted if it would be a duplicate of a record in page.
func WithClaims(
	s *access.Scope, user uint64, page []attendance.Record, from, until attendance.Millis,
) ([]attendance.Record, error) {
	if err := s.Need(user); err != nil {
		return nil, err
	}
	tx := unchecked.Tx(s)
	claims, err := tx.Claims(user, from, until)
	if err != nil {
		return nil, err
	}
	for _, c := range claims {
		repeats := func(r attendance.Record) bool {
			return r.Kind == c.Kind && r.At <= c.At && c.At-r.At < tx.Params().Window
		}
		if slices.ContainsFunc(page, repeats) {
			continue
		}
		e, err := tx.Event(c.Seq)
		if err != nil {
			return nil, err
		}
		page = append(page, RowOf(e))
	}
	slices.SortStableFunc(page, func(a, b attendance.Record) int { return cmp.Compare(b.At, a.At) })
	return page, nil
}

package register

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// maxEvents bounds how many events one request reads.
const maxEvents = 5_000

// Events selects entries of the event log, which records every decided check-in and change. They are selected by
// sequence number (seq): in ascending order after a given seq, or in descending order before it.
type Events struct {
	After, Before uint64 // the order is ascending if Before is 0
	User          uint64 // the user whom the events are about; 0 for all
	Type          attendance.EventType
	Node          string
	Limit         int
}

// EventParams are the parameters that ReadEvents reads.
var EventParams = []string{"after", "before", "user_id", "event_type", "node_id", "limit"}

// ReadEvents reads the filters of a list of events.
func ReadEvents(q *input.Query) Events {
	e := Events{
		After: q.Number("after", 0, input.MaxID, 0), Before: q.ID("before"), User: q.ID("user_id"), Node: q.Text("node_id"), Limit: q.Limit(),
	}
	if q.Text("after") != "" && q.Text("before") != "" {
		q.Wrong("before", invalid.Conflict, "after")
	}
	if s := q.Text("event_type"); s != "" {
		t, ok := attendance.ParseEventType(s)
		if !ok {
			q.Wrong("event_type", invalid.Unknown)
		}
		e.Type = t
	}
	return e
}

func (q Events) keeps(e attendance.Event) bool {
	if q.Type != 0 && e.Type != q.Type {
		return false
	}
	if q.Node != "" && e.Node != q.Node {
		return false
	}
	return q.User == 0 || UserOf(e) == q.User
}

// UserOf returns the user whom an event is about, or 0. That includes the user whose printed card or guardians' secret
// link was shown to staff, and the user who has signed in or downloaded a file from outside the school's network.
func UserOf(e attendance.Event) uint64 {
	if _, isUse := access.UseFromHome(e); isUse {
		return e.Principal.ID
	}
	if note, ok := e.Detail.(attendance.AuditNote); ok {
		return note.Holders().User
	}
	return eventjson.UserID(e)
}

// Page returns a page and the seq from which the next one continues, or 0. It may be short
// or empty and still have a next one.
func (q Events) Page(s *access.Scope) (page []attendance.Event, next uint64, err error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, 0, err
	}
	m := s.Meta()
	step, at := uint64(1), max(q.After+1, m.FirstSeq)
	if q.Before != 0 {
		step, at = ^uint64(0), min(q.Before-1, m.Seq) // Adding this step wraps around, and so subtracts 1.
	}
	for read := 0; at >= m.FirstSeq && at <= m.Seq && at != 0; at += step {
		if read == maxEvents || len(page) == q.Limit {
			return page, at - step, nil
		}
		read++
		e, err := unchecked.Tx(s).Event(at)
		if err != nil {
			return nil, 0, err
		}
		if q.keeps(e) {
			page = append(page, e)
		}
	}
	return page, 0, nil
}

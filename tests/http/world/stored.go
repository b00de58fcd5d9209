package world

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// The helpers in this file store data as earlier releases did, for the tests of its readers.

// The command levels of the releases whose data these tests read.
const (
	Release010 = 1
	Release030 = 14
	Release040 = 15
	Release050 = 16
)

// SetLevel changes the command level of the state, as if an earlier release had stored it.
func (w *World) SetLevel(level uint32) {
	w.T.Helper()
	if err := w.Node.Machine.State().Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Level = level })
		return nil
	}); err != nil {
		w.T.Fatal(err)
	}
}

// CheckInAtLevel5 checks in with a log entry of level 5. An offline check-in then has a record at its time of receipt,
// and a review.
func (w *World) CheckInAtLevel5(user int, key, body string) Reply {
	w.T.Helper()
	withoutEvidence := func(body attendance.Body) attendance.Body {
		b, ok := body.(attendance.CheckIn)
		if !ok {
			return body
		}
		return attendance.CheckIn{
			UserID: b.UserID, Kind: b.Kind, Location: b.Location, ClientTime: b.ClientTime, Offline: b.Offline,
			ClaimTrusted: b.ClaimTrusted, Age: b.Age, ReceivedAt: b.ReceivedAt,
		}
	}
	w.Node.Set(func(n *FakeNode) { n.Level, n.rewrite = 5, withoutEvidence })
	defer w.Node.Set(func(n *FakeNode) { n.Level, n.rewrite = attendance.Level, nil })
	return w.CheckIn(user, key, body)
}

// StoreEdited runs send, and applies edit to each fact of type T before the node stores it.
func StoreEdited[T attendance.Content](s School, edit func(*T), send func()) {
	rewrite := func(body attendance.Body) attendance.Body {
		put, _ := body.(attendance.PutFact)
		content, ok := put.Content.(T)
		if !ok {
			return body
		}
		edit(&content)
		put.Content = content
		return put
	}
	s.Node.Set(func(n *FakeNode) { n.rewrite = rewrite })
	defer s.Node.Set(func(n *FakeNode) { n.rewrite = nil })
	send()
}

// CloseAt closes November for group 3 as the release with that level did. It does not model release 0.6.0.
func (s School) CloseAt(level uint32) {
	s.T.Helper()
	StoreEdited(s, func(x *attendance.Closing) { DowngradeClosing(x, level) }, func() {
		s.Must(AdminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	})
}

// DowngradeClosing removes from a closing what the release with that level did not store.
func DowngradeClosing(x *attendance.Closing, level uint32) {
	if level < attendance.ImprintLevel {
		x.Imprint = nil
	}
	if level > Release050 {
		return
	}
	x.FirstCounted = 0
	if level == Release050 {
		x.Edition = Release050
		return
	}

	x.Edition, x.HasMinutes = 0, false
	for i, line := range x.Lines {
		x.Lines[i] = attendance.Line{UserID: line.UserID}
		for _, day := range line.Days {
			for session, code := range day {
				if level <= Release030 && code == attendance.Unknown {
					day[session] = attendance.Absent
				}
			}
			x.Lines[i].Days = append(x.Lines[i].Days, day)
		}
	}
}

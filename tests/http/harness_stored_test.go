package http_test

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// The helpers in this file store data as earlier releases did, for the tests of its readers.

// The command levels of the releases whose data these tests read.
const (
	release010 = 1
	release030 = 14
	release040 = 15
	release050 = 16
)

// setLevel changes the command level of the state, as if an earlier release had stored it.
func (w *world) setLevel(level uint32) {
	w.t.Helper()
	if err := w.node.machine.State().Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Level = level })
		return nil
	}); err != nil {
		w.t.Fatal(err)
	}
}

// checkInAtLevel5 checks in with a log entry of level 5. An offline check-in then has a record at its time of receipt,
// and a review.
func (w *world) checkInAtLevel5(user int, key, body string) reply {
	w.t.Helper()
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
	w.node.set(func(n *fakeNode) { n.level, n.rewrite = 5, withoutEvidence })
	defer w.node.set(func(n *fakeNode) { n.level, n.rewrite = attendance.Level, nil })
	return w.checkIn(user, key, body)
}

// storeEdited runs send, and applies edit to each fact of type T before the node stores it.
func storeEdited[T attendance.Content](s school, edit func(*T), send func()) {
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
	s.node.set(func(n *fakeNode) { n.rewrite = rewrite })
	defer s.node.set(func(n *fakeNode) { n.rewrite = nil })
	send()
}

// closeAt closes November for group 3 as the release with that level did. It does not model release 0.6.0.
func (s school) closeAt(level uint32) {
	s.t.Helper()
	storeEdited(s, func(x *attendance.Closing) { downgradeClosing(x, level) }, func() {
		s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	})
}

// downgradeClosing removes from a closing what the release with that level did not store.
func downgradeClosing(x *attendance.Closing, level uint32) {
	if level < attendance.Level {
		x.Imprint = nil
	}
	if level > release050 {
		return
	}
	x.FirstCounted = 0
	if level == release050 {
		x.Edition = release050
		return
	}

	x.Edition, x.HasMinutes = 0, false
	for i, line := range x.Lines {
		x.Lines[i] = attendance.Line{UserID: line.UserID}
		for _, day := range line.Days {
			for session, code := range day {
				if level <= release030 && code == attendance.Unknown {
					day[session] = attendance.Absent
				}
			}
			x.Lines[i].Days = append(x.Lines[i].Days, day)
		}
	}
}

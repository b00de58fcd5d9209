package simulation

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
)

// siteHistory is how the time of the nodes has differed from the true one. It knows which mistakes get no proposed
// correction.
type siteHistory struct {
	ahead     attendance.Millis // when they were last seen
	seen      attendance.Millis // when that was; they are not seen while their time is unknown
	answered  attendance.Millis // when the administrator has last answered all proposed corrections
	lastRight attendance.Millis // when they were last seen right

	isWrongTwice bool // since then they have gone from one wrong time to another
	onlyLags     bool // all mistakes since then are from clocks that stood still
	hasJustStood bool // the clocks have stood still in the present act

	unnoticed []attendance.Span // in which a wrong time may lack a proposed correction
}

// note adds that the nodes are ahead by so much now.
func (h *siteHistory) note(now, ahead attendance.Millis) {
	// A further mistake may hide those that are not answered yet, or look like their correction.
	before, earlier := h.ahead, attendance.Span{From: h.answered, Until: now}
	h.ahead, h.seen = ahead, now
	switch {
	case isRight(ahead):
		// A clock is 12 minutes fast, and loses two of them in power cuts. Its correction then counts as drift.
		if !isRight(before) && (before-ahead).Abs() < attendance.MaxDrift+1000 { // to the second
			h.unnoticed = append(h.unnoticed, attendance.Span{From: h.lastRight, Until: now + 1})
		}
		h.lastRight = now
		h.isWrongTwice = false
	case isRight(before):
		h.onlyLags = h.hasJustStood
		h.unnoticed = append(h.unnoticed, earlier)
	case !isNear(before, ahead):
		h.isWrongTwice, h.onlyLags = true, h.onlyLags && h.hasJustStood
		if !h.onlyLags {
			h.unnoticed = append(h.unnoticed, earlier)
		}
	}
}

// noteReboot notes a mistake that hides behind an earlier one. If the stored time is a year early, a clock that has
// stood still overnight seems only too far ahead, and so may be right. A reboot leaves its queued check-ins with the
// time of that clock.
func (h *siteHistory) noteReboot(m *machine) {
	p, offset := m.running(), attendance.Millis(time.Duration(m.offset.Load()).Milliseconds())
	if p != nil && p.node.Clock().Status().Doubt == siteclock.Ahead && !isRight(h.ahead) && !isRight(offset) {
		h.unnoticed = append(h.unnoticed, attendance.Span{From: h.seen, Until: m.world.millis() + 1})
	}
}

func (h *siteHistory) isUnnoticed(at attendance.Millis) bool {
	return slices.ContainsFunc(h.unnoticed, func(s attendance.Span) bool { return s.From <= at && at < s.Until })
}

func (w *world) noteSiteTime() {
	if ahead, known := w.siteAhead(); known {
		w.truth.site.note(w.millis(), ahead)
	}
}

// siteAhead returns by how much the time of the leader is ahead. It is not known in a doubt, or without a leader.
func (w *world) siteAhead() (ahead attendance.Millis, known bool) {
	for _, m := range w.all() {
		if p := m.running(); p != nil && leads(p) {
			site := p.node.Clock().Status()
			return site.Time - w.millis(), site.Doubt == ""
		}
	}
	return 0, false
}

// mayDecide reports whether all nodes run, and none waits for the time.
func (w *world) mayDecide() bool {
	return !slices.ContainsFunc(w.all(), func(m *machine) bool {
		p := m.running()
		return p == nil || p.node.Clock().Status().Paused
	})
}

// timeIsRight reports whether all nodes know the time, and may decide.
func (w *world) timeIsRight() bool {
	return w.mayDecide() && !slices.ContainsFunc(w.all(), func(m *machine) bool {
		p := m.running()
		return p == nil || !isRight(p.node.Clock().Status().Time-w.millis())
	})
}

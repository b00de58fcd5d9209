package simulation

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// siteHistory is how the time of the nodes has differed from the true one. It knows which mistakes get no offer.
type siteHistory struct {
	ahead     attendance.Millis // when they were last seen
	answered  attendance.Millis // when the administrator has last answered all offers
	lastRight attendance.Millis // when they were last seen right

	isWrongTwice bool // since then they have gone from one wrong time to another
	onlyLags     bool // all mistakes since then are from clocks that stood still
	hasJustStood bool // the clocks have stood still in the present act
	isUpgraded   bool // an upgrade has ended since then

	unnoticed []attendance.Span // in which a wrong time may lack an offer
}

// note adds that the nodes are ahead by so much now.
func (h *siteHistory) note(now, ahead attendance.Millis) {
	// A further mistake may hide those that are not answered yet, or look like their correction.
	before, earlier := h.ahead, attendance.Span{From: h.answered, Until: now}
	h.ahead = ahead
	switch {
	case isRight(ahead):
		if h.isUpgraded { // An old level has not stored the starts and steps of the clock.
			h.unnoticed = append(h.unnoticed, attendance.Span{Until: now + 1})
		}
		// A clock is 12 minutes fast, and loses two of them in power cuts. Its correction then counts as drift.
		if !isRight(before) && (before-ahead).Abs() < attendance.MaxDrift+1000 { // to the second
			h.unnoticed = append(h.unnoticed, attendance.Span{From: h.lastRight, Until: now + 1})
		}
		h.lastRight = now
		h.isWrongTwice, h.isUpgraded = false, false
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

package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file converts the answer to "where is she now?" for the pages; see [register.Member.Where].

// where returns a member's whereabouts, including a check-in that waits on this node.
func (b rows) where(m register.Member) attendance.Presence { return m.Where(b.queued[m.ID]) }

// isOver reports whether a session has ended. On a day without sessions, it reports false.
func (b rows) isOver(s attendance.DatedSession) bool {
	return s.Number != 0 && b.tx.Now() >= b.tx.Params().Zone.At(s.Day, s.End)
}

// isOutEarly reports whether a member is out, and has left before the end of the session.
func (b rows) isOutEarly(m register.Member) bool {
	p, s := b.where(m), m.Session
	if !p.IsOut() || s.Number == 0 {
		return false
	}
	return p.Exit.Reason != 0 || p.Since < b.tx.Params().Zone.At(s.Day, s.End-s.EarlyTolerance)
}

// isOutNow reports whether a member is out while school goes on, or was due back and has not returned.
func (b rows) isOutNow(m register.Member) bool {
	return b.where(m).IsAwaited() || (b.isOutEarly(m) && !b.isOver(m.Session))
}

// mayReturn reports whether a member's row offers to record a return.
func (b rows) mayReturn(m register.Member) bool {
	return b.isOutNow(m) && b.tx.NeedNow(m.ID) == nil
}

// headcount counts the members of a group by their whereabouts.
func (b rows) headcount(roll register.Roll) ui.Headcount {
	count := ui.Headcount{IsOver: b.isOver(roll.Session())}
	for _, m := range roll.Members {
		p := b.where(m)
		count.Came += oneIf(p.HasCome)
		count.AtSchool += oneIf(p.AtSchool)
	}
	return count
}

// uiExit converts the note by which a person is out. e may be zero.
func uiExit(tx *access.Scope, e attendance.Exit) ui.Exit {
	zone := siteZone(tx.Params().Zone)
	exit := ui.Exit{
		IsPass: e.Reason == attendance.Permit, IsIll: e.Code == attendance.Sick,
		From: zone.local(e.From), Due: zone.local(e.Due),
	}
	if e.Due != 0 {
		exit.MinutesOver = int(max(tx.Now()-e.Due, 0) / 60_000)
	}
	return exit
}

package frontdesk

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
)

// This file converts the answer to "where is she now?" for the pages; see [register.Member.Where].

// Where returns a member's whereabouts, including a check-in that waits on this node.
func (b Rows) Where(m register.Member) attendance.Presence { return m.Where(b.queued[m.ID]) }

// isOver reports whether a session has ended. On a day without sessions, it reports false.
func (b Rows) isOver(s attendance.DatedSession) bool {
	return s.Number != 0 && b.Tx.Now() >= b.Tx.Params().Zone.At(s.Day, s.End)
}

// isOutEarly reports whether a member is out, and has left before the end of the session.
func (b Rows) isOutEarly(m register.Member) bool {
	p, s := b.Where(m), m.Session
	if !p.IsOut() || s.Number == 0 {
		return false
	}
	return p.Exit.Reason != 0 || p.Since < b.Tx.Params().Zone.At(s.Day, s.End-s.EarlyTolerance)
}

// IsOutNow reports whether a member is out while school goes on, or was due back and has not returned.
func (b Rows) IsOutNow(m register.Member) bool {
	return b.Where(m).IsAwaited() || (b.isOutEarly(m) && !b.isOver(m.Session))
}

// mayReturn reports whether a member's row offers to record a return.
func (b Rows) mayReturn(m register.Member) bool {
	return b.IsOutNow(m) && b.Tx.NeedNow(m.ID) == nil
}

// Headcount counts the members of a group by their whereabouts.
func (b Rows) Headcount(roll register.Roll) Headcount {
	count := Headcount{IsOver: b.isOver(roll.Session())}
	for _, m := range roll.Members {
		p := b.Where(m)
		count.Came += schoolday.OneIf(p.HasCome)
		count.AtSchool += schoolday.OneIf(p.AtSchool)
	}
	return count
}

// ExitView converts the note by which a person is out. e may be zero.
func ExitView(tx *access.Scope, e attendance.Exit) Exit {
	zone := page.Zone(tx.Params().Zone)
	exit := Exit{
		IsPass: e.Reason == attendance.Permit, IsIll: e.Code == attendance.Sick,
		From: zone.Local(e.From), Due: zone.Local(e.Due),
	}
	if e.Due != 0 {
		exit.MinutesOver = int(max(tx.Now()-e.Due, 0) / 60_000)
	}
	return exit
}

package schoolday

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// MayCall reports whether a group has a running session whose roll call the caller may take.
func MayCall(tx *access.Scope, roll register.Roll) bool {
	session := roll.Session()
	call := attendance.RollCall{GroupID: roll.Group.ID, Day: session.Day}
	return session.Number != 0 && facts.MayChange(tx, nil, call)
}

// rollOrder is the order of attendance codes in a list. The codes that need a teacher's attention come first.
var rollOrder = []ui.Code{
	ui.Absent, ui.Unknown, ui.NotYet, ui.Late, ui.Sick, ui.Excused, ui.OnDuty, ui.Present, ui.Later, ui.NoSchool,
	ui.Uncounted,
}

// ByUrgency compares members by attendance code, so that those who need a teacher's attention sort first.
func ByUrgency(a, b ui.Member) int {
	return slices.Index(rollOrder, a.Code) - slices.Index(rollOrder, b.Code)
}

// TodayView returns a member of today's lists, with the code under which the dashboard counts them.
func TodayView(tx *access.Scope, m register.Member) ui.Member {
	member := MemberOnView(tx, m.Session.Day, tx.NameInClass(m.ID, m.Name), m.Lessons.Flag(m.Mark))
	if PartOf(m) == ui.Later {
		member.Code = ui.Later
	}
	return member
}

// MemberOnView is like MemberView, but shows a day before the school began to count attendance as "uncounted", not as a
// day off.
func MemberOnView(tx *access.Scope, day attendance.Day, name string, m attendance.Mark) ui.Member {
	member := MemberView(tx, name, m)
	if member.Code == ui.NoSchool && day < tx.Params().CountsFrom {
		member.Code = ui.Uncounted
	}
	return member
}

// MemberView returns a mark as the pages show it. It hides a missing check-out if the school's pupils do not check out.
func MemberView(tx *access.Scope, name string, m attendance.Mark) ui.Member {
	if m.Flags&attendance.NoCheckOut != 0 && !settings.PupilsCheckOut(tx) {
		m.Flags &^= attendance.NoCheckOut
	}

	z := page.Zone(tx.Params().Zone)
	member := ui.Member{
		Name: name, Late: int(m.Late), In: z.Local(m.ArrivedAt), Out: z.Local(m.LeftAt),
		Flags: m.Flags.Names(), NotInClass: z.Local(m.NotInClassAt),
		RemoteIn: ui.Label(m.Remote.In.String()), RemoteOut: ui.Label(m.Remote.Out.String()),
		IsUnconfirmed: m.IsUnconfirmed(),
	}
	if m.Code != 0 {
		member.Code = CodeOf(m)
	}
	return member
}

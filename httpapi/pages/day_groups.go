package pages

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// This file lists people with their attendance today. For example, a click on the dashboard's number of sick pupils
// shows those pupils by class. It also converts a mark (an attendance code with its times and flags) for display.

// peoplePerPage is the number of people after whom a list of classes continues on the next page.
const peoplePerPage = 500

// readGroups reads the people behind one count on the dashboard, by class. The cursor is a class's position among all
// classes, so a page keeps its start while the people change.
func (s *Site) readGroups(r *request, d *ui.Groups) error {
	d.Show = cmp.Or(readFilter(r.query), "all")
	first := r.query.ID("cursor")
	d.Part = address("/groups/list", "show", d.Show, "cursor", web.Cursor(first))
	if first != 0 {
		d.Start = address("/groups", "show", d.Show)
	}
	return r.readLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		classes, _, errRolls := readClasses(tx, s.Rolls)
		b, err := s.newRows(tx, day, "")
		if err := cmp.Or(errRolls, err); err != nil {
			return err
		}
		var shown []register.Roll
		for i, listed := first, 0; i < uint64(len(classes)); i++ {
			roll := classes[i].Only(filters[d.Show])
			// The list of those who are away omits a class whose school hours have not begun or whose attendance is not
			// taken.
			if len(roll.Members) == 0 || (d.Show == "away" && !hasFigures(classes[i])) {
				continue
			}
			if listed >= peoplePerPage {
				d.More = address("/groups", "show", d.Show, "cursor", web.Cursor(i))
				break
			}
			shown, listed = append(shown, roll), listed+len(roll.Members)
		}
		d.Rolls, err = b.rolls(shown...)
		return err
	})
}

// readGroup reads which members of a group have arrived today.
func (s *Site) readGroup(r *request, d *ui.Group) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	return r.readLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		roll, errRoll := s.Rolls.Of(tx, id)
		b, err := s.newRows(tx, day, "")
		if err := cmp.Or(errRoll, err); err != nil {
			return err
		}
		lists, err := b.rolls(roll)
		if err != nil {
			return err
		}
		d.Count, d.Nights = countOf(roll), nightsOf(tx, roll)
		d.Roll, d.IsUntaken = lists[0], roll.IsUntaken()
		d.IsClass = roll.Group.Kind == attendance.Class
		d.Coming, err = readComingClass(tx, id)
		return err
	})
}

// rollOrder is the order of attendance codes in a list. The codes that need a teacher's attention come first.
var rollOrder = []ui.Code{
	ui.Absent, ui.Unknown, ui.NotYet, ui.Late, ui.Sick, ui.Excused, ui.OnDuty, ui.Present, ui.Later, ui.NoSchool,
	ui.Uncounted,
}

func byUrgency(a, b ui.Member) int {
	return slices.Index(rollOrder, a.Code) - slices.Index(rollOrder, b.Code)
}

// uiToday returns a member of today's lists, with the code under which the dashboard counts them.
func uiToday(tx *access.Scope, m register.Member) ui.Member {
	member := uiMemberOn(tx, m.Session.Day, tx.NameInClass(m.ID, m.Name), m.Lessons.Flag(m.Mark))
	if partOf(m) == ui.Later {
		member.Code = ui.Later
	}
	return member
}

// uiMemberOn is like uiMember, but shows a day before the school began to count attendance as "uncounted", not as a day
// off.
func uiMemberOn(tx *access.Scope, day attendance.Day, name string, m attendance.Mark) ui.Member {
	member := uiMember(tx, name, m)
	if member.Code == ui.NoSchool && day < tx.Params().CountsFrom {
		member.Code = ui.Uncounted
	}
	return member
}

// uiMember returns a mark as the pages show it. It hides a missing check-out if the school's pupils do not check out.
func uiMember(tx *access.Scope, name string, m attendance.Mark) ui.Member {
	if m.Flags&attendance.NoCheckOut != 0 && !settings.PupilsCheckOut(tx.ReadTx) {
		m.Flags &^= attendance.NoCheckOut
	}

	z := siteZone(tx.Params().Zone)
	member := ui.Member{
		Name: name, Late: int(m.Late), In: z.local(m.ArrivedAt), Out: z.local(m.LeftAt),
		Flags: m.Flags.Names(), NotInClass: z.local(m.NotInClassAt),
		RemoteIn: ui.Label(m.Remote.In.String()), RemoteOut: ui.Label(m.Remote.Out.String()),
		IsUnconfirmed: m.IsUnconfirmed(),
	}
	if m.Code != 0 {
		member.Code = codeOf(m)
	}
	return member
}

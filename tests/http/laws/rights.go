package laws

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// rights is written from the manual: docs/integrate/rights.md, lessons.md and docs/operate/privacy.md, for a school
// with the extended permissions. It must not use package access, which it checks. What it lacks is forbidden, so the
// head of a club has only what any teacher has.
var rights = []struct {
	who            relation
	when           span
	reads, changes []kind
}{
	{self, anyDay, []kind{note, correction, checkIn}, nil},
	{self, onlyToday, nil, []kind{checkIn}},
	{self, sinceLastWeek, nil, []kind{request}},
	{parent, sinceLastWeek, nil, []kind{request}},
	{anyTeacher, lastWeek, nil, []kind{lesson}},

	{homeroomTeacher, anyDay, []kind{note, correction, photo, guardian, checkIn}, nil},
	{homeroomTeacher, sinceLastMonth, nil, entries},
	{homeroomTeacher, onlyToday, nil, []kind{checkIn}},
	{headOfDepartment, anyDay, []kind{note, correction, checkIn}, nil},
	{headOfDepartment, sinceLastWeek, nil, entries},
	{headOfDepartment, onlyToday, nil, []kind{checkIn}},
	{carer, anyDay, []kind{note, correction, photo, guardian}, nil},
	{carer, sinceLastWeek, nil, []kind{request}},
	{standIn, anyDay, []kind{note, correction, photo, guardian}, append([]kind{checkIn}, entries...)},

	{frontDeskForPupil, onlyToday, []kind{note, correction, photo}, nil},
	{frontDesk, onlyToday, []kind{guardian}, append([]kind{checkIn, lesson, hours}, entries...)},
	{counsellorForPupil, anyDay, []kind{note, correction, photo, guardian}, nil},
	{principal, anyDay, []kind{note, correction, photo, guardian}, entries},
	{principal, onlyToday, nil, []kind{hours}},
	{administrator, anyDay, []kind{note, correction, photo, guardian, checkIn}, dayKinds},
}

var (
	// entries are what the staff enter about a day.
	entries = []kind{code, note, request, correction, rollCall}
	// dayKinds are all rows that belong to a day.
	dayKinds = append([]kind{checkIn, lesson, hours}, entries...)
)

// A span reports whether a right applies to a day.
type span func(day, today attendance.Day) bool

func anyDay(_, _ attendance.Day) bool              { return true }
func onlyToday(day, today attendance.Day) bool     { return day == today }
func lastWeek(day, today attendance.Day) bool      { return day >= today-7 && day <= today }
func sinceLastWeek(day, today attendance.Day) bool { return day >= today-7 }
func sinceLastMonth(day, today attendance.Day) bool {
	return day >= (today.Month().Since - 1).Month().Since
}

// A relation reports whether an actor has a role towards a person on a day.
type relation func(v *view, who actor, person uint64, day attendance.Day) bool

func self(_ *view, who actor, person uint64, _ attendance.Day) bool {
	return who.user != 0 && who.user == person
}

func parent(_ *view, who actor, person uint64, _ attendance.Day) bool {
	return who.user == 0 && person == pupilID
}

func anyTeacher(v *view, who actor, _ uint64, _ attendance.Day) bool {
	return v.users[who.user].Role == attendance.Teacher
}

func administrator(v *view, who actor, _ uint64, _ attendance.Day) bool {
	return v.users[who.user].Role == attendance.Admin
}

// homeroomTeacher includes a teacher who has left the class, for her own days, and one who has taken it over. A day
// without a class belongs to the pupil's last class.
func homeroomTeacher(v *view, who actor, person uint64, day attendance.Day) bool {
	for day > observed.Since && !slices.ContainsFunc(v.groupsOf(person, day), v.isClass) {
		day--
	}
	return slices.ContainsFunc(v.groupsOf(person, day), func(g uint64) bool {
		return v.isClass(g) && v.leads(who, g, day)
	})
}

// headOfDepartment does not include the head of a pupil's club.
func headOfDepartment(v *view, who actor, person uint64, day attendance.Day) bool {
	return slices.ContainsFunc(v.groupsOfDay(person, day), func(g uint64) bool {
		return !v.isClass(g) && v.leads(who, g, day)
	})
}

// carer includes the day on which a member is removed, whose code stays with the group.
func carer(v *view, who actor, person uint64, day attendance.Day) bool {
	return slices.ContainsFunc(slices.Concat(v.groupsOf(person, day), v.groupsOf(person, day-1)), func(g uint64) bool {
		return v.listed(group, g)["head_cares"] == true && v.leads(who, g, v.today)
	})
}

func standIn(v *view, who actor, person uint64, day attendance.Day) bool {
	return slices.ContainsFunc(v.duties(who, "stand_in"), func(x item) bool {
		return x.days().Overlaps(day.Only()) && slices.Contains(v.groupsOf(person, day), x.number("group_id"))
	})
}

func frontDesk(v *view, who actor, _ uint64, _ attendance.Day) bool {
	return v.duties(who, "front_desk") != nil
}

func frontDeskForPupil(v *view, who actor, person uint64, day attendance.Day) bool {
	return v.isPupil(person) && frontDesk(v, who, person, day)
}

func counsellorForPupil(v *view, who actor, person uint64, _ attendance.Day) bool {
	return v.isPupil(person) && v.duties(who, "counsellor") != nil
}

func principal(v *view, who actor, _ uint64, _ attendance.Day) bool {
	return v.duties(who, "principal") != nil || v.duties(who, "vice_principal") != nil
}

func (v *view) isPupil(person uint64) bool { return v.users[person].Role == attendance.Student }

// duties returns the duties of a kind that an actor has today.
func (v *view) duties(who actor, name string) (all []item) {
	for _, x := range v.items[duty] {
		if x.number("user_id") == who.user && x.text("kind") == name && x.days().Overlaps(v.today.Only()) {
			all = append(all, x)
		}
	}
	return all
}

func (v *view) groupsOf(person uint64, day attendance.Day) (groups []uint64) {
	for _, m := range v.memberships {
		if m.User == person && m.Part == store.Member && m.Days.Overlaps(day.Only()) {
			groups = append(groups, m.Group)
		}
	}
	return groups
}

func (v *view) isClass(g uint64) bool { return v.groups[g].Kind != attendance.Department }

// groupsOfDay returns the groups that record a person's day. A department is only a club for a pupil who has a class,
// unless it sets her hours.
func (v *view) groupsOfDay(person uint64, day attendance.Day) []uint64 {
	hasClass := v.isPupil(person) && slices.ContainsFunc(v.memberships, func(m store.Membership) bool {
		return m.User == person && v.isClass(m.Group) && m.Days.Overlaps(day.Only())
	})
	return slices.DeleteFunc(v.groupsOf(person, day), func(g uint64) bool {
		setsHours := slices.ContainsFunc(v.items[setting], func(x item) bool {
			return x.number("group_id") == g && x["replaces_class"] == true
		})
		return hasClass && !v.isClass(g) && !setsHours
	})
}

func (v *view) membersOf(g uint64, day attendance.Day) (people []uint64) {
	for _, m := range v.memberships {
		if m.Group == g && m.Part == store.Member && m.Days.Overlaps(day.Only()) {
			people = append(people, m.User)
		}
	}
	return people
}

// leads reports whether an actor heads a group today, or did so on an earlier day.
func (v *view) leads(who actor, g uint64, day attendance.Day) bool {
	return slices.ContainsFunc(v.memberships, func(m store.Membership) bool {
		return m.Group == g && m.User == who.user && m.Part == store.Responsible &&
			(m.Days.Overlaps(v.today.Only()) || day <= v.today && m.Days.Overlaps(day.Only()))
	})
}

// mayRead reports whether an actor may read the private values of a kind about a person's day.
func (v *view) mayRead(who actor, k kind, person uint64, day attendance.Day) bool {
	for _, r := range rights {
		if slices.Contains(r.reads, k) && r.when(day, v.today) && r.who(v, who, person, day) {
			return true
		}
	}
	return false
}

// mayChange reports whether an actor may change a row. The row of a group requires the right for one of its members.
func (v *view) mayChange(who actor, changed row) bool {
	people := []uint64{changed.person}
	if changed.person == 0 {
		people = append(people, v.membersOf(changed.group, changed.day)...)
	}
	for _, r := range rights {
		applies := func(person uint64) bool { return r.who(v, who, person, changed.day) }
		if slices.Contains(r.changes, changed.kind) && r.when(changed.day, v.today) &&
			slices.ContainsFunc(people, applies) {
			return true
		}
	}
	return false
}

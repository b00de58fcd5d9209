package acts

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// This file writes the activity log's lines about users, groups and memberships, as in "Sri moved Budi from 7A to 7B".
// A deed is the name of a translated sentence. w.earlier contains the version before a change, if it is known.

// userChange describes a new or changed user. It lists the changed fields, unless the user has been erased.
func (w *writer) userChange(e attendance.Event, u attendance.User) Line {
	l := Line{Sentence: w.sentence(e, e.Type.String(), w.user(u.ID))}
	if u.Removed && e.Type == attendance.UserDeactivated {
		return Line{Sentence: w.sentence(e, "user.removed", w.user(u.ID))}
	}
	role := func(u attendance.User) string { return w.lang.Text("role." + u.Role.String()) }
	if e.Type == attendance.UserCreated {
		l.add(role(u))
	}

	earlier, isKnown := w.earlier[e.Seq].(attendance.UserChange)
	if access.IsCardStep(e) || (isKnown && earlier.User.PrintedCard != u.PrintedCard && !u.Erased) {
		l.add(w.lang.Text("log.card"))
	}
	if !isKnown || w.nameOf(u.ID) == "" {
		return l
	}
	before := earlier.User
	l.add(
		w.change(w.lang.Text("field.name"), before.Name, u.Name),
		w.change(w.lang.Text("input.nickname"), before.Nickname, u.Nickname),
		w.change(w.lang.Text("field.role"), role(before), role(u)),
	)
	if u.Active && !before.Active {
		l.add(w.lang.Text("field.active"))
	}
	if u.LastDay != 0 && (u.LastDay != before.LastDay || e.Type == attendance.UserDeactivated) {
		l.add(w.lang.Text("person.move.last_day", w.lang.Date(u.LastDay.Time())))
	}
	if u.HeldLastDay != 0 && u.HeldLastDay != before.PlannedLastDay() {
		l.add(w.lang.Text("person.move.last_day", w.lang.Date(u.HeldLastDay.Time())))
	}
	if u.PlannedLastDay() == 0 && before.PlannedLastDay() != 0 && u.Active == before.Active {
		l.add(w.lang.Text("field.last_day"))
	}

	// A card or a PIN checks its holder in, so the row names no value.
	for _, kind := range attendance.IdentifierKinds() {
		if before.Identifier(kind) != u.Identifier(kind) {
			l.add(w.lang.Text("field." + kind.String()))
		}
	}
	return l
}

// groupChange describes a new, changed or deleted group, with the people who have joined or left it.
func (w *writer) groupChange(e attendance.Event, c attendance.GroupChange) Line {
	l := Line{Sentence: w.sentence(e, e.Type.String(), w.named(c.Group.Name, "log.no_group")), Group: c.Group.ID}
	if before, isKnown := w.earlier[e.Seq].(attendance.GroupChange); isKnown {
		l.add(w.change(w.lang.Text("field.name"), before.Group.Name, c.Group.Name))
	}

	list := func(key string, users []uint64) {
		if len(users) > 0 {
			l.add(w.lang.Text(key, w.users(users)))
		}
	}
	list("log.joined", c.AddedMembers)
	list("log.left", c.RemovedMembers)
	list("log.teachers_joined", c.AddedTeachers)
	list("log.teachers_left", c.RemovedTeachers)
	return l
}

// membership describes a change to some people's days in a group. An empty range of days removes them from it.
func (w *writer) membership(c command, m attendance.MembershipChange) Line {
	deed, from := c.Type.String(), leftBy(m, c.parts)
	switch {
	case m.AsTeachers && m.IsEmpty():
		deed = "dismissed"
	case m.AsTeachers:
		deed = "appointed"
	case m.IsEmpty():
		deed = "removed"
	case from != 0:
		deed = "moved"
	}

	l := Line{Group: m.GroupID}
	l.Sentence = w.sentence(c.Event, deed, w.users(m.Users), w.group(m.GroupID), w.group(from))
	l.add(w.days(m.DayRange))
	return l
}

// leftBy returns the class that all users of m have left because of that change, or 0. It returns 0 for a move that is
// planned for a later day, because the users have left no class yet.
func leftBy(m attendance.MembershipChange, parts []attendance.Event) uint64 {
	for _, e := range parts {
		c, _ := e.Detail.(attendance.GroupChange)
		if c.Group.ID != m.GroupID && c.Group.Kind == attendance.Class && slices.Equal(c.RemovedMembers, m.Users) {
			return c.Group.ID
		}
	}
	return 0
}

// promotion describes a class that moves up at the end of the school year. A class without a next class graduates.
func (w *writer) promotion(e attendance.Event, p attendance.Promotion) Line {
	deed := e.Type.String()
	if p.To == 0 && e.Type == attendance.Promoted {
		deed = "graduated"
	}
	l := Line{Sentence: w.sentence(e, deed, w.group(p.From), w.group(p.To))}
	l.add(w.users(p.Users).String(), w.days(p.On.Onwards()))
	return l
}

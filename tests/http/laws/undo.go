package laws

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file has law 1: an undo is exact.

// checkUndoneAtOnce presses an undo that p has just offered, on a fork. The school must then be as before p.
func (s *site) checkUndoneAtOnce(p press, undo action, sessions []string) {
	s.fork(func(s *site) {
		ended := slices.DeleteFunc(slices.Clone(sessions), s.isAccepted)
		u := s.press(p.who, undo)
		if u.isRefused {
			return
		}
		s.checkExact(p, u, p.before, "at once", changedRows(p.before, u.after))
		if slices.ContainsFunc(ended, s.isAccepted) {
			s.fail(1, "session after "+p.route, "%s\n  revives a session that the press had ended", u)
		}
		s.checkErasure(u)
	})
}

// sessions returns a token of each user who is signed in.
func (s *site) sessions() (tokens []string) {
	for _, who := range actors {
		if who.user != 0 && s.view().users[who.user].Active {
			tokens = append(tokens, s.signIn(who.user))
		}
	}
	return tokens
}

// checkUndoneLater presses an undo that a step has offered, at the end of a walk. The school must then be like a twin
// that has taken all other steps. There is no such twin if a later step has relied on the undone one.
func (s *site) checkUndoneLater(start *site, steps []taken, undone int, undo action) {
	var twin *view
	start.fork(func(s *site) {
		s.faults = new([]Fault) // The twin learns no secrets, so it cannot check law 2.
		if s.repeat(steps, undone) {
			twin = s.view()
		}
	})

	s.fork(func(s *site) {
		p := steps[undone].press
		if u := s.press(p.who, undo); !u.isRefused && twin != nil {
			s.checkExact(p, u, twin, "later", slices.DeleteFunc(changedRows(twin, u.after), isRandom))
		}
	})
}

// repeat takes all steps but one again. It reports whether each has sent the same request, and has stored the same
// kinds of things.
func (s *site) repeat(steps []taken, without int) bool {
	for i, t := range steps {
		s.pass(t.Step)
		if i == without || t.Wait > 0 {
			continue
		}
		var r reply
		var idle *view // set if the step has stored only what was so already
		if t.press.events != nil && t.press.changed == nil {
			idle = s.view()
		}
		seq := s.lastSeq()
		if a, ok := s.prepare(t.Step); ok {
			r = a.send(s, t.who)
		}
		isSame := r.sent == t.press.sent && r.status == t.press.status
		events := s.changesAfter(seq)
		if !isSame || (events == nil) != (t.press.events == nil) ||
			!slices.Equal(changesIn(events), changesIn(t.press.events)) {
			return false
		}
		if idle != nil && changedRows(idle, s.view()) != nil {
			return false
		}
	}
	return true
}

// changesIn returns the kind and the person of each fact that some events change, and the people whom they promote. A
// promotion names no pupil in its request, and so relies on the class list.
func changesIn(events []attendance.Event) (changes []string) {
	for _, e := range events {
		switch d := e.Detail.(type) {
		case attendance.Fact:
			changes = append(changes, fmt.Sprintf("%v %T %d", e.Type, d.Content, e.DataSubject()))
		case attendance.Promotion:
			changes = append(changes, fmt.Sprint(e.Type, d.Users))
		}
	}
	slices.Sort(changes)
	return changes
}

// checkExact checks the rows in which the school after the undo u differs from the school without p.
func (s *site) checkExact(p, u press, want *view, when string, differences []row) {
	isComputed := func(r row) bool { return r.kind == code || r.kind == report }
	hasNamedCause := slices.ContainsFunc(differences, func(r row) bool { return !isComputed(r) && u.namesAsStaying(r) })
	unnamed := slices.DeleteFunc(differences, func(r row) bool {
		return outlastsUndo(r) || u.namesAsStaying(r) || isComputed(r) && hasNamedCause
	})
	if len(unnamed) > 0 {
		s.fail(1, fmt.Sprint(u.route, " ", when, " after ", p.route, " leaves ", kindsOf(unnamed)),
			"%s\n  is undone %s by\n  %s\n  but differs (-without the press, +after the undo):%s",
			p, when, u, describe(unnamed, want, u.after))
	}
}

// namesAsStaying reports whether the confirmation of an undo says that a row stays.
func (u press) namesAsStaying(r row) bool {
	if r.kind == password || r.kind == photo {
		return u.mentions(string(r.kind))
	}
	for _, name := range []string{u.after.users[r.person].Name, u.after.groups[r.group].Name} {
		if name != "" && (u.mentions(name, "stay") || u.mentions(name, "still")) {
			return true
		}
	}
	return false
}

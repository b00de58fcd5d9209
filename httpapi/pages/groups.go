package pages

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/input"
	"hadir/school/people"
	"hadir/school/problem"
	"hadir/store"
	"hadir/ui"
)

func (s *Site) groups(r *auth.Request) error {
	return s.showGroups(r, http.StatusOK, ui.GroupList{Edit: ui.AdminGroup{Kind: attendance.Class.String()}})
}

// showGroups shows the list of groups with the form for a new one.
func (s *Site) showGroups(r *auth.Request, status int, d ui.GroupList) error {
	q := query(r, "q", "kind", "cursor")
	filter := people.ReadGroupFilter(q)
	d.Query, d.Only, d.Form.Done = q.Text("q"), q.Text("kind"), q.Text("did")
	if err := withKey(r, &d.Form); err != nil {
		return err
	}
	same := []string{"q", d.Query, "kind", d.Only}
	var err error
	d.List, err = readList(r, q, groupsPath, same, func(tx *access.Scope, after uint64) (uint64, error) {
		if filter.IsZero() {
			d.Total = tx.Meta().Groups
		}
		groups, next, err := people.GroupsByName(tx, filter, after, input.DefaultLimit)
		for _, g := range groups {
			d.Rows = append(d.Rows, uiGroup(g))
		}
		return next, err
	})
	if err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func uiGroup(g attendance.Group) ui.AdminGroup {
	return ui.AdminGroup{ID: g.ID, Name: g.Name, Kind: g.Kind.String(), Members: g.Members, Teachers: g.Teachers}
}

// group returns the fields of a group, as they were typed.
func (f *form) group() ui.AdminGroup {
	return ui.AdminGroup{Name: f.text("name"), Kind: f.text("kind")}
}

func groupPath(id uint64) string { return fmt.Sprintf("%s/%d", groupsPath, id) }

// createGroup creates a group without people.
func (s *Site) createGroup(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	var g people.Group
	change, err := people.ReadNewGroup(in.Body)
	if err == nil {
		g, err = people.CreateGroup(r.Context(), r.Caller, in.key, change)
	}
	if err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			return s.showGroups(r, status, ui.GroupList{Form: form, Open: true, Edit: in.group()})
		})
	}
	return did(r, groupPath(g.ID), "created")
}

func (s *Site) group(r *auth.Request) error {
	return s.showGroup(r, http.StatusOK, ui.GroupPage{As: people.MemberRole})
}

// showGroup shows a group with several forms, one of which may have been sent.
func (s *Site) showGroup(r *auth.Request, status int, d ui.GroupPage) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	q := query(r, "cursor", "date")
	day, hasDay := q.Day("date")
	d.Date = q.Text("date")
	d.Form.Done = q.Text("did")
	if err := withKey(r, &d.Form); err != nil {
		return err
	}
	d.List, err = readList(r, q, groupPath(id), []string{"date", d.Date}, func(tx *access.Scope, after uint64) (next uint64, err error) {
		g, err := tx.Group(id)
		if err != nil {
			return 0, err
		}
		var group people.Group
		if !hasDay {
			group = people.ReadGroup(tx.ReadTx, g)
		} else if group, err = people.ReadGroupOn(tx, g, day); err != nil {
			return 0, err
		}
		d.Group = uiGroup(group.Group)
		d.Archives = tx.Meta().Level >= attendance.ListsLevel
		if d.HasHistory, err = tx.HasHistory(id, tx.Today()); err != nil {
			return 0, err
		}
		if d.Members, next, err = personRows(tx.ReadTx, group.MemberIDs, after); err != nil {
			return 0, err
		}
		d.Teachers, _, err = personRows(tx.ReadTx, group.TeacherIDs, 0)
		return next, err
	})
	if err != nil {
		return err
	}
	if d.Form.Act != "edit" {
		d.Edit = d.Group
	}
	return s.screen(r, status, "admin", d)
}

// personRows returns a page of some users by name, and the id after which the next one starts, or 0.
func personRows(tx *store.ReadTx, ids []uint64, after uint64) (rows []ui.Person, next uint64, err error) {
	users, next, err := people.ByName(tx, ids, after, store.MaxPage)
	for _, u := range users {
		rows = append(rows, uiPerson(u))
	}
	return rows, next, err
}

// groupForm reads a form of a group's page and processes it. If that fails, it shows the page
// again.
func (s *Site) groupForm(r *auth.Request, act string, process func(in *form, id uint64) error) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	if err := process(in, id); err != nil {
		if question, is := errors.AsType[*unclearPeople](err); is {
			return s.showGroup(r, http.StatusUnprocessableEntity, question.page)
		}
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			form.Act = act
			return s.showGroup(r, status, ui.GroupPage{Form: form, Edit: in.group(), Who: in.text("who"), As: in.text("as")})
		})
	}
	if act == "delete" {
		return did(r, groupsPath, "deleted")
	}
	return did(r, groupPath(id), "changed")
}

// editGroup changes the name and the kind.
func (s *Site) editGroup(r *auth.Request) error {
	return s.groupForm(r, "edit", func(in *form, id uint64) error {
		change, err := people.ReadNewGroup(in.Body)
		if err != nil {
			return err
		}
		_, err = people.ChangeGroup(r.Context(), r.Caller, in.keyFor("edit"), id, change)
		return err
	})
}

// deleteGroup deletes a group; its people stay.
func (s *Site) deleteGroup(r *auth.Request) error {
	return s.groupForm(r, "delete", func(in *form, id uint64) error {
		return people.DeleteGroup(r.Context(), r.Caller, in.keyFor("delete"), id)
	})
}

// leaveGroup removes the checked people from a group.
func (s *Site) leaveGroup(r *auth.Request) error {
	return s.groupForm(r, "remove", func(in *form, id uint64) error {
		ids := in.pickedIDs()
		if len(ids) == 0 {
			return problem.InvalidField("pick", invalid.Missing)
		}
		return in.changePeople(r.Context(), r.Caller, in.keyFor("remove"), id, people.Edit{Remove: ids})
	})
}

// changePeople changes the members or the teachers of a group.
func (f *form) changePeople(ctx context.Context, c *access.Caller, key string, id uint64, e people.Edit) error {
	var change people.GroupChange
	switch f.text("as") {
	case people.MemberRole:
		change.Members = e
	case people.TeacherRole:
		change.Teachers = e
	default:
		return problem.InvalidField("as", invalid.Choice, "member, teacher")
	}
	_, err := people.ChangeGroup(ctx, c, key, id, change)
	return err
}

// maxLines bounds the people that one form may name.
const maxLines = 200

// unclearPeople asks whom a form means. Nothing was changed.
type unclearPeople struct{ page ui.GroupPage }

// Error implements error.
func (*unclearPeople) Error() string { return "form names people who are unknown or not unique" }

// joinGroup adds people to a group. If a line matches no person or several, nothing is changed and the form asks.
func (s *Site) joinGroup(r *auth.Request) error {
	return s.groupForm(r, "add", func(in *form, id uint64) error {
		found, err := in.findPeople(r)
		if err != nil {
			return err
		}
		if len(found.unclear) > 0 {
			r.Problem = problem.CodeUnknownUser
			return &unclearPeople{ui.GroupPage{
				Form: ui.Form{Act: "add", Problem: "unclear"}, Who: strings.Join(found.text, "\n"), As: in.text("as"), Matches: found.unclear,
			}}
		}
		if len(found.ids) == 0 {
			return problem.InvalidField("who", invalid.Missing)
		}
		return in.changePeople(r.Context(), r.Caller, in.keyFor("add"), id, people.Edit{Add: found.ids})
	})
}

// matches are the people whom a form names.
type matches struct {
	ids     []uint64   // ascending
	text    []string   // for the form, if it is shown again
	unclear []ui.Match // lines that match no person or several
}

// findPeople returns the people whom a form names: those that are checked, and one for each line of the field who.
func (f *form) findPeople(r *auth.Request) (found matches, err error) {
	f.Drop("who")
	picked, lines := f.pickedIDs(), linesOf(f.text("who"))
	if len(picked)+len(lines) > maxLines {
		return found, problem.InvalidField("who", invalid.TooMany, maxLines)
	}
	err = r.Find(r.Context(), func(tx *access.Scope) (err error) {
		found, err = matchPeople(tx, picked, lines)
		return err
	})
	return found, err
}

func matchPeople(tx *access.Scope, picked []uint64, lines []string) (m matches, err error) {
	var unknown []string
	add := func(u attendance.User) {
		m.ids = append(m.ids, u.ID)
		m.text = append(m.text, people.Mention(u))
	}
	for _, id := range picked {
		u, err := tx.User(id)
		if err != nil {
			return m, err
		}
		add(u)
	}
	all, err := people.Match(tx, lines...)
	if err != nil {
		return m, err
	}
	for i, line := range lines {
		found, more := all[i].Users, all[i].More
		if len(found) == 1 {
			add(found[0])
			continue
		}
		match := ui.Match{Line: line, More: more}
		for _, u := range found {
			match.People = append(match.People, uiPerson(u))
		}
		m.unclear = append(m.unclear, match)
		if len(found) == 0 {
			unknown = append(unknown, line)
		}
	}
	m.text = append(m.text, unknown...) // to be corrected
	slices.Sort(m.ids)
	m.ids = slices.Compact(m.ids)
	return m, nil
}

// linesOf returns the lines that are not empty.
func linesOf(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

package admin

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the administrator's pages for groups: the list of all groups, and the page on which one group is
// edited and people join or leave it. A group is a class or a department, which is any other group, such as the staff
// or a club. Its people are either members or its teachers.

func (s *Pages) groupRoutes() []auth.Route {
	list := page.New(s.Site, "admin", readGroupList, "q", "kind", "cursor")
	p := page.New(s.Site, "admin", readGroupPage, "cursor", "date")
	return []auth.Route{
		page.Get(paths.Groups, access.Admins, list.Show),
		page.Post(paths.Groups, access.Admins, list.Form(createGroup)),
		page.Post(paths.Groups+"/handover", access.Admins, list.Form(saveHeads)), // It precedes {id}, which would match.
		page.Get(paths.Groups+"/{id}", access.Admins, p.Show),
		page.Post(paths.Groups+"/{id}", access.Admins, p.Form(editGroup)),
		page.Post(paths.Groups+"/{id}/join", access.Admins,
			p.Form(schoolday.AskingAboutPast(paths.Groups+"/{id}", joinGroup))),
		page.Post(paths.Groups+"/{id}/leave", access.Admins,
			p.Form(schoolday.AskingAboutPast(paths.Groups+"/{id}", leaveGroup))),
		page.Post(paths.Groups+"/{id}/handover", access.Admins, p.Form(removeTeachers)),
		page.Post(paths.Groups+"/{id}/delete", access.Admins, p.Form(deleteGroup)),
	}
}

// readGroupList reads the table of classes and the list of departments, with the form for a new one.
func readGroupList(r *page.Request, d *GroupList) error {
	filter := people.ReadGroupFilter(r.Params)
	d.Query, d.Only = r.Params.Text("q"), r.Params.Text("kind")
	if !d.Open {
		d.Edit.Kind = attendance.Class.String()
	}
	same := []string{"q", d.Query, "kind", d.Only}
	// The previous form has removed a teacher from these classes. d.Offers suggests replacing their guardians' links
	// and printed cards, which that teacher may know.
	former := r.ReadRanges(family.FormerParam)
	return r.ReadList(&d.List, paths.Groups, same, func(tx *access.Scope, after uint64) (uint64, error) {
		groups, next, err := people.GroupsByName(tx, filter, after, input.DefaultLimit)
		if err != nil {
			return 0, err
		}
		for _, g := range groups {
			if g.Kind == attendance.Class {
				continue
			}
			if g.Members, err = people.CountMembers(tx, g.ID, tx.Today()); err != nil {
				return 0, err
			}
			d.Rows = append(d.Rows, uiGroup(g))
		}
		if d.Offers, err = family.OffersAmong(tx, former); err != nil {
			return 0, err
		}

		all, err := people.Selection{}.Read(tx)
		if err != nil {
			return 0, err
		}
		isShown := func(class uint64) bool { // The form may come from Home, or from a later page of the list.
			return d.Values.Has(fmt.Sprint("head.", class)) ||
				slices.ContainsFunc(groups, func(g attendance.Group) bool { return g.ID == class })
		}
		d.Table, err = readClassTable(tx, all, isShown, d.Inputs)
		return next, err
	})
}

func uiGroup(g attendance.Group) AdminGroup {
	return AdminGroup{ID: g.ID, Name: g.Name, Kind: g.Kind.String(), Members: g.Members, Teachers: g.Teachers}
}

// group returns the fields of a group, as they were typed.
func group(f *page.Form) AdminGroup {
	return AdminGroup{Name: f.Get("name"), Kind: f.Get("kind"), HeadCares: f.Values.Has("head_cares")}
}

func groupPath(id uint64) string { return fmt.Sprintf("%s/%d", paths.Groups, id) }

// createGroup creates a group without people.
func createGroup(r *page.Request, in *page.Form, d *GroupList) (page.Next, error) {
	d.Open, d.Edit = true, group(in)
	change, err := people.ReadNewGroup(in.Body)
	if err != nil {
		return nil, err
	}
	g, err := people.CreateGroup(r.Context(), r.Caller, in.Key, change)
	if err != nil {
		d.Namesake = classWithName(err)
		return nil, err
	}
	return page.Done(groupPath(g.ID), "group_created").Naming(page.Details{Group: g.ID}), nil
}

// classWithName returns the class whose name has caused a refusal, or nil for any other error.
func classWithName(refusal error) *AdminGroup {
	if exists, ok := errors.AsType[people.ClassExistsError](refusal); ok {
		return new(uiGroup(exists.Class))
	}
	return nil
}

// readGroupPage reads a group's page. The page has several forms, and one of them may just have been submitted.
func readGroupPage(r *page.Request, d *GroupPage) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	day, hasDay := r.Params.Day("date")
	d.Date, d.As = r.Params.Text("date"), d.Values.Get("as")
	if d.Values == nil {
		d.As = people.MemberRole
	}
	same := []string{"date", d.Date}
	former := r.ReadRanges(family.FormerParam)
	return r.ReadList(&d.List, groupPath(id), same, func(tx *access.Scope, after uint64) (next uint64, err error) {
		// Read the group as it is now, or as it was on the requested date.
		g, err := tx.Group(id)
		if err != nil {
			return 0, err
		}
		var group people.Group
		if hasDay {
			group, err = people.ReadGroupOn(tx, g, day)
		} else {
			group, err = people.ReadGroup(tx, g)
		}
		if err != nil {
			return 0, err
		}
		if group.Members, err = people.CountMembers(tx, id, cmp.Or(day, tx.Today())); err != nil {
			return 0, err
		}
		d.Group, d.HasGate = uiGroup(group.Group), settings.Gate.IsOn(tx)
		d.Group.HeadCares = group.HeadCares
		if d.Form.Act != "edit" {
			d.Edit = d.Group
		}
		if d.HasHistory, err = tx.HasHistory(id, tx.Today()); err != nil {
			return 0, err
		}
		if d.IsInUse, err = people.IsClassInUse(tx, g); err != nil {
			return 0, err
		}
		if d.Members, next, err = personRows(tx, group.MemberIDs, after); err != nil {
			return 0, err
		}
		if d.Teachers, _, err = personRows(tx, group.TeacherIDs, 0); err != nil {
			return 0, err
		}
		if err := readRemovable(tx, id, d); err != nil {
			return 0, err
		}
		if d.Offers, err = family.OffersAmong(tx, former); err != nil {
			return 0, err
		}
		// A stray is a pupil who joined or left the class after its move to the next grade (promotion) was saved.
		isPlanned := func(s people.Stray) bool { return s.From.ID == id && s.Promotion.On > tx.Today() }
		if d.Strays, err = StraysWhere(tx, isPlanned); err != nil {
			return 0, err
		}
		return next, readPlanned(tx, g, d)
	})
}

// readRemovable reads the form that removes teachers.
func readRemovable(tx *access.Scope, group uint64, d *GroupPage) error {
	ids, err := people.FormerTeachers(tx, group)
	if err != nil {
		return err
	}
	former, _, err := personRows(tx, ids, 0)
	if err != nil {
		return err
	}
	d.Removable = slices.Concat(d.Teachers, former)
	d.Handover = HandoverDay{Value: cmp.Or(d.Values.Get(people.HandoverField), tx.Today().String()), Form: d.Form}
	return nil
}

// readPlanned reads the people who join a group on a later day, and proposes a first day for further new members.
func readPlanned(tx *access.Scope, g attendance.Group, d *GroupPage) error {
	coming, err := people.ReadComing(tx, g, tx.Today())
	if err != nil {
		return err
	}

	d.Since = cmp.Or(d.Values.Get("since"), coming.First.String())
	d.Today = tx.Today().Time()
	for _, u := range coming.People {
		if !tx.Belongs(g.ID, store.Member, u.ID) {
			d.Planned = append(d.Planned, page.PersonView(schoolday.LabelledIfNumberless(tx, u)))
		}
	}
	for _, u := range coming.Heads {
		if !tx.Belongs(g.ID, store.Responsible, u.ID) {
			d.PlannedTeachers = append(d.PlannedTeachers, page.PersonView(u))
		}
	}
	return nil
}

// personRows returns one page of the given users, sorted by name. next is the id after which the next page starts, or
// 0.
func personRows(tx *access.Scope, ids []uint64, after uint64) (rows []ui.Person, next uint64, err error) {
	users, next, err := people.ByName(tx, ids, after, store.MaxPage)
	if err != nil {
		return nil, 0, err
	}
	for _, u := range users {
		rows = append(rows, page.PersonView(schoolday.LabelledIfNumberless(tx, u)))
	}
	return rows, next, nil
}

// editGroup changes the name, the kind, and whether a department's head cares for its members.
func editGroup(r *page.Request, in *page.Form, d *GroupPage) (page.Next, error) {
	d.Form.Act, d.Edit = "edit", group(in)
	in.Drop("head_cares")
	id, errID := r.PathID()
	change, err := people.ReadNewGroup(in.Body)
	if err := cmp.Or(errID, err); err != nil {
		return nil, err
	}
	change.HeadCares = &d.Edit.HeadCares
	_, err = people.ChangeGroup(r.Context(), r.Caller, in.KeyFor("edit"), id, change)
	d.Namesake = classWithName(err)
	return page.Done(groupPath(id), "group_changed").Naming(page.Details{Group: id}), err
}

// deleteGroup deletes a group; its people stay. It refuses a class with pupils, who may have joined since the page was
// opened, because the deletion cannot be undone.
func deleteGroup(r *page.Request, in *page.Form, d *GroupPage) (page.Next, error) {
	d.Form.Act = "delete"
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	var g attendance.Group
	var isInUse bool
	if err := r.Find(r.Context(), func(tx *access.Scope) (err error) {
		g, err = tx.AnyGroup(id)
		if err != nil || tx.IsArchived(id) {
			return err
		}
		isInUse, err = people.IsClassInUse(tx, g)
		return err
	}); err != nil && !errors.Is(err, store.ErrNotFound) { // A retry finds no group, and still succeeds.
		return nil, err
	}
	if isInUse {
		return page.Stay(http.StatusConflict), nil
	}

	then := page.Done(paths.Groups, "group_deleted").Naming(page.Details{Name: g.Name})
	return then, people.DeleteGroup(r.Context(), r.Caller, in.KeyFor("delete"), id)
}

// leaveGroup removes the checked people from a group, from today on unless the form has a date.
func leaveGroup(r *page.Request, in *page.Form, d *GroupPage) (page.Next, error) {
	d.Form.Act = "remove"
	ids := in.PickedIDs()
	if len(ids) == 0 {
		return nil, problem.InvalidField("pick", invalid.Missing)
	}
	if in.Get("out_since") == "" {
		return changePeople(r, in, in.KeyFor("remove"), people.Edit{Remove: ids})
	}

	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	since, err := page.ReadDay(in.Values, "out_since")
	if err != nil {
		return nil, err
	}
	removal := people.Removal{Group: id, Users: ids, Since: since}
	then := page.Done(groupPath(id), "group_left").Naming(page.Details{Users: ids, Group: id, Days: since.Onwards()})
	return then, people.Remove(r.Context(), r.Caller, in.KeyFor("remove"), removal)
}

// removeTeachers ends the time of the checked teachers in the group in the path, from the form's day on.
func removeTeachers(r *page.Request, in *page.Form, d *GroupPage) (page.Next, error) {
	d.Form.Act = "remove"
	ids := in.PickedIDs()
	if len(ids) == 0 {
		return nil, problem.InvalidField("pick", invalid.Missing)
	}

	id, errID := r.PathID()
	since, err := page.ReadDay(in.Values, people.HandoverField)
	if err := cmp.Or(errID, err); err != nil {
		return nil, err
	}
	var all []people.Handover
	for _, teacher := range ids {
		all = append(all, people.Handover{Group: id, From: teacher, Since: since})
	}
	then := page.Done(groupPath(id), "group_left", family.FormerParam, page.RangesOf([]uint64{id}).String()).
		Naming(page.Details{Users: ids, Group: id, Days: since.Onwards()})
	return then, people.HandOver(r.Context(), r.Caller, in.KeyFor("remove"), all)
}

// errNoPart means that the form does not state whether people join as members or as teachers.
var errNoPart = invalid.New("as", invalid.Choice, "member, teacher")

// changePeople adds or removes members or teachers of the group in the path, from now on.
func changePeople(r *page.Request, in *page.Form, key string, e people.Edit) (page.Next, error) {
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	var change people.GroupChange
	switch in.Get("as") {
	case people.MemberRole:
		change.Members = e
	case people.TeacherRole:
		change.Teachers = e
	default:
		return nil, errNoPart
	}

	var former []uint64
	if len(change.Teachers.Remove) > 0 {
		former = append(former, id)
	}
	zone, err := page.ReadZone(r.Request)
	if err != nil {
		return nil, err
	}
	today, _ := attendance.Zone(zone).Day(attendance.MillisOf(r.Began))
	then := page.Done(groupPath(id), "group_joined")
	if len(e.Remove) > 0 {
		then = page.Done(groupPath(id), "group_left", family.FormerParam, page.RangesOf(former).String())
	}

	_, err = people.ChangeGroup(r.Context(), r.Caller, key, id, change)
	return then.Naming(page.Details{Users: slices.Concat(e.Add, e.Remove), Group: id, Days: today.Onwards()}), err
}

// maxLines bounds the people that one form may name.
const maxLines = 200

// joinGroup adds the people whom the form names to a group. In three cases it changes nothing, and shows the form with
// a question: a line matches no person or several, a staff member would join a class as a pupil, or a pupil is already
// in another class.
func joinGroup(r *page.Request, in *page.Form, d *GroupPage) (page.Next, error) {
	d.Form.Act, d.Who = "add", in.Get("who")
	found, err := findPeople(in, r)
	switch {
	case err != nil:
		return nil, err
	case len(found.unclear) > 0:
		d.Who, d.Matches = strings.Join(found.text, "\n"), found.unclear
		return askWhoIsMeant, nil
	case len(found.ids) == 0:
		return nil, problem.InvalidField("who", invalid.Missing)
	}

	b, today, err := readJoin(r, in, found, d)
	if err != nil {
		return nil, err
	}
	// Ask again until the user has decided whether pupils leave their other classes, and has confirmed any staff.
	answer := in.Get(d.Others.Field)
	d.Others.Answer = answer
	isUnanswered := len(d.Others.Pupils) > 0 && answer != "leave" && answer != "stay"
	if isUnanswered || (len(d.Staff) > 0 && in.Get("confirmed") == "") {
		d.Who = strings.Join(found.text, "\n")
		return page.Stay(http.StatusUnprocessableEntity), nil
	}
	// changePeople takes effect now, not at the start of today. So a person who is added after school has ended does
	// not count as absent today.
	if b.Since == today && answer != "leave" {
		return changePeople(r, in, in.KeyFor("add"), people.Edit{Add: found.ids})
	}

	b.KeepsClasses = answer == "stay"
	joined := page.Details{Users: b.Users, Group: b.GroupID, Days: b.DayRange}
	then := page.Done(groupPath(b.GroupID), "group_joined").Naming(joined)
	return then, people.Join(r.Context(), r.Caller, in.KeyFor("add"), b)
}

// readJoin returns the command that adds the found people to the group, from the form's date or else from today. For
// new members of a class, it also sets the questions in d: who is staff, and who is in another class.
func readJoin(
	r *page.Request, in *page.Form, found matches, d *GroupPage,
) (b attendance.Join, today attendance.Day, err error) {
	as := in.Get("as")
	if as != people.MemberRole && as != people.TeacherRole {
		return b, 0, errNoPart
	}
	b.Users, b.AsTeachers = found.ids, as == people.TeacherRole
	if b.GroupID, err = r.PathID(); err != nil {
		return b, 0, err
	}
	if in.Get("since") != "" {
		if b.Since, err = page.ReadDay(in.Values, "since"); err != nil {
			return b, 0, err
		}
	}

	err = r.Find(r.Context(), func(tx *access.Scope) error {
		today = tx.Today()
		b.DayRange = cmp.Or(b.Since, today).Onwards()
		g, err := tx.Group(b.GroupID)
		if err != nil || g.Kind != attendance.Class || b.AsTeachers {
			return err
		}
		pupils, err := people.InOtherClasses(tx, b.Users, g.ID, b.Since)
		if err != nil {
			return err
		}
		d.Staff, d.Others = found.staff, uiOtherClasses(pupils, b.Since)
		return nil
	})
	return b, today, err
}

// uiOtherClasses returns the question whether some pupils leave their other classes. The name of its field contains
// their ids, so that the answer does not apply to pupils whom the user adds to the form afterwards.
func uiOtherClasses(pupils []people.Classed, since attendance.Day) OtherClasses {
	q := OtherClasses{Field: "others", Since: since.Time()}
	for _, p := range pupils {
		q.Field += fmt.Sprint(".", p.ID)
		q.Pupils = append(q.Pupils, ClassedPupil{Name: p.Name, Classes: p.Classes})
	}
	return q
}

// askWhoIsMeant shows the form again, and asks about the lines that match no person or several.
func askWhoIsMeant(r *page.Request) error {
	r.Problem, r.PageStatus = problem.CodeUnknownUser, http.StatusUnprocessableEntity
	r.Inputs.Form.Problem = "unclear"
	return nil
}

// matches is the result of looking up the people whom a form names.
type matches struct {
	ids     []uint64 // ascending
	text    []string // for the form, if it is shown again
	staff   []string // names of the matched people who are not pupils
	unclear []Match  // lines that match no person or several
}

// findPeople returns the people whom a form names: those that are checked, and one for each line of the field who.
func findPeople(f *page.Form, r *page.Request) (found matches, err error) {
	f.Drop("who")
	picked, lines := f.PickedIDs(), linesOf(f.Get("who"))
	if len(picked)+len(lines) > maxLines {
		return found, problem.InvalidField("who", invalid.TooMany, maxLines)
	}
	err = r.Find(r.Context(), func(tx *access.Scope) (err error) {
		found, err = matchPeople(tx, picked, lines)
		return err
	})
	return found, err
}

// matchPeople looks up the picked ids and the typed lines. A line counts only if it matches exactly one person.
func matchPeople(tx *access.Scope, picked []uint64, lines []string) (m matches, err error) {
	var unknown []string
	add := func(u attendance.User) {
		m.ids = append(m.ids, u.ID)
		m.text = append(m.text, people.Mention(u))
		if u.Role != attendance.Student {
			m.staff = append(m.staff, u.Name)
		}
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
		match := Match{Line: line, More: more}
		for _, u := range found {
			class, err := schoolday.ClassOf(tx, u.ID)
			if err != nil {
				return m, err
			}
			match.People = append(match.People, Matched{
				Person: page.PersonView(schoolday.LabelledIfNumberless(tx, u)), Class: class,
			})
		}
		m.unclear = append(m.unclear, match)
		if len(found) == 0 {
			unknown = append(unknown, line)
		}
	}
	m.text = append(m.text, unknown...) // The user can correct these lines.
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

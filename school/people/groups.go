package people

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// This file lists, creates, changes and deletes groups. A group is a class or a department, and has members and
// teachers. A Raft command has a limited size, so a change of more than MaxCommandIDs people is split into several
// commands. Only the last command carries the request's idempotency key, so a retry continues an interrupted change.

// Group is a group with the ids of its people, ascending.
type Group struct {
	attendance.Group
	MemberIDs, TeacherIDs []uint64
	HeadCares             bool // see [access.HeadCares]
}

// ReadGroup returns a group with its people.
func ReadGroup(tx structure.Reader, g attendance.Group) (Group, error) {
	cares, err := access.HeadCares(tx, g)
	return Group{g, tx.PeopleOf(g.ID, store.Member), tx.PeopleOf(g.ID, store.Responsible), cares}, err
}

// GroupFilter selects groups; its zero value selects all.
type GroupFilter struct {
	Text string // part of a name, or another spelling of it
	Kind attendance.GroupKind
}

// ReadGroupFilter reads the parameters q and kind.
func ReadGroupFilter(q *input.Query) GroupFilter {
	f := GroupFilter{Text: strings.TrimSpace(q.Text("q"))}
	if s := q.Text("kind"); s != "" {
		kind, ok := attendance.ParseGroupKind(s)
		if !ok {
			q.Wrong("kind", invalid.Choice, "class, department")
		}
		f.Kind = kind
	}
	return f
}

// IsZero reports whether the filter selects all groups.
func (f GroupFilter) IsZero() bool { return f == GroupFilter{} }

func (f GroupFilter) keeps(g attendance.Group, fits func(search, name string) bool) bool {
	return (f.Kind == 0 || g.Kind == f.Kind) && (f.Text == "" || fits(f.Text, g.Name))
}

// Groups returns, by id, up to limit groups that match f and that the caller may see, starting after the id after. next
// is the id after which the list continues, or 0. Unless f has a text, a page may be short and still have a next one.
func Groups(s *access.Scope, f GroupFilter, after uint64, limit int) (groups []attendance.Group, next uint64, err error) {
	page := func(after uint64) ([]attendance.Group, error) { return groupPage(s, after) }
	keeps := func(g attendance.Group) bool { return f.keeps(g, grade.Fits) }
	return filtered(page, keeps, func(g attendance.Group) uint64 { return g.ID }, after, limit, f.Text != "")
}

// groupPage returns a full page of visible groups.
func groupPage(s *access.Scope, after uint64) (page []attendance.Group, err error) {
	if s.Everyone() {
		return unchecked.Tx(s).Groups(after, store.MaxPage)
	}
	own := s.OwnGroups()
	first, found := slices.BinarySearch(own, after)
	if found {
		first++
	}
	for _, id := range own[first:min(len(own), first+store.MaxPage)] {
		g, err := s.Group(id)
		if err != nil {
			return nil, err
		}
		page = append(page, g)
	}
	return page, nil
}

// Edit changes a group's members or its teachers. It either replaces the whole list, or adds and removes people.
type Edit struct {
	Whole       *[]uint64 // the new list; nil to use Add and Remove
	Add, Remove []uint64
}

// readEdit reads a field with the whole list, or its variants with add_ and remove_.
func readEdit(in *input.Body, field string, maxItems int) (e Edit) {
	whole, hasWhole := in.IDs(field, maxItems)
	add, hasAdd := in.IDs("add_"+field, maxItems)
	remove, hasRemove := in.IDs("remove_"+field, maxItems)
	e.Add, e.Remove = add, remove
	if hasWhole {
		e.Whole = &whole
	}
	switch {
	case hasWhole && (hasAdd || hasRemove):
		in.Wrong(field, invalid.Conflict, "add_"+field+" or remove_"+field)
	case slices.ContainsFunc(add, func(id uint64) bool { return slices.Contains(remove, id) }):
		in.Wrong("add_"+field, invalid.Overlap, "remove_"+field)
	}
	return e
}

func (e Edit) isZero() bool { return e.Whole == nil && e.Add == nil && e.Remove == nil }

// diff returns who must be added to and removed from the present list.
func (e Edit) diff(now []uint64) (add, remove []uint64) {
	if e.Whole != nil {
		return attendance.Minus(*e.Whole, now), attendance.Minus(now, *e.Whole)
	}
	// The nested Minus is an intersection: only people who are in the list can be removed.
	return attendance.Minus(e.Add, now), attendance.Minus(e.Remove, attendance.Minus(e.Remove, now))
}

// allows reports whether this edit could have added and removed these people. It is used to recognize a retry.
func (e Edit) allows(added, removed []uint64) bool {
	if e.Whole != nil { // All added people are in the new list, and all removed people are outside it.
		return len(attendance.Minus(added, *e.Whole)) == 0 && len(attendance.Minus(removed, *e.Whole)) == len(removed)
	}
	return len(attendance.Minus(added, e.Add)) == 0 && len(attendance.Minus(removed, e.Remove)) == 0
}

// GroupChange describes a change to a group. A zero field leaves its value unchanged.
type GroupChange struct {
	Name              string
	Kind              attendance.GroupKind
	Members, Teachers Edit
	HeadCares         *bool
}

func readGroup(in *input.Body) GroupChange {
	c := GroupChange{
		Members: readEdit(in, "members", attendance.MaxGroupMembers), Teachers: readEdit(in, "teachers", attendance.MaxGroupTeachers),
	}
	c.Name, _ = Name(in)
	c.Kind = choice(in, "kind", attendance.ParseGroupKind, "class, department")
	c.HeadCares = in.Bool("head_cares")
	return c
}

// ReadGroupChange reads a change, which must not be empty.
func ReadGroupChange(in *input.Body) (GroupChange, error) {
	c := readGroup(in)
	err := in.Done()
	if err == nil && c.isZero() {
		err = problem.InvalidField("", invalid.NoChange)
	}
	return c, err
}

// ReadNewGroup reads a new group.
func ReadNewGroup(in *input.Body) (GroupChange, error) {
	for _, field := range []string{"add_members", "remove_members", "add_teachers", "remove_teachers"} {
		if in.Has(field) {
			in.Wrong(field, invalid.NewGroup)
		}
	}
	c := readGroup(in)
	in.Require("name", c.Name != "")
	in.Require("kind", c.Kind != 0)
	return c, in.Done()
}

func (c GroupChange) isZero() bool {
	return c.Name == "" && c.Kind == 0 && c.Members.isZero() && c.Teachers.isZero() && c.HeadCares == nil
}

// plan returns the command that makes the change, and the group as it will be afterwards. The command may be too large
// to propose; see split.
func (c GroupChange) plan(tx *store.ReadTx, g attendance.Group) (b attendance.PutGroup, will Group, err error) {
	b = attendance.PutGroup{GroupID: g.ID, Name: c.Name, Kind: c.Kind}
	if will, err = ReadGroup(tx, g); err != nil {
		return b, will, err
	}
	b.AddMembers, b.RemoveMembers = c.Members.diff(will.MemberIDs)
	b.AddTeachers, b.RemoveTeachers = c.Teachers.diff(will.TeacherIDs)
	if err := errors.Join(checkPeople(tx, "members", b.AddMembers, false), checkPeople(tx, "teachers", b.AddTeachers, true)); err != nil {
		return b, will, err
	}
	will.Name = cmp.Or(c.Name, g.Name)
	will.Kind = cmp.Or(c.Kind, g.Kind)
	if will.HeadCares, err = c.headCares(will); err != nil {
		return b, will, err
	}
	will.MemberIDs = attendance.Union(attendance.Minus(will.MemberIDs, b.RemoveMembers), b.AddMembers)
	will.TeacherIDs = attendance.Union(attendance.Minus(will.TeacherIDs, b.RemoveTeachers), b.AddTeachers)
	will.Members = uint64(len(will.MemberIDs))
	if len(will.MemberIDs) > attendance.MaxGroupMembers || len(will.TeacherIDs) > attendance.MaxGroupTeachers {
		return b, will, access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.GroupFull})
	}
	return b, will, nil
}

// checkPeople returns a problem, under the name field, for each id that names no user. If teachers is set, it also
// refuses pupils.
func checkPeople(tx *store.ReadTx, field string, ids []uint64, teachers bool) error {
	var wrong []invalid.Field
	for _, id := range ids {
		u, err := tx.User(id)
		switch {
		case errors.Is(err, store.ErrNotFound):
			wrong = append(wrong, invalid.New(field, invalid.NoUser, id))
		case err != nil:
			return err
		case teachers && u.Role == attendance.Student:
			wrong = append(wrong, invalid.New(field, invalid.Student, id))
		}
	}
	if wrong != nil {
		return problem.InvalidBody(wrong...)
	}
	return nil
}

// MaxCommandIDs is the number of people in one command, so that it fits into
// attendance.MaxCommandBytes with the longest ids and a name.
const MaxCommandIDs = 350

// split divides a command into parts that are small enough. Removals come first, so that the group never exceeds its
// maximum size between two parts.
func split(b attendance.PutGroup) (parts []attendance.PutGroup) {
	for {
		part := attendance.PutGroup{GroupID: b.GroupID, Name: b.Name, Kind: b.Kind}
		room := MaxCommandIDs
		for _, list := range []struct{ from, to *[]uint64 }{
			{&b.RemoveMembers, &part.RemoveMembers}, {&b.RemoveTeachers, &part.RemoveTeachers},
			{&b.AddMembers, &part.AddMembers}, {&b.AddTeachers, &part.AddTeachers},
		} {
			n := min(room, len(*list.from))
			if n > 0 {
				*list.to, *list.from = (*list.from)[:n], (*list.from)[n:]
			}
			room -= n
		}
		parts = append(parts, part)
		if room > 0 || len(b.AddMembers)+len(b.AddTeachers)+len(b.RemoveMembers)+len(b.RemoveTeachers) == 0 {
			return parts
		}
	}
}

// CreateGroup creates a group with its people.
func CreateGroup(ctx context.Context, c *access.Caller, key string, change GroupChange) (will Group, err error) {
	err = c.RetryStale(ctx, func() (err error) {
		will, err = createGroup(ctx, c, key, change)
		return err
	})
	return will, err
}

// createGroup is one attempt of [CreateGroup].
func createGroup(ctx context.Context, c *access.Caller, key string, change GroupChange) (will Group, err error) {
	var b attendance.PutGroup
	var basis *attendance.Basis
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		if b, will, err = change.plan(unchecked.Tx(s), attendance.Group{}); err != nil {
			return err
		}
		// A retry finds the class that the first request has created.
		for _, used := range []string{key, key + ".group"} {
			if _, isRetry, err := unchecked.Tx(s).Key(c.Principal(), used); err != nil || isRetry {
				return err
			}
		}
		basis, err = CheckClassName(s, attendance.Group{}, will.Group)
		return err
	}); err != nil {
		return will, problem.NotDone(key, err)
	}
	if len(split(b)) == 1 && !will.HeadCares {
		result, err := c.ChangeIf(ctx, key, b, basis)
		if err != nil {
			return will, err
		}
		will.ID, will.CreatedAt, will.UpdatedAt = result.Outcome.ID, result.Outcome.DecidedAt, result.Outcome.DecidedAt
		return will, nil
	}
	// The group is created empty, under a key derived from the request's, so that the same
	// request sent again continues with the same group.
	result, err := c.ChangeIf(ctx, key+".group", attendance.PutGroup{Name: b.Name, Kind: b.Kind}, basis)
	if err != nil {
		return will, problem.NotDone(key, err)
	}
	if will, err = ChangeGroup(ctx, c, key, result.Outcome.ID, change); err != nil {
		return will, partly(key, err)
	}
	return will, nil
}

// ChangeGroup changes a group and returns the group after the change.
func ChangeGroup(
	ctx context.Context, c *access.Caller, key string, id uint64, change GroupChange,
) (will Group, err error) {
	err = c.RetryStale(ctx, func() (err error) {
		will, err = changeGroup(ctx, c, key, id, change)
		return err
	})
	return will, err
}

// changeGroup is one attempt of [ChangeGroup].
func changeGroup(
	ctx context.Context, c *access.Caller, key string, id uint64, change GroupChange,
) (will Group, err error) {
	var b attendance.PutGroup
	var basis *attendance.Basis
	var cared, replayed bool
	// Plan the change, unless a command with this key was decided already. That is a retry if it fits the request.
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) error {
		g, err := s.Group(id)
		if err != nil {
			return err
		}
		if cared, err = access.HeadCares(s, g); err != nil {
			return err
		}
		before, known, err := decidedChange(unchecked.Tx(s), c, key)
		switch {
		case err != nil:
			return err
		case !known:
			if b, will, err = change.plan(unchecked.Tx(s), g); err != nil {
				return err
			}
			basis, err = CheckClassName(s, g, will.Group)
			return err
		case before.Group.ID != id || !change.allows(before) || (change.HeadCares != nil && *change.HeadCares != cared):
			return access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.KeyReused})
		}
		replayed = true
		will, err = ReadGroup(s, g)
		return err
	})
	switch {
	case errors.Is(err, store.ErrNotFound):
		return will, err
	case err != nil:
		return will, problem.NotDone(key, err)
	case replayed:
		c.Replayed(key)
		return will, nil
	}
	if will.HeadCares != cared {
		if err := setHeadCares(ctx, c, id, will.HeadCares); err != nil {
			return will, problem.NotDone(key, err)
		}
	}
	// Propose the parts. Only the first part can change the name, and only the last part uses the request's key.
	parts := split(b)
	if len(parts) > 1 {
		if err := steps(ctx, c, key, parts[:len(parts)-1], basis); err != nil {
			return will, err
		}
		basis = nil
	}
	result, err := c.ChangeIf(ctx, key, parts[len(parts)-1], basis)
	if err != nil {
		if len(parts) > 1 || will.HeadCares != cared {
			err = partly(key, err)
		}
		return will, err
	}
	will.UpdatedAt = result.Outcome.DecidedAt
	return will, nil
}

// decidedChange returns the change of a group that was decided under a key.
func decidedChange(tx *store.ReadTx, c *access.Caller, key string) (change attendance.GroupChange, known bool, err error) {
	row, known, err := tx.Key(c.Principal(), key)
	if err != nil || !known {
		return change, false, err
	}
	e, err := tx.Event(row.Seq)
	if err != nil {
		return change, false, err
	}
	change, _ = e.Detail.(attendance.GroupChange) // zero for another command
	return change, true, nil
}

// allows reports whether the decided change d could have come from c. If so, a request with the same key is a retry.
// Otherwise it has reused the key.
func (c GroupChange) allows(d attendance.GroupChange) bool {
	return (c.Name == "" || c.Name == d.Group.Name) && (c.Kind == 0 || c.Kind == d.Group.Kind) &&
		c.Members.allows(d.AddedMembers, d.RemovedMembers) && c.Teachers.allows(d.AddedTeachers, d.RemovedTeachers)
}

// steps proposes, in order, the parts of a change that precede its last command. key appears only in errors.
func steps(
	ctx context.Context, c *access.Caller, key string, parts []attendance.PutGroup, basis *attendance.Basis,
) error {
	for i, part := range parts {
		if _, err := c.StepIf(ctx, part, basis); err != nil {
			if i > 0 {
				return partly(key, err)
			}
			return problem.NotDone(key, err)
		}
		basis = nil
	}
	return nil
}

// partly returns the problem of a change that failed after some of its commands had succeeded. Unless err is a refusal,
// the problem tells the client to retry under key.
func partly(key string, err error) error {
	if problem.Of(err).IsRefusal() {
		return problem.NotDone(key, err)
	}
	p := problem.New(problem.CodePartlyDone, "Some of the people were changed. Send the same request again under the same idempotency key "+
		"to continue.").Because(err)
	p.Key = key
	return p
}

// IsClassInUse reports whether a group is a class that has an active pupil today or on a later day.
func IsClassInUse(s *access.Scope, g attendance.Group) (bool, error) {
	if g.Kind != attendance.Class {
		return false, nil
	}
	users, err := unchecked.Tx(s).PeopleDuring(g.ID, s.Today().Onwards())
	if err != nil {
		return false, err
	}

	for _, id := range users[store.Member] {
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return false, err
		}
		if u.Active && u.Role == attendance.Student {
			return true, nil
		}
	}
	return false, nil
}

// DeleteGroup deletes a group; its people stay. A group with too many people for one
// command is emptied first.
func DeleteGroup(ctx context.Context, c *access.Caller, key string, id uint64) error {
	var empty []attendance.PutGroup // the commands that empty a large group
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		g, err := s.Group(id)
		if errors.Is(err, store.ErrNotFound) {
			// A retry finds the group deleted. It goes on, and gets the first outcome.
			if before, known, err := decidedChange(unchecked.Tx(s), c, key); err != nil ||
				(known && before.Group.ID == id) {
				return err
			}
		}
		if err != nil || g.Members+g.Teachers <= attendance.MaxDeletedMembers {
			return err
		}
		none := Edit{Whole: new([]uint64)}
		b, _, err := GroupChange{Members: none, Teachers: none}.plan(unchecked.Tx(s), g)
		if err != nil {
			return err
		}
		empty = split(b)
		return nil
	})
	if errors.Is(err, store.ErrNotFound) {
		return err
	}
	if err != nil {
		return problem.NotDone(key, err)
	}
	if err := steps(ctx, c, key, empty, nil); err != nil {
		return err
	}
	_, err = c.Change(ctx, key, attendance.DeleteGroup{GroupID: id})
	if err != nil && len(empty) > 0 {
		return partly(key, err)
	}
	return err
}

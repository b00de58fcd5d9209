package people

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file lists, creates and changes users: pupils, teachers and administrators. Lists contain only the users whom
// the caller may see, and mask the card numbers and PINs that the caller may not read.

// People performs the changes that need further dependencies besides a caller, such as a password hasher.
type People struct {
	access.Cluster
	// Hash returns the hash of a password, or "" for "".
	Hash func(ctx context.Context, password string) (string, error)
}

// filtered reads items with page, in the order of their ids, and returns up to limit items that keeps accepts. next is
// the id after which the list continues, or 0. Unless isSearch is set, it stops after input.MaxPages pages, so the
// result may be short although next is set.
func filtered[T any](
	page func(after uint64) ([]T, error), keeps func(T) bool, id func(T) uint64, after uint64, limit int,
	isSearch bool,
) (kept []T, next uint64, err error) {
	for read := 0; isSearch || read < input.MaxPages; read++ {
		all, err := page(after)
		if err != nil {
			return nil, 0, err
		}
		for _, item := range all {
			if !keeps(item) {
				continue
			}
			if len(kept) == limit {
				return kept, id(kept[limit-1]), nil
			}
			kept = append(kept, item)
		}
		if len(all) < store.MaxPage {
			return kept, 0, nil
		}
		after = id(all[len(all)-1])
	}
	return kept, after, nil
}

// UserFilter selects users; its zero value selects all.
type UserFilter struct {
	Role       attendance.Role       // 0 for all
	Active     *bool                 // nil for all
	Identifier attendance.Identifier // zero for all
	Group      uint64                // 0 for all

	text search // zero for all
}

// ReadUserFilter reads the parameters q, role, active, group and identifier.
func ReadUserFilter(q *input.Query) UserFilter {
	f := UserFilter{text: newSearch(q.Text("q")), Group: q.ID("group"), Identifier: queryIdentifier(q)}
	if s := q.Text("role"); s != "" {
		role, ok := attendance.ParseRole(s)
		if !ok {
			q.Wrong("role", invalid.Choice, "student, teacher, admin")
		}
		f.Role = role
	}
	if q.Text("active") != "" {
		f.Active = new(q.Flag("active"))
	}
	return f
}

// IsZero reports whether the filter selects all users.
func (f UserFilter) IsZero() bool { return f == UserFilter{} }

func (f UserFilter) keeps(u attendance.User) bool {
	return (f.Role == 0 || u.Role == f.Role) && (f.Active == nil || u.Active == *f.Active) &&
		(f.Identifier.Kind == 0 || u.Has(f.Identifier)) &&
		(f.text.folded == "" || f.text.fit(u, names.Key(u.Name)) != names.None)
}

// check returns a problem unless the caller may use the filter.
func (f UserFilter) check(s *access.Scope) error {
	if f.Group == 0 {
		return nil
	}
	return s.NeedGroup(f.Group)
}

// Users returns, by id, up to limit users who match f and whom the caller may see, starting after the id after. next is
// the id after which the list continues, or 0. Unless f has a text, a page may be short and still have a next one. The
// users are masked as by [access.Scope.Shown].
func Users(s *access.Scope, f UserFilter, after uint64, limit int) (users []attendance.User, next uint64, err error) {
	if err := f.check(s); err != nil {
		return nil, 0, err
	}
	page := func(after uint64) ([]attendance.User, error) { return shownPage(s, f, after) }
	return filtered(page, f.keeps, func(u attendance.User) uint64 { return u.ID }, after, limit, f.text.folded != "")
}

// shownPage returns a page of users with only the fields that the caller may see. A filter then cannot confirm a
// guessed PIN.
func shownPage(s *access.Scope, f UserFilter, after uint64) ([]attendance.User, error) {
	page, err := userPage(s, f, after)
	if err != nil {
		return nil, err
	}

	for i, u := range page {
		if s.KnowsOnlyFromClub(f.Group, u.ID) { // A client needs the names to enter a meeting.
			u = attendance.User{
				ID: u.ID, Name: u.Name, Role: u.Role, Active: u.Active, CreatedAt: u.CreatedAt, UpdatedAt: u.UpdatedAt,
			}
		}
		if page[i], err = s.Shown(u); err != nil {
			return nil, err
		}
	}
	return page, nil
}

// userPage returns up to store.MaxPage visible users that follow the id after. It uses an index for the filter's group
// or identifier if it can, but does not apply the rest of the filter.
func userPage(s *access.Scope, f UserFilter, after uint64) ([]attendance.User, error) {
	var ids []uint64
	switch group := f.Group; {
	case group != 0:
		members := unchecked.Tx(s).People(group, store.Member, after, store.MaxPage)
		ids = attendance.Union(members, unchecked.Tx(s).People(group, store.Responsible, after, store.MaxPage))
		ids = ids[:min(len(ids), store.MaxPage)]
	case s.Everyone() && f.Identifier.Kind != 0:
		u, err := unchecked.Tx(s).Holder(f.Identifier)
		if errors.Is(err, store.ErrNotFound) || (err == nil && u.ID <= after) {
			return nil, nil
		}
		return []attendance.User{u}, err
	case s.Everyone():
		return unchecked.Tx(s).Users(after, store.MaxPage)
	default:
		ids = s.Visible(after, store.MaxPage)
	}
	users := make([]attendance.User, len(ids))
	for i, id := range ids {
		var err error
		if users[i], err = unchecked.Tx(s).User(id); err != nil {
			return nil, err
		}
	}
	return users, nil
}

// Name reads the field name as the state machine accepts it.
func Name(in *input.Body) (string, bool) {
	s, ok := in.Text("name", attendance.MaxName)
	if ok {
		in.Check(attendance.CheckName(s))
	}
	return s, ok
}

// ReadUser reads the fields of a user that are present; id is 0 for a new one. The caller ends with in.Done.
func ReadUser(in *input.Body, id uint64) attendance.PutUser {
	b := attendance.PutUser{UserID: id, Active: in.Bool("active"), NonTeaching: in.Bool("non_teaching")}
	b.Name, _ = Name(in)
	if text, ok := in.Text("nickname", attendance.MaxName); ok {
		SetNickname(in, &b, text)
	}
	readIdentifiers(in, &b)
	b.Role = choice(in, "role", attendance.ParseRole, "student, teacher, admin")
	b.Sex = choice(in, "sex", attendance.ParseSex, "male, female")
	if id == 0 {
		in.Require("name", b.Name != "")
		in.Require("role", b.Role != 0)
		b.Active = cmp.Or(b.Active, new(true))
	}
	return b
}

// SetNickname adds a nickname to a command. An empty text removes it. If it is invalid, in has the error.
func SetNickname(in *input.Body, b *attendance.PutUser, text string) {
	b.Nickname = new(strings.TrimSpace(text))
	in.Check(attendance.CheckText("nickname", *b.Nickname, attendance.MaxName))
}

// SetOwnNickname changes the caller's nickname, which grants no permission. An empty text removes it.
func SetOwnNickname(ctx context.Context, c *access.Caller, key string, in *input.Body) error {
	b := attendance.PutUser{UserID: c.User.ID}
	text, _ := in.Text("nickname", attendance.MaxName)
	SetNickname(in, &b, text)
	if err := in.Done(); err != nil {
		return err
	}
	return actOnUser(ctx, c, key, b.UserID, b)
}

// choice reads a field that has one of a few names. It returns the zero value without one.
func choice[T any](in *input.Body, field string, parse func(string) (T, bool), names string) T {
	s, ok := in.Text(field, 16)
	v, known := parse(s)
	if ok && !known {
		in.Wrong(field, invalid.Choice, names)
	}
	return v
}

// CreateUser creates a user with a password, or without one for "". replayed reports that
// an earlier request under the key created the user, with the password of that request.
func (p *People) CreateUser(ctx context.Context, c *access.Caller, key string, b attendance.PutUser, password string) (
	u attendance.User, replayed bool, err error,
) {
	if b, err = withoutMasked(b, attendance.User{}); err != nil {
		return u, false, err
	}
	if b.PasswordHash, err = p.Hash(ctx, password); err != nil {
		return u, false, err
	}
	result, err := putUser(ctx, c, key, b)
	if err != nil {
		return u, false, err
	}
	at := result.Outcome.DecidedAt
	return b.Apply(attendance.User{ID: result.Outcome.ID, CreatedAt: at, UpdatedAt: at}), result.Outcome.Replayed, nil
}

// ChangeUser changes a user and returns the user as stored by that change. A card or PIN that is sent back in its
// masked form, such as ******7489, stays as it is. A pupil who gets another role leaves her classes.
func ChangeUser(ctx context.Context, c *access.Caller, key string, b attendance.PutUser) (u attendance.User, err error) {
	if err := c.Need(ctx, b.UserID); err != nil {
		return u, err
	}

	if slices.ContainsFunc(b.Identifiers, attendance.Identifier.IsMasked) {
		_, err = c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
			u, err = unchecked.Tx(s).User(b.UserID)
			return err
		})
		if err != nil {
			return u, err
		}
		if b, err = withoutMasked(b, u); err != nil || b.IsEmpty() {
			return u, err
		}
	}

	if b.Active != nil && !*b.Active {
		c.BeginAct(attendance.DepartureAct, key)
	}
	// The classes come first, because only the old role shows that a repeated request must still end them.
	if err := leaveClassesAsStaff(ctx, c, key, b); err != nil {
		return u, err
	}
	result, err := putUser(ctx, c, key, b)
	if err != nil {
		return u, err
	}
	change, err := access.DetailOf[attendance.UserChange](ctx, c, key, result)
	if err != nil {
		return attendance.User{}, err
	}
	return change.User, nil
}

// DeactivateUser keeps a user from signing in and checking in. It can be undone as a departure.
func DeactivateUser(ctx context.Context, c *access.Caller, key string, id uint64) error {
	c.BeginAct(attendance.DepartureAct, key)
	return actOnUser(ctx, c, key, id, attendance.DeactivateUser{UserID: id})
}

// EraseUser deletes the personal data of a deactivated user for good.
func EraseUser(ctx context.Context, c *access.Caller, key string, id uint64) error {
	return actOnUser(ctx, c, key, id, attendance.EraseUser{UserID: id})
}

// EndSignIns signs a user out everywhere.
func EndSignIns(ctx context.Context, c *access.Caller, key string, id uint64) error {
	return actOnUser(ctx, c, key, id, attendance.BumpSignInEpoch{UserID: id})
}

// actOnUser proposes a command about a user, if the caller may act for that user.
func actOnUser(ctx context.Context, c *access.Caller, key string, id uint64, body attendance.Body) error {
	if err := c.Need(ctx, id); err != nil {
		return err
	}
	_, err := c.Change(ctx, key, body)
	return err
}

// All returns all users by id. It yields only a problem unless the caller sees everyone.
func All(s *access.Scope) iter.Seq2[attendance.User, error] {
	if err := s.NeedEveryone(); err != nil {
		return func(yield func(attendance.User, error) bool) { yield(attendance.User{}, err) }
	}
	return unchecked.Tx(s).AllUsers()
}

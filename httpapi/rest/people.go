package rest

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// This file serves users, groups (such as classes) and the tokens of devices and API clients. An access.Scope is a read
// transaction with the caller's permissions. Its Need methods return an error unless the caller may see the object.

func (a *API) getUsers(r *auth.Request) error {
	q := r.FreshQuery("q", "role", "active", "group", "identifier", "limit", "cursor")
	limit, after, filter := q.Limit(), q.ID("cursor"), people.ReadUserFilter(q)
	return sendList(r, q, func(s *access.Scope, page *web.List[userJSON]) (string, error) {
		if s.Everyone() && filter.IsZero() {
			page.Total = new(s.Meta().Users)
		}
		users, next, err := people.Users(s, filter, after, limit)
		if err != nil {
			return "", err
		}
		for _, u := range users {
			page.Items = append(page.Items, jsonUser(u))
		}
		return web.Cursor(next), nil
	})
}

// userDetailJSON is a user with her groups. Groups contains the current memberships, and Memberships all of them.
type userDetailJSON struct {
	userJSON
	Groups      []membershipJSON `json:"groups"`
	Memberships []membershipJSON `json:"memberships"`
	HasPassword *bool            `json:"has_password,omitempty"` // for administrators
	web.Freshness
}

func (a *API) getUser(r *auth.Request) error {
	var out userDetailJSON
	fresh, err := readOne(r, r.FreshQuery(), func(s *access.Scope, id uint64) error {
		if err := s.Need(id); err != nil {
			return err
		}
		u, err := s.User(id)
		if err != nil {
			return err
		}
		if u, err = s.Shown(u); err != nil { // Shown masks card numbers and PINs for most callers.
			return err
		}

		out = userDetailJSON{userJSON: jsonUser(u), Groups: []membershipJSON{}, Memberships: []membershipJSON{}}
		if s.Everyone() {
			has, err := s.HasPassword(id)
			if err != nil {
				return err
			}
			out.HasPassword = &has
		}
		groups, err := people.Memberships(s, id)
		if err != nil {
			return err
		}
		for _, g := range groups {
			if g.Archived { // The group was deleted, so the client could not fetch it.
				continue
			}
			out.Memberships = append(out.Memberships, jsonMembership(g))
			if g.Current {
				out.Groups = append(out.Groups, jsonMembership(g))
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	out.Freshness = fresh
	return r.SendJSON(http.StatusOK, out)
}

func (a *API) postUser(r *auth.Request) error {
	in := r.ReadJSON()
	b := people.ReadUser(in, 0)
	password, _ := password.ReadNew(in)
	if err := in.Done(); err != nil {
		return err
	}
	key, err := r.IdempotencyKey()
	if err != nil {
		return err
	}
	u, _, err := a.People.CreateUser(r.Context(), r.Caller, key, b, password)
	if err != nil {
		return err
	}
	r.Header().Set("Location", fmt.Sprintf("%s/users/%d", web.Prefix, u.ID))
	return r.SendJSON(http.StatusCreated, jsonUser(u))
}

func (a *API) patchUser(r *auth.Request) error { return changeUser(r, people.ReadUser) }

// identifierKind returns the kind of identifier that the path names, such as a card or a student number.
func identifierKind(r *auth.Request) (attendance.IdentifierKind, error) {
	kind, known := attendance.ParseIdentifierKind(r.Var("kind"))
	if !known {
		return 0, problem.NotFound(fmt.Sprintf("The kinds of identifier are %v.", attendance.IdentifierKinds()))
	}
	return kind, nil
}

func (a *API) putIdentifier(r *auth.Request) error {
	kind, err := identifierKind(r)
	if err != nil {
		return err
	}
	return changeUser(r, func(in *input.Body, id uint64) attendance.PutUser {
		return people.ReadIdentifier(in, id, kind)
	})
}

func (a *API) deleteIdentifier(r *auth.Request) error {
	kind, err := identifierKind(r)
	if err != nil {
		return err
	}
	return actByID(r, func(ctx context.Context, c *access.Caller, key string, id uint64) error {
		return people.RemoveIdentifier(ctx, c, key, id, kind)
	})
}

// changeUser makes the change that read returns for the user in the path, and sends the user.
func changeUser(r *auth.Request, read func(in *input.Body, id uint64) attendance.PutUser) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	b, key, err := readBody(r, func(in *input.Body) (attendance.PutUser, error) {
		b := read(in, id)
		err := in.Done()
		if err == nil && b.IsEmpty() {
			err = problem.InvalidField("", invalid.NoChange)
		}
		return b, err
	})
	if err != nil {
		return err
	}
	u, err := people.ChangeUser(r.Context(), r.Caller, key, b)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, jsonUser(u))
}

// getUsersExport sends the list of people as a file that POST /imports reads.
func (a *API) getUsersExport(r *auth.Request) error {
	q := r.FreshQuery("q", "role", "active", "class", "lacks", "format", "lang", "spreadsheet")
	if q.Text("format") == "json" {
		q.Wrong("format", invalid.Choice, strings.Join(fileFormats, ", "))
	}
	form := sheet.FormOf(cmp.Or(fileFormat(r, q), sheet.XLSX.Extension()), q.Flag("spreadsheet"))
	filter, tag := people.ReadDirectoryFilter(q), fileLanguage(q)
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}

	var list roster.Download
	fresh, err := r.Read(how, func(s *access.Scope) (err error) {
		list, err = roster.ReadDownload(s, filter)
		return err
	})
	if err != nil {
		return err
	}
	lang := a.Language(tag)
	return a.sendTables(r, list.Filename(lang, form), form, fresh, list.Table(lang))
}

// removalJSON identifies the event of a removal, by which it can be undone.
type removalJSON struct {
	Seq uint64 `json:"seq"`
}

func (a *API) postUserRemoval(r *auth.Request) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	key, err := r.IdempotencyKey()
	if err != nil {
		return err
	}
	seq, err := people.RemoveUser(r.Context(), r.Caller, key, id)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, removalJSON{seq})
}

func (a *API) postErase(r *auth.Request) error { return actByID(r, people.EraseUser) }

func (a *API) deleteUser(r *auth.Request) error        { return actByID(r, people.DeactivateUser) }
func (a *API) deleteUserSignIns(r *auth.Request) error { return actByID(r, people.EndSignIns) }

// actByID is like act, for a change to the object whose id is in the path.
func actByID(r *auth.Request, change func(ctx context.Context, c *access.Caller, key string, id uint64) error) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	return act(r, func(key string) error { return change(r.Context(), r.Caller, key, id) })
}

func (a *API) postUserPassword(r *auth.Request) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	change, key, err := readBody(r, func(in *input.Body) (people.PasswordChange, error) {
		return people.ReadPasswordChange(in, r.Caller, id)
	})
	if err != nil {
		return err
	}
	if err := r.Need(r.Context(), id); err != nil {
		return err
	}
	s, err := a.Auth.SetPassword(r, key, change)
	if err != nil {
		return err
	}
	if s.Token == "" { // Only users who change their own password get a new session.
		return r.SendNothing()
	}
	return r.SendJSON(http.StatusOK, jsonSignIn(s))
}

// groupJSON is a group with all its members and teachers. These lists are never truncated; a page contains fewer groups
// instead.
type groupJSON struct {
	ID          uint64   `json:"id"`
	Name        string   `json:"name"`
	Kind        string   `json:"kind"`
	Members     []uint64 `json:"members"`
	Teachers    []uint64 `json:"teachers"`
	MemberCount uint64   `json:"member_count"`
	HeadCares   bool     `json:"head_cares"`
	CreatedAt   web.Time `json:"created_at"`
	UpdatedAt   web.Time `json:"updated_at"`
}

func jsonGroup(g people.Group) groupJSON {
	return groupJSON{
		ID: g.ID, Name: g.Name, Kind: g.Kind.String(), MemberCount: g.Members, HeadCares: g.HeadCares,
		Members: append([]uint64{}, g.MemberIDs...), Teachers: append([]uint64{}, g.TeacherIDs...),
		CreatedAt: web.Time(g.CreatedAt), UpdatedAt: web.Time(g.UpdatedAt),
	}
}

// maxListed bounds the people in the groups of one page. One group always fits.
const maxListed = 20_000

func (a *API) getGroups(r *auth.Request) error {
	q := r.FreshQuery("q", "kind", "limit", "cursor")
	limit, after, filter := q.Limit(), q.ID("cursor"), people.ReadGroupFilter(q)
	return sendList(r, q, func(s *access.Scope, page *web.List[groupJSON]) (string, error) {
		if s.Everyone() && filter.IsZero() {
			page.Total = new(s.Meta().Groups)
		}
		groups, next, err := people.Groups(s, filter, after, limit)
		if err != nil {
			return "", err
		}
		listed := uint64(0)
		for i, g := range groups {
			listed += g.Members + g.Teachers
			if i > 0 && listed > maxListed {
				next = groups[i-1].ID
				break
			}
			group, err := people.ReadGroup(s, g)
			if err != nil {
				return "", err
			}
			page.Items = append(page.Items, jsonGroup(group))
		}
		return web.Cursor(next), nil
	})
}

type groupStateJSON struct {
	groupJSON
	web.Freshness
}

func (a *API) getGroup(r *auth.Request) error {
	var out people.Group
	q := r.FreshQuery("date")
	day, hasDay := q.Day("date")
	fresh, err := readOne(r, q, func(s *access.Scope, id uint64) error {
		refused := s.NeedGroup(id)
		if hasDay {
			refused = s.NeedGroupDuring(id, day.Only())
		}
		g, err := s.Group(id)
		if err := cmp.Or(refused, err); err != nil {
			return err
		}
		if hasDay {
			out, err = people.ReadGroupOn(s, g, day)
		} else {
			out, err = people.ReadGroup(s, g)
		}
		return err
	})
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, groupStateJSON{jsonGroup(out), fresh})
}

func (a *API) postGroup(r *auth.Request) error {
	change, key, err := readBody(r, people.ReadNewGroup)
	if err != nil {
		return err
	}
	g, err := people.CreateGroup(r.Context(), r.Caller, key, change)
	if err != nil {
		return err
	}
	r.Header().Set("Location", fmt.Sprintf("%s/groups/%d", web.Prefix, g.ID))
	return r.SendJSON(http.StatusCreated, jsonGroup(g))
}

func (a *API) patchGroup(r *auth.Request) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	change, key, err := readBody(r, people.ReadGroupChange)
	if err != nil {
		return err
	}
	g, err := people.ChangeGroup(r.Context(), r.Caller, key, id, change)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, jsonGroup(g))
}

func (a *API) deleteGroup(r *auth.Request) error { return actByID(r, people.DeleteGroup) }

type tokenJSON struct {
	ID        uint64   `json:"id"`
	Name      string   `json:"name"`
	Groups    []uint64 `json:"groups"`
	Revoked   bool     `json:"revoked"`
	CreatedAt web.Time `json:"created_at"`
	UpdatedAt web.Time `json:"updated_at"`
	Token     string   `json:"token,omitempty"`
	Scope     string   `json:"scope"`
	Code      string   `json:"pairing_code,omitempty"`
	PairBy    web.Time `json:"pair_by,omitzero"`
	Serial    string   `json:"serial,omitempty"`
	Direction string   `json:"direction,omitempty"`
	Owner     uint64   `json:"owner_id,omitempty"`
}

// jsonToken converts a token. secret is "" except in the response that creates the token. For a device that must be
// paired, the secret is the pairing code.
func jsonToken(t attendance.Token, secret string) tokenJSON {
	out := tokenJSON{
		ID: t.ID, Name: t.Name, Groups: append([]uint64{}, t.Groups...), Revoked: t.Revoked,
		CreatedAt: web.Time(t.CreatedAt), UpdatedAt: web.Time(t.UpdatedAt), Scope: t.Scope.String(), PairBy: web.Time(t.PairBy),
		Serial: t.Serial, Direction: people.Direction(t), Owner: t.Owner,
	}
	if t.Scope.NeedsPairing() {
		out.Code = secret
	} else {
		out.Token = secret
	}
	return out
}

func (a *API) getTokens(r *auth.Request) error {
	q := r.FreshQuery("limit", "cursor")
	limit, after := q.Limit(), q.ID("cursor")
	return sendList(r, q, func(s *access.Scope, page *web.List[tokenJSON]) (string, error) {
		tokens, next, err := people.Tokens(s, after, limit)
		if err != nil {
			return "", err
		}
		for _, t := range tokens {
			page.Items = append(page.Items, jsonToken(t, ""))
		}
		return web.Cursor(next), nil
	})
}

func (a *API) postToken(r *auth.Request) error {
	b, key, err := readBody(r, people.ReadToken)
	if err != nil {
		return err
	}
	t, secret, err := a.People.CreateToken(r.Context(), r.Caller, key, b)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusCreated, jsonToken(t, secret))
}

func (a *API) deleteToken(r *auth.Request) error { return actByID(r, people.RevokeToken) }

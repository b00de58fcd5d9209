package rest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
)

// A fact is a stored entity other than a user, a group or a check-in: for example a schedule, a leave note or a roll
// call. All kinds of facts share the same list, create, get, change and delete handlers in this file.

// collection serves the facts of one kind.
type collection struct{ kind facts.Kind }

// factRoutes returns the routes of all kinds of facts, with the permissions that package facts declares.
func factRoutes() (table []auth.Route) {
	for _, k := range facts.Kinds() {
		c, all := collection{k}, "/"+k.Collection
		one := all + "/{id}"
		table = append(table,
			get(all, k.Permissions.List, c.list),
			post(all, k.Permissions.Create, c.post),
			get(one, k.Permissions.Get, c.get),
			patch(one, k.Permissions.Change, c.patch),
			del(one, k.Permissions.Delete, c.delete),
		)
	}
	table = append(table, post("/roll-calls", access.Staff.About(access.OneGroup), postRollCall))
	// A kind omits an operation by declaring no permissions for it.
	return slices.DeleteFunc(table, func(r auth.Route) bool { return r.Access == access.Access{} })
}

func jsonFact(f attendance.Fact) json.RawMessage {
	if g, ok := f.Content.(attendance.Guardian); ok {
		return eventjson.AppendGuardian(nil, f, g)
	}
	return eventjson.AppendFact(nil, f)
}

func (c collection) list(r *auth.Request) error {
	q := r.FreshQuery(c.kind.ListParams()...)
	l := c.kind.ReadList(q)
	return sendList(r, q, func(s *access.Scope, page *web.List[json.RawMessage]) (string, error) {
		found, next, err := l.Page(s)
		if err != nil {
			return "", err
		}
		for _, f := range found {
			page.Items = append(page.Items, jsonFact(f))
		}
		return web.Cursor(next), nil
	})
}

func (c collection) get(r *auth.Request) error {
	var f attendance.Fact
	_, err := readOne(r, r.FreshQuery(), func(s *access.Scope, id uint64) (err error) {
		f, err = facts.Find(s, facts.Ref{Kind: c.kind.Of, ID: id})
		return err
	})
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, jsonFact(f))
}

func (c collection) post(r *auth.Request) error {
	f, err := c.put(r, 0)
	if err != nil {
		return err
	}
	return sendCreatedFact(r, f)
}

// postRollCall saves a roll call like a teacher's form.
func postRollCall(r *auth.Request) error {
	in := r.ReadJSON()
	key, err := r.IdempotencyKey()
	if err != nil {
		return err
	}
	answers, err := register.ReadAnswers(in)
	if err != nil {
		return err
	}

	f, err := register.TakeRollCall(r.Context(), r.Caller, key, answers)
	if err != nil {
		return err
	}
	return sendCreatedFact(r, f)
}

func sendCreatedFact(r *auth.Request, f attendance.Fact) error {
	r.Header().Set("Location", fmt.Sprintf("%s/%d", r.Route.Path, f.ID))
	return r.SendJSON(http.StatusCreated, jsonFact(f))
}

func (c collection) patch(r *auth.Request) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	f, err := c.put(r, id)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, jsonFact(f))
}

// put changes the fact with this id, or creates a fact if id is 0.
func (c collection) put(r *auth.Request, id uint64) (attendance.Fact, error) {
	in := r.ReadJSON()
	key, err := r.IdempotencyKey()
	if err != nil {
		return attendance.Fact{}, err
	}
	return c.kind.Put(r.Context(), r.Caller, key, id, in)
}

func (c collection) delete(r *auth.Request) error { return deleteFact(r, c.kind.Of, 0) }

// deleteFact deletes the fact whose id is in the path. If since is not 0, it deletes only the version of a schedule
// that begins on that day.
func deleteFact(r *auth.Request, kind attendance.FactKind, since attendance.Day) error {
	return actByID(r, func(ctx context.Context, caller *access.Caller, key string, id uint64) error {
		return facts.Delete(ctx, caller, key, facts.Ref{Kind: kind, ID: id}, since)
	})
}

func deleteScheduleVersion(r *auth.Request) error {
	since, err := attendance.ParseDay(r.Var("since"))
	if err != nil || since == 0 {
		return problem.NotFound("A version is named by its first day, such as 2026-11-23.")
	}
	return deleteFact(r, attendance.ScheduleFact, since)
}

type namedJSON struct {
	ID   uint64 `json:"id"`
	Name string `json:"name"`
	Kind string `json:"kind"`
}

type ownHoursJSON struct {
	Items []namedJSON `json:"items"`
}

// getOwnHours serves GET /special-days/{id}/own-hours: the groups and people that keep their own hours on that special
// day. A special day is a calendar entry that overrides the weekly schedule, such as a holiday or a short day.
func getOwnHours(r *auth.Request) error {
	var owners []facts.ScheduleOwner
	if _, err := readOne(r, r.FreshQuery(), func(s *access.Scope, id uint64) error {
		f, err := facts.Find(s, facts.Ref{Kind: attendance.SpecialDayFact, ID: id})
		if err != nil {
			return err
		}
		if day, ok := f.Content.(attendance.SpecialDay); ok {
			owners, err = facts.OwnHours(s, day)
		}
		return err
	}); err != nil {
		return err
	}
	out := ownHoursJSON{Items: []namedJSON{}}
	for _, s := range owners {
		out.Items = append(out.Items, namedJSON{s.ID, s.Name, s.Kind})
	}
	return r.SendJSON(http.StatusOK, out)
}

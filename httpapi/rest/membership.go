package rest

import (
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
)

// This file serves dated changes of group memberships: a user joins a group, or a class is promoted to the next school
// year. A promotion can be undone.

// membershipJSON is a period during which a user belongs to a group. As is the role: member or teacher.
type membershipJSON struct {
	ID    uint64 `json:"id"`
	Name  string `json:"name"`
	Kind  string `json:"kind"`
	As    string `json:"as"`
	Since string `json:"since"`
	Until string `json:"until,omitempty"`
}

func jsonMembership(m people.Membership) membershipJSON {
	out := membershipJSON{ID: m.ID, Name: m.Name, Kind: m.Kind.String(), As: m.As, Since: m.Since.String()}
	if m.Until != attendance.Forever {
		out.Until = m.Until.String()
	}
	return out
}

func (a *API) postJoin(r *auth.Request) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	b, err := people.ReadJoin(r.ReadJSON(), id)
	if err != nil {
		return err
	}
	return act(r, func(key string) error {
		return changeLists(r, key, people.Commands{b}, func() error {
			return people.Join(r.Context(), r.Caller, key, b)
		})
	})
}

// changeLists calls save, which stores a change of group memberships. A backdated change can alter a month whose report
// is already closed. changeLists then names those months in the header X-Hadir-Closed-Months.
func changeLists(r *auth.Request, key string, change people.ListChange, save func() error) error {
	impact, err := people.Preview(r.Context(), r.Caller, change)
	if err != nil {
		return problem.NotDone(key, err)
	}
	if err := save(); err != nil {
		return err
	}
	if len(impact.Closed) > 0 {
		r.Header().Set("X-Hadir-Closed-Months", strings.Join(impact.Months(), ", "))
	}
	return nil
}

type promotionJSON struct {
	From   uint64   `json:"from"`
	To     uint64   `json:"to,omitempty"`
	On     string   `json:"on"`
	Users  []uint64 `json:"users"`
	Stayed []uint64 `json:"stayed,omitempty"`
}

// postPromote moves the pupils of a class up to their next class.
func (a *API) postPromote(r *auth.Request) error {
	b, key, err := readBody(r, people.ReadPromote)
	if err != nil {
		return err
	}
	var p people.Promoted
	if err := changeLists(r, key, b, func() (err error) {
		p, err = people.Promote(r.Context(), r.Caller, key, b)
		return err
	}); err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, promotionJSON{p.From, p.To, p.On.String(), p.Users, p.Stayed})
}

func (a *API) deletePromotion(r *auth.Request) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	return act(r, func(key string) error {
		return changeLists(r, key, people.Undos{id}, func() error {
			return people.UndoPromotion(r.Context(), r.Caller, key, id)
		})
	})
}

package rest

import (
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/people"
)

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
	return act(r, func(key string) error { return people.Join(r.Context(), r.Caller, key, b) })
}

type promotionJSON struct {
	From   uint64   `json:"from"`
	To     uint64   `json:"to,omitempty"`
	On     string   `json:"on"`
	Users  []uint64 `json:"users"`
	Stayed []uint64 `json:"stayed,omitempty"`
}

func (a *API) postPromote(r *auth.Request) error {
	b, key, err := readBody(r, people.ReadPromote)
	if err != nil {
		return err
	}
	p, err := people.Promote(r.Context(), r.Caller, key, b)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, promotionJSON{p.From, p.To, p.On.String(), p.Users, p.Stayed})
}

func (a *API) deletePromotion(r *auth.Request) error { return actByID(r, people.UndoPromotion) }

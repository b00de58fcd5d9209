package rest

import (
	"net/http"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/input"
	"hadir/school/people"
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
	in := r.ReadJSON()
	b := attendance.Join{GroupID: id, AsTeachers: in.Flag("as_teachers"), Period: people.RequiredDay(in, "since").Onwards()}
	b.Users, _ = in.IDs("users", people.MaxCommandIDs)
	if until, ok := in.Day("until"); ok {
		b.Until = until
	}
	if err := in.Done(); err != nil {
		return err
	}
	return act(r, func(key string) error {
		_, err := r.Change(r.Context(), key, b)
		return err
	})
}

type promotionJSON struct {
	From  uint64   `json:"from"`
	To    uint64   `json:"to,omitempty"`
	On    string   `json:"on"`
	Users []uint64 `json:"users"`
}

func readPromote(in *input.Body) (attendance.Promote, error) {
	b := attendance.Promote{From: in.ID("from"), To: in.ID("to"), On: people.RequiredDay(in, "on")}
	b.Except, _ = in.IDs("except", people.MaxCommandIDs)
	in.Require("from", b.From != 0)
	if in.Flag("graduate") != (b.To == 0) {
		in.Check(invalid.New("to", invalid.OneOf, "to, graduate"))
	}
	return b, in.Done()
}

func (a *API) postPromote(r *auth.Request) error {
	b, key, err := readBody(r, readPromote)
	if err != nil {
		return err
	}
	p, err := people.Promote(r.Context(), r.Caller, key, b)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, promotionJSON{p.From, p.To, p.On.String(), p.Users})
}

func (a *API) deletePromotion(r *auth.Request) error { return actByID(r, people.UndoPromotion) }

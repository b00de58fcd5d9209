package rest

import (
	"net/http"
	"slices"

	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/school/access"
	"hadir/school/input"
	"hadir/school/parents/notices"
)

func (a *API) noticeRoutes() []auth.Route {
	return []auth.Route{
		get("/notices", access.FrontDesk, a.getNotices),
		post("/notices/send", access.FrontDesk, decideNotices(false)),
		post("/notices/discard", access.FrontDesk, decideNotices(true)),
	}
}

// noticeJSON has no phone number: its last digits open the guardian's link.
type noticeJSON struct {
	ID            uint64        `json:"id"`
	UserID        uint64        `json:"user_id"`
	Name          string        `json:"name"`
	GroupID       uint64        `json:"group_id"`
	Class         string        `json:"class"`
	Guardian      string        `json:"guardian"`
	Date          string        `json:"date"`
	Session       uint8         `json:"session"`
	Type          string        `json:"type"`
	About         string        `json:"about"`
	Code          string        `json:"code,omitempty"`
	State         notices.State `json:"state"`
	Holds         []holdJSON    `json:"holds"`
	Released      bool          `json:"released"`
	FailedTries   uint32        `json:"failed_tries"`
	LostResponses uint32        `json:"lost_responses"`
	Fault         string        `json:"fault,omitempty"`
	DueAt         web.Time      `json:"due_at"`
	ExpiresAt     web.Time      `json:"expires_at"`
	UpdatedAt     web.Time      `json:"updated_at"`
}

type holdJSON struct {
	Reason notices.Reason `json:"reason"`
	Name   string         `json:"name,omitempty"`
	Since  web.Time       `json:"since,omitzero"`
	Count  int            `json:"count,omitempty"`
	Of     int            `json:"of,omitempty"`

	NotTaken bool `json:"not_taken,omitempty"`
}

func jsonNotice(n notices.Item) noticeJSON {
	out := noticeJSON{
		ID: n.ID, UserID: n.UserID, Name: n.Pupil, GroupID: n.GroupID, Class: n.Class, Guardian: n.Guardian,
		Date: n.Day.String(), Session: n.Session, Type: n.Type(), About: n.About.String(), Code: n.Code.String(),
		State: n.Shown, Holds: []holdJSON{}, Released: n.Released,
		FailedTries: n.Tries, LostResponses: n.Unsure, Fault: n.Fault,
		DueAt: web.Time(n.Due), ExpiresAt: web.Time(n.Expires), UpdatedAt: web.Time(n.At),
	}
	for _, h := range n.Holds {
		out.Holds = append(out.Holds, holdJSON{h.Reason, h.Name, web.Time(h.Since), h.Count, h.Of, h.NotTaken})
	}
	return out
}

func (a *API) getNotices(r *auth.Request) error {
	q := r.FreshQuery(append(notices.FilterParams(), "limit", "cursor")...)
	filter, after, limit := notices.ReadFilter(q), q.ID("cursor"), q.Limit()
	report := a.Notices.LeadersReport(r.Context())
	return sendList(r, q, func(s *access.Scope, page *web.List[noticeJSON]) (next string, err error) {
		items, err := notices.List(s, filter, report)
		if err != nil {
			return "", err
		}
		items = slices.DeleteFunc(items, func(n notices.Item) bool { return n.ID <= after })
		if len(items) > limit {
			items, next = items[:limit], web.Cursor(items[limit-1].ID)
		}
		err = notices.AddNames(s.ReadTx, items)
		for _, n := range items {
			page.Items = append(page.Items, jsonNotice(n))
		}
		return next, err
	})
}

type noticesDecidedJSON struct {
	Changed int `json:"changed"`
}

func decideNotices(discard bool) handler {
	read := func(in *input.Body) (notices.Decision, error) { return notices.ReadDecision(in, discard) }
	return func(r *auth.Request) error {
		decision, key, err := readBody(r, read)
		if err != nil {
			return err
		}
		changed, err := notices.Decide(r.Context(), r.Caller, key, decision)
		if err != nil {
			return err
		}
		return r.SendJSON(http.StatusOK, noticesDecidedJSON{changed})
	}
}

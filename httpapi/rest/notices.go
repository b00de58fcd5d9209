package rest

import (
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/parents/notices"
)

// A notice is a message to a guardian, for example that a pupil is absent. A hold is a reason why a notice is not sent
// yet, and staff may then send or discard it. A contact status says whether the guardians of one pupil have been told
// about the pupil's attendance in one session, which is a part of the school day such as the morning. Only the Raft
// leader sends notices, so the current holds come from the leader's report.

func (a *API) noticeRoutes() []auth.Route {
	list, pupil := access.Staff.About(access.People), access.Staff.About(access.Person)
	return []auth.Route{
		get("/notices", list, a.getNotices),
		post("/notices/send", pupil, decideNotices(false)),
		post("/notices/discard", pupil, decideNotices(true)),
		get("/notices/pupils", list, a.getContactStatuses),
		post("/notices/answer", pupil, a.answerContactStatus),
	}
}

// noticeJSON describes a message to a guardian. It omits the phone number, whose last digits open the guardian's link.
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
}

func jsonNotice(n notices.Item) noticeJSON {
	return noticeJSON{
		ID: n.ID, UserID: n.UserID, Name: n.Pupil, GroupID: n.GroupID, Class: n.Class, Guardian: n.Guardian,
		Date: n.Day.String(), Session: n.Session, Type: n.Type(), About: n.About.String(), Code: n.Code.String(),
		State: n.Shown, Holds: jsonHolds(n.Holds), Released: n.Released,
		FailedTries: n.Tries, LostResponses: n.Unsure, Fault: n.Fault,
		DueAt: web.Time(n.Due), ExpiresAt: web.Time(n.Expires), UpdatedAt: web.Time(n.At),
	}
}

func jsonHolds(all []notices.Hold) []holdJSON {
	out := []holdJSON{}
	for _, h := range all {
		out = append(out, holdJSON{h.Reason, h.Name, web.Time(h.Since), h.Count, h.Of})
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
		err = notices.AddNames(s, items)
		for _, n := range items {
			page.Items = append(page.Items, jsonNotice(n))
		}
		return next, err
	})
}

type noticesDecidedJSON struct {
	Changed int `json:"changed"`
}

// decideNotices returns the handler that releases held notices for sending, or discards them.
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

type contactStatusJSON struct {
	UserID    uint64         `json:"user_id"`
	Name      string         `json:"name"`
	GroupID   uint64         `json:"group_id"`
	Class     string         `json:"class"`
	Date      string         `json:"date"`
	Session   uint8          `json:"session"`
	Status    notices.Status `json:"status"`
	Open      bool           `json:"open"`
	Type      string         `json:"type"`
	NoticeIDs []uint64       `json:"notice_ids"`
	Holds     []holdJSON     `json:"holds"`
	Fault     string         `json:"fault,omitempty"`
	ToldAt    web.Time       `json:"told_at,omitzero"`
}

func jsonContactStatus(t notices.ContactStatus) contactStatusJSON {
	out := contactStatusJSON{
		UserID: t.UserID, Name: t.Pupil, GroupID: t.GroupID, Class: t.Class, Date: t.Day.String(), Session: t.Session,
		Status: t.Status, Open: t.Status.IsOpen(), Type: t.Message().Type(), NoticeIDs: []uint64{},
		Holds: jsonHolds(t.Holds), Fault: t.Message().Fault,
		ToldAt: web.Time(t.ToldAt),
	}
	for _, n := range t.Unsent {
		out.NoticeIDs = append(out.NoticeIDs, n.ID)
	}
	return out
}

func (a *API) getContactStatuses(r *auth.Request) error {
	report := a.Notices.LeadersReport(r.Context())
	return sendList(r, r.FreshQuery(), func(
		s *access.Scope, page *web.List[contactStatusJSON],
	) (next string, err error) {
		rolls, err := a.Rolls.All(s)
		if err != nil {
			return "", err
		}

		all, err := a.Notices.ContactStatuses(s, rolls)
		if err != nil {
			return "", err
		}
		all.ApplyHolds(report)
		for _, t := range all {
			page.Items = append(page.Items, jsonContactStatus(t))
		}
		return "", nil
	})
}

func (a *API) answerContactStatus(r *auth.Request) error {
	answer, key, err := readBody(r, notices.ReadAnswer)
	if err != nil {
		return err
	}

	changed, err := a.Notices.Answer(r.Context(), r.Caller, key, answer)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, noticesDecidedJSON{changed})
}

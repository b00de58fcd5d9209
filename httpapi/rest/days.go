package rest

import (
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/register"
)

// This file serves GET /days: the attendance code of each person for each session of a day, such as present, late or
// sick. The codes are computed on each request, and can change with time alone: a pupil who has not come yet
// becomes absent.

// daysJSON is a page of days. NextChangeAt is the earliest such change on the page, so that a client knows when to ask
// again. Incomplete lists the reasons why check-ins may be missing.
type daysJSON struct {
	web.List[dayJSON]
	NextChangeAt web.Time           `json:"next_change_at"`
	Incomplete   incomplete.Reasons `json:"incomplete"`
}

type dayJSON struct {
	UserID       uint64     `json:"user_id"`
	Date         string     `json:"date"`
	Sessions     []markJSON `json:"sessions"`
	NextChangeAt web.Time   `json:"next_change_at"`
	Pending      []uint64   `json:"pending_claims,omitempty"`
}

// markJSON is one person's attendance in one session.
type markJSON struct {
	Code         string            `json:"code"`
	Late         attendance.Minute `json:"late_minutes"`
	LeftEarly    attendance.Minute `json:"left_early_minutes"`
	Flags        []string          `json:"flags"`
	ArrivedAt    web.Time          `json:"arrived_at"`
	LeftAt       web.Time          `json:"left_at"`
	NotInClassAt web.Time          `json:"not_in_class_at,omitzero"`
	Leave        attendance.Minute `json:"leave_minutes,omitzero"`
}

func jsonDay(d register.EvaluatedDay) dayJSON {
	out := dayJSON{d.UserID, d.Day.String(), make([]markJSON, len(d.Marks)), web.Time(d.NextChange), d.Pending}
	for i, m := range d.Marks {
		out.Sessions[i] = markJSON{
			m.Code.String(), m.Late, m.LeftEarly, m.Flags.Names(), web.Time(m.ArrivedAt), web.Time(m.LeftAt), web.Time(m.NotInClassAt),
			m.Leave,
		}
	}
	return out
}

func (a *API) getDays(r *auth.Request) error {
	q := r.FreshQuery(register.DaysParams...)
	var page []register.EvaluatedDay
	var next uint64
	var days register.Days
	missing := r.Incomplete()
	fresh, err := r.Read(q.Fresh(), func(s *access.Scope) (err error) {
		days = register.ReadDays(q, s.Today(), s.Now())
		if err := q.Done(); err != nil {
			return err
		}
		page, next, err = days.Page(s)
		return err
	})
	if err != nil {
		return err
	}
	out := daysJSON{List: web.NewList[dayJSON](nil, web.Cursor(next), fresh), Incomplete: missing.On(days.Days())}
	for _, d := range page {
		out.Items = append(out.Items, jsonDay(d))
		out.Incomplete |= missing.On(d.Day.Only()) // A running night session may belong to another day.
		if at := web.Time(d.NextChange); at != 0 && (out.NextChangeAt == 0 || at < out.NextChangeAt) {
			out.NextChangeAt = at
		}
	}
	return r.SendJSON(http.StatusOK, out)
}

package rest

import (
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/admin"
)

// settingsJSON contains the only setting that /settings offers: the first day on which attendance counts.
type settingsJSON struct {
	CountsFrom string `json:"counts_from"`
}

func sendSettings(r *auth.Request, p attendance.Params) error {
	return r.SendJSON(http.StatusOK, settingsJSON{attendance.FormatCountsFrom(p.CountsFrom)})
}

func getSettings(r *auth.Request) error {
	q := r.FreshQuery()
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}
	var p attendance.Params
	if _, err := r.Read(how, func(s *access.Scope) error {
		p = s.Params()
		return nil
	}); err != nil {
		return err
	}
	return sendSettings(r, p)
}

func patchSettings(r *auth.Request) error {
	day, key, err := readBody(r, admin.ReadCountsFrom)
	if err != nil {
		return err
	}
	p, err := admin.SetCountsFrom(r.Context(), r.Caller, key, day)
	if err != nil {
		return err
	}
	return sendSettings(r, p)
}

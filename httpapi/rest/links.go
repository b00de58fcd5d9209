package rest

import (
	"cmp"
	"fmt"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/home"
)

// This file serves guardians' links. Each pupil has one secret URL, with which a guardian opens the pupil's page
// without an account. The school hands it out on a printed slip. Showing a link is recorded in the audit trail.

func (a *API) linkRoutes() []auth.Route {
	const path = "/users/{id}/guardian-link"
	pupil, class := access.Staff.About(access.Person), access.Staff.About(access.OneGroup)
	return []auth.Route{
		get(path, pupil, a.getLink),
		post(path, pupil, a.postLink),
		del(path+"/lock", pupil, deleteLinkLock),
		post("/groups/{id}/guardian-links/replace", class, a.replaceAll(attendance.GuardianLinks)),
		post("/groups/{id}/printed-cards/replace", access.Admins, a.replaceAll(attendance.PrintedCards)),
	}
}

type linkJSON struct {
	UserID     uint64 `json:"user_id"`
	URL        string `json:"url"`
	HasPhone   bool   `json:"has_phone"`
	WrongTries int    `json:"wrong_tries"`
	Locked     bool   `json:"locked"`
	LastDay    string `json:"last_day"`
	web.Freshness
}

// addressedSlip is the slip of a guardian's link, with the settings that determine the link's URL.
type addressedSlip struct {
	link.Slip
	way home.Settings // how the school is reached from home
}

func readSlip(s *access.Scope, pupil uint64) (slip addressedSlip, err error) {
	if slip.Slip, err = link.ReadSlip(s, pupil); err != nil {
		return slip, err
	}
	slip.way, err = home.Read(s, s.Hosting())
	return slip, err
}

var errNoLinkYet = problem.NotFound("The pupil has no link yet. POST to this path creates it.")

func (a *API) getLink(r *auth.Request) error {
	var slip addressedSlip
	fresh, err := readOne(r, r.FreshQuery(), func(s *access.Scope, pupil uint64) (err error) {
		slip, err = readSlip(s, pupil)
		return err
	})
	if err != nil {
		return err
	}
	if err := link.RecordShown(r.Context(), r.Caller, 0, slip.Slip); err != nil {
		return err
	}
	return a.sendLink(r, slip, fresh)
}

// postLink creates or replaces a link, and responds with the current link.
func (a *API) postLink(r *auth.Request) error {
	pupil, errID := r.PathID()
	key, err := r.IdempotencyKey()
	if err := cmp.Or(errID, err); err != nil {
		return err
	}
	if err := link.Replace(r.Context(), r.Caller, a.Rand, key, pupil); err != nil {
		return err
	}

	var slip addressedSlip
	fresh, err := r.Read(cluster.Read{MinIndex: r.Trace().Index}, func(s *access.Scope) (err error) {
		slip, err = readSlip(s, pupil)
		return err
	})
	if err == nil {
		err = link.RecordShown(r.Context(), r.Caller, 0, slip.Slip)
	}
	if err != nil { // The link is already replaced. Ask for a retry under the same key, which returns the new link.
		return problem.NotDone(key, fmt.Errorf("%w: %w", cluster.ErrUnknown, err))
	}
	return a.sendLink(r, slip, web.FreshnessOf(fresh))
}

// deleteLinkLock unlocks a link whose slip has expired, or that wrong digits of a phone number have locked.
func deleteLinkLock(r *auth.Request) error { return actByID(r, link.Unlock) }

func (a *API) sendLink(r *auth.Request, slip addressedSlip, fresh web.Freshness) error {
	if !slip.Link.IsIssued() {
		return errNoLinkYet
	}
	return r.SendJSON(http.StatusOK, linkJSON{
		UserID: slip.Pupil.ID, URL: a.LinkAddress(r, slip.way, slip.Link), HasPhone: slip.HasPhone,
		WrongTries: slip.Link.WrongTries(), Locked: slip.Locked || slip.IsExpired, LastDay: slip.LastDay.String(),
		Freshness: fresh,
	})
}

type replacedJSON struct {
	UserIDs []uint64 `json:"user_ids"`
}

// replaceAll returns the handler that replaces the guardians' links or the printed cards of a whole group.
func (a *API) replaceAll(kind attendance.PrintedSecret) handler {
	return func(r *auth.Request) error {
		group, errID := r.PathID()
		key, err := r.IdempotencyKey()
		if err := cmp.Or(errID, err); err != nil {
			return err
		}

		users, err := people.ReplaceAll(r.Context(), r.Caller, a.Rand, key, kind, group)
		if err != nil {
			return err
		}
		return r.SendJSON(http.StatusOK, replacedJSON{UserIDs: append([]uint64{}, users...)})
	}
}

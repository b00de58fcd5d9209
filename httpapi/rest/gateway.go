package rest

import (
	"errors"
	"net/http"
	"time"

	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
)

// This file serves the settings of the message gateway: the external HTTP service through which the school sends
// messages to guardians. A trial is a test message.

func (a *API) gatewayRoutes() []auth.Route {
	return []auth.Route{
		get("/gateway", access.Admins, a.getGateway),
		put("/gateway", access.Admins, a.putGateway).ForSignIns(),
		del("/gateway", access.Admins, a.deleteGateway).ForSignIns(),
		post("/gateway/trial", access.Admins, a.postGatewayTrial),
	}
}

// gatewayJSON contains the fields of notices.ReadSettings, except the token.
type gatewayJSON struct {
	Enabled    bool             `json:"enabled"`
	URL        string           `json:"url"`
	Headers    string           `json:"headers"`
	Body       string           `json:"body"`
	Private    bool             `json:"private"`
	Pause      int64            `json:"pause_seconds"`
	Lateness   bool             `json:"lateness"`
	Arrivals   bool             `json:"arrivals"`
	SentHome   bool             `json:"sent_home"`
	Language   notices.Language `json:"language"`
	Absent     string           `json:"absent_text"`
	Late       string           `json:"late_text"`
	Retraction string           `json:"retraction_text"`
}

func (a *API) getGateway(r *auth.Request) error {
	q := r.FreshQuery()
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}
	var s notices.Settings
	_, err := r.Read(how, func(tx *access.Scope) (err error) {
		s, err = notices.StoredSettings(tx, a.ItemKeys)
		return err
	})
	switch {
	case errors.Is(err, items.ErrSealed):
		return problem.New(problem.CodeNotNow, "The settings belong to another cluster key: set them again.")
	case err != nil:
		return err
	case !s.IsSet():
		return problem.NotFound("No gateway is set.")
	}
	e, texts := s.Gateway, s.Templates()
	return r.SendJSON(http.StatusOK, gatewayJSON{
		Enabled: s.Enabled, URL: e.URL, Headers: e.Headers, Body: e.Body, Private: e.Private,
		Pause: int64(s.Pause / time.Second), Lateness: s.Lateness, Arrivals: s.Arrivals, Language: s.Language,
		SentHome: s.SentHome, Absent: texts.Absent, Late: texts.Late, Retraction: texts.Retraction,
	})
}

func (a *API) putGateway(r *auth.Request) error {
	s, key, err := readBody(r, notices.ReadSettings)
	if err != nil {
		return err
	}
	if err := notices.SetSettings(r.Context(), r.Caller, key, a.ItemKeys, s); err != nil {
		return err
	}
	return r.SendNothing()
}

func (a *API) deleteGateway(r *auth.Request) error {
	return act(r, func(key string) error { return notices.RemoveSettings(r.Context(), r.Caller, key, a.ItemKeys) })
}

type trialJSON struct {
	Sent   bool          `json:"sent"`
	Fault  gateway.Fault `json:"fault,omitempty"`
	Detail string        `json:"detail,omitempty"`
}

func (a *API) postGatewayTrial(r *auth.Request) error {
	to, key, err := readBody(r, notices.ReadRecipient)
	if err != nil {
		return err
	}
	r.WriteWithin(gateway.Timeout + web.ResponseTimeout)
	trial, err := notices.TryGateway(r.Context(), r.Caller, key, a.ItemKeys, to)
	if err != nil {
		return err
	}
	if failure := trial.Failure; failure != nil {
		return r.SendJSON(http.StatusOK, trialJSON{Fault: failure.Fault, Detail: failure.Error()})
	}
	return r.SendJSON(http.StatusOK, trialJSON{Sent: true})
}

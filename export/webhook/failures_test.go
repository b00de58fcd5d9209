package webhook

import (
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"testing"
)

// transport replaces the network of a hook.
type transport func() (status int, err error)

func (f transport) RoundTrip(*http.Request) (*http.Response, error) {
	status, err := f()
	if err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: status, Body: http.NoBody}, nil
}

// observedLeader returns a manual leader whose hook has begun, and its log.
func observedLeader(t *testing.T, e *endpoint) (*member, *runner, *strings.Builder) {
	a, r := manualLeader(t, e)
	log := &strings.Builder{}
	r.cfg.Log = slog.New(slog.NewTextHandler(log, nil))
	a.steps(1)
	return a, r, log
}

func TestPanicPausesTheHookAndLosesNoEvent(t *testing.T) {
	e := newEndpoint(t)
	a, r, log := observedLeader(t, e)
	a.note("x", "event")
	working := r.sender.client.Transport
	r.sender.client.Transport = transport(func() (int, error) { panic("a bug") })

	pause := r.guardedStep(t.Context())
	if s := a.status(); pause != minPause || s.State != Pausing || s.Reason != "webhook panicked: a bug" {
		t.Errorf("pause %s, status %+v", pause, s)
	}
	if !strings.Contains(log.String(), "transport.RoundTrip") {
		t.Errorf("the log lacks the stack:\n%s", log)
	}

	r.sender.client.Transport = working
	r.guardedStep(t.Context())
	if got := e.all(); len(got) != 1 || got[0] != "event" {
		t.Errorf("delivered %q", got)
	}
}

func TestEachCauseIsLoggedOnceUntilAnEventIsAccepted(t *testing.T) {
	a, r, log := observedLeader(t, newEndpoint(t))
	for _, phase := range []struct {
		status int
		err    error
		want   string
	}{
		{0, errors.New("connection refused"), "connection refused"},
		{http.StatusUnauthorized, nil, "status 401: check the secret"},
		{http.StatusForbidden, nil, "status 403: check the secret"},
		{http.StatusOK, nil, "webhook accepts events again"},
		{http.StatusUnauthorized, nil, "status 401: check the secret"},
	} {
		log.Reset()
		r.sender.client.Transport = transport(func() (int, error) { return phase.status, phase.err })
		a.note("x", "first")
		a.note("x", "second")
		a.steps(4)
		if strings.Count(log.String(), "\n") != 1 || !strings.Contains(log.String(), phase.want) {
			t.Errorf("want one line with %q in the log:\n%s", phase.want, log)
		}
	}
}

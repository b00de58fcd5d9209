package deploy_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/replicas"
	"github.com/hadir-school/hadir/tests/ports"
)

func TestComposeDemoAdmitsAnAudience(t *testing.T) {
	s := newProject(t)
	address := ports.Loopback(s.port) // The project has no installation, so this port is free.
	s.env = append(s.env, "HADIR_DEMO_AUDIENCE="+address)
	admin := s.startDemo(s.demoURL)

	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	p, err := replicas.Open(ctx, newDesktop(t), s.demoURL)
	must(t, err)
	phone, err := newDesktop(t).Page()
	must(t, err)
	must(t, p.JoinAudience(ctx, phone))

	outside := &client{t: t, base: "http://" + address, http: admin.http, token: admin.token}
	outside.wantStatus(http.StatusUnauthorized, "POST", checkIns, map[string]string{"type": "in"})
	for _, path := range []string{"/api/v1/session", "/n/node-1/api/v1/session", "/demo/morning/stop"} {
		outside.wantStatus(http.StatusNotFound, "POST", path, nil)
	}
}

package pages

import (
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
)

func (s *Site) healthRoutes() []auth.Route {
	return []auth.Route{
		{Method: http.MethodGet, Path: "/health", Access: access.Admins, Do: s.sendHealth, OpenTo: s.HealthAllow},
	}
}

// sendHealth responds with the health status as text, for hadir health: "ok" unless a finding is grave, and then one
// line for each finding.
func (s *Site) sendHealth(r *auth.Request) error {
	all := s.Warnings(r.Context(), s.Findings(r))
	var text strings.Builder
	if len(all) == 0 || !all[0].Grave {
		text.WriteString("ok\n")
	}
	for _, w := range all {
		text.WriteString(w.Line(page.LangOf(r)) + "\n")
	}
	return r.SendText(http.StatusOK, text.String())
}

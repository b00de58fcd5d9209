package pages

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/ui"
)

// A hosted school runs on the machines of an operator, who serves many schools. The operator manages the servers, their
// addresses, clocks and disks. So the school has no pages about these, and the operator receives the health findings.

// machinePages returns a function that reports whether a URL leads to a page about the servers. It consults the route
// table, so the menus and the checklist of a hosted school never link to a missing page.
func (s *Site) machinePages() func(href string) bool {
	routes := sync.OnceValue(func() []auth.Route {
		return slices.DeleteFunc(s.Routes(), func(r auth.Route) bool { return !r.OfMachine })
	})
	return func(href string) bool {
		path, _, _ := strings.Cut(href, "#")
		path, _, _ = strings.Cut(path, "?")
		isPage := func(r auth.Route) bool { return r.Method == http.MethodGet && r.Path == path }
		return slices.ContainsFunc(routes(), isPage)
	}
}

// OperatorFinding is one finding of the health status, with an English text for the operator of a hosted school.
type OperatorFinding struct {
	Key   string
	Level health.Level
	Text  string
}

// OperatorFindings returns all findings of the health status. The result is valid even with an error.
func (s *Site) OperatorFindings(ctx context.Context) ([]OperatorFinding, error) {
	v, err := s.Health.Status(ctx) // the health status: a list of findings, such as a full disk
	if err != nil {
		err = fmt.Errorf("cannot compute part of the health status: %w", err)
	}

	var all []OperatorFinding
	for i, w := range s.Warnings(ctx, v) {
		text := w.Text(ui.English)
		if v[i].IsOfTheSchool() {
			text = w.HostedText(ui.English)
		}
		if w.Href == page.SlowHelp { // Omit the measured time: hadir host list merges only equal texts.
			text = w.Sentences(ui.English).First + "."
		}
		text += " " + operatorRemedy(v[i])
		all = append(all, OperatorFinding{Key: w.Key, Level: v[i].Level, Text: text})
	}
	return all, err
}

// operatorRemedy returns what the operator does about a finding. The text is the same for all schools, so that hadir
// host list prints a problem of the machine once.
func operatorRemedy(f health.Finding) string {
	switch {
	case f.IsOfTheSchool():
		return "The school's administrator sees this, and can remedy it."
	case page.Remedies[f.Key] == paths.Clock:
		return "Run: hadir host clock"
	case f.Key == "damaged" || f.Key == "unreadable":
		return "Read journalctl -u hadir@NAME. If the damage stays, run: hadir host restore --school NAME"
	case f.Key == "disk_slow":
		return "Find what else uses the disk, or move the data to an SSD."
	case f.Key == "link_slow":
		return "Check the network between the hosts."
	case f.Key == "old_program":
		return "Install it, then run: hadir host upgrade"
	}
	return "Read: journalctl -u hadir@NAME"
}

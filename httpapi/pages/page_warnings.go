package pages

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// The health status is a list of findings, such as a full disk or a missing backup. This file turns findings into the
// warnings that administrators see, each with a link to the page that helps to fix it.

// remedies maps a finding's key to the page that fixes it, unless that is the Servers page.
var remedies = map[string]string{
	"time_behind": clockPath, "time_ahead": clockPath, "time_changes": clockPath,
	"shift": clockPath, "time_split": clockPath, "clocks_differ": clockPath,
	"disk_full": diskHelp, "disk_low": diskHelp, "purge_waits": diskHelp, "pc_purge_waits": diskHelp,
	"disk_slow": slowHelp, "link_slow": slowHelp, "pc_disk_slow": slowHelp, "lags": slowHelp,
	"queued": queuePath, "set_aside": queuePath, "queue_broken": queuePath,
	"job_failed": queuePath, "export_refused": queuePath, "export_stopped": exportPath, "webhook_failing": queuePath,
	"backup": backupsPath, "same_disk": backupsPath, "sheet": sheetPath, "copy": restoredPath,
	"backup_failed": backupsPath, "pc_backup_failed": backupsPath, "no_sheet": sheetPath,
	"certificate_ends": addressPath, "certificate_ended": addressPath, "no_certificate": addressPath,
	"port_lost": addressPath, "port_denied": addressPath, "port_renewal": addressPath, "old_program": ageHelp,
	"home_down": fromHomePath, "home_unchecked": fromHomePath, "home_exposed": fromHomePath,
	"outside_port": fromHomePath, "old_authority": authorityPath, "restored": restoredPath,
	"uncovered_host": addressPath, "no_proof": placesPath,
	"gateway": deskPath + "/messages", "gate_silent": tokensPath, "held": paramsPath, "photos_full": photosHelp,
	"machine_moved": tokensPath + "#machines",
	"pc_stuck":      pcHelp, "pc_damaged": pcHelp, "pc_unreadable": pcHelp, "pc_disk_full": diskHelp,
	"pc_disk_low": diskHelp, "pc_backup": backupsPath, "pc_clock": clockPath,
	"operator": hostedHelp, "operator_grave": hostedHelp, "operator_stopping": hostedHelp,
}

// fixingSteps maps the findings that every new school has to the setup steps that fix them.
var fixingSteps = map[string]string{"same_disk": health.BackupStep, "no_sheet": health.SheetStep}

const (
	hostedHelp = "/guide/hosted"
	ageHelp    = "/guide/trouble#the-program-is-old"
	diskHelp   = "/guide/trouble#the-disk-is-full"
	slowHelp   = "/guide/trouble#a-server-is-slow"
	photosHelp = "/guide/desks#the-photo-of-a-letter"
	pcHelp     = "/guide/trouble#a-server-does-not-answer"
)

// showsWarnings reports whether a page lists all health findings. Administrators begin their work on these pages.
func showsWarnings(path string) bool {
	return slices.Contains([]string{"/dashboard", adminPath, checklistPath, clusterPath}, path)
}

// onStage lists the findings that the stage, the live diagram on the Servers page, shows itself.
var onStage = []string{"starting", "no_quorum", "no_leader", "stalled", "server_out", "queued"}

// besideStage returns the warnings to show above the live diagram. It omits those in onStage, and removes links to the
// Servers page itself.
func besideStage(all []ui.Warning) (shown []ui.Warning) {
	for _, w := range all {
		if w.Href == clusterPath {
			w.Href = ""
		}
		if !slices.Contains(onStage, w.Key) {
			shown = append(shown, w)
		}
	}
	return shown
}

// explanations maps a reason why check-ins may be missing to the findings that explain it. A finding that stops
// check-ins explains every reason.
var explanations = map[string][]string{
	"node_away": {"server_out", "blocked", "diverged"}, "behind": {"lags"}, "queued": {"queued"},
	"set_aside": {"set_aside"}, "wrong_time": {"shift"},
}

// indexOfOutage returns the index of the warning that explains the pulse's banner, or -1 if there is no banner or no
// such warning.
func indexOfOutage(p *ui.Pulse, all []ui.Warning) int {
	if p.OnlyTime || p.Incomplete == "" && p.Leader != "" {
		return -1
	}
	return slices.IndexFunc(all, func(w ui.Warning) bool {
		return w.Stops || slices.Contains(explanations[p.Incomplete], w.Key)
	})
}

// addHealth adds the health status to an administrator's frame. A finding about an unfinished setup step, such as the
// backups, may last for weeks. It is therefore only a reminder, and stands in the page's content. All other findings
// belong to the pulse, which refreshes itself.
func (s *Site) addHealth(r *auth.Request, f *ui.Frame) {
	p := &f.Pulse
	if !f.Admin() || p.OnlyTime && !p.ListsWarnings {
		return
	}
	found := s.findings(r)
	if f.IsSinglePC {
		found = forSinglePC(found)
	}
	var current, reminders []ui.Warning
	for _, w := range s.warnings(r.Context(), found) {
		if w.Step == "" {
			current = append(current, w)
		} else {
			reminders = append(reminders, w)
		}
	}
	p.HasReminders = len(reminders) > 0
	if len(current) > 0 {
		p.Worst = new(current[0])
	}

	// The finding that explains an outage replaces the general banner about it.
	if i := indexOfOutage(p, current); i >= 0 {
		p.Outage = new(current[i])
		current = slices.Delete(current, i, i+1)
	}
	if !p.ListsWarnings {
		return
	}

	// Every page already has a banner for a restored copy.
	p.Warnings = slices.DeleteFunc(current, func(w ui.Warning) bool { return w.Key == "copy" })
	if p.OnlyTime {
		p.Warnings = besideStage(p.Warnings)
	}
	f.Warnings = reminders
}

// findings returns the health status as the school sees it. A failure to compute it is one of its findings.
func (s *Site) findings(r *auth.Request) health.Status {
	v, err := s.Health.Status(r.Context())
	if err != nil {
		s.Log.Error("cannot compute part of the health status", "request", r.ID, "error", err)
	}
	return v.ForSchool(s.Hosting)
}

// warnings returns findings as pages show them. Without a readable state their dates are in UTC.
func (s *Site) warnings(ctx context.Context, v health.Status) (all []ui.Warning) {
	zone, hasGate := utc, true
	if len(v) > 0 {
		_, _ = s.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error { // A read error is itself a finding.
			zone, hasGate = siteZone(tx.Params().Zone), settings.Gate.IsOn(tx)
			return nil
		})
	}

	for _, f := range v {
		w := ui.Warning{Key: f.Key, Href: cmp.Or(remedies[f.Key], clusterPath), Grave: f.Level >= health.Grave}
		w.Step = fixingSteps[f.Key]
		w.Stops = f.Level == health.Stopping
		// After a restore, a school whose pupils check in at the entrance is also told about their card scans.
		w.NamesCards = f.Key == "restored" && hasGate
		for _, value := range f.Values {
			if t, isTime := value.(attendance.Millis); isTime {
				value = zone.local(t)
			}
			w.Values = append(w.Values, value)
		}
		all = append(all, w)
	}
	return all
}

func (s *Site) healthRoutes() []auth.Route {
	return []auth.Route{
		{Method: http.MethodGet, Path: "/health", Access: access.Admins, Do: s.sendHealth, OpenTo: s.HealthAllow},
	}
}

// sendHealth responds with the health status as text, for hadir health: "ok" unless a finding is grave, and then one
// line for each finding.
func (s *Site) sendHealth(r *auth.Request) error {
	all := s.warnings(r.Context(), s.findings(r))
	var text strings.Builder
	if len(all) == 0 || !all[0].Grave {
		text.WriteString("ok\n")
	}
	for _, w := range all {
		text.WriteString(w.Line(langOf(r)) + "\n")
	}
	return r.SendText(http.StatusOK, text.String())
}

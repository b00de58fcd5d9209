package page

import (
	"cmp"
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/ui"
)

// The health status is a list of findings, such as a full disk or a missing backup. This file turns findings into the
// warnings that administrators see, each with a link to the page that helps to fix it.

// Remedies maps a finding's key to the page that fixes it, unless that is the Servers page.
var Remedies = map[string]string{
	"time_behind": paths.Clock, "time_ahead": paths.Clock, "time_changes": paths.Clock,
	"shift": paths.Clock, "time_split": paths.Clock, "clocks_differ": paths.Clock,
	"disk_full": diskHelp, "disk_low": diskHelp, "purge_waits": diskHelp, "pc_purge_waits": diskHelp,
	"disk_slow": SlowHelp, "link_slow": SlowHelp, "pc_disk_slow": SlowHelp, "lags": SlowHelp,
	"queued": paths.Queue, "set_aside": paths.Queue, "queue_broken": paths.Queue,
	"job_failed": paths.Queue, "export_refused": paths.Queue, "export_stopped": paths.Export,
	"webhook_failing": paths.Queue,
	"backup":          paths.Backups, "same_disk": paths.Backups, "sheet": paths.Sheet, "copy": paths.Restored,
	"backup_failed": paths.Backups, "pc_backup_failed": paths.Backups, "no_sheet": paths.Sheet,
	"certificate_ends": paths.Address, "certificate_ended": paths.Address, "no_certificate": paths.Address,
	"port_lost": paths.Address, "port_denied": paths.Address, "port_renewal": paths.Address, "old_program": ageHelp,
	"home_down": paths.FromHome, "home_unchecked": paths.FromHome, "home_exposed": paths.FromHome,
	"outside_port": paths.FromHome, "old_authority": paths.Authority, "restored": paths.Restored,
	"uncovered_host": paths.Address, "no_proof": paths.Places,
	"gateway": paths.Desk + "/messages", "gate_silent": paths.Tokens, "held": paths.Params, "photos_full": photosHelp,
	"machine_moved": paths.Tokens + "#machines",
	"pc_stuck":      pcHelp, "pc_damaged": pcHelp, "pc_unreadable": pcHelp, "pc_disk_full": diskHelp,
	"pc_disk_low": diskHelp, "pc_backup": paths.Backups, "pc_clock": paths.Clock,
	"operator": hostedHelp, "operator_grave": hostedHelp, "operator_stopping": hostedHelp,
}

// fixingSteps maps the findings that every new school has to the setup steps that fix them.
var fixingSteps = map[string]string{"same_disk": health.BackupStep, "no_sheet": health.SheetStep}

// SlowHelp and the other links lead to the sections of the guide that explain a warning.
const (
	hostedHelp = "/guide/hosted"
	ageHelp    = "/guide/trouble#the-program-is-old"
	diskHelp   = "/guide/trouble#the-disk-is-full"
	SlowHelp   = "/guide/trouble#a-server-is-slow"
	photosHelp = "/guide/desks#the-photo-of-a-letter"
	pcHelp     = "/guide/trouble#a-server-does-not-answer"
)

// showsWarnings reports whether a page lists all health findings. Administrators begin their work on these pages.
func showsWarnings(path string) bool {
	return slices.Contains([]string{"/dashboard", paths.Admin, paths.Checklist, paths.Cluster}, path)
}

// onStage lists the findings that the stage, the live diagram on the Servers page, shows itself.
var onStage = []string{"starting", "no_quorum", "no_leader", "stalled", "server_out", "queued"}

// besideStage returns the warnings to show above the live diagram. It omits those in onStage, and removes links to the
// Servers page itself.
func besideStage(all []ui.Warning) (shown []ui.Warning) {
	for _, w := range all {
		if w.Href == paths.Cluster {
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

// AddHealth adds the health status to an administrator's frame. A finding about an unfinished setup step, such as the
// backups, may last for weeks. It is therefore only a reminder, and stands in the page's content. All other findings
// belong to the pulse, which refreshes itself.
func (s *Site) AddHealth(r *auth.Request, f *ui.Frame) {
	p := &f.Pulse
	if !f.Admin() || p.OnlyTime && !p.ListsWarnings {
		return
	}
	found := s.Findings(r)
	if f.IsSinglePC {
		found = ForSinglePC(found)
	}
	var current, reminders []ui.Warning
	for _, w := range s.Warnings(r.Context(), found) {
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

// Findings returns the health status as the school sees it. A failure to compute it is one of its findings.
func (s *Site) Findings(r *auth.Request) health.Status {
	v, err := s.Health.Status(r.Context())
	if err != nil {
		s.Log.Error("cannot compute part of the health status", "request", r.ID, "error", err)
	}
	return v.ForSchool(s.Hosting)
}

// Warnings returns findings as pages show them. Without a readable state their dates are in UTC.
func (s *Site) Warnings(ctx context.Context, v health.Status) (all []ui.Warning) {
	zone, hasGate := UTC, true
	if len(v) > 0 {
		_ = s.ReadStructure(ctx, cluster.Read{}, func(tx structure.Reader) error { // A read error is itself a finding.
			zone, hasGate = Zone(tx.Params().Zone), settings.Gate.IsOn(tx)
			return nil
		})
	}

	for _, f := range v {
		w := ui.Warning{Key: f.Key, Href: cmp.Or(Remedies[f.Key], paths.Cluster), Grave: f.Level >= health.Grave}
		w.Step = fixingSteps[f.Key]
		w.Stops = f.Level == health.Stopping
		// After a restore, a school whose pupils check in at the entrance is also told about their card scans.
		w.NamesCards = f.Key == "restored" && hasGate
		for _, value := range f.Values {
			if t, isTime := value.(attendance.Millis); isTime {
				value = zone.Local(t)
			}
			w.Values = append(w.Values, value)
		}
		all = append(all, w)
	}
	return all
}

// pcFindings maps the key of a health finding to its variant for a school with a single PC. The usual texts name a
// server, or refer to the Servers page.
var pcFindings = map[string]string{
	"stalled": "pc_stuck", "no_quorum": "pc_stuck", "no_leader": "pc_stuck", "server_out": "pc_stuck",
	"damaged": "pc_damaged", "unreadable": "pc_unreadable", "disk_full": "pc_disk_full", "disk_low": "pc_disk_low",
	"backup": "pc_backup", "backup_failed": "pc_backup_failed", "server_clock": "pc_clock",
	"disk_slow": "pc_disk_slow", "purge_waits": "pc_purge_waits",
}

// ForSinglePC returns each finding once, in its variant for a single PC.
func ForSinglePC(v health.Status) health.Status {
	var renamed health.Status
	for _, f := range v {
		f.Key = cmp.Or(pcFindings[f.Key], f.Key)
		if !renamed.Has(f.Key) {
			renamed = append(renamed, f)
		}
	}
	return renamed
}

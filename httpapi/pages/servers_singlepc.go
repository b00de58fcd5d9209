package pages

import (
	"cmp"
	"math"
	"strings"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
	"github.com/hadir-school/hadir/ui/guide"
)

// A school that runs hadir on a single PC has no use for Raft terms and elections. Its status page shows four plain
// checks instead: whether check-ins are saved, the disk, the clock and the backups. It also lists the findings, which
// are the problems that package health has detected. A health.Status is a list of findings.

// pcFindings maps the key of a health finding to its variant for a school with a single PC. The usual texts name a
// server, or refer to the Servers page.
var pcFindings = map[string]string{
	"stalled": "pc_stuck", "no_quorum": "pc_stuck", "no_leader": "pc_stuck", "server_out": "pc_stuck",
	"damaged": "pc_damaged", "unreadable": "pc_unreadable", "disk_full": "pc_disk_full", "disk_low": "pc_disk_low",
	"backup": "pc_backup", "backup_failed": "pc_backup_failed", "server_clock": "pc_clock",
	"disk_slow": "pc_disk_slow", "purge_waits": "pc_purge_waits",
}

// forSinglePC returns each finding once, in its variant for a single PC.
func forSinglePC(v health.Status) health.Status {
	var renamed health.Status
	for _, f := range v {
		f.Key = cmp.Or(pcFindings[f.Key], f.Key)
		if !renamed.Has(f.Key) {
			renamed = append(renamed, f)
		}
	}
	return renamed
}

// readSinglePC fills the status page of a single server. Values that it cannot read are shown as unknown.
func (s *Site) readSinglePC(r *request, d *ui.SinglePC) error {
	if err := s.readCluster(r, &d.Cluster); err != nil {
		return err
	}
	status := s.Node.Status()
	if !s.isSinglePC(status) { // Another server has joined while the page was open.
		return nil
	}

	v := s.findings(r.Request)
	zone, err := s.readPCState(r, d)
	d.CheckIns = checkOfCheckIns(v)
	if err != nil {
		s.Log.Warn("cannot read the state for the Server page", "request", r.ID, "error", err)
		d.CheckIns = ui.Check{State: "unknown", Tone: "plain"}
		v = v.WithUnreadable()
	}
	d.Findings = s.pcWarnings(r.Request, v)

	d.Disk = checkOfDisk(v, status.Nodes[0])
	d.Free = ui.Bytes(status.Nodes[0].DiskFree)
	d.Clock = checkOfClock(status.Time)
	d.IsTimeKnown = status.Time.Doubt == ""
	d.Machine = zone.local(status.Time.Machine)

	d.Backup = ui.Check{State: "unknown", Tone: "plain"}
	if reports := s.Backups.Reports(r.Context()); len(reports) == 1 && err == nil {
		fillBackup(d, uiBackupServer(reports[0], zone))
	}
	return nil
}

// readPCState reads the last check-in. It returns the school's time zone, or UTC if that cannot be read.
func (s *Site) readPCState(r *request, d *ui.SinglePC) (siteZone, error) {
	zone := utc
	_, err := s.Node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		zone = siteZone(tx.Params().Zone)
		d.NoGate = !settings.Gate.IsOn(tx)
		// The newest record of any day.
		last, _, err := tx.Attendances(store.Query{To: math.MaxInt32, Limit: 1})
		if err != nil {
			return err
		}
		if len(last) > 0 {
			d.LastCheckIn = zone.local(last[0].At)
		}
		return nil
	})
	return zone, err
}

// pcWarnings returns the findings, each with a link only if that leads to another page which the user may open.
func (s *Site) pcWarnings(r *auth.Request, v health.Status) []ui.Warning {
	all := s.warnings(r.Context(), forSinglePC(v))
	for i, w := range all {
		mayOpen := r.Kind() == access.Admin || strings.HasPrefix(w.Href, guide.Path) // Anyone may read the guide.
		if w.Href == clusterPath || !mayOpen {
			all[i].Href = ""
		}
	}
	return all
}

func checkOfCheckIns(v health.Status) ui.Check {
	if v.Level() == health.Stopping {
		return ui.Check{State: "stopped", Tone: "bad"}
	}
	return ui.Check{State: "saved", Tone: "good"}
}

func checkOfDisk(v health.Status, n cluster.NodeStatus) ui.Check {
	switch {
	case n.DiskLow:
		return ui.Check{State: "full", Tone: "bad"}
	case n.DiskFree == 0 || !n.Reachable:
		return ui.Check{State: "unknown", Tone: "plain"}
	case v.Has("disk_low"):
		return ui.Check{State: "low", Tone: "warn"}
	}
	return ui.Check{State: "enough", Tone: "good"}
}

// checkOfClock evaluates the clock. It reports "right" only while a time source confirms the time.
func checkOfClock(t siteclock.Status) ui.Check {
	switch {
	case t.Doubt != "": // The time is unknown.
		return ui.Check{State: "doubtful", Tone: "bad"}
	case t.Jumped:
		return ui.Check{State: "changing", Tone: "warn"}
	case t.Trust == siteclock.BySource:
		return ui.Check{State: "right", Tone: "good"}
	case t.Trust == siteclock.ByPerson: // A person has entered the time.
		return ui.Check{State: "given", Tone: "plain"}
	}
	return ui.Check{State: "unchecked", Tone: "plain"}
}

// fillBackup describes the backups. They are good if the last one is recent and on another disk.
func fillBackup(d *ui.SinglePC, b ui.BackupServer) {
	// If the first finding is about backups, add the cause.
	if len(d.Findings) > 0 && (d.Findings[0].Key == "pc_backup" || d.Findings[0].Key == "pc_backup_failed") {
		d.Fault = b.Fault
	}
	if b.Silent { // The server has not responded, so the state stays unknown.
		return
	}

	d.LastBackup, d.IsBackupApart = b.Good, !b.SameDisk
	d.Backup = checkOfBackup(b, d.Now, d.IsTimeKnown)
	if d.Backup.State == "made" && b.SameDisk {
		d.Backup.Tone = "warn"
	}
}

// checkOfBackup evaluates the last backup of a server that responds. b.Good is the time of its last successful backup.
func checkOfBackup(b ui.BackupServer, now time.Time, isTimeKnown bool) ui.Check {
	switch age := now.Sub(b.Good); {
	case b.Fault != "":
		return ui.Check{State: "failing", Tone: "warn"}
	case b.Good.IsZero():
		return ui.Check{State: "none", Tone: "warn"}
	case len(b.Files) == 0:
		return ui.Check{State: "gone", Tone: "warn"}
	case !isTimeKnown || age < -time.Minute: // The minute allows for a backup that began during this request.
		return ui.Check{State: "undated", Tone: "plain"}
	case age >= backup.MaxAge:
		return ui.Check{State: "old", Tone: "warn"}
	}
	return ui.Check{State: "made", Tone: "good"}
}

package servers

import (
	"strings"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/ui"
	"github.com/hadir-school/hadir/ui/guide"
)

// A school that runs hadir on a single PC has no use for Raft terms and elections. Its status page shows four plain
// checks instead: whether check-ins are saved, the disk, the clock and the backups. It also lists the findings, which
// are the problems that package health has detected. A health.Status is a list of findings.

// readSinglePC fills the status page of a single server. Values that it cannot read are shown as unknown.
func (s *Pages) readSinglePC(r *page.Request, d *SinglePC) error {
	if err := s.readCluster(r, &d.Cluster); err != nil {
		return err
	}
	status := s.Node.Status()
	if !s.IsSinglePC(status) { // Another server has joined while the page was open.
		return nil
	}

	v := s.Findings(r.Request)
	zone, err := s.readPCState(r, d)
	d.CheckIns = checkOfCheckIns(v)
	if err != nil {
		s.Log.Warn("cannot read the state for the Server page", "request", r.ID, "error", err)
		d.CheckIns = Check{State: "unknown", Tone: "plain"}
		v = v.WithUnreadable()
	}
	d.Findings = s.PcWarnings(r.Request, v)

	d.Disk = checkOfDisk(v, status.Nodes[0])
	d.Free = Bytes(status.Nodes[0].DiskFree)
	d.Clock = checkOfClock(status.Time)
	d.IsTimeKnown = status.Time.Doubt == ""
	d.Machine = zone.Local(status.Time.Machine)

	d.Backup = Check{State: "unknown", Tone: "plain"}
	if reports := s.Backups.Reports(r.Context()); len(reports) == 1 && err == nil {
		fillBackup(d, uiBackupServer(reports[0], zone))
	}
	return nil
}

// readPCState reads the last check-in. It returns the school's time zone, or UTC if that cannot be read.
func (s *Pages) readPCState(r *page.Request, d *SinglePC) (page.Zone, error) {
	zone := page.UTC
	err := s.ReadStructure(r.Context(), cluster.Read{}, func(tx structure.Reader) error {
		zone = page.Zone(tx.Params().Zone)
		d.NoGate = !settings.Gate.IsOn(tx)
		last, err := register.LatestCheckIn(tx)
		if err != nil {
			return err
		}
		d.LastCheckIn = zone.Local(last)
		return nil
	})
	return zone, err
}

// PcWarnings returns the findings, each with a link only if that leads to another page which the user may open.
func (s *Pages) PcWarnings(r *auth.Request, v health.Status) []ui.Warning {
	all := s.Warnings(r.Context(), page.ForSinglePC(v))
	for i, w := range all {
		mayOpen := r.Kind() == access.Admin || strings.HasPrefix(w.Href, guide.Path) // Anyone may read the guide.
		if w.Href == paths.Cluster || !mayOpen {
			all[i].Href = ""
		}
	}
	return all
}

func checkOfCheckIns(v health.Status) Check {
	if v.Level() == health.Stopping {
		return Check{State: "stopped", Tone: "bad"}
	}
	return Check{State: "saved", Tone: "good"}
}

func checkOfDisk(v health.Status, n cluster.NodeStatus) Check {
	switch {
	case n.DiskLow:
		return Check{State: "full", Tone: "bad"}
	case n.DiskFree == 0 || !n.Reachable:
		return Check{State: "unknown", Tone: "plain"}
	case v.Has("disk_low"):
		return Check{State: "low", Tone: "warn"}
	}
	return Check{State: "enough", Tone: "good"}
}

// checkOfClock evaluates the clock. It reports "right" only while a time source confirms the time.
func checkOfClock(t siteclock.Status) Check {
	switch {
	case t.Doubt != "": // The time is unknown.
		return Check{State: "doubtful", Tone: "bad"}
	case t.Jumped:
		return Check{State: "changing", Tone: "warn"}
	case t.Trust == siteclock.BySource:
		return Check{State: "right", Tone: "good"}
	case t.Trust == siteclock.ByPerson: // A person has entered the time.
		return Check{State: "given", Tone: "plain"}
	}
	return Check{State: "unchecked", Tone: "plain"}
}

// fillBackup describes the backups. They are good if the last one is recent and on another disk.
func fillBackup(d *SinglePC, b BackupServer) {
	// If the first finding is about backups, add the cause.
	if len(d.Findings) > 0 && (d.Findings[0].Key == "pc_backup" || d.Findings[0].Key == "pc_backup_failed") {
		d.Fault = b.Fault
	}
	if b.Silent { // The server has not responded, so the state stays unknown.
		return
	}

	d.LastBackup, d.IsBackupApart = b.Good, !b.SameDisk
	d.Backup = CheckOfBackup(b, d.Now, d.IsTimeKnown)
	if d.Backup.State == "made" && b.SameDisk {
		d.Backup.Tone = "warn"
	}
}

// CheckOfBackup evaluates the last backup of a server that responds. b.Good is the time of its last successful backup.
func CheckOfBackup(b BackupServer, now time.Time, isTimeKnown bool) Check {
	switch age := now.Sub(b.Good); {
	case b.Fault != "":
		return Check{State: "failing", Tone: "warn"}
	case b.Good.IsZero():
		return Check{State: "none", Tone: "warn"}
	case len(b.Files) == 0:
		return Check{State: "gone", Tone: "warn"}
	case !isTimeKnown || age < -time.Minute: // The minute allows for a backup that began during this request.
		return Check{State: "undated", Tone: "plain"}
	case age >= backup.MaxAge:
		return Check{State: "old", Tone: "warn"}
	}
	return Check{State: "made", Tone: "good"}
}

package pages

import (
	"errors"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/checklist"
	"github.com/hadir-school/hadir/ui"
)

// On the Backups page, an administrator sees each server's backups, starts or downloads a backup, and chooses their
// folder. A second page shows the recovery sheet, a printout of the keys that decrypt the backups. A hosted school runs
// on an operator's servers, so its pages omit everything about the machines.

func (s *Site) backupsRoutes() []auth.Route {
	p, sheet := newPage(s, "admin", s.readBackups), newPage(s, "admin", s.readSheet)
	return []auth.Route{
		get(backupsPath, access.Admins, p.show),
		part(backupsPath+"/servers", access.Admins, p.part("backupservers")),
		post(backupsPath+"/now", access.Admins, p.form(s.backUp)),
		post(backupsPath+"/folder", access.Admins, p.form(s.chooseFolder)).AboutMachine(),
		post(backupsPath+"/file", access.Admins, p.form(s.downloadBackup)),
		get(sheetPath, access.Admins, sheet.show),
		post(sheetPath, access.Admins, sheet.form(withPassword(s.revealSheet))),
	}
}

func (s *Site) readBackups(r *request, d *ui.Backups) error {
	d.Keyless = len(s.Backups.Keys) == 0
	reports := s.Backups.Reports(r.Context())
	return r.readState(func(tx *access.Scope) error {
		sum, err := s.Backups.Summary(tx.ReadTx, r.Began, reports...)
		if err != nil {
			return err
		}
		d.Overdue = sum.Overdue
		d.Sheet, d.OldSheet = sum.Sheet, sum.OldSheet
		d.OneDisk = sum.Recent > 0 && !sum.Apart // The loss of one disk would destroy the data and all recent backups.
		for _, report := range reports {
			d.Servers = append(d.Servers, uiBackupServer(report, siteZone(tx.Params().Zone)))
		}
		if s.Hosting.IsOn() {
			dropMachine(d)
		}
		return nil
	})
}

// dropMachine removes the folders, the disks and the causes of errors. In a hosted school, only the operator may see
// them.
func dropMachine(d *ui.Backups) {
	d.OneDisk = false
	for i, b := range d.Servers {
		d.Servers[i] = ui.BackupServer{Name: b.Name, Silent: b.Silent, Running: b.Running, Good: b.Good, Files: b.Files}
		if b.Fault != "" {
			d.Servers[i].Fault = "other"
		}
	}
}

// uiBackupServer converts a server's report for the page. Good is the time of its last successful backup. Unlisted is
// the reason why its backup files cannot be listed.
func uiBackupServer(r backup.Report, zone siteZone) ui.BackupServer {
	server := ui.BackupServer{
		Name: r.Node, Silent: r.Unlisted == backup.ErrNoAnswer, Running: r.Running, Dir: r.Dir, Default: r.Default,
		SameDisk: r.SameDisk, Alone: r.Alone, Fault: string(r.Fault), Detail: r.Detail,
	}
	if !r.Good.IsZero() {
		server.Good = zone.local(attendance.MillisOf(r.Good))
	}
	if r.Unlisted != "" { // the current error matters more than the last attempt's error
		server.Fault, server.Detail = string(r.Unlisted), ""
	}
	if server.Fault == "" && len(r.Files) > 0 && r.Files[0].Damaged {
		server.Fault = "newest" // The last backup succeeded, but the newest file is damaged.
	}
	for _, f := range r.Files {
		file := ui.BackupFile{
			Name: f.Name, At: zone.local(attendance.MillisOf(f.At)), Size: ui.Bytes(f.Size),
			Damaged: f.Damaged, Future: f.Future,
		}
		if f.Key != r.Key {
			file.OldKey = f.Key.String()
		}
		server.Files = append(server.Files, file)
	}
	for _, disk := range r.Disks {
		server.Disks = append(server.Disks, ui.BackupDisk{Dir: disk.Dir, Free: ui.Bytes(disk.Free)})
	}
	return server
}

func (s *Site) backUp(r *request, _ *form, _ *ui.Backups) (next, error) {
	return done(backupsPath, "backup_started"), s.Backups.BackUp(r.Context(), r.Caller)
}

// explainFault shows a backup.Fault, a problem with a node's backup folder, on the page. It returns any other error
// unchanged.
func (s *Site) explainFault(err error, d *ui.Backups) (next, error) {
	fault, ok := errors.AsType[backup.Fault](err)
	if !ok {
		return nil, err
	}
	d.Refused = string(fault)
	if s.Hosting.IsOn() && fault != backup.ErrNoFile {
		d.Refused = "other"
	}
	return stay(http.StatusConflict), nil
}

func (s *Site) chooseFolder(r *request, in *form, d *ui.Backups) (next, error) {
	node, dir := in.text("node"), in.text("dir")
	switch {
	case !slices.Contains(s.nodeNames(), node):
		return s.explainFault(backup.ErrNoAnswer, d)
	case dir == "" && !in.values.Has("default"):
		return s.explainFault(backup.ErrFolder, d)
	}
	if err := s.Backups.Choose(r.Context(), r.Caller, node, dir); err != nil {
		return s.explainFault(err, d)
	}
	return done(backupsPath, "backup_folder"), nil
}

func (s *Site) downloadBackup(r *request, in *form, d *ui.Backups) (next, error) {
	node, name := in.text("node"), in.text("file")
	if !slices.Contains(s.nodeNames(), node) {
		return s.explainFault(backup.ErrNoAnswer, d)
	}
	content, size, err := s.Backups.Open(r.Context(), r.Caller, node, name)
	if err != nil {
		return s.explainFault(err, d)
	}
	return attachment{name, "application/octet-stream", size, content}.send, nil
}

// backupProgress reports a step of the setup checklist. It is done if a recent backup would survive the loss of any one
// disk.
func (s *Site) backupProgress(tx checklist.School) (checklist.Progress, error) {
	sum, err := s.Backups.Summary(tx.ReadTx, s.Clock.Now())
	if err != nil {
		return checklist.Progress{}, err
	}
	return checklist.Progress{Done: sum.Apart}, nil
}

// sheetProgress reports a step of the setup checklist. It is done if a recovery sheet with the current key was shown,
// or if there are no keys.
func (s *Site) sheetProgress(tx checklist.School) (checklist.Progress, error) {
	sum, err := s.Backups.Summary(tx.ReadTx, s.Clock.Now())
	if err != nil {
		return checklist.Progress{}, err
	}
	return checklist.Progress{Done: sum.Sheet || len(s.Backups.Keys) == 0}, nil
}

// readSheet reads the page of the recovery sheet. The page only asks for the password; revealSheet adds the keys.
func (s *Site) readSheet(r *request, d *ui.RecoverySheet) error {
	d.Keyless = len(s.Backups.Keys) == 0
	return r.readState(func(*access.Scope) error { return nil })
}

func (s *Site) revealSheet(r *request, _ *form, d *ui.RecoverySheet) (next, error) {
	keys, err := s.Backups.Sheet(r.Context(), r.Caller)
	if err != nil {
		return nil, err
	}
	var backups ui.Backups
	if err := s.readBackups(r, &backups); err != nil {
		return nil, err
	}

	d.Servers = backups.Servers
	for _, k := range keys {
		d.Keys = append(d.Keys, ui.SheetKey{ID: k.ID.String(), Groups: k.Groups()})
	}
	return stay(http.StatusOK), nil
}

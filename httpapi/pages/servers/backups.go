package servers

import (
	"errors"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/checklist"
)

// On the Backups page, an administrator sees each server's backups, starts or downloads a backup, and chooses their
// folder. A second page shows the recovery sheet, a printout of the keys that decrypt the backups. A hosted school runs
// on an operator's servers, so its pages omit everything about the machines.

func (s *Pages) backupsRoutes() []auth.Route {
	p, sheet := page.New(s.Site, "admin", s.ReadBackups), page.New(s.Site, "admin", s.readSheet)
	return []auth.Route{
		page.Get(paths.Backups, access.Admins, p.Show),
		page.Part(paths.Backups+"/servers", access.Admins, p.Part("backupservers")),
		page.Post(paths.Backups+"/now", access.Admins, p.Form(s.backUp)),
		page.Post(paths.Backups+"/folder", access.Admins, p.Form(s.chooseFolder)).AboutMachine(),
		page.Post(paths.Backups+"/file", access.Admins, p.Form(s.downloadBackup)),
		page.Get(paths.Sheet, access.Admins, sheet.Show),
		page.Post(paths.Sheet, access.Admins, sheet.Form(page.WithPassword(s.revealSheet))),
	}
}

// ReadBackups fills d with each server's backups and their summary.
func (s *Pages) ReadBackups(r *page.Request, d *Backups) error {
	d.Keyless = len(s.Backups.Keys) == 0
	reports := s.Backups.Reports(r.Context())
	return r.ReadState(func(tx *access.Scope) error {
		sum, err := s.Backups.Summary(tx, r.Began, reports...)
		if err != nil {
			return err
		}
		d.Overdue = sum.Overdue
		d.Sheet, d.OldSheet = sum.Sheet, sum.OldSheet
		d.OneDisk = sum.Recent > 0 && !sum.Apart // The loss of one disk would destroy the data and all recent backups.
		for _, report := range reports {
			d.Servers = append(d.Servers, uiBackupServer(report, page.Zone(tx.Params().Zone)))
		}
		if s.Hosting.IsOn() {
			dropMachine(d)
		}
		return nil
	})
}

// dropMachine removes the folders, the disks and the causes of errors. In a hosted school, only the operator may see
// them.
func dropMachine(d *Backups) {
	d.OneDisk = false
	for i, b := range d.Servers {
		d.Servers[i] = BackupServer{Name: b.Name, Silent: b.Silent, Running: b.Running, Good: b.Good, Files: b.Files}
		if b.Fault != "" {
			d.Servers[i].Fault = "other"
		}
	}
}

// uiBackupServer converts a server's report for the page. Good is the time of its last successful backup. Unlisted is
// the reason why its backup files cannot be listed.
func uiBackupServer(r backup.Report, zone page.Zone) BackupServer {
	server := BackupServer{
		Name: r.Node, Silent: r.Unlisted == backup.ErrNoAnswer, Running: r.Running, Dir: r.Dir, Default: r.Default,
		SameDisk: r.SameDisk, Alone: r.Alone, Fault: string(r.Fault), Detail: r.Detail,
	}
	if !r.Good.IsZero() {
		server.Good = zone.Local(attendance.MillisOf(r.Good))
	}
	if r.Unlisted != "" { // the current error matters more than the last attempt's error
		server.Fault, server.Detail = string(r.Unlisted), ""
	}
	if server.Fault == "" && len(r.Files) > 0 && r.Files[0].Damaged {
		server.Fault = "newest" // The last backup succeeded, but the newest file is damaged.
	}
	for _, f := range r.Files {
		file := BackupFile{
			Name: f.Name, At: zone.Local(attendance.MillisOf(f.At)), Size: Bytes(f.Size),
			Damaged: f.Damaged, Future: f.Future,
		}
		if f.Key != r.Key {
			file.OldKey = f.Key.String()
		}
		server.Files = append(server.Files, file)
	}
	for _, disk := range r.Disks {
		server.Disks = append(server.Disks, BackupDisk{Dir: disk.Dir, Free: Bytes(disk.Free)})
	}
	return server
}

func (s *Pages) backUp(r *page.Request, _ *page.Form, _ *Backups) (page.Next, error) {
	return page.Done(paths.Backups, "backup_started"), s.Backups.BackUp(r.Context(), r.Caller)
}

// explainFault shows a backup.Fault, a problem with a node's backup folder, on the page. It returns any other error
// unchanged.
func (s *Pages) explainFault(err error, d *Backups) (page.Next, error) {
	fault, ok := errors.AsType[backup.Fault](err)
	if !ok {
		return nil, err
	}
	d.Refused = string(fault)
	if s.Hosting.IsOn() && fault != backup.ErrNoFile {
		d.Refused = "other"
	}
	return page.Stay(http.StatusConflict), nil
}

func (s *Pages) chooseFolder(r *page.Request, in *page.Form, d *Backups) (page.Next, error) {
	node, dir := in.Get("node"), in.Get("dir")
	switch {
	case !slices.Contains(s.NodeNames(), node):
		return s.explainFault(backup.ErrNoAnswer, d)
	case dir == "" && !in.Values.Has("default"):
		return s.explainFault(backup.ErrFolder, d)
	}
	if err := s.Backups.Choose(r.Context(), r.Caller, node, dir); err != nil {
		return s.explainFault(err, d)
	}
	return page.Done(paths.Backups, "backup_folder"), nil
}

func (s *Pages) downloadBackup(r *page.Request, in *page.Form, d *Backups) (page.Next, error) {
	node, name := in.Get("node"), in.Get("file")
	if !slices.Contains(s.NodeNames(), node) {
		return s.explainFault(backup.ErrNoAnswer, d)
	}
	content, size, err := s.Backups.Open(r.Context(), r.Caller, node, name)
	if err != nil {
		return s.explainFault(err, d)
	}
	return page.Attachment{Name: name, MediaType: "application/octet-stream", Size: size, Content: content}.Send, nil
}

// BackupProgress reports a step of the setup checklist. It is done if a recent backup would survive the loss of any one
// disk.
func (s *Pages) BackupProgress(tx checklist.School) (checklist.Progress, error) {
	sum, err := s.Backups.Summary(tx, s.Clock.Now())
	if err != nil {
		return checklist.Progress{}, err
	}
	return checklist.Progress{Done: sum.Apart}, nil
}

// SheetProgress reports a step of the setup checklist. It is done if a recovery sheet with the current key was shown,
// or if there are no keys.
func (s *Pages) SheetProgress(tx checklist.School) (checklist.Progress, error) {
	sum, err := s.Backups.Summary(tx, s.Clock.Now())
	if err != nil {
		return checklist.Progress{}, err
	}
	return checklist.Progress{Done: sum.Sheet || len(s.Backups.Keys) == 0}, nil
}

// readSheet reads the page of the recovery sheet. The page only asks for the password; revealSheet adds the keys.
func (s *Pages) readSheet(r *page.Request, d *RecoverySheet) error {
	d.Keyless = len(s.Backups.Keys) == 0
	return r.ReadState(func(*access.Scope) error { return nil })
}

func (s *Pages) revealSheet(r *page.Request, _ *page.Form, d *RecoverySheet) (page.Next, error) {
	keys, err := s.Backups.Sheet(r.Context(), r.Caller)
	if err != nil {
		return nil, err
	}
	var backups Backups
	if err := s.ReadBackups(r, &backups); err != nil {
		return nil, err
	}

	d.Servers = backups.Servers
	for _, k := range keys {
		d.Keys = append(d.Keys, SheetKey{ID: k.ID.String(), Groups: k.Groups()})
	}
	return page.Stay(http.StatusOK), nil
}

package pages

import (
	"errors"
	"io"
	"mime"
	"net/http"
	"slices"
	"strconv"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/jobs/backup"
	"hadir/school/access"
	"hadir/school/site/checklist"
	"hadir/ui"
)

const (
	backupsPath = "/admin/backups"
	sheetPath   = backupsPath + "/sheet"
)

var backupsPage = adminPage{key: "backups", path: backupsPath, routes: (*Site).backupsRoutes}

func (s *Site) backupsRoutes() []auth.Route {
	servers := func(r *auth.Request) (ui.Backups, error) { return s.readBackups(r, ui.Inputs{}) }
	return []auth.Route{
		get(backupsPath, access.Admins, blank(s.showBackups)),
		part(backupsPath+"/servers", access.Admins, partOf(s, "backupservers", servers)),
		post(backupsPath+"/now", access.Admins, submit(backupsPath, "backup_started", s.showBackups, s.backUp)),
		post(backupsPath+"/nightly", access.Admins, submit(backupsPath, "changed", s.showBackups, s.setNightly)),
		post(backupsPath+"/folder", access.Admins, s.backupForm(s.chooseFolder)),
		post(backupsPath+"/file", access.Admins, s.backupForm(s.downloadBackup)),
		get(sheetPath, access.Admins, blank(s.showSheet)),
		post(sheetPath, access.Admins, s.revealSheet),
	}
}

func (s *Site) showBackups(r *auth.Request, status int, in ui.Inputs) error {
	d, err := s.readBackups(r, in)
	if err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func (s *Site) readBackups(r *auth.Request, in ui.Inputs) (ui.Backups, error) {
	d := ui.Backups{Inputs: in, Keyless: len(s.Backups.Keys) == 0}
	reports := s.Backups.Reports(r.Context())
	err := readInputs(r, &d.Inputs, func(tx *access.Scope) error {
		sum, err := s.Backups.Summary(tx.ReadTx, r.Began, reports...)
		d.Nightly, d.Overdue, d.Sheet, d.OldSheet = sum.Nightly, sum.Overdue, sum.Sheet, sum.OldSheet
		d.OneDisk = sum.Recent > 0 && !sum.Apart
		for _, report := range reports {
			d.Servers = append(d.Servers, uiBackupServer(report, site(tx.Params().Zone)))
		}
		return err
	})
	return d, err
}

func uiBackupServer(r backup.Report, zone site) ui.BackupServer {
	server := ui.BackupServer{
		Name: r.Node, Silent: r.Unlisted == backup.ErrNoAnswer, Running: r.Running, Dir: r.Dir, Default: r.Default,
		SameDisk: r.SameDisk, Alone: r.Alone, Fault: string(r.Fault), Detail: r.Detail,
	}
	if !r.Good.IsZero() {
		server.Good = zone.local(attendance.MillisOf(r.Good))
	}
	if r.Unlisted != "" { // the present fault matters more than that of the last attempt
		server.Fault, server.Detail = string(r.Unlisted), ""
	}
	if server.Fault == "" && len(r.Files) > 0 && r.Files[0].Damaged {
		server.Fault = "newest"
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

func (s *Site) backUp(r *auth.Request, _ *form) error { return s.Backups.BackUp(r.Context(), r.Caller) }

func (s *Site) setNightly(r *auth.Request, in *form) error {
	choice := in.text("nightly")
	if choice != "on" && choice != "off" {
		return invalid.New("nightly", invalid.Malformed)
	}
	return s.Backups.SetNightly(r.Context(), r.Caller, in.keyFor(choice), choice == "on")
}

// backupForm returns the handler of a form about the folder of one node. act sends the response unless it fails.
func (s *Site) backupForm(act func(r *auth.Request, in *form, node string) error) handler {
	return func(r *auth.Request) error {
		in, err := parseForm(r)
		if err != nil {
			return err
		}
		err = backup.ErrNoAnswer
		if node := in.text("node"); slices.Contains(s.nodeNames(""), node) {
			err = act(r, in, node)
		}
		if fault, ok := errors.AsType[backup.Fault](err); ok {
			d, err := s.readBackups(r, ui.Inputs{Values: in.values})
			if err != nil {
				return err
			}
			d.Refused = string(fault)
			return s.screen(r, http.StatusConflict, "admin", d)
		} else if err == nil {
			return nil
		}
		return retry(r, in.key, err, func(f ui.Form, status int) error {
			return s.showBackups(r, status, ui.Inputs{Form: f, Values: in.values})
		})
	}
}

func (s *Site) chooseFolder(r *auth.Request, in *form, node string) error {
	if in.text("dir") == "" && !in.values.Has("default") {
		return backup.ErrFolder
	}
	if err := s.Backups.Choose(r.Context(), r.Caller, node, in.text("dir")); err != nil {
		return err
	}
	return did(r, backupsPath, "backup_folder")
}

func (s *Site) downloadBackup(r *auth.Request, in *form, node string) error {
	name := in.text("file")
	file, size, err := s.Backups.Open(r.Context(), r.Caller, node, name)
	if err != nil {
		return err
	}
	h := r.Header()
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Length", strconv.FormatInt(size, 10))
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	r.Writer().WriteHeader(http.StatusOK)
	if _, err := io.Copy(steadyWriter{r.Request}, file); err != nil {
		s.Log.Warn("download of a backup failed", "request", r.ID, "error", err)
		panic(http.ErrAbortHandler)
	}
	return nil
}

func (s *Site) backupProgress(tx *access.Scope) (checklist.Progress, error) {
	sum, err := s.Backups.Summary(tx.ReadTx, s.Clock.Now())
	return checklist.Progress{Done: sum.Nightly && sum.Apart}, err
}

func (s *Site) sheetProgress(tx *access.Scope) (checklist.Progress, error) {
	sum, err := s.Backups.Summary(tx.ReadTx, s.Clock.Now())
	return checklist.Progress{Done: sum.Sheet || len(s.Backups.Keys) == 0}, err
}

// showSheet asks for the password.
func (s *Site) showSheet(r *auth.Request, status int, in ui.Inputs) error {
	keepLang(r)
	d := ui.RecoverySheet{Inputs: in, Keyless: len(s.Backups.Keys) == 0}
	if err := readInputs(r, &d.Inputs, func(*access.Scope) error { return nil }); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func (s *Site) revealSheet(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	d, err := s.readSheet(r, in.text("current_password"))
	if err != nil {
		return retry(r, in.key, err, func(f ui.Form, status int) error {
			return s.showSheet(r, status, ui.Inputs{Form: f})
		})
	}
	return s.screen(r, http.StatusOK, "admin", d)
}

func (s *Site) readSheet(r *auth.Request, password string) (d ui.RecoverySheet, err error) {
	if err := s.Auth.ConfirmPassword(r, password); err != nil {
		return d, err
	}
	keys, err := s.Backups.Sheet(r.Context(), r.Caller)
	if err != nil {
		return d, err
	}
	d.Keyless = len(keys) == 0
	for _, k := range keys {
		d.Keys = append(d.Keys, ui.SheetKey{ID: k.ID.String(), Groups: k.Groups()})
	}
	backups, err := s.readBackups(r, ui.Inputs{})
	d.Servers = backups.Servers
	return d, err
}

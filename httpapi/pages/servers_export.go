package pages

import (
	"cmp"
	"context"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/ui"
)

// An export target is an external database to which hadir copies its events. A SQLite target is one database on each
// node. This page shows the state of each database, and lets an administrator verify or reset it.

func (s *Site) exportRoutes() []auth.Route {
	p := newPage(s, "admin", s.readExport)
	return []auth.Route{
		get(exportPath, access.Admins, p.show),
		part(exportPath+"/list", access.Admins, p.part("targets")),
		post(exportPath+"/act", access.Admins, p.form(s.actOnExport)),
	}
}

// readExport reads the databases of all nodes.
func (s *Site) readExport(r *request, d *ui.Export) error {
	if err := r.query.Done(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), s.Budget)
	defer cancel()
	list, err := s.Operator.Copies.List(ctx)
	if err != nil {
		return err
	}
	zone, err := readZone(r.Request)
	if err != nil {
		return err
	}
	for _, t := range list {
		target := ui.Target{Status: t, IsWorking: isWorkingCopy(t)}
		if f := t.LastError; f != nil {
			target.Since = zone.local(attendance.MillisOf(f.At))
			target.Outage = max(0, r.Began.Sub(f.At))
		}
		d.Targets = append(d.Targets, target)
	}
	return nil
}

// isWorkingCopy reports whether events reach an export target. In the state Running, t.Node writes to the target. In
// the state Standby, another node does, so t.Node must be able to read the target and find its lag small.
func isWorkingCopy(t report.Status) bool {
	return t.State == report.Running || (t.State == report.Standby && !isUnseenCopy(t) && t.Lag < maxCopyLag)
}

// readCopy reads the fields that name a database. It must be the last call that reads the form.
func (s *Site) readCopy(r *request, in *form) (admin.Copy, error) {
	node, _ := in.Text("node", attendance.MaxName)
	return s.Operator.ReadCopy(r.Context(), in.Body, node)
}

// exportActs maps the value of the field act to the kind of reset, and to the key of its success message.
var exportActs = map[string]struct {
	how  report.Reset
	done string
}{
	"keep": {report.ResetAuto, "export_kept"}, "empty": {report.ResetEmpty, "export_empty"}, "retire": {report.ResetRetire, "export_retired"},
}

// actOnExport verifies a target against the events, or resets it as exportActs specifies.
func (s *Site) actOnExport(r *request, in *form, d *ui.Export) (next, error) {
	act, _ := in.Text("act", 16)
	reset, isReset := exportActs[act]
	if act != "verify" && !isReset {
		return errorPage(problem.InvalidField("act", invalid.Choice, "verify, keep, empty, retire")), nil
	}
	at, err := s.readCopy(r, in)
	if err != nil {
		return nil, err
	}
	if isReset {
		_, err := s.Operator.ResetExport(r.Context(), r.Caller, in.key, at, reset.how)
		return done(exportPath, reset.done), err
	}

	r.WriteWithin(admin.VerifyTimeout + web.ResponseTimeout)
	found, err := s.Operator.VerifyExport(r.Context(), r.Caller, at)
	if err != nil {
		return nil, err
	}
	d.Report, d.Compared = &found, report.Status{Target: at.Target, Node: cmp.Or(at.Node, s.Node.Name())}
	return stay(http.StatusOK), nil
}

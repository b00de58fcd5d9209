package servers

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/admin"
)

// An export target is an external database to which hadir copies its events. A SQLite target is one database on each
// node. This page shows the state of each database, and lets an administrator verify or reset it.

func (s *Pages) exportRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.readExport)
	return []auth.Route{
		page.Get(paths.Export, access.Admins, p.Show),
		page.Part(paths.Export+"/list", access.Admins, p.Part("targets")),
		page.Post(paths.Export+"/act", access.Admins, p.Form(s.actOnExport)),
	}
}

// readExport reads the databases of all nodes.
func (s *Pages) readExport(r *page.Request, d *Export) error {
	if err := r.Params.Done(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), s.Budget)
	defer cancel()
	list, err := s.Operator.Copies.List(ctx)
	if err != nil {
		return err
	}
	zone, err := page.ReadZone(r.Request)
	if err != nil {
		return err
	}
	for _, t := range list {
		target := Target{Status: t, IsWorking: isWorkingCopy(t)}
		if f := t.LastError; f != nil {
			target.Since = zone.Local(attendance.MillisOf(f.At))
			target.Outage = max(0, r.Began.Sub(f.At))
		}
		d.Targets = append(d.Targets, target)
	}
	return nil
}

// isWorkingCopy reports whether events reach an export target. In the state Running, t.Node writes to the target. In
// the state Standby, another node does, so t.Node must be able to read the target and find its lag small.
func isWorkingCopy(t report.Status) bool {
	return t.State == report.Running || (t.State == report.Standby && !IsUnseenCopy(t) && t.Lag < MaxCopyLag)
}

// readCopy reads the fields that name a database. It must be the last call that reads the form.
func (s *Pages) readCopy(r *page.Request, in *page.Form) (admin.Copy, error) {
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
func (s *Pages) actOnExport(r *page.Request, in *page.Form, d *Export) (page.Next, error) {
	act, _ := in.Text("act", 16)
	reset, isReset := exportActs[act]
	if act != "verify" && !isReset {
		return page.ErrorPage(problem.InvalidField("act", invalid.Choice, "verify, keep, empty, retire")), nil
	}
	at, err := s.readCopy(r, in)
	if err != nil {
		return nil, err
	}
	if isReset {
		_, err := s.Operator.ResetExport(r.Context(), r.Caller, in.Key, at, reset.how)
		return page.Done(paths.Export, reset.done), err
	}

	r.WriteWithin(admin.VerifyTimeout + web.ResponseTimeout)
	found, err := s.Operator.VerifyExport(r.Context(), r.Caller, at)
	if err != nil {
		return nil, err
	}
	d.Report, d.Compared = &found, report.Status{Target: at.Target, Node: cmp.Or(at.Node, s.Node.Name())}
	return page.Stay(http.StatusOK), nil
}

// MaxCopyLag is the lag from which an export to an SQL database (a "copy") is shown as a problem. A healthy export
// follows within seconds.
const MaxCopyLag = time.Minute

// IsUnseenCopy reports whether another server runs an export, and t.Node cannot read the target's state.
func IsUnseenCopy(t report.Status) bool {
	return t.State == report.Standby && (!t.Known || t.LastError != nil)
}

package pages

import (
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

func (s *Site) exportRoutes() []auth.Route {
	p := newPage(s, "admin", s.readExport)
	return []auth.Route{
		get(exportPath, access.Admins, p.show),
		part(exportPath+"/list", access.Admins, p.part("targets")),
		post(exportPath+"/act", access.Admins, p.form(s.actOnExport)),
	}
}

// readExport reads the export targets as this node sees them.
func (s *Site) readExport(r *request, d *ui.Export) error {
	if err := r.query.Done(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), s.Budget)
	defer cancel()
	list, err := s.Operator.Exports.Status(ctx)
	if err != nil {
		return err
	}
	leader := s.Node.Status().Leader
	for _, link := range s.otherNodes(r, exportPath) {
		if link.Name == leader {
			d.Leader = link
		}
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

// isWorkingCopy reports whether events reach a copy. The result does not depend on which node is the writer.
func isWorkingCopy(t report.Status) bool {
	return t.State == report.Running || (t.State == report.Standby && !isUnseenCopy(t) && t.Lag < maxCopyLag)
}

// exportActs are the decisions about a target, with the word that reports each.
var exportActs = map[string]struct {
	how  report.Reset
	done string
}{
	"keep": {report.ResetAuto, "export_kept"}, "empty": {report.ResetEmpty, "export_empty"}, "retire": {report.ResetRetire, "export_retired"},
}

// actOnExport compares a target with the events, or decides about it.
func (s *Site) actOnExport(r *request, in *form, d *ui.Export) (next, error) {
	act, _ := in.Text("act", 16)
	decision, decides := exportActs[act]
	if act != "verify" && !decides {
		return errorPage(problem.InvalidField("act", invalid.Choice, "verify, keep, empty, retire")), nil
	}
	target, err := s.Operator.ReadTarget(r.Context(), in.Body)
	if err != nil {
		return nil, err
	}
	if decides {
		_, err := s.Operator.ResetExport(r.Context(), r.Caller, in.key, target, decision.how)
		return done(exportPath, decision.done), err
	}

	r.WriteWithin(admin.VerifyTimeout + web.ResponseTimeout)
	found, err := s.Operator.VerifyExport(r.Context(), r.Caller, target)
	if err != nil {
		return nil, err
	}
	d.Report = &found
	return stay(http.StatusOK), nil
}

package pages

import (
	"context"
	"errors"
	"net/http"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/export/report"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/school/problem"
	"hadir/school/site/admin"
	"hadir/ui"
)

// export shows the export targets as this node sees them.
func (s *Site) export(r *auth.Request) error { return s.showExport(r, http.StatusOK, ui.Export{}) }

func (s *Site) showExport(r *auth.Request, status int, d ui.Export) error {
	q := query(r)
	d.Form.Done = q.Text("did")
	if err := errors.Join(q.Done(), s.readExport(r, &d)); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func (s *Site) exportPart(r *auth.Request) error {
	var d ui.Export
	if err := s.readExport(r, &d); err != nil {
		return err
	}
	return s.part(r, "targets", d)
}

// readExport reads the state of the targets.
func (s *Site) readExport(r *auth.Request, d *ui.Export) error {
	if err := withKey(r, &d.Form); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), s.Budget)
	defer cancel()
	list, err := s.Operator.Exports.Status(ctx)
	if err != nil {
		return err
	}
	leader := s.Node.Status().Leader
	for _, link := range s.otherNodes(exportPath) {
		if link.Name == leader {
			d.Leader = link
		}
	}
	zone, err := readZone(r)
	if err != nil {
		return err
	}
	for _, t := range list {
		target := ui.Target{
			Name: t.Target, State: string(t.State), Watermark: t.Watermark, LagEvents: t.LagEvents, Lag: t.Lag,
			Parked: t.Parked, Exported: t.Exported,
		}
		if f := t.LastError; f != nil {
			target.Reason, target.Detail, target.Since = string(f.Reason), f.Detail, zone.local(attendance.MillisOf(f.At))
			target.Outage = max(0, r.Began.Sub(f.At))
		}
		d.Targets = append(d.Targets, target)
	}
	return nil
}

// exportActs are the decisions about a target, with the word that reports each.
var exportActs = map[string]struct {
	how  report.Reset
	done string
}{
	"keep": {report.ResetAuto, "export_kept"}, "empty": {report.ResetEmpty, "export_empty"}, "retire": {report.ResetRetire, "export_retired"},
}

// actOnExport compares a target with the events, or decides about it.
func (s *Site) actOnExport(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	act, _ := in.Text("act", 16)
	decision, decides := exportActs[act]
	if act != "verify" && !decides {
		return problem.InvalidField("act", invalid.Choice, "verify, keep, empty, retire")
	}
	target, err := s.Operator.ReadTarget(r.Context(), in.Body)
	if err == nil && !decides {
		var found report.Verification
		r.WriteWithin(admin.VerifyTimeout + web.ResponseTimeout)
		if found, err = s.Operator.VerifyExport(r.Context(), r.Caller, target); err == nil {
			return s.showExport(r, http.StatusOK, ui.Export{Report: uiComparison(found)})
		}
	}
	if err == nil {
		_, err = s.Operator.ResetExport(r.Context(), r.Caller, in.key, target, decision.how)
	}
	if err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			return s.showExport(r, status, ui.Export{Form: form})
		})
	}
	return did(r, exportPath, decision.done)
}

// maxDifferences bounds the rows that the page shows.
const maxDifferences = 100

func uiComparison(r report.Verification) *ui.Comparison {
	out := &ui.Comparison{
		Target: r.Target, Equal: r.Equal(), Watermark: r.Watermark, Parked: r.Parked,
		Missing: r.Missing, Unchecked: r.Unchecked, Different: r.Different,
	}
	for _, d := range r.Days {
		if !d.Equal() {
			out.Days = append(out.Days, ui.Tally{Name: d.Date, Count: d.Rows})
		}
	}
	for _, d := range r.Differences[:min(len(r.Differences), maxDifferences)] {
		out.Rows = append(out.Rows, ui.Difference(d))
	}
	return out
}

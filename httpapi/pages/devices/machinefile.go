package devices

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strconv"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/machines/usb"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/ui"
)

// This file imports the log of a fingerprint or face terminal (an attendance machine) that has no network connection.
// An administrator uploads the log, and a background job previews the import. The administrator can then change the
// first day or correct the machine's clock by some minutes (the shift), and finally applies the import.

// uploadMachineFile starts the preview of an attendance machine's log file, as exported to a USB stick.
func (s *Pages) uploadMachineFile(r *page.Request, _ *page.Form, d *Bundle) (page.Next, error) {
	job, err := s.previewMachineFile(r)
	if err == nil {
		return page.GoTo(paths.MachineFiles + job.ID), nil
	}
	for _, f := range problem.Of(err).Fields {
		d.FileError = ui.Reason{Code: string(f.Code), Args: f.Args, Text: f.Text()}
	}
	return nil, err
}

// previewMachineFile parses the uploaded log, and starts a dry run of its import. The field order selects whether the
// log's dates put the day or the month first.
func (s *Pages) previewMachineFile(r *page.Request) (jobs.Job, error) {
	id, errID := r.PathID()
	fields, err := page.ReadUpload(r, "file", "order")
	if err := cmp.Or(errID, err); err != nil {
		return jobs.Job{}, err
	}
	r.Inputs.Values = url.Values{"order": {string(fields["order"])}}
	order, known := usb.ParseOrder(string(fields["order"]))
	if !known {
		return jobs.Job{}, problem.InvalidField("order", invalid.Malformed)
	}

	log, err := usb.Read(fields["file"], order)
	if err != nil {
		return jobs.Job{}, err
	}
	return s.Machines.StartFile(r.Context(), r.Caller, log, machines.FileOptions{MachineID: id, DryRun: true})
}

func (s *Pages) findMachineFile(r *page.Request) (jobs.Job, error) {
	job, err := s.Machines.Jobs.Find(r.Context(), r.Var("job"))
	if err == nil && job.Kind != machines.FileJobKind {
		err = jobs.ErrUnknown
	}
	return job, admin.JobProblem(err)
}

// readMachineFile reads the progress of a file, and then its report.
func (s *Pages) readMachineFile(r *page.Request, d *MachineFile) error {
	job, err := s.findMachineFile(r)
	if err := cmp.Or(r.Params.Done(), err); err != nil {
		return err
	}
	d.Href, d.Machine = paths.MachineFiles+job.ID, paths.Machines
	switch job.State {
	case jobs.Done:
		result, err := s.Machines.FileResult(r.Context(), job.ID)
		if err != nil {
			return err
		}
		showFileResult(d, result)
	case jobs.Failed:
		d.Failure = job.Reason
	default:
		r.Header().Set("Refresh", "1")
	}
	return nil
}

// showFileResult copies the report of a finished job into d, and fills the form with the job's options.
func showFileResult(d *MachineFile, result machines.FileResult) {
	report, o := result.Report, result.Options
	d.Done, d.DryRun = true, o.DryRun
	d.Machine = fmt.Sprint(paths.Machines, "/", o.MachineID)
	d.Accepted, d.Known = report.Accepted, report.Known
	d.Waiting, d.Older = report.Waiting, report.Older
	d.Unshifted, d.Ambiguous = report.Unshifted, report.Ambiguous
	d.First, d.Last = report.First, report.Last
	d.PINs, d.Unreadable = report.NoHolder, report.Unreadable
	for _, f := range report.Faults {
		why := ui.Reason{Code: string(f.Code), Text: f.Reason}
		d.Faults = append(d.Faults, FileFault{Line: f.Line, Text: f.Text, Reason: why})
	}
	if d.Values == nil {
		d.Values = url.Values{"shift_minutes": {strconv.Itoa(o.Shift)}}
		if o.Since != 0 {
			d.Values.Set("since", o.Since.String())
		}
	}
}

// confirmMachineFile applies a preview as it was shown, or starts another preview with the choices in the form.
func (s *Pages) confirmMachineFile(r *page.Request, in *page.Form, _ *MachineFile) (page.Next, error) {
	preview, err := s.findMachineFile(r)
	if err != nil {
		return page.ErrorPage(err), nil
	}
	result, errResult := s.Machines.FileResult(r.Context(), preview.ID)
	body, err := typed(in)
	if err := errors.Join(errResult, err); err != nil {
		return page.ErrorPage(err), nil
	}

	o := result.Options
	o.DryRun = !in.Values.Has("apply")
	if o.DryRun {
		o.Since, _ = body.Day("since")
		o.Shift, _ = body.Int("shift_minutes", -machines.MaxShift, machines.MaxShift)
		if err := body.Done(); err != nil {
			return nil, err
		}
	}
	job, err := s.Machines.StartFile(r.Context(), r.Caller, result.Log, o)
	if err != nil {
		return nil, err
	}
	return page.GoTo(paths.MachineFiles + job.ID), nil
}

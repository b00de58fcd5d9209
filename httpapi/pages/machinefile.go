package pages

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strconv"

	"hadir/httpapi/auth"
	"hadir/jobs"
	"hadir/school/machines"
	"hadir/school/machines/usb"
	"hadir/school/problem"
	"hadir/school/site/admin"
	"hadir/ui"
)

const machineFilesPath = "/admin/machine-files/"

// postMachineFile starts the preview of a file from a USB stick.
func (s *Site) postMachineFile(r *auth.Request) error {
	id, errID := r.PathID()
	fields, err := readUpload(r, "file")
	var log usb.Log
	if err = cmp.Or(errID, err); err == nil {
		log, err = usb.Read(fields["file"])
	}
	if err == nil {
		err = s.startMachineFile(r, log, machines.FileOptions{MachineID: id, DryRun: true})
	}
	if err == nil {
		return nil
	}
	return retry(r, "", err, func(form ui.Form, status int) error {
		d := ui.Bundle{Inputs: ui.Inputs{Form: form}}
		for _, f := range problem.Of(err).Fields {
			d.Form.Problem, d.FileError = "", ui.Reason{Code: string(f.Code), Args: f.Args, Text: f.Text()}
		}
		return s.showMachine(r, status, d)
	})
}

func (s *Site) startMachineFile(r *auth.Request, log usb.Log, o machines.FileOptions) error {
	job, err := s.Machines.StartFile(r.Context(), r.Caller, log, o)
	if err != nil {
		return err
	}
	return r.Redirect(machineFilesPath + job.ID)
}

func (s *Site) findMachineFile(r *auth.Request) (jobs.Job, error) {
	job, err := s.Machines.Jobs.Find(r.Context(), r.Var("job"))
	if err == nil && job.Kind != machines.FileJobKind {
		err = jobs.ErrUnknown
	}
	return job, admin.JobProblem(err)
}

// showMachineFile shows the progress of a file, and then its report.
func (s *Site) showMachineFile(r *auth.Request, status int, in ui.Inputs) error {
	job, err := s.findMachineFile(r)
	if err := cmp.Or(query(r).Done(), err); err != nil {
		return err
	}
	d := ui.MachineFile{Inputs: in, Href: machineFilesPath + job.ID, Machine: machinesPath}
	switch job.State {
	case jobs.Done:
		result, err := s.Machines.FileResult(r.Context(), job.ID)
		if err != nil {
			return err
		}
		showFileResult(&d, result)
	case jobs.Failed:
		d.Failure = job.Reason
	default:
		r.Header().Set("Refresh", "1")
	}
	return s.screen(r, status, "admin", d)
}

func showFileResult(d *ui.MachineFile, result machines.FileResult) {
	report, o := result.Report, result.Options
	d.Done, d.DryRun = true, o.DryRun
	d.Machine = fmt.Sprint(machinesPath, "/", o.MachineID)
	d.Accepted, d.Known = report.Accepted, report.Known
	d.Waiting, d.Older = report.Waiting, report.Older
	d.Unshifted, d.Ambiguous = report.Unshifted, report.Ambiguous
	d.First, d.Last = report.First, report.Last
	d.PINs, d.Unreadable = report.NoHolder, report.Unreadable
	for _, f := range report.Faults {
		why := ui.Reason{Code: string(f.Code), Text: f.Reason}
		d.Faults = append(d.Faults, ui.FileFault{Line: f.Line, Text: f.Text, Reason: why})
	}
	if d.Values == nil {
		d.Values = url.Values{"shift_minutes": {strconv.Itoa(o.Shift)}}
		if o.Since != 0 {
			d.Values.Set("since", o.Since.String())
		}
	}
}

// confirmMachineFile applies a preview as it was shown, or starts another with the choices in the form.
func (s *Site) confirmMachineFile(r *auth.Request) error {
	job, errJob := s.findMachineFile(r)
	in, err := parseForm(r)
	if err := cmp.Or(errJob, err); err != nil {
		return err
	}
	result, errResult := s.Machines.FileResult(r.Context(), job.ID)
	body, err := typed(in)
	if err := errors.Join(errResult, err); err != nil {
		return err
	}

	o := result.Options
	if o.DryRun = !in.values.Has("apply"); o.DryRun {
		o.Since, _ = body.Day("since")
		o.Shift, _ = body.Int("shift_minutes", -machines.MaxShift, machines.MaxShift)
		err = body.Done()
	}
	if err == nil {
		err = s.startMachineFile(r, result.Log, o)
	}
	if err == nil {
		return nil
	}
	return retry(r, "", err, func(form ui.Form, status int) error {
		return s.showMachineFile(r, status, ui.Inputs{Form: form, Values: in.values})
	})
}

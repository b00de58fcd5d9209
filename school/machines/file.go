package machines

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/machines/usb"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/store"
)

// This file imports the log that a machine has written to a USB stick, for example because it has no network. A line of
// the log is one check-in, with a time and the person's PIN. Each new line is first added to the machine's bundle, the
// list of lines that await an administrator's decision. The lines that need no further decision are then accepted, and
// the others wait there.

// FileJobKind is the kind of the jobs that read a file from a USB stick.
const FileJobKind = "machine_file"

// FileOptions configure the import of a machine's log file.
type FileOptions struct {
	MachineID uint64
	DryRun    bool           // only report what the import would change
	Since     attendance.Day // earlier lines wait in the bundle; 0 for the age limit of a network upload
	Shift     int            // time correction for the accepted lines, in minutes
}

// FileReport describes what the import of a file has changed, or would change.
type FileReport struct {
	DryRun     bool        `json:"dry_run"`
	Accepted   int         `json:"accepted"`
	Known      int         `json:"known"`     // already decided, or repeated in the file
	Waiting    int         `json:"waiting"`   // left in the bundle
	Unshifted  int         `json:"unshifted"` // not stored: the bundle cannot keep their time correction
	Ambiguous  int         `json:"ambiguous"` // not stored: see mayBePadded
	Older      int         `json:"older"`     // waiting or unshifted ones that an earlier Since would accept
	Unreadable int         `json:"unreadable"`
	First      string      `json:"first,omitempty"` // the earliest and the latest time among the accepted lines
	Last       string      `json:"last,omitempty"`
	NoHolder   []string    `json:"unknown_pins,omitempty"`
	Faults     []usb.Fault `json:"faults,omitempty"`
}

// FileResult is the result of a file import job. A dry run's result keeps the lines, so that exactly those lines are
// applied later.
type FileResult struct {
	Report  FileReport
	Options FileOptions
	Log     usb.Log
}

// maxUnknownPINs limits FileReport.NoHolder.
const maxUnknownPINs = 50

// StartFile starts the job that stores the lines of a file.
func (m *Machines) StartFile(ctx context.Context, c *access.Caller, log usb.Log, o FileOptions) (jobs.Job, error) {
	if err := c.Find(ctx, func(s *access.Scope) error {
		machine, err := findValid(unchecked.Tx(s), o.MachineID)
		if err != nil {
			return err
		}
		return o.checkClosedMonths(s, c.Confirmation, machine.Token, log.Lines)
	}); err != nil {
		return jobs.Job{}, err
	}
	file, err := json.Marshal(log)
	if err != nil {
		return jobs.Job{}, err
	}
	return admin.StartJob(ctx, m.Jobs, c, FileJobKind, o, file)
}

// FileResult returns the result of a job of FileJobKind.
func (m *Machines) FileResult(ctx context.Context, job string) (r FileResult, err error) {
	body, err := m.Jobs.Result(ctx, job)
	if err != nil {
		return r, admin.JobProblem(err)
	}
	return r, json.Unmarshal(body, &r)
}

// RunFile runs a file import job. It adds the new lines to the bundle on behalf of the machine. On behalf of the
// caller, it then accepts the lines that need no further decision. After an error, the next run continues.
func (m *Machines) RunFile(
	ctx context.Context, c *access.Caller, t jobs.Task, progress func(done, of int),
) (out jobs.Result, err error) {
	var log usb.Log
	run := fileRun{seen: make(map[string]bool)}
	if err := errors.Join(json.Unmarshal(t.Spec, &run.FileOptions), json.Unmarshal(t.File, &log)); err != nil {
		return out, fmt.Errorf("%w: %w", jobs.ErrPermanent, err)
	}
	run.report = FileReport{DryRun: run.DryRun, Unreadable: log.Unreadable, Faults: log.Faults}
	device, err := m.beginFile(ctx, c, run.FileOptions)
	if err != nil {
		return out, err
	}

	done := 0
	for lines := range slices.Chunk(log.Lines, linesPerStep) {
		progress(done, len(log.Lines))
		if err := run.step(ctx, c, device, lines); err != nil {
			return out, err
		}
		done += len(lines)
	}
	result := FileResult{Report: run.report, Options: run.FileOptions}
	if run.DryRun {
		result.Log = log
	}
	out.Body, err = json.Marshal(result)
	return out, err
}

// beginFile records a file in the audit trail, and returns the caller that acts as the machine. A dry run records
// nothing.
func (m *Machines) beginFile(ctx context.Context, c *access.Caller, o FileOptions) (*access.Caller, error) {
	var machine Machine
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		machine, err = findValid(unchecked.Tx(s), o.MachineID)
		return err
	})
	if err == nil && !o.DryRun {
		note := describe(o.Since, attendance.Millis(o.Shift)*minute)
		_, err = c.Step(ctx, attendance.Audit{Action: attendance.FileUploadedAction, Subject: machine.Name, Note: note})
	}
	if err != nil {
		return nil, err
	}
	return m.Machine(ctx, machine.Serial)
}

// fileRun is the state of a file import job.
type fileRun struct {
	FileOptions
	report FileReport
	seen   map[string]bool // keys of the file's earlier lines
}

// step stores one chunk of lines: device adds them to the bundle, and c accepts them.
func (f *fileRun) step(ctx context.Context, c, device *access.Caller, lines []attendance.MachineLine) error {
	var upload attendance.Upload
	accept := attendance.DecideLines{MachineID: f.MachineID, Accept: true, Shift: attendance.Millis(f.Shift) * minute}
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		for _, line := range lines {
			if err := f.classify(newExaminer(s), *device.Device, line, &upload, &accept); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && !f.DryRun && len(upload.Lines) > 0 {
		_, err = device.Step(ctx, upload)
	}
	if err == nil && !f.DryRun && len(accept.Lines) > 0 {
		_, err = c.Step(ctx, accept)
	}
	return err
}

// classify counts a line in the report. It appends a new line to upload, and a line that can be accepted to accept.
func (f *fileRun) classify(
	x examiner, machine attendance.Token, line attendance.MachineLine,
	upload *attendance.Upload, accept *attendance.DecideLines,
) error {
	// Skip a line that the file repeats, or that is decided already.
	line, isKnown, err := lookUp(unchecked.Tx(x), machine, line)
	if err != nil {
		return err
	}
	key := line.Key(machine)
	if f.seen[key] || isKnown && !unchecked.Tx(x).LineWaits(machine.ID, key) {
		f.report.Known++
		return nil
	}
	f.seen[key] = true
	// A known line is in the bundle, and keeps the time at which it was received.
	waiting := store.WaitingLine{MachineLine: line, Key: key, Received: x.Now()}
	if isKnown {
		if waiting, err = unchecked.Tx(x).WaitingLine(machine.ID, key); err != nil {
			return err
		}
	} else if mayBePadded(unchecked.Tx(x), line.PIN) {
		f.report.Ambiguous++
		return nil
	}

	// Find out whether the line can be accepted with its corrected time.
	l, err := x.examine(waiting)
	if err != nil {
		return err
	}
	l = x.shift(l, accept.Shift)
	canAccept, err := f.canAccept(x, machine, l)
	if err != nil {
		return err
	}
	if !isKnown {
		if !canAccept && f.Shift != 0 { // a bundle stores no time correction
			f.report.Unshifted++
			return nil
		}
		upload.Lines = append(upload.Lines, line)
	}
	if !canAccept {
		f.report.Waiting++
		return nil
	}
	// Accept the line.
	at := (line.Wall + accept.Shift).Time().UTC().Format(time.DateTime)
	f.report.Accepted++
	f.report.First, f.report.Last = min(cmp.Or(f.report.First, at), at), max(f.report.Last, at)
	if line.Kind, err = direction(unchecked.Tx(x), machine, line, accept.Shift); err != nil {
		return err
	}
	accept.Lines = append(accept.Lines, line)
	return nil
}

// canAccept reports whether a line can be accepted without a further decision. It also adds unknown PINs and old lines
// to the report.
func (f *fileRun) canAccept(x examiner, machine attendance.Token, l Line) (bool, error) {
	if l.Obstacle == NoHolder && len(f.report.NoHolder) < maxUnknownPINs && !slices.Contains(f.report.NoHolder, l.PIN) {
		f.report.NoHolder = append(f.report.NoHolder, l.PIN)
	}
	if l.Obstacle != None {
		return false, nil
	}
	u, err := unchecked.Tx(x).User(l.UserID)
	if err != nil {
		return false, err
	}
	// A machine may be limited to some groups. Without groups, it serves all users.
	isServed := len(machine.Groups) == 0 || unchecked.Tx(x).TakesPart(u.ID, machine.Groups)
	mayCheckIn, err := unchecked.Tx(x).MayCheckIn(u, l.At)
	if err != nil || !mayCheckIn || !isServed || mayBePadded(unchecked.Tx(x), l.PIN) {
		return false, err
	}
	cutoff, err := unchecked.Tx(x).Cutoff(x.Params().Deferral, x.Now())
	if err != nil {
		return false, err
	}
	// A line is too old if it is before the chosen day or, without such a day, beyond the age limit of network uploads.
	if day, _ := x.Params().Zone.Day(l.At); day < f.Since || f.Since == 0 && l.At < cutoff {
		f.report.Older++
		return false, nil
	}
	return true, nil
}

// mayBePadded reports whether a PIN with leading zeros is ambiguous. Some files pad PINs with zeros, so if one user has
// the PIN 7 and another has 007, a line with 007 may belong to either.
func mayBePadded(tx *store.ReadTx, pin string) bool {
	return pin != attendance.BarePIN(pin) && len(tx.PINHolders(pin)) > 1
}

package main

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/school/machines"
)

// machineCmd manages attendance machines, such as the fingerprint readers at a school's gate, through any node of a
// cluster.
type machineCmd struct {
	Import machineImportCmd `cmd:"" help:"Import an attendance machine's USB export. It is safe to repeat."`
}

// machineImportCmd uploads the log file that a machine has written to a USB stick. Each line is one scan, with a time
// and a PIN, the number by which the machine knows a person. A line that cannot be recorded yet, for example because
// its PIN is unknown, waits for an administrator's decision.
type machineImportCmd struct {
	target
	Serial       string `arg:"" name:"serial" help:"Serial number of a registered attendance machine."`
	File         string `arg:"" name:"file" help:"File such as 1_attlog.dat or AGL_001.TXT."`
	DryRun       bool   `help:"Only show what would be imported."`
	Since        string `help:"First day to record. Earlier lines are held. Default: seven days ago." placeholder:"DAY"`
	ShiftMinutes int    `help:"Minutes to add for a wrong clock: --shift-minutes=-60 if it was an hour fast."`
	Order        string `help:"What comes first in a date such as 03-11-2026: day or month." placeholder:"day|month"`
}

// Run implements the command.
func (c *machineImportCmd) Run(proc *process) error {
	file, err := os.ReadFile(c.File)
	if err != nil {
		return err
	}
	ctx, cancel, client, err := c.connect(proc, importTimeout)
	if err != nil {
		return err
	}
	defer cancel()

	// Find the machine's id by its serial number. A machine is registered as an API token.
	var list struct {
		Items []struct {
			Token struct {
				ID     uint64 `json:"id"`
				Serial string `json:"serial"`
			} `json:"token"`
		} `json:"items"`
	}
	read := func() error { return client.Get(ctx, "/api/v1/machines?consistency=strong", &list) }
	if err := retry(ctx, read); err != nil {
		return err
	}
	var id uint64
	for _, m := range list.Items {
		if m.Token.Serial == c.Serial {
			id = m.Token.ID
		}
	}
	if id == 0 {
		return fmt.Errorf("no machine has the serial number %s: add it at %s/admin/machines", c.Serial, client.Base)
	}

	// Upload the file, and wait for the import job.
	options := url.Values{"dry_run": {strconv.FormatBool(c.DryRun)}, "shift_minutes": {strconv.Itoa(c.ShiftMinutes)}}
	if c.Since != "" {
		options.Set("since", c.Since)
	}
	if c.Order != "" {
		options.Set("order", c.Order)
	}
	path := fmt.Sprintf("/api/v1/machines/%d/files?%s", id, options.Encode())
	var job api.Job
	send := func() error { return client.Call(ctx, http.MethodPost, path, "", api.Spreadsheet(file), &job) }
	if err := retry(ctx, send); err != nil {
		return err
	}
	var report machines.FileReport
	if err := client.AwaitJob(ctx, job, &report, func(int, int) {}); err != nil {
		return fmt.Errorf("the upload may be incomplete: %w: run the command again", err)
	}
	page := fmt.Sprintf("%s/admin/machines/%d", client.Base, id)
	if err := c.print(proc, report, "%s", describeFile(report, page)); err != nil || report.Unreadable == 0 {
		return err
	}
	return fmt.Errorf("%d lines are unreadable: correct them and upload the file again", report.Unreadable)
}

// describeFile returns a report as text. page is the address of the machine's page.
func describeFile(r machines.FileReport, page string) string {
	var out strings.Builder
	for _, f := range r.Faults {
		fmt.Fprintf(&out, "line %d %s: %q\n", f.Line, f.Reason, f.Text)
	}
	fmt.Fprintf(&out, "%d accepted, %d known, %d waiting, %d unreadable\n",
		r.Accepted, r.Known, r.Waiting, r.Unreadable)
	if r.Accepted > 0 {
		fmt.Fprintf(&out, "accepted: %s to %s\n", r.First, r.Last)
	}
	if len(r.NoHolder) > 0 {
		fmt.Fprintf(&out, "unknown PINs: %s\n", strings.Join(r.NoHolder, ", "))
	}
	if r.Unshifted > 0 {
		fmt.Fprintf(&out, "%d lines are not stored, because a waiting line cannot keep its time correction: "+
			"upload the file again when they can count\n", r.Unshifted)
	}
	if r.Ambiguous > 0 {
		fmt.Fprintf(&out, "%d lines are not stored, because their PIN fits several people: "+
			"give them PINs that differ by more than zeros, and correct those days by hand\n", r.Ambiguous)
	}
	if r.Older > 0 {
		fmt.Fprintf(&out, "%d older lines count with an earlier --since\n", r.Older)
	}
	if r.DryRun {
		out.WriteString("dry run: nothing was changed\n")
	} else if r.Waiting > 0 {
		fmt.Fprintf(&out, "decide the waiting lines at %s\n", page)
	}
	return out.String()
}

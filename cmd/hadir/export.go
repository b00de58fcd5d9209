package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/node/serve"
)

// exportCmd manages the exports to SQL databases. The cluster copies its events, such as check-ins, to each such
// database, which is called a target.
type exportCmd struct {
	Verify exportVerifyCmd `cmd:"" help:"Compare an exported database with the events, day by day."`
	Reset  exportResetCmd  `cmd:"" help:"Resume an export stopped by pruned events or a mismatched database."`
}

// exportVerifyCmd compares databases with the events.
type exportVerifyCmd struct {
	target
	Name string `arg:"" optional:"" name:"target" help:"Name of the target, as listed on the page /admin/export. Default: all targets."`
}

var (
	errCopyDiffers = errors.New("a database differs from the events: correct the rows, or export everything again with hadir export reset --empty")
	errNoCopies    = errors.New("this node does not export: start it with --export-url")
)

// Run implements the command.
func (c *exportVerifyCmd) Run(proc *process) error {
	return c.call(verifyTimeout, func(ctx context.Context, client api.Client) error {
		names := []string{c.Name}
		if c.Name == "" {
			targets, err := client.Exports(ctx)
			if err != nil {
				return err
			}
			names = nil
			for _, t := range targets {
				if t.State != "unknown" { // "unknown" means that this node is not configured for the target.
					names = append(names, t.Target)
				}
			}
			if len(names) == 0 {
				return errNoCopies
			}
		}
		var reports []json.RawMessage
		equal := true
		for _, name := range names {
			report, err := client.VerifyExport(ctx, name)
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			equal = equal && report.Equal
			reports = append(reports, report.Raw)
			if !c.JSON {
				if err := writeReport(proc.stdout, report); err != nil {
					return err
				}
			}
		}
		if c.JSON {
			if err := writeJSON(proc.stdout, reports); err != nil {
				return err
			}
		}
		if !equal {
			return errCopyDiffers
		}
		return nil
	})
}

// writeReport prints the comparison of one database. Parked events are those that the database has refused. Pruned
// events were deleted from the cluster before they were exported.
func writeReport(out io.Writer, r api.ExportReport) error {
	fmt.Fprintf(out, "%s, up to event %d\n\n", r.Target, r.Watermark)
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "DAY (UTC)\tEVENTS\tROWS\tRECORDS\tFOUND\tCHECKSUM")
	for _, d := range r.Days {
		fmt.Fprintf(t, "%s\t%d\t%d\t%d\t%d\t%s\n",
			d.Day, d.Events, d.Rows, d.Records, d.Found, sumCell(d.Equal, d.GotSum))
	}
	for _, d := range r.Tables {
		fmt.Fprintf(t, "%s\t%d\t%d\t\t\t%s\n", d.Table, d.Want, d.Rows, sumCell(d.Equal, ""))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, d := range r.Differences {
		if d.Column == "" {
			fmt.Fprintf(out, "%s %s: should be %s, is %s\n", d.Table, d.Key, d.Want, d.Got)
		} else {
			fmt.Fprintf(out, "%s %s: %s should be %q, is %q\n", d.Table, d.Key, d.Column, d.Want, d.Got)
		}
	}
	if n := r.Different - len(r.Differences); n > 0 {
		fmt.Fprintf(out, "… and %d more differences\n", n)
	}
	_, err := fmt.Fprintf(out, "\n%s; %d parked, %d pruned, %d rows not checked\n",
		choose(r.Equal, "equal", "different"), r.Parked, r.Missing, r.Unchecked)
	return err
}

// sumCell returns the text of the CHECKSUM column.
func sumCell(equal bool, hash string) string {
	if !equal {
		return "differs"
	}
	return cmp.Or(shortHash(hash), "equal")
}

// exportResetCmd decides how a stopped export continues.
type exportResetCmd struct {
	target
	Name   string `arg:"" name:"target" help:"Name of the target, as listed on the page /admin/export."`
	Empty  bool   `help:"Delete all exported data, and export the cluster's retained events again." xor:"how"`
	Retire bool   `help:"Forget a database or a webhook that no node uses, so that its events can be pruned." xor:"how"`
}

// Run implements the command.
func (c *exportResetCmd) Run(proc *process) error {
	if c.Name == "" {
		return &serve.UsageError{Text: "the name of the target is empty: see the page /admin/export for the names"}
	}
	how := ""
	switch {
	case c.Empty:
		how = "empty"
	case c.Retire:
		how = "retire"
	}
	return c.call(callTimeout, func(ctx context.Context, client api.Client) error {
		decision, err := client.ResetExport(ctx, c.Name, how)
		if err != nil {
			return err
		}
		return c.print(proc, map[string]string{"target": c.Name, "decision": decision}, "%s: %s\n", c.Name, decision)
	})
}

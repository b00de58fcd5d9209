package main

import (
	"cmp"
	"fmt"
	"io"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"hadir/client/api"
	"hadir/school/roster"
)

const (
	importTimeout = time.Hour // of all tries of the job together
	progressEvery = 2 * time.Second
	firstRows     = 3 // shown of each outcome
)

// userImportCmd imports users from a file.
type userImportCmd struct {
	target
	File              string `arg:"" name:"file" help:"CSV or XLSX file, such as an export of Dapodik. Columns: name, one of nis, nisn, nip, login and email, and optionally role, class, groups, sex, card, machine_pin and password."`
	DryRun            bool   `help:"Only show what would change."`
	On                string `help:"First day in the new classes, such as 2027-07-12. Default: today." placeholder:"DAY"`
	DeactivateMissing bool   `help:"The file is complete: deactivate the students that it lacks, and the teachers if it has any."`
	GeneratePasswords bool   `help:"Generate a password for each person without one, and make a page of slips to print."`
	ReplacePasswords  bool   `help:"Replace the passwords of people who have one: by those in the file, or else by generated ones, except for administrators."`
	AllRows           bool   `help:"List all rows instead of the first of each outcome."`
}

// Run implements the command.
func (c *userImportCmd) Run(proc *process) error {
	file, err := os.ReadFile(c.File)
	if err != nil {
		return err
	}
	ctx, cancel, client, err := c.connect(proc, importTimeout)
	if err != nil {
		return err
	}
	defer cancel()
	options := url.Values{
		"on":                 {c.On},
		"dry_run":            {strconv.FormatBool(c.DryRun)},
		"deactivate_missing": {strconv.FormatBool(c.DeactivateMissing)},
		"generate_passwords": {strconv.FormatBool(c.GeneratePasswords || c.ReplacePasswords)},
		"replace_passwords":  {strconv.FormatBool(c.ReplacePasswords)},
	}
	var job api.Job
	if err := retry(ctx, func() (err error) {
		job, err = client.StartImport(ctx, file, options)
		return err
	}); err != nil {
		return err
	}
	page := client.Base + "/admin/imports/" + job.ID
	var report roster.Report
	var shown time.Time
	if err := client.AwaitJob(ctx, job, &report, func(done, of int) {
		if done < of && time.Since(shown) >= progressEvery {
			shown = time.Now()
			fmt.Fprintf(proc.stderr, "hadir: %d of %d rows are done\n", done, of)
		}
	}); err != nil {
		return fmt.Errorf("the import may be incomplete: %w: see %s, or import again, with --replace-passwords for lost slips",
			err, page)
	}
	if err := c.print(proc, report, "%s", c.describe(report, page)); err != nil {
		return err
	}
	if report.Errors > 0 {
		return fmt.Errorf("%d of %d rows were refused: correct them and import the file again", report.Errors, report.Rows)
	}
	return nil
}

// describe returns the first rows of each outcome, and a summary. page is the address of the report.
func (c *userImportCmd) describe(r roster.Report, page string) string {
	var out strings.Builder
	for _, rows := range r.Sections() {
		for i, row := range rows {
			if i == firstRows && !c.AllRows {
				fmt.Fprintf(&out, "%12s… and %d more\n", "", len(rows)-i)
				break
			}
			writeRow(&out, row)
		}
	}
	list := func(what string, names []string) {
		if len(names) > 0 {
			fmt.Fprintf(&out, "%s (%d): %s\n", what, len(names), strings.Join(names, ", "))
		}
	}
	list("ignored sheets", r.IgnoredSheets)
	list("ignored columns", r.IgnoredColumns)
	list("new groups", r.NewGroups)
	fmt.Fprintf(&out, "%d rows, as of %s: %d created, %d updated, %d moved, %d unchanged, %d refused; %d deactivated\n",
		r.Rows, r.On, r.Created, r.Updated, r.Moved, r.Unchanged, r.Errors, r.Deactivated)
	if r.KeptActive > 0 {
		fmt.Fprintf(&out, "%d missing people stay active while rows are refused or sheets are ignored\n", r.KeptActive)
	}
	if r.DryRun {
		out.WriteString("dry run: nothing was changed\n")
	} else if r.Slips > 0 {
		fmt.Fprintf(&out, "print %d password slips today: %s/slips\n", r.Slips, page)
	}
	return out.String()
}

func writeRow(out io.Writer, row roster.Row) {
	if row.Status == roster.Refused {
		fmt.Fprintf(out, "%-12sline %s: %s\n", "refused", row.Place(), strings.TrimSpace(row.Field+" "+row.Reason))
		return
	}
	change := func(old, now string) string { return choose(old == "", now, old+" → "+cmp.Or(now, "none")) }
	parts := []string{change(row.OldName, row.Name), row.Login, row.Role, change(row.OldClass, row.Class)}
	if len(row.Changed) > 0 {
		parts = append(parts, "changed: "+strings.Join(row.Changed, " "))
	}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	fmt.Fprintf(out, "%-12s%s\n", row.Status, strings.Join(parts, ", "))
}

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/school/imports/roster"
)

const (
	importTimeout = time.Hour // limit for the whole import, including retries
	progressEvery = 2 * time.Second
	firstRows     = 3 // how many rows of each outcome are shown
)

// userImportCmd imports users from a spreadsheet. It uploads the file, waits for the cluster's import job, and prints
// the report.
//
// Dapodik is Indonesia's national school database. NIS and NISN are a pupil's school and national numbers, and NIP is a
// civil servant's number. A column titled HP contains mobile phone numbers. A slip is a printed piece of paper with one
// person's login and generated password.
type userImportCmd struct {
	target
	File              string `arg:"" name:"file" help:"CSV or XLSX file, such as an export of Dapodik. Columns: name, one of nis, nisn, nip, login and email, and optionally role, class, groups, sex, card, machine_pin and password."`
	DryRun            bool   `help:"Only show what would change."`
	On                string `help:"First day in the new classes, such as 2027-07-12. Default: today." placeholder:"DAY"`
	DeactivateMissing bool   `help:"Deactivate students who are not in the file; also teachers, if it lists any."`
	GeneratePasswords bool   `help:"Generate a password for each person without one, and make a page of slips to print."`
	ReplacePasswords  bool   `help:"Replace existing passwords from the file, or with generated ones for non-admins."`
	AllRows           bool   `help:"List all rows instead of only the first rows of each outcome."`

	Column         []string `help:"Meaning of a column: Kode=nis, Email=ignore." placeholder:"TITLE=FIELD" sep:"none"`
	Role           string   `help:"Role for new people whose row gives no role: student or teacher." placeholder:"ROLE"`
	IgnoreHeadings bool     `help:"Do not infer a class, role or status from headings and sheet names."`

	SkipSheet  []string `help:"Leave a sheet out." placeholder:"SHEET" sep:"none"`
	ReadSheet  []string `help:"Read a sheet that has no column of identifiers." placeholder:"SHEET" sep:"none"`
	SheetClass []string `help:"Class of a sheet's pupils. The sheet * means all." placeholder:"SHEET=CLASS" sep:"none"`
	NoHeader   []string `help:"A sheet starts with a person. Its columns are #1, #2, …" placeholder:"SHEET" sep:"none"`

	PhoneOwner string `help:"Phone owner for column HP: parent, father, mother, guardian or pupil." placeholder:"WHO"`

	ReplacePhones bool     `help:"Replace guardians' phone numbers that differ from the file."`
	Match         []string `help:"Answer to a question: same, new or a user's id. * means all." placeholder:"ID=ANSWER"`
	Confirm       []string `help:"Accept a result: moves_down, staff_class or first_days." placeholder:"RESULT"`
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
	if err := cmp.Or(c.addMapping(options), c.addAnswers(options)); err != nil {
		return err
	}

	// Start the import job, and show its progress until it ends.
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

	// Print the report. Any refused row makes the command fail.
	if err := c.print(proc, report, "%s", c.describe(report, page)); err != nil {
		return err
	}
	if len(report.Needs) > 0 && !c.DryRun {
		return errors.New("nothing was imported: repeat the command with the flags that the report names")
	}
	if report.Errors > 0 {
		return fmt.Errorf("%d of %d rows were refused: correct them and import the file again", report.Errors, report.Rows)
	}
	return nil
}

// addMapping adds the options that specify how to read the file's sheets and columns.
func (c *userImportCmd) addMapping(options url.Values) error {
	if c.Role != "" {
		options.Set("role", c.Role)
	}
	if c.IgnoreHeadings {
		options.Set("ignore_headings", "true")
	}
	if c.PhoneOwner != "" {
		options.Set("phone_owner", c.PhoneOwner)
	}
	sheets, err := c.sheetChoices()
	if err != nil {
		return err
	}
	if err := sheets.AddTo(options); err != nil {
		return err
	}
	if len(c.Column) == 0 {
		return nil
	}

	columns := make(map[string]string)
	for _, pair := range c.Column {
		at := strings.LastIndexByte(pair, '=')
		if at <= 0 {
			return fmt.Errorf("--column %q needs the form TITLE=FIELD", pair)
		}
		if _, repeated := columns[pair[:at]]; repeated {
			return fmt.Errorf("--column names %q twice", pair[:at])
		}
		columns[pair[:at]] = pair[at+1:]
	}
	text, err := json.Marshal(columns)
	if err != nil {
		return err
	}
	options.Set("columns", string(text))
	return nil
}

// addAnswers adds the options that answer the questions of an earlier report.
func (c *userImportCmd) addAnswers(options url.Values) error {
	if c.ReplacePhones {
		options.Set("replace_phones", "true")
	}
	if len(c.Confirm) > 0 {
		options.Set("confirm", strings.Join(c.Confirm, ","))
	}
	if len(c.Match) == 0 {
		return nil
	}

	answers := make(map[string]string)
	for _, pair := range c.Match {
		id, answer, found := strings.Cut(pair, "=")
		if !found {
			return fmt.Errorf("--match %q needs the form ID=ANSWER, where * means every question", pair)
		}
		answers[id] = answer
	}
	text, err := json.Marshal(answers)
	if err != nil {
		return err
	}
	options.Set("matches", string(text))
	return nil
}

// sheetChoices returns, by sheet name, how the flags ask for each sheet of the workbook to be read.
func (c *userImportCmd) sheetChoices() (api.SheetChoices, error) {
	all := make(api.SheetChoices)
	for _, name := range c.ReadSheet {
		all[name] = api.SheetChoice{Read: new(true)}
	}
	for _, name := range c.SkipSheet {
		if slices.Contains(c.ReadSheet, name) {
			return nil, fmt.Errorf("--read-sheet and --skip-sheet both name %q", name)
		}
		all[name] = api.SheetChoice{Read: new(false)}
	}

	for _, name := range c.NoHeader {
		choice := all[name]
		choice.NoHeader = true
		all[name] = choice
	}
	for _, pair := range c.SheetClass {
		at := strings.LastIndexByte(pair, '=')
		if at <= 0 {
			return nil, fmt.Errorf("--sheet-class %q needs the form SHEET=CLASS, where * means every sheet", pair)
		}
		choice := all[pair[:at]]
		if choice.Class != nil {
			return nil, fmt.Errorf("--sheet-class names %q twice", pair[:at])
		}
		choice.Class = new(pair[at+1:])
		all[pair[:at]] = choice
	}
	return all, nil
}

// describe returns the first rows of each outcome, and a summary. page is the address of the report.
func (c *userImportCmd) describe(r roster.Report, page string) string {
	var out strings.Builder
	for _, rows := range r.Sections() {
		writeFirst(&out, rows, c.AllRows, func(row roster.Row) { writeRow(&out, row) })
	}
	for _, diagnostics := range roster.ByKind(r.Warnings) {
		// A warning about a change to an administrator is always shown.
		all := c.AllRows || roster.NeedOf(diagnostics[0].Code) == roster.ChangesAdmins
		writeFirst(&out, diagnostics, all, func(n roster.Diagnostic) { writeDiagnostic(&out, "warning", n) })
	}
	for _, diagnostics := range roster.ByKind(r.SkippedRows) {
		writeFirst(&out, diagnostics, c.AllRows, func(n roster.Diagnostic) { writeDiagnostic(&out, "skipped", n) })
	}

	// List the tables whose role or class was inferred from a heading or a sheet name.
	fromHeadings := slices.DeleteFunc(slices.Clone(r.Tables), func(t roster.Table) bool {
		return t.Role == "" && t.Class == ""
	})
	writeFirst(&out, fromHeadings, c.AllRows, func(t roster.Table) {
		what := choose(t.Role == "", "", " role "+t.Role) + choose(t.Class == "", "", " class "+t.Class)
		fmt.Fprintf(&out, "%-12sline %s:%s\n", "table", t.Place(), what)
	})

	if len(r.Sheets) > 1 {
		for _, sheet := range r.Sheets {
			writeSheet(&out, sheet)
		}
	}

	// The summary: how the file was read, the totals, and what to do next.
	var columns []string
	for _, column := range r.Columns {
		if column.Field != roster.Ignore {
			columns = append(columns, column.Title+"="+column.Field)
		}
	}
	list := func(what string, names []string) {
		if len(names) > 0 {
			fmt.Fprintf(&out, "%s (%d): %s\n", what, len(names), strings.Join(names, ", "))
		}
	}
	list("columns", columns)
	list("ignored sheets", r.IgnoredSheets)
	list("ignored columns", r.IgnoredColumns)
	list("new groups", r.NewGroups)
	fmt.Fprintf(&out, "%d rows, as of %s: %d created, %d updated, %d moved, %d unchanged, %d refused; %d deactivated\n",
		r.Rows, r.On, r.Created, r.Updated, r.Moved, r.Unchanged, r.Errors, r.Deactivated)
	for _, h := range r.Homerooms {
		fmt.Fprintf(&out, "homeroom teacher of %s: %s → %s\n", h.Class,
			cmp.Or(strings.Join(h.Before, ", "), "none"), cmp.Or(strings.Join(h.After, ", "), "none"))
	}
	if r.Guardians > 0 {
		fmt.Fprintf(&out, "guardians created or changed: %d\n", r.Guardians)
	}
	if len(r.PhoneColumns) > 0 && c.PhoneOwner == "" {
		fmt.Fprintf(&out, "to import the numbers in %s, add --phone-owner with one of: %s\n",
			strings.Join(r.PhoneColumns, ", "), strings.Join(roster.PhoneOwners(), ", "))
	}
	if r.KeptActive > 0 {
		fmt.Fprintf(&out, "%d missing people stay active while rows are refused or sheets are ignored\n", r.KeptActive)
	}
	if r.DryRun && r.Active > 0 && r.DeactivatesMany() {
		fmt.Fprintf(&out, "this deactivates %d of %d people: check that the file has the whole school\n",
			r.Deactivated, r.Active)
	}
	writeNeeds(&out, r)
	if r.DryRun {
		out.WriteString("dry run: nothing was changed\n")
	} else if r.Slips > 0 {
		fmt.Fprintf(&out, "print %d password slips today: %s/slips\n", r.Slips, page)
	}
	return out.String()
}

// writeNeeds writes each open question and each unconfirmed result, with the flag that it needs.
func writeNeeds(out io.Writer, r roster.Report) {
	for _, q := range r.Questions {
		if q.Answer != "" {
			continue
		}
		fmt.Fprintf(out, "line %s has %s %s: for a new person, add --match %s=new\n", q.Place(), q.Name, q.Class, q.ID)
		for _, person := range q.People {
			fmt.Fprintf(out, "  for %s %s, add --match %s=%d\n", person.Name, person.Class, q.ID, person.ID)
		}
	}
	for _, need := range r.Needs {
		if need != roster.NeedMatches {
			fmt.Fprintf(out, "if the file is right, add --confirm %s\n", need)
		}
	}
}

// writeFirst writes the first items and the number of the others, or all items.
func writeFirst[T any](out io.Writer, items []T, all bool, write func(T)) {
	for i, item := range items {
		if i == firstRows && !all {
			fmt.Fprintf(out, "%12s… and %d more\n", "", len(items)-i)
			return
		}
		write(item)
	}
}

func writeSheet(out io.Writer, s roster.Sheet) {
	text := choose(s.Read, "read", "not read")
	if s.Rows > 0 {
		text += fmt.Sprintf(", %d rows, starting with %s", s.Rows, s.FirstPerson)
	}
	if len(s.Classes) > 0 {
		text += ", in " + strings.Join(s.Classes, ", ")
	}
	fmt.Fprintf(out, "%-12s%s: %s\n", "sheet", s.Name, text)
}

// writeDiagnostic writes one warning, or the reason why one row was skipped.
func writeDiagnostic(out io.Writer, kind string, n roster.Diagnostic) {
	text := strings.TrimSpace(n.Field + " " + n.Reason)
	if n.Line != 0 {
		text = fmt.Sprintf("line %s%s: %s", n.Place(), choose(n.Text == "", "", ", "+n.Text), text)
	}
	if n.LeftOut != "" {
		text += fmt.Sprintf(" (left out: %q)", n.LeftOut)
	}
	fmt.Fprintf(out, "%-12s%s\n", kind, text)
}

// writeRow writes why a row was refused, or what it changes, such as "7A → 8A".
func writeRow(out io.Writer, row roster.Row) {
	if row.Status == roster.Refused {
		fmt.Fprintf(out, "%-12sline %s: %s\n", "refused", row.Place(), strings.TrimSpace(row.Field+" "+row.Reason))
		return
	}
	change := func(old, now string) string { return choose(old == "", now, old+" → "+cmp.Or(now, "none")) }
	parts := []string{
		change(row.OldName, row.Name), row.Login, change(row.OldRole, row.Role), change(row.OldClass, row.Class),
	}
	if len(row.Changed) > 0 {
		parts = append(parts, "changed: "+strings.Join(row.Changed, " "))
	}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	fmt.Fprintf(out, "%-12s%s\n", row.Status, strings.Join(parts, ", "))
}

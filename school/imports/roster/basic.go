package roster

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/imports/table"
	"github.com/hadir-school/hadir/school/problem"
)

// This file implements the basic import of users, which stays compatible with release 0.1.0. Its only columns are name,
// email, role, password and groups. The email address identifies a user, and the groups must exist. Unlike the full
// import, it runs within its HTTP request, so its report must state which rows were applied if it stops early.

// Limits of a basic import.
const (
	MaxBasicBytes = 2 << 20
	maxBasicRows  = 5_000
	basicTime     = 20 * time.Second // far below the time that clients and proxies wait
)

// Outcomes of a row that only a basic import has.
const (
	Unknown Status = "unknown" // it may have been applied
	Skipped Status = "skipped" // the import stopped before the row, or before its groups
)

const sendAgain = "Send the same file again: what was done stays, and the import continues."

var errOutOfTime = problem.New(problem.CodeOutOfTime, sendAgain)

// BasicReport is the outcome of a basic import. The schema BasicImport of openapi.yaml describes its fields.
type BasicReport struct {
	DryRun    bool       `json:"dry_run"`
	Rows      int        `json:"rows"`
	Created   int        `json:"created"`
	Updated   int        `json:"updated"`
	Unchanged int        `json:"unchanged"`
	Errors    int        `json:"errors"`
	Unknown   int        `json:"unknown"`
	Skipped   int        `json:"skipped"`
	Stopped   *Stop      `json:"stopped,omitempty"`
	Items     []BasicRow `json:"items"`
}

// Stop is the reason why an import ended early.
type Stop struct {
	Code   problem.Code `json:"code"`
	Detail string       `json:"detail"`
}

// BasicRow is the outcome of a line of a basic import.
type BasicRow struct {
	Line   int    `json:"row"`
	Status Status `json:"status"`
	ID     uint64 `json:"id,omitempty"`
	Field  string `json:"field,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// RunBasic runs a basic import while the caller waits. It begins no change after 20 seconds. If it stops early after it
// has changed something, the report contains the reason. If it stops before any change, it returns an error.
func (m *Importer) RunBasic(ctx context.Context, c *access.Caller, content []byte, dryRun bool) (BasicReport, error) {
	r := m.newRun(c, func(int, int) {})
	r.Options = Options{DryRun: dryRun, basic: true}
	r.until = m.Clock.Now().Add(basicTime)
	entries, err := parseBasic(content)
	if err != nil {
		return BasicReport{}, err
	}
	if err := r.makePlan(ctx, entries); err != nil {
		return BasicReport{}, problem.NotDone("", err)
	}

	report := BasicReport{DryRun: dryRun, Rows: len(r.rows), Items: []BasicRow{}}
	if err := r.apply(ctx, new(Report)); err != nil {
		p := problem.NotDone("", err)
		if !r.changed.Load() {
			return BasicReport{}, p
		}
		report.Stopped = &Stop{p.Code, p.Title() + ". " + sendAgain}
	}

	counts := map[Status]*int{
		Created: &report.Created, Updated: &report.Updated, Unchanged: &report.Unchanged, Refused: &report.Errors,
		Unknown: &report.Unknown, Skipped: &report.Skipped,
	}
	for _, w := range r.rows {
		row := w.basicRow(report.Stopped != nil)
		report.Items = append(report.Items, row)
		*counts[row.Status]++
	}
	m.Log.Info("imported users", "by", c.User.ID, "dry_run", dryRun, "rows", report.Rows, "created", report.Created,
		"updated", report.Updated, "errors", report.Errors, "unknown", report.Unknown, "skipped", report.Skipped)
	return report, nil
}

// basicRow returns the outcome of a row. After a stop it may differ from the plan.
func (w *work) basicRow(stopped bool) BasicRow {
	row := BasicRow{Line: w.Line, Status: w.Status, ID: w.ID, Field: w.Field, Reason: w.Reason}
	// An error must name a column that a basic file has.
	switch {
	case w.Field == "class":
		row.Field = "groups"
	case w.Code == invalid.Deactivated:
		row.Field = "email"
	}

	// If the import stopped early, find out how far it got with this row. A refused row keeps its status.
	switch {
	case !stopped || w.Status == Refused:
	case w.uncertain:
		row.Status = Unknown
	case !w.isPut && (!w.put.IsEmpty() || w.password != ""): // The user was to be stored, but was not.
		row.Status = Skipped
	case w.movesDone < len(w.moves):
		row.Status = Skipped
		row.Field, row.Reason = "groups", "were not reached, though the person exists"
	}
	return row
}

// Fields of a basic file.
var (
	basicRequired = []string{"name", "email", "role"}
	basicOptional = []string{"password", "groups"}
)

// basicField returns the field of a title in a basic file, where a class is one of the groups.
func basicField(title string) string {
	field := meaningOf(title).field
	if field == classField {
		return groupsField
	}
	if slices.Contains(basicRequired, field) || slices.Contains(basicOptional, field) {
		return field
	}
	return ""
}

// parseBasic reads the entries of a basic import. A BasicReport cannot show warnings or skipped lines, so each of those
// becomes a refused row.
func parseBasic(content []byte) (entries []entry, err error) {
	file, err := table.Read(content, table.Schema{
		Field: basicField, IsHeader: func(c table.Columns) bool { return c.Has(nameField) }, MaxRows: maxBasicRows,
	})
	switch {
	case err != nil:
		return nil, err
	case len(file.Tables) == 0 && file.Nearest == nil:
		return nil, invalid.New("header", invalid.EmptyFile)
	case len(file.Tables) == 0: // Explain what is wrong with the line that most resembles a header.
		return nil, cmp.Or[error](checkBasicHeader(file.Nearest.Columns), invalid.New("header", invalid.Malformed))
	}

	for _, t := range file.Tables {
		if err := checkBasicHeader(t.Columns); err != nil {
			return nil, err
		}
		for _, row := range t.Rows {
			entries = append(entries, readBasicRow(row))
		}
	}
	for _, s := range file.Skipped {
		if s.Line > file.Tables[0].Line && s.Why != invalid.RepeatedHeader {
			entries = append(entries, entry{line: s.Line, wrong: invalid.New("", s.Why)})
		}
	}
	slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(a.line, b.line) })
	return entries, nil
}

// checkBasicHeader returns a problem that lists the unknown, repeated and missing columns, or nil.
func checkBasicHeader(columns table.Columns) error {
	var wrong []invalid.Field
	for i, c := range columns {
		if c.Field == "" {
			wrong = append(wrong, invalid.New("header", invalid.OtherColumn, shorten(c.Title)))
		} else if columns[:i].Has(c.Field) {
			wrong = append(wrong, invalid.New("header", invalid.TwoColumns, c.Field))
		}
	}
	for _, field := range basicRequired {
		if !columns.Has(field) {
			wrong = append(wrong, invalid.New("header", invalid.NoColumn, field))
		}
	}
	if wrong != nil {
		return problem.InvalidBody(wrong...)
	}
	return nil
}

// readBasicRow takes the cells of a row as they are written.
func readBasicRow(row table.Row) entry {
	c, errs := make(cells), []error{row.Err}
	for _, field := range slices.Concat(basicRequired, basicOptional) {
		if content := row.Cell(field); content.Text != "" && content.Text != "-" {
			c[field] = content
		} else if slices.Contains(basicRequired, field) {
			errs = append(errs, invalid.New(field, invalid.Missing))
		}
	}

	e := entry{line: row.Line}
	e.user.Name, e.user.Email = c[nameField].Text, strings.TrimPrefix(c["email"].Text, "'")
	errs = append(errs, attendance.CheckName(e.user.Name), attendance.CheckEmail(e.user.Email), e.readRole(c))
	if e.user.Role == 0 {
		errs = append(errs, invalid.New(roleField, invalid.Missing))
	}
	errs = append(errs, e.readPassword(c))
	for _, w := range e.warnings {
		errs = append(errs, w.Field)
	}
	for name := range strings.SplitSeq(c[groupsField].Text, "|") {
		if name = strings.TrimSpace(name); name != "" {
			e.groups = append(e.groups, name)
			errs = append(errs, attendance.CheckText(groupsField, name, attendance.MaxName))
		}
	}
	e.wrong = cmp.Or(errs...)
	return e
}

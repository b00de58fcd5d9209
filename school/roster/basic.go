package roster

import (
	"context"
	"slices"
	"strings"
	"time"

	"hadir/attendance/invalid"
	"hadir/school/access"
	"hadir/school/problem"
)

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

// Stop is why an import ended early.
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

// RunBasic runs a basic import while the caller waits. It begins no change after 20 s. If it stops after a change, the
// report says why; before the first one the reason is the error.
func (m *Importer) RunBasic(ctx context.Context, c *access.Caller, content []byte, dryRun bool) (BasicReport, error) {
	r := m.newRun(c, func(int, int) {})
	r.Options = Options{DryRun: dryRun, basic: true}
	r.until = m.Clock.Now().Add(basicTime)
	file, err := parseBasic(content)
	if err != nil {
		return BasicReport{}, err
	}
	if err := r.makePlan(ctx, file.entries); err != nil {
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
	switch {
	case w.Field == "class":
		row.Field = "groups"
	case w.Code == invalid.Deactivated:
		row.Field = "email"
	}

	switch {
	case !stopped || w.Status == Refused:
	case w.uncertain:
		row.Status = Unknown
	case !w.isPut && (!w.put.IsEmpty() || w.password != ""):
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

// parseBasic is parse for a basic import.
func parseBasic(content []byte) (*parser, error) {
	p := &parser{basic: true, why: invalid.New("header", invalid.EmptyFile)}
	if err := readCSV(content, p); err != nil {
		return nil, err
	}
	return p, p.why
}

// readBasicHeader takes a line as the header, unless it is Excel's note about the separator.
func (p *parser) readBasicHeader(l line) error {
	if l.wrong != "" {
		return invalid.New("header", l.wrong)
	}
	if strings.HasPrefix(l.cells[0], "sep=") {
		return nil
	}

	h := &header{columns: make(map[string]int), titles: l.cells}
	var wrong []invalid.Field
	for i, title := range l.cells {
		field := fieldOf(title)
		if field == "class" {
			field = "groups"
		}
		switch _, seen := h.columns[field]; {
		case title == "" && i == len(l.cells)-1: // The line ends with a separator.
		case !slices.Contains(basicRequired, field) && !slices.Contains(basicOptional, field):
			wrong = append(wrong, invalid.New("header", invalid.OtherColumn, shorten(title)))
		case seen:
			wrong = append(wrong, invalid.New("header", invalid.TwoColumns, field))
		default:
			h.columns[field] = i
		}
	}
	for _, field := range basicRequired {
		if _, ok := h.columns[field]; !ok {
			wrong = append(wrong, invalid.New("header", invalid.NoColumn, field))
		}
	}
	if wrong != nil {
		return problem.InvalidBody(wrong...)
	}
	p.header, p.why = h, nil
	return nil
}

// checkBasicCells returns an error for the first required cell of a basic file that is empty.
func checkBasicCells(cells map[string]string) error {
	for _, field := range basicRequired {
		if cells[field] == "" {
			return invalid.New(field, invalid.Missing)
		}
	}
	return nil
}

package roster

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/classlist"
)

// Status is the outcome of a row.
type Status string

// All outcomes.
const (
	Created     Status = "created"
	Updated     Status = "updated"
	Moved       Status = "moved" // leaves a class, perhaps among other changes
	Unchanged   Status = "unchanged"
	Deactivated Status = "deactivated"
	Refused     Status = "error"
)

// Report is the outcome of importing a list of people, or of a dry run: the counts, the outcome for each person, and
// how the file was read. The schema Import of openapi.yaml describes its fields.
type Report struct {
	classlist.Impact

	DryRun         bool     `json:"dry_run"`
	On             string   `json:"on"`
	Rows           int      `json:"rows"`
	Created        int      `json:"created"`
	Updated        int      `json:"updated"`
	Moved          int      `json:"moved"`
	Unchanged      int      `json:"unchanged"`
	Errors         int      `json:"errors"`
	Unknown        int      `json:"unknown"` // always 0, like Skipped: a job that stops runs again
	Skipped        int      `json:"skipped"`
	Deactivated    int      `json:"deactivated"`
	KeptActive     int      `json:"kept_active"` // missing from the file, but not deactivated
	Slips          int      `json:"slips"`       // generated passwords, each printed on a slip
	NewGroups      []string `json:"new_groups,omitempty"`
	IgnoredColumns []string `json:"ignored_columns,omitempty"`
	IgnoredSheets  []string `json:"ignored_sheets,omitempty"`
	Items          []Row    `json:"items"`

	Active      int          `json:"active"` // users before the import
	Sheets      []Sheet      `json:"sheets,omitempty"`
	Tables      []Table      `json:"tables,omitempty"`
	Columns     []Column     `json:"columns,omitempty"`
	SkippedRows []Diagnostic `json:"skipped_rows,omitempty"`
	Warnings    []Diagnostic `json:"warnings,omitempty"`

	Guardians    int      `json:"guardians,omitempty"` // created or changed
	PhoneColumns []string `json:"phone_columns,omitempty"`

	Needs     []Need     `json:"needs,omitempty"`
	Questions []Question `json:"questions,omitempty"`
	Homerooms []Homeroom `json:"homerooms,omitempty"`
	Seq       uint64     `json:"seq,omitempty"` // an event of the import, by which it can be undone
}

// Table is a list of people in a file. The schema ImportTable describes its fields.
type Table struct {
	Sheet   string `json:"sheet,omitempty"`
	Line    int    `json:"row"` // of the header
	Rows    int    `json:"rows"`
	Role    string `json:"role,omitempty"`
	Class   string `json:"class,omitempty"`
	Leavers bool   `json:"leavers,omitempty"` // its people have left the school
}

// Place returns the number of the header's line, with its sheet if the file has several.
func (t Table) Place() string { return Row{Sheet: t.Sheet, Line: t.Line}.Place() }

// Column describes how the columns with one title were read. The schema ImportColumn describes its fields.
type Column struct {
	Title string `json:"title"`
	Field string `json:"field"`
}

// Diagnostic is a warning, or the reason why a line was skipped. The schema ImportNote describes its fields.
type Diagnostic struct {
	Sheet   string       `json:"sheet,omitempty"`
	Line    int          `json:"row,omitempty"`
	Text    string       `json:"text,omitempty"` // helps the user to recognize the line, such as a name
	Field   string       `json:"field,omitempty"`
	Code    invalid.Code `json:"code"`
	Args    []string     `json:"args,omitempty"`
	Reason  string       `json:"reason"`
	LeftOut string       `json:"left_out,omitempty"`
}

func newDiagnostic(sheet string, line int, text string, why invalid.Field) Diagnostic {
	return Diagnostic{
		Sheet: sheet, Line: line, Text: shorten(text), Field: why.Name, Code: why.Code, Args: argsOf(why),
		Reason: why.Text(),
	}
}

// Place returns the number of the line, with its sheet if the file has several.
func (d Diagnostic) Place() string { return Row{Sheet: d.Sheet, Line: d.Line}.Place() }

// ByKind groups diagnostics by their field and code, so that a frequent kind does not hide the others.
func ByKind(diagnostics []Diagnostic) [][]Diagnostic {
	return groupBy(diagnostics, func(d Diagnostic) string { return d.Field + " " + string(d.Code) })
}

// groupBy returns the items with the same key together, in the order in which the keys first occur.
func groupBy[T any](items []T, key func(T) string) (groups [][]T) {
	position := make(map[string]int)
	for _, item := range items {
		k := key(item)
		if _, seen := position[k]; !seen {
			position[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[position[k]] = append(groups[position[k]], item)
	}
	return groups
}

func argsOf(why invalid.Field) (args []string) {
	for _, arg := range why.Args {
		args = append(args, fmt.Sprint(arg))
	}
	return args
}

// isMany reports whether a number of users is more than a fifth of the active ones.
func isMany(users, active int) bool { return users*5 > active }

// CreatedAs returns the number of new users with a role.
func (r *Report) CreatedAs(role attendance.Role) (count int) {
	for _, row := range r.Items {
		if row.Status == Created && row.Role == role.String() {
			count++
		}
	}
	return count
}

// CreatedIDs returns the ids of the new users. It returns none for a dry run.
func (r *Report) CreatedIDs() (ids []uint64) {
	for _, row := range r.Items {
		if row.Status == Created && row.ID != 0 {
			ids = append(ids, row.ID)
		}
	}
	return ids
}

// DeactivatesMany reports whether the import deactivates more than a fifth of the school.
func (r *Report) DeactivatesMany() bool { return isMany(r.Deactivated, r.Active) }

// Row is the outcome for one person. The schema ImportRow describes its fields.
type Row struct {
	Sheet    string       `json:"sheet,omitempty"`
	Line     int          `json:"row,omitempty"`
	Status   Status       `json:"status"`
	ID       uint64       `json:"id,omitempty"`
	Name     string       `json:"name,omitempty"`
	OldName  string       `json:"old_name,omitempty"`
	Login    string       `json:"login,omitempty"`
	Role     string       `json:"role,omitempty"`
	OldRole  string       `json:"old_role,omitempty"`
	Class    string       `json:"class,omitempty"`
	OldClass string       `json:"old_class,omitempty"`
	Changed  []string     `json:"changed,omitempty"`
	Password string       `json:"password,omitempty"`
	Field    string       `json:"field,omitempty"`
	Code     invalid.Code `json:"code,omitempty"`
	Args     []string     `json:"args,omitempty"`
	Reason   string       `json:"reason,omitempty"`

	NonTeaching bool `json:"non_teaching,omitempty"` // of a new user
}

// Place returns the number of the line, with its sheet if the file has several.
func (r Row) Place() string {
	if r.Sheet == "" {
		return fmt.Sprint(r.Line)
	}
	return fmt.Sprintf("%d (%s)", r.Line, r.Sheet)
}

// refuse marks the row as refused, and clears the changes that it will therefore not make.
func (r *Row) refuse(why invalid.Field) {
	r.Status = Refused
	r.Field, r.Code = why.Name, why.Code
	r.Reason = why.Text()
	r.Changed, r.NonTeaching = nil, false
	r.OldRole = ""
	r.Args = argsOf(why)
}

// change records that a field of an existing user differs from the file.
func (r *Row) change(field string) {
	if r.Status == Unchanged {
		r.Status = Updated
	}
	if r.Status != Created && !slices.Contains(r.Changed, field) {
		r.Changed = append(r.Changed, field)
	}
}

// add adds a row and counts it.
func (r *Report) add(row Row) {
	r.Items = append(r.Items, row)
	counts := map[Status]*int{
		Created: &r.Created, Updated: &r.Updated, Moved: &r.Moved, Unchanged: &r.Unchanged, Refused: &r.Errors,
		Deactivated: &r.Deactivated,
	}
	*counts[row.Status]++
}

// Sections returns the rows by outcome, those that need attention first. Each kind of refusal is a section of its own,
// so that a frequent one hides no other.
func (r *Report) Sections() (sections [][]Row) {
	for _, status := range []Status{Refused, Deactivated, Moved, Updated, Created} {
		rows := slices.DeleteFunc(slices.Clone(r.Items), func(row Row) bool { return row.Status != status })
		kind := func(row Row) string { return row.Field + " " + string(row.Code) }
		sections = append(sections, groupBy(rows, kind)...)
	}
	return sections
}

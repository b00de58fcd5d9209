package roster

import (
	"fmt"
	"slices"

	"hadir/attendance/invalid"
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

// Report is the outcome of an import. The schema Import of openapi.yaml describes its fields.
type Report struct {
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
	KeptActive     int      `json:"kept_active"`
	Slips          int      `json:"slips"`
	NewGroups      []string `json:"new_groups,omitempty"`
	IgnoredColumns []string `json:"ignored_columns,omitempty"`
	IgnoredSheets  []string `json:"ignored_sheets,omitempty"`
	Items          []Row    `json:"items"`
}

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
	Class    string       `json:"class,omitempty"`
	OldClass string       `json:"old_class,omitempty"`
	Changed  []string     `json:"changed,omitempty"`
	Password string       `json:"password,omitempty"`
	Field    string       `json:"field,omitempty"`
	Code     invalid.Code `json:"code,omitempty"`
	Args     []string     `json:"args,omitempty"`
	Reason   string       `json:"reason,omitempty"`
}

// Place returns the number of the line, with its sheet if the file has several.
func (r Row) Place() string {
	if r.Sheet == "" {
		return fmt.Sprint(r.Line)
	}
	return fmt.Sprintf("%d (%s)", r.Line, r.Sheet)
}

func (r *Row) refuse(why invalid.Field) {
	r.Status = Refused
	r.Field, r.Code = why.Name, why.Code
	r.Reason = why.Text()
	r.Changed = nil
	for _, arg := range why.Args {
		r.Args = append(r.Args, fmt.Sprint(arg))
	}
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
		byKind := make(map[string]int) // position in sections
		for _, row := range r.Items {
			if row.Status != status {
				continue
			}
			kind := row.Field + " " + string(row.Code)
			if _, seen := byKind[kind]; !seen {
				byKind[kind] = len(sections)
				sections = append(sections, nil)
			}
			sections[byKind[kind]] = append(sections[byKind[kind]], row)
		}
	}
	return sections
}

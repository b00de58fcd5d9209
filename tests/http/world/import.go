package world

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/imports/roster"
)

// WantWarnings compares the warnings of a report, each with its line and its English text.
func (w ImportWorld) WantWarnings(r roster.Report, want ...string) {
	w.T.Helper()
	var got []string
	for _, n := range r.Warnings {
		got = append(got, strings.Join(strings.Fields(fmt.Sprint(n.Line, " ", n.Field, " ", n.Reason)), " "))
	}
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		w.T.Errorf("warnings:\n got %q\nwant %q", got, want)
	}
}

// AddPupil stores a pupil with one identifier of any shape, and returns the id.
func (w ImportWorld) AddPupil(name string, kind attendance.IdentifierKind, value string) uint64 {
	w.T.Helper()
	w.Node.SetUp(w.T, attendance.PutUser{
		Name: name, Role: attendance.Student, Active: new(true),
		Identifiers: []attendance.Identifier{{Kind: kind, Value: value}},
	})
	items, _ := w.Get(AdminID, "/api/v1/users?limit=200").Doc["items"].([]any)
	return uint64(len(items))
}

// Next sends the form of a preview, runs the job that it starts, and returns the address of its page.
func (w ImportWorld) Next(page, form string) string {
	w.T.Helper()
	response := w.PostForm(AdminID, page, ReadsSheet+form)
	w.Want(response, http.StatusSeeOther, "")
	w.Work()
	return response.Header.Get("Location")
}

func (w ImportWorld) Preview(file string, fields ...string) string {
	w.T.Helper()
	page := w.Upload(Upload(file, fields...)).Header.Get("Location")
	w.Work()
	return page
}

// WantWaiting checks that an import changes nothing, reports errors, and waits for some needs.
func (w ImportWorld) WantWaiting(file, query, needs string) roster.Report {
	w.T.Helper()
	before := w.Node.Proposals()
	r := w.Finish(w.Send(file, query))
	if fmt.Sprint(r.Needs) != needs || !r.DryRun || r.Errors == 0 || w.Node.Proposals() != before {
		w.T.Fatalf("the import does not wait for %s: %+v", needs, r)
	}
	return r
}

const (
	ImportPath = "/api/v1/imports"
	// ApplyButton starts the button that applies a preview.
	ApplyButton = `<button class="main">`
	// ReadsSheet starts every form that the preview of a file with one sheet sends.
	ReadsSheet = "sheet-0-read=on&"
)

// ImportWorld is a world that runs imports.
type ImportWorld struct {
	*World
	Jobs *FakeJobs
}

func NewImportWorld(t *testing.T) ImportWorld {
	t.Helper()
	w, f := NewJobsWorld(t)
	return ImportWorld{w, f}
}

func (w ImportWorld) Send(file, query string) Reply {
	w.T.Helper()
	return w.Do(AdminID, "POST", ImportPath+"?"+query, file, "Content-Type", "text/csv; charset=utf-8")
}

func (w ImportWorld) Work() {
	w.T.Helper()
	if err := w.Jobs.Work(w.T.Context()); err != nil {
		w.T.Fatal(err)
	}
}

// Finish runs the job that a request has started, and returns its report.
func (w ImportWorld) Finish(started Reply) (r roster.Report) {
	w.T.Helper()
	w.Want(started, http.StatusAccepted, "")
	w.Work()
	if err := json.Unmarshal(w.Get(AdminID, started.Header.Get("Location")+"/result").Bytes, &r); err != nil {
		w.T.Fatal(err)
	}
	if r.Rows+r.Deactivated != len(r.Items) || r.Rows != r.Created+r.Updated+r.Moved+r.Unchanged+r.Errors {
		w.T.Errorf("the numbers do not add up: %+v", r)
	}
	return r
}

// ImportFile imports a file. It checks that a dry run reports the same, and that neither it nor a second import
// proposes anything.
func (w ImportWorld) ImportFile(file, query string) roster.Report {
	w.T.Helper()
	withoutEffect := func(query string) roster.Report {
		w.T.Helper()
		before := w.Node.Proposals()
		report := w.Finish(w.Send(file, query))
		if n := w.Node.Proposals() - before; n != 0 {
			w.T.Errorf("%q made %d proposals", query, n)
		}
		return report
	}
	dry, report := withoutEffect(query+"&dry_run=true"), w.Finish(w.Send(file, query))
	dry.DryRun, dry.Seq = false, report.Seq
	if diff := cmp.Diff(report, dry, cmpopts.IgnoreFields(roster.Row{}, "ID", "Password")); diff != "" {
		w.T.Errorf("the dry run differs:\n%s", diff)
	}
	if again := withoutEffect(query); again.Errors != report.Errors || again.Unchanged+again.Errors != len(again.Items) {
		w.T.Errorf("second import: %s", Outcomes(again))
	}
	return report
}

// Outcomes returns the status of each row with its changed fields, or the reason for its refusal.
func Outcomes(r roster.Report) string {
	var all []string
	for _, row := range r.Items {
		words := append([]string{string(row.Status)}, row.Changed...)
		if row.Status == roster.Refused {
			words = []string{row.Field, string(row.Code)}
		}
		all = append(all, strings.TrimSpace(strings.Join(words, " ")))
	}
	return strings.Join(all, ", ")
}

func (w ImportWorld) WantOutcomes(r roster.Report, want string) {
	w.T.Helper()
	if got := Outcomes(r); got != want {
		w.T.Errorf("outcomes:\n got %s\nwant %s", got, want)
	}
}

func (w ImportWorld) Upload(body string) Reply {
	w.T.Helper()
	return w.Do(AdminID, "POST", "/admin/people/import", body, "Content-Type", UploadMedia)
}

package roster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/admin"
)

// JobKind is the kind of the jobs of this package.
const JobKind = "import"

// Importer imports a list of pupils or staff from a spreadsheet, as a background job. An administrator usually starts a
// dry run (Start), corrects how the columns are read (Recheck), and then applies what the dry run has shown (Confirm).
// The dry run is also called the preview.
//
// Its methods may be called concurrently.
type Importer struct {
	access.Cluster
	Jobs admin.Jobs
	// Hash returns the hash of a password.
	Hash func(ctx context.Context, password string) (string, error)
	Log  *slog.Logger
}

// Options configure an import.
type Options struct {
	DryRun bool           `json:"dry_run"`
	On     attendance.Day // first day in the new groups; 0 for today
	// DeactivateMissing treats the file as the complete list of the roles that occur in it. Users who are missing from
	// the file leave their groups and are deactivated. Deactivated students in the file are activated, and an empty
	// class cell removes the user from all classes.
	DeactivateMissing bool
	GeneratePasswords bool // generate a password for each user who has none
	// ReplacePasswords also sets the passwords of users who already have one. A generated password never replaces an
	// administrator's password, but a password from the file does.
	ReplacePasswords bool
	// KeepFile keeps the file in the result, for Confirm and Recheck. A header that needs a Mapping is then reported in
	// the result, too.
	KeepFile bool
	Mapping  Mapping `json:",omitzero"`

	Answers Answers `json:",omitempty"`
	// Accepted contains the implausible results that the user has confirmed.
	Accepted []Need `json:",omitempty"`
	// ReplacePhones lets the file replace the stored phone numbers of guardians.
	ReplacePhones bool `json:",omitempty"`
	// FirstDays states whether On also becomes the first day of stored pupils.
	FirstDays FirstDays `json:",omitempty"`
	// FileName is shown with the result. Optional.
	FileName string `json:",omitempty"`
}

// spec contains the parameters of a job. Redis stores it as JSON, and a later release may run the job. So a field
// keeps its name and its meaning, and the zero value of a new field must be right for an older job.
type spec struct {
	Options
	Secret []byte            // from which the generated passwords are derived
	Began  attendance.Millis // replicated clock before the first run
	// Preview is the id of the job whose report the user has confirmed, and Plan is that job's Result.Plan.
	Preview, Plan string `json:",omitempty"`
	// Confirmed contains the changes of past days that a person has accepted; nil without a preview.
	Confirmed *classlist.Confirmation `json:",omitempty"`
	// MinIndex is the Raft index that the node had seen when it received the request. A dry run on another node waits
	// for it.
	MinIndex uint64 `json:",omitempty"`
}

// hasPreview reports whether the job applies a dry run that the user has confirmed.
func (s spec) hasPreview() bool { return s.Confirmed != nil }

// Result is the result of a job.
type Result struct {
	Report
	FileName string `json:"file_name,omitempty"`
	// IsOutdated reports that the job was to apply a preview, but the school has changed since. The result is then the
	// new preview, as with KeepFile.
	IsOutdated bool `json:"outdated,omitempty"`
	// IsPartial reports that the job has become a dry run, although an earlier run may have imported a part of the
	// file. Seq then addresses that part, if it can be undone.
	IsPartial bool `json:"partial,omitempty"`

	// The rest is set only with KeepFile.
	File []byte `json:"file,omitempty"`
	Plan string `json:"plan,omitempty"` // a hash of the changes
	Choices
	Examples map[string]string `json:"examples,omitempty"` // the first value of a column, by title
	Fault    *Diagnostic       `json:"fault,omitempty"`    // an invalid header; the report then has no rows
}

// Choices contains what the user can change in a preview.
type Choices struct {
	Mapping       Mapping   `json:"mapping,omitzero"`
	Answers       Answers   `json:"answers,omitempty"`
	ReplacePhones bool      `json:"replace_phones,omitempty"`
	FirstDays     FirstDays `json:"first_days,omitempty"`
}

// Consent contains what a person has confirmed after a dry run.
type Consent struct {
	Accepted []Need
	Months   []string // the closed months, whose reports are signed, that may change
}

// Start starts an import. Errors of the options and of the file as a whole are returned at once.
func (m *Importer) Start(ctx context.Context, c *access.Caller, file []byte, o Options) (jobs.Job, error) {
	if err := cmp.Or(o.Mapping.check(), o.Answers.check()); err != nil {
		why, _ := errors.AsType[invalid.Field](err)
		return jobs.Job{}, problem.InvalidQuery(why)
	}
	if _, err := parse(file, o); err != nil {
		return jobs.Job{}, err
	}
	s := spec{Options: o, Secret: make([]byte, 32)}
	if _, err := io.ReadFull(m.Rand, s.Secret); err != nil {
		return jobs.Job{}, fmt.Errorf("cannot read random bytes: %w", err)
	}
	return m.start(ctx, c, file, s)
}

// kept returns the result and the parameters of a dry run with KeepFile.
func (m *Importer) kept(ctx context.Context, c *access.Caller, dryRun jobs.Job) (result Result, s spec, err error) {
	if result, err = m.Result(ctx, c, dryRun.ID); err != nil {
		return result, s, err
	}
	if json.Unmarshal(dryRun.Spec, &s) != nil || result.File == nil {
		return result, s, problem.NotFound("The job has no file.")
	}
	return result, s, nil
}

// Recheck repeats a dry run that had KeepFile, with other choices. The sheets and columns that the mapping leaves
// open stay as the dry run has read them.
func (m *Importer) Recheck(ctx context.Context, c *access.Caller, dryRun jobs.Job, how Choices) (jobs.Job, error) {
	result, s, err := m.kept(ctx, c, dryRun)
	if err != nil {
		return jobs.Job{}, err
	}
	s.DryRun, s.KeepFile = true, true
	s.Answers, s.ReplacePhones = how.Answers, how.ReplacePhones
	s.FirstDays, s.Accepted = how.FirstDays, nil
	if s.Mapping, err = revise(result, how.Mapping); err != nil {
		return jobs.Job{}, err
	}
	return m.Start(ctx, c, result.File, s.Options)
}

// Confirm starts the import that a dry run with KeepFile has checked. A second call returns the same job, unless that
// has failed. It returns an error unless the consent covers the dry run. If the import would differ from the dry
// run, it changes nothing more, and its result is the new preview.
func (m *Importer) Confirm(ctx context.Context, c *access.Caller, dryRun jobs.Job, given Consent) (jobs.Job, error) {
	result, s, err := m.kept(ctx, c, dryRun)
	if err != nil {
		return jobs.Job{}, err
	}
	// Check that the consent covers everything that the dry run has shown.
	if result.Fault != nil {
		return jobs.Job{}, problem.InvalidField("columns", invalid.Missing)
	}
	for _, need := range result.Needs {
		if need == NeedMatches || !slices.Contains(given.Accepted, need) {
			return jobs.Job{}, problem.InvalidField(string(need), invalid.Missing)
		}
	}
	s.Confirmed = &classlist.Confirmation{Since: result.Since(), Months: given.Months}
	if !s.Confirmed.Covers(result.Impact) {
		return jobs.Job{}, problem.InvalidField("closed", invalid.Missing)
	}
	for _, job := range m.Recent(ctx) {
		var other spec
		if json.Unmarshal(job.Spec, &other) == nil && other.Preview == dryRun.ID && job.State != jobs.Failed {
			return job, nil
		}
	}
	s.DryRun, s.KeepFile = false, false
	s.Preview, s.Plan = dryRun.ID, result.Plan
	s.Accepted = result.Needs
	return m.start(ctx, c, result.File, s)
}

// start checks the options against the state of the cluster, and submits the job.
func (m *Importer) start(ctx context.Context, c *access.Caller, file []byte, s spec) (jobs.Job, error) {
	if _, err := c.Read(ctx, s.consistency(), func(tx *access.Scope) error {
		s.Began = cmp.Or(s.Began, tx.Meta().Clock)
		switch {
		// A deactivation takes effect at once, so it cannot be planned for a later day.
		case s.DeactivateMissing && s.On > m.today(tx):
			return problem.InvalidQuery(invalid.New("deactivate_missing", invalid.Conflict, "a day in the future"))
		case s.On < 0:
			return problem.InvalidQuery(invalid.New("on", invalid.OutOfRange))
		}
		return nil
	}); err != nil {
		return jobs.Job{}, problem.NotDone("", err)
	}
	s.MinIndex = max(m.Node.Applied(), m.Node.Acknowledged())
	return admin.StartJob(ctx, m.Jobs, c, JobKind, s, file)
}

// consistency returns how to read the state. A dry run needs no quorum.
func (s spec) consistency() cluster.Read {
	if s.DryRun {
		return cluster.Read{MinIndex: s.MinIndex}
	}
	return access.Strong
}

func (m *Importer) today(tx *access.Scope) attendance.Day {
	return unchecked.Tx(tx).DayAt(attendance.MillisOf(m.Clock.Now()))
}

// Recent returns the imports that the reachable nodes still keep, newest first. It omits dry runs.
func (m *Importer) Recent(ctx context.Context) []jobs.Job {
	all, _ := m.Jobs.List(ctx)
	return slices.DeleteFunc(all, func(job jobs.Job) bool {
		var s spec
		return job.Kind != JobKind || json.Unmarshal(job.Spec, &s) != nil || s.DryRun
	})
}

// Result returns the result of a finished import. A caller with an API token gets no passwords of administrators,
// because those would still work after the token is revoked.
func (m *Importer) Result(ctx context.Context, c *access.Caller, id string) (r Result, err error) {
	body, err := m.Jobs.Result(ctx, id)
	if err != nil {
		return r, admin.JobProblem(err)
	}
	if err := json.Unmarshal(body, &r); err != nil {
		return Result{}, err
	}
	for i, row := range r.Items {
		if !c.HasSignIn() && row.Role == attendance.Admin.String() {
			r.Items[i].Password = ""
		}
	}
	return r, nil
}

// Run runs the import with a job's id and task. progress is called concurrently, with numbers of rows. After an error,
// the next run continues.
func (m *Importer) Run(
	ctx context.Context, c *access.Caller, id string, t jobs.Task, progress func(done, of int),
) (out jobs.Result, err error) {
	r := &run{Importer: m, caller: c, progress: progress, hashing: make(chan struct{}, maxHashing), job: id}
	if err := json.Unmarshal(t.Spec, &r.spec); err != nil {
		return out, fmt.Errorf("%w: %w", jobs.ErrPermanent, err)
	}
	file, err := parse(t.File, r.Options)
	if err != nil {
		return out, fmt.Errorf("%w: %w", jobs.ErrPermanent, err)
	}

	// Plan the changes.
	if err := r.makePlan(ctx, file); err != nil {
		return out, err
	}
	file.entries = nil // The plan has replaced them, so free their memory.

	// An import that has to wait becomes a dry run.
	isOutdated := r.isOutdated()
	if isOutdated {
		r.DryRun, r.KeepFile = true, true
		r.Accepted = nil
	}
	needs, plan := r.needs(), r.digest()
	if len(needs) > 0 && !r.DryRun {
		r.DryRun = true
		r.refuseUnconfirmed(needs)
	}

	// Make the changes, and report them.
	result := Result{FileName: r.FileName, IsOutdated: isOutdated, Report: Report{
		Needs: needs, Questions: r.questions, Homerooms: r.homerooms, Seq: r.resumed,
		DryRun: r.DryRun, On: r.On.String(), Rows: len(r.rows), Active: r.active, Items: []Row{}, Impact: r.impact,
		Sheets: file.sheets, Tables: file.tables, Columns: file.columns, IgnoredColumns: file.ignoredColumns(),
		IgnoredSheets: file.ignoredSheets, SkippedRows: slices.Concat(file.skipped, r.leavers),
		Warnings: slices.Concat(file.question(), file.warnings, r.warnings), PhoneColumns: file.phoneColumns,
	}}
	result.IsPartial = r.DryRun && r.mayHaveBegun
	if err := r.applyAsAct(ctx, &result.Report); err != nil {
		return out, fmt.Errorf("import stopped early: %w", err)
	}
	grade.Sort(result.NewGroups, func(name string) string { return name })
	m.Log.Info("imported users", "by", c.User.ID, "dry_run", r.DryRun, "rows", result.Rows, "created", result.Created,
		"updated", result.Updated, "moved", result.Moved, "deactivated", result.Deactivated, "errors", result.Errors)
	if r.KeepFile {
		result.File, result.Plan = t.File, plan
		result.Choices = Choices{r.Mapping, r.Answers, r.ReplacePhones, r.FirstDays}
		result.Examples, result.Fault = file.examples, file.fault
	}
	out.Body, err = json.Marshal(result)
	return out, err
}

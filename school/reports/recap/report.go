package recap

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/site/admin"
)

// JobKind is the kind of the jobs of this package.
const JobKind = "recap"

// Report describes a downloadable file of sheets, the attendance reports of groups. A background job writes a large
// file, such as a semester of the whole school, and stores the Report as JSON.
type Report struct {
	Selection
	Format      string // "csv", "xlsx", or "" if the caller wants the sheets instead of a file
	Lang        string
	Spreadsheet bool   // a CSV file is for a spreadsheet, not for an API client
	MinIndex    uint64 // Raft index that the node must have applied before the job reads
}

// Form returns the form of the file.
func (r Report) Form() sheet.Form { return sheet.FormOf(r.Format, r.Spreadsheet) }

// Start starts the job that writes the file.
func (r Report) Start(ctx context.Context, all admin.Jobs, c *access.Caller) (jobs.Job, error) {
	return admin.StartJob(ctx, all, c, JobKind, r, nil)
}

// RunReport runs a job: it reads all sheets in one transaction, and returns the file. language returns the translations
// for Report.Lang. progress receives the number of people evaluated so far, and 0 for the unknown total.
func RunReport(
	ctx context.Context, owner *access.Caller, t jobs.Task, spool *sheet.Spool,
	language func(tag string) sheet.Language, progress func(done, of int),
) (out jobs.Result, err error) {
	var r Report
	if err := json.Unmarshal(t.Spec, &r); err != nil {
		return out, fmt.Errorf("%w: cannot decode spec: %w", jobs.ErrPermanent, err)
	}
	var sheets []Sheet
	missing := owner.Incomplete().On(r.Days)
	_, err = owner.Read(ctx, cluster.Read{MinIndex: r.MinIndex}, func(s *access.Scope) (err error) {
		done := 0
		out.Seq = s.Meta().Seq
		sheets, err = ReadEach(s, r.Selection, func() error {
			progress(done, 0)
			done++
			return ctx.Err()
		})
		return err
	})
	switch {
	case err == nil:
		out.Body, err = spool.Encode(ctx, r.Form(), r.Tables(sheets, missing, language(r.Lang))...)
	// The group or the stored copy of the month does not exist, so a retry cannot help.
	case problem.Of(err).Code == problem.CodeNotFound:
		err = fmt.Errorf("%w: %w", jobs.ErrPermanent, err)
	}
	return out, err
}

package register

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/site/admin"
)

// JobKind is the kind of the jobs of this package.
const JobKind = "report"

// maxReportRows limits the size of a file, because the job builds it in memory.
const maxReportRows = 500_000

// Report selects the attendance records of a CSV file that a background job writes, such as all check-ins of January.
// The job stores it as JSON. MinIndex is the Raft log index that a node must have applied before it writes the file.
type Report struct {
	From     string `json:"from,omitempty"`
	To       string `json:"to,omitempty"`
	UserID   uint64 `json:"user_id,omitempty"`
	Type     string `json:"type,omitempty"`
	MinIndex uint64 `json:"min_index,omitempty"`
}

// list returns the report's selection as a List. An empty field selects everything.
func (r Report) list() List {
	l := NewList()
	l.UserID = r.UserID
	if day, err := attendance.ParseDay(r.From); err == nil {
		l.From = day
	}
	if day, err := attendance.ParseDay(r.To); err == nil {
		l.To = day
	}
	l.Kind, _ = attendance.ParseKind(r.Type)
	return l
}

// Filename returns a name for the file.
func (r Report) Filename() string { return r.list().Filename(sheet.CSV) }

// ReadReport reads a report from a request body. Its file will reflect at least the decisions that this node knows now.
func ReadReport(in *input.Body, n *access.Cluster) (Report, error) {
	r := Report{UserID: in.ID("user_id"), MinIndex: max(n.Node.Applied(), n.Node.Acknowledged())}
	date := readDay(in, "date")
	r.From, r.To = readDay(in, "from"), readDay(in, "to")
	// A request names either a single date, or a first day with an optional last day.
	switch {
	case date != "" && (r.From != "" || r.To != ""):
		in.Wrong("date", invalid.Conflict, "from or to")
	case date != "":
		r.From, r.To = date, date
	// A day is required. If one was sent and is malformed, readDay has already reported that.
	case r.From == "" && !in.IsWrong("from") && !in.IsWrong("date"):
		in.Wrong("date", invalid.OneOf, "date, from")
	case r.To != "" && r.From > r.To: // days sort as text
		in.Wrong("from", invalid.After, "to")
	}
	if r.Type, _ = in.Text("type", 8); r.Type != "" {
		if _, known := attendance.ParseKind(r.Type); !known {
			in.Wrong("type", invalid.Choice, "in, out")
		}
	}
	if index := in.ID("min_index"); n.CheckIndex(index) != nil {
		in.Wrong("min_index", invalid.Future)
	} else {
		r.MinIndex = max(r.MinIndex, index)
	}
	return r, in.Done()
}

// readDay returns a field's day in the form "2027-01-21", or "" if the field is absent or malformed.
func readDay(in *input.Body, field string) string {
	if day, ok := in.Day(field); ok {
		return day.String()
	}
	return ""
}

// Start starts the job that writes the file.
func (r Report) Start(ctx context.Context, all admin.Jobs, c *access.Caller) (jobs.Job, error) {
	return admin.StartJob(ctx, all, c, JobKind, r, nil)
}

// RunReport writes the file of a job in one read transaction, with the permissions of the job's owner. progress
// receives the number of lines so far, and 0 for the unknown total.
func RunReport(
	ctx context.Context, owner *access.Caller, t jobs.Task, progress func(done, of int),
) (out jobs.Result, err error) {
	var r Report
	if err := json.Unmarshal(t.Spec, &r); err != nil {
		return out, fmt.Errorf("%w: cannot decode spec: %w", jobs.ErrPermanent, err)
	}
	var b bytes.Buffer
	missing := owner.Incomplete().On(r.list().Days())
	_, err = owner.Read(ctx, cluster.Read{MinIndex: r.MinIndex}, func(s *access.Scope) error {
		csv := sheet.NewCSVWriter(&b)
		file := NewFile(csv, sheet.CSV, missing)
		l := r.list()
		for rows := 0; ; {
			if err := ctx.Err(); err != nil {
				return err
			}
			next, n, err := file.ReadPage(s, l)
			if err != nil {
				return err
			}
			if err := file.WritePage(); err != nil {
				return err
			}
			rows += n
			if rows > maxReportRows {
				return fmt.Errorf("%w: more than %d lines: select fewer days", jobs.ErrPermanent, maxReportRows)
			}
			progress(rows, 0)
			if next.IsZero() {
				break
			}
			l.Before = next
		}
		out.Seq = s.Meta().Seq
		return csv.Close()
	})
	out.Body = b.Bytes()
	return out, err
}

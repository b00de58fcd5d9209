package machines

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/store"
)

// A line is one check-in in the log of an attendance machine: a PIN, which identifies the person, and the time that the
// machine showed (Wall). This file lets an administrator decide about a machine's bundle: the lines that could not be
// checked in automatically. For example, after a power cut a machine dates 300 lines in the year 2000. They wait in the
// bundle until an administrator discards them, or accepts them with a time correction. A job then applies the decision.

// Obstacle is the reason why a line cannot be accepted.
type Obstacle uint8

// The obstacles.
const (
	None       Obstacle = iota
	WrongTime           // it is misdated, dated later than it arrived, or before the school years that are kept
	NoHolder            // no user has its PIN
	OwnLine             // it is the signed-in administrator's own check-in, so another one must accept it
	Unreadable          // the machine has sent text that cannot be parsed
)

// Line is a line in a bundle, as an administrator sees it.
type Line struct {
	store.WaitingLine
	At       attendance.Millis // the machine's time as an instant, after any time correction
	UserID   uint64            // present holder of the PIN; 0 for none
	Obstacle Obstacle
}

// Examine calls visit for each line of a machine's bundle, in order of time, until visit returns false. It starts at
// the line with the key from.
func Examine(s *access.Scope, machine uint64, from string, visit func(Line) bool) error {
	x := newExaminer(s)
	for waiting, err := range unchecked.Tx(s).Bundle(machine, from) {
		if err != nil {
			return err
		}
		if l, err := x.examine(waiting); err != nil || !visit(l) {
			return err
		}
	}
	return nil
}

// examiner finds the obstacles to accepting lines, in one view of the state.
type examiner struct {
	*access.Scope
	holders map[string]uint64 // by PIN
}

func newExaminer(s *access.Scope) examiner { return examiner{s, make(map[string]uint64)} }

// examine returns a waiting line with its user, its time and its obstacle.
func (x examiner) examine(waiting store.WaitingLine) (l Line, err error) {
	user, known := x.holders[waiting.PIN]
	if !known {
		user, err = unchecked.Tx(x).HolderID(waiting.Badge())
		if err != nil {
			return Line{}, err
		}
		x.holders[waiting.PIN] = user
	}
	return x.shift(Line{WaitingLine: waiting, UserID: user}, 0), nil
}

// shift returns l with the time and the obstacle that it has after its time is corrected by the given amount.
func (x examiner) shift(l Line, by attendance.Millis) Line {
	p, meta := x.Params(), x.Meta()
	l.At = p.Zone.Instant(l.Wall + by)
	switch _, isUnreadable := l.Unreadable(); {
	case isUnreadable:
		l.Obstacle = Unreadable
	case l.IsMisdated && by == 0:
		l.Obstacle = WrongTime
	// The machine's clock may be ahead by up to p.Window. Check-ins before meta.Floor may have been deleted.
	case l.At > l.Received+p.Window || !p.CanAccept(attendance.Level, l.At, x.Now(), meta.Floor):
		l.Obstacle = WrongTime
	case l.UserID == 0:
		l.Obstacle = NoHolder
	case l.UserID == x.Viewer.ID:
		l.Obstacle = OwnLine
	default:
		l.Obstacle = None
	}
	return l
}

// JobKind is the kind of the jobs of this package.
const JobKind = "bundle"

// Decision is an administrator's decision about a machine's bundle.
type Decision struct {
	MachineID     uint64
	Accept        bool              // false discards the lines
	Since         attendance.Day    // lines dated earlier stay in the bundle; 0 for no limit
	ReceivedSince attendance.Millis // lines that arrived earlier stay
	ReceivedUntil attendance.Millis // lines that arrived later stay; 0 for now
	// Shift is the time correction, in minutes. If it is set, the decision covers only the lines with the obstacle
	// WrongTime, or with ShiftAll all lines. A Shift of 0 accepts misdated lines at their own times, and future-dated
	// lines whose time has come.
	Shift    *int
	ShiftAll bool // Shift also applies to the lines whose time is plausible
}

// shift returns what the decision adds to the time of a line.
func (d Decision) shift() attendance.Millis {
	if d.Shift == nil {
		return 0
	}
	return attendance.Millis(*d.Shift) * minute
}

// ReadDecision reads a decision from a request body. The caller sets MachineID.
func ReadDecision(in *input.Body) (d Decision, err error) {
	decision := in.RequiredText("decision", 16)
	d.Accept = decision == "accept"
	if !d.Accept && decision != "discard" && !in.IsWrong("decision") {
		in.Wrong("decision", invalid.Choice, "accept, discard")
	}
	d.Since, _ = in.Day("since")
	d.ReceivedSince, d.ReceivedUntil = in.Time("received_since"), in.Time("received_until")
	if minutes, ok := in.Int("shift_minutes", -MaxShift, MaxShift); ok {
		d.Shift = &minutes
	}
	d.ShiftAll = in.Flag("shift_all")
	if d.Shift != nil && decision == "discard" {
		in.Wrong("shift_minutes", invalid.Conflict, "discard")
	}
	return d, in.Done()
}

// covers reports whether the decision takes a line out of the bundle.
func (d Decision) covers(x examiner, l Line) bool {
	// The line must have arrived in the chosen interval, and its corrected date must be d.Since or later.
	if l.Received < d.ReceivedSince || l.Received > d.ReceivedUntil || attendance.UTCDay(l.Wall+d.shift()) < d.Since {
		return false
	}
	// Any line can be discarded. A correction without ShiftAll is meant only for lines with a wrong time. If that
	// correction is 0, the time is confirmed, so a future-dated line is treated as if it had just arrived.
	switch {
	case !d.Accept:
		return true
	case d.Shift == nil, d.ShiftAll:
	case l.Obstacle != WrongTime:
		return false
	case *d.Shift == 0:
		l.Received, l.IsMisdated = x.Now(), false
	}
	return x.shift(l, d.shift()).Obstacle == None
}

// Result is the result of a job.
type Result struct {
	Waiting uint64 `json:"waiting"` // lines that are still in the bundle
}

// Busy reports whether a job is carrying out a decision about the bundle of a machine.
func (m *Machines) Busy(ctx context.Context, machine uint64) bool {
	all, _ := m.Jobs.List(ctx)
	return slices.ContainsFunc(all, func(job jobs.Job) bool {
		var d Decision
		ended := job.State == jobs.Done || job.State == jobs.Failed
		return job.Kind == JobKind && !ended && json.Unmarshal(job.Spec, &d) == nil && d.MachineID == machine
	})
}

var errBusy = problem.New(problem.CodeNotNow, "An earlier decision about this bundle is in progress. See GET /jobs.")

// Decide records a decision in the audit trail, and starts the job that carries it out.
func (m *Machines) Decide(ctx context.Context, c *access.Caller, key string, d Decision) (jobs.Job, error) {
	// Otherwise "discard the rest" could discard lines that an earlier job has yet to accept.
	if m.Busy(ctx, d.MachineID) {
		return jobs.Job{}, errBusy
	}
	note := attendance.Audit{Action: "machine.bundle_discarded"}
	if d.Accept {
		note.Action = "machine.bundle_accepted"
	}
	note.Note = describe(d.Since, d.shift())
	if err := c.Find(ctx, func(s *access.Scope) error {
		machine, err := Find(s, d.MachineID)
		if err != nil {
			return err
		}
		note.Subject = machine.Name
		return d.checkClosedMonths(s, c.Confirmation)
	}); err != nil {
		return jobs.Job{}, err
	}
	result, err := c.AuditChange(ctx, key, note)
	if err != nil {
		return jobs.Job{}, err
	}
	if d.ReceivedUntil == 0 {
		d.ReceivedUntil = result.Outcome.DecidedAt // the same for a repeated request
	}
	return admin.StartJob(ctx, m.Jobs, c, JobKind, d, nil)
}

// describe returns the audit trail's note about a decision on a bundle.
func describe(since attendance.Day, shift attendance.Millis) string {
	var parts []string
	if since != 0 {
		parts = append(parts, "since "+since.String())
	}
	if shift != 0 {
		parts = append(parts, fmt.Sprintf("shifted by %+d minutes", Minutes(shift)))
	}
	return strings.Join(parts, ", ")
}

// Run carries out a decision. progress receives numbers of lines. After an error, the next run continues.
func (m *Machines) Run(ctx context.Context, c *access.Caller, t jobs.Task, progress func(done, of int)) (out jobs.Result, err error) {
	var d Decision
	if err := json.Unmarshal(t.Spec, &d); err != nil {
		return out, fmt.Errorf("%w: %w", jobs.ErrPermanent, err)
	}
	// Each round decides one batch of lines. The first read is strong, and each later read waits for the previous
	// batch.
	how, from, done := access.Strong, "", 0
	for {
		var machine Machine
		command := attendance.DecideLines{MachineID: d.MachineID, Accept: d.Accept, Shift: d.shift()}
		if _, err := c.Read(ctx, how, func(s *access.Scope) (err error) {
			if machine, err = Find(s, d.MachineID); err == nil {
				command.Lines, from, err = nextLines(s, machine.Token, d, from)
			}
			return err
		}); err != nil {
			return out, err
		}
		if len(command.Lines) == 0 {
			out.Body, err = json.Marshal(Result{Waiting: machine.Waiting})
			return out, err
		}
		progress(done, done+int(machine.Waiting))
		result, err := c.Step(ctx, command)
		if err != nil {
			return out, err
		}
		done += len(command.Lines)
		how = cluster.Read{MinIndex: result.Index}
	}
}

// nextLines returns the next lines that d covers, at most linesPerStep. It continues behind the key after, and also
// returns the key of the last line.
func nextLines(s *access.Scope, machine attendance.Token, d Decision, after string) (
	lines []attendance.MachineLine, last string, err error,
) {
	x := newExaminer(s)
	err = Examine(s, machine.ID, after, func(l Line) bool {
		if l.Key != after && d.covers(x, l) {
			lines, last = append(lines, l.MachineLine), l.Key
		}
		return len(lines) < linesPerStep
	})
	// An accepted line needs its direction: arrival or departure.
	for i := 0; i < len(lines) && d.Accept && err == nil; i++ {
		lines[i].Kind, err = direction(unchecked.Tx(s), machine, lines[i], d.shift())
	}
	return lines, last, err
}

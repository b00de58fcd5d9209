package machines

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/jobs"
	"hadir/school/access"
	"hadir/school/admin"
	"hadir/school/input"
	"hadir/school/problem"
	"hadir/store"
)

// Obstacle is why a line cannot be accepted.
type Obstacle uint8

// The obstacles.
const (
	None      Obstacle = iota
	WrongTime          // after its receipt, or before the school years that are kept
	NoHolder
	OwnLine // another administrator has to accept it
)

// Line is a line in a bundle, as an administrator sees it.
type Line struct {
	store.WaitingLine
	At       attendance.Millis
	UserID   uint64 // present holder of the PIN; 0 for none
	Obstacle Obstacle
}

// Examine calls visit with the lines of a bundle from a key on, by time, until it returns false.
func Examine(s *access.Scope, machine uint64, from string, visit func(Line) bool) error {
	p, now := s.Params(), s.Now()
	holders := make(map[string]uint64)
	for waiting, err := range s.Bundle(machine, from) {
		user, known := holders[waiting.PIN]
		if err == nil && !known {
			user, err = s.HolderID(waiting.Badge())
			holders[waiting.PIN] = user
		}
		if err != nil {
			return err
		}
		l := Line{WaitingLine: waiting, At: p.Zone.InstantFor(s.Meta().Level, waiting.Wall), UserID: user}
		switch {
		case l.At > l.Received+p.Window || !p.CanAccept(s.Meta().Level, l.At, now, s.Meta().Floor):
			l.Obstacle = WrongTime
		case user == 0:
			l.Obstacle = NoHolder
		case user == s.Viewer.ID:
			l.Obstacle = OwnLine
		}
		if !visit(l) {
			break
		}
	}
	return nil
}

// JobKind is the kind of the jobs of this package.
const JobKind = "bundle"

// Decision is what an administrator has decided about the bundle of a machine.
type Decision struct {
	MachineID     uint64
	Accept        bool              // else discard
	Since         attendance.Day    // lines from before stay; 0 for none
	ReceivedUntil attendance.Millis // lines that arrived later stay; 0 for now
}

// ReadDecision reads a decision, without its machine.
func ReadDecision(in *input.Body) (d Decision, err error) {
	decision := in.RequiredText("decision", 16)
	d.Accept = decision == "accept"
	if !d.Accept && decision != "discard" && !in.IsWrong("decision") {
		in.Wrong("decision", invalid.Choice, "accept, discard")
	}
	d.Since, _ = in.Day("since")
	d.ReceivedUntil = in.Time("received_until")
	return d, in.Done()
}

// covers reports whether the decision takes a line out of the bundle.
func (d Decision) covers(l Line) bool {
	return l.Received <= d.ReceivedUntil && attendance.UTCDay(l.Wall) >= d.Since && (!d.Accept || l.Obstacle == None)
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
	if m.Busy(ctx, d.MachineID) { // else discarding the rest would overtake an acceptance
		return jobs.Job{}, errBusy
	}
	note := attendance.Audit{Action: "machine.bundle_discarded"}
	if d.Accept {
		note.Action = "machine.bundle_accepted"
	}
	if d.Since != 0 {
		note.Note = "since " + d.Since.String()
	}
	if err := c.Find(ctx, func(s *access.Scope) error {
		machine, err := Find(s.ReadTx, d.MachineID)
		note.Subject = machine.Name
		return err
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

// Run carries out a decision. progress receives numbers of lines. After an error, the next run continues.
func (m *Machines) Run(ctx context.Context, c *access.Caller, t jobs.Task, progress func(done, of int)) (out jobs.Result, err error) {
	var d Decision
	if err := json.Unmarshal(t.Spec, &d); err != nil {
		return out, fmt.Errorf("%w: %w", jobs.ErrPermanent, err)
	}
	how, from, done := access.Strong, "", 0
	for {
		var machine Machine
		command := attendance.DecideLines{MachineID: d.MachineID, Accept: d.Accept}
		if _, err := c.Read(ctx, how, func(s *access.Scope) (err error) {
			if machine, err = Find(s.ReadTx, d.MachineID); err == nil {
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

// nextLines returns the lines for one command after a key, and the key of the last.
func nextLines(s *access.Scope, machine attendance.Token, d Decision, after string) (
	lines []attendance.MachineLine, last string, err error,
) {
	err = Examine(s, machine.ID, after, func(l Line) bool {
		if l.Key != after && d.covers(l) {
			lines, last = append(lines, l.MachineLine), l.Key
		}
		return len(lines) < linesPerStep
	})
	for i := 0; i < len(lines) && d.Accept && err == nil; i++ {
		lines[i].Kind, err = direction(s.ReadTx, machine, lines[i])
	}
	return lines, last, err
}

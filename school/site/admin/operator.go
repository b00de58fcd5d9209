// Package admin implements cluster administration: leadership, membership, parameters, backups, queues, exports and
// the demo's processes.
//
// Most actions run only after they have been recorded in the audit log. Three must work without a quorum. [SetTime]
// is recorded afterwards. A backup without a leader, and the demo's controls, which may kill a majority of the nodes,
// are recorded only in the node's own log. Comparing the nodes, and retrying or verifying an export, are not recorded.
package admin

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
)

// Members changes and compares the members of a cluster; *cluster.Node implements it.
type Members interface {
	TransferLeadership(ctx context.Context) error
	// Remove removes a server by id or name.
	Remove(ctx context.Context, server string) error
	// Compare returns the hashes of the state of all nodes.
	Compare(ctx context.Context) ([]cluster.Comparison, error)
}

// Backlog shows the queues and jobs of all nodes, and acts on failures;
// *backlog.Backlog implements it and documents the methods.
type Backlog interface {
	View(ctx context.Context) (backlog.View, error)
	Act(ctx context.Context, a backlog.Action) (int, error)
	Import(sealed []byte) (known bool, err error)
}

// Exports reports and repairs export targets; *export.Exporter implements it and
// documents the methods.
type Exports interface {
	Status(ctx context.Context) ([]report.Status, error)
	Reset(ctx context.Context, target string, how report.Reset) (decision string, err error)
	Retry(ctx context.Context, target string, seqs []uint64) (int, error)
	Verify(ctx context.Context, target string) (report.Verification, error)
}

// Demo acts on the processes of a demo cluster.
type Demo interface {
	// Act kills, freezes, thaws or starts a node. Two names are special: "school" starts or stops the simulated morning
	// of check-ins, and starting "day" sets today's school hours. Act returns ErrUnknownNode, or ErrNotNow if the
	// node's state does not allow the action.
	Act(ctx context.Context, node, act string) error
}

// Account is a sample account of a demo. Its password is public.
type Account struct {
	Name     string `json:"name"`
	Email    string `json:"email"`
	Password string `json:"password"`
	Role     string `json:"role"`           // student, teacher or admin
	Duty     string `json:"duty,omitempty"` // front_desk, principal, counsellor or subject_teacher
}

// Errors of a Demo.
var (
	ErrUnknownNode = errors.New("demo has no such node")
	ErrNotNow      = errors.New("node is not in a state for this")
)

// Operator performs an administrator's actions on the cluster. Its methods may be called concurrently. An export target
// is a SQL database or a webhook to which the cluster copies its events.
type Operator struct {
	access.Cluster
	Log     *slog.Logger
	Members Members
	Backlog Backlog
	Exports Exports
	Archive Archive
	Demo    Demo // nil outside of a demo
	// QueueChanged is called after an action on the queues.
	QueueChanged func()

	copying   sync.Mutex // one backup or restore at a time
	verifying sync.Mutex // one verification of an export at a time
}

// audit records an action.
func audit(ctx context.Context, c *access.Caller, key, action, subject, note string) error {
	_, err := c.Audit(ctx, key, attendance.Audit{Action: action, Subject: subject, Note: note})
	return err
}

// Transfer makes another node the leader.
func (o *Operator) Transfer(ctx context.Context, c *access.Caller) error {
	if err := audit(ctx, c, "", "cluster.transfer", o.Node.Status().Leader, ""); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, o.Budget)
	defer cancel()
	err := o.Members.TransferLeadership(ctx)
	// These errors already have their own API responses. Any other means that the transfer itself has failed.
	if err == nil || errors.Is(err, cluster.ErrNoLeader) || errors.Is(err, cluster.ErrClosing) || errors.Is(err, cluster.ErrNotLeader) {
		return err
	}
	return problem.New(problem.CodeTransfer, "No other voter became the leader in time. Check the cluster and try again.").Because(err)
}

// Remove removes a node by id or name, and returns its server id.
func (o *Operator) Remove(ctx context.Context, c *access.Caller, server string) (id string, err error) {
	nodes := o.Node.Status().Nodes
	i := slices.IndexFunc(nodes, func(n cluster.NodeStatus) bool { return n.ID == server || n.Name == server })
	if i < 0 {
		return "", cluster.ErrUnknownServer // An unknown name must not reach the audit log.
	}
	id = nodes[i].ID
	if err := audit(ctx, c, "", "cluster.remove", id, ""); err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, o.Budget)
	defer cancel()
	return id, o.Members.Remove(ctx, id)
}

// compareTimeout is longer than the budget of other requests: every node reads its whole state.
const compareTimeout = 30 * time.Second

// Compare returns the hashes of the state of all nodes, and reports whether all have responded with the same hashes.
func (o *Operator) Compare(ctx context.Context, c *access.Caller) (all []cluster.Comparison, equal bool, err error) {
	if err := c.ConfirmIfLed(ctx); err != nil {
		return nil, false, err
	}
	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	if all, err = o.Members.Compare(ctx); err != nil {
		return nil, false, err
	}

	differs := func(n cluster.Comparison) bool {
		return n.Err != "" || n.Seq != all[0].Seq || n.Chain != all[0].Chain || n.State != all[0].State
	}
	return all, len(all) > 0 && !slices.ContainsFunc(all, differs), nil
}

// ActOnDemo kills, freezes, thaws, starts or stops a process of the demo.
func (o *Operator) ActOnDemo(ctx context.Context, c *access.Caller, node, act string) error {
	err := o.Demo.Act(ctx, node, act)
	switch {
	case errors.Is(err, ErrUnknownNode):
		return problem.NotFound("The demo has no such node.").Because(err)
	case errors.Is(err, ErrNotNow):
		return problem.New(problem.CodeNotNow, "Check the state of the node first.").Because(err)
	case err != nil:
		return problem.New(problem.CodeDemo, err.Error()).Because(err)
	}
	o.Log.Info("demo action", "node", node, "action", act, "user", c.User.ID)
	return nil
}

// exportTimeout is longer than the budget of other requests: a database must respond.
const exportTimeout = 20 * time.Second

// ReadTarget reads the field "target" of a request, the name of an export target that must exist. It calls in.Done, so
// the caller must read all other fields first.
func (o *Operator) ReadTarget(ctx context.Context, in *input.Body) (string, error) {
	name := in.RequiredText("target", attendance.MaxTarget)
	if err := in.Done(); err != nil {
		return "", err
	}
	list, err := o.Exports.Status(ctx)
	if err != nil {
		return "", err
	}
	if !slices.ContainsFunc(list, func(s report.Status) bool { return s.Target == name }) {
		return "", exportProblem(report.ErrUnknownTarget)
	}
	return name, nil
}

// RemovedTargets returns the names of the export databases and webhooks that have a stored export position, but are not
// configured on this node. Their positions keep old school years from being deleted.
func (o *Operator) RemovedTargets(ctx context.Context) (names []string, _ error) {
	list, err := o.Exports.Status(ctx)
	if err != nil {
		return nil, err
	}
	for _, s := range list {
		if s.State == report.Unknown {
			names = append(names, s.Target)
		}
	}
	return names, nil
}

// ResetExport resets a stopped export target as how specifies, and returns a description of what it did.
func (o *Operator) ResetExport(ctx context.Context, c *access.Caller, key, target string, how report.Reset) (decision string, err error) {
	note := string(how)
	if how == report.ResetAuto {
		note = "continue, or empty the target if that loses nothing"
	}
	if err := audit(ctx, c, key, "export.reset", target, note); err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, exportTimeout)
	defer cancel()
	decision, err = o.Exports.Reset(ctx, target, how)
	return decision, exportProblem(err)
}

// RetryExport retries the events that a target has refused, and returns their number. If seqs is empty, it retries all.
func (o *Operator) RetryExport(ctx context.Context, c *access.Caller, target string, seqs []uint64) (int, error) {
	if err := c.ConfirmIfLed(ctx); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, exportTimeout)
	defer cancel()
	n, err := o.Exports.Retry(ctx, target, seqs)
	return n, exportProblem(err)
}

// VerifyTimeout bounds VerifyExport, which reads a whole database.
const VerifyTimeout = 10 * time.Minute

// VerifyExport compares a target with the events.
func (o *Operator) VerifyExport(ctx context.Context, c *access.Caller, target string) (report.Verification, error) {
	if err := c.ConfirmIfLed(ctx); err != nil {
		return report.Verification{}, err
	}
	if !o.verifying.TryLock() {
		return report.Verification{}, problem.New(problem.CodeBusy, "Another verification is running on this node.")
	}
	defer o.verifying.Unlock()
	ctx, cancel := context.WithTimeout(ctx, VerifyTimeout)
	defer cancel()
	found, err := o.Exports.Verify(ctx, target)
	return found, exportProblem(err)
}

// exportProblem returns the problem for an error of Exports.
func exportProblem(err error) error {
	if errors.Is(err, report.ErrTarget) {
		return problem.New(problem.CodeTarget, err.Error()).Because(err)
	}
	return problem.Explain(err, []problem.Known{
		{Err: report.ErrUnknownTarget, Code: problem.CodeNotFound, Detail: "This export target does not exist. GET /api/v1/export lists them."},
		{Err: report.ErrNothingToDo, Code: problem.CodeInOrder, Detail: "The export to this target is not stopped."},
		{Err: report.ErrNeedsEmpty, Code: problem.CodeNeedsEmpty, Detail: "The content of the target cannot be kept, and the oldest events " +
			"were pruned or the rows may be another school's, so emptying it loses them. " +
			"Give each school its own database, or repeat the request with how: empty."},
		{Err: report.ErrConfigured, Code: problem.CodeConfigured, Detail: "Remove the target from the command line of every node first."},
	})
}

package admin

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
)

// Copies lists and repairs the exports of all nodes; *copies.Copies implements it and documents the methods.
type Copies interface {
	List(ctx context.Context) ([]report.Status, error)
	Reset(ctx context.Context, node, target string, how report.Reset) (decision string, err error)
	Retry(ctx context.Context, node, target string, seqs []uint64) (int, error)
	Verify(ctx context.Context, node, target string) (report.Verification, error)
}

// Copy selects the databases of an export target. A SQLite target has one on each node.
type Copy struct {
	Target string
	Node   string // "" selects all nodes for a retry, and this node for any other action

	nodes []string // the nodes that have a selected database
}

// exportTimeout is longer than the budget of other requests: a database must respond.
const exportTimeout = 20 * time.Second

// ReadCopy reads the field "target" of a request, the name of an export target that must exist. node is [Copy.Node].
// ReadCopy calls in.Done, so the caller must read all other fields first.
func (o *Operator) ReadCopy(ctx context.Context, in *input.Body, node string) (Copy, error) {
	at := Copy{Target: in.RequiredText("target", attendance.MaxTarget), Node: node}
	if err := in.Done(); err != nil {
		return Copy{}, err
	}
	list, err := o.Copies.List(ctx)
	if err != nil {
		return Copy{}, err
	}

	for _, s := range list {
		// Any node can act on a shared database, so a change of the leader does not outdate a form.
		isSelected := node == "" || s.Node == node || s.Kind != report.SQLite
		if s.Target == at.Target && isSelected {
			at.nodes = append(at.nodes, s.Node)
		}
	}
	if len(at.nodes) == 0 {
		return Copy{}, exportProblem(report.ErrUnknownTarget)
	}
	if node != "" {
		at.Node = at.nodes[0]
	}
	return at, nil
}

// RemovedTargets returns the names of the export databases and webhooks that have a stored export position, but are no
// longer configured. Their positions keep old school years from being deleted.
func RemovedTargets(list []report.Status) (names []string) {
	for _, s := range list {
		if s.State == report.Unknown {
			names = append(names, s.Target)
		}
	}
	return names
}

// ResetExport resets a stopped export as how specifies, and returns a description of what it did.
func (o *Operator) ResetExport(
	ctx context.Context, c *access.Caller, key string, at Copy, how report.Reset,
) (decision string, err error) {
	subject, note := at.Target, string(how)
	if how == report.ResetAuto {
		note = "continue, or empty the target if that loses nothing"
	}
	if at.Node != "" {
		subject = report.Database(at.Target, at.Node)
	}
	if err := audit(ctx, c, key, "export.reset", subject, note); err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, exportTimeout)
	defer cancel()
	decision, err = o.Copies.Reset(ctx, cmp.Or(at.Node, o.Node.Name()), at.Target, how)
	return decision, exportProblem(err)
}

// RetryExport retries the events that the selected databases have refused, and returns their number. If seqs is empty,
// it retries all. missing lists the nodes that do not respond. A database that fails does not stop the others.
func (o *Operator) RetryExport(
	ctx context.Context, c *access.Caller, at Copy, seqs []uint64,
) (retried int, missing []string, err error) {
	if err := c.ConfirmIfLed(ctx); err != nil {
		return 0, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, exportTimeout)
	defer cancel()
	counts, errs := make([]int, len(at.nodes)), make([]error, len(at.nodes))
	var wg sync.WaitGroup
	for i, node := range at.nodes {
		wg.Go(func() { counts[i], errs[i] = o.Copies.Retry(ctx, node, at.Target, seqs) })
	}
	wg.Wait()
	o.QueueChanged()

	missing = []string{}
	for i, node := range at.nodes {
		retried += counts[i]
		if errors.Is(errs[i], report.ErrSilent) {
			missing = append(missing, node)
		}
	}
	errs = slices.DeleteFunc(errs, func(err error) bool { return errors.Is(err, report.ErrSilent) })
	return retried, missing, exportProblem(errors.Join(errs...))
}

// VerifyTimeout bounds VerifyExport, which reads a whole database.
const VerifyTimeout = 10 * time.Minute

// VerifyExport compares a database with the events.
func (o *Operator) VerifyExport(ctx context.Context, c *access.Caller, at Copy) (report.Verification, error) {
	if err := c.ConfirmIfLed(ctx); err != nil {
		return report.Verification{}, err
	}
	if !o.verifying.TryLock() {
		return report.Verification{}, problem.New(problem.CodeBusy, "Another verification is running on this node.")
	}
	defer o.verifying.Unlock()
	ctx, cancel := context.WithTimeout(ctx, VerifyTimeout)
	defer cancel()
	found, err := o.Copies.Verify(ctx, cmp.Or(at.Node, o.Node.Name()), at.Target)
	return found, exportProblem(err)
}

// exportProblem returns the problem for an error of Copies.
func exportProblem(err error) error {
	if errors.Is(err, report.ErrTarget) || errors.Is(err, report.ErrSilent) {
		return problem.New(problem.CodeTarget, err.Error()).Because(err)
	}
	return problem.Explain(err, []problem.Known{
		{
			Err: report.ErrUnknownTarget, Code: problem.CodeNotFound,
			Detail: "This export target does not exist. GET /api/v1/export lists them.",
		},
		{Err: report.ErrNothingToDo, Code: problem.CodeInOrder, Detail: "The export to this target is not stopped."},
		{
			Err: report.ErrNeedsEmpty, Code: problem.CodeNeedsEmpty,
			Detail: "The content of the target cannot be kept, and the oldest events " +
				"were pruned or the rows may be another school's, so emptying it loses them. " +
				"Give each school its own database, or repeat the request with how: empty.",
		},
		{
			Err: report.ErrConfigured, Code: problem.CodeConfigured,
			Detail: "Remove the target from the command line of every node first.",
		},
	})
}

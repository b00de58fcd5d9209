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
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/school/access"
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
	Duty     string `json:"duty,omitempty"` // a kind of duty, such as principal, or subject_teacher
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
	Log      *slog.Logger
	Members  Members
	Backlog  Backlog
	Copies   Copies
	Archive  Archive
	Webhooks Webhooks
	Demo     Demo // nil outside of a demo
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

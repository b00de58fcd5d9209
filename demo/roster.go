package demo

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/school/site/admin"
)

// changePause is the time between two attempts to finish a change.
const changePause = 250 * time.Millisecond

// roster adds servers to the running demo and removes them, one at a time. It implements resizer.
//
// A change is the addition or the removal of one node. The layout, the demo's saved list of nodes, records a change
// before it begins. A goroutine then repeats the remaining steps until they succeed, so the change outlasts a failover,
// a fault of its node, and a restart of the demo.
//
// For example, add stores n4 as joining, and starts its process. finishJoining is then retried until n4 is ready and a
// Raft voter. Only then is n4 "serving": the load balancer sends it a share of the requests.
type roster struct {
	*supervisor
	cuts *cuts // reconnects a leaving node that the presenter has cut off from the network

	changing sync.Mutex // held while a change begins; guards the following fields
	isOpen   bool       // the demo has started, and is not stopping
	pause    func()     // stops the goroutine of the current change, and waits for it
}

func newRoster(s *supervisor, c *cuts) *roster {
	return &roster{supervisor: s, cuts: c, pause: func() {}}
}

// open allows changes, and resumes the change that an earlier run of the demo has left unfinished.
func (r *roster) open() {
	r.changing.Lock()
	defer r.changing.Unlock()
	r.isOpen = true
	for _, n := range r.layout.list() {
		r.resume(n, r.clientWith(""))
	}
}

// close stops the current change, and refuses further ones.
func (r *roster) close() {
	r.changing.Lock()
	defer r.changing.Unlock()
	r.isOpen = false
	r.pause()
}

// clientWith returns a client of the load balancer that uses a sign-in token. With "", the client is not signed in.
func (r *roster) clientWith(token string) api.Client {
	return api.Client{HTTP: r.client, Base: r.url(), Token: token}
}

func (r *roster) checkAdd() error { return checkGrowth(r.layout.info()) }

func (r *roster) checkRemove(id string) error { return checkShrinkage(r.layout.info(), id) }

// add implements resizer. It starts a new node, which joins in the background. token is an administrator's sign-in.
func (r *roster) add(ctx context.Context, token string) error {
	r.changing.Lock()
	defer r.changing.Unlock()
	if !r.isOpen {
		return errBusy
	}
	if err := r.checkAdd(); err != nil {
		return err
	}
	caller := r.clientWith(token)
	members, err := readMembers(ctx, caller)
	if err != nil {
		return err
	}

	n, err := r.layout.add(members...)
	if err != nil {
		return err
	}
	if err := r.startNode(n); err != nil {
		return errors.Join(err, r.forget(n.ID))
	}
	r.resume(n, caller)
	return nil
}

// remove implements resizer. It begins the removal of a node, which is finished in the background.
func (r *roster) remove(ctx context.Context, token, id string) error {
	r.changing.Lock()
	defer r.changing.Unlock()
	if !r.isOpen {
		return errBusy
	}
	if r.layout.node(id).Leaving {
		return nil
	}
	if err := r.checkRemove(id); err != nil {
		return err
	}
	caller := r.clientWith(token)
	if _, err := readMembers(ctx, caller); err != nil {
		return err
	}

	r.pause() // A node that is joining must not begin to serve from here on.
	err := r.beginRemoval(ctx, caller, id)
	// Resume even after an error: if the removal was undone, a joining node must continue to join.
	n := r.layout.node(id)
	r.resume(n, caller)
	return err
}

// readMembers returns the names of the cluster's members. It returns errNoQuorum unless the cluster has a leader.
func readMembers(ctx context.Context, caller api.Client) (names []string, err error) {
	view, err := caller.Cluster(ctx)
	if err != nil || view.LeaderID == "" {
		return nil, errNoQuorum
	}
	for _, n := range view.Nodes {
		names = append(names, n.ID)
	}
	return names, nil
}

// beginRemoval marks a node as leaving, and asks the cluster to remove it. If the cluster has no leader or would lose
// its quorum, beginRemoval restores the old state and returns errNoQuorum. After any other error, the node stays
// leaving, and finishLeaving tries again.
func (r *roster) beginRemoval(ctx context.Context, caller api.Client, id string) error {
	before := r.layout.node(id)
	leaving := before
	leaving.Leaving = true
	if err := r.update(leaving); err != nil {
		return err
	}

	err := expel(ctx, caller, id)
	if p, ok := errors.AsType[*api.Problem](err); ok && (p.Code == "quorum_at_risk" || p.Code == "no_leader") {
		if err := r.update(before); err != nil {
			return err
		}
		return errNoQuorum
	}
	if err != nil {
		r.cfg.Log.Info("cannot confirm the removal of a node: trying again", "node", id, "error", err)
	}
	return nil
}

// expel removes a node from the cluster, unless it is not a member.
func expel(ctx context.Context, caller api.Client, id string) error {
	_, err := caller.Remove(ctx, id)
	if hasStatus(err, http.StatusNotFound) {
		return nil
	}
	return err
}

func hasStatus(err error, status int) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return ok && p.Status == status
}

// update stores a node's new state, and applies it to the load balancer.
func (r *roster) update(n nodeLayout) error {
	if err := r.layout.update(n); err != nil {
		return err
	}
	r.balancer.SetServing(n.ID, n.state() == Serving)
	r.updateInfo()
	return nil
}

// forget deletes a node that does not run from the demo. Its files stay.
func (r *roster) forget(id string) error {
	if err := r.set.Remove(id); err != nil {
		return err
	}
	if err := r.layout.remove(id); err != nil {
		return err
	}
	r.balancer.Remove(id)
	r.morning.serversChanged(id)
	r.updateInfo()
	return nil
}

// resume starts a goroutine that finishes the change of a node, if the node is joining or leaving. It first stops the
// previous goroutine. The caller holds r.changing.
func (r *roster) resume(n nodeLayout, caller api.Client) {
	if n.state() == Serving {
		return
	}
	finish := r.finishJoining
	if n.Leaving {
		finish = r.finishLeaving
	}

	r.pause()
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	r.pause = func() {
		cancel()
		wg.Wait()
	}
	wg.Go(func() { r.repeat(ctx, caller, n, finish) })
}

// changeStep makes one attempt to finish the change of a node.
type changeStep func(ctx context.Context, caller api.Client, n nodeLayout) error

// repeat calls finish until it succeeds or ctx ends. Without a valid sign-in, it signs in as the sample administrator.
func (r *roster) repeat(ctx context.Context, caller api.Client, n nodeLayout, finish changeStep) {
	for {
		err := finish(ctx, caller, n)
		if err == nil {
			return
		}
		r.cfg.Log.Debug("change of the servers is not finished", "node", n.ID, "error", err)

		pause := changePause
		if hasStatus(err, http.StatusUnauthorized) {
			clientWith, err := signIn(ctx, r.clientWith(""), sample.Admin().Email, sample.Admin().Password)
			if err == nil {
				caller = clientWith
			} else if ctx.Err() == nil {
				r.cfg.Log.Warn("cannot sign in to finish a change of the servers", "node", n.ID, "error", err)
				pause = time.Minute
			}
		}
		if clock.Sleep(ctx, clock.System{}, pause, nil) != nil {
			return
		}
	}
}

// finishJoining includes a node in the load balancer once it is ready and a Raft voter. Until then, it returns an
// error.
func (r *roster) finishJoining(ctx context.Context, caller api.Client, n nodeLayout) error {
	node := caller.At(r.layout.url(n))
	if err := node.Ready(ctx); err != nil {
		return err
	}
	view, err := node.Cluster(ctx)
	if err != nil {
		return err
	}
	if !view.Self().Voter {
		return errors.New("the node does not vote yet")
	}

	n.Joining = false
	if err := r.update(n); err != nil {
		return err
	}
	r.morning.serversChanged(n.ID)
	fmt.Fprintf(r.cfg.Out, "%s has joined at %s\n", n.ID, r.layout.url(n))
	return nil
}

// finishLeaving removes a node from the cluster, and forgets it once its process has ended.
func (r *roster) finishLeaving(ctx context.Context, caller api.Client, n nodeLayout) error {
	end := r.drain
	if n.Joining {
		end = r.abandon
	}
	if err := end(ctx, caller, n); err != nil {
		return err
	}
	if err := r.forget(n.ID); err != nil {
		return err
	}
	fmt.Fprintf(r.cfg.Out, "%s was removed, and its data stays in %s\n", n.ID, r.layout.data(n.ID))
	return nil
}

// drain makes one attempt to retire a node, and returns nil once the node has retired and its process has ended. A node
// that is removed from the cluster delivers its queued check-ins, marks its data directory as retired, and exits. Only
// that node has those check-ins, so drain starts, thaws and reconnects it as needed.
func (r *roster) drain(ctx context.Context, caller api.Client, n nodeLayout) error {
	isRetired := errors.Is(datadir.CheckRetired(r.layout.data(n.ID)), datadir.ErrRetired)
	state := r.control.states()[n.ID]
	// The removal is complete once the retired node has exited.
	if isRetired && state != proc.Running && state != proc.Frozen {
		return nil
	}

	if state == proc.Dead {
		if err := r.set.Start(n.ID); err != nil {
			return err
		}
		r.updateInfo()
	}
	if state == proc.Frozen {
		if err := r.set.Thaw(n.ID); err != nil {
			return err
		}
	}
	if r.morning.isCutOff(n.ID) {
		if err := r.cuts.set(ctx, n.ID, false); err != nil {
			return err
		}
	}
	if err := expel(ctx, caller, n.ID); err != nil {
		return err
	}
	return errors.New("the node has not retired yet")
}

// abandon ends a node that has never served. The node may be unable to start or to learn of its removal, so abandon
// kills it. It then removes the node again, because the leader may have admitted it in the meantime.
func (r *roster) abandon(ctx context.Context, caller api.Client, n nodeLayout) error {
	if err := expel(ctx, caller, n.ID); err != nil {
		return err
	}
	// A process that has already ended, or was already forgotten, is no error.
	if err := r.set.Kill(n.ID); err != nil && !errors.Is(err, proc.ErrNotRunning) && !errors.Is(err, proc.ErrUnknown) {
		return err
	}
	return expel(ctx, caller, n.ID)
}

// checkGrowth returns an error if no node can be added to a demo with the given nodes.
func checkGrowth(nodes []InfoNode) error {
	if len(nodes) >= maxServers {
		return errTooMany
	}
	if len(serving(nodes)) < len(nodes) {
		return errBusy
	}
	return nil
}

// checkShrinkage returns an error if the node id cannot be removed from a demo with the given nodes. A node that is
// joining can always be removed.
func checkShrinkage(nodes []InfoNode, id string) error {
	i := slices.IndexFunc(nodes, func(n InfoNode) bool { return n.ID == id })
	if i < 0 {
		return admin.ErrUnknownNode
	}
	if nodes[i].State == Joining {
		return nil
	}
	if len(serving(nodes)) < len(nodes) {
		return errBusy
	}
	if len(nodes) <= minServers {
		return errTooFew
	}
	return nil
}

// Package backlog lists the pending and failed work of the whole cluster, and retries or dismisses failed work. It
// covers each node's queued check-ins, their copies in Redis, background jobs, and messages to guardians.
//
// A failure is identified by its place, which is where it is stored, and by an id that is unique in that place. A place
// is a node name, [Redis] or [Notices].
package backlog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/queue/mirror"
)

// Redis is the place name for the check-in copies and jobs that are stored in Redis.
const Redis = mirror.Where

// Notices is the place name for messages to guardians, which are stored in the replicated state.
const Notices = "notices"

// Messages lists, retries and dismisses the messages to guardians that the gateway, an external messaging service, has
// not accepted. *notices.Sender implements it.
type Messages interface {
	Failures(ctx context.Context) ([]Failed, error)
	Act(ctx context.Context, a Action) (found int, err error)
}

var (
	// ErrForeign means that a check-in to import was not written by this cluster, or was changed since.
	ErrForeign = errors.New("not written by a node of this cluster, or changed since")
	// ErrNoRedis means that this node does not use Redis.
	ErrNoRedis = errors.New("this node has no redis")
)

// Backlog provides access to the queues and jobs of all nodes. It is safe for concurrent use.
type Backlog struct {
	Queue  *queue.Queue
	Jobs   *jobs.Jobs
	Mirror *mirror.Mirror // optional
	// Messages is optional. If it is used, it must be set before any method is called.
	Messages Messages
	// Keys authenticate the check-ins that are passed to Import.
	Keys [][]byte
	// Clusters returns the clusters whose check-ins may be imported.
	Clusters func() []attendance.ClusterID
}

// View is the backlog at one moment.
type View struct {
	Nodes []queue.View
	Redis *mirror.Tasks // task counts for copies and jobs; nil if Redis is unused or unavailable
	Jobs  []jobs.Job    // the jobs that could be listed, newest first
	// Failed lists the failures. It includes at most queue.MaxListed from each outbox, from each queue of copies in
	// Redis, from the jobs of each place, and from the messages. FailedTotal also counts the failures that are omitted.
	Failed      []Failed
	FailedTotal uint64
}

// Failed describes a check-in, a copy in Redis, a job or a message that an administrator must retry or dismiss. Fields
// that are unknown or do not apply are zero.
type Failed struct {
	Place      string // a node name, Redis or Notices
	ID         string // unique within Place
	Principal  string // who sent the check-in
	Key        string // idempotency key of a check-in, or name of a job
	UserID     uint64
	Kind       string // type of the check-in: in or out
	JobKind    string
	ReceivedAt attendance.Millis
	FailedAt   attendance.Millis
	Reason     string
}

// View collects the backlog from all nodes and from Redis. A node that does not respond is listed with its error.
func (b *Backlog) View(ctx context.Context) (View, error) {
	// List the jobs while the outboxes are queried, because both may wait for other nodes.
	listed := make(chan []jobs.Job, 1)
	go func() {
		all, _ := b.Jobs.List(ctx) // View.Nodes already reports the nodes that do not respond.
		listed <- all
	}()
	nodes, err := b.Queue.Views(ctx)
	if err != nil {
		return View{}, err
	}
	v := View{Nodes: nodes}
	for _, n := range nodes {
		v.addOutbox(n)
	}
	if b.Mirror != nil {
		if tasks, unusable, err := b.Mirror.Tasks(); err == nil { // View.Nodes reports a Redis failure.
			v.Redis = &tasks
			v.FailedTotal += uint64(tasks.Archived)
			for _, c := range unusable {
				v.Failed = append(v.Failed, Failed{Place: Redis, ID: c.ID, Reason: c.LastErr, FailedAt: attendance.MillisOf(c.LastFailedAt)})
			}
		}
	}
	v.Jobs = <-listed
	v.addJobs()
	if b.Messages != nil {
		failed, err := b.Messages.Failures(ctx)
		if err != nil {
			return View{}, err
		}
		v.FailedTotal += uint64(len(failed))
		v.Failed = append(v.Failed, failed[:min(len(failed), queue.MaxListed)]...)
	}
	return v, nil
}

// addOutbox adds the failed check-ins from one node's outbox, its on-disk queue.
func (v *View) addOutbox(n queue.View) {
	v.FailedTotal += n.Failed
	for _, e := range n.FailedList {
		v.Failed = append(v.Failed, Failed{
			Place: n.Node, ID: strconv.FormatUint(e.N, 10), Principal: e.Principal, Key: e.Key, UserID: e.UserID, Kind: e.Kind,
			ReceivedAt: e.ReceivedAt, FailedAt: e.FailedAt, Reason: e.Reason,
		})
	}
}

// addJobs counts v.Jobs, and lists the newest failures of each place.
func (v *View) addJobs() {
	listed := make(map[string]int) // by place
	for _, j := range v.Jobs {
		place, id := Locate(j.ID)
		if place == Redis {
			v.countInRedis(j.State)
		}
		if j.State != jobs.Failed {
			continue
		}

		v.FailedTotal++
		if listed[place] == queue.MaxListed {
			continue
		}
		listed[place]++
		v.Failed = append(v.Failed, Failed{
			Place: place, ID: id, Key: j.ID, JobKind: j.Kind, Reason: reasonOf(j),
			ReceivedAt: attendance.MillisOf(j.CreatedAt), FailedAt: attendance.MillisOf(j.EndedAt),
		})
	}
}

// countInRedis counts a job that is stored in Redis under the matching task state of asynq, the task queue library.
func (v *View) countInRedis(state jobs.State) {
	if v.Redis == nil {
		v.Redis = &mirror.Tasks{}
	}
	switch state {
	case jobs.Waiting:
		v.Redis.Pending++
	case jobs.Running:
		v.Redis.Active++
	case jobs.Retrying:
		v.Redis.Retry++
	case jobs.Failed:
		v.Redis.Archived++
	}
}

// Locate returns the place of a job and its id there.
func Locate(job string) (place, id string) {
	place, n := jobs.Split(job)
	if place == Redis {
		return place, job
	}
	return place, strconv.FormatUint(n, 10)
}

// reasonOf returns why a job failed, in the form of Failed.Reason and Action.Reason.
func reasonOf(j jobs.Job) string { return j.Kind + ": " + j.Reason }

// Action retries or dismisses failures at one place: those in IDs, those with the given
// Reason, or All. Exactly one of the three is set.
type Action struct {
	Place   string
	Dismiss bool // whether to dismiss the failures instead of retrying them
	IDs     []string
	Reason  string
	All     bool
}

// Act retries or dismisses the selected failures, and returns how many it found. It is not atomic: after an error, some
// failures may already have been handled.
func (b *Backlog) Act(ctx context.Context, a Action) (done int, err error) {
	if a.Place == Notices && b.Messages != nil {
		return b.Messages.Act(ctx, a)
	}

	// A place contains both jobs and check-ins. Handle the jobs first.
	// Valid with an error: the check-ins of a place may be reachable although its jobs are not.
	named, others, listErr := b.jobsIn(ctx, a)
	done, err = count(named, func(id string) (bool, error) { return b.Jobs.Act(ctx, id, a.Dismiss) })
	// Stop after an error, or if all of the listed ids were jobs. Otherwise continue with the check-ins.
	if err != nil || len(a.IDs) > 0 && len(others) == 0 {
		return done, err
	}
	a.IDs = others
	n := 0
	if a.Place == Redis {
		n, err = b.actOnCopies(a)
	} else {
		n, err = b.actOnOutbox(ctx, a)
	}
	return done + n, errors.Join(err, listErr)
}

// count calls act for each id until act returns an error. It returns the number of ids that act has found.
func count(ids []string, act func(id string) (found bool, err error)) (done int, err error) {
	for _, id := range ids {
		found, err := act(id)
		if err != nil {
			return done, err
		}
		if found {
			done++
		}
	}
	return done, nil
}

// jobsIn returns the names of the jobs that an action selects, and its ids that are not jobs. It returns [jobs.ErrAway]
// if the jobs of the action's place cannot be listed.
func (b *Backlog) jobsIn(ctx context.Context, a Action) (names, others []string, err error) {
	for _, id := range a.IDs {
		// A job's name contains its place. On a node, the id is only a number, and the name is built from that.
		name := id
		if n, err := strconv.ParseUint(id, 10, 64); err == nil {
			name = jobs.Name(a.Place, n)
		}
		if place, _ := jobs.Split(name); place == a.Place {
			names = append(names, name)
		} else {
			others = append(others, id)
		}
	}
	if len(a.IDs) > 0 {
		return names, others, nil
	}

	// The action selects by Reason or All, so search the failed jobs of its place.
	all, away := b.Jobs.List(ctx)
	if slices.Contains(away, a.Place) {
		return nil, nil, fmt.Errorf("%w: %s", jobs.ErrAway, a.Place)
	}
	for _, j := range all {
		place, _ := jobs.Split(j.ID)
		if place == a.Place && j.State == jobs.Failed && (a.All || reasonOf(j) == a.Reason) {
			names = append(names, j.ID)
		}
	}
	return names, nil, nil
}

// actOnOutbox applies an action to the failed check-ins in the outbox of the node a.Place.
func (b *Backlog) actOnOutbox(ctx context.Context, a Action) (int, error) {
	act := queue.Act{Dismiss: a.Dismiss, Reason: a.Reason, All: a.All}
	for _, id := range a.IDs {
		n, err := strconv.ParseUint(id, 10, 64)
		if err != nil {
			return 0, err
		}
		act.Numbers = append(act.Numbers, n)
	}
	if err := act.Check(); err != nil {
		return 0, err
	}
	return b.Queue.Act(ctx, a.Place, act)
}

// actOnCopies applies an action to the check-in copies in Redis that were set aside as unusable.
func (b *Backlog) actOnCopies(a Action) (int, error) {
	if b.Mirror == nil {
		return 0, ErrNoRedis
	}
	ids := a.IDs
	if len(ids) == 0 {
		unusable, err := b.Mirror.Unusable()
		if err != nil {
			return 0, err
		}
		for _, c := range unusable {
			if a.All || c.LastErr == a.Reason {
				ids = append(ids, c.ID)
			}
		}
	}
	return count(ids, func(id string) (bool, error) { return b.Mirror.Act(id, a.Dismiss) })
}

// Import queues a check-in that was exported from the disk of a permanently stopped node, and reports whether this
// node's outbox already contained it. The check-in keeps the time at which the original node received it. Import
// returns [ErrForeign] if the check-in cannot be authenticated, or an error from [store.Outbox.Put].
func (b *Backlog) Import(sealed []byte) (known bool, err error) {
	e, _, err := mirror.Open(b.Keys, b.Clusters(), sealed)
	if err != nil {
		return false, fmt.Errorf("%w: %w", ErrForeign, err)
	}
	return b.Queue.Import(e)
}

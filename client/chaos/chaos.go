// Package chaos injects faults into a cluster under load, and verifies that no check-in is lost or counted twice. It
// is used by the hadir chaos command, the demo and the system tests.
//
// Its subpackages divide the work:
//
//   - plan generates a fault schedule from a seed.
//   - target injects the faults into the processes of a demo or the containers of a Compose project.
//   - load sends check-ins and reads, follows the event stream, and records every response.
//   - revoke revokes permissions and erases people during the faults, and verifies that these changes persist.
//   - judge compares the responses with the state of the nodes after the cluster has recovered.
//   - report writes the result.
//
// # Invariants
//
//   - A run undoes all faults before it returns, even if it fails or is canceled.
//   - Every phase has a timeout.
//   - A check that cannot be performed counts as failed.
package chaos

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/judge"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/client/chaos/plan"
	"github.com/hadir-school/hadir/client/chaos/report"
	"github.com/hadir-school/hadir/client/chaos/revoke"
	"github.com/hadir-school/hadir/client/chaos/target"
)

// Config configures Run.
type Config struct {
	Target *target.Target
	// Admin connects to the target's load balancer with an administrator's session.
	Admin api.Client
	// SignIn signs the administrator in again. If it is set, the run ends with a test of backup and restore. That test
	// deletes the data of all nodes, and ends every session.
	SignIn   func(context.Context) (api.Client, error)
	Seed     uint64
	Duration time.Duration // length of the load; slow faults may extend it by up to 30 s
	Rate     int           // check-ins per second
	Window   time.Duration // the cluster's minimum time between two check-ins of one person and type
	Out      io.Writer     // gets one line per second
}

var (
	// ErrInterrupted means that ctx ended before the run had a result.
	ErrInterrupted = errors.New("interrupted: all faults were undone, and there is no result")
	// ErrNotHealed means that some faults may remain. The error names them.
	ErrNotHealed = errors.New("cannot undo all faults")
)

const (
	readyTimeout   = 60 * time.Second
	healTimeout    = 90 * time.Second
	settleTimeout  = 90 * time.Second
	streamsTimeout = 60 * time.Second
	dismissTimeout = 30 * time.Second
	judgeTimeout   = 5 * time.Minute

	pollEvery   = 250 * time.Millisecond // how often the monitor polls each node
	pollTimeout = time.Second
	maxOverrun  = 30 * time.Second // how much longer the load may run if faults are slow
)

// run is the state of one run.
type run struct {
	Config
	nodes map[string]api.Client
	plan  []plan.Episode
	after uint64 // sequence number of the newest event before the load

	load        *load.Load
	reader      *load.Reader
	strong      *load.Reader // sends linearizable reads
	revoked     revoke.People
	followers   []*load.Follower // clients of the event stream, not Raft followers
	monitor     *monitor
	faults      *faults
	began       time.Time
	timeline    []report.Second
	counts      load.Counts // totals at the previous tick, like the next two fields
	reads       load.Reads
	strongReads load.Reads
}

// Run runs the load and the faults, and returns the report. It returns an error if the run ends without a result. All
// faults are undone when it returns, unless the error is ErrNotHealed.
func Run(ctx context.Context, cfg Config) (r *report.Report, err error) {
	c := &run{Config: cfg, nodes: map[string]api.Client{}}
	c.setAdmin(cfg.Admin)
	exports, err := configuredExports(ctx, cfg.Admin)
	if err != nil {
		return nil, interrupted(ctx, err)
	}
	// Plan the faults, and create the users of the run.
	c.plan, err = plan.Make(plan.Options{
		Seed: cfg.Seed, Duration: cfg.Duration, Nodes: len(c.nodes), NodeKinds: cfg.Target.NodeKinds, Services: cfg.Target.Services,
		Exports: len(exports) > 0,
	})
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.dismiss())
		}
	}()
	people, err := c.prepare(ctx)
	if err != nil {
		return nil, interrupted(ctx, err)
	}
	c.printPlan(len(people))
	// Run the load and the faults. Then undo all faults, and check the cluster.
	ended := c.runLoad(ctx, people)
	if ctx.Err() != nil {
		c.abort()
		return nil, errors.Join(interrupted(ctx, ctx.Err()), c.heal())
	}
	r = c.newReport(len(people))
	r.LastedMS = ended.Sub(c.began).Milliseconds()
	if err := c.heal(); err != nil {
		c.abort()
		return nil, err
	}
	c.check(ctx, r, ended)
	if ctx.Err() != nil {
		return nil, interrupted(ctx, ctx.Err())
	}
	return r, nil
}

// setAdmin sets the session that the run uses at every node.
func (c *run) setAdmin(admin api.Client) {
	c.Admin = admin
	for _, n := range c.Target.Nodes {
		c.nodes[n.ID] = admin.At(n.URL)
	}
}

// interrupted returns ErrInterrupted if ctx has ended, and otherwise err.
func interrupted(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ErrInterrupted
	}
	return err
}

// prepare waits until the cluster is healthy, and creates the people for the load.
func (c *run) prepare(ctx context.Context) ([]uint64, error) {
	ready, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	if err := c.awaitHealthy(ready); err != nil {
		return nil, fmt.Errorf("cluster is not healthy before the run: %w", err)
	}
	var people []uint64
	var group errgroup.Group
	group.Go(func() (err error) {
		people, err = createPeople(ready, c.Admin, peopleNeeded(c.Rate, c.Duration))
		return err
	})
	group.Go(func() error { return c.revoked.CreateAdministrators(ready, c.Admin, c.rounds()) })
	if err := group.Wait(); err != nil {
		return nil, err
	}

	// Create the people to erase last, so that their events are consecutive in the log.
	newest, err := c.newestEvent(ready)
	if err != nil {
		return nil, err
	}
	if err := c.revoked.CreateStudents(ready, c.Admin, newest); err != nil {
		return nil, err
	}
	c.after, err = c.newestEvent(ready)
	return people, err
}

// newestEvent waits until no node lags behind, and returns the number of the newest event.
func (c *run) newestEvent(ctx context.Context) (uint64, error) {
	if err := c.awaitHealthy(ctx); err != nil {
		return 0, err
	}
	v, err := c.nodes[c.Target.Nodes[0].ID].Cluster(ctx)
	if err != nil {
		return 0, err
	}
	return v.Self().Seq, nil
}

// rounds returns the number of rounds for package revoke. Each round revokes one administrator and erases one person.
func (c *run) rounds() int { return min(len(c.plan), revoke.MaxRounds) }

// roundTimes returns when the rounds begin. The rounds are spread evenly over the episodes (groups of faults) of the
// plan. Each round begins one second into its episode, while a fault is in effect.
func (c *run) roundTimes() (times []time.Time) {
	for i := range c.rounds() {
		times = append(times, c.began.Add(c.plan[i*len(c.plan)/c.rounds()].At()+minDuration))
	}
	return times
}

// dismiss deactivates the administrators that the run has created. It works even after the run's context has ended.
func (c *run) dismiss() error {
	ctx, cancel := context.WithTimeout(context.Background(), dismissTimeout)
	defer cancel()
	return c.revoked.Dismiss(ctx, c.Admin)
}

func (c *run) awaitHealthy(ctx context.Context) error {
	return api.Await(ctx, func() error { return api.Healthy(ctx, c.nodes, nil, 0) })
}

// runLoad runs the load and the faults to their end, or to the end of ctx, and returns when the
// load ended.
func (c *run) runLoad(ctx context.Context, people []uint64) time.Time {
	var ids []string
	var all []api.Client
	for _, n := range c.Target.Nodes {
		ids = append(ids, n.ID)
		all = append(all, c.nodes[n.ID])
	}
	// One stream client moves between all nodes, and one more stays with each node.
	c.followers = append(c.followers, load.Follow("moving", all, true, 0))
	for i, id := range ids {
		c.followers = append(c.followers, load.Follow("at "+id, all[i:i+1], true, 0))
	}
	c.monitor = startMonitor(c.nodes)
	c.began = time.Now()
	c.load = load.Start(load.Config{
		Rate: c.Rate, URLs: []string{c.Target.Front}, TryTimeout: 5 * time.Second, StopTimeout: settleTimeout, PollRecorded: true,
	}, c.Admin, load.AllPairs(people))
	c.reader = load.Read(c.Admin, c.load)
	c.faults = &faults{target: &administrator{run: c}, nodes: ids, leader: c.monitor.leader, began: c.began}
	c.faults.progress = func(faulty string, since time.Time) error { return c.awaitDecision(ctx, faulty, since) }
	c.strong = load.ReadStrongly(all, c.load)
	c.revoked.Start(c.Admin, c.nodes, c.roundTimes())

	// Inject the faults in the background, and print the progress once a second.
	limited, cancel := context.WithTimeout(ctx, c.Duration+maxOverrun)
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		c.faults.run(limited, c.plan)
		c.faults.waitUntil(limited, c.Duration)
	}()
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			c.tick()
		case <-done:
			c.load.Halt()
			return time.Now()
		}
	}
}

// heal undoes all faults, also after the context of the run has ended.
func (c *run) heal() error {
	ctx, cancel := context.WithTimeout(context.Background(), healTimeout)
	defer cancel()
	if err := c.Target.Heal(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrNotHealed, err)
	}
	return nil
}

// abort stops the load without evaluating it.
func (c *run) abort() {
	c.load.Abort()
	c.reader.Stop()
	c.strong.Stop()
	c.revoked.Stop()
	c.monitor.stop()
	for _, f := range c.followers {
		f.Stop()
	}
}

// check waits until the cluster is healthy and has decided every check-in, stops the load, and
// adds the results of all checks to the report.
func (c *run) check(ctx context.Context, r *report.Report, ended time.Time) {
	settle, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	// add records one check. Here, faults are the violations that it found, and note describes what it verified.
	add := func(name, note string, faults []string, err error) {
		if err != nil {
			faults = append(faults, "cannot check: "+err.Error())
		}
		r.Checks = append(r.Checks, report.Check{Name: name, Faults: faults, Note: note})
	}
	// Check that the cluster has worked during the faults, and has recovered from them.
	add("faults", fmt.Sprintf("%d faults injected and undone", len(c.faults.done)), c.faults.failed(), nil)
	add("healthy", "every node is ready, all name the same leader, and none lags behind", nil, c.awaitHealthy(settle))
	exits, err := c.Target.UnexpectedExits(settle)
	add("processes", "no process ended unexpectedly", exits, err)
	pause, long := pauses(c.timeline, len(c.nodes))
	add("pauses", fmt.Sprintf("longest time without a decision while most nodes responded: %.0f s (limit %.0f s)",
		pause.Seconds(), maxPause.Seconds()), long, nil)
	stayed, stalls := c.faults.stalls()
	add("majority", fmt.Sprintf("%d faults of a minority stayed until the majority had decided", stayed), stalls, nil)
	add("queue", "all outboxes and Redis queues are empty, and nothing was set aside", nil, c.awaitQueues(settle))
	// Stop all clients, and collect their measurements.
	ops := c.finishLoad(settle)
	r.HealedMS = time.Since(ended).Milliseconds()
	r.GapMS = c.load.Gap(c.began).Milliseconds()
	r.AcknowledgedGapMS = c.load.AcknowledgedGap(c.began).Milliseconds()
	reads := c.reader.Stop()
	r.Reads = c.reader.Counts()
	missed := c.strong.Stop()
	r.StrongReads = c.strong.Counts()
	c.revoked.Stop()
	elections := c.monitor.stop()
	r.Elections = c.elections()
	r.Timeline = c.timeline
	r.Faults = c.faults.done

	// Compare what the clients received with what the nodes have stored.
	judging, cancel := context.WithTimeout(ctx, judgeTimeout)
	defer cancel()
	// Valid with an error: the report lists the faults that were found before it.
	returned, err := c.revoked.Check(judging, c.Admin, c.nodes)
	r.Revocations = c.revoked.Counts()
	add("rights", fmt.Sprintf("%d administrators were revoked; %d of their changes were refused",
		r.Revocations.Revoked, r.Revocations.Refused), returned.Rights, errors.Join(err, c.dismiss()))
	add("erasures", fmt.Sprintf("%d people were erased; %d strong reads and the log of each node lacked their data",
		r.Revocations.Erased, r.Revocations.Absent), returned.Erasures, err)
	evidence, err := judge.Collect(judging, c.nodes, ops, judge.Scope{
		After: c.after, From: c.firstDay(), Window: c.Window,
	})
	if err != nil {
		add("decisions", "", nil, err)
		r.Counts.Sent = len(ops)
	} else {
		r.Counts = *judge.Judge(evidence)
		add("decisions", "every check-in has one decision, the same on all nodes and in the response; "+
			"no person has two of one type within "+c.Window.String(), r.Counts.Faults, nil)
	}
	add("answers", "every check-in got a final response", unanswered(ops), nil)
	err = nil
	// A read check that has verified nothing counts as failed.
	if r.Reads.Checked == 0 {
		err = errors.New("no read should have included a known record")
	}
	add("reads", fmt.Sprintf("%d of %d answered, %d of them marked stale; %d had to include a known record", r.Reads.Answered, r.Reads.Sent,
		r.Reads.Stale, r.Reads.Checked), reads, err)
	err = nil
	if r.StrongReads.Checked == 0 {
		err = errors.New("no strong read was answered")
	}
	add("strong", fmt.Sprintf("%d of %d strong reads answered; each had to include all that was acknowledged before it",
		r.StrongReads.Answered, r.StrongReads.Sent), missed, err)
	faults, err := c.checkStreams(judging, r)
	add("streams", "every stream client received each event once, in order, as it is in the log", faults, err)
	add("leaders", fmt.Sprintf("%d elections, one leader in each term", len(r.Elections)), judge.Elections(elections), nil)
	// Valid with an error: the report also names the nodes that have not answered.
	compared, err := c.Admin.Verify(judging)
	add("hashes", "the hashes of history and state are equal on all nodes", judge.Hashes(compared.Nodes, len(c.nodes)), err)
	note, faults, err := c.checkExports(judging)
	add("export", note, faults, err)
	if c.SignIn != nil {
		note, faults, err := c.checkRestore(ctx)
		add("restore", note, faults, err)
	}
	r.OK = r.Counts.Lost == 0 && r.Counts.Doubled == 0
	for _, x := range r.Checks {
		r.OK = r.OK && x.OK()
	}
}

// firstDay returns the earliest day on which this run can have a record. It subtracts a day, because the school's date
// may differ from the date in UTC.
func (c *run) firstDay() time.Time { return c.began.Add(-c.Window).AddDate(0, 0, -1) }

// finishLoad waits until every check-in has a final response, or ctx ends.
func (c *run) finishLoad(ctx context.Context) []*load.Op {
	stop := context.AfterFunc(ctx, func() { c.load.Abort() })
	defer stop()
	return c.load.Stop()
}

func unanswered(ops []*load.Op) (faults []string) {
	for _, op := range ops {
		if !op.Final() {
			faults = append(faults, fmt.Sprintf("check-in %d (key %s) got no final response in %d tries", op.N, op.Key, len(op.Tries)))
		}
	}
	return faults
}

func (c *run) newReport(people int) *report.Report {
	return &report.Report{
		Target: c.Target.Name, Front: c.Target.Front, Nodes: c.faults.nodes, Seed: c.Seed, StartedAt: c.began.UTC(),
		Rate: c.Rate, People: people, Plan: c.plan,
	}
}

package notices

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/internal/panics"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/gates"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// This file contains the loop that sends messages to guardians. In each step, the leader stores the notices that the
// pupils' attendance requires, computes their holds, and sends at most one message.
//
// A notice is the stored state of one message to one phone. It is open while it is waiting, sending or failed. A hold
// is a reason to delay it, such as a gate (a check-in device) that is offline. A retraction is a notice that corrects
// an earlier message. A bulletin reports something other than an attendance code, such as an illness.

const (
	// tick is the pause between two steps of an idle sender.
	tick = 2 * time.Second
	// grace is how long a message waits after its notice is created, after its last hold ends, and after an election.
	// During that time, check-ins in transit arrive, and a gate that has reconnected reports its backlog. An absence at
	// 08:00 is sent from 08:00:30 on. If it is held until 08:03, it is sent from 08:03:30 on.
	grace = 30 * time.Second
	// undoTime is how long a retraction waits. A teacher who corrects the wrong pupil at 08:20:00 can undo that until
	// 08:20:15, and the guardian gets no retraction.
	undoTime = 15 * time.Second
	// askTimeout bounds the wait for another node's answer.
	askTimeout = time.Second
)

// Peers sends questions to the other nodes, and answers theirs. *cluster.Node implements it.
type Peers interface {
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Answer(question string, f cluster.Answerer)
}

// Config configures a Sender. Fields without "optional" are required.
type Config struct {
	access.Cluster
	Peers    Peers
	Contacts *gates.Contacts // knows when each device has last called
	Keys     items.Keys      // decrypt the settings
	Log      *slog.Logger
	// ChildPath returns the path of the page on which guardians see a pupil.
	ChildPath func(pupil uint64) string
	// KeyPath returns the path of the one-time sign-in link with a code.
	KeyPath func(code string) string
	// Send makes one attempt. Optional: gateway.AccountGuard.Send.
	Send func(context.Context, gateway.Endpoint, gateway.Message) error
}

// Sender sends the notices while its node leads. Its exported methods may be called concurrently.
type Sender struct {
	cfg    Config
	report atomic.Pointer[Report] // nil unless this node leads

	openIndex   openIndex   // the pupils and days that staff may have to follow up
	keyRequests keyRequests // the pending requests for one-time sign-in links

	// Only Run uses these.
	leading    *leaderState // nil unless this node leads
	unrecorded *attempt     // the last attempt, until its result is stored
	lastError  string       // the error of the last step, so that it is logged once
	outage     logs.Outage  // limits the logging of the gateway's failures
}

// leaderState is what the sender keeps in memory while its node leads. A new term or new settings discard it.
type leaderState struct {
	term, version uint64 // the Raft term, and the version of the settings
	restore       backups.Restore
	settings      Settings
	adoptionState // survives new settings
	watcher
	bundles     map[uint64]bundle              // by machine, its check-ins that await an administrator
	corrections incomplete.TimeCorrectionIndex // the records that a pending time correction would move

	// lastHeld has the last time at which each open notice had a hold, or else the time at which this leader first saw
	// the notice.
	lastHeld map[uint64]time.Time

	pace
}

// New returns a sender that answers the other nodes, and sends nothing before Run is called.
func New(c Config) *Sender {
	if c.Send == nil {
		var guard gateway.AccountGuard
		c.Send = func(ctx context.Context, e gateway.Endpoint, m gateway.Message) error {
			return guard.Send(ctx, e, m, c.Clock.Now())
		}
	}
	s := &Sender{cfg: c}
	c.Peers.Answer(questionReport, s.answerReport)
	c.Peers.Answer(questionKey, s.answerKeyRequest)
	return s
}

// Run sends notices until ctx ends.
func (s *Sender) Run(ctx context.Context) {
	for {
		wait, err := s.guardedStep(ctx)
		if ctx.Err() != nil {
			return
		}
		if err != nil && err.Error() != s.lastError {
			s.cfg.Log.Warn("cannot process notices, retrying", "error", err)
		}
		s.lastError = ""
		if err != nil {
			s.lastError, wait = err.Error(), tick
		}
		if clock.Sleep(ctx, s.cfg.Clock, wait, nil) != nil {
			return
		}
	}
}

// guardedStep is like step, but turns a panic into an error. It then discards the leader's state, which may be partly
// updated. The next step rebuilds that state, as after an election.
func (s *Sender) guardedStep(ctx context.Context) (wait time.Duration, err error) {
	err = panics.Catch(s.cfg.Log, "message sender", func() (err error) {
		wait, err = s.step(ctx)
		return err
	})
	if errors.Is(err, panics.ErrPanicked) {
		s.leading = nil
		s.report.Store(&Report{IsFailing: true})
	}
	return wait, err
}

// step does the next piece of work, and returns the time until there may be more.
func (s *Sender) step(ctx context.Context) (wait time.Duration, err error) {
	if err := s.record(ctx); err != nil {
		return 0, err
	}
	term, leads := s.leads()
	if !leads {
		s.leading = nil
		s.report.Store(nil)
		return tick, nil
	}

	// Find the notices to create or change.
	var changed []store.Notice
	var level uint32
	if _, err := s.cfg.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		level = tx.Meta().Level
		if err := s.refreshLeaderState(tx, term); err != nil {
			return err
		}
		s.leading.followHistory(tx.Meta().History())
		if s.leading.settings.Enabled {
			changed, err = s.leading.changes(s.view(tx))
		}
		return err
	}); err != nil {
		return 0, err
	}
	switch {
	case !s.leading.settings.Enabled:
		s.leading.wasOff = true
		s.report.Store(&Report{IsOff: true})
		return tick, nil
	case s.leading.adopted != level: // First take over the decisions of an older release; see upgrade.go.
		return s.adopt(ctx)
	case len(changed) > 0:
		return s.store(ctx, changed)
	case s.leading.isUpgrading && level == attendance.Level: // All nodes run this release.
		return 0, s.finishUpgrade(ctx)
	}

	// The notices are up to date. Send the most urgent one that is ready, once the pause between messages is over.
	ready, err := s.inspect(ctx)
	if err == nil {
		ready, err = s.withBulletins(ctx, ready)
	}
	if err != nil || len(ready) == 0 {
		return tick, err
	}

	next := slices.MinFunc(ready, s.leading.order)
	if left := s.leading.turnOf(next).Sub(s.cfg.Clock.Now()); left > 0 {
		return min(left, tick), nil
	}
	return 0, s.deliver(ctx, next)
}

func (s *Sender) leads() (term uint64, leads bool) {
	status := s.cfg.Node.Status()
	return status.Term, status.Leader == s.cfg.Node.Name()
}

func (s *Sender) view(tx *store.ReadTx) *view {
	v := newView(tx, s.leading.settings, attendance.MillisOf(s.cfg.Clock.Now()))
	v.confirmed = s.leading.restore.Confirmed
	return v
}

// refreshLeaderState replaces the leader's state in a new term, after a change of the settings, and when a restored
// copy is confirmed to replace the original. Messages are off in a restored copy, and with unreadable settings.
func (s *Sender) refreshLeaderState(tx *store.ReadTx, term uint64) error {
	version := tx.ItemVersion(SettingsItem(s.cfg.Keys).Name())
	restore, err := backups.ReadRestore(tx)
	if err != nil {
		return err
	}
	if s.leading != nil && s.leading.term == term && s.leading.version == version && s.leading.restore == restore {
		return nil
	}
	settings, err := StoredSettings(tx, s.cfg.Keys)
	if errors.Is(err, items.ErrSealed) {
		s.cfg.Log.Error("cannot read the settings of the gateway, no message is sent: enter them again", "error", err)
	} else if err != nil {
		return err
	}
	settings.Enabled = settings.Enabled && !restore.IsCopy
	next := &leaderState{
		term: term, version: version, restore: restore, settings: settings, bundles: make(map[uint64]bundle),
	}
	if s.leading != nil && s.leading.term == term {
		next.adoptionState = s.leading.adoptionState
	}
	s.leading = next
	return nil
}

// store proposes changed notices. A refusal means that the state has changed meanwhile, so the next step plans again.
func (s *Sender) store(ctx context.Context, changed []store.Notice) (wait time.Duration, err error) {
	if err := s.beginKeeping(ctx); err != nil {
		return 0, err
	}

	stored, err := putAll(changed, func(n store.Notice) (cluster.Result, error) { return put(ctx, &s.cfg.Cluster, n) })
	if err != nil {
		return 0, err
	}
	if stored == 0 {
		return tick, nil
	}
	return 0, nil
}

// inspect finds the holds of the open notices, publishes them as this node's report, and returns the notices that may
// be sent now.
func (s *Sender) inspect(ctx context.Context) (ready []store.Notice, err error) {
	t := s.leading
	holds := make(map[uint64][]Hold)
	now := s.cfg.Clock.Now()
	if slices.ContainsFunc(t.open, func(n store.Notice) bool { return canBeHeld(n.Notice) }) {
		if err := s.readHolds(ctx, holds); err != nil {
			s.report.Store(nil)
			return nil, err
		}
	}

	// A notice is ready if it has no hold, has waited out its grace time, and is not pausing after a failure.
	lastHeld := make(map[uint64]time.Time)
	for _, n := range t.open {
		lastHeld[n.ID] = t.lastHeld[n.ID]
		if len(holds[n.ID]) > 0 || lastHeld[n.ID].IsZero() {
			lastHeld[n.ID] = now
		}
		waited := min(now.Sub(n.Due.Time()), now.Sub(lastHeld[n.ID]))
		hasWaited := !canBeHeld(n.Notice) || waited >= grace
		// A retraction waits from its due time, so an election does not restart the wait. If this node's clock is
		// behind that time, the wait counts from when the node first saw the retraction.
		if n.Retracts {
			hasWaited = max(now.Sub(n.Due.Time()), now.Sub(lastHeld[n.ID])) >= undoTime
		}
		if n.State == attendance.NoticeWaiting && len(holds[n.ID]) == 0 && hasWaited && t.isRested(n, now) {
			ready = append(ready, n)
		}
	}
	t.lastHeld = lastHeld
	s.report.Store(newReport(t.open, holds, t.failures > 0))
	return s.withoutNight(ctx, ready)
}

// readHolds adds the holds of the open notices.
//
// It examines the queues and the gates before it reads the state. In the other order, a queue could deliver a check-in
// just after the read, and then look empty: the pupil would be absent in the state, and nothing would hold the message.
func (s *Sender) readHolds(ctx context.Context, holds map[uint64][]Hold) error {
	heard, away := s.cfg.Contacts.Gather(ctx)
	reasons := s.cfg.Incomplete()
	return s.cfg.View(ctx, access.Strong, func(tx *store.ReadTx) (err error) {
		in := holdChecker{
			view: s.view(tx), watcher: &s.leading.watcher, corrections: &s.leading.corrections, reasons: reasons,
			away: away,
		}
		if err := in.corrections.Follow(tx); err != nil {
			return err
		}
		if err := s.leading.follow(in.view); err != nil {
			return err
		}
		if in.gates, err = readGates(in.view, heard, s.leading.bundles); err != nil {
			return err
		}
		for _, n := range s.leading.open {
			if !canBeHeld(n.Notice) {
				continue
			}
			if holds[n.ID], err = in.holds(n); err != nil {
				return err
			}
		}
		return nil
	})
}

// order compares notices for sending: retractions and illnesses go first, then confirmations, because they make
// absences needless, then absences, then late arrivals. While the gateway fails, the notice with the fewest tries goes
// before all those, because the cause may lie in one message only.
func (t *leaderState) order(a, b store.Notice) int {
	rank := func(n store.Notice) (tries uint32, kind int) {
		if t.failures > 0 {
			tries = n.Tries
		}
		switch {
		case n.Retracts || isAboutIllness(n):
			return tries, 0
		case n.Topic == attendance.RequestTopic:
			return tries, 1
		case n.About == attendance.Absent:
			return tries, 2
		}
		return tries, 3
	}
	triesA, kindA := rank(a)
	triesB, kindB := rank(b)
	return cmp.Or(cmp.Compare(triesA, triesB), cmp.Compare(kindA, kindB), cmp.Compare(a.ID, b.ID))
}

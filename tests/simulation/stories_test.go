package simulation

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/store"
)

// story is a step that forces a state which random faults reach too rarely. It gets all machines, the leader first.
type story struct {
	name string
	play func(w *world, machines []*machine) error
}

var stories = append([]story{
	{"a follower returns by a snapshot and loses a response", lostResponseAfterSnapshot},
	{"a follower needs a snapshot that the leader's link cannot carry", undeliverableSnapshot},
	{"a follower needs a snapshot that has a flipped bit", damagedSnapshot},
	{"a follower needs a snapshot of a state that has a flipped bit", damagedLeader},
	{"a backup is wanted of a state that has a flipped bit", damagedBackup},
	{"the state of a node has a flipped bit", damagedState},
	{"a node crashes in a purge", interruptedPurge},
	{"leaders with a slow link transfer their leadership", slowTransfers},
	{"a machine dies with a queue, and returns with an empty disk", lostMachine},
	{"a server joins, and one with a queue is removed", joinAndRemoval},
	{"a dismissed administrator writes through a node that is behind", writeAfterDismissal},
	{"all machines lose power", blackout},
	{"two machines get new addresses, one while it runs", newLeases},
	{"all machines get new addresses", newRouter},
}, clockStories...)

func (s story) String() string { return s.name }

// run plays the story on a cluster that is healthy, and leaves it so.
func (s story) run(w *world) error {
	if err := w.checkProgress(w.all()); err != nil {
		return err
	}
	machines, err := w.roles()
	if err == nil {
		err = s.play(w, machines)
	}
	if err != nil {
		return err
	}
	for _, m := range w.all() {
		m.heal()
	}
	if err := w.checkProgress(w.all()); err != nil {
		return err
	}
	return w.checkDays()
}

// leaveBehind stops a machine and makes the others drop the entries that it lacks.
func (w *world) leaveBehind(m *machine) error {
	m.stop()
	return w.erase(w.all(m))
}

func lostResponseAfterSnapshot(w *world, machines []*machine) error {
	if err := w.passMidnight(); err != nil { // the next snapshot of the leader would free a follower that is stuck
		return err
	}
	follower := machines[1]
	if err := w.leaveBehind(follower); err != nil {
		return err
	}
	// The first entries that it writes are those after the snapshot.
	follower.disk.set(datadir.Log, fileFault{works, sync.OnceFunc(func() {
		w.network.resetAll(follower.name)
		w.coverage.reach(responseLostAfterSnapshot)
	})})
	follower.start()
	return w.checkProgress(machines)
}

func undeliverableSnapshot(w *world, machines []*machine) error {
	const longestPause = 12 * time.Second // by then raft waits 10 s between two attempts
	leader, follower := machines[0], machines[1]
	if err := w.leaveBehind(follower); err != nil {
		return err
	}
	time.Sleep(longestPause)
	w.network.change(leader.name, func(l *link) { l.maxWrite = 4 << 10 })
	follower.start()
	return w.checkProgress(machines[1:])
}

func damagedSnapshot(w *world, machines []*machine) (err error) {
	follower := machines[1]
	if err := w.leaveBehind(follower); err != nil {
		return err
	}
	w.whileStill(func() {
		var files []string
		files, err = filepath.Glob(filepath.Join(machines[0].path(datadir.Snapshots), "*[0-9]", "state.bin"))
		for _, file := range files {
			anywhere := func(content []byte) []int { return []int{w.rand.IntN(len(content))} }
			err = errors.Join(err, flipBits(file, anywhere))
		}
	})
	w.coverage.strike(flippedSnapshot)
	return err
}

func damagedLeader(w *world, machines []*machine) error {
	machines[1].stop()
	key, err := w.damageEvent(machines[0])
	if err == nil {
		err = w.erase(w.all(machines[1]))
	}
	if err != nil {
		return err
	}
	machines[1].start()
	if err := w.checkProgress(machines[1:2]); err != nil {
		return err
	}
	// At once: the scrub would repair what a snapshot has brought.
	if p := machines[1].running(); p != nil && errors.Is(p.view(hasEvent(key)), errDamaged) {
		return fmt.Errorf("%w: a snapshot has brought it from %s to %s", errDamaged, machines[0].name, machines[1].name)
	}
	return w.checkRepaired(key)
}

func damagedBackup(w *world, machines []*machine) error {
	m := oneOf(w.rand, machines)
	key, err := w.damageEvent(m)
	if err != nil {
		return err
	}
	var file bytes.Buffer
	if p := m.running(); p != nil && p.backUp(&file) == nil {
		if err := w.viewBackup(&file, hasEvent(key)); err != nil {
			return fmt.Errorf("%w: of %s: %w", errBadBackup, m.name, err)
		}
	}
	return w.checkRepaired(key)
}

// damagedState leaves it to the scrub to find the damage.
func damagedState(w *world, machines []*machine) error {
	key, err := w.damageEvent(oneOf(w.rand, machines))
	if err != nil {
		return err
	}
	return w.checkRepaired(key)
}

// damageEvent flips a bit in the key of an old event in the state of a machine, and returns that key.
func (w *world) damageEvent(m *machine) (key string, err error) {
	key = locatedKey(w.rand.IntN(located - 1000))
	w.whileStill(func() {
		err = flipBits(m.path(datadir.State), func(content []byte) (offsets []int) {
			for _, match := range regexp.MustCompile(key).FindAllIndex(content, -1) { // free pages may have it, too
				offsets = append(offsets, match[0])
			}
			return offsets
		})
	})
	w.coverage.strike(flippedState)
	return key, err
}

func interruptedPurge(w *world, machines []*machine) error {
	m := oneOf(w.rand, machines)
	m.trap.Store(new(func() {
		if p := m.running(); p != nil {
			p.reach(purgeInterrupted)
			p.kill()
			<-p.buried
		}
	}))
	return w.erase(machines)
}

// slowTransfers reads from a leader that learns of its successor late, while the successor decides.
func slowTransfers(w *world, _ []*machine) error {
	for range 6 {
		machines, err := w.roles()
		if err != nil {
			return err
		}
		var loops []func()
		for _, m := range machines[1:] {
			loops = append(loops, func() {
				c := w.command(user(head), attendance.CheckIn{UserID: head, Kind: attendance.Out})
				_, _ = w.send(m.running(), c) // the history has the result
				time.Sleep(10 * time.Millisecond)
			})
		}
		for range 3 {
			c := w.newClient()
			loops = append(loops, func() {
				if p := machines[0].running(); p != nil {
					w.readStrong(p, c.anyPupil())
				}
				time.Sleep(between(c.rand, time.Millisecond, 40*time.Millisecond))
			})
		}

		w.network.change(machines[0].name, func(l *link) { l.delayIn = 120 * time.Millisecond })
		stop := w.repeat(loops...)
		time.Sleep(300 * time.Millisecond)
		err = w.transfer(machines[:1])
		stop()
		machines[0].heal()
		if err != nil {
			return err
		}
	}
	return nil
}

// fillQueue cuts a machine off, and waits until it has queued a check-in.
func (w *world) fillQueue(m *machine) error {
	m.isolate()
	c := w.newClient()
	return w.awaitEach([]*machine{m}, "a check-in is queued", func(p *process) bool {
		_, _ = w.send(p, c.newCheckIn()) // the history has the result
		return p.queue.Depth().Waiting > 0
	})
}

// lostMachine saves the queue of a dead machine as hadir outbox export and import do.
func lostMachine(w *world, machines []*machine) error {
	m := oneOf(w.rand, machines)
	if err := w.fillQueue(m); err != nil {
		return err
	}
	m.cutPower()
	entries, err := waitingIn(m.path(datadir.Node))
	if err != nil {
		return err
	}
	if err := w.awaitEach(w.all(m)[:1], "the queue is imported", func(p *process) bool {
		for _, e := range entries {
			if _, err := p.queue.Import(e); err != nil {
				return false
			}
		}
		return true
	}); err != nil {
		return err
	}
	w.coverage.reach(queueDrainedByOther)

	m.replaceDisk()
	m.heal()
	return w.awaitVoters()
}

func waitingIn(path string) (entries []store.OutboxEntry, err error) {
	file, err := store.OpenNode(path, rand.Reader)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	box, err := file.Outbox(store.OutboxOptions{})
	if err != nil {
		return nil, err
	}
	return box.Waiting(0, int(box.Depth().Waiting))
}

// awaitVoters waits until each machine knows that exactly the machines are the voters.
func (w *world) awaitVoters() error {
	all := w.all()
	return w.awaitEach(all, "all servers vote", func(p *process) bool {
		status, voters := p.node.Status(), 0
		for _, n := range status.Nodes {
			if n.Voter && n.Reachable {
				voters++
			}
		}
		return voters == len(all) && len(status.Nodes) == len(all)
	})
}

func joinAndRemoval(w *world, machines []*machine) error {
	w.addMachine().start()
	if err := w.awaitVoters(); err != nil {
		return err
	}
	m := oneOf(w.rand, machines)
	if err := w.fillQueue(m); err != nil {
		return err
	}
	m.leaving.Store(true)
	if err := w.awaitEach(w.all(m)[:1], "the server is removed", func(p *process) bool {
		ctx, cancel := context.WithTimeout(p.life, requestTimeout)
		defer cancel()
		err := p.node.Remove(ctx, m.name)
		return err == nil || errors.Is(err, cluster.ErrUnknownServer)
	}); err != nil {
		return err
	}

	m.heal()
	retired := func() bool { return errors.Is(datadir.CheckRetired(m.path("")), datadir.ErrRetired) }
	if err := w.await("the removed server has stopped", retired); err != nil {
		return err
	}
	w.dropMachine(m)
	return w.awaitVoters()
}

// writeAfterDismissal sends a deputy's own reinstatement, as the HTTP API would admit it on a node that is behind.
func writeAfterDismissal(w *world, machines []*machine) error {
	id, behind := firstDeputy+w.school.dismissed, machines[1]
	reinstate := func() (out attendance.Outcome, err error) {
		c := w.command(user(id), attendance.PutUser{UserID: id, Role: attendance.Admin, Active: new(true)})
		c.Sender = attendance.Sender{Role: attendance.Admin}
		err = w.awaitEach([]*machine{behind}, "the deputy has a response", func(p *process) bool {
			var failed error
			out, failed = w.send(p, c)
			return failed == nil
		})
		return out, err
	}
	if out, err := reinstate(); err != nil || out.Status != attendance.DoneStatus {
		return cmp.Or(err, fmt.Errorf("%w: a deputy in office got %+v", errWrongResponse, out))
	}

	behind.isolate()
	if err := w.dismiss(w.all(behind)); err != nil {
		return err
	}
	behind.heal()
	out, err := reinstate()
	if out.Reason.IsRevocation() {
		w.coverage.reach(senderRefused)
	}
	return err
}

func blackout(w *world, machines []*machine) error {
	for _, m := range machines {
		m.cutPower()
	}
	sleep(w.ctx, between(w.rand, time.Second, time.Minute))
	return nil
}

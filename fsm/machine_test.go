package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// Each commit waits for the disk twice, so the number of commits bounds the check-ins per second.
func TestCheckInsOfManyEntriesShareACommit(t *testing.T) {
	c := &client{machine: newMachine(t, Options{Later: func(uint64) {}}), t: t, level: attendance.Level, now: starts[0]}
	defer c.close(t)
	commits := 0
	c.Subscribe(func(Commit) { commits++ })
	c.done(person(0, "ani@x", student, true))
	if commits != 1 {
		t.Errorf("%d commits after a change of people, want 1", commits)
	}
	for range 100 {
		c.do(attendance.CheckIn{UserID: 1, Kind: attendance.In})
	}
	if commits != 1 {
		t.Errorf("%d commits for 100 entries with check-ins before Sync", commits-1)
	}
	if err := c.Sync(); err != nil || commits != 2 {
		t.Errorf("%d commits after Sync, want 2: %v", commits, err)
	}
}

func TestBacklogIsCommittedWithItsLastEntry(t *testing.T) {
	backlog := false
	opts := Options{Later: func(uint64) {}, Backlog: func(uint64) bool { return backlog }}
	c := &client{machine: newMachine(t, opts), t: t, level: attendance.Level, now: starts[0]}
	defer c.close(t)
	commits := 0
	c.Subscribe(func(Commit) { commits++ })

	backlog = true
	c.done(person(0, "ani@x", student, true))
	c.done(person(0, "budi@x", student, true))
	if commits != 0 {
		t.Errorf("%d commits during a backlog, want none", commits)
	}
	backlog = false
	for range 2 { // The first check-in ends the backlog, and the second is deferred as usual.
		c.do(attendance.CheckIn{UserID: 1, Kind: attendance.In})
		if commits != 1 {
			t.Errorf("%d commits after the backlog, want 1", commits)
		}
	}
	if err := c.Sync(); err != nil || commits != 2 {
		t.Errorf("%d commits after Sync, want 2: %v", commits, err)
	}
}

package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// These tests guard stored data of attendance machines; see storedlog_test.go.

func (c *client) machineState() store.Machine {
	c.t.Helper()
	return query(c, func(r *store.ReadTx) (store.Machine, error) { return r.Machine(aMachine) })
}

func TestStoredLogMatchesOnlyTheExactPIN(t *testing.T) {
	link := identify(3, attendance.MachinePIN, "00417")
	t.Run("check-in", func(t *testing.T) {
		wantRuleChange(t, attendance.MemoryLevel, "review", "accepted", func(level uint32) any {
			c := newWallAt(t, level)
			c.done(link)
			return c.checkInLine(lineAt("417", c.now)).Status
		})
	})
	t.Run("review", func(t *testing.T) {
		wantRuleChange(t, attendance.MemoryLevel, "rejected", "accepted", func(level uint32) any {
			c := newWallAt(t, level)
			review := c.checkInLine(lineAt("417", c.now))
			c.now += aDay // Linking the PIN accepts only today's check-ins.
			c.done(link)
			return c.do(attendance.Resolve{Seq: review.Seq, Accept: true})[0].Status
		})
	})
	t.Run("events of a link", func(t *testing.T) {
		wantRuleChange(t, attendance.MemoryLevel, "1", "2", func(level uint32) any {
			c := newWallAt(t, level)
			review := c.checkInLine(lineAt("417", c.now))
			c.done(link)
			return c.meta().Seq - review.Seq
		})
	})
	t.Run("lines after an upload", func(t *testing.T) {
		wantRuleChange(t, attendance.MemoryLevel, "2", "1", func(level uint32) any {
			c := newWallAt(t, level)
			c.upload(lineAt("417", 0), lineAt("0417", 0))
			return c.machineState().Waiting
		})
	})
	t.Run("lines after an erasure", func(t *testing.T) {
		wantRuleChange(t, attendance.MemoryLevel, "1", "0", func(level uint32) any {
			c := newWallAt(t, level)
			c.done(link)
			c.upload(lineAt("417", 0))
			c.erase(3)
			return c.machineState().Waiting
		})
	})
}

func TestStoredLogAsksNoNewMachineForItsMemory(t *testing.T) {
	wantRuleChange(t, attendance.MemoryLevel, "false", "true", func(level uint32) any {
		return newWallAt(t, level).machineState().Memory.Request == attendance.NeverAsked
	})
}

func TestStoredLogClosesADiscardedLineFromTheFuture(t *testing.T) {
	wantRuleChange(t, attendance.MemoryLevel, "rejected", "accepted", func(level uint32) any {
		c := newWallAt(t, level)
		ahead := lineAt(aPIN, c.now+anHour)
		c.upload(ahead)
		c.decideLines(false, ahead)
		c.now += anHour
		return c.checkInLine(ahead).Status
	})
}

package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// These tests guard stored data of schools whose clocks change; see storedlog_test.go.

// skipMidnight sets a time zone whose clocks jump from 00:00 to 01:00 on a day, and returns the time of the jump. Below
// attendance.ZoneLevel, that day begins an hour early, at 23:00 of the day before.
func (c *client) skipMidnight(day attendance.Day) attendance.Millis {
	c.t.Helper()
	jump, p := attendance.Millis(day)*aDay+4*anHour, attendance.DefaultParams()
	p.Zone.Changes = []attendance.ZoneChange{{OffsetS: -4 * 3600}, {From: jump, OffsetS: -3 * 3600}}
	c.done(attendance.SetParams{Params: p})
	return jump
}

// acceptLineOf uploads and accepts a line of user 2 whose wall time is some minutes after the midnight of a day.
func (c *client) acceptLineOf(day attendance.Day, minutes attendance.Millis) {
	c.t.Helper()
	line := attendance.MachineLine{PIN: aPIN, Wall: attendance.Millis(day)*aDay + minutes*aMinute, Kind: attendance.In}
	c.upload(line)
	c.decideLines(true, line)
}

// The result is the time of the record, in minutes after the jump.
func TestStoredLogDatesALineInASkippedHourBeforeTheJump(t *testing.T) {
	wantRuleChange(t, attendance.ZoneLevel, "-30", "30", func(level uint32) any {
		c := newWallAt(t, level)
		day := attendance.UTCDay(c.now)
		jump := c.skipMidnight(day)
		c.acceptLineOf(day, 30)
		return int64((c.arrivals(2)[0] - jump) / aMinute)
	})
}

func TestStoredLogAcceptsALineFromTheHourBeforeTheKeptYears(t *testing.T) {
	wantRuleChange(t, attendance.ZoneLevel, "1", "0", func(level uint32) any {
		c := newWallAt(t, level)
		first := attendance.DefaultParams().FirstKeptDay(attendance.UTCDay(c.now))
		c.skipMidnight(first)
		c.acceptLineOf(first, -30)
		return len(c.arrivals(2))
	})
}

func TestStoredLogExpiresAClaimAnHourBeforeASkippedMidnight(t *testing.T) {
	wantRuleChange(t, attendance.ZoneLevel, "claim_expired", "offline_claim", func(level uint32) any {
		c := newGateAt(t, level)
		c.now = c.skipMidnight(attendance.UTCDay(c.now)+1) - 30*aMinute
		return c.do(claimOf(attendance.In, c.now-anHour))[0].Reason
	})
}

// The user has the most claims that a day allows, all from the last minute before the jump.
func TestStoredLogCountsClaimsBeforeASkippedMidnightForTheNextDay(t *testing.T) {
	reasonOfNext := func(level uint32, later attendance.Millis) attendance.Reason {
		c := newGateAt(t, level)
		c.now = c.skipMidnight(attendance.UTCDay(c.now)+1) - aMinute
		for range attendance.MaxClaims {
			c.do(claimOf(attendance.In, c.now))
		}
		c.now += later
		return c.do(claimOf(attendance.In, c.now))[0].Reason
	}
	wantRuleChange(t, attendance.ZoneLevel, "offline_claim", "too_many", func(level uint32) any {
		return reasonOfNext(level, 0)
	})
	wantRuleChange(t, attendance.ZoneLevel, "too_many", "offline_claim", func(level uint32) any {
		return reasonOfNext(level, anHour)
	})
}

// The result is the floor in minutes after the jump, and whether a check-in from 23:30 is kept.
func TestStoredLogKeepsTheHourBeforeASchoolYearThatSkipsMidnight(t *testing.T) {
	wantRuleChange(t, attendance.ZoneLevel, "[-60 true]", "[0 false]", func(level uint32) any {
		c := newGateAt(t, level)
		later := c.now + 5*year
		jump := c.skipMidnight(attendance.DefaultParams().FirstKeptDay(attendance.UTCDay(later)))
		c.keepYears(3)
		c.now = jump - 30*aMinute
		seq := c.do(arrivalOf(2))[0].Seq

		c.pruneAfter(later - c.now)
		c.pruneAfter(noticeDays * aDay)
		m := c.meta()
		return []any{int64((m.Floor - jump) / aMinute), m.PruneThrough < seq}
	})
}

func TestStoredLogKeepsTheCoordinatesOfTheHourBeforeASkippedMidnight(t *testing.T) {
	wantRuleChange(t, attendance.ZoneLevel, "true", "false", func(level uint32) any {
		c := newGateAt(t, level)
		c.now = c.skipMidnight(attendance.UTCDay(c.now)+1) - 30*aMinute
		seq := c.do(arrivalOf(2))[0].Seq
		c.pruneAfter(keptTime - 12*anHour)
		return c.tap(seq).Location.Known
	})
}

package fsm

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// The tests named TestStoredLog… guard stored data: they pin the rules under which released log entries replay. If one
// fails, restore the rule, and leave the test unchanged. See "Rules of earlier levels" in doc.go.

// wantRuleChange checks a rule that changed at a level. play applies entries of the level that it receives, and returns
// their result. Below the level, that must print as before. At the level, it must print as since.
func wantRuleChange(t *testing.T, level uint32, before, since string, play func(level uint32) any) {
	t.Helper()
	for i, want := range []string{before, since} {
		at := level - 1 + uint32(i)
		if got := fmt.Sprint(play(at)); got != want {
			t.Errorf("stored log entries of level %d replay differently: got %s, want %s", at, got, want)
		}
	}
}

// query returns what f reads from the state.
func query[T any](c *client, f func(*store.ReadTx) (T, error)) (result T) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		var err error
		if result, err = f(r); err != nil {
			c.t.Fatal(err)
		}
	})
	return result
}

// rowsIn returns the number of rows in a bucket.
func (c *client) rowsIn(bucket string) int {
	c.t.Helper()
	return query(c, func(r *store.ReadTx) (int, error) { return r.Sizes()[bucket].KeyN, nil })
}

func TestStoredLogOfLevel1HasNoSalt(t *testing.T) {
	wantRuleChange(t, 2, "false", "true", func(level uint32) any {
		random := bytes.NewReader(bytes.Repeat([]byte{1}, len(attendance.Salt{})))
		e, err := attendance.NewEntry(level, testCluster, starts[0], random)
		if err != nil {
			return err
		}
		e.Commands = []attendance.Command{putUser(0, 1, true)}
		data, err := attendance.EncodeEntry(e)
		if err != nil {
			return err
		}

		c := newClient(t)
		if _, err := c.Apply([]Entry{{Index: 1, Term: 1, Data: data}}); err != nil {
			return err
		}
		return c.last().Salt != attendance.Salt{}
	})
}

func TestStoredLogCountsAnOfflineCheckInAtItsReceipt(t *testing.T) {
	wantRuleChange(t, attendance.SchoolDayLevel, "true", "false", func(level uint32) any {
		c := newGateAt(t, level)
		out := c.fromDevice(1, "", claimOf(attendance.In, c.now-anHour))
		return out.At == c.now
	})
}

func TestStoredLogAcceptsAClaimOfAnyAge(t *testing.T) {
	wantRuleChange(t, attendance.ClaimLevel, "offline_claim", "claim_expired", func(level uint32) any {
		c := newGateAt(t, level)
		return c.do(claimOf(attendance.In, c.now-aDay))[0].Reason
	})
}

func TestStoredLogSuspectsAClaimFromTheFuture(t *testing.T) {
	wantRuleChange(t, attendance.ClaimLevel, "clock_suspect", "offline_claim", func(level uint32) any {
		c := newGateAt(t, level)
		return c.do(claimOf(attendance.In, c.now+anHour))[0].Reason
	})
}

func TestStoredLogCopiesCoordinatesToTheDecisionOfAReview(t *testing.T) {
	wantRuleChange(t, attendance.PlaceLevel, "true", "false", func(level uint32) any {
		c := newGateAt(t, level)
		late := arrivalOf(2)
		late.Age = 9 * aDay
		decision := c.do(attendance.Resolve{Seq: c.do(late)[0].Seq, Accept: true})[0]
		return c.tap(decision.Seq).Location.Known
	})
}

func TestStoredLogCountsLostTimeTowardsTheAgeOfACheckIn(t *testing.T) {
	wantRuleChange(t, attendance.LostTimeLevel, "review", "accepted", func(level uint32) any {
		c := newGateAt(t, level)
		c.done(identify(2, attendance.Card, aCard))
		backup := c.now
		c.restoreAfter(20)
		return c.sendCardOf("lost", backup+anHour).Status
	})
}

func TestStoredLogSetsNoRankOfANote(t *testing.T) {
	wantRuleChange(t, attendance.LeaveLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		put := sickOn(2, attendance.UTCDay(c.now), attendance.Approved)
		put.ID = c.done(put)
		put.Seq = c.meta().Seq
		c.done(put)
		return c.factsAbout(2)[0].Content.(attendance.Note).Rank != 0
	})
}

func TestStoredLogPurgesNoReplacedSecret(t *testing.T) {
	wantRuleChange(t, attendance.SecretLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		for _, value := range []string{"first", "second"} {
			c.done(attendance.PutItem{Name: "secret/token", Value: []byte(value)})
		}
		return query(c, func(r *store.ReadTx) (bool, error) { return r.Retention().PurgeIndex != 0, nil })
	})
}

func TestStoredLogNotesNewRulesOnceWhenItReachesObservations(t *testing.T) {
	const level = attendance.ObservationLevel
	isNoted := func(from, to uint32) bool {
		c := newGateAt(t, from)
		c.raise(to)
		return query(c, func(r *store.ReadTx) (bool, error) { return r.ItemVersion(attendance.NewRulesItem) != 0, nil })
	}
	wantRuleChange(t, level, "false", "true", func(to uint32) any { return isNoted(level-2, to) })
	wantRuleChange(t, level, "true", "false", func(from uint32) any { return isNoted(from, level+1) })
}

func TestStoredLogHoldsOnlyDataFromBeforeRetention(t *testing.T) {
	isHeld := func(levels ...uint32) bool {
		c, _ := newOldSchool(t)
		c.raise(levels...)
		return query(c, func(r *store.ReadTx) (bool, error) { return r.IsHeld(), nil })
	}
	wantRuleChange(t, attendance.ChoiceLevel, "false", "true", func(to uint32) any { return isHeld(to) })
	wantRuleChange(t, attendance.RetentionLevel, "true", "false", func(from uint32) any {
		return isHeld(from, attendance.Level)
	})
}

func TestStoredLogHasNoDailyPrune(t *testing.T) {
	wantRuleChange(t, attendance.RetentionLevel, "false", "true", func(level uint32) any {
		c, _ := newOldSchool(t)
		c.raise(level)
		return query(c, func(r *store.ReadTx) (bool, error) { return r.PruneDue(r.DayAt(c.now)) })
	})
}

func TestStoredLogKeepsOldCoordinates(t *testing.T) {
	wantRuleChange(t, attendance.PlaceLevel, "true", "false", func(level uint32) any {
		c := newGateAt(t, level)
		seq := c.do(arrivalOf(2))[0].Seq
		c.now += 2 * keptTime
		c.done(attendance.Prune{})
		return c.tap(seq).Location.Known
	})
}

// The check-in has the right time. The clock then jumps ahead by ten years, and is set back.
func TestStoredLogAgesCoordinatesByTheTimeThatTheClockWasSetBack(t *testing.T) {
	wantRuleChange(t, attendance.ClockLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		seq := c.do(arrivalOf(2))[0].Seq
		c.now += 10 * year
		c.done(attendance.Audit{Action: "test"})
		corrections["clock"](c)
		c.pruneAfter(aDay)
		return c.tap(seq).Location.Known
	})
}

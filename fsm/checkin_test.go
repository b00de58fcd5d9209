package fsm

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// TestCheckInRule shows the rule by example. Ani (user 1) has one record, of type "in" at 07:00:00.000.
// Each row adds one more check-in, at a time relative to that record, which is proposed a day later.
func TestCheckInRule(t *testing.T) {
	const (
		ani, budi, citra, nobody = 1, 2, 3, 9 // Budi is inactive
		window                   = 5 * time.Minute
		week                     = 7 * 24 * time.Hour
	)
	for _, row := range []struct {
		name   string
		at     time.Duration // after Ani's record
		user   uint64
		kind   attendance.Kind
		key    string
		queued bool // the check-in waited in an outbox
		want   attendance.Status
		reason attendance.Reason
	}{
		{name: "a moment less than five minutes later", at: window - time.Millisecond, user: ani, want: attendance.DuplicateStatus},
		{name: "five minutes later", at: window, user: ani, want: attendance.AcceptedStatus},
		{name: "a moment less than five minutes earlier", at: time.Millisecond - window, user: ani, want: attendance.DuplicateStatus},
		{name: "five minutes earlier", at: -window, user: ani, want: attendance.AcceptedStatus},
		{name: "the other type", at: 0, user: ani, kind: attendance.Out, want: attendance.AcceptedStatus},
		{name: "another person", at: 0, user: citra, want: attendance.AcceptedStatus},

		{name: "the same request again", at: 0, user: ani, key: "first", want: attendance.AcceptedStatus},
		{name: "another request under the same key", at: 0, user: ani, kind: attendance.Out, key: "first", want: attendance.RejectedStatus, reason: attendance.KeyReused},

		{name: "a week before its proposal", at: 24*time.Hour - week, user: ani, want: attendance.AcceptedStatus},
		{name: "more than a week before its proposal", at: 24*time.Hour - week - time.Millisecond, user: ani, want: attendance.ReviewStatus, reason: attendance.TooOld},
		{name: "in the future", at: 25 * time.Hour, user: ani, want: attendance.ReviewStatus, reason: attendance.ClockSuspect},

		{name: "an inactive person", at: 0, user: budi, want: attendance.RejectedStatus, reason: attendance.InactiveUser},
		{name: "an inactive person, after waiting in an outbox", at: 0, user: budi, queued: true, want: attendance.ReviewStatus, reason: attendance.InactiveUser},
		{name: "an unknown person", at: 0, user: nobody, want: attendance.RejectedStatus, reason: attendance.UnknownUser},
	} {
		t.Run(row.name, func(t *testing.T) {
			c := newClient(t)
			c.done(person(0, "ani@x", student, true))
			c.done(person(0, "budi@x", student, false))
			c.done(person(0, "citra@x", student, true))
			first := command(attendance.CheckIn{UserID: ani, Kind: attendance.In})
			first.Key = "first"
			record := c.send(first).Record

			c.now = record.At + attendance.DayMillis - 1_000 // send proposes one second later
			next := command(attendance.CheckIn{
				UserID: row.user, Kind: max(row.kind, attendance.In), Recorded: row.queued,
				WallClock: true, ReceivedAt: record.At + attendance.Millis(row.at.Milliseconds()),
			})
			next.Key = row.key
			got := c.send(next)
			if got.Status != row.want || got.Reason != row.reason {
				t.Fatalf("%s %s, want %s %s", got.Status, got.Reason, row.want, row.reason)
			}
			if got.Status == attendance.DuplicateStatus && got.Record.ID != record.ID {
				t.Errorf("duplicate of record %d, want %d", got.Record.ID, record.ID)
			}
			if got.Replayed != (row.key == "first" && row.reason == attendance.NoReason) {
				t.Errorf("replayed: %t", got.Replayed)
			}
		})
	}
}

// The earliest of several check-ins tells when a person was there, although the first one in the
// log is the record.
func TestEarlierDuplicateLowersFirstSeen(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "ani@x", student, true))
	record := c.do(attendance.CheckIn{UserID: 1, Kind: attendance.In})[0].Record
	c.now += 60_000
	earlier := c.do(attendance.CheckIn{UserID: 1, Kind: attendance.In, Age: 120_000})[0]
	if earlier.Status != attendance.DuplicateStatus || earlier.Record.At != record.At || earlier.Record.FirstSeenAt != earlier.At || earlier.At >= record.At {
		t.Errorf("%+v, record %+v", earlier, earlier.Record)
	}
}

func TestKeyIsValidForEightDays(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "a@x", student, true))
	checkIn := command(attendance.CheckIn{UserID: 1, Kind: attendance.In})
	checkIn.Key = "k"
	first := c.send(checkIn)

	c.now += 8*attendance.DayMillis - 1_001 // the next entry is one second later
	if o := c.send(checkIn); !o.Replayed || o.Seq != first.Seq {
		t.Errorf("just before the end: %s", show(o))
	}
	if o := c.send(checkIn); o.Replayed {
		t.Errorf("a second later: %s", show(o))
	}
}

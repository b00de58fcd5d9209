package fsm

import (
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

const (
	minuteMillis attendance.Millis = 60_000
	hourMillis                     = 60 * minuteMillis
)

// atMidnight returns a client whose next entry is at the start of a local day, and that time.
func atMidnight(t *testing.T) (*client, attendance.Millis) {
	c, zone := newPupils(t, attendance.Level), attendance.DefaultParams().Zone
	day, _ := zone.Day(c.now)
	c.now = zone.Start(day+2) - 1_000
	return c, c.now + 1_000
}

func claimOf(kind attendance.Kind, at attendance.Millis) attendance.CheckIn {
	return attendance.CheckIn{UserID: 1, Kind: kind, Offline: true, ClientTime: at}
}

func TestClaimExpiresByTheTimeOfItsReceipt(t *testing.T) {
	const h = hourMillis
	for name, tc := range map[string]struct {
		claimed, received, sessionEnd, queued attendance.Millis // the first three from midnight
		want                                  attendance.Reason
	}{
		"12 hours old":                 {7 * h, 19 * h, 0, 0, attendance.OfflineClaim},
		"older":                        {7*h - 1, 19 * h, 0, 0, attendance.ClaimExpired},
		"years old":                    {-6 * year, 7 * h, 0, 0, attendance.ClaimExpired},
		"before midnight":              {20 * h, 24*h - 1, 0, 0, attendance.OfflineClaim},
		"at midnight":                  {20 * h, 24 * h, 0, 0, attendance.ClaimExpired},
		"briefly offline at midnight":  {24*h - minuteMillis, 24*h + minuteMillis, 0, 0, attendance.OfflineClaim},
		"within a night shift":         {22 * h, 30*h - 1, 30 * h, 0, attendance.OfflineClaim},
		"after a night shift":          {22 * h, 30 * h, 30 * h, 0, attendance.ClaimExpired},
		"two days without a quorum":    {7 * h, 8 * h, 0, 48 * h, attendance.OfflineClaim},
		"expired before it was queued": {-h, 8 * h, 0, h, attendance.ClaimExpired},
		"from the future":              {9 * h, 8 * h, 0, 0, attendance.OfflineClaim},
	} {
		t.Run(name, func(t *testing.T) {
			c, midnight := atMidnight(t)
			c.now += tc.received + tc.queued
			b := claimOf(attendance.In, midnight+tc.claimed)
			b.Age, b.Recorded = tc.queued, tc.queued > 0
			if tc.sessionEnd != 0 {
				b.Session = attendance.Span{From: b.ClientTime, Until: midnight + tc.sessionEnd}
			}
			got := c.do(b)[0]
			if got.Reason != tc.want || (got.Status == attendance.RejectedStatus) == (tc.want == attendance.OfflineClaim) {
				t.Errorf("%s %s, want %s", got.Status, got.Reason, tc.want)
			}
		})
	}
}

func TestClaimAfterAWrongClockOfItsNodeNeedsReview(t *testing.T) {
	c, midnight := atMidnight(t)
	b := claimOf(attendance.In, midnight)
	b.WallClock, b.ReceivedAt, b.Recorded = true, midnight-hourMillis, true
	if got := c.do(b)[0]; got.Status != attendance.ReviewStatus || got.Reason != attendance.ClockSuspect {
		t.Errorf("%s %s", got.Status, got.Reason)
	}
}

func TestSessionHasOneOpenClaimOfEachKind(t *testing.T) {
	// Times are minutes of the day. The sessions meet at noon, which is 720.
	type claim struct{ at, received attendance.Millis }
	const in, out = attendance.In, attendance.Out
	for name, tc := range map[string]struct {
		kind          attendance.Kind
		first, second claim
		status        attendance.Status // of the second
		open          string
	}{
		"later arrival":               {in, claim{415, 500}, claim{430, 501}, attendance.RejectedStatus, "first"},
		"earlier arrival":             {in, claim{415, 500}, claim{400, 501}, attendance.RejectedStatus, "first"},
		"earlier arrival, overtaken":  {in, claim{430, 500}, claim{415, 499}, attendance.ReviewStatus, "second"},
		"arrival of a moment ago":     {in, claim{415, 500}, claim{497, 501}, attendance.AcceptedStatus, "first"},
		"arrival from the future":     {in, claim{415, 500}, claim{600, 501}, attendance.AcceptedStatus, "first"},
		"next session":                {in, claim{415, 800}, claim{780, 801}, attendance.ReviewStatus, "first second"},
		"next session, within W":      {in, claim{718, 800}, claim{722, 801}, attendance.RejectedStatus, "first"},
		"later departure":             {out, claim{600, 700}, claim{605, 701}, attendance.ReviewStatus, "second"},
		"later departure, within W":   {out, claim{600, 700}, claim{604, 701}, attendance.RejectedStatus, "first"},
		"later departure, after noon": {out, claim{600, 700}, claim{650, 720}, attendance.RejectedStatus, "first"},
		"earlier departure":           {out, claim{600, 700}, claim{590, 701}, attendance.RejectedStatus, "first"},
	} {
		t.Run(name, func(t *testing.T) {
			c, midnight := atMidnight(t)
			send := func(kind attendance.Kind, x claim) attendance.Outcome {
				c.now = midnight + 900*minuteMillis - 1_000
				b := claimOf(kind, midnight+x.at*minuteMillis)
				b.Age = (900 - x.received) * minuteMillis
				b.Session.From = midnight + x.at/720*12*hourMillis
				b.Session.Until = b.Session.From + 12*hourMillis
				return c.do(b)[0]
			}
			other := send(in+out-tc.kind, tc.first)
			first, second := send(tc.kind, tc.first), send(tc.kind, tc.second)
			if second.Status != tc.status || second.Record != nil && second.Record.At != midnight+tc.second.received*minuteMillis {
				t.Errorf("second claim: %+v, want %s", second, tc.status)
			}
			want := []uint64{other.Seq}
			for name := range strings.FieldsSeq(tc.open) {
				want = append(want, map[string]uint64{"first": first.Seq, "second": second.Seq}[name])
			}
			view(t, c.Machine, func(tx *store.ReadTx) {
				if got := tx.Open(0, store.MaxPage); !slices.Equal(got, want) {
					t.Errorf("open reviews: %v, want %v", got, want)
				}
			})
		})
	}
}

func TestSessionFromAWrongClockReplacesNoClaim(t *testing.T) {
	c, midnight := atMidnight(t)
	for range 2 {
		b := claimOf(attendance.Out, c.now)
		b.Session = attendance.Span{From: midnight - hourMillis, Until: midnight + hourMillis}
		if got := c.do(b)[0]; got.Reason != attendance.OfflineClaim || got.Seq != c.meta().Seq {
			t.Errorf("%+v, and the last event is %d", got, c.meta().Seq)
		}
		c.now += attendance.DayMillis
	}
}

// replacesClaim reports whether an event closes a claim that another one has replaced.
func replacesClaim(r *store.ReadTx, seq uint64) bool {
	e, err := r.Event(seq)
	tap, _ := e.Detail.(attendance.Tap)
	return err == nil && e.Type == attendance.ReviewRejected && e.Key == "" && tap.Note == replacedNote
}

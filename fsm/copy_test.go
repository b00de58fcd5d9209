package fsm

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// morning is a day with school from 07:00, on which pupil 2 checks in.
type morning struct {
	*client
	day attendance.Day
}

// newMorning returns a morning whose clock shows 07:30.
func newMorning(t *testing.T) morning {
	c, today := newClass(t)
	m := morning{c, today + 1}
	m.setTime("07:30:00")
	return m
}

// at returns the instant of a time of day.
func (m morning) at(clock string) attendance.Millis {
	var hour, minute, second attendance.Millis
	if _, err := fmt.Sscanf(clock, "%d:%d:%d", &hour, &minute, &second); err != nil {
		m.t.Fatal(err)
	}
	return attendance.DefaultParams().Zone.Start(m.day) + hour*anHour + minute*aMinute + second*1_000
}

// setTime sets the time of the next entry.
func (m morning) setTime(clock string) { m.now = m.at(clock) - 1_000 }

// arrival is the request of pupil 2's phone, which was pressed at 07:08:50.
func (m morning) arrival() attendance.CheckIn {
	return attendance.CheckIn{UserID: 2, Kind: attendance.In, ClientTime: m.at("07:08:50")}
}

// propose applies a check-in from its user's phone, as a node has received it.
func (c *client) propose(node, key string, b attendance.CheckIn, received attendance.Millis) attendance.Outcome {
	c.t.Helper()
	if b.WallClock {
		b.ReceivedAt = received
	} else {
		b.Age = c.now + 1_000 - received
	}
	b.Recorded = b.WallClock || b.Age > 0
	sender := attendance.Principal{Kind: attendance.UserPrincipal, ID: b.UserID}
	return c.send(attendance.Command{Principal: sender, Key: key, Node: node, Body: b})
}

// eventsAfter returns the types of the events after seq.
func (c *client) eventsAfter(seq uint64) string {
	var types []string
	for seq++; seq <= c.meta().Seq; seq++ {
		types = append(types, c.event(seq).Type.String())
	}
	return strings.Join(types, " ")
}

func (c *client) wantEventsAfter(seq uint64, want string) {
	c.t.Helper()
	if got := c.eventsAfter(seq); got != want {
		c.t.Errorf("the events are %q, want %q", got, want)
	}
}

func (c *client) openReviews() []uint64 {
	return query(c, func(r *store.ReadTx) ([]uint64, error) { return r.Open(0, store.MaxPage), nil })
}

// onlyReview fails unless exactly one review is open, and returns it.
func (c *client) onlyReview() uint64 {
	c.t.Helper()
	open := c.openReviews()
	if len(open) != 1 {
		c.t.Fatalf("the reviews %v are open, want one", open)
	}
	return open[0]
}

// wantAnswer fails unless a retry of the arrival with the key "k" is accepted with the given time, and stores nothing.
func (m morning) wantAnswer(at attendance.Millis) {
	m.t.Helper()
	seq := m.meta().Seq
	out := m.propose("n3", "k", m.arrival(), m.now+1_000)
	if out.Status != attendance.AcceptedStatus || !out.Replayed || out.At != at || out.Record.FirstSeenAt != at {
		m.t.Fatalf("a retry gets %s, want it accepted at %d", show(out), at)
	}
	if record := query(m.client, func(r *store.ReadTx) (attendance.Record, error) {
		return r.Record(out.Record.ID)
	}); record != *out.Record {
		m.t.Errorf("a retry gets %+v, but the record is %+v", *out.Record, record)
	}
	m.wantEventsAfter(seq, "")
}

// wantRecords fails unless pupil 2 was first seen at the given times on this day.
func (m morning) wantRecords(at ...attendance.Millis) {
	m.t.Helper()
	got := slices.DeleteFunc(m.arrivals(2), func(t attendance.Millis) bool { return t < m.at("00:00:00") })
	if !slices.Equal(got, at) {
		m.t.Errorf("the records are at %v, want %v", got, at)
	}
	if err := m.State().Check(); err != nil {
		m.t.Error(err)
	}
}

func TestEarlierCopyMovesTheCheckIn(t *testing.T) {
	const lowered, replaced = "attendance.duplicate", "attendance.withdrawn attendance.accepted"
	for name, tc := range map[string]struct {
		decided, copied, proposed string
		isRebooted                bool
		events                    string // without any, the decision stays
		code                      attendance.Code
	}{
		"later":                  {"07:12:00", "07:13:00", "07:30:00", false, "", attendance.Late},
		"a second earlier":       {"07:12:01", "07:12:00", "07:30:00", false, "", attendance.Late},
		"in the minute before":   {"07:11:00", "07:10:59", "07:30:00", false, lowered, attendance.Present},
		"two seconds earlier":    {"07:12:02", "07:12:00", "07:30:00", false, lowered, attendance.Late},
		"within the window":      {"07:13:59", "07:09:00", "07:30:00", false, lowered, attendance.Present},
		"a window earlier":       {"07:14:00", "07:09:00", "07:30:00", false, replaced, attendance.Present},
		"hours later":            {"09:00:00", "07:09:00", "23:00:00", false, replaced, attendance.Present},
		"decided on another day": {"31:00:00", "07:09:00", "32:00:00", false, replaced, attendance.Present},
		"after a reboot":         {"07:20:00", "07:09:00", "07:30:00", true, replaced, attendance.Present},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMorning(t)
			m.setTime(tc.decided)
			first := m.propose("n2", "k", m.arrival(), m.at(tc.decided))

			m.setTime(tc.proposed)
			body := m.arrival()
			body.WallClock = tc.isRebooted
			m.propose("n1", "k", body, m.at(tc.copied))
			m.propose("n1", "k", body, m.at(tc.copied)) // n1 has crashed before it stored the decision.
			m.wantEventsAfter(first.Seq, tc.events)

			want := m.at(tc.copied)
			if tc.events == "" {
				want = first.At
			}
			m.wantRecords(want)
			m.wantAnswer(want)
			if got := m.marks(m.day)[0]; got.Code != tc.code || got.ArrivedAt != want {
				t.Errorf("the mark is %+v, want %s from %d", got, tc.code, want)
			}
		})
	}
}

func TestEarlierCopyOfADuplicateBecomesARecord(t *testing.T) {
	m := newMorning(t)
	other := m.propose("n2", "other", m.arrival(), m.at("07:29:00"))
	if out := m.propose("n2", "k", m.arrival(), m.at("07:30:00")); out.Status != attendance.DuplicateStatus {
		t.Fatal(show(out))
	}
	m.propose("n1", "k", m.arrival(), m.at("07:09:00"))
	m.wantRecords(m.at("07:09:00"), other.At)
	m.wantAnswer(m.at("07:09:00"))
}

// The check-in "k" reaches n1 at 07:09, and n3 at 07:26. At 07:26, it is a duplicate of the record from 07:29.
func TestReplacedDuplicateLeavesNoTimeOnItsRecord(t *testing.T) {
	for _, order := range [][]string{{"07:26:00", "07:09:00"}, {"07:09:00", "07:26:00"}} {
		m := newMorning(t)
		m.propose("n2", "other", m.arrival(), m.at("07:29:00"))
		m.propose("n2", "other again", m.arrival(), m.at("07:28:00"))
		for i, received := range order {
			m.propose(fmt.Sprint("n", i), "k", m.arrival(), m.at(received))
		}
		m.wantRecords(m.at("07:09:00"), m.at("07:28:00"))
		m.wantAnswer(m.at("07:09:00"))
	}
}

// The pupil pressed twice at n1, and her phone resent both check-ins to n2.
func TestTwoPressesKeepOneRecord(t *testing.T) {
	for _, order := range [][]string{{"k", "again"}, {"again", "k"}} {
		m := newMorning(t)
		received := map[string]attendance.Millis{"k": m.at("07:09:00"), "again": m.at("07:10:00")}
		m.propose("n2", "k", m.arrival(), m.at("07:30:00"))
		m.propose("n2", "again", m.arrival(), m.at("07:30:01"))
		for _, key := range order {
			m.propose("n1", key, m.arrival(), received[key])
		}
		m.wantRecords(received["k"])
	}
}

// n1 has queued the check-in, but its response was lost. The phone has then marked the check-in as offline.
func TestEarlierCopyReplacesAClaim(t *testing.T) {
	for name, tc := range map[string]struct {
		delivered  string
		isRejected bool // by a reviewer
		events     string
	}{
		"open":     {"07:30:00", false, "review.rejected attendance.accepted"},
		"rejected": {"07:30:00", true, "attendance.accepted"},
		"expired":  {"23:00:00", false, "attendance.accepted"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMorning(t)
			claim := m.arrival()
			claim.Offline = true
			m.setTime(tc.delivered)
			first := m.propose("n2", "k", claim, m.at(tc.delivered))
			if tc.isRejected {
				m.done(attendance.Resolve{Seq: first.Seq})
			}

			seq := m.meta().Seq
			m.propose("n1", "k", m.arrival(), m.at("07:09:00"))
			m.wantEventsAfter(seq, tc.events)
			m.wantRecords(m.at("07:09:00"))
			m.wantAnswer(m.at("07:09:00"))
			if open := m.openReviews(); len(open) > 0 {
				t.Errorf("the reviews %v are open", open)
			}
		})
	}
}

func TestClaimThatWasQueuedInTimeDoesNotExpire(t *testing.T) {
	m := newMorning(t)
	claim := m.arrival()
	claim.Offline = true
	m.setTime("23:00:00")
	if out := m.propose("n2", "k", claim, m.at("23:00:00")); out.Reason != attendance.ClaimExpired {
		t.Fatal(show(out))
	}
	if out := m.propose("n1", "k", claim, m.at("07:20:00")); out.Reason != attendance.OfflineClaim {
		t.Errorf("the earlier copy: %s", show(out))
	}
	m.wantRecords()
}

func TestClientCannotInventAnEarlierTime(t *testing.T) {
	m := newMorning(t)
	first := m.propose("n2", "k", m.arrival(), m.at("07:30:00"))

	marked := m.arrival()
	marked.Offline = true
	m.propose("n3", "k", marked, m.now)
	m.wantEventsAfter(first.Seq, "")

	m.propose("n1", "k", marked, m.at("07:29:00"))
	m.wantRecords(m.at("07:29:00"))

	marked.ClientTime -= anHour
	if out := m.propose("n3", "k", marked, m.at("07:00:00")); out.Reason != attendance.KeyReused {
		t.Errorf("another client time: %s", show(out))
	}

	m.now -= anHour
	m.done(attendance.SetClock{Clock: m.now})
	m.wantAnswer(m.at("07:29:00"))
}

func TestCopyInDoubtWaitsForAReviewer(t *testing.T) {
	for _, accept := range []bool{false, true} {
		m := newMorning(t)
		first := m.propose("n2", "k", m.arrival(), m.at("07:30:00"))
		doubted := m.arrival()
		doubted.WallClock, doubted.InDoubt = true, true
		m.propose("n1", "k", doubted, m.at("06:00:00"))
		m.propose("n1", "k", doubted, m.at("06:00:00"))
		m.wantEventsAfter(first.Seq, "attendance.review")
		m.wantRecords(first.At)
		m.wantAnswer(first.At)

		decision, want := attendance.Resolve{Seq: m.openReviews()[0]}, first.At
		if accept {
			want = m.at("07:05:00")
			decision.Accept, decision.At = true, want
		}
		m.do(decision)
		m.wantRecords(want)
		m.wantAnswer(want)
	}
}

// n1's clock is slow. n2 has queued the same check-in at 07:05.
func TestReliableCopyCountsAfterACopyInDoubt(t *testing.T) {
	for _, verdict := range []string{"rejected before", "rejected", "accepted"} {
		t.Run(verdict, func(t *testing.T) {
			m := newMorning(t)
			doubted := m.arrival()
			doubted.WallClock, doubted.InDoubt = true, true
			first := m.propose("n1", "k", doubted, m.at("06:00:00"))
			if verdict == "rejected before" {
				m.done(attendance.Resolve{Seq: first.Seq})
			}
			m.propose("n3", "k", m.arrival(), m.now+1_000) // An ordinary retry proves nothing.
			m.wantRecords()

			want := m.at("07:05:00")
			m.propose("n2", "k", m.arrival(), want)
			m.wantRecords(want)
			switch verdict {
			case "rejected":
				m.done(attendance.Resolve{Seq: m.onlyReview()})
			case "accepted":
				want = m.at("06:55:00")
				m.do(attendance.Resolve{Seq: m.onlyReview(), Accept: true, At: want})
			}
			m.wantRecords(want)
			m.wantAnswer(want)
			if open := m.openReviews(); len(open) > 0 {
				t.Errorf("the reviews %v are open", open)
			}
		})
	}
}

// n1 returns at 15:00, and has lost the time of its copy. At that time, a check-in by the schedule is a departure.
func TestAcceptedCopyNeverMovesACheckInLater(t *testing.T) {
	for _, isDuplicate := range []bool{false, true} {
		m := newMorning(t)
		m.done(attendance.PutToken{Name: "gate", Hash: make([]byte, 32)})
		m.done(identify(2, attendance.Card, aCard))
		badge := attendance.Identifier{Kind: attendance.Card, Value: aCard}
		scan := attendance.CheckIn{Badge: badge, Kind: attendance.In, BySchedule: true}
		m.setTime("07:42:00")
		if isDuplicate {
			m.fromDevice(1, "other", scan)
		}
		m.fromDevice(1, "k", scan)

		m.setTime("15:00:00")
		scan.WallClock, scan.InDoubt = true, true
		scan.Recorded, scan.ReceivedAt = true, m.at("15:00:00")
		m.fromDevice(1, "k", scan)
		review := m.onlyReview()
		m.done(attendance.Resolve{Seq: review, Accept: true})
		m.wantEventsAfter(review, "review.rejected")
		m.wantRecords(m.at("07:42:00"))
	}
}

func TestCopyLeavesAPersonsDecision(t *testing.T) {
	for name, decide := range map[string]func(morning){
		"erased": func(m morning) {
			m.propose("n2", "k", m.arrival(), m.at("07:30:00"))
			m.erase(2)
		},
		"discarded": func(m morning) {
			first := m.propose("n2", "k", m.arrival(), m.at("07:30:00"))
			m.done(attendance.PutFact{Content: attendance.Correction{
				UserID: 2, Day: m.day, Session: 1, Reason: "a friend", After: first.Seq,
				Discards: []attendance.Discard{{Kind: attendance.In, At: first.At}},
			}})
		},
		"rejected as inactive": func(m morning) {
			m.done(attendance.DeactivateUser{UserID: 2})
			m.done(attendance.Resolve{Seq: m.propose("n2", "k", m.arrival(), m.at("07:29:00")).Seq})
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMorning(t)
			decide(m)
			seq := m.meta().Seq
			m.propose("n1", "k", m.arrival(), m.at("07:09:00"))
			m.wantEventsAfter(seq, "")
		})
	}
}

// The pupil was told "received" by n1, and so would never learn of the rejection.
func TestEarlierCopyOfARejectedCheckInOpensAReview(t *testing.T) {
	m := newMorning(t)
	m.done(attendance.DeactivateUser{UserID: 2})
	if out := m.propose("n2", "k", m.arrival(), m.now+1_000); out.Status != attendance.RejectedStatus {
		t.Fatal(show(out))
	}
	review := m.propose("n1", "k", m.arrival(), m.at("07:09:00"))
	if review.Status != attendance.ReviewStatus || review.Reason != attendance.InactiveUser {
		t.Fatal(show(review))
	}
	m.do(attendance.Resolve{Seq: review.Seq, Accept: true})
	m.wantRecords(m.at("07:09:00"))
}

// The clock is three minutes slow when n2 accepts the check-in. n1 proposes its copy after the clock was set.
func TestTimeCorrectionKeepsOneRecordOfACheckIn(t *testing.T) {
	m := newMorning(t)
	m.setTime("06:15:00")
	wrong := m.setClockWrong(-3 * aMinute)
	m.propose("n2", "k", m.arrival(), m.at("07:12:00"))
	wrong.correct()
	m.propose("n1", "k", m.arrival(), m.at("07:09:00"))
	wrong.carryOut()
	m.wantRecords(m.at("07:09:00"))
	m.wantAnswer(m.at("07:09:00"))
}

// n1 has received the check-in by the same wrong clock as n2. It reboots, and proposes it after the time correction.
func TestWallClockCopyOfACorrectedCheckInNeedsAReview(t *testing.T) {
	for _, ahead := range []attendance.Millis{-anHour, anHour} {
		m := newMorning(t)
		m.setTime("06:12:00")
		wrong := m.setClockWrong(ahead)
		m.propose("n2", "k", m.arrival(), m.at("07:12:00")+ahead)
		wrong.correct()
		wrong.carryOut()

		m.setTime("09:00:00")
		seq, rebooted := m.meta().Seq, m.arrival()
		rebooted.WallClock = true
		m.propose("n1", "k", rebooted, m.at("07:09:00")+ahead)
		m.wantEventsAfter(seq, "attendance.review")
		m.wantRecords(m.at("07:12:00"))

		m.do(attendance.Resolve{Seq: m.onlyReview(), Accept: true, At: m.at("07:09:00")})
		m.wantAnswer(m.at("07:09:00"))
	}
}

// The clock is three minutes fast when n2 accepts the check-in at 07:12. n1's copy from 07:14 only seems earlier.
func TestTimeCorrectionKeepsTheEarliestReceipt(t *testing.T) {
	m := newMorning(t)
	m.setTime("06:12:00")
	wrong := m.setClockWrong(3 * aMinute)
	m.propose("n2", "k", m.arrival(), m.at("07:15:00"))
	wrong.correct()

	m.setTime("07:20:00")
	rebooted := m.arrival()
	rebooted.WallClock = true
	m.propose("n1", "k", rebooted, m.at("07:14:00"))
	wrong.carryOut()
	m.wantRecords(m.at("07:12:00"))
	m.wantAnswer(m.at("07:12:00"))
}

// Up to four check-ins have up to three copies each, which are proposed in any order.
func TestCheckInCountsAtItsEarliestReceipt(t *testing.T) {
	property(t, func(rt *rapid.T) {
		m := newMorning(t)
		defer m.discard()
		m.setTime("08:00:00")
		type receipt struct {
			key string
			at  attendance.Millis
		}
		var copies []receipt
		earliest := map[string]attendance.Millis{}
		for _, key := range []string{"a", "b", "c", "d"}[:rapid.IntRange(1, 4).Draw(rt, "keys")] {
			for _, step := range rapid.SliceOfN(rapid.IntRange(0, 60), 1, 3).Draw(rt, key) {
				at := m.at("07:00:00") + attendance.Millis(step)*20_000
				copies = append(copies, receipt{key, at})
				if earliest[key] == 0 || at < earliest[key] {
					earliest[key] = at
				}
			}
		}
		for i, c := range rapid.Permutation(copies).Draw(rt, "order") {
			m.propose(fmt.Sprint("n", i), c.key, m.arrival(), c.at)
		}

		first := attendance.MaxMillis
		var records []attendance.Millis
		for key, want := range earliest {
			first = min(first, want)
			known := query(m.client, func(r *store.ReadTx) (store.Copies, error) {
				row, _, err := r.Key(attendance.Principal{Kind: attendance.UserPrincipal, ID: 2}, key)
				if err != nil {
					return store.Copies{}, err
				}
				return r.Copies(row.Seq)
			})
			if got := m.tap(known.Earliest.Seq).At; !known.Counts() || got != want {
				rt.Fatalf("%s is %s at %d, want %d", key, known.Standing.Type, got, want)
			}
			if record, ok := known.Standing.Record(); ok {
				records = append(records, record.At)
			}
		}
		slices.Sort(records)
		for i := 1; i < len(records); i++ {
			if records[i]-records[i-1] < attendance.DefaultWindow {
				rt.Fatalf("counted twice: %v", records)
			}
		}
		seen := m.arrivals(2)[1:] // The first is from the day before.
		if len(seen) != len(records) {
			rt.Fatalf("the records are at %v, but the keys have %v", seen, records)
		}
		for _, at := range seen {
			if !slices.Contains(slices.Collect(maps.Values(earliest)), at) {
				rt.Fatalf("a record was first seen at %d, which is none of the earliest receipts %v", at, earliest)
			}
		}
		if got := m.marks(m.day)[0].ArrivedAt; got != first {
			rt.Fatalf("she arrived at %d, want %d", got, first)
		}
	})
}

// A wrong clock dates a record and its duplicate. A copy of the duplicate then has the record decided again.
func TestTimeCorrectionFollowsARecordThatACopyHasDecidedAgain(t *testing.T) {
	m := newMorning(t)
	m.setTime("06:50:00")
	wrong := m.setClockWrong(-20 * aMinute)
	m.propose("n2", "k", m.arrival(), m.at("07:29:00"))
	m.propose("n2", "other", m.arrival(), m.at("07:26:00"))
	wrong.correct()

	m.propose("n1", "other", m.arrival(), m.at("06:20:00"))
	m.wantRecords(m.at("06:20:00"), m.at("07:29:00"))
	wrong.carryOut()
	m.wantRecords(m.at("06:20:00"), m.at("07:49:00"))
	m.wantAnswer(m.at("07:49:00"))
}

func TestRetryGetsTheDecisionThatAnotherCheckInsCopyHasCaused(t *testing.T) {
	for name, keys := range map[string][2]string{"record": {"k", "other"}, "duplicate": {"other", "k"}} {
		t.Run(name, func(t *testing.T) {
			m := newMorning(t)
			received := map[string]attendance.Millis{"k": m.at("07:29:00"), "other": m.at("07:26:00")}
			for _, key := range keys {
				m.propose("n2", key, m.arrival(), received[key])
			}
			m.propose("n1", "other", m.arrival(), m.at("07:09:00"))
			m.wantRecords(m.at("07:09:00"), m.at("07:29:00"))
			m.wantAnswer(m.at("07:29:00"))
		})
	}
}

package fsm

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

var atHome = attendance.Location{Known: true, LatE7: -62_009_123, LonE7: 1_068_451_456, AccuracyCM: 900}

const year = 366 * attendance.DayMillis

// newPupils returns a client with the pupils 1 and 2, who have checked in at a level: events 3 and 4.
func newPupils(t *testing.T, level uint32) *client {
	t.Helper()
	c := newClient(t)
	c.level = level
	c.done(attendance.SetLevel{Level: max(level, attendance.RetentionLevel)}) // nothing is held
	for _, name := range []string{"zulaikha", "bambang"} {
		c.done(attendance.PutUser{Name: name, Email: name + "@x.id", Role: attendance.Student, Active: new(true), PasswordHash: name})
	}
	c.do(arrivalOf(1), arrivalOf(2))
	c.level = attendance.Level
	c.done(attendance.SetLevel{Level: c.level})
	return c
}

func arrivalOf(user uint64) attendance.CheckIn {
	return attendance.CheckIn{UserID: user, Kind: attendance.In, Location: atHome}
}

func (c *client) erase(user uint64) {
	c.t.Helper()
	c.done(attendance.DeactivateUser{UserID: user})
	c.done(attendance.EraseUser{UserID: user})
}

// keepYears chooses how many finished school years are kept, and leaves the other parameters as they are.
func (c *client) keepYears(years uint32) {
	c.t.Helper()
	var p attendance.Params
	view(c.t, c.Machine, func(r *store.ReadTx) { p = r.Params() })
	p.KeepYears = years
	c.done(attendance.SetParams{Params: p})
}

// pruneAfter lets time pass and proposes Prune like a leader. It returns the number of steps.
func (c *client) pruneAfter(d attendance.Millis) int {
	c.t.Helper()
	c.now += d
	for steps := range 100 {
		due := false
		if err := c.State().View(func(r *store.ReadTx) (err error) {
			due, err = r.PruneDue(r.DayAt(c.now))
			return err
		}); err != nil {
			c.t.Fatal(err)
		}
		if !due {
			return steps
		}
		c.done(attendance.Prune{})
	}
	c.t.Fatal("Prune is due for ever")
	return 0
}

// fillHistory adds at least n events.
func (c *client) fillHistory(n int) {
	for ; n > 0; n -= attendance.MaxCommands {
		c.do(slices.Repeat([]attendance.Body{attendance.Audit{Action: "test"}}, attendance.MaxCommands)...)
	}
}

func (c *client) tap(seq uint64) attendance.Tap { return c.event(seq).Detail.(attendance.Tap) }

func TestErasureRemovesPersonalDataAndKeepsRecords(t *testing.T) {
	for _, level := range []uint32{1, attendance.Level} {
		c := newPupils(t, level)
		c.done(attendance.ListSignIn{UserID: 1, ID: 1, Expires: c.now + year})
		c.refused(attendance.EraseUser{UserID: 1}, attendance.ActiveUser)
		c.refused(attendance.EraseUser{UserID: 9}, attendance.UnknownUser)
		c.erase(1)
		for _, when := range []string{"at once", "after Prune"} {
			if eventsContain(c, "zulaikha") || strings.Contains(c.rows(), "zulaikha") || c.tap(3).Location.Known {
				t.Errorf("level %d, %s: personal data is left", level, when)
			}
			if !eventsContain(c, "bambang") || c.tap(4).Location != atHome {
				t.Errorf("level %d, %s: another user has lost data", level, when)
			}
			view(t, c.Machine, func(r *store.ReadTx) {
				records, _, errRecords := r.Attendances(store.Query{UserID: 1, To: attendance.Forever, Limit: 9})
				signIns, errSignIns := r.SignIns(1)
				if err := errors.Join(errRecords, errSignIns); err != nil || len(records) != 1 || len(signIns) != 0 {
					t.Errorf("level %d, %s: records %v, sessions %v, %v", level, when, records, signIns, err)
				}
			})
			c.wantValidBackup()
			c.pruneAfter(0)
		}
		for _, b := range []attendance.Body{
			attendance.PutUser{UserID: 1, Active: new(true)}, attendance.SetPassword{UserID: 1, PasswordHash: "x"},
			attendance.EraseUser{UserID: 1},
		} {
			c.refused(b, attendance.ErasedUser)
		}
		c.done(person(0, "zulaikha@x.id", attendance.Student, true))
	}
}

// wantValidBackup fails unless a copy of the state passes the checks of a start, such as that of the chain hash.
func (c *client) wantValidBackup() {
	c.t.Helper()
	snapshot, err := c.State().Snapshot()
	if err != nil {
		c.t.Fatal(err)
	}
	defer snapshot.Release()
	var backup bytes.Buffer
	if err = snapshot.Write(c.t.Context(), &backup); err == nil {
		_, _, err = store.Receive(c.t.Context(), &backup, c.t.TempDir(), c.State().Options())
	}
	if err != nil {
		c.t.Error(err)
	}
}

func TestErasureDuringAnotherOneCoversAllEvents(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.fillHistory(erasePerStep)
	c.erase(1)
	c.done(attendance.Prune{})
	c.erase(2)
	if steps := c.pruneAfter(0); steps != 2 || eventsContain(c, "@x.id") {
		t.Errorf("after %d steps an event has an address: %v", steps, eventsContain(c, "@x.id"))
	}
}

func TestLateCheckInsOfAnErasedUserHaveNoPersonalData(t *testing.T) {
	c := newPupils(t, attendance.Level)
	retried := command(arrivalOf(1))
	retried.Key = "k"
	first := c.send(retried)
	c.erase(1)
	c.pruneAfter(0)
	if again := c.send(retried); !again.Replayed || again.Seq != first.Seq || again.Record.Location.Known {
		t.Errorf("the retry gets %+v, the first request got %+v", again, first)
	}
	queued := arrivalOf(1)
	queued.Recorded = true
	review := c.do(queued)[0].Seq
	c.done(attendance.Resolve{Seq: review, Note: "zulaikha has left"})
	if c.tap(review).Location.Known || eventsContain(c, "zulaikha") {
		t.Errorf("new events: %+v, %+v", c.tap(review), c.last())
	}
}

func TestOldSchoolYearsAreDeletedAWeekAfterTheNotice(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.keepYears(3)
	c.fillHistory(2 * dropPerStep)
	c.pruneAfter(keptTime) // erases the coordinates
	c.pruneAfter(keptTime) // passes the event about that
	if steps := c.pruneAfter(2 * year); steps != 0 {
		t.Errorf("%d steps before anything is due", steps)
	}
	kept := c.do(attendance.CheckIn{UserID: 1, Kind: attendance.In})[0].Seq
	for _, step := range []struct {
		after  attendance.Millis
		first  uint64
		action string
	}{
		{2 * year, 1, "retention.announced"},
		{6 * attendance.DayMillis, 1, "retention.announced"},
		{attendance.DayMillis, kept, "retention.started"},
	} {
		c.pruneAfter(step.after)
		if note, _ := c.last().Detail.(attendance.AuditNote); c.meta().FirstSeq != step.first || note.Action != step.action {
			t.Fatalf("%+v: first event %d, last %+v", step, c.meta().FirstSeq, c.last())
		}
	}
	if steps := c.pruneAfter(attendance.DayMillis); steps != 0 || c.meta().Seq != kept+2 {
		t.Errorf("afterwards: %d steps, %d new events", steps, c.meta().Seq-kept)
	}
}

// corrections make the events of ten years ago recent enough again.
var corrections = map[string]func(*client){
	"clock": func(c *client) {
		c.now -= 10 * year
		c.done(attendance.SetClock{Clock: c.now})
	},
	"years": func(c *client) { c.keepYears(20) },
}

func TestCorrectionWithinTheNoticeDeletesNothing(t *testing.T) {
	for name, correct := range corrections {
		c := newPupils(t, attendance.Level)
		c.keepYears(3)
		c.pruneAfter(10 * year)
		due := c.now + noticeDays*attendance.DayMillis
		correct(c)
		c.pruneAfter(0)
		c.pruneAfter(due - c.now)
		if m := c.meta(); m.FirstSeq != 1 || m.Floor != 0 {
			t.Errorf("%s: first event %d, floor %d", name, m.FirstSeq, m.Floor)
		}
	}
}

func TestOldReviewsAreRejectedBeforeTheirDeletion(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.keepYears(3)
	late, claim := arrivalOf(1), arrivalOf(2)
	late.Age = 9 * attendance.DayMillis
	claim.Offline, claim.ClientTime = true, c.now-60_000
	c.level = attendance.RetentionLevel
	old := c.do(late, claim)
	c.level = attendance.Level
	c.do(claim) // deleted without an event
	c.now += 4 * year
	recent := c.do(late)[0].Seq
	c.pruneAfter(0)
	c.pruneAfter(noticeDays * attendance.DayMillis)
	for i, typ := range []attendance.EventType{attendance.ReviewRejected, attendance.ClaimRejected} {
		seq := c.meta().Seq - 1 + uint64(i)
		if tap := c.tap(seq); c.event(seq).Type != typ || tap.ReviewOf != old[i].Seq || tap.Location.Known {
			t.Errorf("want %s of event %d without coordinates: %+v", typ, old[i].Seq, c.event(seq))
		}
	}
	c.pruneAfter(attendance.DefaultParams().KeyRetention)
	view(t, c.Machine, func(r *store.ReadTx) {
		if open := r.Open(0, 9); !slices.Equal(open, []uint64{recent}) || r.Retention().Dropped != recent-1 {
			t.Errorf("open reviews %v, %+v", open, r.Retention())
		}
	})
}

func TestRetentionKeepsTheMarginBehindAnExport(t *testing.T) {
	c := newPupils(t, attendance.Level)
	p := attendance.DefaultParams()
	p.KeepYears, p.ExportMargin = 3, 2
	c.done(attendance.SetParams{Params: p})
	c.pruneAfter(4 * year)
	for mark := uint64(3); mark <= 5; mark++ {
		c.done(attendance.PutWatermark{Target: "sql", Seq: mark})
		c.pruneAfter(noticeDays * attendance.DayMillis)
		if first := c.meta().FirstSeq; first != mark-1 {
			t.Errorf("mark %d: first event %d", mark, first)
		}
	}
}

func TestCorrectionStopsADeletionThatHasStarted(t *testing.T) {
	for name, correct := range corrections {
		c, day := newClass(t)
		c.keepYears(3)
		c.done(attendance.PutWatermark{Target: "sql"}) // delays the deletion
		c.pruneAfter(10 * year)
		c.pruneAfter(noticeDays * attendance.DayMillis)
		correct(c)
		c.done(attendance.PutWatermark{Target: "sql", Retired: true})
		c.pruneAfter(attendance.DayMillis)
		if next := c.do(arrivalOf(1))[0]; c.meta().FirstSeq != 1 || next.Status != attendance.AcceptedStatus {
			t.Errorf("%s: first event %d, next check-in %+v", name, c.meta().FirstSeq, next)
		}
		if len(c.marks(day)) != 1 {
			t.Errorf("%s: the first day has lost its letter", name)
		}
	}
}

func TestEventOfAWrongClockIsDeletedWithItsSchoolYear(t *testing.T) {
	c := newClient(t)
	c.now += 10 * year
	c.do(attendance.SetLevel{Level: c.level}, attendance.Audit{Action: "test"})
	c.keepYears(3)
	corrections["clock"](c)
	last := c.meta().Seq
	c.pruneAfter(4 * year)
	c.pruneAfter(noticeDays * attendance.DayMillis)
	if first := c.meta().FirstSeq; first != last+1 {
		t.Errorf("first event %d, want %d", first, last+1)
	}
}

func TestDeletionStopsAtARecordThatTheRuleNeeds(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "a@x", student, true))
	record := c.do(arrivalOf(1))[0]
	c.now += year

	c.done(attendance.Prune{Floor: record.At, ThroughSeq: record.Seq})
	if first := c.meta().FirstSeq; first != record.Seq {
		t.Fatalf("first event %d, want the record at the floor, %d", first, record.Seq)
	}
	c.done(attendance.Prune{Floor: record.At + 1, ThroughSeq: record.Seq})
	if first := c.meta().FirstSeq; first != record.Seq+1 {
		t.Fatalf("first event %d, want the one after the record below the floor, %d", first, record.Seq+1)
	}
}

func TestDeletionStopsAtAnOpenReview(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "a@x", student, true))
	tooOld := arrivalOf(1)
	tooOld.Age = attendance.DefaultParams().Deferral + 1
	c.now += tooOld.Age
	review := c.do(tooOld)[0]
	floor := c.now
	c.now += year

	c.done(attendance.Prune{Floor: floor, ThroughSeq: review.Seq})
	if first := c.meta().FirstSeq; first != review.Seq {
		t.Fatalf("first event %d, want the open review, %d", first, review.Seq)
	}
}

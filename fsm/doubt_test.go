package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// inDoubt returns an arrival of user 2 that waited under a doubtful clock while its machine restarted.
func inDoubt(machine attendance.Millis) attendance.CheckIn {
	return attendance.CheckIn{
		UserID: 2, Kind: attendance.In, Recorded: true, WallClock: true, ReceivedAt: machine, InDoubt: true,
	}
}

func TestCheckInInDoubtWaitsWithTheTimeOfItsMachine(t *testing.T) {
	for name, tc := range map[string]struct {
		ago       attendance.Millis
		lacksTime bool
	}{
		"a minute ago": {ago: aMinute}, "yesterday": {ago: aDay}, "too old": {ago: 30 * aDay}, "ahead": {-aDay, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newGate(t)
			body := inDoubt(c.now - tc.ago)
			body.ClientTime = c.now - anHour
			review := c.do(body)[0]
			if review.Status != attendance.ReviewStatus || review.Reason != attendance.ClockSuspect {
				t.Fatal(show(review))
			}
			tap := c.tap(review.Seq)
			if tap.Claim != body.ReceivedAt || tap.ClientTime != body.ClientTime || tap.LacksTime() != tc.lacksTime {
				t.Fatalf("the review has %+v", tap)
			}

			want := min(body.ReceivedAt, c.meta().Clock)
			c.now += anHour
			c.do(attendance.Resolve{Seq: review.Seq, Accept: true})
			c.wantArrivals(2, want)
		})
	}
}

func TestCardInDoubtCountsAtTheTimeOfItsKiosk(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	card := inDoubt(c.now - aDay)
	card.UserID, card.Badge = 0, attendance.Identifier{Kind: attendance.Card, Value: aCard}
	card.ClientTime, card.ClaimTrusted = c.now-anHour, true
	out := c.fromDevice(1, "right", card)
	c.wantArrivals(2, card.ClientTime)
	if got := c.tap(out.Seq).Claim; got != card.ReceivedAt {
		t.Errorf("the time of the machine is %d, want %d", got, card.ReceivedAt)
	}

	card.ClientTime = c.now + aDay
	if out := c.fromDevice(1, "ahead", card); out.Reason != attendance.ClockSuspect || out.At != card.ReceivedAt {
		t.Errorf("a card from the future: %s", show(out))
	}
}

func TestGivenTimeIsCheckedAndFollowsTheRule(t *testing.T) {
	c := newGate(t)
	given := c.now - 2*aDay
	first, second := c.do(inDoubt(c.now - aDay))[0], c.do(inDoubt(c.now - aDay))[0]
	for _, at := range []attendance.Millis{c.now + anHour, c.now - 365*aDay} {
		c.refused(attendance.Resolve{Seq: first.Seq, Accept: true, At: at}, attendance.ClockSuspect)
	}
	unknown := c.readCard(1, "unknown", aCard)
	c.refused(attendance.Resolve{Seq: unknown.Seq, Accept: true, At: given}, attendance.ClockSuspect)

	own := command(attendance.Resolve{Seq: first.Seq, Accept: true, At: given})
	own.Principal = attendance.Principal{Kind: attendance.UserPrincipal, ID: 2}
	if out := c.send(own); out.Reason != attendance.OwnCase {
		t.Errorf("a time for the own check-in: %s", show(out))
	}

	accepted := c.do(own.Body)[0]
	day, minute := attendance.DefaultParams().Zone.Day(given)
	if tap := c.tap(accepted.Seq); tap.Day != day || int(tap.Minute) != minute || tap.Claim != first.At {
		t.Errorf("the accepted check-in is %+v", tap)
	}
	again := c.do(attendance.Resolve{Seq: second.Seq, Accept: true, At: given + aMinute})[0]
	if again.Status != attendance.DuplicateStatus {
		t.Errorf("a minute later: %s", show(again))
	}
	c.wantArrivals(2, given)
	c.wantValidBackup()
}

func TestGivenTimeDecidesTheDirectionOfACard(t *testing.T) {
	c, monday := newClass(t)
	zone := attendance.DefaultParams().Zone
	c.done(attendance.PutToken{Name: "gate", Hash: make([]byte, 32)})
	c.done(identify(2, attendance.Card, aCard))
	c.now = zone.At(monday+1, 16*60)
	card := inDoubt(zone.At(monday+1, 15*60+20))
	card.UserID, card.Badge = 0, attendance.Identifier{Kind: attendance.Card, Value: aCard}
	card.BySchedule = true
	review := c.fromDevice(1, "card", card)
	if kind := c.tap(review.Seq).Kind; kind != attendance.Out {
		t.Fatalf("by the machine's time the card is %s", kind)
	}

	morning := zone.At(monday+1, 6*60+50)
	out := c.do(attendance.Resolve{Seq: review.Seq, Accept: true, At: morning})[0]
	if out.Record == nil || out.Record.Kind != attendance.In || out.Record.At != morning {
		t.Errorf("in the morning the card is %s", show(out))
	}
}

func TestTimeCorrectionKeepsATimeThatAReviewerEntered(t *testing.T) {
	for _, isAfterwards := range []bool{false, true} {
		c := newGate(t)
		w := c.setClockWrong(-30 * aMinute)
		given := c.now + aMinute
		c.now += 2 * aMinute
		review := c.do(inDoubt(c.now))[0]
		if isAfterwards {
			w.correct()
		}
		c.do(attendance.Resolve{Seq: review.Seq, Accept: true, At: given})
		if !isAfterwards {
			w.correct()
		}
		w.carryOut()
		c.wantArrivals(2, given)
	}
}

func TestTimeCorrectionDoesNotInventALostTime(t *testing.T) {
	c := newGate(t)
	w := c.setClockWrong(-30 * aMinute)
	c.do(lostArrival())
	w.correct()
	w.carryOut()

	again := c.event(c.meta().Seq - 1) // The last event is the end of the time correction.
	if tap, _ := again.Detail.(attendance.Tap); again.Type != attendance.TapReview || !tap.LacksTime() {
		t.Errorf("after the shift: %s %+v", again.Type, tap)
	}
}

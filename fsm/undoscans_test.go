package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// linkCard assigns aCard to a user as the front desk does, and returns an event of that act.
func (c *client) linkCard(user uint64) uint64 {
	c.t.Helper()
	name := attendance.NameAct(attendance.CardLinkAct, string(rune('a'+user)))
	return c.inAct(name, identify(user, attendance.Card, aCard))
}

// scanAfter lets some minutes pass, and reads a card. It returns the time of the scan.
func (c *client) scanAfter(minutes attendance.Millis, key, card string) attendance.Millis {
	c.t.Helper()
	c.now += minutes * attendance.MinuteMillis
	tap, _ := c.event(c.readCard(1, key, card).Seq).Detail.(attendance.Tap)
	return tap.At
}

func TestUndoneCardLinkReturnsItsScansToTheOwner(t *testing.T) {
	c := newGate(t)
	before := c.school()
	first := c.scanAfter(0, "first", aCard)
	link := c.linkCard(2)
	c.scanAfter(1, "duplicate", aCard)
	second := c.scanAfter(20, "second", aCard)
	c.wantArrivals(2, first, second)

	c.wantUndo(link, "")
	c.wantSchool(before)
	c.wantUnknown(first, 3)
	c.wantUndo(link, "")
	if o := c.readCard(1, "second", aCard); !o.Replayed {
		t.Errorf("a retry is decided again: %+v", o)
	}
	c.wantArrivals(2)

	c.linkCard(3)
	c.wantArrivals(3, first, second)
	c.wantUnknown(first, 0)
}

func TestUndoneCardLinkKeepsTheUsersOwnCheckIns(t *testing.T) {
	const ownCard = "0563537555"
	for _, isLinkedFirst := range []bool{false, true} {
		c := newGate(t)
		c.done(identify(2, attendance.Card, ownCard))
		other := c.scanAfter(0, "other", aCard)
		var link uint64
		if isLinkedFirst { // Her own card is unknown from now on.
			link = c.linkCard(2)
		}
		own := c.scanAfter(2, "own", ownCard)
		if !isLinkedFirst { // The other scan becomes an earlier duplicate of her own.
			link = c.linkCard(2)
		}
		c.wantArrivals(2, other)

		c.wantUndo(link, "")
		c.wantArrivals(2, own)
		c.wantUnknown(other, 1)
	}
}

func TestUndoneCardLinkDecidesADuplicateOfItsScanAgain(t *testing.T) {
	c := newGate(t)
	c.scanAfter(0, "other", aCard)
	link := c.linkCard(2)
	c.now += attendance.MinuteMillis
	own, _ := c.event(c.do(arrivalOf(2))[0].Seq).Detail.(attendance.Tap)
	c.wantUndo(link, "")
	c.wantArrivals(2, own.At)
}

func TestUndoneCardLinkDeletesOnlyACorrectionThatJustDiscardsItsScan(t *testing.T) {
	for code, want := range map[attendance.Code]int{0: 0, attendance.Sick: 1} {
		c := newGate(t)
		at := c.scanAfter(0, "other", aCard)
		link := c.linkCard(2)
		day := query(c, func(r *store.ReadTx) (attendance.Day, error) { return r.DayAt(at), nil })
		c.entered(attendance.PutFact{Content: attendance.Correction{
			UserID: 2, Day: day, Session: 1, Code: code, Reason: "not her card", After: link,
			In:       attendance.Override{Set: true, At: attendance.NoTime},
			Discards: []attendance.Discard{{Kind: attendance.In, At: at}},
		}})

		c.wantUndo(link, "")
		left := query(c, func(r *store.ReadTx) ([]attendance.Fact, error) { return r.FactsAbout(2, day.Only()) })
		if len(left) != want {
			t.Errorf("with the code %d, %d corrections are left, want %d", code, len(left), want)
		}
	}
}

func TestCardLinksOfOneUserAreUndoneNewestFirst(t *testing.T) {
	const nextCard = "0563537555"
	c := newGate(t)
	before := c.school()
	at := c.scanAfter(0, "first", aCard)
	c.scanAfter(2, "next", nextCard)
	first := c.linkCard(2)
	next := c.inAct(attendance.NameAct(attendance.CardLinkAct, "next"), identify(2, attendance.Card, nextCard))

	act := c.actOf(first)
	plan := query(c, func(r *store.ReadTx) ([]store.Revert, error) { return r.PlanUndo(act) })
	if len(plan) != 1 || !plan[0].Stays {
		t.Errorf("the first link is undone before the one that has replaced it: %+v", plan)
	}
	c.wantUndo(next, "")
	c.wantUndo(first, "")
	c.wantSchool(before)
	c.wantUnknown(at, 2)
}

func TestUndoneCardLinkReturnsAScanThatAwaitsAReview(t *testing.T) {
	c := newGate(t)
	link := c.linkCard(3)
	o := c.readCard(2, "scan", aCard) // This gate serves only the class of user 2.
	if o.Reason != attendance.OtherGroup {
		t.Fatalf("the scan awaits no review: %+v", o)
	}
	at := c.tap(o.Seq).At

	c.wantUndo(link, "")
	c.wantUnknown(at, 1)
	c.linkCard(2)
	c.wantArrivals(2, at)
	c.wantArrivals(3)
}

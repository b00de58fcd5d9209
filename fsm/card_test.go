package fsm

import (
	"bytes"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

const aCard = "0563537489"

// newGate returns a client that sends as user 1, with the pupils 2 and 3, of whom 2 is in group 1.
// Device 1 serves all, device 2 that group.
func newGate(t *testing.T) *client {
	t.Helper()
	return newGateAt(t, attendance.Level)
}

// newGateAt is newGate at a level.
func newGateAt(t *testing.T, level uint32) *client {
	t.Helper()
	c := newClient(t)
	c.level = level
	c.now += attendance.DayMillis / 2
	c.done(attendance.SetLevel{Level: c.level})
	c.done(person(0, "admin@x", admin, true))
	c.done(person(0, "ani@x", student, true))
	c.done(person(0, "budi@x", student, true))
	c.done(attendance.PutGroup{Name: "X", Kind: attendance.Class, AddMembers: []uint64{2}})
	for i, groups := range [][]uint64{nil, {1}} {
		c.done(attendance.PutToken{Name: "gate", Hash: bytes.Repeat([]byte{byte(i)}, 32), Groups: groups})
	}
	return c
}

// readCard sends the arrival of a card from a device.
func (c *client) readCard(device uint64, key, card string) attendance.Outcome {
	c.t.Helper()
	return c.fromDevice(device, key, attendance.CheckIn{Badge: attendance.Identifier{Kind: attendance.Card, Value: card}, Kind: attendance.In})
}

// arrivals returns the times of a user's records, ascending.
func (c *client) arrivals(user uint64) (times []attendance.Millis) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		records, _, err := r.Attendances(store.Query{UserID: user, To: attendance.Forever, Limit: 99})
		if err != nil {
			c.t.Fatal(err)
		}
		for _, record := range slices.Backward(records) {
			times = append(times, record.FirstSeenAt)
		}
	})
	return times
}

// wantUnknown fails unless n reviews are open, and as many unknown cards are listed for a time.
func (c *client) wantUnknown(at attendance.Millis, n int) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		day, _ := r.Params().Zone.Day(at)
		listed := 0
		for range r.UnknownBadges(day, attendance.Identifier{}) {
			listed++
		}
		if open := len(r.Open(0, 99)); open != n || listed != n {
			c.t.Errorf("%d open reviews and %d unknown cards, want %d", open, listed, n)
		}
	})
}

func TestCardChecksInItsHolderAtTheDecision(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, aCard))
	first := c.readCard(1, "a", aCard)
	if first.Status != attendance.AcceptedStatus || first.Record.UserID != 2 {
		t.Fatalf("card of user 2: %+v", first)
	}
	if o := c.do(arrivalOf(2))[0]; o.Status != attendance.DuplicateStatus {
		t.Errorf("phone after card: %s", o.Status)
	}
	c.done(identify(2, attendance.Card, ""))
	c.done(identify(3, attendance.Card, aCard))
	if o := c.readCard(1, "a", aCard); !o.Replayed || o.Record.UserID != 2 {
		t.Errorf("retry after the card has moved: %+v", o)
	}
	if o := c.readCard(1, "a", "0000000007"); o.Reason != attendance.KeyReused {
		t.Errorf("another card under the key: %+v", o)
	}
	if o := c.readCard(1, "b", aCard); o.Status != attendance.AcceptedStatus || o.Record.UserID != 3 {
		t.Errorf("card of user 3: %+v", o)
	}
	c.done(attendance.DeactivateUser{UserID: 3})
	if o := c.readCard(1, "c", aCard); o.Reason != attendance.InactiveUser {
		t.Errorf("card of a deactivated user: %+v", o)
	}
}

func TestLinkingACardOnTheSameDayGivesItsTime(t *testing.T) {
	c := newGate(t)
	first, again := c.readCard(1, "a", aCard), c.readCard(1, "b", aCard)
	c.readCard(1, "c", "0000000007")
	if first.Status != attendance.ReviewStatus || again.Reason != attendance.UnknownCard {
		t.Fatalf("unknown card: %+v, %+v", first, again)
	}
	c.now += 25 * 60_000
	link := command(identify(2, attendance.Card, aCard))
	link.Key = "link"
	linked := c.send(link)
	if got := c.arrivals(2); !slices.Equal(got, []attendance.Millis{first.At}) || c.last().Type != attendance.ReviewDuplicate {
		t.Errorf("records at %v, want one at %d; last event %s", got, first.At, c.last().Type)
	}
	c.wantUnknown(c.now, 1)
	if o := c.send(link); !o.Replayed || o.Seq != linked.Seq || o.ID != 2 {
		t.Errorf("retry of the link: %+v, first %+v", o, linked)
	}
	if o := c.readCard(1, "a", aCard); !o.Replayed || o.Seq != first.Seq {
		t.Errorf("retry of the check-in: %+v", o)
	}
}

func TestLinkingLeavesDoubtfulCheckInsToAPerson(t *testing.T) {
	link := command(identify(3, attendance.Card, aCard))
	own := link
	own.Principal = attendance.Principal{Kind: attendance.UserPrincipal, ID: 3}
	for name, tc := range map[string]struct {
		device uint64
		after  attendance.Millis
		link   attendance.Command
	}{
		"another day":          {1, attendance.DayMillis, link},
		"the user's own link":  {1, 0, own},
		"outside of the group": {2, 0, link},
	} {
		t.Run(name, func(t *testing.T) {
			c := newGate(t)
			review := c.readCard(tc.device, "a", aCard)
			accept := own
			accept.Body = attendance.Resolve{Seq: review.Seq, Accept: true}
			c.refused(accept.Body, attendance.UnknownUser)
			c.now += tc.after
			c.send(tc.link)
			c.wantUnknown(review.At, 1)
			if o := c.send(accept); o.Reason != attendance.OwnCase {
				t.Errorf("accepted by the holder: %+v", o)
			}
			c.do(accept.Body)
			if got := c.arrivals(3); !slices.Equal(got, []attendance.Millis{review.At}) {
				t.Errorf("records at %v, want one at %d", got, review.At)
			}
			c.wantUnknown(review.At, 0)
		})
	}
}

func TestCardOutsideTheGroupsOfTheDeviceIsAReviewOfItsHolder(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, "0000000001"))
	c.done(identify(3, attendance.Card, aCard))
	if o := c.readCard(2, "a", "0000000001"); o.Status != attendance.AcceptedStatus {
		t.Errorf("member: %+v", o)
	}
	if o := c.readCard(2, "b", aCard); o.Reason != attendance.OtherGroup || c.tap(o.Seq).UserID != 3 {
		t.Errorf("other pupil: %+v", c.tap(o.Seq))
	}
	c.done(identify(3, attendance.Card, ""))
	c.done(identify(2, attendance.Card, aCard))
	if e := c.last(); e.Type != attendance.UserUpdated {
		t.Errorf("the next holder has gained %s", e.Type)
	}
}

func TestLinkingDecidesABoundedNumberOfCheckIns(t *testing.T) {
	c := newGate(t)
	for range maxAcceptedPerCommand + 2 {
		c.readCard(1, "", aCard)
	}
	c.done(identify(2, attendance.Card, aCard))
	c.wantUnknown(c.now, 2)
}

func TestErasureRemovesTheCardAndKeepsItsKeys(t *testing.T) {
	c := newGate(t)
	unknown := c.readCard(1, "a", aCard)
	c.done(identify(2, attendance.Card, aCard))
	known := c.readCard(1, "b", aCard)
	c.erase(2)
	for _, when := range []string{"at once", "after Prune"} {
		if eventsContain(c, aCard) {
			t.Errorf("%s: an event has the card", when)
		}
		for key, first := range map[string]attendance.Outcome{"a": unknown, "b": known} {
			if o := c.readCard(1, key, aCard); !o.Replayed || o.Seq != first.Seq {
				t.Errorf("%s: retry of %s: %+v", when, key, o)
			}
		}
		c.wantValidBackup()
		c.pruneAfter(0)
	}
}

func TestOldUnknownCardsAreDeletedWithTheirYear(t *testing.T) {
	c := newGate(t)
	c.keepYears(3)
	review := c.readCard(1, "a", aCard)
	c.pruneAfter(5 * year)
	c.pruneAfter(noticeDays * attendance.DayMillis)
	c.wantUnknown(review.At, 0)
	if eventsContain(c, aCard) || c.meta().FirstSeq <= review.Seq {
		t.Errorf("the check-in is kept: first event %d", c.meta().FirstSeq)
	}
}

package fsm

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

const keptTime = attendance.CoordinateDays * attendance.DayMillis

func arrivalOutside(user uint64) attendance.Command {
	b := arrivalOf(user)
	b.Place = attendance.Outside
	c := command(b)
	c.Principal, c.Key = attendance.Principal{Kind: attendance.UserPrincipal, ID: user}, "k"
	return c
}

func TestSiteHasAtMost16Places(t *testing.T) {
	c := newClient(t)
	put := attendance.PutFact{Content: attendance.Place{Name: "Kampus", Points: []attendance.Point{{}}, RadiusM: 100}}
	for range attendance.MaxPlaces {
		c.done(put)
	}
	last := c.meta().Seq
	c.refused(put, attendance.TooMany)
	put.ID, put.Seq = attendance.MaxPlaces, last
	c.done(put)
}

func TestPlacesInMemoryFollowTheState(t *testing.T) {
	c := newClient(t)
	place := attendance.Place{Name: "Kampus", Points: []attendance.Point{{}}, RadiusM: 100}
	want := func(places ...attendance.Place) {
		t.Helper()
		if diff := cmp.Diff(places, c.State().Places(), cmpopts.EquateEmpty()); diff != "" {
			t.Error(diff)
		}
	}
	c.done(attendance.PutFact{Content: place})
	want(place)
	place.RadiusM++
	c.done(attendance.PutFact{ID: 1, Seq: c.meta().Seq, Content: place})
	want(place)
	c.done(attendance.DeleteFact{Kind: attendance.PlaceFact, ID: 1, Seq: c.meta().Seq})
	want()
}

func TestRetryKeepsTheFirstPlacement(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.now += attendance.DayMillis
	sent := arrivalOutside(1)
	c.send(sent)
	sent.Body = arrivalOf(1) // through a node that lacks the place
	want := attendance.Evidence{Place: attendance.Outside, By: sent.Principal}
	if again := c.send(sent); !again.Replayed || again.Record.Evidence != want {
		t.Errorf("the retry gets %+v with %+v", again, again.Record)
	}
}

func TestAcceptedClaimHasTheEvidenceOfItsSenderAndNoCoordinates(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.now += attendance.DayMillis
	sent := arrivalOutside(2)
	claim, _ := sent.Body.(attendance.CheckIn)
	claim.Offline, claim.ClientTime = true, c.now-60_000
	sent.Body = claim
	r := c.do(attendance.Resolve{Seq: c.send(sent).Seq, Accept: true, Note: "seen"})[0].Record
	if r.Evidence != (attendance.Evidence{Place: attendance.Outside, By: sent.Principal}) || r.Location.Known {
		t.Errorf("record %+v", r)
	}
}

func TestCoordinatesAreErasedOnThe31stDay(t *testing.T) {
	for _, level := range []uint32{1, attendance.Level} {
		c := newPupils(t, level)
		c.now += attendance.DayMillis
		later := c.send(arrivalOutside(1)).Seq
		if steps := c.pruneAfter(keptTime - 2*attendance.DayMillis); steps != 0 {
			t.Errorf("level %d: %d steps on the 30th day", level, steps)
		}
		c.pruneAfter(attendance.DayMillis)
		if c.tap(3).Location.Known || c.tap(4).Location.Known || c.tap(later).Location != atHome ||
			c.last().Detail != (attendance.EventRange{First: 1, Last: 4}) {
			t.Errorf("level %d: %+v, %+v, %+v", level, c.tap(4), c.tap(later), c.last())
		}
		c.pruneAfter(attendance.DayMillis)
		if tap := c.tap(later); tap.Location.Known || tap.Place != attendance.Outside || !eventsContain(c, "zulaikha") {
			t.Errorf("level %d, a day later: %+v", level, tap)
		}
		view(t, c.Machine, func(r *store.ReadTx) {
			if index := r.Retention().PurgeIndex; index != c.last().Index {
				t.Errorf("level %d: the nodes purge up to index %d", level, index)
			}
		})
		c.wantValidBackup()
	}
}

func TestRetryAfterTheExpiryOfItsCoordinatesIsReplayed(t *testing.T) {
	c := newPupils(t, attendance.Level)
	p := attendance.DefaultParams()
	p.KeyRetention = attendance.MaxKeyRetention
	c.done(attendance.SetParams{Params: p})
	first := c.send(arrivalOutside(1))
	c.pruneAfter(keptTime)
	if again := c.send(arrivalOutside(1)); !again.Replayed || again.Seq != first.Seq || again.Record.Location.Known {
		t.Errorf("the retry gets %+v, the first request got %+v", again, first)
	}
}

func TestExpiryKeepsNotesOfReviewsAndUnknownCards(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.level = attendance.PlaceLevel - 1
	late := arrivalOf(1)
	late.Age = 9 * attendance.DayMillis
	noted := c.do(attendance.Resolve{Seq: c.do(late)[0].Seq, Note: "seen"})[0].Seq
	card := command(attendance.CheckIn{
		Badge: attendance.Identifier{Kind: attendance.Card, Value: "0000000007"}, Kind: attendance.In, Location: atHome,
	})
	card.Principal = attendance.Principal{Kind: attendance.DevicePrincipal, ID: 1}
	unknown := c.send(card).Seq
	last := c.do(arrivalOf(2))[0].Seq
	c.level = attendance.Level
	c.pruneAfter(keptTime)
	if c.tap(noted).Note != "seen" || c.tap(unknown).Badge.Value == "" {
		t.Errorf("%+v, %+v", c.tap(noted), c.tap(unknown))
	}
	// The exports erase whole ranges, which therefore omit those events.
	for i, want := range []attendance.EventRange{{First: 1, Last: noted - 1}, {First: last, Last: last}} {
		if got := c.event(last + 1 + uint64(i)).Detail; got != want {
			t.Errorf("erased %+v, want %+v", got, want)
		}
	}
}

func TestEventOfAWrongClockDoesNotDelayTheExpiry(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.now += 10 * year
	c.done(attendance.Audit{Action: "test"})
	corrections["clock"](c)
	seq := c.do(arrivalOf(1))[0].Seq
	c.pruneAfter(keptTime - attendance.DayMillis)
	if c.tap(seq).Location != atHome {
		t.Error("erased too early")
	}
	c.pruneAfter(attendance.DayMillis)
	if c.tap(seq).Location.Known {
		t.Error("kept too long")
	}
}

package fsm

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// session returns a session of user 1 for 30 days from now.
func (c *client) session(id int) attendance.SignIn {
	return attendance.SignIn{
		UserID: 1, ID: attendance.SessionID(id), Issued: c.now, Expires: c.now + 30*attendance.DayMillis,
	}
}

func (c *client) sessions() (listed, ended []attendance.SessionID) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		all, err := r.SignIns(1)
		if err != nil {
			c.t.Fatal(err)
		}
		for _, s := range all {
			if s.ID == store.PastSignOuts {
				continue
			}
			if s.Ended {
				ended = append(ended, s.ID)
			} else {
				listed = append(listed, s.ID)
			}
		}
	})
	return listed, ended
}

func TestEndedSessionIsStoredUntilItExpires(t *testing.T) {
	c := newClient(t)
	first := c.session(0)
	c.refused(attendance.ListSession(first), attendance.UnknownUser)
	c.refused(attendance.EndSession(first), attendance.UnknownUser)
	c.done(person(0, "ani@x", student, true))
	c.done(attendance.EndSession(first))
	c.done(attendance.ListSession(first)) // arrives late
	c.now = first.Expires
	for id := 1; id <= 60; id++ {
		c.done(attendance.ListSession(c.session(id)))
	}
	if listed, ended := c.sessions(); len(listed) != 50 || listed[0] != 60 || listed[49] != 11 || len(ended) != 1 {
		t.Errorf("listed %v, ended %v", listed, ended)
	}
	if e := c.last(); e.Type != attendance.SignedOut {
		t.Errorf("the last event is %+v", e)
	}
	c.now += sessionMargin
	c.done(attendance.ListSession(c.session(61)))
	if _, ended := c.sessions(); len(ended) != 0 {
		t.Errorf("expired, and still stored: %v", ended)
	}
}

func TestTooManySignOutsEndAllSessionsOfTheUser(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "ani@x", student, true))
	for id := range attendance.MaxEndedSessions {
		c.done(attendance.EndSession(c.session(id + 2)))
	}
	before := c.user(1).SessionEpoch
	c.done(attendance.EndSession(c.session(0)))
	if after := c.user(1).SessionEpoch; before != 0 || after != 1 || c.last().Type != attendance.SessionsEnded {
		t.Errorf("epoch %d, then %d with %+v", before, after, c.last())
	}
	c.done(attendance.ListSession(c.session(1)))
	if listed, ended := c.sessions(); len(listed)+len(ended) != 0 {
		t.Errorf("%d sessions of the old epoch remain", len(listed)+len(ended))
	}
}

func TestPasswordFromAnotherUserIsTemporary(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "ani@x", student, true))
	self := attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}
	other := attendance.Principal{Kind: attendance.UserPrincipal, ID: 2}
	set := attendance.SetPassword{UserID: 1, PasswordHash: "h"}
	for i, step := range []struct {
		by   attendance.Principal
		body attendance.Body
		want bool
	}{
		{other, set, true},
		{self, attendance.BumpSessionEpoch{UserID: 1}, true},
		{self, set, false},
		{other, attendance.PutUser{UserID: 1, Name: "Ani"}, false},
		{other, attendance.PutUser{UserID: 1, PasswordHash: "h"}, true},
		{attendance.Principal{Kind: attendance.SystemPrincipal}, set, false},
	} {
		c.send(attendance.Command{Principal: step.by, Node: "n1", Body: step.body})
		view(t, c.Machine, func(r *store.ReadTx) {
			if got := r.HasTemporaryPassword(1); got != step.want {
				t.Errorf("step %d: temporary is %v", i, got)
			}
		})
	}
}

func TestEndedSessionIsStoredUntilItsExtensionExpires(t *testing.T) {
	for _, isEndedFirst := range []bool{false, true} {
		c := newClient(t)
		c.raise(attendance.ExtensionLevel)
		c.done(person(0, "ani@x", student, true))
		first := c.session(1)
		c.done(attendance.ListSession(first))
		c.now += 20 * attendance.DayMillis
		steps := []attendance.Body{attendance.ListSession(c.session(1)), attendance.EndSession(first)}
		if isEndedFirst {
			slices.Reverse(steps)
		}
		for _, step := range steps {
			c.done(step)
		}

		c.now = first.Expires + 2*sessionMargin
		c.done(attendance.ListSession(c.session(2)))
		if listed, ended := c.sessions(); len(listed) != 1 || len(ended) != 1 {
			t.Errorf("ended before the extension: %t; listed %v, ended %v", isEndedFirst, listed, ended)
		}
	}
}

func TestSignOutOutlastsAnExtensionThatTheListHasDropped(t *testing.T) {
	c := newClient(t)
	c.raise(attendance.ExtensionLevel)
	c.done(person(0, "ani@x", student, true))
	first := c.session(1)
	c.now += 16 * attendance.DayMillis
	extended := first
	extended.Expires = c.now + attendance.MaxSessionLife
	c.done(attendance.ListSession(extended))
	for id := range attendance.MaxListedSessions {
		c.done(attendance.ListSession(c.session(id + 2)))
	}
	if listed, _ := c.sessions(); slices.Contains(listed, first.ID) {
		t.Fatalf("the list has kept the oldest session: %v", listed)
	}
	c.done(attendance.EndSession(first))

	c.now = extended.Expires - 1
	c.done(attendance.ListSession(c.session(99)))
	if _, ended := c.sessions(); !slices.Contains(ended, first.ID) {
		t.Error("the sign-out is forgotten while the extended token lasts")
	}
}

// signOutAheadOfTime ends a session of user 1, lets the user sign in while the clock is two months ahead, and sets the
// clock back. It returns the ended session.
func (c *client) signOutAheadOfTime() attendance.SignIn {
	c.t.Helper()
	ended := c.session(1)
	c.done(attendance.ListSession(ended))
	c.done(attendance.EndSession(ended))

	const ahead = 60 * attendance.DayMillis
	c.now += ahead
	c.done(attendance.ListSession(c.session(2)))
	c.now -= ahead
	c.done(attendance.SetClock{Clock: c.now})
	return ended
}

func (c *client) isSignedOut(s attendance.SignIn) bool {
	return query(c, func(r *store.ReadTx) (bool, error) { return r.IsSignedOut(s) })
}

func TestSettingTheClockBackRevivesNoSession(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "ani@x", student, true))
	ended := c.signOutAheadOfTime()

	fresh := c.session(3)
	if c.isSignedOut(fresh) || c.isSignedOut(c.session(2)) {
		t.Error("a session without a sign-out has ended")
	}
	c.done(attendance.ListSession(fresh))
	if !c.isSignedOut(ended) {
		t.Error("the ended session is valid again")
	}
}

package fsm

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// signIn returns a sign-in of user 1 for 30 days from now.
func (c *client) signIn(id int) attendance.SignIn {
	return attendance.SignIn{
		UserID: 1, ID: attendance.SignInID(id), Issued: c.now, Expires: c.now + 30*attendance.DayMillis,
	}
}

func (c *client) signIns() (listed, ended []attendance.SignInID) {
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

func TestEndedSignInIsStoredUntilItExpires(t *testing.T) {
	c := newClient(t)
	first := c.signIn(0)
	c.refused(attendance.ListSignIn(first), attendance.UnknownUser)
	c.refused(attendance.EndSignIn(first), attendance.UnknownUser)
	c.done(person(0, "ani@x", student, true))
	c.done(attendance.EndSignIn(first))
	c.done(attendance.ListSignIn(first)) // arrives late
	c.now = first.Expires
	for id := 1; id <= 60; id++ {
		c.done(attendance.ListSignIn(c.signIn(id)))
	}
	if listed, ended := c.signIns(); len(listed) != 50 || listed[0] != 60 || listed[49] != 11 || len(ended) != 1 {
		t.Errorf("listed %v, ended %v", listed, ended)
	}
	if e := c.last(); e.Type != attendance.SignedOut {
		t.Errorf("the last event is %+v", e)
	}
	c.now += signInMargin
	c.done(attendance.ListSignIn(c.signIn(61)))
	if _, ended := c.signIns(); len(ended) != 0 {
		t.Errorf("expired, and still stored: %v", ended)
	}
}

func TestTooManySignOutsEndAllSignInsOfTheUser(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "ani@x", student, true))
	for id := range attendance.MaxEndedSignIns {
		c.done(attendance.EndSignIn(c.signIn(id + 2)))
	}
	before := c.user(1).SignInEpoch
	c.done(attendance.EndSignIn(c.signIn(0)))
	if after := c.user(1).SignInEpoch; before != 0 || after != 1 || c.last().Type != attendance.SignInsEnded {
		t.Errorf("epoch %d, then %d with %+v", before, after, c.last())
	}
	c.done(attendance.ListSignIn(c.signIn(1)))
	if listed, ended := c.signIns(); len(listed)+len(ended) != 0 {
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
		{self, attendance.BumpSignInEpoch{UserID: 1}, true},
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

func TestEndedSignInIsStoredUntilItsExtensionExpires(t *testing.T) {
	for _, isEndedFirst := range []bool{false, true} {
		c := newClient(t)
		c.raise(attendance.ExtensionLevel)
		c.done(person(0, "ani@x", student, true))
		first := c.signIn(1)
		c.done(attendance.ListSignIn(first))
		c.now += 20 * attendance.DayMillis
		steps := []attendance.Body{attendance.ListSignIn(c.signIn(1)), attendance.EndSignIn(first)}
		if isEndedFirst {
			slices.Reverse(steps)
		}
		for _, step := range steps {
			c.done(step)
		}

		c.now = first.Expires + 2*signInMargin
		c.done(attendance.ListSignIn(c.signIn(2)))
		if listed, ended := c.signIns(); len(listed) != 1 || len(ended) != 1 {
			t.Errorf("ended before the extension: %t; listed %v, ended %v", isEndedFirst, listed, ended)
		}
	}
}

func TestSignOutOutlastsAnExtensionThatTheListHasDropped(t *testing.T) {
	c := newClient(t)
	c.raise(attendance.ExtensionLevel)
	c.done(person(0, "ani@x", student, true))
	first := c.signIn(1)
	c.now += 16 * attendance.DayMillis
	extended := first
	extended.Expires = c.now + attendance.MaxSignInLife
	c.done(attendance.ListSignIn(extended))
	for id := range attendance.MaxListedSignIns {
		c.done(attendance.ListSignIn(c.signIn(id + 2)))
	}
	if listed, _ := c.signIns(); slices.Contains(listed, first.ID) {
		t.Fatalf("the list has kept the oldest session: %v", listed)
	}
	c.done(attendance.EndSignIn(first))

	c.now = extended.Expires - 1
	c.done(attendance.ListSignIn(c.signIn(99)))
	if _, ended := c.signIns(); !slices.Contains(ended, first.ID) {
		t.Error("the sign-out is forgotten while the extended token lasts")
	}
}

// signOutAheadOfTime ends a sign-in of user 1, lets the user sign in while the clock is two months ahead, and sets the
// clock back. It returns the ended sign-in.
func (c *client) signOutAheadOfTime() attendance.SignIn {
	c.t.Helper()
	ended := c.signIn(1)
	c.done(attendance.ListSignIn(ended))
	c.done(attendance.EndSignIn(ended))

	const ahead = 60 * attendance.DayMillis
	c.now += ahead
	c.done(attendance.ListSignIn(c.signIn(2)))
	c.now -= ahead
	c.done(attendance.SetClock{Clock: c.now})
	return ended
}

func (c *client) isSignedOut(s attendance.SignIn) bool {
	return query(c, func(r *store.ReadTx) (bool, error) { return r.IsSignedOut(s) })
}

func TestSettingTheClockBackRevivesNoSignIn(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "ani@x", student, true))
	ended := c.signOutAheadOfTime()

	fresh := c.signIn(3)
	if c.isSignedOut(fresh) || c.isSignedOut(c.signIn(2)) {
		t.Error("a session without a sign-out has ended")
	}
	c.done(attendance.ListSignIn(fresh))
	if !c.isSignedOut(ended) {
		t.Error("the ended session is valid again")
	}
}

package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func signedBy(phone attendance.PhoneID, user uint64) attendance.Command {
	c := command(attendance.CheckIn{UserID: user, Kind: attendance.In, Phone: phone})
	c.Principal = attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
	return c
}

// wantPhone sends a check-in some days later, and checks its evidence.
func (c *client) wantPhone(days attendance.Millis, sent attendance.Command, status attendance.PhoneStatus, with uint64) {
	c.t.Helper()
	c.now += days*attendance.DayMillis + 600_000
	out := c.send(sent)
	if want := (attendance.Proof{Phone: status, SharedWith: with}); out.Status != attendance.AcceptedStatus || out.Record.Evidence.Proof != want {
		c.t.Errorf("%s with %+v, want %+v", out.Status, out.Record, want)
	}
}

func TestLentPhoneIsSharedForItsOwnerOnlyOnThatDay(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.wantPhone(0, signedBy(10, 1), attendance.KnownPhone, 0)
	c.wantPhone(0, signedBy(20, 2), attendance.KnownPhone, 0)
	c.wantPhone(15, signedBy(10, 2), attendance.SharedPhone, 1) // after a holiday, before its owner
	c.wantPhone(0, signedBy(10, 1), attendance.SharedPhone, 2)
	c.wantPhone(1, signedBy(10, 1), attendance.KnownPhone, 0)
	c.wantPhone(0, signedBy(20, 2), attendance.KnownPhone, 0)
}

func TestOwnCheckInWithoutASignatureIsFlaggedWhileTheOwnPhoneIsInUse(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.wantPhone(0, signedBy(0, 2), 0, 0)
	c.wantPhone(0, signedBy(10, 2), attendance.KnownPhone, 0)
	c.wantPhone(0, command(arrivalOf(2)), 0, 0) // by another sender
	c.wantPhone(6, signedBy(0, 2), attendance.NewPhone, 0)
	c.wantPhone(1, signedBy(0, 2), 0, 0)
}

func TestRetryKeepsTheFirstProofAndChangesNoPhone(t *testing.T) {
	c := newPupils(t, attendance.Level)
	sent := signedBy(10, 1)
	sent.Key = "k"
	c.wantPhone(0, sent, attendance.KnownPhone, 0)
	sent.Body = attendance.CheckIn{UserID: 1, Kind: attendance.In, Phone: 20, GateCode: true}
	c.wantPhone(0, sent, attendance.KnownPhone, 0)
	c.wantPhone(0, signedBy(20, 2), attendance.KnownPhone, 0)
}

func TestOnlyAnotherUserDeletesThePhonesByEndingSignIns(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.wantPhone(0, signedBy(10, 2), attendance.KnownPhone, 0)
	own := signedBy(0, 2)
	own.Body = attendance.BumpSignInEpoch{UserID: 2}
	c.send(own)
	c.done(attendance.BumpSignInEpoch{})
	c.wantPhone(0, signedBy(20, 2), attendance.NewPhone, 0)
	c.done(own.Body)
	c.wantPhone(0, signedBy(20, 2), attendance.KnownPhone, 0)
}

func TestStateHasAtMostTwoPhonesOfAUserAndNoneAfterTheErasure(t *testing.T) {
	c := newPupils(t, attendance.Level)
	wantHeld := func(want int) {
		t.Helper()
		got := 0
		view(t, c.Machine, func(r *store.ReadTx) {
			for phone := range attendance.PhoneID(30) {
				user, err := r.OtherPhoneUser(phone+1, 2, r.DayAt(c.now))
				if err != nil {
					t.Fatal(err)
				}
				got += int(user)
			}
		})
		if got != want {
			t.Errorf("the user holds %d phones, want %d", got, want)
		}
	}
	for phone := range attendance.PhoneID(20) {
		c.send(signedBy(phone+1, 1))
	}
	wantHeld(2)
	c.done(attendance.DeactivateUser{UserID: 1})
	c.done(attendance.EraseUser{UserID: 1})
	c.send(signedBy(30, 1)) // it has waited in an outbox
	wantHeld(0)
}

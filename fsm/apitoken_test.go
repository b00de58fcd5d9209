package fsm

import (
	"bytes"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func apiToken(n byte) attendance.PutToken {
	return attendance.PutToken{Name: "nightly", Hash: bytes.Repeat([]byte{n}, 32), Scope: attendance.APIScope}
}

// newScripts returns a client with the administrators 1 and 2, their API tokens 1 and 2, the device 3, and the
// teacher 3.
func newScripts(t *testing.T) *client {
	t.Helper()
	c := newClient(t)
	c.do(person(0, "a@x.id", attendance.Admin, true), person(0, "b@x.id", attendance.Admin, true),
		person(0, "c@x.id", attendance.Teacher, true))
	other := command(apiToken(2))
	other.Principal.ID = 2
	c.send(command(apiToken(1)), other, command(attendance.PutToken{Name: "gate", Hash: make([]byte, 32)}))
	return c
}

// viaToken returns a command of user 1 with an API token.
func viaToken(id uint64, b attendance.Body) attendance.Command {
	c := command(b)
	c.APIToken = id
	return c
}

func (c *client) revokedTokens() (revoked [3]bool) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		for i := range revoked {
			token, err := r.Token(uint64(i + 1))
			if err != nil {
				c.t.Fatal(err)
			}
			revoked[i] = token.Revoked
		}
	})
	return revoked
}

func TestAPITokenEndsWithItsOwnersPermissionsOrSignIns(t *testing.T) {
	own, all := [3]bool{true, false, false}, [3]bool{true, true, false}
	secret := attendance.RotateSecret{Name: attendance.SignInSecret, Value: make([]byte, 32), DropPrevious: true}
	for name, tt := range map[string]struct {
		change attendance.Body
		want   [3]bool
	}{
		"revoked":          {attendance.RevokeToken{TokenID: 1}, own},
		"deactivated":      {attendance.DeactivateUser{UserID: 1}, own},
		"another role":     {attendance.PutUser{UserID: 1, Role: attendance.Teacher}, own},
		"new password":     {attendance.SetPassword{UserID: 1, PasswordHash: "x"}, own},
		"own sessions":     {attendance.BumpSignInEpoch{UserID: 1}, own},
		"all sessions":     {attendance.BumpSignInEpoch{}, all},
		"new secret":       {secret, all},
		"another name":     {attendance.PutUser{UserID: 1, Name: "Ani"}, [3]bool{}},
		"a single session": {attendance.EndSignIn{UserID: 1, ID: 1, Expires: attendance.MaxMillis}, [3]bool{}},
	} {
		c := newScripts(t)
		c.done(tt.change)
		c.done(attendance.PutUser{UserID: 1, Role: attendance.Admin, Active: new(true)})
		if got := c.revokedTokens(); got != tt.want {
			t.Errorf("%s: revoked %v, want %v", name, got, tt.want)
		}
		o := c.send(viaToken(1, attendance.Audit{Action: "test"}))
		if (o.Reason == attendance.RevokedToken) != tt.want[0] {
			t.Errorf("%s: a later command has the outcome %+v", name, o)
		}
	}
}

func TestAPITokenCannotOutliveItsRevocation(t *testing.T) {
	c := newScripts(t)
	c.done(person(0, "former@x.id", attendance.Admin, false))
	before := c.rows()
	for _, b := range []attendance.Body{
		apiToken(7),
		person(0, "new@x.id", attendance.Admin, true),
		attendance.PutUser{UserID: 3, Role: attendance.Admin},
		attendance.PutUser{UserID: 1, PasswordHash: "x"},
		attendance.PutUser{UserID: 4, Active: new(true)},
		attendance.SetPassword{UserID: 1, PasswordHash: "x"},
		attendance.SetPassword{UserID: 2, PasswordHash: "x"},
		attendance.DeactivateUser{UserID: 2},
		attendance.EraseUser{UserID: 4},
		attendance.PutUser{UserID: 4, Role: attendance.Teacher},
		attendance.ReplaceSecrets{GroupID: 1, Kind: attendance.PrintedCards, Users: []uint64{3, 4}, Seed: [32]byte{1}},
		attendance.BumpSignInEpoch{UserID: 2},
		attendance.BumpSignInEpoch{},
		attendance.EndSignIn{UserID: 2, ID: 1, Expires: attendance.MaxMillis},
		attendance.RotateSecret{Name: attendance.SignInSecret, Value: make([]byte, 32)},
	} {
		if o := c.send(viaToken(1, b)); o.Reason != attendance.NeedsSignIn || c.rows() != before {
			t.Errorf("%s %+v: %+v", b.Op(), b, o)
		}
	}
	c.refused(attendance.PutToken{TokenID: 2, Name: "mine", Hash: apiToken(7).Hash}, attendance.UnknownToken)

	teacher := command(apiToken(7))
	teacher.Principal.ID = 3
	if o := c.send(teacher); o.Reason != attendance.NeedsSignIn {
		t.Errorf("the API token of a teacher: %+v", o)
	}
	for _, foreign := range []uint64{2, 3, 9} {
		if o := c.send(viaToken(foreign, attendance.Audit{Action: "test"})); o.Reason != attendance.RevokedToken {
			t.Errorf("token %d acts for user 1: %+v", foreign, o)
		}
	}
}

func TestEventsNameTheOwnerAndTheAPIToken(t *testing.T) {
	c := newScripts(t)
	want := func(o attendance.Outcome, status attendance.Status) {
		t.Helper()
		e := c.event(o.Seq)
		if o.Status != status || e.Principal.String() != "user:1" || e.Via != (attendance.Via{ID: 1, Name: "nightly"}) {
			t.Errorf("%+v, %+v", o, e)
		}
	}
	want(c.send(viaToken(1, attendance.SetPassword{UserID: 3, PasswordHash: "x"})), attendance.DoneStatus)

	// A check-in that waited in an outbox counts although its token was revoked meanwhile.
	c.done(attendance.RevokeToken{TokenID: 1})
	want(c.send(viaToken(1, arrivalOf(3))), attendance.AcceptedStatus)
}

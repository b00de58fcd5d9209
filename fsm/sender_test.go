package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// viaSignIn returns a command of the administrator 1 from the sign-in 7.
func viaSignIn(key string, b attendance.Body) attendance.Command {
	c := command(b)
	c.Key, c.Sender = key, attendance.Sender{Role: attendance.Admin, SignIn: 7}
	return c
}

func TestChangeNeedsTheSignInAndRoleOfItsSender(t *testing.T) {
	type changes = []attendance.Body
	const ended, never = attendance.SignInEnded, attendance.MaxMillis
	deactivate := attendance.DeactivateUser{UserID: 1}
	restore := attendance.PutUser{UserID: 1, Role: attendance.Admin, Active: new(true)}
	secret := attendance.RotateSecret{Name: attendance.SignInSecret, Value: make([]byte, 32), DropPrevious: true}
	for name, tt := range map[string]struct {
		before changes
		want   attendance.Reason
	}{
		"deactivated":     {changes{deactivate}, ended},
		"active again":    {changes{deactivate, restore}, ended},
		"another role":    {changes{attendance.PutUser{UserID: 1, Role: attendance.Teacher}}, attendance.RoleChanged},
		"new password":    {changes{attendance.SetPassword{UserID: 1, PasswordHash: "x"}}, ended},
		"this session":    {changes{attendance.EndSignIn{UserID: 1, ID: 7, Expires: never}}, ended},
		"own sessions":    {changes{attendance.BumpSignInEpoch{UserID: 1}}, ended},
		"all sessions":    {changes{attendance.BumpSignInEpoch{}}, ended},
		"new secret":      {changes{secret}, ended},
		"another name":    {changes{attendance.PutUser{UserID: 1, Name: "Ani"}}, attendance.NoReason},
		"another session": {changes{attendance.EndSignIn{UserID: 1, ID: 8, Expires: never}}, attendance.NoReason},
		"another user":    {changes{attendance.BumpSignInEpoch{UserID: 2}}, attendance.NoReason},
	} {
		c := newScripts(t)
		for _, b := range tt.before {
			c.done(b)
		}
		for _, b := range (changes{restore, attendance.BeginDay{}}) {
			if o := c.send(viaSignIn("", b)); o.Reason != tt.want {
				t.Errorf("%s: %s has the outcome %+v, want the reason %q", name, b.Op(), o, tt.want)
			}
		}
	}
}

func TestKeyIsIndependentOfTheSignIn(t *testing.T) {
	c := newScripts(t)
	own := viaSignIn("password", attendance.SetPassword{UserID: 1, PasswordHash: "x"})
	first := c.send(own)
	renewed, earlier := own, own
	renewed.Sender.Epoch++
	earlier.Sender = attendance.Sender{}
	for _, retry := range []attendance.Command{own, renewed, earlier} {
		if o := c.send(retry); !o.Replayed || o.Seq != first.Seq || o.Status != attendance.DoneStatus {
			t.Errorf("retry by %+v: %+v, want %+v", retry.Sender, o, first)
		}
	}

	change := viaSignIn("name", attendance.PutUser{UserID: 3, Name: "Ani"})
	byToken := viaToken(1, change.Body)
	byToken.Key = change.Key
	for _, revoked := range []attendance.Command{change, byToken} {
		if o := c.send(revoked); !o.Reason.IsRevocation() || o.Replayed {
			t.Errorf("%+v has the outcome %+v", revoked, o)
		}
	}
	change.Sender = renewed.Sender
	if o := c.send(change); o.Status != attendance.DoneStatus || o.Replayed {
		t.Errorf("a revoked sender has used up the key: %+v", o)
	}
}

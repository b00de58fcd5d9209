package fsm

import (
	"errors"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

const mothersPhone = "6281234567890"

var firstLink = attendance.Link{UserID: 2, Change: attendance.LinkIssued, Secret: strings.Repeat("a", 26)}

// newFamily returns a state in which pupil 2 has a link and a guardian, and the request of that guardian.
func newFamily(t *testing.T) (*client, attendance.Command) { return newFamilyAt(t, attendance.Level) }

// newFamilyAt is like newFamily, at a command level.
func newFamilyAt(t *testing.T, level uint32) (*client, attendance.Command) {
	c := newPupils(t, level)
	c.level = level
	day := c.tap(3).Day
	c.done(attendance.RotateSecret{Name: attendance.SignInSecret, Value: make([]byte, 32)})
	c.done(guardianOf(2, "Wagiyem", mothersPhone))
	c.done(attendance.PutFact{Content: firstLink})
	return c, attendance.Command{
		Principal: attendance.Principal{Kind: attendance.GuardianPrincipal, ID: 2}, Node: "n1",
		Sender: attendance.Sender{SignIn: firstLink.SignIn(mothersPhone), Secret: 1},
		Body: attendance.PutFact{Content: attendance.Note{
			UserID: 2, Dates: attendance.Dates{First: day, Last: day}, Code: attendance.Sick,
			State: attendance.Requested, ByGuardian: true,
		}},
	}
}

func TestRequestOfAGuardianNeedsTheLinkAndTheNumber(t *testing.T) {
	const ended = attendance.SignInEnded
	replaced := attendance.Link{UserID: 2, Change: attendance.LinkReplaced, Secret: strings.Repeat("b", 26)}
	unlocked := attendance.Link{UserID: 2, Change: attendance.LinkUnlocked}
	secret := attendance.RotateSecret{Name: attendance.SignInSecret, Value: make([]byte, 32), DropPrevious: true}
	for name, tt := range map[string]struct {
		before attendance.Body
		want   attendance.Reason
	}{
		"link replaced":   {attendance.PutFact{Content: replaced}, ended},
		"another number":  {guardianOf(2, "Wagiyem", "6285700007890"), ended},
		"no number":       {guardianOf(2, "Wagiyem", ""), ended},
		"deactivated":     {attendance.DeactivateUser{UserID: 2}, ended},
		"no pupil":        {attendance.PutUser{UserID: 2, Role: attendance.Teacher}, ended},
		"new secret":      {secret, ended},
		"another name":    {guardianOf(2, "Ibu Wagiyem", mothersPhone), attendance.NoReason},
		"link unlocked":   {attendance.PutFact{Content: unlocked}, attendance.NoReason},
		"pupil signs out": {attendance.BumpSignInEpoch{UserID: 2}, attendance.NoReason},
	} {
		c, request := newFamily(t)
		if put, _ := tt.before.(attendance.PutFact); put.Content != nil && put.Kind() == attendance.GuardianFact {
			put.ID, put.Seq = 1, c.meta().Seq-1
			tt.before = put
		}
		c.done(tt.before)
		if o := c.send(request); o.Reason != tt.want {
			t.Errorf("%s: the outcome is %+v, want the reason %q", name, o, tt.want)
		}
	}
}

func TestGuardianWithdrawsOnlyAnOwnRequestAsItIs(t *testing.T) {
	c, request := newFamily(t)
	put, _ := request.Body.(attendance.PutFact)
	note, _ := put.Content.(attendance.Note)
	withdraw := func(of attendance.Outcome, text string, want attendance.Reason) {
		t.Helper()
		withdrawn, command := note, request
		withdrawn.State, withdrawn.Text = attendance.Withdrawn, text
		command.Body = attendance.PutFact{ID: of.ID, Seq: of.Seq, Content: withdrawn}
		if o := c.send(command); o.Reason != want {
			t.Errorf("the outcome is %+v, want the reason %q", o, want)
		}
	}

	open := c.send(request)
	withdraw(open, "another text", attendance.FactChanged)
	withdraw(open, "", attendance.NoReason)
	withdraw(c.do(sickOn(2, note.First, attendance.Requested))[0], "", attendance.FactChanged)
	withdraw(c.do(sickOn(1, note.First, attendance.Requested))[0], "", attendance.FactChanged)
	note.State = attendance.Refused
	withdraw(c.do(attendance.PutFact{Content: note})[0], "", attendance.FactChanged)
}

func TestErasureRemovesTheLink(t *testing.T) {
	c, _ := newFamily(t)
	if facts := c.factsAbout(2); len(facts) > 0 {
		t.Errorf("a read for letters has %v", facts)
	}
	c.wantValidBackup()

	c.erase(2)
	view(t, c.Machine, func(r *store.ReadTx) {
		if _, _, err := r.Link(2); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("the link is left: %v", err)
		}
	})
	if eventsContain(c, firstLink.Secret) {
		t.Error("an event has the secret")
	}
	c.refused(attendance.PutFact{Content: firstLink}, attendance.ErasedUser)
}

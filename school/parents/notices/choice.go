package notices

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
)

// A guardian may subscribe to a message at each arrival and departure of the child, on the page behind the pupil's
// secret link. This file reads and stores that choice, and estimates the load that it puts on the school's gateway.

// errCannotStart is returned to a guardian if the school does not offer arrival and departure messages, or if the
// guardian has subscribed too often today.
var errCannotStart = problem.New(problem.CodeNotNow, "Messages about arrivals and departures cannot be started now.")

// Offer is a guardian's subscription status for arrival and departure messages.
type Offer struct {
	IsOpen   bool // the school sends them, and the guardian's number can receive them
	IsChosen bool // the guardian has subscribed

	guardians []attendance.Fact // the stored guardians with the caller's number, which both parents may share
}

// ReadOffer returns the subscription status for the number with which the caller, a guardian, has opened the link.
func ReadOffer(s *access.Scope, c *access.Caller, keys items.Keys) (o Offer, err error) {
	settings, errSettings := settingsInForce(unchecked.Tx(s), keys)
	link, _, errLink := unchecked.Tx(s).Link(c.Child)
	guardians, err := unchecked.Tx(s).Guardians(c.Child)
	if err := errors.Join(errSettings, errLink, err); err != nil {
		return o, err
	}

	for _, f := range guardians {
		// The caller's sign-in id is derived from the phone number with which the link was opened.
		if g, _ := f.Content.(attendance.Guardian); link.SignIn(g.Phone) == c.Sender().SignIn {
			o.IsOpen = settings.Enabled && settings.Arrivals && g.Phone.IsMobile()
			o.IsChosen = o.IsChosen || g.Choice.Arrivals
			o.guardians = append(o.guardians, f)
		}
	}
	return o, nil
}

// Choose starts or stops the messages about arrivals and departures for the caller, a guardian. A repetition has no
// effect.
func Choose(ctx context.Context, c *access.Caller, keys items.Keys, arrivals bool) error {
	var o Offer
	var today attendance.Day
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		today = s.Today()
		o, err = ReadOffer(s, c, keys)
		return err
	}); err != nil {
		return err
	}

	for _, f := range o.guardians {
		g, _ := f.Content.(attendance.Guardian)
		next, ok := g.Choice.With(arrivals, today)
		switch {
		case next == g.Choice:
			continue
		case arrivals && (!ok || !o.IsOpen):
			return errCannotStart
		}

		// The idempotency key contains the sequence number of the record's last change, so a double tap results in one
		// change.
		g.Choice = next
		put := attendance.PutFact{ID: f.ID, Seq: f.Seq, Content: g}
		if _, err := c.Change(ctx, fmt.Sprint("choose-", f.Seq), put); err != nil {
			return err
		}
	}
	return nil
}

// Load is the number of messages in one morning if each phone number is notified of one arrival.
type Load struct {
	Chosen int // the numbers whose guardians have subscribed
	All    int // the mobile numbers of all active pupils; one that two pupils share counts twice
}

// ReadLoad counts the phone numbers that are subscribed to arrival messages, and those that could be.
func ReadLoad(state structure.Reader) (l Load, err error) {
	tx := unchecked.Tx(state)
	counted := make(map[uint64]bool)
	// There is one row for each guardian, and its Subject is the pupil.
	for row := range tx.FactRows(attendance.GuardianFact, 0) {
		pupil, errPupil := tx.User(row.Subject)
		phones, errPhones := phonesOf(tx, row.Subject)
		numbers, err := passageNumbers(tx, row.Subject)
		if err := errors.Join(errPupil, errPhones, err); err != nil {
			return l, err
		}

		if pupil.Active && !counted[pupil.ID] {
			l.All += len(phones)
			l.Chosen += len(numbers)
		}
		counted[pupil.ID] = true
	}
	return l, nil
}

// MinutesFor estimates the minutes needed to send a number of messages, rounded up. It assumes that the gateway takes
// one second per message, in addition to the pause.
func (s Settings) MinutesFor(messages int) int {
	return int((time.Duration(messages)*(s.MeanPause()+time.Second) + time.Minute - 1) / time.Minute)
}

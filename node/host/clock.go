package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/local"
)

// This file implements hadir host clock, for a machine that runs many schools. If the machine's clock was wrong for a
// while, each school proposes a time correction, called an offer, for the check-ins of that period. The operator can
// decide them for all schools at once.

// ClockAnswer is the operator's decision about the time and about proposed time corrections. The zero value changes
// nothing.
type ClockAnswer struct {
	Confirm bool // the machine's clock is right now
	Accept  bool // accept each correction that has a suggested time
	Decline bool // reject the corrections, and keep the stored times
	// Offer limits the decision to one proposed correction. Really is the true time of that correction's first entry,
	// in local.MinuteLayout, and replaces the suggested time.
	Offer, Really string
}

// AnswerClocks applies a decision to the given schools, or to all schools. It prints each school's time and pending
// time corrections.
func (h *Host) AnswerClocks(ctx context.Context, given []string, answer ClockAnswer) error {
	if answer.Really != "" && answer.Offer == "" || answer.Offer != "" && len(given) != 1 {
		return errors.New("--really needs --offer, and --offer needs the name of one school")
	}
	return h.eachSetUp(given, func(school string) error { return h.answerClock(ctx, school, answer) })
}

// eachSetUp calls f for the given schools, or for all schools, except those that await their setup. It prints each
// failure, and continues.
func (h *Host) eachSetUp(given []string, f func(school string) error) error {
	schools, err := h.selectSchools(given)
	if err != nil {
		return err
	}

	var failed []string
	for _, school := range schools {
		if isNew, err := choices.NeedsSetup(h.dataDir(school)); err == nil && isNew {
			continue
		}
		if err := f(school); err != nil {
			h.print("%s: %s", school, err)
			failed = append(failed, school)
		}
	}
	if len(failed) > 0 {
		return fmt.Errorf("failed for %s: fix that, and repeat the command", strings.Join(failed, ", "))
	}
	return nil
}

// answerClock applies the decision to one school, and prints that school's time.
func (h *Host) answerClock(ctx context.Context, school string, answer ClockAnswer) error {
	dir := h.dataDir(school)
	if answer.Confirm {
		if err := local.ConfirmTime(ctx, dir); err != nil {
			return err
		}
	}
	c, err := local.ReadClock(ctx, dir)
	if err != nil {
		return err
	}
	if answer.Offer != "" && !slices.ContainsFunc(c.Offers, func(o local.Offer) bool { return o.ID == answer.Offer }) {
		return fmt.Errorf("there is no proposed time correction %s", answer.Offer)
	}

	if c.IsUnknown {
		h.print("%s: the time is unknown. If it is %s in %s, add --confirm.", school, c.Machine, c.Zone)
	} else {
		h.print("%s: it is %s in %s. The machine's clock shows %s.", school, c.Now, c.Zone, c.Machine)
	}
	return h.answerOffers(ctx, dir, c.Offers, answer)
}

// answerOffers decides the corrections in seen that are still pending, and prints the corrections that remain. A
// decision may resolve other corrections, or cause a new proposal, which the operator must see before deciding it.
func (h *Host) answerOffers(ctx context.Context, dir string, seen []local.Offer, answer ClockAnswer) error {
	pending := seen
	for _, o := range seen {
		really, isAnswered := answer.decide(o)
		if !isAnswered || !slices.Contains(pending, o) {
			continue
		}
		if err := local.AnswerOffer(ctx, dir, o.ID, really); err != nil {
			return err
		}
		h.printOffer(o, "it is now at "+cmp.Or(really, o.Earliest)+".")

		c, err := local.ReadClock(ctx, dir)
		if err != nil {
			return err
		}
		pending = c.Offers
	}

	for _, o := range pending {
		if o.Really == "" {
			h.printOffer(o, "its true time is unknown. Add --offer and --really, or --decline.")
		} else {
			h.printOffer(o, "it was probably "+o.Really+". Add --accept or --decline.")
		}
	}
	return nil
}

func (h *Host) printOffer(o local.Offer, state string) {
	h.print("  offer %s: %d check-ins and %d other entries, the first dated %s: %s",
		o.ID, o.CheckIns, o.Others, o.Earliest, state)
}

// decide applies the answer to one offer. It returns the true time of the offer's first entry, or "" to decline the
// offer. ok is false if the offer stays pending.
func (a ClockAnswer) decide(o local.Offer) (really string, ok bool) {
	if a.Offer != "" && a.Offer != o.ID {
		return "", false
	}
	if a.Accept {
		return o.Really, o.Really != ""
	}
	return a.Really, a.Decline || a.Really != ""
}

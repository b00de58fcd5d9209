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

// ClockAnswer is what the operator knows about the time. The zero value only asks.
type ClockAnswer struct {
	Confirm bool // the machine's clock is right now
	Accept  bool // each offer that has a suggestion is right
	Decline bool // the times of the offers are right as they are
	// Offer limits the answer to one offer, and Really replaces its suggestion. It has local.MinuteLayout.
	Offer, Really string
}

// AnswerClocks sends an answer to some schools, or to all, and prints their time and their open offers.
func (h *Host) AnswerClocks(ctx context.Context, given []string, answer ClockAnswer) error {
	if answer.Really != "" && answer.Offer == "" || answer.Offer != "" && len(given) != 1 {
		return errors.New("--really needs --offer, and --offer needs the name of one school")
	}
	schools, err := h.selectSchools(given)
	if err != nil {
		return err
	}

	var failed []string
	for _, school := range schools {
		if isNew, err := choices.NeedsSetup(h.dataDir(school)); err == nil && isNew {
			continue
		}
		if err := h.answerClock(ctx, school, answer); err != nil {
			h.print("%s: %s", school, err)
			failed = append(failed, school)
		}
	}
	if len(failed) > 0 {
		return fmt.Errorf("failed for %s: fix that, and repeat the command", strings.Join(failed, ", "))
	}
	return nil
}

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

// answerOffers answers those of some offers that are still open, and prints the offers that are open afterwards. An
// answer may end other offers, and may raise a new one, which the operator has to see first.
func (h *Host) answerOffers(ctx context.Context, dir string, seen []local.Offer, answer ClockAnswer) error {
	open := seen
	for _, o := range seen {
		really, isAnswered := answer.to(o)
		if !isAnswered || !slices.Contains(open, o) {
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
		open = c.Offers
	}

	for _, o := range open {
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

// to returns the true time of an offer's first entry, or "" to decline it. ok is false if the answer leaves it open.
func (a ClockAnswer) to(o local.Offer) (really string, ok bool) {
	if a.Offer != "" && a.Offer != o.ID {
		return "", false
	}
	if a.Accept {
		return o.Really, o.Really != ""
	}
	return a.Really, a.Decline || a.Really != ""
}

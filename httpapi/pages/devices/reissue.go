package devices

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/settings"
)

// reissueRoutes returns the page on which staff print a pupil's card again, or replace a lost card.
func (s *Pages) reissueRoutes() []auth.Route {
	p, pupil := page.New(s.Site, "", readReissue), access.Staff.About(access.Person)
	return []auth.Route{
		page.Get(paths.Reissue, pupil, p.Show),
		page.Post(paths.Reissue, pupil, p.Form(s.reissueCard)),
	}
}

func readReissue(r *page.Request, d *Reissue) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}

	var u attendance.User
	err = r.ReadState(func(tx *access.Scope) (err error) {
		if err := tx.NeedToReissue(id); err != nil {
			return err
		}
		u, err = tx.User(id)
		if err != nil {
			return err
		}
		d.Pupil, d.Day = page.PersonView(u), tx.Today().String()
		d.HasGate, d.HasChip = settings.Gate.IsOn(tx), u.Card != ""
		return nil
	})
	if err != nil || u.PrintedCard == "" {
		return err
	}

	// A card's code is a credential, so record who has seen it before showing it.
	if err := recordCards(r, 0, u); err != nil {
		return err
	}
	d.Card, err = drawCard(u)
	return err
}

func (s *Pages) reissueCard(r *page.Request, in *page.Form, _ *Reissue) (page.Next, error) {
	pupil, err := r.PathID()
	if err != nil {
		return nil, err
	}
	hadCard, err := people.ReissueCard(r.Context(), r.Caller, s.Auth.Rand, in.Key, pupil)
	if err != nil {
		return nil, err
	}
	if hadCard {
		return page.Done(paths.Reissue, "card_replaced").Naming(page.Details{User: pupil}), nil
	}
	return page.Done(paths.Reissue, "cards_issued").Naming(page.Details{User: pupil}), nil
}

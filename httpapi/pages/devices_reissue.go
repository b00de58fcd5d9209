package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// reissueRoutes returns the page on which staff print a pupil's card again, or replace a lost card.
func (s *Site) reissueRoutes() []auth.Route {
	p, pupil := newPage(s, "", readReissue), access.Staff.About(access.Person)
	return []auth.Route{
		get(reissuePath, pupil, p.show),
		post(reissuePath, pupil, p.form(s.reissueCard)),
	}
}

func readReissue(r *request, d *ui.Reissue) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}

	var u attendance.User
	err = r.readState(func(tx *access.Scope) (err error) {
		if err := tx.NeedToReissue(id); err != nil {
			return err
		}
		u, err = tx.User(id)
		if err != nil {
			return err
		}
		d.Pupil, d.Day = uiPerson(u), tx.Today().String()
		d.HasGate, d.HasChip = settings.Gate.IsOn(tx.ReadTx), u.Card != ""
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

func (s *Site) reissueCard(r *request, in *form, _ *ui.Reissue) (next, error) {
	pupil, err := r.PathID()
	if err != nil {
		return nil, err
	}
	hadCard, err := people.ReissueCard(r.Context(), r.Caller, s.Auth.Rand, in.key, pupil)
	if err != nil {
		return nil, err
	}
	if hadCard {
		return done(reissuePath, "card_replaced").naming(details{user: pupil}), nil
	}
	return done(reissuePath, "cards_issued").naming(details{user: pupil}), nil
}

package pages

import (
	"errors"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/risk"
	"github.com/hadir-school/hadir/ui"
)

// profileRoutes returns two overview pages: the school's profile, and how the school is reached over the network. They
// show the current settings, and link to the forms that change them.
func (s *Site) profileRoutes() []auth.Route {
	return []auth.Route{
		get(profilePath, access.Admins, newPage(s, "admin", s.readProfile).show),
		get(accessPath, access.Admins, newPage(s, "admin", s.readAccess).show).AboutMachine(),
	}
}

func (s *Site) readProfile(r *request, d *ui.Profile) error {
	var places ui.Places
	if err := errors.Join(s.readParams(r, &d.Params), readPlaces(r, &places)); err != nil {
		return err
	}
	d.Places = places.Places

	return r.readState(func(tx *access.Scope) error {
		// These are the limits of absence and lateness beyond which a pupil is listed as at risk.
		limits, err := risk.ReadLimits(tx.ReadTx)
		if err != nil {
			return err
		}
		for _, f := range limits.Fields() {
			d.Limits = append(d.Limits, ui.Tally{Name: f.Name, Count: *f.Value})
		}
		d.Counting = firstCounted(tx.Params())
		return nil
	})
}

// readAccess reads the school's domain and certificate, and how people reach the school from home.
func (s *Site) readAccess(r *request, d *ui.Access) error {
	return errors.Join(s.readAddress(r, &d.Address), s.readFromHome(r, &d.Home))
}

package pages

import (
	"maps"
	"net/http"
	"net/url"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/ui"
)

// This page configures access from home, which means from outside the school's network. The administrator chooses the
// way in which such requests arrive, the public address, and who may use it.

func (s *Site) fromHomeRoutes() []auth.Route {
	p := newPage(s, "admin", s.readFromHome)
	return []auth.Route{
		get(fromHomePath, access.Admins, p.show),
		post(fromHomePath, access.Admins, p.form(chooseWay)),
		post(fromHomePath+"/address", access.Admins, p.form(s.setPublicAddress)),
	}
}

func (s *Site) readFromHome(r *request, d *ui.FromHome) error {
	listener := s.Outside.State(r.Context()) // Requests from home arrive at a separate port.
	d.Local, d.IsPortTaken = "http://"+listener.Addr, listener.Err != nil

	return r.readState(func(tx *access.Scope) error {
		way, err := home.Read(tx.ReadTx, tx.Hosting())
		if err != nil {
			return err
		}
		fault, err := way.ReadFault(tx.ReadTx) // Why the public address does not lead to the school; "" if it does.
		if err != nil {
			return err
		}

		d.Way, d.AdmitsMembers = string(way.Way()), way.AdmitsMembers
		d.CheckIns = string(home.AtSchool)
		if way.AdmitsRemoteCheckIns() {
			d.CheckIns = string(home.Anywhere)
		}
		d.Origin, d.Last = way.Origin(), way.Address
		d.Fault = string(fault)

		// A submitted address replaces the stored address in the form.
		values := url.Values{"public_address": {way.Address}}
		maps.Copy(values, d.Values)
		d.Values = values
		return nil
	})
}

func chooseWay(r *request, in *form, _ *ui.FromHome) (next, error) {
	choice := home.Choice{
		Way: home.Way(in.text("way")), AdmitsMembers: in.text("members") != "",
		CheckIns: home.CheckIns(in.text("check_ins")),
	}
	return done(fromHomePath, "home_saved"), home.Choose(r.Context(), r.Caller, choice)
}

// askAboutCheckIns reads whether the administrator has yet to choose where members may check in.
func askAboutCheckIns(tx *access.Scope, d *ui.AdminHome) error {
	way, err := home.Read(tx.ReadTx, tx.Hosting())
	if err != nil {
		return err
	}
	d.AsksAboutCheckIns = way.AsksAboutCheckIns()
	return nil
}

// setPublicAddress checks whether the typed address leads to this school. If it does not, the page names the reason.
func (s *Site) setPublicAddress(r *request, in *form, d *ui.FromHome) (next, error) {
	// Valid with an error: the page names the problem even if it could not be stored.
	fault, err := s.Home.SetAddress(r.Context(), r.Caller, in.text("public_address"))
	d.Refused = string(fault)
	if err != nil {
		return nil, err
	}
	if fault != "" {
		return stay(http.StatusBadRequest), nil
	}
	return done(fromHomePath, "home_checked"), nil
}

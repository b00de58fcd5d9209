package servers

import (
	"maps"
	"net/http"
	"net/url"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/home"
)

// This page configures access from home, which means from outside the school's network. The administrator chooses the
// way in which such requests arrive, the public address, and who may use it.

func (s *Pages) fromHomeRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.ReadFromHome)
	return []auth.Route{
		page.Get(paths.FromHome, access.Admins, p.Show),
		page.Post(paths.FromHome, access.Admins, p.Form(chooseWay)),
		page.Post(paths.FromHome+"/address", access.Admins, p.Form(s.setPublicAddress)),
	}
}

// ReadFromHome fills d with the settings for access from home, and with the state of its listener.
func (s *Pages) ReadFromHome(r *page.Request, d *FromHome) error {
	listener := s.Outside.State(r.Context()) // Requests from home arrive at a separate port.
	d.Local, d.IsPortTaken = "http://"+listener.Addr, listener.Err != nil

	return r.ReadState(func(tx *access.Scope) error {
		way, err := home.Read(tx, tx.Hosting())
		if err != nil {
			return err
		}
		fault, err := way.ReadFault(tx) // Why the public address does not lead to the school; "" if it does.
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

func chooseWay(r *page.Request, in *page.Form, _ *FromHome) (page.Next, error) {
	choice := home.Choice{
		Way: home.Way(in.Get("way")), AdmitsMembers: in.Get("members") != "",
		CheckIns: home.CheckIns(in.Get("check_ins")),
	}
	return page.Done(paths.FromHome, "home_saved"), home.Choose(r.Context(), r.Caller, choice)
}

// setPublicAddress checks whether the typed address leads to this school. If it does not, the page names the reason.
func (s *Pages) setPublicAddress(r *page.Request, in *page.Form, d *FromHome) (page.Next, error) {
	// Valid with an error: the page names the problem even if it could not be stored.
	fault, err := s.Home.SetAddress(r.Context(), r.Caller, in.Get("public_address"))
	d.Refused = string(fault)
	if err != nil {
		return nil, err
	}
	if fault != "" {
		return page.Stay(http.StatusBadRequest), nil
	}
	return page.Done(paths.FromHome, "home_checked"), nil
}

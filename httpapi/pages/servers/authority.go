package servers

import (
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
)

// This page replaces the school's own certificate authority (CA), which phones install in order to trust the servers.

func (s *Pages) authorityRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.readAuthority)
	return []auth.Route{
		page.Get(paths.Authority, access.Admins, p.Show),
		page.Post(paths.Authority, access.Admins, p.Form(page.WithPassword(s.replaceAuthority))),
	}
}

func (s *Pages) readAuthority(r *page.Request, d *Authority) error {
	return r.ReadState(func(*access.Scope) error {
		served := s.Address.Served()
		// There is nothing to replace if the CA is unused. The exception is a CA that signs with its root key: a thief
		// of that key could impersonate any site to the Android phones that have installed the CA.
		if !served.OffersAuthority() && !served.HasRootKey {
			return nil
		}
		d.Name, d.Version = served.Name, served.Version
		d.HasRootKey = served.HasRootKey
		d.PageURL = "http://" + OwnHost(r.Request, served) + paths.Certificate
		return nil
	})
}

func (s *Pages) replaceAuthority(r *page.Request, in *page.Form, _ *Authority) (page.Next, error) {
	version, err := in.Number("version", 64)
	if err != nil {
		return nil, err
	}
	return page.Done(paths.Authority, "authority_replaced"), s.Address.ReplaceAuthority(r.Context(), r.Caller, version)
}

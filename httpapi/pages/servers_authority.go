package pages

import (
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/ui"
)

// This page replaces the school's own certificate authority (CA), which phones install in order to trust the servers.

func (s *Site) authorityRoutes() []auth.Route {
	p := newPage(s, "admin", s.readAuthority)
	return []auth.Route{
		get(authorityPath, access.Admins, p.show),
		post(authorityPath, access.Admins, p.form(withPassword(s.replaceAuthority))),
	}
}

func (s *Site) readAuthority(r *request, d *ui.Authority) error {
	return r.readState(func(*access.Scope) error {
		served := s.Address.Served()
		// There is nothing to replace if the CA is unused. The exception is a CA that signs with its root key: a thief
		// of that key could impersonate any site to the Android phones that have installed the CA.
		if !served.OffersAuthority() && !served.HasRootKey {
			return nil
		}
		d.Name, d.Version = served.Name, served.Version
		d.HasRootKey = served.HasRootKey
		d.PageURL = "http://" + ownHost(r.Request, served) + certificatePath
		return nil
	})
}

func (s *Site) replaceAuthority(r *request, in *form, _ *ui.Authority) (next, error) {
	version, err := in.number("version", 64)
	if err != nil {
		return nil, err
	}
	return done(authorityPath, "authority_replaced"), s.Address.ReplaceAuthority(r.Context(), r.Caller, version)
}

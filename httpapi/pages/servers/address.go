package servers

import (
	"errors"
	"net/netip"
	"net/url"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/items"
)

// On the Address page, an administrator gives the school a domain name, for which hadir orders a TLS certificate.
// Without a domain, the nodes use certificates from the school's own certificate authority.

func (s *Pages) addressRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.ReadAddress)
	return []auth.Route{
		page.Get(paths.Address, access.Admins, p.Show),
		page.Part(paths.Address+"/state", access.Admins, p.Part("addressstate")),
		page.Post(paths.Address, access.Admins, p.Form(s.setDomain)),
		page.Post(paths.Address+"/delete", access.Admins, p.Form(s.removeDomain)),
	}
}

// ReadAddress fills d with the address that this node serves, the stored settings and their certificate order.
func (s *Pages) ReadAddress(r *page.Request, d *Address) error {
	return r.ReadState(func(tx *access.Scope) error { return s.readDomain(r.Request, tx, d) })
}

// readDomain fills d with what this node serves now, and with the stored settings and their certificate order.
func (s *Pages) readDomain(r *auth.Request, tx *access.Scope, d *Address) error {
	served, zone := s.Address.Served(), page.Zone(tx.Params().Zone)
	d.Managed, d.Secure = served.Managed, r.Secure()
	d.URL, d.DomainURL = served.URL, served.DomainURL
	d.IsProxied = served.Proxy != ""
	if !served.OffersAuthority() {
		d.URL = s.PrintedURL(r)
	}
	// The validity of an ordered certificate replaces the validity of a certificate from a file.
	for _, valid := range []domain.Validity{served.File, served.Ordered} {
		if !valid.Until.IsZero() {
			d.Until = zone.Local(attendance.MillisOf(valid.Until))
			d.Expired = valid.Until.Before(r.Began)
		}
	}
	for _, p := range served.Ports {
		d.Ports = append(d.Ports, PortFault{Port: p.Port, Denied: p.Denied, Grave: p.Harm == domain.NoAddress})
	}
	d.Astray = (*Astray)(served.Astray) // It is set if the domain resolves to none of the school's servers.

	settings, order, err := s.Address.Read(tx)
	d.Sealed = errors.Is(err, items.ErrSealed) // The settings are encrypted with another cluster key.
	if err != nil && !d.Sealed {
		return err
	}
	// A copy is a cluster that was restored from a backup, and is not yet confirmed to replace the original.
	if d.IsCopy, err = backups.IsCopy(tx); err != nil {
		return err
	}
	d.Domain = settings.Domain
	// A new domain counts as being ordered even before the order starts, unless the last order has failed.
	isNewDomain := settings.Domain != "" && settings.Domain != served.Domain
	d.Ordering = order.Running || (isNewDomain && order.Fault == "")
	if order.Fault != "" && !order.Running {
		d.Failure = &OrderFailure{
			Key: string(order.Fault), Detail: order.Detail, Node: order.Node,
			Next: zone.Local(attendance.MillisOf(order.Next)),
		}
	}
	if d.Values == nil { // No form was submitted, so the form shows the stored settings.
		d.Values = url.Values{
			"domain": {settings.Domain}, "method": {string(settings.Method)}, "dns_server": {settings.Server},
			"key_name": {settings.KeyName}, "algorithm": {settings.Algorithm},
			"directory": {settings.Directory}, "root": {settings.Root},
		}
		if settings.KeepsPort {
			d.Values.Set("keeps_port", "on")
		}
	}
	return nil
}

func (s *Pages) setDomain(r *page.Request, in *page.Form, _ *Address) (page.Next, error) {
	return page.Done(paths.Address, "domain_saved"), s.Address.Set(r.Context(), r.Caller, in.Key, domain.Settings{
		Domain: in.Get("domain"), Method: domain.Method(in.Get("method")), Secret: in.Get("secret"),
		Server: in.Get("dns_server"), KeyName: in.Get("key_name"), Algorithm: in.Get("algorithm"),
		Directory: in.Get("directory"), Root: in.Get("root"), KeepsPort: in.Get("keeps_port") != "",
	})
}

func (s *Pages) removeDomain(r *page.Request, in *page.Form, _ *Address) (page.Next, error) {
	return page.Done(paths.Address, "domain_deleted"), s.Address.Remove(r.Context(), r.Caller, in.KeyFor("delete"))
}

// PrintedURL returns the school's URL for printouts. It avoids a domain that currently leads to no server.
func (s *Pages) PrintedURL(r *auth.Request) string {
	served := s.Address.Served()
	if served.Astray != nil { // The printed URL must work at once.
		served.DomainURL = ""
	}
	return SchoolURL(r, served)
}

// SchoolURL returns the school's URL on its own network. It uses the request's host only if no origin is configured.
func SchoolURL(r *auth.Request, served domain.Served) string {
	if origin := served.Origin(); origin != "" {
		return origin
	}
	if r.Secure() || served.Managed {
		return "https://" + reachableHost(r, served)
	}
	return "http://" + r.HTTP.Host
}

// reachableHost returns a host at which other devices can reach this node. That is the request's host, unless it is a
// loopback address and the node knows its own URL.
func reachableHost(r *auth.Request, served domain.Served) string {
	name := (&url.URL{Host: r.HTTP.Host}).Hostname()
	ip, _ := netip.ParseAddr(name)
	if own := served.URL; own != "" && (name == "localhost" || ip.IsLoopback()) {
		return strings.TrimPrefix(own, "https://")
	}
	return r.HTTP.Host
}

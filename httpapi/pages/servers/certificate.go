package servers

import (
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/ui"
	qr "github.com/piglig/go-qr"
)

// This page explains how to install the certificate of the school's own certificate authority (CA) on a phone or PC. It
// is also served over plain HTTP, because the device does not trust that CA yet.

func (s *Pages) certificateRoutes() []auth.Route {
	return []auth.Route{
		page.Get(paths.Certificate, access.Browsers, page.New(s.Site, "", s.readCertificate, "login").Show),
		page.File(paths.Certificate+"/hadir.crt", s.authorityFile),
	}
}

func (s *Pages) readCertificate(r *page.Request, d *Certificate) error {
	served := s.Address.Served()
	host := OwnHost(r.Request, served)
	*d = Certificate{
		Fingerprint: strings.ReplaceAll(served.Fingerprint, ":", " "), DomainURL: served.DomainURL,
		URL: "https://" + host, PageURL: "http://" + host + paths.Certificate,
		Name: served.Name, HasRootKey: served.HasRootKey, System: systemOf(r.HTTP.UserAgent()),
	}
	if login := r.Params.Text("login"); login != "" {
		d.SignInURL = page.URL(d.URL+paths.First, "login", login)
	}
	if !served.OffersAuthority() {
		d.Fingerprint, d.DomainURL = "", ""
	}
	var err error
	if d.Code, err = page.DrawQR(d.PageURL, qr.Medium); err != nil {
		return problem.NotFound("The name of the host is too long.")
	}
	if r.Secure() {
		return nil
	}

	// Over plain HTTP, send the page in a minimal layout (ui.Frame). The usual layout polls a URL that needs HTTPS.
	f := ui.Frame{Lang: page.LangOf(r.Request), Here: paths.Certificate}
	if err := s.ReadStructure(r.Context(), cluster.Read{}, func(tx structure.Reader) error {
		f.School = tx.Params().School
		return nil
	}); err != nil {
		s.Log.Debug("cannot read the frame of a page", "request", r.ID, "error", err)
	}
	return s.SendTemplate(r.Request, http.StatusOK, ui.TemplateOf(*d), f, *d)
}

// systemOf returns the system whose instructions fit a User-Agent, or "" if none is sure to fit. Safari on an iPad
// calls itself a Macintosh, so that browser gets all instructions.
func systemOf(agent string) string {
	switch {
	case strings.Contains(agent, "Android"):
		return "android"
	case strings.Contains(agent, "iPhone"), strings.Contains(agent, "iPad"):
		return "iphone"
	case strings.Contains(agent, "Windows"):
		return "windows"
	}
	return ""
}

// OwnHost returns a host at which this node presents a certificate from the school's own CA. It avoids the school's
// domain name, which has an ordered certificate.
func OwnHost(r *auth.Request, served domain.Served) string {
	host := reachableHost(r, served)
	if served.Domain != "" && strings.HasPrefix(host, served.Domain) {
		return strings.TrimPrefix(served.URL, "https://")
	}
	return host
}

func (s *Pages) authorityFile(r *auth.Request) error {
	authority := s.Address.Served().Authority
	if authority == nil {
		return problem.NotFound("This node has no certificate authority.")
	}
	r.Header().Set("Content-Disposition", `attachment; filename="hadir.crt"`)
	return r.Send(http.StatusOK, "application/x-x509-ca-cert", authority)
}

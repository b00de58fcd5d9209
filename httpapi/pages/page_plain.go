package pages

import (
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/ui"
)

// Plain serves pages that need neither a node nor a caller, such as the setup pages.
type Plain struct{ site *Site }

// NewPlain returns a Plain.
func NewPlain(h hosting.Hosting) (Plain, error) {
	site, err := New(Config{Cluster: access.Cluster{Hosting: h}})
	return Plain{site}, err
}

// Send sends a page in the language of the browser.
func (p Plain) Send(req *web.Request, status int, page any) error {
	r := &auth.Request{Request: req}
	keepLang(r)
	f := ui.Frame{Lang: langOf(r), Here: r.HTTP.URL.EscapedPath()}
	return p.site.send(r, status, ui.TemplateOf(page), f, page)
}

// SendAsset sends a file of the pages by its name below /assets/.
func (p Plain) SendAsset(r *web.Request, name string) error {
	r.Match(map[string]string{"name": name}, 0)
	return p.site.asset(&auth.Request{Request: r})
}

// SendManifest sends the manifest that every page refers to.
func (p Plain) SendManifest(r *web.Request) error { return p.site.manifest(&auth.Request{Request: r}) }

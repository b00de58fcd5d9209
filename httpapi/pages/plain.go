package pages

import (
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/ui"
)

// Plain serves pages that need neither a node nor a caller, such as the setup pages.
type Plain struct{ site *page.Site }

// NewPlain returns a Plain.
func NewPlain(h hosting.Hosting) (Plain, error) {
	site, err := New(Config{Cluster: access.Cluster{Hosting: h}})
	if err != nil {
		return Plain{}, err
	}
	return Plain{site.Site}, nil
}

// Send sends a page in the language of the browser.
func (p Plain) Send(req *web.Request, status int, view any) error {
	r := &auth.Request{Request: req}
	page.KeepLang(r)
	f := ui.Frame{Lang: page.LangOf(r), Here: r.HTTP.URL.EscapedPath()}
	return p.site.SendTemplate(r, status, ui.TemplateOf(view), f, view)
}

// SendAsset sends a file of the pages by its name below /assets/.
func (p Plain) SendAsset(r *web.Request, name string) error {
	r.Match(map[string]string{"name": name}, 0)
	return p.site.SendAsset(&auth.Request{Request: r})
}

// SendManifest sends the manifest that every page refers to.
func (p Plain) SendManifest(r *web.Request) error {
	return p.site.SendManifest(&auth.Request{Request: r})
}

// Language returns the translations for exported files in the language with the given tag, such as "id".
func Language(tag string) sheet.Language {
	lang, _ := ui.ParseLang(tag)
	return lang
}

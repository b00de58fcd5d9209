package pages

import (
	"errors"
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
	"github.com/hadir-school/hadir/ui/guide"
)

// This file serves the user guide, which is built into the binary, in the reader's language.

func (s *Site) guideRoutes() []auth.Route {
	p := page.New(s.Site, "", readGuide)
	picture := func(r *auth.Request) error { return sendPicture(r, r.Var("lang"), r.Var("name")) }
	return []auth.Route{
		page.Get(guide.Path, access.Browsers, p.Show).FromHome(),
		page.Get(guide.Path+"/{page}", access.Browsers, p.Show).FromHome(),
		page.File(guide.Path+"/images/{lang}/{name}", picture).FromHome(),
	}
}

func readGuide(r *page.Request, d *ui.Guide) (err error) {
	*d, err = openGuide(r.Request, r.Var("page"))
	return err
}

// IsGuide reports whether a path belongs to the guide.
func IsGuide(path string) bool { return strings.HasPrefix(path+"/", guide.Path+"/") }

// SendGuide sends the page or the picture of the guide that a request names. It needs no cluster state.
func (p Plain) SendGuide(req *web.Request) error {
	r := &auth.Request{Request: req}
	name := strings.TrimPrefix(strings.TrimPrefix(req.HTTP.URL.Path, guide.Path), "/")
	if picture, ok := strings.CutPrefix(name, "images/"); ok {
		lang, name, _ := strings.Cut(picture, "/")
		return sendPicture(r, lang, name)
	}
	page, err := openGuide(r, name)
	if err != nil {
		return err
	}
	return p.Send(req, http.StatusOK, page)
}

func openGuide(r *auth.Request, name string) (ui.Guide, error) {
	page, err := guide.Open(page.LangOf(r).Guide(), name)
	if errors.Is(err, guide.ErrNotFound) {
		err = problem.NotFound("The guide has no such page.")
	}
	return ui.Guide{Page: page}, err
}

func sendPicture(r *auth.Request, lang, name string) error {
	picture, err := guide.Picture(lang, name)
	if errors.Is(err, guide.ErrNotFound) {
		return problem.NotFound("The guide has no such picture.")
	}
	if err != nil {
		return err
	}
	r.Header().Set("Cache-Control", "public, max-age=86400")
	return r.Send(http.StatusOK, "image/png", picture)
}

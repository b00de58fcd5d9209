package pages

import (
	"errors"
	"net/http"

	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/problem"
	"hadir/ui"
	"hadir/ui/guide"
)

func (s *Site) guideRoutes() []auth.Route {
	return []auth.Route{
		get(guide.Path, access.Browsers, screenOf(s, "", readGuide)),
		get(guide.Path+"/{page}", access.Browsers, screenOf(s, "", readGuide)),
		file(guide.Path+"/images/{lang}/{name}", guidePicture),
	}
}

func readGuide(r *auth.Request) (ui.Guide, error) {
	page, err := guide.Open(string(langOf(r)), r.Var("page"))
	if errors.Is(err, guide.ErrNotFound) {
		err = problem.NotFound("The guide has no such page.")
	}
	return ui.Guide{Page: page}, err
}

func guidePicture(r *auth.Request) error {
	picture, err := guide.Picture(r.Var("lang"), r.Var("name"))
	if errors.Is(err, guide.ErrNotFound) {
		return problem.NotFound("The guide has no such picture.")
	}
	if err != nil {
		return err
	}
	r.Header().Set("Cache-Control", "public, max-age=86400")
	return r.Send(http.StatusOK, "image/png", picture)
}

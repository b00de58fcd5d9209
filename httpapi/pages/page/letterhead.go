package page

import (
	"errors"
	"net/http"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/site/letterhead"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// readLetterhead returns the letterhead for the frame of a page.
func readLetterhead(tx structure.Reader) (ui.Letterhead, error) {
	l, err := letterhead.Get(tx)
	if err != nil {
		return ui.Letterhead{}, err
	}
	return ui.Letterhead{
		Logo: ui.LogoURL(letterhead.LogoTag(tx)), Above: l.Above, Address: l.Address, Place: l.Place,
		Phone: l.Phone, Dial: l.Dial(),
	}, nil
}

// logo sends the school's logo. It needs no session, because the sign-in page shows the logo. If tag identifies the
// current logo, or one that a closed month prints, the browser may cache the response for ever.
func (s *Site) logo(r *auth.Request, tag string) error {
	var picture []byte
	var media string
	var hasTag bool
	if err := s.ReadStructure(r.Context(), cluster.Read{}, func(tx structure.Reader) (err error) {
		picture, media, err = letterhead.FormerLogo(tx, tag)
		hasTag = err == nil || tag == letterhead.LogoTag(tx)
		if !errors.Is(err, store.ErrNotFound) {
			return err
		}
		picture, media, err = letterhead.Logo(tx)
		return err
	}); err != nil {
		return err
	}
	if hasTag {
		r.Header().Set("Cache-Control", cacheForEver)
	}
	return r.Send(http.StatusOK, media, picture)
}

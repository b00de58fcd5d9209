package pages

import (
	"net/http"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/site/letterhead"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// logoPrefix begins the asset name of the school's logo. The logo is served as an asset, because a kiosk caches assets
// for use without a connection.
const logoPrefix = "logo."

// readLetterhead returns the letterhead for the frame of a page.
func readLetterhead(tx *store.ReadTx) (ui.Letterhead, error) {
	l, err := letterhead.Get(tx)
	if err != nil {
		return ui.Letterhead{}, err
	}
	d := ui.Letterhead{Above: l.Above, Address: l.Address, Place: l.Place, Phone: l.Phone, Dial: l.Dial()}
	if tag := letterhead.LogoTag(tx); tag != "" {
		d.Logo = "/assets/" + logoPrefix + tag
	}
	return d, nil
}

// logo sends the school's logo. It needs no session, because the sign-in page shows the logo. If tag identifies the
// current logo, the browser may cache the response for ever.
func (s *Site) logo(r *auth.Request, tag string) error {
	var picture []byte
	var media string
	var isCurrent bool
	if _, err := s.Node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) (err error) {
		isCurrent = tag == letterhead.LogoTag(tx)
		picture, media, err = letterhead.Logo(tx)
		return err
	}); err != nil {
		return err
	}
	if isCurrent {
		r.Header().Set("Cache-Control", cacheForEver)
	}
	return r.Send(http.StatusOK, media, picture)
}

package pages

import (
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/school/access"
	"hadir/school/problem"
	"hadir/school/site/letterhead"
	"hadir/store"
	"hadir/ui"
)

const (
	letterheadPath = "/admin/letterhead"
	// logoPrefix begins the name of the logo among the assets, which a kiosk keeps for times without a connection.
	logoPrefix = "logo."
	// logoTimeout leaves time to send a photo over a slow link.
	logoTimeout = 2 * time.Minute
)

var letterheadPage = adminPage{key: "letterhead", path: letterheadPath, routes: (*Site).letterheadRoutes}

func (s *Site) letterheadRoutes() []auth.Route {
	remove := submit(letterheadPath, "changed", s.showLetterhead, deleteLogo)
	return []auth.Route{
		get(letterheadPath, access.Admins, blank(s.showLetterhead)),
		post(letterheadPath, access.Admins, submit(letterheadPath, "changed", s.showLetterhead, setLetterhead)),
		upload(letterheadPath+"/logo", letterhead.MaxUpload, s.setLogo),
		post(letterheadPath+"/logo/delete", access.Admins, remove),
	}
}

// readLetterhead returns the letterhead for the frame of a page.
func readLetterhead(tx *store.ReadTx) (ui.Letterhead, error) {
	l, err := letterhead.Get(tx)
	d := ui.Letterhead{Above: l.Above, Address: l.Address, Place: l.Place, Phone: l.Phone, Dial: l.Dial()}
	if tag := letterhead.LogoTag(tx); tag != "" {
		d.Logo = "/assets/" + logoPrefix + tag
	}
	return d, err
}

func (s *Site) showLetterhead(r *auth.Request, status int, in ui.Inputs) error {
	return s.showLetterheadPage(r, status, ui.LetterheadPage{Inputs: in})
}

func (s *Site) showLetterheadPage(r *auth.Request, status int, d ui.LetterheadPage) error {
	if err := readInputs(r, &d.Inputs, func(tx *access.Scope) error {
		l, err := letterhead.Get(tx.ReadTx)
		if d.Values == nil {
			d.Values = url.Values{
				"above": {strings.Join(l.Above, "\n")}, "address": {strings.Join(l.Address, "\n")},
				"place": {l.Place}, "principal": {l.Principal}, "principal_nip": {l.NIP}, "school_phone": {l.Phone},
			}
		}
		return err
	}); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func setLetterhead(r *auth.Request, in *form) error {
	return letterhead.Set(r.Context(), r.Caller, in.key, letterhead.Letterhead{
		Above: letterhead.Lines(in.text("above")), Address: letterhead.Lines(in.text("address")),
		Place: in.text("place"), Principal: in.text("principal"), NIP: in.text("principal_nip"),
		Phone: in.text("school_phone"),
	})
}

func deleteLogo(r *auth.Request, in *form) error {
	return letterhead.DeleteLogo(r.Context(), r.Caller, in.keyFor("logo"))
}

// logoErrors has the end of the key of the text for each reason to refuse a file.
var logoErrors = map[error]string{
	letterhead.ErrNoFile: "missing", letterhead.ErrSVG: "svg", letterhead.ErrHEIC: "heic",
	letterhead.ErrFormat: "format", letterhead.ErrDamaged: "damaged", letterhead.ErrPixels: "large",
}

// setLogo stores an upload under a new key each time: to store it twice does no harm.
func (s *Site) setLogo(r *auth.Request) error {
	key, err := r.NewKey()
	if err != nil {
		return err
	}
	r.ReadWithin(logoTimeout)
	fields, err := readUpload(r, "logo")
	r.WriteWithin(web.ResponseTimeout)
	if err == nil {
		err = letterhead.SetLogo(r.Context(), r.Caller, key, fields["logo"])
	}
	if err == nil {
		return did(r, letterheadPath, "changed")
	}

	var d ui.LetterheadPage
	if problem.IsCode(err, problem.CodeTooLarge) {
		d.LogoError = "large"
	}
	for reason, text := range logoErrors {
		if errors.Is(err, reason) {
			d.LogoError, err = text, invalid.New("logo", invalid.Malformed)
		}
	}
	return retry(r, key, err, func(f ui.Form, status int) error {
		d.Form = f
		return s.showLetterheadPage(r, status, d)
	})
}

// logo sends the logo to anyone, because the sign-in page has it. The present tag may be cached for ever.
func (s *Site) logo(r *auth.Request, tag string) error {
	var picture []byte
	var media string
	var isPresent bool
	if _, err := s.Node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) (err error) {
		isPresent = tag == letterhead.LogoTag(tx)
		picture, media, err = letterhead.Logo(tx)
		return err
	}); err != nil {
		return err
	}
	if isPresent {
		r.Header().Set("Cache-Control", cacheForEver)
	}
	return r.Send(http.StatusOK, media, picture)
}

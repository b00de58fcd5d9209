package admin

import (
	"errors"
	"net/url"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/internal/picture"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/letterhead"
)

// This file contains the page for the letterhead of printed reports: the school's logo and address, and the name and
// staff number (NIP) of the principal who signs them.

// logoTimeout leaves time to send a photo over a slow link.
const logoTimeout = 2 * time.Minute

func (s *Pages) letterheadRoutes() []auth.Route {
	p := page.New(s.Site, "admin", readLetterheadPage)
	return []auth.Route{
		page.Get(paths.Letterhead, access.Admins, p.Show),
		page.Upload(paths.Letterhead, letterhead.MaxUpload, p.Upload(saveLetterhead)),
	}
}

func readLetterheadPage(r *page.Request, d *LetterheadPage) error {
	return r.ReadState(func(tx *access.Scope) error {
		l, err := letterhead.Get(tx)
		if err != nil {
			return err
		}
		if d.Values == nil {
			d.Values = url.Values{
				"above": {strings.Join(l.Above, "\n")}, "address": {strings.Join(l.Address, "\n")},
				"place": {l.Place}, "principal": {l.Principal}, "principal_nip": {l.NIP}, "school_phone": {l.Phone},
			}
		}
		return nil
	})
}

// logoErrors maps each reason to refuse a logo to the suffix that selects the page's error message.
var logoErrors = map[error]string{
	picture.ErrSVG: "svg", picture.ErrHEIC: "heic",
	picture.ErrFormat: "format", picture.ErrDamaged: "damaged", picture.ErrPixels: "large",
}

// saveLetterhead saves the text of the letterhead, and replaces or removes the logo if the form asks for that. It
// validates both before it stores either.
func saveLetterhead(r *page.Request, in *page.Form, d *LetterheadPage) (page.Next, error) {
	file, err := readLetterheadForm(r, in)
	if len(in.Values) > 0 {
		d.Values = in.Values
	}
	if problem.IsCode(err, problem.CodeTooLarge) {
		d.LogoError = "large"
	}
	if err != nil {
		return nil, err
	}

	logo, err := convertLogo(r, file, d)
	if err != nil {
		return nil, err
	}
	if err := letterhead.Set(r.Context(), r.Caller, in.Key, letterhead.Letterhead{
		Above: letterhead.Lines(in.Get("above")), Address: letterhead.Lines(in.Get("address")),
		Place: in.Get("place"), Principal: in.Get("principal"), NIP: in.Get("principal_nip"),
		Phone: in.Get("school_phone"),
	}); err != nil {
		return nil, err
	}

	switch {
	case logo != nil:
		err = letterhead.SetLogo(r.Context(), r.Caller, in.KeyFor("logo"), logo)
	case in.Values.Has("remove_logo"):
		err = letterhead.DeleteLogo(r.Context(), r.Caller, in.KeyFor("logo"))
	}
	return page.Done(paths.Letterhead, "letterhead_saved").Naming(page.Details{Name: in.Get("principal")}), err
}

// convertLogo returns the logo in an uploaded file, or nil if the file is empty. It shows a refusal's reason in d.
func convertLogo(r *page.Request, file []byte, d *LetterheadPage) (*letterhead.ConvertedLogo, error) {
	if len(file) == 0 {
		return nil, nil
	}
	logo, err := letterhead.ConvertLogo(r.Context(), file)
	for reason, text := range logoErrors {
		if errors.Is(err, reason) {
			d.LogoError = text
			return nil, invalid.New("logo", invalid.Malformed)
		}
	}
	return logo, err
}

// readLetterheadForm reads the text fields into in, and returns the file of the logo, if there is one. After an error,
// in has the fields that precede it.
func readLetterheadForm(r *page.Request, in *page.Form) (logo []byte, err error) {
	if !strings.HasPrefix(r.HTTP.Header.Get("Content-Type"), "multipart/") {
		in.Values, err = page.ReadForm(r.Request)
		return nil, err
	}

	r.ReadWithin(logoTimeout)
	// Valid with an error: fields has the text that precedes a file that is too large.
	fields, err := page.ReadUpload(r, "above", "address", "school_phone", "place", "principal", "principal_nip",
		"remove_logo", "logo")
	r.WriteWithin(web.ResponseTimeout)

	in.Values = make(url.Values)
	for name, content := range fields {
		if name != "logo" {
			in.Values.Set(name, string(content))
		}
	}
	return fields["logo"], err
}

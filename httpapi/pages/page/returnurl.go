package page

import (
	"net/url"

	"github.com/hadir-school/hadir/httpapi/auth"
)

// maxReturnURL keeps a redirect within the 4 KiB that nginx allows for response headers. Escaping can triple the
// length.
const maxReturnURL = 900

// ReturnURL returns the path and query of ref if that is a page of this site, and "" otherwise. It removes the success
// message of an earlier form, which the user would take for the result of the latest form.
func (s *Site) ReturnURL(ref string) string {
	u, err := url.Parse(ref)
	if err != nil || u.Scheme != "" || u.Host != "" || !s.IsPage(u.Path) {
		return ""
	}

	query := u.Query()
	query.Del("did")
	query.Del("min_index")
	query.Del(PhotoParam) // It belongs to the success message, and its note may be gone.
	to := (&url.URL{Path: u.Path, RawQuery: query.Encode()}).String()
	if len(to) > maxReturnURL {
		return ""
	}
	return to
}

// FormPage returns the URL of the page from which a form was sent, or "" if that is unknown. The host needs no check,
// because forms from other sites are refused.
func (s *Site) FormPage(r *auth.Request) string {
	from, err := url.Parse(r.HTTP.Referer())
	if err != nil || from.Path == "" {
		return ""
	}
	return s.ReturnURL(from.RequestURI())
}

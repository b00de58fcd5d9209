package page

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Next is the step that follows an action. If it sends no response, the page is shown.
type Next func(r *Request) error

// refused returns the step that follows a failed action. After a server error, the outcome may be unknown, so the form
// keeps its idempotency key. Otherwise the form gets a new key, because a retry with the old key may repeat the
// refusal.
func refused(key string, why error) Next {
	return func(r *Request) error {
		if err := r.Refuse(why); err != nil {
			return err
		}
		if r.PageStatus >= http.StatusInternalServerError {
			r.Inputs.Form.Key = key
		}
		return nil
	}
}

// Done redirects to path, and makes that page show the success message with the text key "did."+what. The URL carries
// the Raft index of the change, so any node shows the page with the change applied.
//
// path may contain the variables of [Request.Expand]. params are further query parameters, as pairs of name and value.
// [Next.Naming] adds the saved values to the message.
func Done(path, what string, params ...string) Next {
	return func(r *Request) error {
		r.sendDetails(what)
		to := r.Expand(path)
		index := strconv.FormatUint(r.Trace().Index, 10)
		return r.Redirect(URL(to, slices.Concat([]string{"did", what, "min_index", index}, params, r.Receipt)...))
	}
}

// Expand replaces the variables {id}, {date} and {job} in a path with those of the request.
func (r *Request) Expand(path string) string {
	return strings.NewReplacer("{id}", r.Var("id"), "{date}", r.Var("date"), "{job}", r.Var("job")).Replace(path)
}

// Returning adds the parameter return to href, so that the form on that page redirects to path after it is saved. The
// form must include the template "return", and its action must call Form.OrReturn.
func Returning(href, path string) string {
	separator := "?"
	if strings.Contains(href, "?") {
		separator = "&"
	}
	return href + separator + url.Values{"return": {path}}.Encode()
}

// OrReturn redirects to the path in the form's field return, with the success message what. If the form has no such
// path, OrReturn returns usual.
func (f *Form) OrReturn(what string, usual Next) Next {
	if path := IfLocal(f.Get("return")); path != "" {
		return Done(path, what)
	}
	return usual
}

// IfLocal returns path if it is a plain path on this site, and "" for any other URL.
func IfLocal(path string) string {
	if !LocalPath.MatchString(path) {
		return ""
	}
	return path
}

// GoTo redirects to a URL as it is.
func GoTo(href string) Next {
	return func(r *Request) error { return r.Redirect(href) }
}

// Stay shows the page with what the action has put into its data, such as a question, or a secret that is shown once.
func Stay(status int) Next {
	return func(r *Request) error {
		r.PageStatus = status
		return nil
	}
}

// ErrorPage shows an error without the form, because the form is not its cause.
func ErrorPage(err error) Next {
	return func(*Request) error { return err }
}

// LocalPath matches the paths to which a form may redirect after saving. It cannot match the URL of another site, such
// as //example.com.
var LocalPath = regexp.MustCompile(`^(/|(/[a-z0-9-]+)+)$`)

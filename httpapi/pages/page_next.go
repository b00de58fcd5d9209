package pages

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// next is the step that follows an action. If it sends no response, the page is shown.
type next func(r *request) error

// refused returns the step that follows a failed action. After a server error, the outcome may be unknown, so the form
// keeps its idempotency key. Otherwise the form gets a new key, because a retry with the old key may repeat the
// refusal.
func refused(key string, why error) next {
	return func(r *request) error {
		if err := r.refuse(why); err != nil {
			return err
		}
		if r.status >= http.StatusInternalServerError {
			r.inputs.Form.Key = key
		}
		return nil
	}
}

// done redirects to path, and makes that page show the success message with the text key "did."+what. The URL carries
// the Raft index of the change, so any node shows the page with the change applied.
//
// path may contain the variables of [request.expand]. params are further query parameters, as pairs of name and value.
// [next.naming] adds the saved values to the message.
func done(path, what string, params ...string) next {
	return func(r *request) error {
		r.sendDetails(what)
		to := r.expand(path)
		index := strconv.FormatUint(r.Trace().Index, 10)
		return r.Redirect(address(to, slices.Concat([]string{"did", what, "min_index", index}, params, r.receipt)...))
	}
}

// expand replaces the variables {id}, {date} and {job} in a path with those of the request.
func (r *request) expand(path string) string {
	return strings.NewReplacer("{id}", r.Var("id"), "{date}", r.Var("date"), "{job}", r.Var("job")).Replace(path)
}

// returning adds the parameter return to href, so that the form on that page redirects to path after it is saved. The
// form must include the template "return", and its action must call form.orReturn.
func returning(href, path string) string {
	separator := "?"
	if strings.Contains(href, "?") {
		separator = "&"
	}
	return href + separator + url.Values{"return": {path}}.Encode()
}

// orReturn redirects to the path in the form's field return, with the success message what. If the form has no such
// path, orReturn returns usual.
func (f *form) orReturn(what string, usual next) next {
	if path := ifLocal(f.text("return")); path != "" {
		return done(path, what)
	}
	return usual
}

// ifLocal returns path if it is a plain path on this site, and "" for any other URL.
func ifLocal(path string) string {
	if !localPath.MatchString(path) {
		return ""
	}
	return path
}

// goTo redirects to a URL as it is.
func goTo(href string) next {
	return func(r *request) error { return r.Redirect(href) }
}

// stay shows the page with what the action has put into its data, such as a question, or a secret that is shown once.
func stay(status int) next {
	return func(r *request) error {
		r.status = status
		return nil
	}
}

// errorPage shows an error without the form, because the form is not its cause.
func errorPage(err error) next {
	return func(*request) error { return err }
}

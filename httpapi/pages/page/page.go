package page

import "github.com/hadir-school/hadir/httpapi/auth"

// Page builds the handlers of one page. T is its view: a struct with a template of the same name.
//
// The compiler copies these methods for each of more than 100 views, so they only connect a view to a [Request], which
// does the work.
type Page[T any] struct {
	site   *Site
	nav    string
	params []string
	read   func(r *Request, d *T) error
}

// Action processes a submitted form, and returns the next step. If it returns an error, the step is ignored, and the
// page is shown again with what the action has put into d.
type Action[T any] func(r *Request, in *Form, d *T) (Next, error)

// New returns a page. nav is its item in the navigation, or "". read fills its view, and may be nil. params are the
// query parameters that it knows; it ignores all others.
func New[T any](s *Site, nav string, read func(r *Request, d *T) error, params ...string) Page[T] {
	return Page[T]{site: s, nav: nav, params: params, read: read}
}

// NoView is the view of a form without a page of its own.
type NoView struct{}

// NoPage returns the page for forms that appear on several pages, such as the buttons of a row. Their errors get the
// error page.
func (s *Site) NoPage() Page[NoView] { return New[NoView](s, "", nil) }

// begin returns the request that fills and sends d.
func (p Page[T]) begin(req *auth.Request, d *T) *Request {
	r := newRequest(p.site, req, p.nav, p.params, d)
	if p.read != nil {
		r.readView = func() error { return p.read(r, d) }
	}
	return r
}

// Show is the handler of the whole page.
func (p Page[T]) Show(req *auth.Request) error { return p.begin(req, new(T)).sendPage() }

// Part returns the handler that sends one template of the page, which JavaScript inserts into the open page.
func (p Page[T]) Part(template string) Handler {
	return func(req *auth.Request) error { return p.begin(req, new(T)).sendPart(template) }
}

// Download returns the handler of a link to a file, which has the parameters of the page.
func (p Page[T]) Download(open func(r *Request) (Attachment, error)) Handler {
	return func(req *auth.Request) error { return p.begin(req, new(T)).sendFile(open) }
}

// Form returns the handler of one of the page's forms.
func (p Page[T]) Form(act Action[T]) Handler {
	return func(req *auth.Request) error {
		in, err := parseForm(req)
		if err != nil {
			return err
		}
		return p.take(req, in, act)
	}
}

// Upload returns the handler of a form with files. The action reads them with ReadUpload, so that the page can explain
// a file that is too large. Each upload has a new idempotency key.
func (p Page[T]) Upload(act Action[T]) Handler {
	return func(req *auth.Request) error {
		key, err := req.NewKey()
		if err != nil {
			return err
		}
		return p.take(req, &Form{Key: key}, act)
	}
}

// take runs an action, and responds as its result demands.
func (p Page[T]) take(req *auth.Request, in *Form, act Action[T]) error {
	d := new(T)
	r := p.begin(req, d)
	r.keepInput(in)

	then, err := act(r, in, d)
	if err != nil {
		then = refused(in.Key, err)
	}
	return r.follow(then)
}

// ShowWith returns the step that shows p with the view d, in place of the page whose form was sent.
func (p Page[T]) ShowWith(status int, d T) Next {
	return func(from *Request) error {
		r := p.begin(from.Request, &d)
		r.PageStatus = status
		return r.sendPage()
	}
}

// WithPassword returns an action that first checks the caller's password, from the template currentpassword. Each
// action that hands out the cluster key or replaces the certificate authority needs it, because these outlive every
// session.
func WithPassword[T any](act Action[T]) Action[T] {
	return func(r *Request, in *Form, d *T) (Next, error) {
		if err := r.Site.Auth.ConfirmPassword(r.Request, in.Get("current_password")); err != nil {
			return nil, err
		}
		return act(r, in, d)
	}
}

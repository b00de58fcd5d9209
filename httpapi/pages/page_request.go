package pages

import (
	"errors"
	"maps"
	"net/http"
	"reflect"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// request is a request that shows a page or submits one of its forms.
type request struct {
	*auth.Request
	site     *Site
	query    *input.Query
	minIndex uint64     // Raft index of the change that has led here; reads must include it
	inputs   *ui.Inputs // points into the page's view; nil if the view does not embed ui.Inputs
	isLive   bool       // the page refreshes its data, so it is never marked as stale
	status   int        // the HTTP status with which the page will be sent
	nav      string     // the navigation item to highlight
	receipt  []string   // name-value pairs that done adds to the URL of its redirect
	details  *details   // the saved values that the success message lists; nil for none
	undoKey  string     // see [next.undoable]

	view     any          // a pointer to the page's view
	readView func() error // fills view; nil if the page reads nothing

	// days is set by a page that shows the attendance of other days than today. The page then warns if the times on one
	// of those days await correction after a wrong server clock.
	days attendance.DayRange

	// parts is set by a printout that can be a step of the checklist for setting up the school; see endsTask.
	parts ui.PrintParts
}

// newRequest returns the request for a page that knows the query parameters params. view is a pointer to the page's
// view. The parameters did and min_index come from a form that has succeeded.
func newRequest(s *Site, req *auth.Request, nav string, params []string, view any) *request {
	r := &request{Request: req, site: s, status: http.StatusOK, nav: nav, view: view}
	common := []string{"lang", "did", "min_index", "return", photoParam}
	r.query = readQuery(req.HTTP.URL.RawQuery, append(common, params...)...)
	r.minIndex = r.query.Number("min_index", 0, input.MaxID, 0)
	if v, ok := view.(interface{ OwnInputs() *ui.Inputs }); ok {
		r.inputs = v.OwnInputs()
		r.inputs.Return = ifLocal(r.query.Text("return"))
	}
	return r
}

// keepInput copies a submitted form into the view, without its passwords, so that a refused form keeps its input.
func (r *request) keepInput(in *form) {
	if r.inputs == nil {
		return
	}
	r.inputs.Return = ifLocal(in.text("return"))
	if !in.values.Has("delete") { // After a deletion the main form keeps its defaults.
		r.inputs.Values = maps.Clone(in.values)
		maps.DeleteFunc(r.inputs.Values, func(name string, _ []string) bool { return input.IsPassword(name) })
	}
}

// follow runs the step that follows an action. If that step sends no response, follow sends the page.
func (r *request) follow(then next) error {
	if err := then(r); err != nil || r.Status() != 0 {
		return err
	}
	return r.sendPage()
}

// fill adds the success message and an idempotency key to the view, and then calls the page's reader.
func (r *request) fill() (err error) {
	keepLang(r.Request)
	if r.inputs != nil {
		r.inputs.Form.Done = r.query.Text("did")
		r.readPhotoOffer(&r.inputs.Form)
		if err := r.readDetails(&r.inputs.Form); err != nil {
			return err
		}
	}
	if r.inputs != nil && r.inputs.Form.Key == "" {
		r.inputs.Form.Key, err = r.NewKey()
	}
	if err != nil || r.readView == nil {
		return err
	}
	return r.readView()
}

// sendPage sends the whole page, unless its reader has responded itself, as with a redirect.
func (r *request) sendPage() error {
	if err := r.fill(); err != nil || r.Status() != 0 {
		return err
	}
	if r.endsTask() {
		if err := r.site.AfterTask(r); err != nil {
			return err
		}
	}
	return r.site.screen(r.Request, r.status, r.nav, r.days, r.viewValue())
}

// sendPart sends one template of the page.
func (r *request) sendPart(template string) error {
	if err := r.fill(); err != nil {
		return err
	}
	return r.site.send(r.Request, r.status, template, r.site.frame(r.Request), r.viewValue())
}

// sendFile validates the query, and sends the file that open returns.
func (r *request) sendFile(open func(r *request) (attachment, error)) error {
	if err := r.query.Done(); err != nil {
		return err
	}
	file, err := open(r)
	if err != nil {
		return err
	}
	return file.send(r)
}

// viewValue returns the view itself. Package ui selects the template by the name of its type.
func (r *request) viewValue() any { return reflect.ValueOf(r.view).Elem().Interface() }

// endsTask reports whether the page shows that an action has succeeded. If a printout is split into parts, only the
// last part counts.
func (r *request) endsTask() bool {
	if r.inputs == nil {
		return false
	}
	if r.parts.IsDivided() {
		return r.parts.Next() == ""
	}
	return r.inputs.Form.Done != ""
}

// refuse shows an error above the form: it sets the page's error text, invalid fields and HTTP status, and returns nil.
// It returns why instead if the error belongs on the error page: when other input cannot fix it, or when the page's
// data does not embed ui.Inputs.
func (r *request) refuse(why error) error {
	p := problem.Of(why)
	switch p.Code {
	case problem.CodeUnauthenticated, problem.CodeCrossOrigin, problem.CodeNotFound, problem.CodeMethod,
		problem.CodeInternal:
		return why
	}
	if r.inputs == nil || (p.Code == problem.CodeForbidden && !p.Rule.DependsOnInput()) {
		return why
	}

	r.Fail(p, why)
	r.status = p.Status()
	r.inputs.Form.Problem = problemKey(p)
	if taken, ok := errors.AsType[people.TakenError](why); ok {
		r.inputs.Form.Holder = taken.Name
	}
	for _, field := range p.Fields {
		r.inputs.Form.Wrong = append(r.inputs.Form.Wrong, field.Name)
	}
	if len(p.Fields) > 0 && hasTwelveHourTime(r.inputs.Values) {
		r.inputs.Form.Problem = "twelve_hour"
	}
	return nil
}

// refuseQuery handles the error of a page whose form is submitted with GET. It shows an invalid query above the form,
// and returns any other error unchanged.
func (r *request) refuseQuery(err error) error {
	if problem.IsCode(err, problem.CodeInvalidQuery) {
		return r.refuse(err)
	}
	return err
}

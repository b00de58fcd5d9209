package page

import (
	"errors"
	"maps"
	"net/http"
	"reflect"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/ui"
)

// Request is a request that shows a page or submits one of its forms.
type Request struct {
	*auth.Request
	Site       *Site
	Params     *input.Query
	MinIndex   uint64     // Raft index of the change that has led here; reads must include it
	Inputs     *ui.Inputs // points into the page's view; nil if the view does not embed ui.Inputs
	isLive     bool       // the page refreshes its data, so it is never marked as stale
	PageStatus int        // the HTTP status with which the page will be sent
	Nav        string     // the navigation item to highlight
	Receipt    []string   // name-value pairs that Done adds to the URL of its redirect
	details    *Details   // the saved values that the success message lists; nil for none
	undoKey    string     // see [Next.Undoable]

	view     any          // a pointer to the page's view
	readView func() error // fills view; nil if the page reads nothing

	// Days is set by a page that shows the attendance of other days than today. The page then warns if the times on one
	// of those days await correction after a wrong server clock.
	Days attendance.DayRange

	// Parts is set by a printout that can be a step of the checklist for setting up the school; see endsTask.
	Parts ui.PrintParts
}

// newRequest returns the request for a page that knows the query parameters params. view is a pointer to the page's
// view. The parameters did and min_index come from a form that has succeeded.
func newRequest(s *Site, req *auth.Request, nav string, params []string, view any) *Request {
	r := &Request{Request: req, Site: s, PageStatus: http.StatusOK, Nav: nav, view: view}
	common := []string{"lang", "did", "min_index", "return", PhotoParam}
	r.Params = ReadQuery(req.HTTP.URL.RawQuery, append(common, params...)...)
	r.MinIndex = r.Params.Number("min_index", 0, input.MaxID, 0)
	if v, ok := view.(interface{ OwnInputs() *ui.Inputs }); ok {
		r.Inputs = v.OwnInputs()
		r.Inputs.Return = IfLocal(r.Params.Text("return"))
	}
	return r
}

// keepInput copies a submitted form into the view, without its passwords, so that a refused form keeps its input.
func (r *Request) keepInput(in *Form) {
	if r.Inputs == nil {
		return
	}
	r.Inputs.Return = IfLocal(in.Get("return"))
	if !in.Values.Has("delete") { // After a deletion the main form keeps its defaults.
		r.Inputs.Values = maps.Clone(in.Values)
		maps.DeleteFunc(r.Inputs.Values, func(name string, _ []string) bool { return input.IsPassword(name) })
	}
}

// follow runs the step that follows an action. If that step sends no response, follow sends the page.
func (r *Request) follow(then Next) error {
	if err := then(r); err != nil || r.Status() != 0 {
		return err
	}
	return r.sendPage()
}

// fill adds the success message and an idempotency key to the view, and then calls the page's reader.
func (r *Request) fill() (err error) {
	KeepLang(r.Request)
	if r.Inputs != nil {
		r.Inputs.Form.Done = r.Params.Text("did")
		r.readPhotoOffer(&r.Inputs.Form)
		if err := r.readDetails(&r.Inputs.Form); err != nil {
			return err
		}
	}
	if r.Inputs != nil && r.Inputs.Form.Key == "" {
		r.Inputs.Form.Key, err = r.NewKey()
	}
	if err != nil || r.readView == nil {
		return err
	}
	return r.readView()
}

// sendPage sends the whole page, unless its reader has responded itself, as with a redirect.
func (r *Request) sendPage() error {
	if err := r.fill(); err != nil || r.Status() != 0 {
		return err
	}
	if r.endsTask() {
		if err := r.Site.AfterTask(r); err != nil {
			return err
		}
	}
	return r.Site.SendScreen(r.Request, r.PageStatus, r.Nav, r.Days, r.viewValue())
}

// sendPart sends one template of the page.
func (r *Request) sendPart(template string) error {
	if err := r.fill(); err != nil {
		return err
	}
	return r.Site.SendTemplate(r.Request, r.PageStatus, template, r.Site.Frame(r.Request), r.viewValue())
}

// sendFile validates the query, and sends the file that open returns.
func (r *Request) sendFile(open func(r *Request) (Attachment, error)) error {
	if err := r.Params.Done(); err != nil {
		return err
	}
	file, err := open(r)
	if err != nil {
		return err
	}
	return file.Send(r)
}

// viewValue returns the view itself. Package ui selects the template by the name of its type.
func (r *Request) viewValue() any { return reflect.ValueOf(r.view).Elem().Interface() }

// endsTask reports whether the page shows that an action has succeeded. If a printout is split into parts, only the
// last part counts.
func (r *Request) endsTask() bool {
	if r.Inputs == nil {
		return false
	}
	if r.Parts.IsDivided() {
		return r.Parts.Next() == ""
	}
	return r.Inputs.Form.Done != ""
}

// Refuse shows an error above the form: it sets the page's error text, invalid fields and HTTP status, and returns nil.
// It returns why instead if the error belongs on the error page: when other input cannot fix it, or when the page's
// data does not embed ui.Inputs.
func (r *Request) Refuse(why error) error {
	p := problem.Of(why)
	switch p.Code {
	case problem.CodeUnauthenticated, problem.CodeCrossOrigin, problem.CodeNotFound, problem.CodeMethod,
		problem.CodeInternal:
		return why
	}
	if r.Inputs == nil || (p.Code == problem.CodeForbidden && !p.Rule.DependsOnInput()) {
		return why
	}

	r.Fail(p, why)
	r.PageStatus = p.Status()
	r.Inputs.Form.Problem = ProblemKey(p)
	if taken, ok := errors.AsType[people.TakenError](why); ok {
		r.Inputs.Form.Holder = taken.Name
	}
	for _, field := range p.Fields {
		r.Inputs.Form.Wrong = append(r.Inputs.Form.Wrong, field.Name)
	}
	if len(p.Fields) > 0 && hasTwelveHourTime(r.Inputs.Values) {
		r.Inputs.Form.Problem = "twelve_hour"
	}
	return nil
}

// RefuseQuery handles the error of a page whose form is submitted with GET. It shows an invalid query above the form,
// and returns any other error unchanged.
func (r *Request) RefuseQuery(err error) error {
	if problem.IsCode(err, problem.CodeInvalidQuery) {
		return r.Refuse(err)
	}
	return err
}

// ErrDuplicate is the cause of the problem that a page returns if a check-in repeats an earlier check-in.
var ErrDuplicate = errors.New("check-in is a duplicate")

// ProblemKey selects the text of a problem. It is more specific than the code if the causes need different remedies.
// For example, an unknown time has the same code as a missing leader.
func ProblemKey(p *problem.Problem) string {
	if p.Rule != "" {
		return string(p.Code) + "." + string(p.Rule)
	}
	if errors.Is(p, cluster.ErrTimeUnknown) {
		return "time_unknown"
	}
	if errors.Is(p, home.ErrOwnPassword) {
		return "own_password"
	}
	if errors.Is(p, auth.ErrOwnServer) {
		return ui.OwnServerCode
	}
	if errors.Is(p, resend.ErrLost) {
		return "lost_in_restore"
	}
	return string(p.Code)
}
